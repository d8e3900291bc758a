package program

import (
	"errors"
	"slices"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/stack"
	"lightcone/internal/host/swarm"
	"lightcone/sim"
)

// Check is the name of the property that fails if a program does.
const Check = "programs"

// Run is one run. Call Configure, Begin, Advance and Close, in that order.
type Run struct {
	cfg     Config
	machine *kernel.Machine
	reports Collector
	logs    []nodeLog
	startup startup
	choices Choices
	exits   [][]Exit // by node

	clients    int
	unfinished []sim.NodeID
	failure    *host.Failure // with all its details
	reported   bool          // the machine's failure comes from a node's report, and not from the kernel

	crashed   []sim.Time   // by node: when it last did
	restarted []sim.NodeID // since the losses were last collected
	losses    []Loss

	timeline  timeline
	moment    *Moment
	recording *kernel.Recording
}

// New returns a run whose nodes have not started.
func New(cfg Config) *Run {
	r := &Run{cfg: cfg, logs: make([]nodeLog, len(cfg.Nodes)), crashed: make([]sim.Time, len(cfg.Nodes))}
	r.reports = Collector{Roles: map[sim.NodeID][]RolePattern{}, Assertions: map[sim.NodeID]Assertions{}, Fail: r.fail, startup: &r.startup}
	r.startup = startup{cfg: &r.cfg, readyAt: sim.Never}
	r.exits = make([][]Exit, len(cfg.Nodes))
	for i, n := range cfg.Nodes {
		r.reports.Roles[sim.NodeID(i)] = n.Roles
		if !n.BuiltIn { // its log quotes the servers' errors
			r.reports.Assertions[sim.NodeID(i)] = cfg.Assertions
		}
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
		Exited:    r.exited,
		Listens:   r.startup.listens,
		Finished:  r.finished,
		Remounted: r.timeline.remounted,
		Hit:       r.addHit,
	}
	for _, n := range r.cfg.Nodes {
		p := n.program()
		r.startup.add(&n, &p)
		cfg.Programs = append(cfg.Programs, p)
	}
	r.configureScheduler(&cfg)
	r.machine = kernel.Prepare(cfg)
	r.startup.machine = r.machine
	r.startup.seed = world.Seed
	// The timeline sees a crash before the kernel does, and so while the process can still be inspected.
	world.Observers = append(slices.Clip(world.Observers), &r.timeline)
	r.machine.Configure(world)
	world.Faults = r.adapted(world.Faults)
	world.Observers = append(world.Observers, restarts{r})
	world.Properties = append(slices.Clip(world.Properties), sim.Property{Name: Check, Check: r.check})
}

func (r *Run) configureScheduler(cfg *kernel.Config) {
	cfg.NeutralLogs = !r.cfg.SchedulerOf04
	cfg.AsVersion2 = r.cfg.AsKernel2
	if r.cfg.VariedScheduler {
		strategy, longest := swarm.Scheduler(cfg.World.Seed)
		cfg.Direction = &kernel.Direction{Strategy: strategy.Limited(longest), PerEvent: true}
	}
	if r.cfg.ListChoices || r.cfg.Choices != nil {
		r.choices.Describe = func(c kernel.Choice) string { return DescribeChoice(c, r.cfg.Nodes[c.Node].Name) }
		cfg.Chose = func(c kernel.Choice) { r.choices.Add(c, r.machine.World.Now()) }
		cfg.Only = Only(r.cfg.Choices)
	}
}

// Begin gives the run its world. From then on, only Advance may execute events.
func (r *Run) Begin(w *sim.World) { r.machine.Attach(w) }

// Advance runs up to a time. It stops early if all clients have exited, if the run has failed, or if the cluster is not
// ready in time.
func (r *Run) Advance(until sim.Time) {
	done := func() bool {
		r.collectLosses()
		r.startup.update()
		return r.clients > 0 && len(r.unfinished) == 0
	}
	defer r.collectLosses()
	if timeout := sim.Time(r.cfg.Start.Timeout); timeout > 0 && r.startup.readyAt == sim.Never {
		r.machine.RunUntil(min(until, timeout), func() bool { return done() || r.startup.readyAt != sim.Never })
		if r.startup.readyAt == sim.Never {
			return
		}
	}
	r.machine.RunUntil(until, done)
}

