package command

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

// shownNumber matches a number with its unit.
const shownNumber = `(\d[\d.]*(?:e[-+]?\d+)?(?: (?:%|ns|us|ms|s|min|h|days|years)\b| %)?)`

var shownUnits = map[string]float64{
	"": 1, "%": 0.01, "years": hoursPerYear, "days": 24, "h": 1, "min": 1. / 60,
	"s": 1. / 3600, "ms": 1e-3 / 3600, "us": 1e-6 / 3600, "ns": 1e-9 / 3600,
}

// readShown returns a printed number, and how far rounding may have moved it.
func readShown(t *testing.T, text string) (value, slack float64) {
	digits, unit, _ := strings.Cut(strings.TrimSuffix(text, "."), " ")
	value, err := strconv.ParseFloat(digits, 64)
	require.NoError(t, err)
	mantissa, exponent, _ := strings.Cut(digits, "e")
	power, _ := strconv.Atoi(exponent) // 0 if there is none
	_, fraction, hasPoint := strings.Cut(mantissa, ".")
	step := math.Pow10(power - len(fraction))
	if !hasPoint { // zeros may have been dropped, or may be padding
		step = value / 100
	}
	slack = (0.51*step + 1e-9*value) * shownUnits[unit]
	if unit == "%" { // the oracle subtracts from 1
		slack += 1e-12
	}
	return value * shownUnits[unit], slack
}

// diagramOutput is what the command printed, with each run of white space as one blank.
type diagramOutput struct {
	t    *testing.T
	text string
}

func runDiagram(t *testing.T, args ...string) (code int, out diagramOutput) {
	code, text, errs := lightcone(t, append([]string{"availability"}, args...)...)
	require.NotEqual(t, exitUsage, code, errs)
	return code, diagramOutput{t, strings.Join(strings.Fields(text), " ") + " "}
}

// find returns the matches of a pattern in which # stands for a number.
func (o diagramOutput) find(pattern string) [][]string {
	return regexp.MustCompile(strings.ReplaceAll(pattern, "#", shownNumber)).FindAllStringSubmatch(o.text, -1)
}

// has checks that the pattern occurs, and that its numbers are the wanted ones, rounded to the digits shown.
func (o diagramOutput) has(pattern string, wants ...float64) {
	o.t.Helper()
	matches := o.find(pattern)
	assert.NotEmpty(o.t, matches, "no %q in %s", pattern, o.text)
	for _, match := range matches {
		for i, want := range wants {
			got, slack := readShown(o.t, match[i+1])
			assert.InDelta(o.t, want, got, slack, match[0])
		}
	}
}

// hasExactOrBounded checks a figure that is either exact, or approximate with bounds on both it and the true value.
func (o diagramOutput) hasExactOrBounded(start string, want float64) {
	o.t.Helper()
	matches := o.find(start + `(?:mean, starting with all components up, )?approximately; between # and #`)
	if matches == nil {
		o.has(start, want)
	}
	for _, match := range matches {
		value, slack := readShown(o.t, match[1])
		low, lowSlack := readShown(o.t, match[2])
		high, highSlack := readShown(o.t, match[3])
		assert.True(o.t, low-lowSlack <= want && want <= high+highSlack, "%s: the true value is %v", match[0], want)
		assert.True(o.t, low-lowSlack <= value+slack && value-slack <= high+highSlack, match[0])
	}
}

// diagramJSON is an object in the output of --json.
type diagramJSON map[string]any

func runDiagramJSON(t *testing.T, args ...string) (j diagramJSON) {
	_, out := runDiagram(t, append(slices.Clone(args), "--json")...)
	require.NoError(t, json.Unmarshal([]byte(out.text), &j))
	return j
}

func (j diagramJSON) object(key string) diagramJSON { return j[key].(map[string]any) }

func (j diagramJSON) has(t *testing.T, wants map[string]float64) {
	t.Helper()
	for key, want := range wants {
		if math.IsInf(want, 1) {
			assert.Nil(t, j[key], key)
		} else {
			assert.InDelta(t, want, j[key], 1e-5*want, key)
		}
	}
}

