package goal

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
)

// Finding is the result of one goal at one point.
type Finding struct {
	Judgment Judgment `json:"judgment"`
	// Value is for people: "1.33 s (1.21 to 1.45)". For a goal with =, it is a clause: "it survives a zone".
	Value    string  `json:"value"`
	Distance float64 `json:"-"`             // see [Bound.Distance]; only its order matters
	Why      string  `json:"why,omitempty"` // a clause on what stands in the way of a goal that is not met
	// Subject names the quantity exactly, as in "downtime per failure". If it is empty, the goal's own name does.
	Subject string `json:"-"`
	// Basis says how the value sums up the runs: [OnAverage] or [Pooled]. It is empty if Subject or Value says so.
	Basis string `json:"-"`
	// IsFinal says that more seeds would not change the judgment: one run proves the miss, or something else keeps it undecided.
	IsFinal bool `json:"-"`
	// Caveat is a clause that qualifies a goal that is met.
	Caveat string `json:"-"`

	isObjection bool // Why overrules the value, and so comes first; only the judge sets it
}

// The values of Finding.Basis.
const (
	OnAverage = "on average"
	Pooled    = "with all runs pooled"
)

// Point is one of the settings among which the user chooses.
type Point struct {
	Label     string    `json:"label"`               // empty if it is the only point
	Violation string    `json:"violation,omitempty"` // the name of a check that it violates
	Findings  []Finding `json:"findings"`            // one for each goal
}

// Judgment returns the result of all goals together. A point that violates a check meets no goal.
func (p Point) Judgment() Judgment {
	if p.Violation != "" {
		return Missed
	}
	all := Met
	for _, f := range p.Findings {
		switch f.Judgment {
		case Missed:
			return Missed
		case Undecided:
			all = Undecided
		}
	}
	return all
}

// Answer is the result of the goals over all points. Its JSON keys are stable.
type Answer struct {
	Goals    []string `json:"goals"`
	Judgment Judgment `json:"judgment"`  // the best that any point has
	Point    int      `json:"point"`     // the index of the first point that meets the goals, or else of the closest
	Line     string   `json:"line"`      // the first line of the output, in whole sentences
	ExitCode int      `json:"exit_code"` // 1 for any violation; otherwise 0 if met, 4 if undecided and 1 if missed
	Points   []Point  `json:"points"`
}

// Sum returns the answer for some points that have been judged, without its line.
func Sum(goals []Goal, points []Point) Answer {
	a := Answer{Goals: prose.Strings(goals, Goal.String), Point: choose(points), Points: points}
	a.Judgment = points[a.Point].Judgment()
	a.ExitCode = map[Judgment]int{Met: 0, Missed: 1, Undecided: 4}[a.Judgment]
	if slices.ContainsFunc(points, func(p Point) bool { return p.Violation != "" }) {
		a.ExitCode = 1
	}
	return a
}

// Decide judges each candidate, and answers which meet the goals. There must be at least one, and they must be in the user's
// order. The noun says what a candidate is, such as "setting" or "layout".
func Decide(goals []Goal, candidates []Candidate, noun string) Answer {
	var points []Point
	for _, c := range candidates {
		points = append(points, c.check(goals))
	}
	a := Sum(goals, points)
	chosen := points[a.Point]

	var undecided, violating []string
	met := 0
	for i, p := range points {
		switch {
		case p.Judgment() == Met:
			met++
		case i == a.Point:
		case p.Violation != "":
			violating = append(violating, p.Label)
		case p.Judgment() == Undecided:
			undecided = append(undecided, p.Label)
		}
	}

	wanted := prose.And(a.Goals)
	subject := prose.Capitalized(Subject(goals))
	facts := chosen.Describe(goals)
	others := "Undecided"
	switch {
	case len(points) == 1:
		a.Line = fmt.Sprintf("%s %s: %s.", subject, a.Judgment, facts)
	case met == 1:
		a.Line = fmt.Sprintf("%s met at %s: %s.", subject, chosen.Label, facts)
	case met > 1:
		a.Line = fmt.Sprintf("%s met %s. At %s, %s.", subject, whereMet(candidates, points), chosen.Label, facts)
	case a.Judgment == Undecided:
		a.Line = fmt.Sprintf("No %s is known to meet %s. The closest is %s, which is undecided: %s.", noun, wanted, chosen.Label, facts)
		others = "Also undecided"
	default:
		a.Line = fmt.Sprintf("No %s meets %s. The closest is %s: %s.", noun, wanted, chosen.Label, facts)
	}
	if len(undecided) > 0 {
		a.Line += fmt.Sprintf(" %s: %s.", others, list(undecided))
	}
	if len(violating) > 0 {
		a.Line += fmt.Sprintf(" A check is violated at %s.", list(violating))
	}
	return a
}

// list names a few points. A label may contain commas.
func list(labels []string) string {
	const limit = 4
	return strings.Join(prose.Truncated(labels, limit), "; ")
}

// choose returns the first point that meets the goals, or else the closest.
func choose(points []Point) int {
	closest := 0
	for i, p := range points {
		if p.Judgment() == Met {
			return i
		}
		if p.isCloserThan(points[closest]) {
			closest = i
		}
	}
	return closest
}

// isCloserThan orders points that do not meet the goals: the undecided come first, and those with a violation last.
func (p Point) isCloserThan(q Point) bool {
	switch {
	case p.Judgment() != q.Judgment():
		return p.Judgment() == Undecided
	case (p.Violation == "") != (q.Violation == ""):
		return p.Violation == ""
	}
	return p.Distance() < q.Distance()
}

// Distance returns the distance of the goal that is furthest from being met.
func (p Point) Distance() (furthest float64) {
	for _, f := range p.Findings {
		if f.Judgment != Met {
			furthest = max(furthest, f.Distance)
		}
	}
	return furthest
}

// Describe gives the values of a point that meets the goals, or else what stands in its way.
func (p Point) Describe(goals []Goal) string {
	var facts, objections []string
	if p.Violation != "" {
		facts = append(facts, fmt.Sprintf("it violates the check %q", p.Violation))
	}
	for i, f := range p.Findings {
		if f.Judgment == Met && p.Judgment() != Met {
			continue
		}
		fact := cmp.Or(f.Subject, goals[i].Metric) + " is " + f.Value
		if f.Basis != "" {
			fact += " " + f.Basis
		}
		if goals[i].Relation == "=" { // the name is not a metric, so the value must be a clause
			fact = f.Value
		}
		switch {
		case f.isObjection && slices.Contains(objections, f.Why): // an earlier goal has said it
		case f.isObjection:
			objections = append(objections, f.Why)
			fact = f.Why + ". Apart from that, " + fact
		case f.Judgment != Met && f.Why != "":
			fact += "; " + f.Why
		case f.Judgment == Met && f.Caveat != "":
			fact += "; " + f.Caveat
		}
		facts = append(facts, fact)
	}
	return strings.Join(facts, "; ")
}
