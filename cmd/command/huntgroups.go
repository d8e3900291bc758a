package command

import (
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
)

// groups is what a hunt prints and saves about its groups of failures. It is a copy, so an interrupt can use it while the
// work goes on.
type groups struct {
	text    string
	summary []hunt.GroupSummary
	files   []result.File
	first   *scenario.Repro // of the first failure, not minimized; nil if it would not replay
}

// groupsOf describes the groups as they are now.
func groupsOf(found *hunt.Hunted, t *hunt.Triage, f hunting) groups {
	if _, differs := found.Nondeterministic(); differs { // no repro would replay
		return groups{text: t.Text(""), summary: t.Summary("")}
	}
	dir := f.dir(found)
	others, _ := found.OtherRepros(scenario.Execution{}) // it runs nothing
	g := groups{text: t.Text(dir), summary: t.Summary(dir), first: t.FirstRepro()}
	g.files = slices.Concat(t.Files(), others)
	return g
}

// unminimized groups the failures of a hunt and gives them their repros, without running anything.
func unminimized(found *hunt.Hunted, f hunting) explained {
	t := found.BySymptom()
	_ = t.AddRepros(scenario.Execution{})
	return explained{groups: groupsOf(found, t, f)}
}
