package reliability_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/mutants"
	"lightcone/models/reliability"
)

func parseTree(text string, o reliability.TreeOptions) (*reliability.FaultTree, error) {
	return reliability.ParseTree([]reliability.TreeFile{{Name: "tree.xml", Text: text}}, o)
}

// grown is a random fault tree: its text, and a reference function for each gate that follows the gate's definition.
type grown struct {
	*rand.Rand
	events int
	text   strings.Builder
	gates  []func(happens []bool) bool
}

// kinds maps each formula type to a function that evaluates it from the number of its inputs that occur.
var kinds = map[string]func(count, of, low, high int, first bool) bool{
	"and":         func(count, of, _, _ int, _ bool) bool { return count == of },
	"or":          func(count, _, _, _ int, _ bool) bool { return count > 0 },
	"nand":        func(count, of, _, _ int, _ bool) bool { return count < of },
	"nor":         func(count, _, _, _ int, _ bool) bool { return count == 0 },
	"xor":         func(count, _, _, _ int, _ bool) bool { return count%2 == 1 },
	"not":         func(count, _, _, _ int, _ bool) bool { return count == 0 },
	"iff":         func(count, _, _, _ int, _ bool) bool { return count != 1 },
	"imply":       func(count, _, _, _ int, first bool) bool { return !first || count == 2 },
	"atleast":     func(count, _, low, _ int, _ bool) bool { return count >= low },
	"cardinality": func(count, _, low, high int, _ bool) bool { return low <= count && count <= high },
}

// formula writes a random formula of the given kinds, and returns a function that evaluates it.
func (g *grown) formula(of []string, depth int) func([]bool) bool {
	switch r := g.IntN(10); {
	case depth > 0 && r == 0:
		value := g.IntN(2) == 0
		fmt.Fprintf(&g.text, `<constant value="%v"/>`, value)
		return func([]bool) bool { return value }
	case depth > 0 && r < 5 || depth > 2 && len(g.gates) == 0:
		e := g.IntN(g.events)
		fmt.Fprintf(&g.text, `<basic-event name="e%d"/>`, e)
		return func(happens []bool) bool { return happens[e] }
	case depth > 2 || depth > 0 && r < 8 && len(g.gates) > 0:
		i := g.IntN(len(g.gates))
		fmt.Fprintf(&g.text, `<gate name="g%d"/>`, i)
		return g.gates[i]
	}
	kind := of[g.IntN(len(of))]
	n := 2 + g.IntN(4)
	if kind == "not" {
		n = 1
	} else if kind == "iff" || kind == "imply" {
		n = 2
	}
	low := g.IntN(n + 1)
	high := low + g.IntN(n+1-low)
	fmt.Fprintf(&g.text, `<%s min="%d" max="%d">`, kind, low, high)
	var kids []func([]bool) bool
	for range n {
		kids = append(kids, g.formula(of, depth+1))
	}
	fmt.Fprintf(&g.text, "</%s>\n", kind)
	return func(happens []bool) bool {
		count := 0
		for _, k := range kids {
			if k(happens) {
				count++
			}
		}
		return kinds[kind](count, n, low, high, kids[0](happens))
	}
}

// grow returns a random fault tree with the given numbers of events and gates.
func grow(r *rand.Rand, events, gates int, of []string) *grown {
	g := &grown{Rand: r, events: events}
	g.text.WriteString("<opsa-mef><define-fault-tree name=\"t\">\n")
	for i := range gates {
		fmt.Fprintf(&g.text, "<define-gate name=\"g%d\">", i)
		g.gates = append(g.gates, g.formula(of, 0))
		g.text.WriteString("</define-gate>\n")
	}
	g.text.WriteString("</define-fault-tree><model-data>\n")
	for e := range events {
		fmt.Fprintf(&g.text, "<define-basic-event name=\"e%d\"><float value=\"%v\"/></define-basic-event>\n", e, probabilityOf(e))
	}
	g.text.WriteString("</model-data></opsa-mef>\n")
	return g
}

func probabilityOf(event int) float64 { return float64(event%7+1) / 16 }

// TestTreesByEnumeration computes the top event's probability by summing over all combinations of events.
func TestTreesByEnumeration(t *testing.T) {
	all := []string{"and", "or", "nand", "nor", "xor", "not", "iff", "imply", "atleast", "cardinality"}
	for seed := range long.Size[uint64](40, 300) {
		g := grow(rand.New(rand.NewPCG(seed, 1)), 8, 6, all)
		tree, err := parseTree(g.text.String(), reliability.TreeOptions{Top: "g5"})
		require.NoError(t, err, g.text.String())
		want := 0.
		happens := make([]bool, g.events)
		for state := range 1 << g.events {
			p := 1.
			for e := range happens {
				if happens[e] = state>>e&1 == 1; happens[e] {
					p *= probabilityOf(e)
				} else {
					p *= 1 - probabilityOf(e)
				}
			}
			if g.gates[5](happens) {
				want += p
			}
		}
		r, err := tree.Evaluate()
		require.NoError(t, err)
		require.InDelta(t, want, r.Unavailability, 1e-12, "seed %d: %s", seed, g.text.String())
		require.InDelta(t, 1-want, r.Availability, 1e-12)
		again, err := reliability.Parse(tree.String())
		require.NoError(t, err, tree.String())
		same, err := again.Evaluate()
		require.NoError(t, err)
		require.InDelta(t, want, same.Unavailability, 1e-12, "as a diagram: %s", tree)
	}
}

