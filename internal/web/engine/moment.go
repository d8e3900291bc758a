package engine

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// Moment is the time at which the page opens a run, and a caption that says what to look at.
type Moment struct {
	At   sim.Time
	Says string
}

// The number of records that a diagram opens with: all of them if there are few, and otherwise those around the moment,
// extended if necessary to include the cause.
const (
	few    = 600
	around = 150
	utmost = 3000
	margin = 60 // between an event and the moment at which the page shows it
)

// momentOf chooses the moment, moves the outcome's trace window and diagram to it, and returns the scene of that window. The
// scene is nil for a system of services.
func momentOf(o *scenario.Outcome, r *recording, q *Question, found findings) (m Moment, s *Scene, err error) {
	cause, m, failed := firstChoice(o, q)
	if found.causeOfFailure(o) != "" && (failed || q.Acted) {
		m.Says = "" // the headline has the cause, and the results have the check
	}
	if q.Retimed {
		m = Moment{At: m.At}
		if effect, ok := found.firstEffectOfTiming(o); ok {
			cause = effect.At
			m = effect
		}
	}
	focus, focused := found.views.Focus()
	// With clients or a leader, the narrator knows better what to show.
	narrated := len(o.History) > 0 || o.Plan.Scenario.Declaration().LeadingRole() != ""
	focused = focused && q.At == nil && !failed && !narrated
	if focused {
		cause = focus.At
		m = Moment{At: focus.At}
	}
	if !covers(o.Trace, m.At) && m.At != r.target { // with the same target, a second run would record the same
		if r, err = recordAgain(o, m.At); err != nil {
			return m, nil, err
		}
	}
	if r.scene != nil {
		s = r.scene.sceneOf(o, found)
	}
	switch {
	case failed && o.Picture.Marks != nil: // the diagram already shows the failure
		return m, s, nil
	case focused && focus.From < focus.To:
		o.Picture.From = focus.From
		o.Picture.To = focus.To
		return m, s, nil
	case focused || failed || s == nil || len(o.Trace.Whole()) == 0:
	case q.Acted:
		m.At = effect(o, s, q, cause, m.At)
	case q.At == nil:
		m.At = shown(o, s, m.At)
	}
	if q.At == nil && !focused && !failed {
		if at, ok := openAtWork(o, m.At); ok {
			m.At = at
			return m, s, nil
		}
	}
	frame(o, min(cause, m.At), m.At)
	return m, s, nil
}

// shown improves on a moment with the help of the narration.
func shown(o *scenario.Outcome, s *Scene, at sim.Time) sim.Time {
	whole := o.Trace.Whole()
	if from, to, i := s.highlight(); i >= conflict || i > routine && len(whole) <= few {
		at = from
		if len(whole) <= few {
			return from + (to-from)/2
		}
	}
	return slightlyAfter(whole, s, at)
}

// effect returns the moment that shows the effect of the user's action. It stays close to that effect, since the next action
// happens at this moment.
func effect(o *scenario.Outcome, s *Scene, q *Question, act, at sim.Time) sim.Time {
	if next, ok := s.following(act, q.Request); ok {
		at = next
	} else if at == act {
		at = s.settled(act, act+(o.Result.Now-act)/2)
	}
	limit := at + (o.Result.Now-at)/2
	if at > act {
		limit = min(limit, at+(at-act)/2)
	}
	return min(slightlyAfter(o.Trace.Whole(), s, at), limit)
}

// slightlyAfter returns a later time with the same narration, at which the diagram no longer draws an event under the cursor.
func slightlyAfter(whole []trace.Event, s *Scene, at sim.Time) sim.Time {
	return max(at, min(whole[min(place(whole, at)+margin, len(whole)-1)].Time, s.until(at)))
}

// firstChoice picks a moment from the trace alone, and returns the time of its cause too. atFailure reports that the moment is
// that of a failed check.
func firstChoice(o *scenario.Outcome, q *Question) (cause sim.Time, m Moment, atFailure bool) {
	cause, failed := sim.Never, failure(o)
	switch {
	case q.At != nil && !q.Acted:
		m = Moment{min(*q.At, o.Result.Now), cmp.Or(failed, latestBefore(outline(o), *q.At))}
	case q.At != nil && !failsAfter(o, *q.At):
		cause = min(*q.At, o.Result.Now)
		m = afterAction(o, cause)
		if o.Overall() == sim.Liveness {
			m.Says = "Unless this changes, t" + strings.TrimPrefix(failed, "T")
		}
	case failed != "":
		m = Moment{o.FellAt(), failed}
		atFailure = true
	case o.Trace.Header.Complete() && len(o.Trace.Events) <= few:
		if cause, m = highlight(o); m.At == 0 || m.At >= o.Result.Now { // at the start there is nothing to see, and at the end nothing to do
			m = Moment{midway(o), "The diagram shows the whole run. Press play, click an event to see its causes, or select a node to inject a fault."}
		}
	default:
		cause, m = highlight(o)
	}
	if failed == "" {
		m.Says = cmp.Or(o.Account.Headline, m.Says)
	}
	return cause, m, atFailure
}

