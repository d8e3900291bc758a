package gotest

import (
	"context"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host/schedule"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/triage"
	"lightcone/sim"
)

// confirm looks for the failure of a repro in a build that has changed.
func (u suspect) confirm(ctx context.Context, exact search.Run) (sim.Verdict, error) {
	s := u.s
	var failures []*outcome // few, since the steps end soon after the first
	d := &driver.Driver{
		Name:     u.repro.Test,
		Progress: s.progress,
		Triage:   triage.New(u.search(), s.known.For(u.repro.Test), &s.matched, triage.Limits{}),
		Save:     u.save,
		Minimize: func(ctx context.Context, f *driver.Finding) error {
			f.Detail.(*recurred).rank(ctx, failures)
			return nil
		},
		Report: func(ctx context.Context, f *driver.Finding) error {
			f.Summary = f.Detail.(*recurred).report(ctx)
			return nil
		},
	}
	c, err := d.Confirm(ctx, driver.Case{
		Name:       u.stem(),
		Search:     u.search(),
		Exact:      exact,
		Recurrence: &u.repro.Recurrence,
		Effort:     search.Effort{Runs: int(min(s.Runs, math.MaxInt32))},
		SeedTrial:  trials(u.inSurvey),
		Fresh:      u.freshSteps(),
		Hunt:       u.search().From(u.repro.Survey.FirstSeed, trials(u.inSurvey)),
		Inspect: func(run *search.Outcome) {
			if f := u.failureIn(run); f != nil {
				failures = append(failures, f)
			}
		},
		ExaminesExact: true,
		Doubt:         u.doubt,
		NeedsMore:     u.needsMore,
	})
	if err != nil {
		return sim.Undecided, err
	}
	s.print(c.String() + "\n")
	seen := u.repro.identities()
	for _, f := range c.Others {
		seen = append(seen, f.Identity)
	}
	u.reportSightings(ctx, seen)
	if c.Answer == search.Inconclusive && c.OutOfTime {
		s.print(moreTime)
	}
	return c.Verdict(), nil
}

func (u suspect) stem() string { return strings.TrimSuffix(filepath.Base(u.s.Repro), ".json") }

// recurred is a failure that a replay has met. Its suspect has the new repro.
type recurred struct {
	suspect
	diagnosis *diagnosis
	files     string // without an extension
}

func (u suspect) again(f *driver.Finding, failure *outcome) *recurred {
	u = u.about(f)
	files := u.s.claimFiles(u.p, filepath.Join(u.s.outputDir(u.p, u.repro.Test), f.Name), u.repro, failure)
	return &recurred{u, &diagnosis{group: u.groupOf(failure), failure: failure}, files}
}

// about returns the suspect with a copy of its repro, for the failure of a finding.
func (u suspect) about(f *driver.Finding) suspect {
	u.repro = new(*u.repro)
	u.repro.Recurrence = *f.Recurrence.ForAnotherRun()
	return u
}

// save writes the repro of a finding, and sets its detail.
func (u suspect) save(f *driver.Finding) {
	failure := u.about(f).failureIn(f.Run.Outcome)
	r := u.again(f, failure)
	r.repro.setRun(u.p, failure)
	f.Detail = r
	f.Repro = strings.TrimPrefix(u.s.saveRepro(r.repro, r.files+".json"), confirmLabel)
}

// rank shrinks the most convincing run with the failure, which may be one of some others.
func (r *recurred) rank(ctx context.Context, others []*outcome) {
	own := r.diagnosis.failure
	others = filter(others, func(o *outcome) bool { return o.in != own.in })
	g := r.groupOf(append([]*outcome{own}, others...)...)
	r.diagnosis = r.s.rankBest(ctx, r.p, g, g.candidates)
}

// report returns the summary of the failure, and saves its files.
func (r *recurred) report(ctx context.Context) string {
	summary := r.s.summarize(ctx, r.p, r.diagnosis, r.repro, r.files, r.s.Shrink > 0 && ctx.Err() == nil)
	return fmt.Sprintf("\n--- FAIL: %s\n%s", r.repro.Test, indent(summary.String()))
}

func (u suspect) doubt(c *search.Rechecked) string {
	if c.Reason == "" && slices.ContainsFunc(c.Others, u.mayBeReworded) {
		return "a new failure has its message or its assertion, and may be the same bug"
	}
	return ""
}

func (u suspect) needsMore(_ context.Context, f *driver.Finding) string {
	d := f.Detail.(*recurred).diagnosis
	if u.repro.Run.Script == nil || d.shrunk == nil {
		return ""
	}
	more := needsMore(*u.repro.Run.Script, d.shrinker.Best)
	if more != "" && !d.class.leads() {
		more += ", and its class is " + classWords[d.class].name
	}
	return more
}

// mayBeReworded reports whether a new failure shares half of its identity with the repro's. An edit may have changed the rest.
func (u suspect) mayBeReworded(f search.OtherFailure) bool {
	old := u.repro.target().identity
	sameText := strings.HasPrefix(old, search.Identity(f.Symptom.Text)+": ")
	sameCause := strings.HasSuffix(old, ": "+search.Identity(f.Symptom.Cause))
	return f.New && (sameText || sameCause)
}

// needsMore returns a text for search.Rechecked.NeedsMore if a shrunk schedule has much longer delays than an earlier one, or
// many more switches. Otherwise it returns "".
func needsMore(before, now schedule.Decisions) string {
	const factor = 3
	const noise = 500 * time.Microsecond // a shorter delay may only outlast some new computation
	was := delayOf(before)
	is := delayOf(now)
	switch {
	case is >= noise && was == 0:
		return fmt.Sprintf("it now needs a delay of %v instead of none", briefly(is))
	case is >= noise && is >= factor*was:
		return fmt.Sprintf("it now needs a delay of %v instead of %v", briefly(is), briefly(was))
	case len(now) >= factor*max(len(before), 1):
		return fmt.Sprintf("it now needs %d switches instead of %d", len(now), len(before))
	}
	return ""
}
