package scenario

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/search"
	"lightcone/internal/text/prose"
)

// isEdited reports whether the plan's run differs from the one that its scenario and its seed give.
func (p *Plan) isEdited() bool { return p.edits != nil || len(p.without) > 0 }

func (o *Outcome) isMinimized() bool { return o.Hunt != nil && o.Hunt.IsMinimized }

// hasPage reports whether the caller has added the page of a failure, or has tried to. It replaces the plain diagram.
func (o *Outcome) hasPage() bool {
	names := result.Names(o.Files)
	return slices.Contains(names, runreport.PageFile) || slices.Contains(names, runreport.PageFile+fallback.Suffix)
}

// failureSummary returns the summary that belongs to the run's page, or "". Without a page, it would be that of another run.
func (o *Outcome) failureSummary() string {
	i := slices.Index(result.Names(o.Files), runreport.SummaryFile)
	if i < 0 || !o.hasPage() {
		return ""
	}
	return string(o.Files[i].Data)
}

// setupLines says what the run has simulated. An edited run does not have the duration and the faults of its scenario.
func (o *Outcome) setupLines() []string {
	facts := o.Plan.Scenario.setupOf(o.Plan)
	if facts == nil || !o.Plan.isEdited() {
		return SetupLines(facts)
	}
	for i := range facts {
		switch facts[i].Topic {
		case "duration":
			facts[i].Text = search.Briefly(o.Result.Now).String()
		case "faults":
			facts[i].Text = o.faultsThatHappened()
		case "fault budget":
			facts[i].Text = ""
		}
	}
	lines := SetupLines(facts)
	e := o.Plan.edits
	if e != nil && e.Mishaps != nil && e.Rough == 0 {
		lines = append(lines, messageFaultsText(len(e.Mishaps)))
	}
	if e != nil && e.Operations != nil {
		lines = append(lines, "the clients start only "+prose.Count(o.Asked(), "operation"))
	}
	return lines
}

func messageFaultsText(messages int) string {
	const fates = "lost, duplicated or reordered at random"
	if messages == 0 {
		return "in this run, no message is " + fates
	}
	return "in this run, at most " + prose.Count(messages, "message") + " can be " + fates
}

// faultsThatHappened lists the first faults and repairs of the run.
func (o *Outcome) faultsThatHappened() string {
	const most = 12
	var parts []string
	for _, e := range o.Plan.Happened() {
		if e.Time <= o.Result.Now {
			parts = append(parts, fmt.Sprintf("%v at %v", e.Action, search.Briefly(e.Time)))
		}
	}
	switch {
	case parts == nil:
		return "none"
	case len(parts) > most:
		parts = append(parts[:most], fmt.Sprintf("and %d more", len(parts)-most))
	}
	return strings.Join(parts, "; ")
}
