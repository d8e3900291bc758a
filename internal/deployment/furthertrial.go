package deployment

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/outage"
	"lightcone/internal/input/amount"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// furtherTrial is the record of one run of a further case.
type furtherTrial struct {
	trial
	symptoms
	Sets    []string // the overrides of the calm scenario
	Skipped string   // why the case does not apply

	InVain        string   // says which of the user's faults had no effect
	WhileSlowed   []served // what the clients got during a slowdown that ended before the measured period, or nil
	ReplacesDisks bool
}

func skipped(format string, args ...any) *furtherTrial {
	return &furtherTrial{Skipped: fmt.Sprintf(format, args...)}
}

// A furtherRunner runs one further case.
type furtherRunner struct {
	*point
	furtherCase
	firstSeed uint64
	watch     scenario.Watch
	variant   variant
}

// seeds returns the number of runs of each variant. A verdict needs few, but a case that a goal covers gets all. So does
// the user's own case, unless it is long.
func (r furtherRunner) seeds(all int) int {
	const few = 3
	if r.isAsked || r.name == givenCase && r.lastChange()+r.watched() <= 3*r.pace.watched {
		return all
	}
	return min(all, few)
}

// watched returns the time after the last change, whose second half is measured. That half has three rounds of a periodic fault.
func (r furtherRunner) watched() time.Duration { return max(r.pace.watched, 6*r.period()) }

func (r furtherRunner) record(replication int) ([]byte, error) {
	variants := r.variantsOf(r.furtherCase)
	r.variant = variants[replication%len(variants)]
	t, err := r.run(r.firstSeed + uint64(replication/len(variants)))
	if err != nil {
		return nil, err
	}
	return json.Marshal(t)
}

func (r furtherRunner) run(seed uint64) (*furtherTrial, error) {
	const longestCase = 200 // times the length of an ordinary case
	if limit := longestCase * r.pace.watched; r.lastChange()+r.watched() > limit {
		return skipped("it takes more than %s, so use lightcone run", amount.Short(limit)), nil
	}
	start := r.pace.faultAt(seed)
	leader, err := r.leaderAt(start, seed)
	if err != nil {
		return nil, err
	}
	if !slices.Contains(r.replicas(), leader) {
		leader = r.replicas()[0]
	}
	faults, lacking := r.faultsOf(r.furtherCase, start, leader, r.variant.otherSite)
	switch {
	case r.name == givenCase:
	case lacking != "":
		return skipped("it needs %s", lacking), nil
	case len(r.replicas()) == 1 && len(faults) > 0 && !r.has("disk-"):
		return skipped("it needs a second replica"), nil
	}

	t, err := r.runFor(r.watched(), faults, leader, seed)
	if err == nil && (t.mayStillRecover() || t.mayFallShort()) {
		return r.runFor(3*r.watched(), faults, leader, seed)
	}
	return t, err
}

// leaderAt returns the server that leads when the first fault strikes. Not every store can move its leader, so only a run up to
// then tells which server that is. Most cases share that run.
func (r furtherRunner) leaderAt(start time.Duration, seed uint64) (int, error) {
	sets := r.settings(nil, start)
	key := fmt.Sprintf("%d %q", seed, sets)
	if leader, ok := r.leaders.Load(key); ok {
		return leader.(int), nil
	}
	before, err := r.execute(sets, seed)
	if err != nil {
		return 0, err
	}
	leader := int(before.Outages().End.Leader)
	r.leaders.Store(key, leader)
	return leader, nil
}

// mayStillRecover reports whether a run may have ended in a slow failover.
func (t *furtherTrial) mayStillRecover() bool {
	return t.Unsettled && t.Cause == "" && t.Violated == "" && !t.Stopped && t.Relapses < minRelapses
}

// mayFallShort reports whether so many operations failed that a longer run must tell whether they keep failing.
func (t *furtherTrial) mayFallShort() bool {
	share := minShare(t.Clients)
	return share > 0 && share < nearlyAll && !t.Unsettled && t.Violated == "" && !t.Stopped
}

// isUnsafe reports whether a run has violated a check of safety.
func (t *furtherTrial) isUnsafe() bool { return t.Violated != "" && !t.OnlyLiveness }

