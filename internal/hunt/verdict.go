package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/search/adversary"
	"lightcone/internal/search/adversary/declared"
	examined "lightcone/internal/search/hunted"
	"lightcone/internal/search/verdict"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// The default numbers of runs. Most runs of a swarm are short.
const (
	PlainRuns = 100
	SwarmRuns = 2000
)

// Test holds the facts of a hunt that only its caller under go test knows.
type Test struct {
	Search    verdict.Search
	IsReplay  bool // see verdict.Facts
	UsualRuns int  // the number of runs unless a flag changes it; 0 means PlainRuns or SwarmRuns
}

// Shortfalls counts the runs of a hunt that have tested less than they should. The shards of a hunt store it. Those of older
// versions lack it, so a zero must be safe.
type Shortfalls struct {
	Idle         int              `json:",omitempty"` // runs that handled no message and no timer
	Faultless    int              `json:",omitempty"` // runs in which no fault was injected
	Dropped      int              `json:",omitempty"` // runs that a swarm has stopped after their traffic had stopped growing
	Outside      int              `json:",omitempty"` // runs that are undecided only because they left the protocol's model
	Overrun      *verdict.Overrun `json:",omitempty"` // the first other run that reached a limit
	Goals        examined.Goals   `json:",omitempty"` // of the ready-made properties
	RandomFaults examined.Goals   `json:",omitempty"` // see randomFaultsOf
	Variety      examined.Variety `json:",omitzero"`
}

// Add adds the counts of later seeds.
func (s *Shortfalls) Add(later Shortfalls) {
	s.Idle += later.Idle
	s.Faultless += later.Faultless
	s.Dropped += later.Dropped
	s.Outside += later.Outside
	s.Overrun = cmp.Or(s.Overrun, later.Overrun)
	s.Goals.Add(later.Goals)
	s.RandomFaults.Add(later.RandomFaults)
	s.Variety.Add(later.Variety)
}

func (s *Shortfalls) count(r ran) {
	s.Goals.Add(r.goals)
	s.RandomFaults.Add(r.randomFaults)
	s.Variety.Add(r.variety)
	worst := r.worst()
	if r.idle && worst <= sim.Undecided {
		s.Idle++
	}
	if within := (ran{verdicts: withoutExits(r.verdicts)}); worst == sim.Undecided && within.worst() < sim.Undecided {
		s.Outside++
	}
	if r.faultless {
		s.Faultless++
	}
	switch {
	case worst != sim.LimitReached:
	case r.steady:
		s.Dropped++
	case s.Overrun == nil:
		s.Overrun = &verdict.Overrun{Seed: r.seed, Events: r.events, Now: r.now}
	}
}

// mayDrop reports whether a run has reached a swarm's own limit after its traffic had stopped growing, and while virtual time
// still advanced. Sampled settings, such as a short heartbeat, then have only made it long. mayDrop repeats such a run, since
// watching all runs would slow the hunt down.
func (h hunting) mayDrop(o *scenario.Outcome) bool {
	hasOwnLimit := h.Swarm && h.Scenario.Limits.Events == 0
	if !hasOwnLimit || o.Result.Verdict != sim.LimitReached {
		return false
	}
	if o.Account.Aborted { // the real machine has stopped it, and would stop a rerun at another step
		return true
	}
	p, err := o.Plan.Again()
	if err != nil {
		return false
	}
	growth := &adversary.Growth{}
	p.Config.Observers = append(p.Config.Observers, growth)
	_, err = h.withStrict(false).execute(p)
	return err == nil && !growth.Continues() && !growth.HasTimeStopped()
}

// Verdict returns the worst verdict of any run, except for the runs that a swarm has dropped, and those that left the model.
// It is at least Undecided if a seed did not finish, or if the hunt has [Hunted.Doubts].
func (d *Hunted) Verdict() sim.Verdict {
	worst := sim.Pass
	if !d.Doubts().Passed() {
		worst = sim.Undecided
	}
	for v, n := range d.verdicts() {
		areDropped := v == sim.LimitReached && n <= d.Dropped
		areOutside := v == sim.Undecided && n <= d.Outside
		if !areDropped && !areOutside {
			worst = max(worst, v)
		}
	}
	return worst
}