func (j diagramJSON) bounds(t *testing.T, lowKey, highKey string, want float64) {
	t.Helper()
	if assert.NotNil(t, j[lowKey], lowKey) && assert.NotNil(t, j[highKey], highKey) {
		assert.LessOrEqual(t, j[lowKey], want*(1+1e-5), lowKey)
		assert.GreaterOrEqual(t, j[highKey], want*(1-1e-5), highKey)
	}
}

// diagramCase is a command line, with an oracle for its diagram.
type diagramCase struct {
	diagram         string
	oracle          diagramOracle
	mission, target float64
	crews           int
}

func (c diagramCase) args() []string {
	args := []string{c.diagram}
	if c.mission > 0 {
		args = append(args, "--mission", fmt.Sprint(c.mission, "h"))
	}
	if c.target > 0 {
		args = append(args, "--target", fmt.Sprint(c.target))
	}
	if c.crews > 0 {
		args = append(args, "--crews", fmt.Sprint(c.crews))
	}
	return args
}

func (c diagramCase) parts() []oraclePart {
	if s, ok := c.oracle.(enumerated); ok {
		return s.parts
	}
	return []oraclePart{c.oracle.(seriesOfGroups).part}
}

// check compares the brief output, the verbose output and the JSON with the oracle.
func (c diagramCase) check(t *testing.T) {
	_, brief := runDiagram(t, c.args()...)
	_, verbose := runDiagram(t, append(c.args(), "--verbose")...)
	j := runDiagramJSON(t, c.args()...)
	isTimed := c.parts()[0].mttf > 0
	isUnrepaired := slices.ContainsFunc(c.parts(), func(p oraclePart) bool { return math.IsInf(p.mttr, 1) })
	at := steadyState
	if isUnrepaired {
		at = c.mission
	}
	down := c.oracle.down(at)
	j.has(t, map[string]float64{"availability": 1 - down, "unavailability": down, "nines": -math.Log10(down)})
	switch {
	case strings.HasSuffix(c.diagram, ".xml"):
		brief.has(`The probability of top is #`, down)
		verbose.has(`top # probability that it occurs not top #`, down, 1-down)
	case isUnrepaired:
		mean := simpson(c.oracle.down, c.mission) / c.mission
		brief.has(`availability # average`, 1-mean)
		j.has(t, map[string]float64{"downtime_hours_per_year": simpson(c.oracle.down, hoursPerYear)})
	default:
		c.checkSteadyState(t, brief, verbose, j)
	}
	if isTimed {
		c.checkFirstFailure(t, verbose, j)
	}
	if isTimed && c.mission > 0 {
		c.checkMission(t, j.object("mission"), brief, verbose)
	}
	if s, ok := c.oracle.(enumerated); ok {
		checkPartsAndCuts(t, s, at, verbose, j)
		if c.mission == 0 && c.crews == 0 && j["tree"] == nil {
			for i, p := range s.parts {
				brief.has(" "+regexp.QuoteMeta(p.name)+` # #`, 1-p.down(at), s.importance(i, at)[1])
			}
		}
	}
}

