package programs

import (
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/host/kernel"
	hosted "lightcone/internal/host/program"
	"lightcone/sim"
)

// Pace tells a search that each run starts processes, whose random choices it cannot reseed.
func (*section) Pace() scenario.Pace {
	return scenario.Pace{Startup: 50_000, Shortest: sim.Time(100 * time.Millisecond), Opaque: true}
}

// Bind implements scenario.System. It builds the programs on first use.
func (x *section) Bind(p *scenario.Plan, edits *scenario.Edits) (open func(*sim.World, scenario.Execution) scenario.Books, err error) {
	cfg := hosted.Config{FileSystem: p.Scenario.Disk.FileSystem, KeepLogs: true}
	for _, n := range x.nodes {
		built, err := n.built()
		if err != nil {
			return nil, err
		}
		cfg.Nodes = append(cfg.Nodes, built)
	}
	host := hosted.New(cfg)
	p.Complete = func(world *sim.Config) {
		world.Strict = false // its rules are for handlers, and a process cannot break them
		host.Configure(world)
	}
	p.Present = kernel.Drawn
	// Only the history says when the service was down: see run.Outages.
	p.Instance.Serving = func(sim.View) bool { return true }
	return func(w *sim.World, how scenario.Execution) scenario.Books {
		host.Begin(w)
		return &run{section: x, host: host, plan: p, edited: edits != nil, how: how}
	}, nil
}
