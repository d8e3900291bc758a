package clustertest

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"testing"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/program"
	"lightcone/internal/search"
	"lightcone/internal/search/harness"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/trace"
)

// current is the one simulation of a worker process.
var current *simulation

// simulation is one run of a cluster, in a worker process.
type simulation struct {
	t       testing.TB
	job     job
	send    func(message)
	cluster Cluster
	names   []string
	machine *kernel.Machine

	mains     []uint64 // by node: the goroutine of its main function, or 0 once that has returned
	returned  []bool   // by node: it is a client that has finished
	waiting   int      // the number of clients that have not finished
	reports   program.Collector
	children  children
	invoked   int // in a child process: the number of calls to Invoke
	applied   sim.Schedule
	logs      logs
	effects   []effect
	applying  string // the fault that is being injected, until its first event
	watcher   *faultWatcher
	marks     []trace.Mark // the captions of the faults
	recording *recording
	timeline  *timeline
	choices   program.Choices // empty unless the job lists or restricts them
	mix       *mix            // nil unless the job mixes
	disk      diskVariation   // as the run has it
	truncated bool            // job.Until ended the run
	cutShort  bool            // a failure ended the run
	overtime  bool            // the run goes on only to see whether a lock is released; see runOvertime
	complete  bool            // all checks have had their chance
	peers     search.Peers

	isolated   bool // see outcome.WasIsolated
	hasFaults  bool // see outcome.HasFaults
	faultActed bool

	failures  []*host.Failure // in the order in which they were detected
	witnesses map[*host.Failure]*check.Witness
	failure   *host.Failure  // the one to explain, once the run is over
	witness   *check.Witness // of that failure

	prepared atomic.Bool // setup has returned, and the machine exists
	checking atomic.Bool // the events are over, and the final checks are running
}

// prepare calls the test's setup function and builds the machine.
func (s *simulation) prepare(setup func(*Cluster)) error {
	c := &s.cluster
	c.Seed = s.job.Seed
	setup(c)
	if err := c.validate(); err != nil {
		return err
	}
	if s.job.OwnProcesses && !c.SharedMemory {
		for _, id := range c.Servers() {
			s.isolated = s.isolated || !c.nodes[id].isChild()
			c.OwnProcess(id)
		}
	}
	s.names = c.names()
	s.peers = c.peers()
	s.witnesses = map[*host.Failure]*check.Witness{}
	if s.job.Node != nil {
		s.serveParent()
	}
	stored, err := harness.Decode(s.job.Faults, s.actions()...)
	if err == nil {
		err = harness.Applies(stored, len(c.nodes))
	}
	if err != nil {
		return err
	}
	s.waiting = c.clients()
	s.mains, s.returned = make([]uint64, len(c.nodes)), make([]bool, len(c.nodes))
	cfg := kernel.Config{Stall: max(c.Stall, s.job.Stall), SwitchEvery: s.job.SwitchEvery, Restart: c.Restart, Log: s.log, World: sim.Config{
		Seed: c.Seed, Network: c.Network, Clock: c.Clock, Disk: c.Disk,
		Faults: s.tapFaults(stored), Properties: s.properties(), Observers: s.observers(),
	}}
	cfg.Direction = s.direction()
	cfg.NeutralLogs = !s.job.LogsSwitch
	cfg.AsVersion2 = s.job.AsKernel2
	cfg.WatchLocks = true
	s.disk = s.chooseDisk()
	cfg.Disk = s.diskConfig()
	cfg.Inherited = startEnvironment
	cfg.Environment = os.Environ()
	if s.job.mixes() {
		s.mix = newMix(s)
		cfg.Window = s.mix.entered
	}
	if s.job.ListChoices || s.job.Choices != nil {
		s.recordChoices(&cfg)
	}
	if c.Network == nil {
		cfg.World.Network = jitter{}
	}
	if c.Disk == nil {
		cfg.World.Disk = defaultDisk
	}
	s.reports.Fail = s.failOnNode
	cfg.Hit = s.reportHit
	for _, n := range c.nodes {
		cfg.Programs = append(cfg.Programs, kernel.Program{Name: n.name, Main: func() { runMain(n) }, Once: n.client})
	}
	if err := s.configureChildren(&cfg); err != nil {
		return err
	}
	s.machine, err = kernel.New(cfg)
	return err
}

// stallEvery is the mean number of switch points and wake-ups between two stalls that only Cluster.Stall asks for.
const stallEvery = 100

// direction returns the job's strategy with the delays that the cluster allows and asks for, or nil if the job has none.
func (s *simulation) direction() *kernel.Direction {
	if s.job.Strategy == nil {
		return nil
	}
	own := s.cluster.Stall
	strategy := s.job.Strategy.Limited(max(own, s.job.Stall))
	if own > 0 {
		strategy.StallEvery = cmp.Or(strategy.StallEvery, stallEvery)
		strategy.LongestStall = max(strategy.LongestStall, own)
	}
	return &kernel.Direction{Strategy: strategy, PerEvent: true, Script: s.job.Script, Record: s.job.ListDecisions, LocalOnly: s.job.LocalOnly}
}

// properties returns the cluster's properties. An invariant that fails while a goroutine is delayed with a lock may have
// seen half of an update, so it is checked again after the update.
func (s *simulation) properties() []sim.Property {
	properties := slices.Clone(s.cluster.properties)
	for i, p := range properties {
		if p.Mode != sim.Always || p.Check == nil {
			continue
		}
		properties[i].Check = func(v sim.View) error {
			err := p.Check(v)
			if err != nil && s.machine != nil && s.machine.FinishCriticalSections() {
				return p.Check(v)
			}
			return err
		}
	}
	return properties
}