func (c diagramCase) checkSteadyState(t *testing.T, brief, verbose diagramOutput, j diagramJSON) {
	const rows = `availability # unavailability # # nines downtime # a year # in 30 days `
	down := c.oracle.down(steadyState)
	shares := func(down float64) []float64 {
		return []float64{1 - down, down, -math.Log10(down), down * hoursPerYear, down * 720}
	}
	j.has(t, map[string]float64{"downtime_hours_per_year": down * hoursPerYear, "downtime_hours_per_month": down * 720})
	verbose.has(rows+"failures", shares(down)...)
	if c.parts()[0].mttf == 0 {
		brief.has(`Available # of the time; down # a year`, 1-down, down*hoursPerYear)
		return
	}
	frequency := c.oracle.frequency(steadyState)
	upTime := (1 - down) / frequency
	downTime := down / frequency
	j.has(t, map[string]float64{
		"failures_per_hour": frequency, "failures_per_year": frequency * hoursPerYear, "mut_hours": upTime, "mdt_hours": downTime,
	})
	verbose.has(`failures # a year every # mean up time # from one outage to the next mean down time #`,
		frequency*hoursPerYear, 1/frequency, upTime, downTime)
	if c.crews > 0 {
		down, frequency = c.oracle.(enumerated).withCrews(c.crews)
		j.object("crews").has(t, map[string]float64{"unavailability": down, "failures_per_hour": frequency})
		verbose.has(rows+`mean up time # mean down time #`, append(shares(down), (1-down)/frequency, down/frequency)...)
	} else {
		brief.has(`outage of # every #`, downTime, 1/frequency)
	}
	brief.has(`vailable # of the time; down # a year`, 1-down, down*hoursPerYear)
	if c.target > 0 {
		// Package availability compares the probability with another simulation. A miss takes a downtime above the allowed one.
		target := j.object("target")
		chance := target["probability"].(float64)
		assert.LessOrEqual(t, target["missed_low"], down/(1-c.target), "Markov's inequality")
		brief.has(`available: # \(`, chance)
		verbose.has(`available: # \(`, chance)
	}
}

// checkFirstFailure also sets goals on both sides of the true value. None may be judged wrongly, and all must be decided
// if the value is exact or repairs are short.
func (c diagramCase) checkFirstFailure(t *testing.T, verbose diagramOutput, j diagramJSON) {
	want := c.oracle.first()
	verbose.hasExactOrBounded(`first failure after # `, want)
	isExact := j["first_failure_exact"] == true
	if isExact {
		j.has(t, map[string]float64{"first_failure_hours": want})
	} else {
		j.bounds(t, "first_failure_low_hours", "first_failure_high_hours", want)
	}
	if c.crews > 0 {
		return
	}
	s, isGroups := c.oracle.(seriesOfGroups)
	repairsAreShort := isGroups && float64(s.groups*s.n)*s.part.mttr/s.part.mttf < 0.03
	for _, factor := range long.Size([]float64{0.8, 1.25}, []float64{0.001, 0.8, 0.99, 1.01, 1.25}) {
		right := exitPass
		if factor > 1 {
			right = exitFailed
		}
		allowed := []int{right, exitUndecided}
		if isExact || factor < 0.01 || repairsAreShort && math.Abs(factor-1) > 0.1 {
			allowed = allowed[:1]
		}
		code, out := runDiagram(t, append(c.args(), "--goal", fmt.Sprintf("first_failure>%gh", factor*want))...)
		assert.Contains(t, allowed, code, "the true value is %g h: %.200s", want, out.text)
	}
}

func (c diagramCase) checkMission(t *testing.T, j diagramJSON, outputs ...diagramOutput) {
	failed := c.oracle.failed(c.mission)
	failures := simpson(c.oracle.frequency, c.mission)
	downtime := simpson(c.oracle.down, c.mission)
	j.has(t, map[string]float64{
		"failed_without_repair": c.oracle.unrepaired(c.mission), "unavailability_at_end": c.oracle.down(c.mission),
		"downtime_hours": downtime, "failures": failures,
	})
	j.bounds(t, "failed_low", "failed_high", failed)
	if j["failed_exact"] == true {
		j.has(t, map[string]float64{"failed": failed})
	}
	for _, out := range outputs {
		out.hasExactOrBounded(`no system failure # `, 1-failed)
		out.has(`up at the end #`, 1-c.oracle.down(c.mission))
		out.has(`failures # expected downtime # expected`, failures, downtime)
		if slices.ContainsFunc(c.parts(), func(p oraclePart) bool { return !math.IsInf(p.mttr, 1) }) {
			out.has(`without repair #`, 1-c.oracle.unrepaired(c.mission))
		}
	}
}

