package clustertest

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/internal/host"
	"lightcone/internal/host/program"
	"lightcone/internal/input/actions"
	"lightcone/internal/search/harness"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// tap wraps one of a run's faults. It numbers the fault's actions, leaves out those that the job excludes, and reports
// the others as they are applied.
type tap struct {
	fault sim.Fault
	s     *simulation
	next  int // the number of the next action
	step  int // the distance between the numbers of one fault's actions

	fresh *sim.Rand // the stream of job.FaultSeed, or nil

	// These are set if the fault is sampled anew for a branch of the run.
	resampled *sim.Rand
	injected  []sim.Action
}

// tapFaults returns the faults of the job's run. stored holds the decoded job.Faults.
func (s *simulation) tapFaults(stored sim.Schedule) []sim.Fault {
	own := s.cluster.faultsOnServers()
	faults := own
	if s.job.Faults != nil {
		faults = []sim.Fault{stored}
	}
	var tapped []sim.Fault
	for i, f := range faults {
		if s.job.mixes() {
			f = denser(f, s.job.Seed)
		}
		t := &tap{fault: cloned(f), s: s, next: i, step: len(faults)}
		if s.job.FaultSeed != 0 {
			t.fresh = new(sim.FaultRand(s.job.FaultSeed, i))
		}
		tapped = append(tapped, t)
	}
	if b := s.job.Resample; b != nil {
		for i, f := range own {
			tapped = append(tapped, &tap{fault: cloned(f), s: s, resampled: new(sim.FaultRand(b.Seed, i))})
		}
	}
	var branches sim.Schedule
	for _, b := range s.job.Branches {
		branches = append(branches, sim.At{Time: b.At, Action: reseed{sim.Reseed{Seed: b.Seed}, s}})
	}
	if branches != nil {
		tapped = append(tapped, branches)
	}
	return tapped
}

// faultsOnServers returns c.Faults, after telling those of fault.Inject which nodes are servers.
func (c *Cluster) faultsOnServers() []sim.Fault {
	faults := slices.Clone(c.Faults)
	for i, f := range faults {
		if injected, ok := f.(interface{ OnServers([]sim.NodeID) sim.Fault }); ok {
			faults[i] = injected.OnServers(c.Servers())
		}
	}
	return faults
}

// Validate lets sim.New check the wrapped fault.
func (t *tap) Validate(nodes int) error { return actions.Validate(t.fault, nodes) }

func cloned(f sim.Fault) sim.Fault {
	if c, ok := f.(sim.FaultCloner); ok {
		return c.CloneFault()
	}
	return f
}

// reseed is a sim.Reseed that also reaches the kernel and the programs.
type reseed struct {
	sim.Reseed
	s *simulation
}

func (a reseed) Apply(c *sim.Control) {
	a.Reseed.Apply(c)
	a.s.machine.Reseed(a.Seed)
}

func (t *tap) Next(now sim.Time, v sim.View, r *sim.Rand) (sim.Time, sim.Action, bool) {
	r = cmp.Or(t.resampled, t.fresh, r)
	at, action, ok := t.fault.Next(now, v, r)
	a := tapped{Action: action, tap: t, number: t.next, until: sim.Never}
	t.next += t.step
	t.s.hasFaults = t.s.hasFaults || ok && !program.IsRepair(action)
	if ok && t.s.mix != nil && sim.Undo(action) != nil {
		a.until = t.repairTime(sim.At{Time: at, Action: action}, v, *r)
	}
	return at, a, ok
}

// repairTime predicts when a fault that has just been generated will be repaired, from a copy of its generator. It returns
// sim.Never if it cannot tell.
func (t *tap) repairTime(e sim.At, v sim.View, r sim.Rand) sim.Time {
	const lookAhead = 1000 // actions
	generator, ok := t.fault.(sim.FaultCloner)
	if !ok {
		return sim.Never
	}
	future, at := generator.CloneFault(), e.Time
	for range lookAhead {
		var action sim.Action
		if at, action, ok = future.Next(at, v, &r); !ok {
			break
		}
		if program.IsRepair(action) && undoes(action, e.Action) {
			return at
		}
		if repair, crashes := sim.Undo(action).(sim.Recover); crashes && sim.Undo(e.Action) == sim.Action(sim.Resume(repair)) {
			return at // a crash ends a pause
		}
	}
	return sim.Never
}

func (t *tap) SeeksRoles() bool {
	f, ok := t.fault.(sim.RoleSeeker)
	return ok && f.SeeksRoles()
}

// tapped is a numbered action.
type tapped struct {
	sim.Action
	tap    *tap
	number int
	until  sim.Time // when it will be repaired, if a mix needs to know
}