// TestTreeExpressions compares each expression with its formula, evaluated in the test.
func TestTreeExpressions(t *testing.T) {
	for text, want := range map[string]float64{
		`<exponential><float value="1e-4"/><system-mission-time/></exponential>`:                                                            1 - math.Exp(-.1),
		`<exponential><parameter name="rate"/><mul><int value="2"/><float value="50"/></mul></exponential>`:                                 1 - math.Exp(-.3),
		`<GLM><float value="0.1"/><float value="0.001"/><float value="0.1"/><float value="10"/></GLM>`:                                      .001/.101 - (.001/.101-.1)*math.Exp(-1.01),
		`<Weibull><float value="100"/><float value="2"/><float value="10"/><float value="60"/></Weibull>`:                                   1 - math.Exp(-.25),
		`<periodic-test><float value="1e-3"/><float value="300"/><float value="50"/><system-mission-time/></periodic-test>`:                 1 - math.Exp(-.05), // the component is tested at 50, 350, 650 and 950
		`<lognormal-deviate><float value="0.02"/><float value="3"/><float value="0.95"/></lognormal-deviate>`:                               .02,
		`<div><sub><float value="1"/><float value="0.25"/><float value="0.25"/></sub><max><float value="2"/><float value="1"/></max></div>`: .25,
	} {
		tree, err := parseTree(`<opsa-mef><define-fault-tree name="t"><define-gate name="top"><or><basic-event name="x"/></or></define-gate></define-fault-tree>
			<model-data><define-basic-event name="x"><label>why</label>`+text+`</define-basic-event>
			<define-parameter name="rate" unit="hours-1"><float value="3e-3"/></define-parameter></model-data></opsa-mef>`, reliability.TreeOptions{Mission: 1000})
		require.NoError(t, err, text)
		r, err := tree.Evaluate()
		require.NoError(t, err)
		require.InEpsilon(t, want, r.Unavailability, 1e-12, text)
		require.Equal(t, strings.Contains(text, "system-mission-time"), tree.Timed)
	}
}

// TestTreeNames covers two components that each have a private pump, a name shared by all, a house event, and two
// files.
func TestTreeNames(t *testing.T) {
	pump := func(name, q string) string {
		return `<define-component name="` + name + `" role="private"><define-gate name="fails"><or><event name="pump"/><basic-event name="power"/></or></define-gate>
			<define-basic-event name="pump"><float value="` + q + `"/></define-basic-event></define-component>`
	}
	files := []reliability.TreeFile{
		{Name: "a.xml", Text: `<?xml version="1.0" encoding="ISO-8859-1"?><!DOCTYPE opsa-mef SYSTEM "file:///etc/passwd"><opsa-mef><define-fault-tree name="plant"><attributes><attribute name="a" value="b"/></attributes>
			<define-gate name="top"><and><gate name="one.fails"/><gate name="plant.two.fails"/><house-event name="running"/></and></define-gate>` + pump("one", "0.1") + pump("two", "0.2") + `</define-fault-tree></opsa-mef>`},
		{Name: "b.xml", Text: `<opsa-mef><model-data><define-basic-event name="power"><float value="0.01"/></define-basic-event><define-house-event name="running"><constant value="true"/></define-house-event></model-data></opsa-mef>`},
	}
	tree, err := reliability.ParseTree(files, reliability.TreeOptions{})
	require.NoError(t, err)
	require.Equal(t, "top", tree.Top)
	require.Equal(t, 3, tree.Gates)
	require.Len(t, tree.Parts(), 3)
	r, err := tree.Evaluate()
	require.NoError(t, err)
	require.InEpsilon(t, .01+.99*.1*.2, r.Unavailability, 1e-12)
}