func checkPartsAndCuts(t *testing.T, s enumerated, at float64, verbose diagramOutput, j diagramJSON) {
	index := func(name any) int {
		return slices.IndexFunc(s.parts, func(p oraclePart) bool { return p.name == name })
	}
	require.Len(t, j["parts"], len(s.parts))
	for _, item := range j["parts"].([]any) {
		part := diagramJSON(item.(map[string]any))
		wants := s.importance(index(part["name"]), at)
		for i, key := range []string{"unavailability", "fussell_vesely", "criticality", "birnbaum", "raw", "rrw"} {
			part.has(t, map[string]float64{key: wants[i]})
		}
		if math.IsInf(wants[5], 1) {
			wants = wants[:5]
		}
		verbose.has(" "+regexp.QuoteMeta(part["name"].(string))+strings.Repeat(" #", len(wants)), wants...)
	}
	probabilities := map[uint]float64{}
	noneFails := 1.
	for _, cut := range s.cuts() {
		probabilities[cut] = s.probability(s.at(at), func(state uint) bool { return state&cut == cut })
		noneFails *= 1 - probabilities[cut]
	}
	j.has(t, map[string]float64{"min_cut_bound": 1 - noneFails})
	j.object("cut_sets").has(t, map[string]float64{"count": float64(len(probabilities))})
	_, verbose.text, _ = strings.Cut(verbose.text, " of size ") // the names also occur before the cut sets
	for _, item := range j.object("cut_sets")["sets"].([]any) {
		set := diagramJSON(item.(map[string]any))
		var cut uint
		pattern := " #"
		for _, name := range set["parts"].([]any) {
			cut |= 1 << index(name)
			pattern += " " + regexp.QuoteMeta(name.(string))
		}
		verbose.has(pattern+" ", probabilities[cut])
		set.has(t, map[string]float64{"probability": probabilities[cut]})
	}
}

func timedParts(name string, n int, mttf, mttr float64) (parts []oraclePart) {
	for i := range n {
		parts = append(parts, oraclePart{name: fmt.Sprint(name, ".", i+1), mttf: mttf, mttr: mttr})
	}
	return parts
}

// fixedParts takes the names of components, separated by commas, and their unavailabilities.
func fixedParts(names string, qs ...float64) (parts []oraclePart) {
	for i, name := range strings.Split(names, ",") {
		parts = append(parts, oraclePart{name: name, q: qs[i]})
	}
	return parts
}

// anyFails returns a test for any of some tests.
func anyFails(tests ...func(uint) bool) func(uint) bool {
	return func(state uint) bool {
		return slices.ContainsFunc(tests, func(test func(uint) bool) bool { return test(state) })
	}
}

// failsByCuts returns a test for any of some cut sets.
func failsByCuts(cuts ...uint) func(uint) bool {
	return func(state uint) bool {
		return slices.ContainsFunc(cuts, func(cut uint) bool { return state&cut == cut })
	}
}

func groupsCase(groups, k, n int, mttf, mttr, mission float64) diagramCase {
	times := fmt.Sprintf("mttf=%gh", mttf)
	if !math.IsInf(mttr, 1) {
		times += fmt.Sprintf(", mttr=%gh", mttr)
	}
	return diagramCase{
		diagram: fmt.Sprintf("series(%d * kofn(%d, %d * n(%s)))", groups, k, n, times),
		oracle:  seriesOfGroups{groups, k, n, oraclePart{mttf: mttf, mttr: mttr}},
		mission: mission,
	}
}

func runDiagramCases(t *testing.T, cases []diagramCase) {
	for _, c := range cases {
		t.Run(strings.Join(c.args(), " "), c.check)
	}
}