// Close ends the processes.
func (r *Run) Close() *Result {
	if r.machine == nil || r.machine.World == nil {
		return &Result{}
	}
	defer r.machine.Close()
	for id := range r.cfg.Nodes {
		r.reports.flush(sim.NodeID(id))
	}
	r.checkDeadlock()
	result := &Result{Failure: r.describe(), History: r.reports.History, Losses: r.losses}
	result.Digest = r.machine.Digest(result.Failure)
	result.EventDigest = r.machine.EventDigest()
	result.BusyLoops = r.machine.BusyLoops
	result.Unfinished = r.unfinished
	result.ReadyAt = r.startup.readyAt
	result.Obstacles = r.startup.obstacles()
	result.Exits = r.exits
	result.LastStop = r.lastStop()
	result.Idle = r.idle()
	result.Servers = r.reports.Servers
	result.Errors = r.reports.Errors
	result.Satisfied = r.reports.Satisfied
	result.Choices = &r.choices
	result.logs = r.logs
	result.Timeline = r.timeline.finish(result.Failure)
	result.Moment = r.moment
	result.Recording = r.recording
	for _, id := range r.unfinished {
		result.Stacks = append(result.Stacks, formatStack(Goroutines(r.machine, id), MainGoroutine))
	}
	for i := range r.logs {
		result.Started = append(result.Started, r.startup.condition(sim.NodeID(i)) >= Started)
		result.Up = append(result.Up, r.machine.World.View().Up(sim.NodeID(i)))
		if r.cfg.KeepLogs {
			result.Logs = append(result.Logs, r.logs[i].bytes())
		}
	}
	return result
}

// checkDeadlock fails the run if a node has no timer, and none of its goroutines waits for the network or a file.
func (r *Run) checkDeadlock() {
	for i := range r.cfg.Nodes {
		id := sim.NodeID(i)
		if r.machine.Failure != nil || r.machine.World.Err() != nil || !r.machine.Dormant(id) {
			continue
		}
		all := Goroutines(r.machine, id)
		if len(all) == 0 || slices.ContainsFunc(all, func(g stack.Goroutine) bool { return g.State == "IO wait" }) {
			continue
		}
		culprit := all[max(slices.IndexFunc(all, stack.Goroutine.WaitsForLock), 0)]
		const detail = "all goroutines are blocked, and none waits for a timer or the network"
		f := host.Deadlock.Failure("deadlock", detail)
		if culprit.State == "chan receive" || culprit.State == "select" {
			f.Verdict = sim.Undecided
			f.Symptom = "deadlock, or a wait for a signal"
		}
		r.machine.Fail(f.On(id, culprit.ID))
	}
}

func (r *Run) lastStop() (last sim.Time) {
	for id, at := range r.crashed {
		if r.machine.Terminating(sim.NodeID(id)) {
			return r.machine.World.Now()
		}
		if byItself := slices.ContainsFunc(r.exits[id], func(e Exit) bool { return e.At == at }); !byItself {
			last = max(last, at)
		}
	}
	return last
}

func (r *Run) idle() bool {
	for i, n := range r.cfg.Nodes {
		if n.Client && r.machine.HasActed(sim.NodeID(i)) {
			return false
		}
	}
	return r.clients > 0 && len(r.reports.History) == 0
}

func (r *Run) exited(node sim.NodeID, reason string, restarts bool) {
	exit := Exit{At: r.machine.World.Now(), Reason: reason, Message: r.reason(node), Restarts: restarts}
	r.exits[node] = append(r.exits[node], exit)
}

// reason returns the message with which a node's current process has explained its exit, or "".
func (r *Run) reason(node sim.NodeID) string {
	return Reason(r.logs[node].since(r.crashed[node]), r.machine.World.Now())
}

func (r *Run) log(node sim.NodeID, now sim.Time, text []byte) {
	r.logs[node].add(now, WithoutSDK(text))
	r.timeline.log(node, text)
	// The system's remarks are not the program's output. Its bare newline ends the last line of a program that has exited.
	isRemark := r.machine.Output().Event == 0 && string(text) != "\n"
	if from, ok := r.machine.Handler(); ok && !isRemark {
		r.reports.Read(from, text)
	}
}

func (r *Run) finished(client kernel.Caller) {
	r.startup.nodes[client.Node()].completed = true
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
	var lastLine string
	if len(f.Log) > 0 {
		lastLine = f.Log[len(f.Log)-1]
	}
	Identify(f, lastLine, r.reason(f.Node), r.cfg.Peers)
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

func (r *Run) addHit(h kernel.Hit) {
	r.losses = append(r.losses, Loss{Node: h.Failpoints.Node, At: h.At, Text: "had a " + h.Text, AtFailpoint: true})
}

func (r *Run) collectLosses() {
	for _, node := range r.restarted {
		for _, text := range r.machine.Lost(node) {
			r.losses = append(r.losses, Loss{Node: node, At: r.crashed[node], Text: text})
		}
	}
	r.restarted = r.restarted[:0]
}
