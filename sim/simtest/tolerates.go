package simtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"lightcone/internal/adversary"
	"lightcone/internal/harness"
	"lightcone/internal/prose"
	"lightcone/sim"
)

// Tolerates finds out which faults a protocol tolerates. It starts from a timely, reliable FIFO network, and makes one
// [Hunt] for each kind of fault. A last hunt combines the faults that have passed. Safety and liveness get separate
// verdicts. The result is the same on any number of cores. A pass is evidence, not proof.
//
// Tolerates ignores the options that turn kinds of faults on or off, such as Also and ReliableLinks. The others apply as in
// Hunt, with these defaults:
//   - MaxDelay, the bound in all rows without late messages, is at most a tenth of the protocol's short timers.
//   - MaxDown is a minority, but at least one, for crash-stop. For crash-recovery there is no limit.
//   - MaxFaulty is one. If it is set, it also counts the nodes that crash, as Byzantine protocols do.
//   - MaxDrift, which only the row of clock drift uses, is 10 %.
//   - Events, the budget of each row, is 300,000. Combined faults get three times as much.
//
// progress, if not nil, is called with the name of each step. Tolerates returns an error if cfg or o is invalid, or if a run
// does not repeat. It obeys no flags and writes no files. Handlers and properties must not call t.Fatal.
func Tolerates(cfg sim.Config, o HuntOptions, progress func(step string)) (*Tolerance, error) {
	harness.SimtestTolerates.ReportUnused()
	defer runtime.KeepAlive(ballast())
	s, err := newSurvey(cfg, o)
	if err != nil {
		return nil, err
	}
	if progress == nil {
		progress = func(string) {}
	}
	var passed faultKinds
	for i, kind := range toleranceRows {
		progress(fmt.Sprintf("%s (%d of %d)", kind.name, i+1, len(toleranceRows)+1))
		row, err := s.tryAlone(cfg, kind)
		if err != nil {
			return nil, err
		}
		s.table.Rows = append(s.table.Rows, row)
		if row.passed() {
			passed = append(passed, kind)
		}
	}
	progress(allThatPassed)
	if err := s.combine(passed.withoutOrphans()); err != nil {
		return nil, err
	}
	return s.table, nil
}

const (
	defaultRowEvents = 300_000
	combinedFactor   = 3 // failures that need several kinds of faults are rarer
	defaultDrift     = 100_000

	allThatPassed = "all that passed"
)

// survey is one call to Tolerates.
type survey struct {
	cfg     sim.Config
	options HuntOptions        // with the defaults of MaxDelay, MaxDrift and Events
	profile *adversary.Profile // under all usual faults, so that it covers the code for recovery
	table   *Tolerance
}

func newSurvey(cfg sim.Config, o HuntOptions) (*survey, error) {
	o.Stabilizes = false
	h, err := newHunter(cfg, HuntOptions{TimeScale: o.TimeScale})
	if err := errors.Join(err, o.validate(cfg.Nodes)); err != nil {
		return nil, err
	}
	o.MaxDelay = cmp.Or(o.MaxDelay, roundedDown(h.profile.Short/10))
	o.MaxDrift = cmp.Or(o.MaxDrift, defaultDrift)
	o.MaxDown = cmp.Or(o.MaxDown, o.MaxFaulty)
	o.Events = cmp.Or(o.Events, defaultRowEvents)
	o.Serial = o.Serial || keepsState(cfg.Properties)
	s := &survey{cfg: cfg, options: o, profile: h.profile}
	s.table = &Tolerance{Bounds: s.bounds()}
	return s, nil
}

// roundedDown keeps one significant digit of a delay. The result is at least a microsecond.
func roundedDown(d time.Duration) time.Duration {
	unit := time.Microsecond
	for 10*unit <= d {
		unit *= 10
	}
	return max(d.Truncate(unit), unit)
}

func (s *survey) servers() int { return cmp.Or(s.cfg.Servers, s.cfg.Nodes) }

// mostStopped returns how many servers may crash for good.
func (s *survey) mostStopped() int { return cmp.Or(s.options.MaxDown, (s.servers()-1)/2, 1) }

func (s *survey) bounds() string {
	o := &s.options
	text := fmt.Sprintf("Messages take less than %v unless they are late. Clocks drift by up to %v%%. ", o.MaxDelay, float64(o.MaxDrift)/1e4)
	text += fmt.Sprintf("Of %s, ", prose.Count(s.servers(), "node"))
	if o.MaxFaulty > 0 {
		text += fmt.Sprintf("%d in all may crash, omit messages, lose data or lie, and %d may be down at once.", o.MaxFaulty, min(o.MaxDown, o.MaxFaulty))
	} else {
		text += fmt.Sprintf("%d may crash for good, %d may be down and then recover, and 1 may omit messages, lose data or lie.",
			s.mostStopped(), cmp.Or(o.MaxDown, s.mayFail()))
	}
	if len(o.NeverCrash) > 0 {
		text += fmt.Sprintf(" Those faults spare %s.", nodeList(o.NeverCrash))
	}
	return text
}

// mayFail returns the number of servers that are not in NeverCrash.
func (s *survey) mayFail() (count int) {
	for id := range sim.NodeID(s.servers()) {
		if !slices.Contains(s.options.NeverCrash, id) {
			count++
		}
	}
	return count
}