func TestRelationsOfDiagrams(t *testing.T) {
	never := math.Inf(1)
	const twoOfThree = "kofn(2, 3 * n(mttf=1000h, mttr=10h))"
	three := enumerated{timedParts("n", 3, 1000, 10), atLeastDown(2, 0b111)}
	runDiagramCases(t, []diagramCase{
		{diagram: twoOfThree, oracle: three, mission: hoursPerYear},
		{diagram: "parallel(2 * d(mttf=25000h))", mission: hoursPerYear,
			oracle: enumerated{timedParts("d", 2, 25000, never), failsByCuts(0b11)}},
	})

	long.Only(t, "solves many diagrams")
	runDiagramCases(t, []diagramCase{
		{diagram: "series(a=0.99, b=0.999, c=0.9999)",
			oracle: enumerated{fixedParts("a,b,c", .01, .001, .0001), atLeastDown(1, 0b111)}},
		{diagram: "series(parallel(a=0.95, b=0.95), kofn(2, c=0.99, d=0.99, e=0.99), db=0.999)",
			oracle: enumerated{fixedParts("a,b,c,d,e,db", .05, .05, .01, .01, .01, .001),
				anyFails(failsByCuts(0b11, 0b100000), atLeastDown(2, 0b11100))}},
		{diagram: "bridge(a=0.9, b=0.9, c=0.9, d=0.9, e=0.9)",
			oracle: enumerated{fixedParts("a,b,c,d,e", .1, .1, .1, .1, .1), failsByCuts(0b00101, 0b01010, 0b11001, 0b10110)}},
		{diagram: "vote(3, 2: a=0.99, 1: b=0.9, 1: c=0.95, 1: d=0.8)",
			oracle: enumerated{fixedParts("a,b,c,d", .01, .1, .05, .2), failsByCuts(0b0011, 0b0101, 0b1001, 0b1110)}},
		{diagram: "majority(in(z=0.999, a=0.99, b=0.99), in(y=0.999, c=0.99))",
			oracle: enumerated{fixedParts("z,a,b,y,c", .001, .01, .01, .001, .01),
				anyFails(failsByCuts(1), atLeastDown(2, 0b01110), atLeastDown(2, 0b10110))}},
		{diagram: "parallel(series(a(mttf=500h, mttr=5h), b(mttf=800h, mttr=20h)), series(a, c(mttf=300h, mttr=2h)))", mission: 100,
			oracle: enumerated{[]oraclePart{{"a", 500, 5, 0}, {"b", 800, 20, 0}, {"c", 300, 2, 0}}, failsByCuts(1, 0b110)}},
		{diagram: twoOfThree, oracle: three, mission: 5},
		{diagram: twoOfThree, oracle: three, mission: hoursPerYear, target: 0.999},
		{diagram: twoOfThree, oracle: three, crews: 1, target: 0.999},
		{diagram: "series(" + twoOfThree + ", db(mttf=5000h, mttr=2h))", mission: 720, target: 0.999, crews: 2,
			oracle: enumerated{append(timedParts("n", 3, 1000, 10), oraclePart{"db", 5000, 2, 0}), anyFails(three.fails, failsByCuts(0b1000))}},
		{diagram: "kofn(2, 3 * n(mttf=1000h))", mission: 2000, oracle: enumerated{timedParts("n", 3, 1000, never), three.fails}},
		{diagram: "parallel(a(mttf=20000h), b(mttf=1000h, mttr=10h))", mission: hoursPerYear,
			oracle: enumerated{[]oraclePart{{"a", 20000, never, 0}, {"b", 1000, 10, 0}}, failsByCuts(0b11)}},
		{diagram: "parallel(common(beta=0.1, 2 * d(mttf=1000h, mttr=10h)))", mission: hoursPerYear,
			oracle: enumerated{append(timedParts("d", 2, 1000/.9, 10), oraclePart{"common1", 10000, 10, 0}), failsByCuts(0b11, 0b100)}},
		{diagram: "series(a(mttf=10h, mttr=5h), b(mttf=20h, mttr=40h))", mission: 24, target: 0.2,
			oracle: enumerated{[]oraclePart{{"a", 10, 5, 0}, {"b", 20, 40, 0}}, atLeastDown(1, 0b11)}},
		groupsCase(1, 10, 14, 1e5, 24, 10*hoursPerYear),
		groupsCase(1, 11, 21, 100, 20, 720),
		groupsCase(60, 3, 4, 1e6, 96, hoursPerYear),
		groupsCase(12, 1, 2, 1000, 24, 720),
		groupsCase(20, 2, 3, 200, 24, 24),
		groupsCase(30, 1, 2, 5e4, never, hoursPerYear),
		groupsCase(300, 1, 1, 1000, never, hoursPerYear),
	})
}

