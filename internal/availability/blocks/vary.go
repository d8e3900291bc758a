// Package blocks answers the questions of lightcone availability that go beyond one evaluation of a block diagram: it
// varies the diagram, judges goals, and writes the report with a drawing.
package blocks

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/availability"
	"lightcone/internal/text/prose"
)

// Point is a diagram with one level of each factor.
type Point struct {
	Levels []string // KEY=VALUE for each factor
	Source availability.DiagramText
	Report *availability.Report // set by the caller
	// TimedTree marks a fault tree that depends on the mission time. Its result is a probability at that time, from
	// which no downtime follows.
	TimedTree bool
}

// Label names the point. It is empty if nothing is varied.
func (p Point) Label() string { return strings.Join(p.Levels, ", ") }

// maxPoints keeps the table readable, and the work within minutes.
const maxPoints = 1000

// Vary returns the diagram at every combination of the factors, which are written KEY=A,B,C. The first factor varies
// slowest. Vary edits the text, because parsing expands the copies.
func Vary(source availability.DiagramText, factors []string) ([]Point, error) {
	points := []Point{{Source: source}}
	var keys []string
	for _, factor := range factors {
		key, list, _ := strings.Cut(factor, "=")
		key = strings.TrimSpace(key)
		values := prose.Strings(strings.Split(list, ","), strings.TrimSpace)
		switch {
		case key == "" || slices.Contains(values, "") || strings.ContainsAny(list, "()=;*#\"\n"):
			return nil, fmt.Errorf("lightcone: --vary is %q, want KEY=A,B,C, such as count=1,2,3 or db.mttr=1h,4h", factor)
		case strings.Contains(list, ".."):
			return nil, fmt.Errorf("lightcone: --vary is %q, want a list of values; a range needs a goal, "+
				"two different ends of one kind, and neither --simulate nor a second range", factor)
		case slices.Contains(keys, key):
			return nil, fmt.Errorf("lightcone: got --vary %s twice, want all its values in one list", key)
		case len(points)*len(values) > maxPoints:
			return nil, fmt.Errorf("lightcone: --vary gives more than %d combinations, want fewer", maxPoints)
		}
		if other := sameSlot(source.Text, key, keys); other != "" {
			return nil, fmt.Errorf("lightcone: --vary %s and --vary %s set the same value, want only one of them", other, key)
		}
		keys = append(keys, key)
		var next []Point
		for _, p := range points {
			s, err := find(p.Source.Text, key)
			if err != nil {
				return nil, err
			}
			for _, value := range values {
				varied := Point{Levels: append(slices.Clone(p.Levels), key+"="+value), Source: p.Source}
				varied.Source.Text = p.Source.Text[:s.from] + fmt.Sprintf(s.format, value) + p.Source.Text[s.to:]
				next = append(next, varied)
			}
		}
		points = next
	}
	return points, nil
}

// sameSlot returns the first of some keys that replaces the same text as a key, or "".
func sameSlot(text, key string, others []string) string {
	own, err := find(text, key)
	if err != nil { // Vary reports it
		return ""
	}
	for _, other := range others {
		if s, err := find(text, other); err == nil && s.from == own.from {
			return other
		}
	}
	return ""
}

// slot is a part of a diagram's text that --vary can replace.
type slot struct {
	keys     []string // the first is the one that errors suggest
	from, to int
	format   string // of the replacement, with a verb for the value
}

// find returns the one slot that has a key.
func find(text, key string) (slot, error) {
	var found []slot
	var known []string
	for _, s := range slots(text) {
		if slices.Contains(s.keys, key) {
			found = append(found, s)
		}
		if !slices.Contains(known, s.keys[0]) {
			known = append(known, s.keys[0])
		}
	}
	const advice = "name the block or component to vary, as in regions=parallel(3 * 0.99) or db=0.999"
	switch {
	case len(found) == 1:
		return found[0], nil
	case len(known) == 0:
		return slot{}, fmt.Errorf("lightcone: --vary %s: the diagram has no count and no named component; %s", key, advice)
	case len(found) > 1:
		return slot{}, fmt.Errorf("lightcone: --vary %s could mean %d places, and the keys are %s; %s", key, len(found), prose.First(known, 20), advice)
	}
	return slot{}, fmt.Errorf("lightcone: --vary %s is not in the diagram, whose keys are %s; %s", key, prose.First(known, 20), advice)
}

// The patterns apply to a diagram that has been parsed, and whose comments are blank.
const (
	name  = `([\pL_][\pL\d_.]*|"[^"\n]*")`
	digit = `[\d.][\d_.]*(?:[eE][-+]?\d+)?`
)