// newRow returns a row in which only the cells that need a hunt are open.
func (s *survey) newRow(name string) ToleranceRow {
	row := ToleranceRow{Fault: name}
	if !hasMode(s.cfg.Properties, sim.Eventually) {
		row.Liveness = ToleranceCell{Verdict: cellNotApplicable, Reason: "no liveness property"}
	}
	if len(s.table.Rows) == 0 {
		return row
	}
	baseline := &s.table.Rows[0]
	failsAnyway := ToleranceCell{Verdict: cellUndecided, Reason: "it fails even without faults"}
	if baseline.Safety.Verdict == cellFails {
		row.Safety = failsAnyway
	}
	if baseline.Liveness.Verdict == cellFails {
		row.Liveness = failsAnyway
	}
	return row
}

func hasMode(properties []sim.Property, mode sim.Mode) bool {
	return slices.ContainsFunc(properties, func(p sim.Property) bool { return p.Mode == mode })
}

// tryAlone returns the row of one kind of fault.
func (s *survey) tryAlone(cfg sim.Config, kind faultKind) (ToleranceRow, error) {
	if why := s.whyNotApplicable(kind); why != "" {
		row := ToleranceRow{Fault: kind.name}
		row.fill(ToleranceCell{Verdict: cellNotApplicable, Reason: why})
		return row, nil
	}
	o := s.options
	o.assumed = s.modelOf(faultKinds{kind})
	r := &rowHunt{ToleranceRow: s.newRow(kind.name), required: kind.also &^ (adversary.Losses | adversary.Partitions)}
	err := r.run(cfg, o)
	return r.ToleranceRow, err
}

// combine adds the last row and the options.
func (s *survey) combine(passed faultKinds) error {
	r := &rowHunt{ToleranceRow: s.newRow(allThatPassed)}
	if !s.table.Rows[0].passed() {
		r.fill(ToleranceCell{Verdict: cellNotApplicable, Reason: "no pass without faults"})
		s.table.Rows = append(s.table.Rows, r.ToleranceRow)
		return nil
	}
	o := s.optionsOf(passed)
	o.assumed = s.modelOf(passed)
	if err := r.run(s.cfg, o); err != nil {
		return err
	}
	s.table.Rows = append(s.table.Rows, r.ToleranceRow)
	if r.has(cellFails) {
		var err error
		if passed, err = s.withoutCulprits(passed, r); err != nil {
			return err
		}
	}
	return s.findOptions(passed)
}

// findOptions leaves out kinds of faults until Hunt passes. The rows do not show that, since their seeds give other runs.
func (s *survey) findOptions(kinds faultKinds) error {
	for len(kinds) > 0 {
		kinds = s.expressible(kinds)
		o := s.optionsOf(kinds)
		r := &rowHunt{ToleranceRow: s.newRow(allThatPassed)}
		if err := r.huntOnce(s.cfg, o); err != nil {
			return err
		}
		if r.passed() {
			s.table.Options = &o
			s.table.Source = o.source()
			return nil
		}
		if o.MaxFaulty == 0 || o.NoCrashes { // the last row then allows these runs too
			s.table.Rows[len(s.table.Rows)-1].worsen(&r.ToleranceRow)
		}
		var err error
		if kinds, err = s.withoutCulprits(kinds, r); err != nil {
			return err
		}
	}
	s.table.Notes = nil // there are no options to explain
	return nil
}

// worsen adds the results of another hunt to a row.
func (r *ToleranceRow) worsen(other *ToleranceRow) {
	r.Safety = worse(r.Safety, other.Safety)
	r.Liveness = worse(r.Liveness, other.Liveness)
}

func worse(a, b ToleranceCell) ToleranceCell {
	order := []string{cellUndecided, cellFails}
	if slices.Index(order, b.Verdict) > slices.Index(order, a.Verdict) {
		return b
	}
	return a
}

// withoutCulprits removes the kinds of faults that are to blame for a hunt that has not passed. Each may fail alone too, but
// too rarely for its first hunt, so its row gets a second one.
func (s *survey) withoutCulprits(kinds faultKinds, r *rowHunt) (faultKinds, error) {
	otherSeeds := s.cfg
	otherSeeds.Seed++
	rest := kinds
	for _, culprit := range s.culprits(kinds, r) {
		rest = rest.without(culprit.name)
		again, err := s.tryAlone(otherSeeds, culprit)
		if err != nil {
			return nil, err
		}
		s.table.Rows[slices.Index(toleranceRows, culprit)].worsen(&again)
	}
	s.noteLeftOut(kinds, rest, "the combination with the other faults does not pass")
	return rest, nil
}

// culprits returns kinds of faults without which the minimized failure of a hunt cannot happen. If others were removed, the
// next hunt could pass by luck. If the hunt shows no such kind, the result is the last of all.
func (s *survey) culprits(kinds faultKinds, r *rowHunt) faultKinds {
	last := kinds[len(kinds)-1:]
	if r.failedHunt == nil {
		return last
	}
	// A stricter model does not remove requested faults from a replay, so it cannot tell which of them matter.
	seen := attemptOf(r.failure.Outcome).seen
	if kinds.also().Has(seen) {
		return slices.DeleteFunc(slices.Clone(kinds), func(k faultKind) bool { return !k.also.Has(seen) })
	}
	for _, kind := range slices.Backward(kinds) {
		stricter := assumption{add: func(m *adversary.Model) { *m = *s.modelOf(kinds.without(kind.name)) }}
		if r.failedHunt.passesWith(context.Background(), r.failure, []assumption{stricter}) {
			return faultKinds{kind}
		}
	}
	return last
}

func (s *survey) noteLeftOut(before, after faultKinds, why string) {
	var names []string
	for _, kind := range before {
		if !after.has(kind.name) {
			names = append(names, kind.name)
		}
	}
	if names != nil {
		s.table.Notes = append(s.table.Notes, fmt.Sprintf("The options leave out %s: %s.", prose.And(names), why))
	}
}
