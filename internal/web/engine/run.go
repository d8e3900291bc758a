package engine

import (
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/draw/report"
	"lightcone/internal/input/document"
	"lightcone/internal/web/engine/internal/causes"
	"lightcone/internal/web/engine/internal/overview"
	"lightcone/internal/web/engine/internal/roles"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// Run is a run as the page receives it. Its JSON form also has the field Stage, a trace.StageData.
type Run struct {
	Reading    *Reading
	Verdict    string
	Digest     string
	Events     uint64
	Stopped    bool   // a violation, a panic or a limit ended the run, so a longer duration would not extend it
	LoadTested bool   // as Question.LoadTest
	Headline   string // why the run went as it did, what the clients experienced, and whether the checks pass
	Fails      bool   // the headline is about a check that failed or did not finish
	Why        string // for a system of services: the findings that explain the headline
	Moment     Moment
	Scene      *Scene // nil for a system of services
	Overview   *overview.Overview
	Notes      int // the number of notes in Sections
	Skips      []Skip
	Repro      string `json:",omitempty"` // set if the run has a hunt's changes, so that the scenario alone does not give it
	Sections   []report.Section
	Cast       *roles.Cast     // for a comparison with another protocol
	Unmatched  roles.Unmatched // for the second run of such a comparison
	Compared   compared
	stage      []byte
}

// Skip marks a point at which a run with availability.window skipped time, and the total skipped so far.
type Skip struct {
	At  sim.Time
	Sum sim.Time `json:",string"` // a string, because years in nanoseconds overflow a JavaScript number
}

func skipsOf(p *scenario.Plan) (skips []Skip) {
	if a := p.Scenario.Availability; a == nil || a.Window == 0 {
		return nil
	}
	for i, f := range p.RealFaults() {
		skips = append(skips, Skip{p.Faults[i].Time, f.Time - p.Faults[i].Time})
	}
	return skips
}

// markMisordered marks the clock view's message in the diagram, unless the mark could be mistaken for a failure.
func markMisordered(o *scenario.Outcome, c *overview.Clocks) {
	if c == nil || c.Incidental || c.Worst == nil || failure(o) != "" {
		return
	}
	if _, recorded := o.Trace.Index(c.Worst.Deliver); recorded {
		mark := trace.Mark{Events: []uint64{c.Worst.Send, c.Worst.Deliver}, Caption: "seems to arrive before it was sent"}
		o.Picture.Marks = append(o.Picture.Marks, mark)
	}
}

// rewordFailure replaces the name of a failed check with a tour's words. Only the headline keeps the details. cause is the
// sentence that the headline has in place of the check, or "".
func (r *Run) rewordFailure(o *scenario.Outcome, words, cause string) {
	if o.Overall() != sim.Violation && o.Overall() != sim.Liveness {
		return
	}
	failed := scenario.FirstFailed(o.Verdicts, o.Overall())
	detail := failed.Detail
	for _, p := range o.Result.Properties {
		if p.Name == failed.Name {
			detail = p.Detail // without the time and the number of the event
		}
	}
	reworded := words + ": " + document.Shorten(detail, detailRunes) + "."
	r.Headline = strings.Replace(r.Headline, failure(o)+brokenAssumption(o), reworded, 1)
	if cause != "" {
		r.Headline = strings.Replace(r.Headline, cause, reworded+" "+cause, 1)
	}
	r.Moment.Says = "" // it would repeat the headline
	if len(o.Picture.Marks) > 0 {
		o.Picture.Marks[0].Caption = trace.Caption(words)
	}
}

func (e Engine) run(s *scenario.Scenario, q *Question) (*Run, error) {
	target := q.At
	if slices.Contains(s.Checks, scenario.CheckRecord) { // that check needs the whole trace
		target = new(sim.Time(0))
	} else {
		s.Trace.Events = stretch
	}
	p, err := q.plan(s)
	if err != nil {
		return nil, err
	}
	recorded := newRecording(p, target)
	views := overview.Attach(p)
	watch := causes.Attach(p)
	o, err := recorded.execute(scenario.Execution{Watch: e.Watch, Preview: !q.LoadTest})
	if err != nil {
		return nil, err
	}
	r := &Run{Reading: readingOf(s, q.Source), Verdict: o.Overall().String(), Digest: scenario.Hex(o.Result.Digest), Events: o.Result.Events}
	r.Overview = views.Finish(o)
	found := findingsOf(o, r.Overview, watch, q.Changes != nil)
	r.Headline = found.headline(o)
	if scene := recorded.scene; scene != nil {
		r.Headline = strings.TrimSpace(scene.lostClocks.sentence + " " + r.Headline)
	}
	r.Unmatched = q.unmatched
	r.Fails = failure(o) != ""
	r.Cast = roles.CastOf(p, watch.Log())
	r.Skips = skipsOf(p)
	r.Notes = len(o.Notes())
	r.LoadTested = q.LoadTest
	r.Stopped = stopped(o)
	if findings := o.Account.Findings; len(findings) > 1 { // the headline summarizes the first
		r.Why = strings.Join(findings[1:min(len(findings), 3)], " ")
	}
	if r.Moment, r.Scene, err = momentOf(o, recorded, q, found); err != nil {
		return nil, err
	}
	if a := r.Overview.Availability; a != nil {
		a.Clip(r.Scene.From, r.Scene.To)
	}
	markMisordered(o, r.Overview.Clocks)
	if scene := recorded.scene; scene != nil {
		markOverwrites(o, scene.overwrites, r.Moment.At)
	}
	if failed := failedCheck(o); failed.Verdict == sim.Violation && len(o.Picture.Marks) > 0 { // the headline has the details
		o.Picture.Marks[0].Caption = "violates “" + failed.Label() + "”"
	}
	if q.Violation != "" {
		r.rewordFailure(o, q.Violation, found.causeOfFailure(o))
	}
	if q.Changes != nil {
		r.Repro = string(o.Repro().JSON())
	}
	r.Sections = slices.DeleteFunc(o.Report(nil).Sections, func(s report.Section) bool { return s.Code != "" })
	r.Compared = comparedOf(o)
	rewordFaults(o.Trace)
	o.Picture.Roles = s.Declaration().Roles
	r.stage, err = trace.StageData(o.Trace, o.Picture)
	return r, err
}
