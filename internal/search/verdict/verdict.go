// Package verdict decides whether a search that has found no failure has passed.
//
// Runs without a failure show nothing if nobody checked them, or if nothing happened in them. simtest.Hunt, simtest.Run,
// simtest.Tolerates, kvtest, hunttest and lightcone hunt therefore collect the [Facts] of their runs, and call [Decide].
// Add a rule there and nowhere else, so that the command and go test cannot disagree.
package verdict

import (
	"errors"
	"fmt"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim/brief"
)

// Reason is a rule that keeps a search from passing.
type Reason string

// The reasons why a search is undecided.
const (
	NoRuns       Reason = "no runs"
	Stopped      Reason = "stopped"           // a limit has ended a run, and the rest of that run matters
	Abandoned    Reason = "abandoned"         // a run was too slow to finish
	OutsideModel Reason = "outside the model" // the runs broke the protocol's assumptions
	Idle         Reason = "idle"              // no handler ran, or no client got a response
	NoFault      Reason = "no fault"          // a fault that the user asked for never acted
	Unexamined   Reason = "unexamined"        // a promise had nothing to check
	Storm        Reason = "storm"             // messages multiply without any fault
	Unchecked    Reason = "unchecked"         // no property, observer or check could have failed a run
	SameRun      Reason = "same run"          // all seeds gave one run
	NotReached   Reason = "not reached"       // a coverage property never held
)

// Doubt is one reason why a search is undecided.
type Doubt struct {
	Reason Reason
	Text   string // says what happened, and how to fix it
}

// Verdict lists the doubts about a search. The search has passed if there are none.
type Verdict []Doubt

// Passed reports whether the search has passed.
func (v Verdict) Passed() bool { return len(v) == 0 }

// Lines returns the text of each doubt, or nil for a pass.
func (v Verdict) Lines() (lines []string) {
	for _, d := range v {
		lines = append(lines, d.Text)
	}
	return lines
}

// Err returns the error with which an undecided search fails its test, or nil for a pass.
func (v Verdict) Err() error {
	if v.Passed() {
		return nil
	}
	return errors.New("undecided: " + strings.Join(v.Lines(), "\n    "))
}

func (v *Verdict) add(reason Reason, texts ...string) {
	for _, text := range texts {
		*v = append(*v, Doubt{reason, text})
	}
}

// Decide returns the verdict on a search without a failure.
func Decide(f Facts) Verdict {
	if f.IsFormerCourse {
		f.forgetLaterRules()
	}
	switch {
	case f.Overrun != nil:
		return Verdict{{Stopped, f.overrunText()}}
	case len(f.Abandoned) > 0:
		return Verdict{{Abandoned, f.abandonedText()}}
	case f.Runs == 0:
		return Verdict{{NoRuns, f.fix().noRuns}}
	case f.Unanswered == f.Runs:
		return Verdict{{Idle, "no client got a response in any run; check that the servers are up, and reply within the clients' timeout"}}
	case f.IsReplay: // it makes no claim about other runs
		return nil
	}
	if v := f.testedNothing(); !v.Passed() { // every other doubt would only be a consequence
		return v
	}
	if v := f.leftUntested(); !v.Passed() { // these doubts usually explain why a goal was missed too
		return v
	}
	return f.missedGoals()
}

// forgetLaterRules removes the facts that version 0.13 did not consider.
func (f *Facts) forgetLaterRules() {
	f.HasCheck = true
	f.IsOneRun = false
	f.MissedRandomFaults = false
	if f.Search == AsWritten {
		f.Idle = 0
	} else {
		f.MissedFaults = nil
	}
}

// isNearlyAll reports whether a number of runs is more than nine tenths of all.
func (f *Facts) isNearlyAll(runs int) bool { return 10*runs > 9*f.Runs }

func (f *Facts) share(runs int) string {
	return fmt.Sprintf("%d of %s", runs, prose.Count(f.Runs, "run"))
}

// testedNothing returns a doubt if the runs themselves are of no use.
func (f *Facts) testedNothing() (v Verdict) {
	switch {
	case f.Search == Row && f.Outside > 0: // those may be the very runs in which the row's fault mattered
		v.add(OutsideModel, f.OutsideText())
	case f.isNearlyAll(f.Outside) && f.Search == Hunt:
		v.add(OutsideModel, f.OutsideText()+"; "+f.fix().outside)
	case f.isNearlyAll(f.Outside):
		v.add(OutsideModel, f.OutsideText())
	case f.isNearlyAll(f.Idle):
		v.add(Idle, fmt.Sprintf("no message or timer was handled in %s; %s", f.share(f.Idle), f.idleFix()))
	case 10*f.Dropped > f.Runs: // so many long runs are no accident of the sampled settings
		v.add(Stopped, fmt.Sprintf("%s reached a limit; %s", f.share(f.Dropped), f.fix().stopped))
	}
	return v
}