// The first failure of these diagrams is approximate, since they have too many states for the product's Markov chain.
func TestRelationsOfRandomLargeDiagrams(t *testing.T) {
	for seed := range tier.Size(1, 10, 150) {
		r := rand.New(rand.NewPCG(uint64(seed+tier.Offset()), 0))
		between := func(low, high float64) float64 { return math.Round(low * math.Pow(high/low, r.Float64())) }
		n := 2 + r.IntN(3)
		mttr := between(1, 100)
		cases := []diagramCase{groupsCase(6+r.IntN(10), n-r.IntN(2), n, mttr*between(10, 1e5), mttr, mttr*between(1, 100))}

		if seed > 0 { // the quick tier has no time for 512 states
			// Nine different components, of which one is sometimes never repaired, in three groups.
			unequal := diagramCase{}
			var parts []oraclePart
			var texts []string
			for i := range 9 {
				p := oraclePart{name: fmt.Sprint("p", i), mttf: between(200, 5000), mttr: between(1, 100)}
				text := fmt.Sprintf("%s(mttf=%gh, mttr=%gh)", p.name, p.mttf, p.mttr)
				if i == 0 && seed%2 == 0 {
					p = p.withoutRepair()
					text = fmt.Sprintf("%s(mttf=%gh)", p.name, p.mttf)
					unequal.mission = 100
				}
				parts = append(parts, p)
				texts = append(texts, text)
			}
			unequal.diagram = fmt.Sprintf("series(parallel(%s), kofn(2, %s), kofn(3, %s))",
				strings.Join(texts[:2], ", "), strings.Join(texts[2:5], ", "), strings.Join(texts[5:], ", "))
			unequal.oracle = enumerated{parts, anyFails(failsByCuts(0b11), atLeastDown(2, 0b11100), atLeastDown(2, 0b111100000))}
			cases = append(cases, unequal)
		}
		runDiagramCases(t, cases)
	}
}

// writeFaultTree writes a tree whose top event is called top. Each further argument defines events.
func writeFaultTree(t *testing.T, name, formula string, definitions ...string) string {
	text := `<opsa-mef><define-gate name="top">` + formula + `</define-gate>` + strings.Join(definitions, "") + `</opsa-mef>`
	require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
	return name
}

func TestRelationsOfFaultTrees(t *testing.T) {
	t.Chdir(t.TempDir())
	const a, b, c = `<basic-event name="a"/>`, `<basic-event name="b"/>`, `<basic-event name="c"/>`
	const twoOfThree = `<atleast min="2">` + a + b + c + `</atleast>`
	numbers := func(values ...float64) (text string) {
		for _, v := range values {
			text += fmt.Sprintf(`<float value="%g"/>`, v)
		}
		return text
	}
	event := func(name, value string) string {
		return `<define-basic-event name="` + name + `">` + value + `</define-basic-event>`
	}
	timed := func(distribution string, parameters ...float64) string {
		return "<" + distribution + ">" + numbers(parameters...) + "<system-mission-time/></" + distribution + ">"
	}
	shared := writeFaultTree(t, "shared.xml", "<or><and>"+a+b+"</and><and>"+a+c+"</and></or>",
		event("a", numbers(.1)), event("b", numbers(.2)), event("c", numbers(.03)))
	aging := writeFaultTree(t, "aging.xml", twoOfThree,
		event("a", timed("exponential", 1e-4)), event("b", timed("Weibull", 5000, 2, 0)), event("c", timed("GLM", 0, 1e-3, .1)))
	beta := writeFaultTree(t, "beta.xml", twoOfThree, `<define-CCF-group name="g" model="beta-factor"><members>`+a+b+c+
		`</members><distribution>`+numbers(.05)+`</distribution><factor level="3">`+numbers(.1)+`</factor></define-CCF-group>`)
	aged := fixedParts("a,b,c", -math.Expm1(-.2), -math.Expm1(-.16), oraclePart{mttf: 1000, mttr: 10}.down(2000))
	runDiagramCases(t, []diagramCase{
		{diagram: shared, oracle: enumerated{fixedParts("a,b,c", .1, .2, .03), failsByCuts(0b011, 0b101)}},
		{diagram: aging, mission: 2000, oracle: enumerated{aged, atLeastDown(2, 0b111)}},
		{diagram: beta, oracle: enumerated{fixedParts("[a],[b],[c],[a b c]", .045, .045, .045, .005),
			anyFails(atLeastDown(2, 0b111), failsByCuts(0b1000))}},
	})

	// The probability at the end of a mission gives no downtime, whereas a constant probability does.
	code, out := runDiagram(t, aging, "--mission", "2000h", "--goal", "downtime<100d/year")
	assert.Equal(t, exitUndecided, code, out.text)
	code, out = runDiagram(t, shared, "--goal", "downtime<100d/year")
	assert.Equal(t, exitPass, code, out.text)
	code, out = runDiagram(t, aging, "--mission", "2000h", "--goal", "availability>90%")
	assert.Equal(t, exitPass, code, out.text)
	out.has(`the probability of not top is #`, 1-enumerated{aged, atLeastDown(2, 0b111)}.down(0))
}

