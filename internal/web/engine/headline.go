package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/internal/web/engine/internal/causes"
	"lightcone/internal/web/engine/internal/overview"
	"lightcone/sim"
)

// findings holds what the page has found out about a finished run.
type findings struct {
	stale  map[int]int          // see staleReads
	forged map[int]bool         // see forgedReads
	causes map[int]causes.Cause // of the stale reads
	views  *overview.Overview
	watch  *causes.Watch

	// blocking says what the nodes wait for, if that is why a liveness check fails.
	blocking string
	// failingSeed is a seed that fails, if this one passes outside the protocol's assumptions; otherwise it is "".
	failingSeed string
}

func findingsOf(o *scenario.Outcome, views *overview.Overview, watch *causes.Watch, isMinimized bool) findings {
	f := findings{stale: staleReads(o.History), causes: map[int]causes.Cause{}, views: views, watch: watch}
	if watch.MayForgeValues() { // otherwise such a value is one that the store has started with
		f.forged = forgedReads(o.History)
	}
	for read, write := range f.stale {
		f.causes[read] = watch.OfStaleRead(o, read, write, operationName)
	}
	if !isMinimized { // its scenario alone gives another run
		f.blocking = watch.OfBlocking(o)
		if failure(o) == "" && brokenAssumption(o) != "" && !causes.HasPlantedBug(o.Plan.Scenario) {
			f.failingSeed = failingSeed(o)
		}
	}
	return f
}

// failingSeed returns the first seed after that of a run with which its scenario violates a check, or "". It tries only as many as
// keep nobody waiting.
func failingSeed(o *scenario.Outcome) string {
	const maxSeeds, maxEvents = 50, 20_000
	for n := range min(maxSeeds, maxEvents/max(o.Result.Events, 1)) {
		seed := o.Plan.Seed + 1 + n
		plan, err := o.Plan.Scenario.Plan(seed)
		if err != nil {
			return ""
		}
		if other, err := plan.Execute(scenario.Execution{Quick: true}); err == nil && other.Overall() == sim.Violation {
			return strconv.FormatUint(seed, 10)
		}
	}
	return ""
}

// causeOfStaleRead returns a sentence on the first stale read whose cause is known, or "".
func (f findings) causeOfStaleRead() string {
	for _, read := range slices.Sorted(maps.Keys(f.causes)) {
		if cause := f.causes[read]; cause.Kind != causes.Unknown {
			return asSentence(cause.Clause)
		}
	}
	return ""
}

func asSentence(clause string) string { return prose.Capitalized(clause) + "." }

// causeOfFailure returns a sentence on why a run fails its first check, or "" if it fails none or the cause is not known.
func (f findings) causeOfFailure(o *scenario.Outcome) string {
	failed := failedCheck(o)
	if failed.Name == "linearizable" && failed.Verdict == sim.Violation { // any stale read violates that check
		return f.causeOfStaleRead()
	}
	if cause := f.watch.OfTooFewRounds(o); cause != "" && brokenAssumption(o) == "" {
		return cause
	}
	if cause := f.watch.OfLateMessages(o); cause != "" && len(brokenAssumptions(o)) == 1 {
		return cause
	}
	if len(brokenAssumptions(o)) == 1 { // traitors who cause a failure break one, so a second may be the cause too
		return cmp.Or(f.blocking, f.watch.OfTraitors(o))
	}
	return f.blocking
}

// headline says why a run went as it did, what its clients experienced, what its overview shows, and whether its checks pass.
// The wording of a failed check appears only if no cause is known.
func (f findings) headline(o *scenario.Outcome) string {
	causeOfFailure := f.causeOfFailure(o)
	cause := cmp.Or(causeOfFailure, f.causeOfStaleRead(), f.watch.OfLostWrites(o), f.watch.OfReturningServer(o))
	elections := f.watch.OfElections()
	if elections == "" && f.views.Timing != nil {
		elections = f.watch.OfSteadyLeader()
	}
	saw := cmp.Or(o.Account.Headline, f.experience(o))
	if saw == "" && elections == "" && o.Plan.Scenario.Declaration().Serves {
		saw = "No client sends a request."
	}

	var consequence, checks string
	switch {
	case failure(o) != "" && causeOfFailure == "":
		checks = failure(o) + brokenAssumption(o)
	case causeOfFailure == "" && len(f.forged) > 0:
		checks = "No check of this scenario forbids that." + brokenAssumption(o)
	case causeOfFailure == "" && brokenAssumption(o) != "":
		checks = f.luck(o)
	case cause != "": // it says more than the checks would
	case len(f.stale) > 0:
		checks = "No check of this scenario forbids stale reads."
	case f.watch.OfElections() != "":
		consequence = "Safety holds, but " + f.watch.CostOfElections(o.Result.Now, f.views.GST()) + "."
	default:
		checks = passed(o, saw == "" && elections == "" && f.views.Headline() == "")
	}
	sentences := []string{cause, elections, consequence, saw, f.views.Headline(), checks}
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
}