// leftUntested returns a doubt for each thing that the user has asked for, and that the runs have not tested.
func (f *Facts) leftUntested() (v Verdict) {
	v.add(NoFault, f.MissedFaults...)
	if f.MissedRandomFaults && len(f.MissedFaults) == 0 {
		v.add(NoFault, f.fix().randomFaults)
	}
	v.add(Unexamined, f.Unexamined...)
	for _, name := range f.Preempted {
		v.add(Unexamined, fmt.Sprintf("liveness property %q never held, but %s", name, f.fix().preempted))
	}
	// If a property ends the runs, it does not matter what the protocol would do afterward.
	if storm := f.StormWithoutFaults; storm != nil && !f.isNearlyAll(f.Ended) {
		v.add(Storm, fmt.Sprintf("messages multiply even without faults: %d are in flight after %d events, at virtual time %v; "+
			"look for a handler that answers each message with several", storm.Stats.InFlight, storm.Events, brief.Time(storm.Now)))
	}
	if isExplained := len(f.Unexamined) > 0 || len(f.Preempted) > 0; !f.HasCheck && !isExplained {
		v.add(Unchecked, f.uncheckedText())
	}
	if f.repeatsOneRun() {
		v.add(SameRun, fmt.Sprintf("all %d seeds give the same run, so only one run was tested; %s", f.Runs, f.fix().sameRun))
	}
	return v
}

// uncheckedText says why nothing could have failed a run.
func (f *Facts) uncheckedText() string {
	for _, goal := range f.Unreached {
		if goal.Missing != "" { // the search had a promise to check, which never applied
			return goal.Missing
		}
	}
	return f.fix().unchecked
}

// repeatsOneRun reports whether a search was meant to vary its runs, but has not.
func (f *Facts) repeatsOneRun() bool {
	if f.Search == AsWritten { // a script may have only one run
		return false
	}
	// A digest covers the events of a run but not their contents, which random numbers may have changed.
	return f.IsOneRun && !f.HasDrawn && f.Runs > 1
}

// missedGoals returns a doubt for each coverage property that the runs should have reached.
func (f *Facts) missedGoals() (v Verdict) {
	for _, goal := range f.Unreached {
		switch {
		case !f.requires(goal):
		case goal.Missing != "":
			v.add(Unexamined, goal.Missing)
		default:
			v.add(NotReached, NotReachedText(goal.Name, f.Runs)+"; "+f.fix().notReached)
		}
	}
	return v
}

func (f *Facts) requires(goal Goal) bool {
	switch {
	case goal.IsUnreachable:
		return false
	case f.Search == Row: // one kind of fault cannot reach every goal
		return false
	case f.Search == AsWritten: // the user has chosen the faults so that the runs reach their goals, and their end
		return true
	}
	return !goal.Ends && !f.IsCutShort // a property with Ends may be meant never to hold
}

// NotReachedText says that a coverage property has held in no run.
func NotReachedText(name string, runs int) string {
	return fmt.Sprintf("sometimes property %q was not reached in any of %d runs, so the test does not cover it", name, runs)
}

// OutsideText says how many runs have left the protocol's model, and how.
func (f *Facts) OutsideText() string {
	return fmt.Sprintf("%s ended outside the model (%s)", f.share(f.Outside), strings.Join(f.Exits, "; "))
}

func (f *Facts) abandonedText() string {
	const mostNamed = 10
	var seeds []string
	for _, seed := range f.Abandoned {
		seeds = append(seeds, fmt.Sprint(seed))
	}
	if len(seeds) == 1 {
		return fmt.Sprintf("seed %s was too slow to finish, and was not checked", seeds[0])
	}
	return fmt.Sprintf("seeds %s were too slow to finish, and were not checked", prose.First(seeds, mostNamed))
}

func (f *Facts) overrunText() string {
	r := f.Overrun
	if f.Search == Row { // a cell has little room
		return fmt.Sprintf("the messages of seed %d do not stop", r.Seed)
	}
	if r.Events == 0 {
		return "some runs reached a limit, and have not finished; " + f.fix().stopped
	}
	return fmt.Sprintf("seed %d has executed %d events by virtual time %v, and has not finished; %s", r.Seed, r.Events, brief.Time(r.Now), f.fix().stopped)
}

func (f *Facts) idleFix() string {
	switch {
	case f.isNearlyAll(f.Ended):
		return "check the properties with Ends, since one holds from the start"
	case f.TooShort > 0:
		return fmt.Sprintf("Config.Until is only %v, so raise it or leave it out", f.TooShort)
	}
	return "send a message or start a timer in Init, or add a client"
}