// settings returns the overrides that turn the calm scenario into a run with some faults.
func (r furtherRunner) settings(faults []string, duration time.Duration) []string {
	sets := []string{"clients.start=" + amount.Short(r.pace.start), "duration=" + amount.Short(duration)}
	countsDamage := r.name == givenCase && !r.promisesLinearizability()
	if r.load != "" && !countsDamage && !r.loadDelaysFailover() {
		sets = append(sets, r.load)
	}
	if r.assumesDisk(r.furtherCase) {
		sets = append(sets, "disk.latency="+usualSync)
	}
	if r.firstLeader != sim.Nobody && len(r.given.Leader) == 0 {
		// Moving the leader back to a faulty server would cause outages that the user's deployment does not have.
		sets = append(sets, "leader=null")
		faults = append(slices.Clip(faults), r.transferTo(int(r.variant.leader)))
	}
	return append(sets, "faults=["+strings.Join(faults, ", ")+"]")
}

// usualSync is the time of a write to a disk that is slowed, unless the scenario gives one.
const usualSync = "1ms"

func (p *point) assumesDisk(c furtherCase) bool {
	return c.has("disk-slow") && p.calm.Disk.Latency == nil
}

func (r furtherRunner) execute(sets []string, seed uint64) (*scenario.Outcome, error) {
	s, err := r.calm.With(sets...)
	if err != nil {
		return nil, fmt.Errorf("lightcone: the case %s cannot run: %w", r.name, err)
	}
	plan, err := s.Plan(seed)
	if err != nil {
		return nil, err
	}
	o, err := plan.Execute(scenario.Execution{Lean: true, Watch: r.watch})
	if err != nil {
		return nil, err
	}
	return o, o.Stopped()
}

// runFor runs the faults, and watches the service for some time after their last change.
func (r furtherRunner) runFor(watched time.Duration, faults []string, leader int, seed uint64) (*furtherTrial, error) {
	start := sim.Time(r.pace.faultAt(seed))
	settled := start.Add(r.lastChange())
	measured := measure.Span{From: settled.Add(watched / 2), To: settled.Add(watched)}
	sets := r.settings(faults, time.Duration(measured.To)+r.pace.patience)
	o, err := r.execute(sets, seed)
	if err != nil {
		return nil, err
	}
	if why := r.whyInapplicable(o); why != "" {
		return skipped("%s", why), nil
	}

	t := &furtherTrial{trial: *r.trialOf(o, watched, measured), Sets: sets}
	whole := runner{point: r.point} // all of its clients must be served
	whole.addOutage(&t.trial, o, nil, measured)
	if record := o.Outages(); record.IsDeclared && record.Report != nil {
		t.Longest = longestOutageAfter(start, record.Report).Seconds()
	}
	t.addNotes(o, false)
	if t.symptoms, err = r.symptomsOf(o, start, measured, sim.NodeID(leader)); err != nil {
		return nil, err
	}
	t.WhileSlowed = r.servedWhileSlowed(o, measured)
	t.ReplacesDisks = r.replacesDisks()
	if r.name == givenCase {
		t.InVain = faultInVain(o)
	}
	return t, nil
}

func longestOutageAfter(start sim.Time, report *measure.Report) (longest time.Duration) {
	for _, outage := range report.Outages {
		if outage.To > start {
			longest = max(longest, outage.Length())
		}
	}
	return longest
}

// servedWhileSlowed counts the operations during the longest slowdown that was repaired. It returns nil if that was brief.
func (p *point) servedWhileSlowed(o *scenario.Outcome, measured measure.Span) []served {
	var longest measure.Span
	for _, slowdown := range outage.Slowdowns(o.Plan.Happened(), measure.Span{To: measured.To}) {
		if slowdown.To < measured.From && slowdown.Length() > longest.Length() {
			longest = slowdown.Span
		}
	}
	if longest.Length() <= failoverTimeouts*p.pace.expiry {
		return nil
	}
	longest.From = longest.From.Add(longest.Length() / 2) // the protocol may get around it
	return p.servedIn(o.History, longest)
}

// faultInVain says which fault of a run had no effect, or returns "".
func faultInVain(o *scenario.Outcome) string {
	for _, v := range o.Verdicts {
		if v.Name == scenario.CheckFaults && v.Verdict == sim.Undecided && !o.Outages().OnlyIdleCuts {
			return v.Detail
		}
	}
	return ""
}

// whyInapplicable says why a run shows that its case does not apply to the store, or returns "".
func (r furtherRunner) whyInapplicable(o *scenario.Outcome) string {
	if r.name == givenCase {
		return ""
	}
	if r.has("disk-") && o.Result.Stats.Writes == 0 {
		return "the store writes to no disk"
	}
	for _, note := range o.ClassifiedNotes() {
		if note.Topic == caveats.OutsideAssumptions {
			return note.Kind
		}
	}
	return ""
}
