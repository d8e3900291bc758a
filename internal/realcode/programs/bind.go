package programs

import (
	"slices"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/host/kernel"
	hosted "lightcone/internal/host/program"
	"lightcone/internal/input/document"
	"lightcone/sim"
)

// Pace tells a search that each run starts processes.
func (x *section) Pace() scenario.Pace {
	return scenario.Pace{
		Startup:  50_000,
		Shortest: sim.Time(100 * time.Millisecond),
		Reseeds:  true,
		Opaque:   true,
		Settles:  x.workloadEnd > 0,
		Paced:    x.ordered || slices.ContainsFunc(x.programs, func(p *entry) bool { return p.Client }),
	}
}

// SettingsOf04 returns the overrides with which a scenario runs, and is hunted, as in lightcone 0.4.
func (x *section) SettingsOf04() []string {
	sets := []string{"start.spread=0s", "assertions.sdk=false", "scheduler=v0.4"}
	if x.root.Given("disk.file-system") == nil && !mentions(x.root.Get("swarm"), "file-system") && !mentions(x.root.Get("vary"), "file-system") {
		sets = append(sets, "disk.file-system=ordered")
	}
	return sets
}

// mentions reports whether a key at any depth of a mapping, which may be nil, ends with a name.
func mentions(v *document.Value, name string) bool {
	if v == nil {
		return false
	}
	for _, k := range v.Keys {
		if strings.HasSuffix(k.Name, name) || mentions(k.Value, name) {
			return true
		}
	}
	return false
}

// preparation, as an execution's Reports, sets up a run before its first event.
type preparation func(*hosted.Run)

// Bind implements scenario.System. It builds the programs on first use.
func (x *section) Bind(p *scenario.Plan, edits *scenario.Edits) (open func(*sim.World, scenario.Execution) scenario.Books, err error) {
	built, err := x.build()
	if err != nil {
		return nil, err
	}
	cfg := hosted.Config{
		Nodes:           built.nodes,
		FileSystem:      p.Scenario.Disk.FileSystem,
		KeepLogs:        true,
		Start:           x.start,
		Assertions:      x.assertions,
		Peers:           x.peers(),
		VariedScheduler: x.options.Scheduler == "varied",
		SchedulerOf04:   x.options.Scheduler == "v0.4",
		AsKernel2:       x.options.Kernel == 2 || x.options.Scheduler == "v0.4",
	}
	if edits != nil {
		cfg.Choices = edits.Choices
	}
	var host *hosted.Run
	p.Complete = func(world *sim.Config) {
		cfg.ListChoices = p.ListChoices
		host = hosted.New(cfg)
		host.Configure(world)
	}
	p.Present = kernel.Drawn
	// Only the history says when the service was down: see run.Outages.
	p.Instance.Serving = func(sim.View) bool { return true }
	return func(w *sim.World, how scenario.Execution) scenario.Books {
		host.Begin(w)
		if prepare, ok := how.Reports.(preparation); ok {
			prepare(host)
		} else if keepsFiles(how) {
			host.KeepTimeline()
		}
		return &run{section: x, host: host, plan: p, edited: edits != nil, how: how, sdks: built.sdks}
	}, nil
}
