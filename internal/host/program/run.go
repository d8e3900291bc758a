package program

import (
	"errors"
	"slices"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/stack"
	"lightcone/sim"
	"lightcone/sim/check"
)

// Check is the name of the property that fails if a program does.
const Check = "programs"

// Run is one run. Call Configure, Begin, Advance and Close, in that order.
type Run struct {
	cfg     Config
	machine *kernel.Machine
	reports Collector
	logs    []nodeLog

	clients    int
	unfinished []sim.NodeID
	failure    *host.Failure // with all its details
	reported   bool          // the machine's failure comes from a node's report, and not from the kernel

	crashed   []sim.Time   // by node: when it last did
	restarted []sim.NodeID // since the losses were last collected
	losses    []Loss
}

// Result describes a finished run.
type Result struct {
	Digest      uint64        // see kernel.Machine.Digest
	EventDigest uint64        // see kernel.Machine.EventDigest
	Failure     *host.Failure // the first, or nil
	Unfinished  []sim.NodeID  // the clients that had not exited
	Stacks      []string      // where the main goroutine of each unfinished client is, or "" if the client is down
	History     check.History // Client is the ID of the node
	Logs        [][]byte      // by node, with virtual times, if Config.KeepLogs is set
	Losses      []Loss
}

// Loss is something that a power failure did to a node's files, or that happened at a failpoint.
type Loss struct {
	Node sim.NodeID
	At   sim.Time // of the crash
	Text string   // such as "lost 48 unsynced bytes of /data/wal"
}

// New returns a run whose nodes have not started.
func New(cfg Config) *Run {
	r := &Run{cfg: cfg, logs: make([]nodeLog, len(cfg.Nodes)), crashed: make([]sim.Time, len(cfg.Nodes))}
	r.reports = Collector{Roles: map[sim.NodeID][]RolePattern{}, Fail: r.fail}
	for i, n := range cfg.Nodes {
		r.reports.Roles[sim.NodeID(i)] = n.Roles
		r.logs[i].whole = cfg.KeepLogs
		if n.Client {
			r.unfinished = append(r.unfinished, sim.NodeID(i))
		}
	}
	r.clients = len(r.unfinished)
	return r
}

// Configure adds the nodes and the property [Check] to the configuration of a world.
func (r *Run) Configure(world *sim.Config) {
	cfg := kernel.Config{
		World:     sim.Config{Seed: world.Seed},
		Disk:      kernel.DiskConfig{Model: fileSystems[r.cfg.FileSystem]},
		SpinLimit: r.cfg.SpinLimit,
		Log:       r.log,
		Finished:  r.finished,
		Hit:       func(h kernel.Hit) { r.losses = append(r.losses, Loss{h.Failpoints.Node, h.At, "had a " + h.Text}) },
	}
	for _, n := range r.cfg.Nodes {
		cfg.Programs = append(cfg.Programs, n.program())
	}
	r.machine = kernel.Prepare(cfg)
	r.machine.Configure(world)
	world.Faults = r.withPowerFailures(world.Faults)
	world.Observers = append(world.Observers, restarts{r})
	world.Properties = append(slices.Clip(world.Properties), sim.Property{Name: Check, Check: r.check})
}

// withPowerFailures returns a copy of the faults in which each scheduled crash also reaches a node whose process has ended.
func (r *Run) withPowerFailures(faults []sim.Fault) []sim.Fault {
	faults = slices.Clone(faults)
	for i, f := range faults {
		schedule, ok := f.(sim.Schedule)
		if !ok {
			continue
		}
		schedule = slices.Clone(schedule)
		for k, e := range schedule {
			if crash, ok := e.Action.(sim.Crash); ok {
				schedule[k].Action = powerFailure{crash, r.machine}
			}
		}
		faults[i] = schedule
	}
	return faults
}

// powerFailure is a crash that empties the page cache even if the world knows the node as down.
type powerFailure struct {
	sim.Crash
	machine *kernel.Machine
}

func (a powerFailure) Apply(c *sim.Control) {
	a.machine.PowerOff(c, a.Node)
	a.Crash.Apply(c)
}

// Begin gives the run its world. From then on, only Advance may execute events.
func (r *Run) Begin(w *sim.World) { r.machine.Attach(w) }

// Advance runs up to a time, or until all clients have exited or the run has failed.
func (r *Run) Advance(until sim.Time) {
	r.machine.RunUntil(until, func() bool {
		r.collectLosses()
		return r.clients > 0 && len(r.unfinished) == 0
	})
	r.collectLosses()
}

// Close ends the processes.
func (r *Run) Close() *Result {
	if r.machine == nil || r.machine.World == nil {
		return &Result{}
	}
	defer r.machine.Close()
	result := &Result{Failure: r.describe(), History: r.reports.History, Losses: r.losses}
	result.Digest = r.machine.Digest(result.Failure)
	result.EventDigest = r.machine.EventDigest()
	result.Unfinished = r.unfinished
	for _, id := range r.unfinished {
		result.Stacks = append(result.Stacks, formatStack(Goroutines(r.machine, id), MainGoroutine))
	}
	for i := range r.logs {
		if r.cfg.KeepLogs {
			result.Logs = append(result.Logs, r.logs[i].bytes())
		}
	}
	return result
}

func (r *Run) log(node sim.NodeID, now sim.Time, text []byte) {
	r.logs[node].add(now, text)
	if from, ok := r.machine.Handler(); ok {
		r.reports.Read(from, text)
	}
}

func (r *Run) finished(client kernel.Caller) {
	r.unfinished = slices.DeleteFunc(r.unfinished, func(id sim.NodeID) bool { return id == client.Node() })
}

// fail ends the run because of a report.
func (r *Run) fail(f *host.Failure) {
	if r.machine.Failure == nil {
		r.reported = true
		r.machine.Fail(f)
	}
}

func (r *Run) check(sim.View) error {
	if f := r.describe(); f != nil {
		return errors.New(f.Symptom)
	}
	return nil
}

// describe returns the run's failure, or nil.
func (r *Run) describe() *host.Failure {
	f := r.machine.Failure
	if f == nil || r.failure != nil {
		return r.failure
	}
	if !r.reported {
		f = Describe(f, Goroutines(r.machine, f.Node))
	}
	f.NodeName = r.cfg.Nodes[f.Node].Name
	f.At = r.machine.World.Now()
	f.Log = r.logs[f.Node].last()
	r.failure = f
	return f
}

func formatStack(all []stack.Goroutine, id uint64) string {
	for _, g := range all {
		if g.ID == id {
			return stack.Format(g.Brief(stack.CulpritFrames))
		}
	}
	return ""
}

// restarts observes crashes and restarts. What a crash did to a node's files is known only once the node has restarted.
type restarts struct{ r *Run }

func (restarts) Wants(k sim.Kind) bool {
	return k == sim.Crashed || k == sim.Recovered || k == sim.Custom
}

func (o restarts) Observe(e *sim.Event) {
	switch {
	case e.Kind == sim.Crashed, e.Kind == sim.Custom && e.Text == kernel.PowerFails:
		o.r.crashed[e.Node] = e.Time
	case e.Kind == sim.Recovered:
		o.r.restarted = append(o.r.restarted, e.Node)
	}
}

func (r *Run) collectLosses() {
	for _, node := range r.restarted {
		for _, text := range r.machine.Lost(node) {
			r.losses = append(r.losses, Loss{node, r.crashed[node], text})
		}
	}
	r.restarted = r.restarted[:0]
}