func TestRelationsOfVariedDiagrams(t *testing.T) {
	const node = "n(mttf=1000h, mttr=10h)"
	parallel := func(n int, mttf, mttr float64) enumerated {
		return enumerated{timedParts("n", n, mttf, mttr), failsByCuts(1<<n - 1)}
	}
	row := func(out diagramOutput, level any, down float64) {
		out.t.Helper()
		out.has(fmt.Sprint(" ", level, " # # [a-z]"), 1-down, down*hoursPerYear)
	}
	// Without repair, every way to state the share of the time refers to the whole mission.
	for _, years := range long.Size([]float64{2}, []float64{0.5, 1, 2}) {
		mission := years * hoursPerYear
		for _, goal := range []string{"availability>95%", "unavailability<5%", "nines>1.30103"} {
			_, out := runDiagram(t, "parallel(2 * d(mttf=25000h))", "--mission", fmt.Sprint(mission, "h"), "--vary", "count=1,2,3,4", "--goal", goal)
			enough := 0
			for n := 4; n >= 1; n-- {
				down := simpson(parallel(n, 25000, math.Inf(1)).down, mission) / mission
				out.has(fmt.Sprint(" ", n, " # # [a-z]"), 1-down, down*mission)
				if down < 0.05 {
					enough = n
				}
			}
			out.has(fmt.Sprintf("%s is met (?:at|from) count=%d[: ]", goal, enough))
		}
	}

	long.Only(t, "solves many diagrams")
	_, out := runDiagram(t, "parallel(2 * "+node+")", "--vary", "count=1,2,3", "--goal", "availability>99.99%", "--crews", "1")
	out.has("is met at count=3:")
	for n := 1; n <= 3; n++ {
		down, _ := parallel(n, 1000, 10).withCrews(1)
		row(out, n, down)
	}
	_, out = runDiagram(t, "parallel(2 * "+node+")", "--vary", "n.mttr=5h,10h", "--goal", "mean_down_time<6h", "--crews", "1")
	out.has("is met at n.mttr=5h: mean_down_time is #", 5)
	for _, mttr := range []float64{5, 10} {
		down, _ := parallel(2, 1000, mttr).withCrews(1)
		row(out, fmt.Sprint(mttr, "h"), down)
	}
	_, out = runDiagram(t, "majority(3 * "+node+")", "--vary", "count=3,4,5", "--goal", "nines>=4")
	out.has("is met at count=5:")
	for n := 3; n <= 5; n++ {
		row(out, n, groupsCase(1, n/2+1, n, 1000, 10, 0).oracle.down(steadyState))
	}
	_, out = runDiagram(t, "parallel(common(beta=0.1, 2 * "+node+"))", "--vary", "beta=0.05,0.1")
	for _, beta := range []float64{0.05, 0.1} {
		parts := append(timedParts("n", 2, 1000/(1-beta), 10), oraclePart{mttf: 1000 / beta, mttr: 10})
		row(out, beta, enumerated{parts, failsByCuts(0b11, 0b100)}.down(steadyState))
	}
}