// firstEffectOfTiming returns the first moment that shows what a network without a bound on delays does to a run.
func (f findings) firstEffectOfTiming(o *scenario.Outcome) (Moment, bool) {
	if at, _, ok := f.watch.FirstElection(); ok { // the narration describes it
		return Moment{At: at}, true
	}
	if f.views.Timing == nil {
		return Moment{}, false
	}
	at, says, ok := f.views.Timing.FirstEffect()
	if o.Overall() == sim.Violation && !f.views.Timing.HasFalseSuspicion() {
		return Moment{At: o.FellAt(), Says: "At " + roughly(o.FellAt()) + ", the run violates a check."}, true
	}
	return Moment{At: at, Says: says}, ok
}

// luck says that a run passes outside the protocol's assumptions.
func (f findings) luck(o *scenario.Outcome) string {
	if f.failingSeed == "" {
		return "No check fails, but that may be luck: " + brokenAssumptions(o)[0] + "."
	}
	return fmt.Sprintf("No check fails, but only by luck: %s. Seed %s fails.", brokenAssumptions(o)[0], f.failingSeed)
}

// brokenAssumptions returns a clause for each assumption of the protocol that a run has broken.
func brokenAssumptions(o *scenario.Outcome) (clauses []string) {
	for _, note := range o.Summary(nil).ClassifiedNotes {
		if note.Topic == caveats.OutsideAssumptions {
			clauses = append(clauses, note.Kind)
		}
	}
	return clauses
}

// brokenAssumption returns a space and a sentence with the first of those, or "".
func brokenAssumption(o *scenario.Outcome) string {
	if clauses := brokenAssumptions(o); clauses != nil {
		return " " + asSentence(clauses[0])
	}
	return ""
}

// detailRunes limits the details of a failed check in a sentence.
const detailRunes = 300

// failedCheck returns the first check that failed or did not finish, or the zero verdict. A fault without effect does not count,
// since the reader may be about to send the request that it affects.
func failedCheck(o *scenario.Outcome) result.Verdict {
	verdicts := slices.DeleteFunc(slices.Clone(o.Verdicts), func(v result.Verdict) bool { return v.Name == scenario.CheckFaults })
	return scenario.FirstFailed(verdicts, max(o.Overall(), sim.Undecided))
}

func failure(o *scenario.Outcome) string {
	v := failedCheck(o)
	if v.Name == "" {
		return ""
	}
	result := "failed"
	if v.Verdict <= sim.LimitReached {
		result = "did not finish"
	}
	return fmt.Sprintf("The check “%s” %s (%v): %s.", v.Label(), result, v.Verdict, document.Shorten(v.Detail, detailRunes))
}

// passed says that no check failed and, if named is set, gives the first check as an example.
func passed(o *scenario.Outcome, named bool) string {
	if v := scenario.FirstFailed(o.Verdicts, sim.Undecided); v.Name != "" { // see failedCheck
		if o.Outages().OnlyIdleCuts { // the details are about the scenario's file, which the reader has not seen
			return "The run is undecided, since the partition has blocked no message so far."
		}
		return "The run is undecided: " + document.Shorten(v.Detail, detailRunes) + "."
	}
	for _, v := range o.ShownVerdicts() {
		switch {
		case v.Verdict != sim.Pass || v.Name == scenario.CheckRecord:
		case named && !holdsOnlySometimes(o, v.Name):
			return fmt.Sprintf("No check fails, including “%s”.", runs.CheckLabel(v.Name))
		default:
			return "No check fails."
		}
	}
	return ""
}

// holdsOnlySometimes reports whether a check passes once it has been true. Its name would read as a claim about the whole run.
func holdsOnlySometimes(o *scenario.Outcome, name string) bool {
	return slices.ContainsFunc(o.Plan.Config.Properties, func(p sim.Property) bool { return p.Name == name && p.Mode == sim.Sometimes })
}