// Doubts returns the reasons why the runs show too little for a pass. A hunt with a failure has none.
func (d *Hunted) Doubts() verdict.Verdict {
	if len(d.Failures) > 0 {
		return nil
	}
	return verdict.Decide(d.facts())
}

func (d *Hunted) facts() verdict.Facts {
	plan, err := d.Scenario.Plan(d.First)
	if err != nil { // the runs had plans; without one, no check is exempt
		plan = &scenario.Plan{}
	}
	f := verdict.Facts{
		Search:             d.Test.Search,
		IsScenario:         true,
		IsReplay:           d.Test.IsReplay,
		IsCutShort:         d.Total() < d.usualRuns() && !d.IsTimed,
		HasCheck:           d.hasCheck(plan),
		Runs:               d.Total(),
		Idle:               d.Idle,
		Unanswered:         d.Silent,
		Dropped:            d.Dropped,
		Outside:            d.Outside,
		Exits:              d.exits(),
		IsOneRun:           d.Distinct == 1,
		MissedRandomFaults: d.missedAllFaults(),
		Unexamined:         d.Goals.Unreached(),
	}
	if !f.MissedRandomFaults { // otherwise one doubt covers all faults
		f.MissedFaults = d.RandomFaults.Unreached()
	}
	if d.Runs[sim.LimitReached] > d.Dropped {
		f.Overrun = cmp.Or(d.Overrun, &verdict.Overrun{}) // an older shard has only the count
	}
	f.HasDrawn = f.IsOneRun && f.Runs > 1 && d.hasDrawn() // it costs a run
	d.addUnseen(&f, plan)
	return f
}

// omissions returns a clause for each thing that a swarm of a protocol has left out. A plain hunt varies nothing of that.
func (d *Hunted) omissions() []string {
	s := d.Scenario
	if d.Novelty == nil || s.System() != nil {
		return nil
	}
	in, err := s.Declaration().Build(s.Params, s.NodeCount())
	if err != nil { // the runs had an instance
		return nil
	}
	var duplicable string
	if types := s.Network.DuplicateTypes; types != nil {
		duplicable = prose.And(*types) + " messages"
	}
	return d.Variety.Omissions(duplicable, declared.Helpers(&in))
}

// withoutExits returns a run's verdicts without those on leaving the model. Such a run is no failure, and ends no hunt.
func withoutExits(verdicts []result.Verdict) []result.Verdict {
	isExit := func(v result.Verdict) bool { return declare.IsOutside(v.Name) }
	if !slices.ContainsFunc(verdicts, isExit) {
		return verdicts
	}
	return slices.DeleteFunc(slices.Clone(verdicts), isExit)
}

// exits returns the ways in which runs have left the protocol's model.
func (d *Hunted) exits() (ways []string) {
	for _, t := range d.Checks {
		if declare.IsOutside(t.Name) {
			_, way, _ := strings.Cut(t.Name, ": ")
			ways = append(ways, way)
		}
	}
	return ways
}

// hasDrawn repeats the first seed, and reports whether a process draws a random number in it.
func (d *Hunted) hasDrawn() bool {
	if d.Scenario.System() != nil { // only Plan.Execute can run it, and that does not show the world
		return false
	}
	p, err := d.Scenario.Plan(d.First)
	if err != nil {
		return false
	}
	p.Config.Limits.Events = d.Events/uint64(d.Total()) + 1 // a swarm may have given the scenario its end
	w, err := sim.New(p.Config)
	if err != nil {
		return false
	}
	w.Run()
	return verdict.HasDrawn(w)
}

// repeatsOneRun reports whether the hunt is undecided because all its seeds gave the same run.
func (d *Hunted) repeatsOneRun() bool {
	return slices.ContainsFunc(d.Doubts(), func(doubt verdict.Doubt) bool { return doubt.Reason == verdict.SameRun })
}

func (d *Hunted) usualRuns() int {
	if d.Novelty != nil {
		return cmp.Or(d.Test.UsualRuns, SwarmRuns)
	}
	return cmp.Or(d.Test.UsualRuns, PlainRuns)
}

// missedAllFaults reports whether the scenario has faults, and none was injected in any run.
func (d *Hunted) missedAllFaults() bool {
	hasFaults := len(d.Scenario.Faults) > 0 || d.Scenario.Domains.MayFail()
	return hasFaults && d.Faultless == d.Total()
}