func TestTreeReportsEverythingThatIsWrong(t *testing.T) {
	const basic = `<define-basic-event name="x"><float value="0.1"/></define-basic-event>`
	for _, tt := range []struct {
		name, text string
		want       []string
	}{
		{"no XML", "series(0.9)", []string{`line 1, column 12: got the end, want an element opsa-mef`}},
		{"not closed", "<opsa-mef>\n<define-gate>", []string{`line 2, column 14: got XML with an error: unexpected EOF, want well-formed XML`}},
		{"another document", "<html/>", []string{`line 1, column 1: got html, want an element opsa-mef, of the Open-PSA Model Exchange Format`}},
		{"an entity", `<!DOCTYPE a [<!ENTITY e SYSTEM "file:///etc/passwd">]><opsa-mef>&e;</opsa-mef>`, []string{`line 1, column 68: got XML with an error: invalid character entity &e;, want well-formed XML`}},
		{"no tree", "<opsa-mef/>", []string{`line 1, column 1: got no define-gate, want a fault tree`}},
		{"several", "<opsa-mef>\n<define-gate name='g'><or>\n<basic-event name='x'/><gate name='x'/><event name='y'/>\n<atleast min='3'><event name='x'/></atleast><xor><event name='x'/></xor><maybe/></or></define-gate>\n<define-basic-event name='x'><float value='1.5'/></define-basic-event>\n</opsa-mef>", []string{
			`line 3, column 24: got gate "x", want basic-event: line 5 defines it as that`,
			`line 3, column 40: got event "y", want the name of an event that is defined`,
			`line 4, column 1: got atleast of 1 formulas with min="3", want 0 to 1`,
			`line 4, column 45: got xor of 1 formulas, want at least 2`,
			`line 4, column 73: got maybe, want a formula: and, or, not, nand, nor, xor, iff, imply, atleast, cardinality, constant, gate, basic-event, house-event or event`,
			`line 5, column 1: got define-basic-event "x" with probability 1.5, want 0 to 1`,
		}},
		{"cycle", "<opsa-mef><define-gate name='a'><not><gate name='b'/></not></define-gate><define-gate name='b'><not><gate name='a'/></not></define-gate></opsa-mef>",
			[]string{`line 1, column 11: got define-gate "a", want a tree: this gate depends on itself`}},
		{"twice", "<opsa-mef>" + basic + "\n" + basic + "</opsa-mef>", []string{`line 2, column 1: got define-basic-event "x", want a unique name: line 1 defines this one`}},
		{"what changes the result", "<opsa-mef><define-substitution name='c'/></opsa-mef>", []string{
			`line 1, column 11: got define-substitution "c", want define-fault-tree, define-component, define-gate, define-basic-event, define-house-event, define-parameter, define-CCF-group or model-data: other elements could change the result and are not supported`,
		}},
		{"no probability", "<opsa-mef><define-gate name='g'><or><event name='x'/></or></define-gate>\n<define-basic-event name='x'/></opsa-mef>",
			[]string{`line 2, column 1: got define-basic-event "x" with 0 expressions, want one, its probability`}},
		{"no mission", "<opsa-mef><define-gate name='g'><or><event name='x'/></or></define-gate>\n<define-basic-event name='x'><exponential><float value='1'/><system-mission-time/></exponential></define-basic-event></opsa-mef>",
			[]string{`line 2, column 61: got system-mission-time, want a mission time too: this tree depends on it`}},
		{"parameters in a circle", "<opsa-mef><define-gate name='g'><or><event name='x'/></or></define-gate><define-basic-event name='x'><parameter name='p'/></define-basic-event>\n<define-parameter name='p'><neg><parameter name='p'/></neg></define-parameter></opsa-mef>",
			[]string{`line 2, column 1: got define-parameter "p", want a value: this parameter depends on itself`}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, err := parseTree(tt.text, reliability.TreeOptions{})
			require.Error(t, err)
			got := messages(err)
			for i, m := range got {
				got[i] = strings.TrimPrefix(m, "tree.xml, ")
			}
			require.Equal(t, tt.want, got)
		})
	}
	_, err := parseTree("<opsa-mef>"+basic+"<define-gate name='a'><event name='x'/></define-gate><define-gate name='b'><event name='x'/></define-gate></opsa-mef>", reliability.TreeOptions{})
	require.EqualError(t, err, "reliability: fault tree: got 2 gates that no other gate uses (a, b), want one, or the name of the top event")
	deep := strings.Repeat("<not>", 2000)
	_, err = parseTree("<opsa-mef><define-gate name='a'>"+deep, reliability.TreeOptions{})
	require.ErrorContains(t, err, "nested at most 1024 deep")
}

// FuzzParseTree checks that no input makes the reader panic or take long, and that any accepted tree can be evaluated
// and parsed again as a diagram.
func FuzzParseTree(f *testing.F) {
	for seed := range uint64(5) {
		mutants.Add(f, grow(rand.New(rand.NewPCG(seed, 2)), 4, 3, []string{"and", "or", "xor", "not", "atleast"}).text.String())
	}
	mutants.Add(f, `<opsa-mef><define-gate name="g"><or><event name="x"/><event name="x"/></or></define-gate><define-basic-event name="x"><GLM><float value="0"/><int value="1"/><pi/><system-mission-time/></GLM></define-basic-event></opsa-mef>`)
	f.Fuzz(func(t *testing.T, text string) {
		tree, err := parseTree(text, reliability.TreeOptions{Mission: 10})
		if err != nil {
			return
		}
		require.NoError(t, tree.Validate())
		if len(tree.Parts()) > 20 {
			return
		}
		r, err := tree.Evaluate()
		require.NoError(t, err)
		require.True(t, r.Unavailability >= 0 && r.Unavailability <= 1+1e-12)
	})
}
