package settingscheck

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/tier"
)

func TestEverySettingReachesEveryRun(t *testing.T) {
	exercised := checkSample(t, tier.Size(10, 200, 1000), sample, checkReach)
	common := []string{string(asFlag), string(asSet)}
	rare := slices.Clone(commands)
	for _, from := range []source{inFile, asVary, inVary, inCase, asArgument} {
		rare = append(rare, string(from))
	}
	if tier.IsFull() {
		for _, k := range knobs {
			rare = append(rare, k.name())
		}
	}
	requireExercised(t, exercised, common, rare)
}

func TestEverySettingReachesEveryRunWithSites(t *testing.T) {
	exercised := checkSample(t, tier.Size(6, 80, 300), sampleWithSites, checkReach)
	rare := append(slices.Clone(commands), string(asFlags))
	if tier.IsFull() {
		for _, k := range siteKnobs {
			rare = append(rare, k.name())
		}
	}
	requireExercised(t, exercised, []string{string(asFlag)}, rare)
}

// The check expects of a setting what it does alone, so a setting that does nothing alone would always pass.
func TestEveryValueShowsAlone(t *testing.T) {
	for _, k := range slices.Concat(knobs, siteKnobs) {
		var seen []string
		for choice := range k.values {
			s := setting{knob: k, choice: choice}
			alone, err := s.alone()
			if !assert.NoError(t, err, s.override()) {
				continue
			}
			shown := ""
			for _, facet := range k.facets() {
				assert.NotEmpty(t, observe(alone, facet), "%s: %s", s.override(), facet)
				shown += fmt.Sprint(observe(alone, facet))
			}
			assert.NotContains(t, seen, shown, "%s looks like another value", s.override())
			seen = append(seen, shown)
		}
	}
}

// name tells apart the knobs of one key.
func (k *knob) name() string { return k.key + "=" + k.values[0] }

// alones caches the results of setting.alone by override, since reading a scenario costs as much as a short run.
var alones = map[string]*scenario.Scenario{}

// alone returns a starter with only this setting, and with sites if the setting needs them.
func (s setting) alone() (*scenario.Scenario, error) {
	if cached, ok := alones[s.override()]; ok {
		return cached, nil
	}
	protocol := "raft"
	if s.protocols != nil {
		protocol = s.protocols[0]
	}
	var sets []string
	if slices.Contains(siteKnobs, s.knob) {
		sets = []string{"sites={east: 1, west: 2}", "rtt=6ms"}
	}
	alone, _, err := experiments.Catalog().StartersFirst().Open(protocol, append(sets, s.override())...)
	if err == nil {
		alones[s.override()] = alone
	}
	return alone, err
}

// checkReach checks that each point has a run with its settings, and that each run has the settings of some point.
func checkReach(t *testing.T, c combination, _ string) finding {
	o := execute(t, c, "results")
	if o.refused() {
		return finding{refusal: o.stderr}
	}
	plans := c.runsIn(o)
	if len(plans) == 0 {
		return finding{problems: []problem{{"nothing ran", o.stdout + o.stderr}}}
	}

	// Runs do not say which point they belong to, so every run is compared with every point.
	var found finding
	var pairs []pair
	for i, point := range c.points() {
		expected := slices.DeleteFunc(slices.Clone(point), func(s setting) bool {
			isSampled := c.swarm && s.source == inFile // only the command line keeps a swarm from varying a value
			return isSampled || s.isNamedIn(o.warnings)
		})
		for _, s := range expected {
			found.exercised = append(found.exercised, string(s.source), s.name())
		}
		for j, p := range plans {
			own := slices.DeleteFunc(slices.Clone(expected), func(s setting) bool { return s.isForOthers(p, plans) })
			pairs = append(pairs, pair{point: i, run: j, lost: c.lost(own, point, p.Scenario)})
		}
	}
	found.problems = unmatched(pairs)
	return found
}

