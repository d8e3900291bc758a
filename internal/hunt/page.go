package hunt

import (
	"fmt"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/search"
	"lightcone/internal/search/failurepage"
	"lightcone/internal/search/timeline"
	"lightcone/internal/sweep/runs"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// ResultFiles returns the files of the minimized run, including its failure summary and its page.
func (s *Shrunk) ResultFiles() ([]result.File, error) {
	o := *s.Outcome
	page := failurepage.Page{Title: pageTitle(&o, s.Check) + " (minimized run)", Summary: s.Story()}
	if s.hasSteps() {
		page.Run = s.rest.told().run
	}
	addPage(&o, page)
	if o.Hunt != nil {
		o.Hunt = new(*o.Hunt)
		o.Hunt.IsMinimized = true
	}
	return o.ResultFiles()
}

// AddPage adds the failure summary and the page to the files of a run that has failed. It returns the lines of [Timeline],
// which are slow to compute. If hasSteps is false, the summary has only the failure and the faults.
func AddPage(o *scenario.Outcome, hasSteps bool) []string {
	failed := scenario.FirstFailed(o.Verdicts, sim.Liveness)
	var t told
	if hasSteps {
		t = tell(o)
	}
	lines := t.lines
	if lines == nil {
		lines = search.InTimeOrder(search.FaultLines(happened(o)))
	}
	summary := timeline.Wrap(claimOf(verdictOf(o, failed.Name))) + o.Plan.Named(search.Reduction{Lines: lines}.Remainder())
	addPage(o, failurepage.Page{Title: pageTitle(o, failed.Name), Summary: summary, Run: t.run})
	return t.lines
}

func pageTitle(o *scenario.Outcome, check string) string {
	return fmt.Sprintf("%s: %s", result.VerdictLabel(verdictOf(o, check).Verdict), runs.CheckLabel(check))
}

// addPage completes a page with the diagram of a run, and adds it and its summary to the run's files.
func addPage(o *scenario.Outcome, page failurepage.Page) {
	o.Files = append(slices.Clip(o.Files), result.File{Name: runreport.SummaryFile, Data: []byte(page.Summary)})
	if o.Trace == nil {
		return
	}
	page.Trace = o.Trace
	page.Options = pictureOf(o)
	if page.Run != nil && !hasEvents(o.Trace, page.Run.Links()) {
		page.Trace = withHeaderOf(o.Trace, page.Run.Trace)
		page.Options.Marks = nil
	}
	const maxClientLanes = 6
	if s := o.Plan.Scenario; page.Run != nil && s.Population()-s.NodeCount() <= maxClientLanes {
		page.Options.ClientLanes = true // the steps name their clients
	}
	o.Files = append(o.Files, fallback.Or(runreport.PageFile, func() ([]result.File, error) {
		data, err := page.HTML()
		return []result.File{{Name: runreport.PageFile, Data: data}}, err
	})...)
}

// pictureOf returns the options for a diagram of a failed run.
func pictureOf(o *scenario.Outcome) trace.Options {
	options := o.Picture
	if s := o.Plan.Scenario; options.Names == nil && s.System() == nil {
		options.Names = runreport.ClientNames(s.NodeCount(), s.Population())
	}
	return options
}

// hasEvents reports whether a trace has the events of all links. That of a long run covers only a part of it.
func hasEvents(t *trace.Trace, links []timeline.Link) bool {
	for _, l := range links {
		if _, ok := t.Index(l.Event); !ok {
			return false
		}
	}
	return true
}

// withHeaderOf returns the events of a rerun, with the names that the recorded trace gives the run and its lanes.
func withHeaderOf(recorded, rerun *trace.Trace) *trace.Trace {
	t := &trace.Trace{Header: rerun.Header, Events: rerun.Events}
	t.Header.Scenario = recorded.Header.Scenario
	t.Header.Seed = recorded.Header.Seed
	t.Header.Digest = recorded.Header.Digest
	t.Header.Lanes = recorded.Header.Lanes
	t.Header.Leader = recorded.Header.Leader
	return t
}
