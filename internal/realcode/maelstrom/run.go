package maelstrom

import (
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/host/build"
	"lightcone/internal/host/launch/group"
	"lightcone/internal/realcode/maelstrom/internal/cluster"
	"lightcone/internal/realcode/maelstrom/internal/lockstep"
	"lightcone/models/dist"
	"lightcone/sim"
)

// program is a node that is ready to run.
type program struct {
	lockstep.Program
	why  string // the reason why it runs in real time
	code build.Code
}

// programs maps the settings of a node to a function that prepares it. A program is compiled once, not for every run.
var programs sync.Map

func (x *section) program() (program, error) {
	s := x.settings
	prepare, _ := programs.LoadOrStore(fmt.Sprintf("%q %q %q", s.Bin, s.Args, s.Runtime), sync.OnceValues(func() (program, error) {
		p, why, err := lockstep.Open(s.Bin, s.Args, lockstep.Runtime(s.Runtime))
		if err != nil {
			return program{}, fmt.Errorf("maelstrom: %w", err)
		}
		return program{Program: p, why: why, code: lockstep.CodeOf(p, s.Bin)}, nil
	}))
	return prepare.(func() (program, error))()
}

// Unrepeatable implements scenario.External.
func (x *section) Unrepeatable() string {
	p, err := x.program()
	if err != nil || p.Runtime() != lockstep.RealTime {
		return ""
	}
	text := "The node runs in real time, so a run cannot be replayed or minimized."
	if x.settings.Runtime == string(lockstep.Auto) {
		text += " " + p.why
	}
	return text
}

// Code implements scenario.Compiled. Of a node that lightcone does not build, it identifies only the main file.
func (x *section) Code() ([]scenario.Code, error) {
	p, err := x.program()
	if err != nil {
		return nil, err
	}
	return []scenario.Code{{Program: "node", Hash: p.code.Hash, Go: p.code.Go}}, nil
}

// Pace tells a search that each run starts processes, whose random choices it cannot reseed.
func (*section) Pace() scenario.Pace {
	return scenario.Pace{Startup: 50_000, Shortest: sim.Time(100 * time.Millisecond), Settles: true}
}

// Bind implements scenario.System.
func (x *section) Bind(p *scenario.Plan, edits *scenario.Edits) (open func(*sim.World, scenario.Execution) scenario.Books, err error) {
	node, err := x.program()
	if err != nil {
		return nil, err
	}
	if node.Runtime() == lockstep.RealTime {
		if err := refuseClocks(p.Scenario); err != nil {
			return nil, err
		}
	}
	s := x.settings
	cfg := cluster.Config{
		Program: node.Program, Nodes: x.nodes, Clients: s.Concurrency.of(x.nodes), Rate: s.Rate,
		Limit: time.Duration(p.Scenario.Duration), Patience: time.Duration(s.Patience), Topology: s.Topology,
		Keys: s.Keys, Writes: s.Writes, Steps: s.Steps, Models: x.models,
		AsKernel2: s.Kernel == 2, AsKernel3: s.Kernel == 3,
	}
	if l := p.Scenario.Network.Latency; l != nil {
		if mean := dist.Mean(l.Dist); mean < float64(time.Hour) { // it may be infinite
			cfg.Latency = time.Duration(mean)
		}
	}
	if edits != nil && edits.Until > 0 {
		cfg.Limit = time.Duration(edits.Until)
	}
	if edits != nil && edits.Operations != nil {
		cfg.Only = append([]uint64{}, slices.Sorted(slices.Values(edits.Operations[0]))...)
	}
	c := cluster.New(cfg, cluster.FindWorkload(s.Workload), p.Seed)
	p.Instance.New, p.Complete = c.Process, c.Configure
	return func(w *sim.World, how scenario.Execution) scenario.Books {
		c.Begin(w.View())
		return &results{Cluster: c, availability: s.Availability, unrepeatable: x.Unrepeatable(), how: how}
	}, nil
}

// Shutdown kills all nodes and removes their files. The program must exit afterward: runs in flight never return, and
// new ones do not start.
func Shutdown() { group.Shutdown() }

// MessageLog returns an observer that prints each message as it is sent, as it is received, or both.
func MessageLog(w io.Writer, sent, received bool) sim.Observer {
	return sim.ObserverFunc(func(e *sim.Event) {
		if m, ok := e.Value.(*cluster.Message); ok && (sent && e.Kind == sim.Send || received && e.Kind == sim.Deliver) {
			verb := map[sim.Kind]string{sim.Send: "send", sim.Deliver: "recv"}[e.Kind]
			fmt.Fprintf(w, "%.6fs %s %s -> %s %s\n", time.Duration(e.Time).Seconds(), verb, m.Src, m.Dest, m.Body)
		}
	})
}