func (a tapped) Apply(c *sim.Control) {
	t, s := a.tap, a.tap.s
	if program.IsRepair(a.Action) {
		own := t.resampled == nil || slices.ContainsFunc(t.injected, func(fault sim.Action) bool { return undoes(a.Action, fault) })
		if own {
			s.ownRepair(c, a.Action)
		}
		return
	}
	if s.overtime { // a crash would erase the deadlock in question
		return
	}
	s.refuse(a.Action)
	switch {
	case t.resampled != nil:
		if c.Now() >= s.job.Resample.At {
			t.injected = append(t.injected, a.Action)
			s.inject(c, a.Action, a.number)
		}
	case s.job.Only != nil && !slices.Contains(s.job.Only, a.number):
		s.endPause(c, a.Action)
	case s.mix != nil && s.mix.takes(c, a.Action, a.number, a.until):
		s.endPause(c, a.Action)
	default:
		s.inject(c, a.Action, a.number)
	}
}

// endPause resumes the node of a crash that was left out, replaced or postponed. The cluster's faults rely on a crash to
// end a pause, so the node could otherwise stay paused for the rest of the run.
func (s *simulation) endPause(c *sim.Control, fault sim.Action) {
	if repair, crashes := sim.Undo(fault).(sim.Recover); crashes {
		s.ownRepair(c, sim.Resume(repair))
	}
}

// ownRepair applies a repair that the cluster's faults ask for, unless the mix has already ended the outage.
func (s *simulation) ownRepair(c *sim.Control, action sim.Action) {
	if s.mix == nil || s.mix.repairs(action) {
		s.repair(c, action)
	}
}

// repair applies a recover, resume or heal action, if it has a fault to end.
func (s *simulation) repair(c *sim.Control, action sim.Action) {
	if s.ends(action, c.View) {
		s.inject(c, action, -1)
	}
}

// inject applies an action and reports it.
func (s *simulation) inject(c *sim.Control, action sim.Action, number int) {
	e := sim.At{Time: c.Now(), Action: action}
	s.applied = append(s.applied, e)
	s.faultActed = s.faultActed || program.ActsAtOnce(action)
	stored, err := harness.Encode(e)
	f := &injected{Number: number, Line: s.named(stored.Says), Stored: stored, Text: action.String()}
	f.Name, f.Class = sim.Classify(action)
	if err := cmp.Or(harness.Keepable(sim.Schedule{e}, s.actions()...), err); err != nil {
		f.NotStored = err.Error()
	}
	s.send(message{Fault: f})
	if !program.IsRepair(action) {
		s.applying = s.named(f.Text)
	}
	if crash, ok := action.(sim.Crash); ok {
		s.machine.PowerOff(c, crash.Node)
	}
	action.Apply(c)
	if s.applying != "" {
		s.watcher.waiting = append(s.watcher.waiting, s.applying)
		s.applying = ""
	}
}

// ends reports whether a recover, resume or heal action would end a fault that is currently active.
func (s *simulation) ends(action sim.Action, v sim.View) bool {
	switch a := action.(type) {
	case sim.Recover:
		return !v.Up(a.Node) || s.machine.Terminating(a.Node)
	case sim.Resume:
		return v.Paused(a.Node)
	case sim.Heal:
		return s.job.Only == nil && s.mix == nil || slices.ContainsFunc(s.applied, func(e sim.At) bool {
			switch e.Action.(type) {
			case sim.Recover, sim.Resume, sim.Heal, sim.StepWall, sim.StepClock, FailSync:
				return false // these leave nothing to heal
			}
			undo, healed := sim.Undo(e.Action).(sim.Heal)
			return healed && (a.Name == "" || undo == a) || sim.Undo(e.Action) == nil
		})
	}
	return true
}

// refuse ends the run if a fault cannot take effect on a program.
func (s *simulation) refuse(action sim.Action) {
	planned := action
	if aimed, ok := action.(interface{ Sample() sim.Action }); ok { // such as fault.ByRole
		action = aimed.Sample()
	}
	var why string
	switch a := action.(type) {
	case sim.Lie, sim.TearWrites, sim.Ask, sim.FailRequests:
		why = "it applies only to handler-based protocols"
	case sim.Terminate:
		why = s.cannotTerminate(planned, a.Node, "")
	case sim.Upgrade:
		why = s.cannotTerminate(planned, a.Node, a.Version)
	case sim.Rot:
		if !a.Undetected || a.Key != "" {
			why = "set Undetected and no Key to flip a bit in a random file"
		}
	}
	if why != "" {
		symptom := fmt.Sprintf("the fault %q is not supported", s.named(planned.String()))
		s.fail(host.Unsupported.Failure(symptom, why), sim.Nobody)
	}
}

// named replaces the node IDs in a text, such as n2, with the names of the nodes.
func (s *simulation) named(text string) string { return prose.ReplaceIDs(prose.NodeID, text, s.names) }