// isForOthers reports whether the setting is a parameter that the protocol of one run lacks, and that of another run has.
func (s setting) isForOthers(run *scenario.Plan, all []*scenario.Plan) bool {
	has := func(p *scenario.Plan) bool { return s.appliesTo(p.Scenario.Protocol) }
	return !has(run) && slices.ContainsFunc(all, has)
}

// A pair compares one point with one run, by their indexes. They match if nothing is lost.
type pair struct {
	point, run int
	lost       []problem
}

// unmatched returns nothing if every point and every run has a match. Otherwise it returns the problems of the pair that most
// likely belongs together.
func unmatched(pairs []pair) []problem {
	pointMatches := map[int]bool{}
	runMatches := map[int]bool{}
	for _, p := range pairs {
		if len(p.lost) == 0 {
			pointMatches[p.point] = true
			runMatches[p.run] = true
		}
	}
	var bothLeft, oneLeft []pair
	for _, p := range pairs {
		switch {
		case !pointMatches[p.point] && !runMatches[p.run]:
			bothLeft = append(bothLeft, p)
		case !pointMatches[p.point] || !runMatches[p.run]:
			oneLeft = append(oneLeft, p)
		}
	}
	for _, candidates := range [][]pair{bothLeft, oneLeft} {
		if len(candidates) > 0 {
			return slices.MinFunc(candidates, func(a, b pair) int { return len(a.lost) - len(b.lost) }).lost
		}
	}
	return nil
}

// lost returns a problem for each facet of the expected settings that a scenario lacks. point has all settings of the point.
func (c combination) lost(expected, point []setting, ran *scenario.Scenario) (problems []problem) {
	for _, s := range expected {
		kind := fmt.Sprintf("%s (%s) is lost without a warning", s.key, s.source)
		for _, facet := range s.facets() {
			if slices.ContainsFunc(point, func(other setting) bool { return other.mayReplace(s, facet) }) {
				continue
			}
			alone, err := s.alone()
			if err != nil {
				problems = append(problems, problem{kind, "alone it is refused: " + err.Error()})
				continue
			}
			got := observe(ran, facet)
			if c.command == "compare" && facet == "nodes" {
				got = append(got, replicas(ran))
			}
			for _, want := range observe(alone, facet) {
				if !slices.Contains(got, want) {
					problems = append(problems, problem{kind, fmt.Sprintf("a run of %s has %s %v, want %s", ran.Protocol, facet, got, want)})
				}
			}
		}
	}
	return problems
}

// mayReplace reports whether s may replace a facet of another setting without a warning.
func (s setting) mayReplace(other setting, facet string) bool {
	overridesFile := other.source == inFile && s.source != inFile
	if s.appends() || s.section() != other.section() {
		return overridesFile && slices.Contains(s.replaces, facet)
	}
	if overridesFile && s.depth() == 0 { // the user replaces the whole section
		return true
	}
	return s.changes(facet) && (overridesFile || s.depth() > other.depth())
}

// replicas returns the number of nodes as compare counts them, which leaves out helpers such as a view service.
func replicas(s *scenario.Scenario) string {
	if sized := s.Declaration().Starter.Replicas; sized != nil {
		for n := 1; n <= s.Nodes; n++ {
			if slices.Contains(sized(n), fmt.Sprint("nodes=", s.Nodes)) {
				return strconv.Itoa(n)
			}
		}
	}
	return strconv.Itoa(s.Nodes)
}

// isNamedIn reports whether a warning has the setting's key or its flag.
func (s setting) isNamedIn(warnings []string) bool {
	pattern := regexp.QuoteMeta(s.key)
	if s.key == s.section() { // a key such as clients is also a word, which many notes use
		pattern += `(=|:)`
	} else {
		pattern += `($|[^\w.-]|\.$|\.\s)`
	}
	pattern = `(^|[^\w.-])` + pattern
	if s.flag != "" {
		pattern += `|--` + s.flag + `\b`
	}
	return len(warnings) > 0 && slices.ContainsFunc(warnings, regexp.MustCompile(pattern).MatchString)
}