// failsAfter reports whether a run fails at a known time after an action. A check that merely fails at the end of the run does not
// count, because going there would leave no time for a repair.
func failsAfter(o *scenario.Outcome, act sim.Time) bool {
	if failure(o) == "" || o.FellAt() < act {
		return false
	}
	return o.FellAt() < o.Result.Now || stopped(o)
}

// stopped reports whether a violation, a panic or a limit ended a run early.
func stopped(o *scenario.Outcome) bool {
	return o.Result.Err != nil && o.Result.Verdict != sim.Liveness && o.Result.Verdict != sim.Undecided
}

// midway returns the time of the run's middle record, if that is before the end.
func midway(o *scenario.Outcome) sim.Time {
	if events := o.Trace.Events; len(events) > 0 && events[len(events)/2].Time < o.Result.Now {
		return events[len(events)/2].Time
	}
	return o.Result.Now / 2
}

// latestBefore returns the last sentence up to the given time.
func latestBefore(events []sentence, at sim.Time) string {
	for _, e := range slices.Backward(events) {
		if e.at <= at {
			return e.text
		}
	}
	return "No node has failed by this moment."
}

// afterAction picks the narrator's event that follows the user's action. It does not claim that the action caused the
// event: that takes a comparison of two runs.
func afterAction(o *scenario.Outcome, act sim.Time) Moment {
	if o.Plan.Scenario.Budget != nil && !slices.ContainsFunc(o.Trace.Events, func(e trace.Event) bool { return e.Time == act && e.Kind.Fault() }) {
		return Moment{act, "The fault was not injected: the scenario's budget allows no more faults at the same time."}
	}
	events := outline(o)
	if e, ok := sequel(events, act); ok {
		return Moment{e.at, "Then, at" + strings.TrimPrefix(e.text, "At")}
	}
	// A leader from the start, such as a commander, is not elected, so nobody expects a successor.
	isElected := slices.ContainsFunc(events, func(e sentence) bool { return e.interest == outcome && e.at > 0 })
	if role := o.Plan.Scenario.Declaration().LeadingRole(); role != "" && isElected {
		return Moment{act, "No node becomes " + role + " or steps down before the next fault or repair, or the end of the run."}
	}
	return Moment{At: act}
}

// highlight picks the first fault after which a node gains the protocol's leading role. Failing that, it picks the first
// fault, and then the first change of leader.
func highlight(o *scenario.Outcome) (cause sim.Time, m Moment) {
	events := outline(o)
	isFault := func(e sentence) bool { return e.interest == routine }
	for i, fault := range events {
		if !isFault(fault) {
			continue
		}
		if next, ok := sequel(events[i:], fault.at); ok && next.interest >= outcome {
			return fault.at, Moment{next.at, fault.text + " " + next.text}
		}
	}
	if i := slices.IndexFunc(events, isFault); i >= 0 {
		m = Moment{events[i].at, events[i].text + " Press play to see what follows."}
	} else if first, ok := sequel(events, 1); ok {
		m = Moment{first.at, first.text + " Choose a node, and do something to it."}
	} else {
		m.Says = "No node fails in this run. Play it, then select a node to inject a fault."
	}
	return m.At, m
}

// place returns the index of the first event at or after the given time.
func place(events []trace.Event, at sim.Time) int {
	return sort.Search(len(events), func(i int) bool { return events[i].Time >= at })
}

// frame sets the time window of the diagram.
func frame(o *scenario.Outcome, cause, at sim.Time) {
	whole, p := o.Trace.Whole(), &o.Picture
	p.From, p.To = 0, 0
	if len(whole) <= few {
		return
	}
	i := place(whole, at)
	first := max(0, min(i-around, place(whole, cause)-around/2), i-utmost)
	p.From, p.To = whole[first].Time, whole[min(max(i+around, first+2*around), len(whole)-1)].Time+1
}

// covers reports whether a trace holds a time, and some of what follows it.
func covers(t *trace.Trace, at sim.Time) bool {
	whole := t.Whole()
	if len(whole) == 0 {
		return true // nothing happens there, so a second run would show no more
	}
	from, to := whole[0].Time, whole[len(whole)-1].Time
	startsLater := t.Header.LeftBefore > 0 && at < from
	endsTooSoon := t.Header.LeftAfter > 0 && at > to-(to-from)/8
	return !startsLater && !endsTooSoon
}

// recordAgain repeats a run, and replaces the outcome's trace with the stretch around a time.
func recordAgain(o *scenario.Outcome, at sim.Time) (*recording, error) {
	p, err := o.Plan.Again()
	if err != nil {
		return nil, err
	}
	r := newRecording(p, &at)
	again, err := r.execute(scenario.Execution{Quick: true, To: sim.Never})
	if err != nil {
		return nil, err
	}
	o.Trace = again.Trace
	return r, nil
}