// randomFaultsOf says of each random fault of a scenario whether it has acted in a run. A plan does not record where its actions
// come from, so any action of the fault's class counts. The check faults covers the faults with fixed times.
func randomFaultsOf(o *scenario.Outcome) examined.Goals {
	s := o.Plan.Scenario
	if len(s.Faults) == 0 || s.System() != nil { // a system may turn a fault into other actions
		return nil
	}
	happened := o.Plan.Happened()
	acted := examined.Goals{}
	for i, f := range s.Faults {
		form, isKnown := fault.FormOf(f.Kind)
		if f.At != nil || !isKnown {
			continue
		}
		class := classOf(form.Sample())
		isOfClass := func(e sim.At) bool { return e.Time <= o.Result.Now && classOf(e.Action) == class }
		missing := fmt.Sprintf("faults[%d] (%s) acted in no run; raise duration, or inject it more often", i, f.Kind)
		acted[missing] = slices.ContainsFunc(happened, isOfClass)
	}
	return acted
}

func classOf(a sim.Action) sim.FaultClass {
	_, class := sim.Classify(a)
	return class
}

// hasCheck reports whether anything has checked the protocol, and not only the simulator.
func (d *Hunted) hasCheck(plan *scenario.Plan) bool {
	if d.Scenario.System() != nil { // it checks its own programs or services, and has no place for a property
		return true
	}
	ofSimulator := []string{scenario.CheckTiming, scenario.CheckRecord, scenario.CheckFaults, checkRun}
	return slices.ContainsFunc(d.Checks, func(t Tally) bool {
		isCoverage := func(p sim.Property) bool { return p.Name == t.Name && !verdict.IsCheck(p) }
		wasExamined := t.Runs[sim.Unseen] < t.Total()
		if !wasExamined || slices.ContainsFunc(plan.Config.Properties, isCoverage) {
			return false
		}
		isNamed := slices.Contains(d.Scenario.Checks, t.Name)
		return isNamed || !slices.Contains(ofSimulator, t.Name) && !declare.IsOutside(t.Name)
	})
}

// checkRun is the name of the verdict on a run that ends in a panic or at a limit.
const checkRun = "run"

// addUnseen adds the checks that no run has reached to the facts.
func (d *Hunted) addUnseen(f *verdict.Facts, plan *scenario.Plan) {
	for _, name := range d.Unseen() {
		i := slices.IndexFunc(plan.Config.Properties, func(p sim.Property) bool { return p.Name == name })
		switch {
		case i >= 0 && plan.Config.Properties[i].Mode == sim.Eventually:
			f.Preempted = append(f.Preempted, name)
		case i < 0 && name == scenario.CheckProgress: // it applies only in the runs whose faults leave enough servers
			missing := unexaminedText(name, "let the runs go on for longer without a fault")
			f.Unreached = append(f.Unreached, verdict.Goal{Name: name, Missing: missing})
		case i < 0 && slices.Contains(d.Unjudged(), name):
			if !d.isImplied(name) {
				f.Unexamined = append(f.Unexamined, unexaminedText(name, "add the operations that it needs to clients.workload.mix"))
			}
		case d.Scenario.Hosts() != nil: // the goal is an assertion in a program
			missing := verdict.NotReachedText(name, d.Total()) + "; add faults that reach it, or list it under assertions.ignore"
			f.Unreached = append(f.Unreached, verdict.Goal{Name: name, Missing: missing})
		default:
			f.Unreached = append(f.Unreached, verdict.Goal{
				Name:          runs.CheckLabel(name),
				Ends:          i >= 0 && plan.Config.Properties[i].Ends,
				IsUnreachable: slices.Contains(plan.Instance.Unreachable, name),
			})
		}
	}
}

// isImplied reports whether a promise follows from linearizability, which some run has checked. Most stores promise both that
// and effects-once, and most workloads have no append. A check that the scenario names must be examined itself.
func (d *Hunted) isImplied(name string) bool {
	isLinearizable := func(t Tally) bool { return t.Name == "linearizable" && t.Runs[sim.Pass] > 0 }
	return name == "effects-once" && !slices.Contains(d.Scenario.Checks, name) && slices.ContainsFunc(d.Checks, isLinearizable)
}

func unexaminedText(check, fix string) string {
	return fmt.Sprintf("%q had nothing to check in any run; %s, or leave it out with the key checks", runs.CheckLabel(check), fix)
}
