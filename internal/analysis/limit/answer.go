package limit

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/text/prose"
)

// Result is what a search has found. Its JSON keys are stable.
type Result struct {
	Key    string  `json:"key"`
	Unit   string  `json:"unit"` // of the numbers in the windows
	Lead   string  `json:"lead"` // the words before the answers of the series
	Series []Limit `json:"series"`
	// Table has a row for each named value of a single series, after a row of headings.
	Table [][]string `json:"table,omitempty"`
	Notes []string   `json:"notes,omitempty"` // what is undecided, in whole sentences
}

// Limit is the result of one series.
type Limit struct {
	Label   string   `json:"label"`
	Answer  string   `json:"answer"` // such as "met from 10/s to 68/s; missed at 71/s"
	Windows []Window `json:"windows"`
}

// Decide sums up some finished series of one range. The answer has a point for each value of each series, in order. key names the
// setting.
func Decide(goals []goal.Goal, key string, all []*Series) (*goal.Answer, *Result) {
	r := &Result{Key: key, Unit: all[0].Unit, Lead: fmt.Sprintf("For %s, %s", key, goal.Subject(goals))}
	var points []goal.Point
	var sentences []string
	for i, s := range all {
		s = s.settled()
		l := Limit{Label: s.Label, Answer: s.answer(goals), Windows: append([]Window{}, s.windows()...)}
		for _, v := range s.values {
			points = append(points, s.last(v).Point)
		}
		r.Series = append(r.Series, l)
		r.Notes = append(r.Notes, s.notes()...)
		switch {
		case len(all) == 1:
			r.Table = s.table(goals, key)
			sentences = append(sentences, fmt.Sprintf("%s %s.", r.Lead, l.Answer))
		case i == 0:
			sentences = append(sentences, fmt.Sprintf("For %s with %s, %s %s.", key, s.Label, goal.Subject(goals), l.Answer))
		default:
			sentences = append(sentences, fmt.Sprintf("With %s, %s %s.", s.Label, pronoun(goals), l.Answer))
		}
	}
	a := goal.Sum(goals, points)
	a.Line = strings.Join(sentences, " ")
	return &a, r
}

func pronoun(goals []goal.Goal) string {
	if len(goals) == 1 {
		return "it is"
	}
	return "they are"
}

// maxNamed limits the values in a clause of the answer. Odd and even counts may alternate many times.
const maxNamed = 8

// answer returns a clause such as "met from 10/s to 68/s; missed at 71/s".
func (s *Series) answer(goals []goal.Goal) string {
	var misses, stretches []string
	for _, v := range s.named() {
		if s.verdict(v) == missed {
			misses = append(misses, s.Text(v)+s.whyMissed(v, goals))
		}
	}
	for _, w := range s.windows() {
		stretches = append(stretches, goal.Stretch(s.Text(w.From), s.Text(w.To)))
	}
	missedAt := "missed at " + prose.Few(misses, maxNamed)
	tried := prose.Count(len(s.values), "value") + " tried"
	switch {
	case stretches != nil && misses != nil:
		return "met " + prose.Few(stretches, maxNamed) + "; " + missedAt
	case stretches != nil:
		return "met " + prose.Few(stretches, maxNamed)
	case slices.ContainsFunc(s.gaps(), s.isConflict):
		return missedAt + ", and not shown to be met at any of the " + tried
	case slices.ContainsFunc(s.values, func(v float64) bool { return s.verdict(v) != missed }):
		return "not shown to be met at any of the " + tried
	}
	return "missed at all " + tried + "; the closest is " + misses[0]
}

// whyMissed names the violated check, or the missed ones among several goals, in parentheses after a space.
func (s *Series) whyMissed(v float64, goals []goal.Goal) string {
	l := s.last(v)
	if l.Point.Violation != "" {
		return fmt.Sprintf(" (violates %q)", l.Point.Violation)
	}
	if len(goals) == 1 {
		return ""
	}
	var names []string
	for i, g := range goals {
		if l.misses(i) {
			names = append(names, g.Metric)
		}
	}
	return " (" + strings.Join(slices.Compact(names), ", ") + ")"
}

// Shown returns the values that the answer names, or else the closest one.
func (s *Series) Shown() []float64 {
	if named := s.named(); named != nil {
		return named
	}
	return []float64{s.closest()}
}

// table returns the last look at each value that is shown.
func (s *Series) table(goals []goal.Goal, key string) [][]string {
	head := []string{key, "result"}
	for _, g := range goals {
		head = append(head, g.Metric)
	}
	rows := [][]string{append(head, "seeds")}
	for _, v := range s.Shown() {
		l := s.last(v)
		row := []string{s.Text(v), string(l.Point.Judgment())}
		for _, f := range l.Point.Findings {
			row = append(row, f.Value)
		}
		rows = append(rows, append(row, strconv.Itoa(l.Seeds)))
	}
	return rows
}

// notes qualifies the answer, and says where a limit may lie that it does not give.
func (s *Series) notes() (notes []string) {
	with := ""
	if s.Label != "" {
		with = " with " + s.Label
	}
	for _, v := range slices.Backward(s.named()) { // one such note is enough
		findings := s.last(v).Point.Findings
		if i := slices.IndexFunc(findings, func(f goal.Finding) bool { return f.Caveat != "" }); i >= 0 && s.verdict(v) == met {
			notes = append(notes, fmt.Sprintf("At %s%s, the result is %s; %s.", s.Text(v), with, findings[i].Value, findings[i].Caveat))
			break
		}
	}
	var hard []string
	for _, g := range s.gaps() {
		const usual = 3 // widths; with noise, most brackets end up wider than one
		isWide := s.IsWhole || !s.isEdge(g) || !s.isNarrow(g.low, g.high, usual*s.rules.width)
		if isWide && slices.ContainsFunc(g.undecided, func(v float64) bool { return s.last(v).Seeds >= s.rules.mostSeeds() }) {
			hard = append(hard, s.stretchOf(g.undecided))
		}
	}
	if hard != nil {
		notes = append(notes, fmt.Sprintf("Undecided %s%s; --seeds %d or longer runs may decide more.", prose.And(hard), with, 4*s.rules.seeds))
	}
	for _, stuck := range s.blockedStretches() {
		findings := s.last(stuck[0]).Point.Findings
		first := slices.IndexFunc(findings, func(f goal.Finding) bool { return f.Judgment == goal.Undecided })
		notes = append(notes, fmt.Sprintf("Undecided %s%s: %s.", s.stretchOf(stuck), with, findings[first].Why))
	}
	return notes
}

func (s *Series) stretchOf(values []float64) string {
	return goal.Stretch(s.Text(values[0]), s.Text(values[len(values)-1]))
}

// blockedStretches returns each run of neighboring values that more seeds cannot decide.
func (s *Series) blockedStretches() (stretches [][]float64) {
	isOpen := false
	for _, v := range s.values {
		switch verdict := s.verdict(v); {
		case verdict == blocked && isOpen:
			stretches[len(stretches)-1] = append(stretches[len(stretches)-1], v)
		case verdict == blocked:
			stretches = append(stretches, []float64{v})
			isOpen = true
		case verdict != undecided:
			isOpen = false
		}
	}
	return stretches
}