var (
	commentOrQuoted = regexp.MustCompile(`"[^"\n]*"|#.*`)
	// copies matches "3 *", with the name of the block that it opens or follows, and the name of what it copies.
	copies = regexp.MustCompile(`(?:` + name + `\s*=\s*(?:\w+\s*\(\s*(?:\d+\s*,\s*)?)?)?(` + digit + `)\s*\*\s*` + name + `?(\s*\()?`)
	// withAttributes matches db(mttf=9h, mttr=1h) and db=part(u=0.1), and withNumber matches db=99.9%.
	withAttributes = regexp.MustCompile(name + `\s*(?:=\s*part\s*)?\(([^()]*)\)`)
	attribute      = regexp.MustCompile(`(\w+)\s*=[^,]*`)
	withNumber     = regexp.MustCompile(name + `\s*=\s*(` + digit + `(?:[ \t]*%)?)[ \t\r]*(?:[,;)\n]|$)`)
	standbyOption  = regexp.MustCompile(`\b(switch|dormant)\s*=`)
	kinds          = strings.Fields("part series parallel kofn majority vote bridge network separated grid not xor common in")
)

// interchangeable lists the attributes that give the same fact, so that each can replace the other.
var interchangeable = [][]string{{"a", "u", "q"}, {"mttf", "mtbf", "lambda"}, {"mttr", "mu"}}

// slots returns every count and attribute in a diagram.
func slots(text string) (list []slot) {
	text = commentOrQuoted.ReplaceAllStringFunc(text, func(s string) string {
		if s[0] == '#' {
			return strings.Repeat(" ", len(s))
		}
		return s
	})
	group := func(match []int, i int) string {
		if match[2*i] < 0 {
			return ""
		}
		return strings.Trim(text[match[2*i]:match[2*i+1]], `"`)
	}
	for _, m := range copies.FindAllStringSubmatchIndex(text, -1) {
		s := slot{from: m[4], to: m[5], format: "%s"}
		for _, owner := range []string{group(m, 1), group(m, 3)} {
			if owner != "" && !slices.Contains(kinds, owner) {
				s.keys = append(s.keys, owner+".count")
			}
		}
		s.keys = append(s.keys, "count")
		list = append(list, s)
	}
	isAttribute := map[int]bool{} // by position, since a=0.9 can also define a component named a
	for _, m := range withAttributes.FindAllStringSubmatchIndex(text, -1) {
		owner := group(m, 1)
		isStandbyGroup := owner == "standby" && standbyOption.MatchString(text[m[4]:m[5]])
		if owner != "part" && slices.Contains(kinds, owner) || isStandbyGroup {
			continue
		}
		for _, a := range attribute.FindAllStringSubmatchIndex(text[m[4]:m[5]], -1) {
			from := m[4] + a[0]
			isAttribute[from] = true
			written := strings.ToLower(text[from : m[4]+a[3]])
			for _, same := range interchangeable {
				if slices.Contains(same, written) {
					list = append(list, attributeSlots(owner, same, from, m[4]+a[1], "%s")...)
				}
			}
		}
	}
	for _, m := range withNumber.FindAllStringSubmatchIndex(text, -1) {
		switch owner := group(m, 1); {
		case isAttribute[m[2]]:
		case slices.Contains([]string{"beta", "gamma", "delta"}, owner): // of common, which takes only a number
			list = append(list, slot{[]string{owner}, m[4], m[5], "%s"})
		case (owner == "switch" || owner == "dormant") && enclosingBlock(text[:m[2]]) == "standby":
			list = append(list, slot{[]string{owner}, m[4], m[5], "%s"})
		default:
			list = append(list, attributeSlots(owner, interchangeable[0], m[4], m[5], "part(%s)")...)
		}
	}
	return list
}

// enclosingBlock returns the word before the innermost parenthesis that is open at the end of a text, or "".
func enclosingBlock(text string) string {
	depth := 0
	for i := len(text) - 1; i >= 0; i-- {
		switch {
		case text[i] == ')':
			depth++
		case text[i] == '(' && depth > 0:
			depth--
		case text[i] == '(':
			return strings.TrimSpace(lastWord.FindString(text[:i]))
		}
	}
	return ""
}

var lastWord = regexp.MustCompile(`\w+\s*$`)

// attributeSlots returns a slot for each attribute that can stand at one place, within the given format.
func attributeSlots(owner string, attributes []string, from, to int, format string) (list []slot) {
	for _, a := range attributes {
		keys := []string{owner + "." + a}
		if a == "a" {
			keys = append(keys, owner)
		}
		list = append(list, slot{keys, from, to, fmt.Sprintf(format, a+"=%s")})
	}
	return list
}