// runMain is the first goroutine of a node.
func runMain(n node) {
	finished := onHost("", func(s *simulation, c kernel.Caller) uintptr {
		if s.returned[c.Node()] {
			return 1
		}
		s.mains[c.Node()] = c.Goroutine()
		return 0
	})
	if finished == 1 {
		return
	}
	err := n.main()
	reason := fmt.Sprint(err)
	onHost("", func(s *simulation, c kernel.Caller) uintptr {
		s.mains[c.Node()] = 0
		switch {
		case err != nil:
			if s.mainFailed(c.Node(), reason) {
				c.Exit(reason)
			}
		case n.client:
			s.finished(c)
		}
		return 0
	})
}

// mainFailed handles an error from a node's main function, and reports whether the node may exit and restart.
func (s *simulation) mainFailed(id sim.NodeID, reason string) (restarts bool) {
	switch {
	case s.machine.MayGiveUp(id):
	case s.cluster.Restart > 0 && !s.cluster.nodes[id].client:
		s.log(id, s.machine.World.Now(), []byte(reason+"\n"))
	default:
		s.fail(&host.Failure{Verdict: sim.Violation, Symptom: "main returned an error", Detail: reason, Cause: reason}, id)
		return false
	}
	return true
}

// finished notes that a client has finished.
func (s *simulation) finished(c kernel.Caller) {
	s.returned[c.Node()] = true
	s.waiting--
}

// fail adds a failure, and ends the run. A further failure counts only if it is a result, and differs from the earlier ones.
func (s *simulation) fail(f *host.Failure, node sim.NodeID) {
	f.Node = node
	if node != sim.Nobody {
		f.NodeName = s.names[node]
	}
	s.identify(f)
	if len(s.failures) > 0 {
		symptom := symptomOf(f)
		isSame := func(earlier *host.Failure) bool { return isCalled(earlier, symptom.Identity()) }
		if s.failures[0].Fatal || !symptom.IsDecided() || slices.ContainsFunc(s.failures, isSame) {
			return
		}
	}
	s.failures = append(s.failures, f)
	s.machine.Fail(f)
}

// run executes the run and decides its verdict.
func (s *simulation) run() {
	w, end, clients := s.machine.World, s.cluster.end(), s.waiting > 0
	stop := min(end, cmp.Or(s.job.Until, end))
	for w.NextTime() <= stop && (!clients || s.waiting > 0) && s.machine.Step() {
		if s.mix != nil {
			s.mix.injectDueCrashes(w)
		}
		s.watcher.reportLosses()
		if s.logs.fresh {
			s.logs.fresh = false
			s.checkTest()
		}
		if s.job.exceeds(w.View().Events()) {
			break
		}
	}
	s.watcher.reportLosses() // the last step may have restarted a node that failed at once
	if w.Err() == nil {
		s.machine.FinishCriticalSections()
	}
	s.checking.Store(true)
	s.machine.Synchronize()
	if s.job.exceeds(w.View().Events()) {
		return
	}
	s.cutShort = s.machine.Failure != nil || w.Err() != nil
	s.truncated = stop < end && (!clients || s.waiting > 0)
	s.decide()
}

// outcome describes the finished run.
func (s *simulation) outcome() *outcome {
	r := s.machine.World.Result()
	o := &outcome{Seed: s.job.Seed, Events: r.Events, Now: r.Now, Reached: map[string]bool{}}
	for _, f := range s.failures {
		if f.Symptom == testFailed && s.cutShort {
			s.identifyAssertion(f)
		}
	}
	o.setFailures(s.failures, s.job.Focus)
	s.failure = o.Failure
	s.witness = s.witnesses[s.failure]
	o.Digest = s.machine.Digest(cmp.Or(s.failures...)) // of the first, whichever is explained
	o.EventDigest = s.machine.EventDigest()
	for _, p := range r.Properties {
		if p.Mode == sim.Sometimes {
			o.Reached[p.Name] = p.Verdict == sim.Pass
		}
	}
	for id, n := range s.cluster.nodes {
		o.Restarted = o.Restarted || !n.isChild() && s.machine.World.View().Incarnation(sim.NodeID(id)) > 0
	}
	o.SharesMemory = s.cluster.SharedMemory
	o.WasIsolated = s.isolated
	o.HasFaults = s.hasFaults
	o.FaultActed = s.faultActed
	o.Facts = s.facts()
	o.Untested = s.untested()
	o.CutShort = s.cutShort
	o.Complete = s.complete
	o.Peers = s.peers
	o.Disk = s.disk
	o.FailedSyncs = s.machine.FailedSyncs
	o.PowerFailed = s.watcher.powerFailed
	o.FailedAt = r.Now
	if last := s.lastOfCounterexample(); last != nil {
		o.FailedAt = last.Return
	}
	o.ChoiceLines = s.choices.Lines()
	for _, c := range s.choices.Ranges() {
		o.Choices = append(o.Choices, choiceRange(c))
	}
	o.Decisions = s.machine.Decisions()
	o.Times = s.timeline.times
	o.Critical = s.timeline.critical()
	if s.failure != nil && (s.job.Files != "" || s.job.Manual) {
		s.explain(o)
	} else {
		o.Log = s.endOfLog()
	}
	return o
}
