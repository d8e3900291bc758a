package sweep

import (
	"fmt"
	"slices"
	"sort"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/prose"
)

// tally counts the runs that had something, such as one kind of note.
type tally struct {
	kind   string
	points []int       // in order
	runs   map[int]int // by point
	total  int

	note      caveats.Note // if kind is the text of a note
	explained int          // the runs that failed, and for which the note may be the reason
}

// tallies holds a tally for each kind, in order of first appearance.
type tallies []tally

// add counts one run. Runs must be passed in point order.
func (list *tallies) add(point int, kinds []string) {
	for _, kind := range kinds {
		list.count(point, kind)
	}
}

// addNote is like add for one note.
func (list *tallies) addNote(point int, note caveats.Note) {
	t := list.count(point, note.Text)
	if t.explained == 0 { // a note that explains any failure keeps that class
		t.note = note
	}
	if note.Class == caveats.Explanation {
		t.explained++
	}
}

func (list *tallies) count(point int, kind string) *tally {
	i := slices.IndexFunc(*list, func(t tally) bool { return t.kind == kind })
	if i < 0 {
		i = len(*list)
		*list = append(*list, tally{kind: kind, runs: map[int]int{}})
	}
	t := &(*list)[i]
	if t.runs[point] == 0 {
		t.points = append(t.points, point)
	}
	t.runs[point]++
	t.total++
	return t
}

// about returns the number of a point's runs that had a note with a topic. The note's text may differ between points.
func (list tallies) about(topic caveats.Topic, point int) (runs int) {
	for _, t := range list {
		if t.note.Topic == topic {
			runs = max(runs, t.runs[point])
		}
	}
	return runs
}

// at returns the number of a point's runs that had a kind.
func (list tallies) at(kind string, point int) int {
	if i := slices.IndexFunc(list, func(t tally) bool { return t.kind == kind }); i >= 0 {
		return list[i].runs[point]
	}
	return 0
}

func (list tallies) mostFrequentFirst() tallies {
	sorted := slices.Clone(list)
	sort.SliceStable(sorted, func(i, j int) bool { return sorted[i].total > sorted[j].total })
	return sorted
}

// caveatNotes returns the runs' caveats, each with the runs and the points that had it.
func (w *Swept) caveatNotes() (notes []caveats.Note) {
	const maxOthers = 8
	others := 0
	for _, t := range w.caveats.mostFrequentFirst() {
		if t.note.Topic == caveats.HiddenRisk {
			t = w.ofWholePoints(t) // the other points do show the damage
		}
		if w.followsFromDeadService(t) {
			t.note.Class = caveats.Routine
		}
		if t.note.Class.FollowsFigures() {
			others++
			if others > maxOthers {
				continue
			}
		}
		if t.total > 0 {
			notes = append(notes, t.note.After(w.inRuns(t)+w.places(t.points)+": "))
		}
	}
	if others > maxOthers {
		notes = append(notes, caveats.New(caveats.Ordinary, "and "+prose.Count(others-maxOthers, "note")+" that apply to fewer runs").
			More(": lightcone run --seed shows the notes of one run"))
	}
	return notes
}

// inRuns says how many runs had a note. For an explanation, it shows whether any failures are left unexplained.
func (w *Swept) inRuns(t tally) string {
	_, failed := w.Runs()
	if t.explained == 0 {
		all := 0 // of the points that the note goes on to name
		for _, point := range t.points {
			all += len(w.Table.At(point))
		}
		return fmt.Sprintf("in %d of %s", t.total, prose.Count(all, "run"))
	}
	text := fmt.Sprintf("in %d of %s that failed", t.explained, prose.Count(failed, "run"))
	if t.total > t.explained {
		text += " and in " + prose.Count(t.total-t.explained, "other run")
	}
	return text
}

// ofWholePoints returns a tally without the points at which some runs lack its kind.
func (w *Swept) ofWholePoints(t tally) tally {
	whole := tally{kind: t.kind, note: t.note, runs: t.runs}
	for _, p := range t.points {
		if t.runs[p] == len(w.Table.At(p)) {
			whole.points = append(whole.points, p)
			whole.total += t.runs[p]
		}
	}
	return whole
}

// places names some points after a number of runs. It is empty if they are all the points.
func (w *Swept) places(points []int) string {
	const maxNamed = 6
	const longestList = 80 // characters; more would bury the note
	switch {
	case len(points) == len(w.Table.Points):
		return ""
	case len(w.Table.Factors) == 1 && len(points) <= maxNamed:
		levels := prose.And(prose.Strings(points, w.caseName))
		if len(points) > 1 && len(levels) > longestList {
			return fmt.Sprintf(", at %d of the %d points", len(points), len(w.Table.Points))
		}
		return fmt.Sprintf(", at %s=%s", w.Table.Factors[0].Name, levels)
	}
	for f, factor := range w.Table.Factors {
		level := w.Table.Points[points[0]][f]
		if slices.Equal(points, w.pointsWhere(func(p int) bool { return w.Table.Points[p][f] == level })) {
			return fmt.Sprintf(", at %s=%s", factor.Name, factor.Levels[level].Label)
		}
	}
	return "," + w.where(points)
}
