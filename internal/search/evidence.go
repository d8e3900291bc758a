package search

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"
	"strings"

	"lightcone/internal/stats"
)

// Census counts the runs that have each fact. The zero Census is ready to use.
type Census struct {
	Runs     int
	with     map[Fact]int
	examples Facts // from the first run with each fact

	byClass map[Class]*Census // the runs with a fault of each class
}

// CensusRuns is the number of passing runs that a hunt should describe. More would hardly change a comparison.
const CensusRuns = 1000

// Add counts a run, unless its facts are nil.
func (c *Census) Add(facts Facts) {
	if facts == nil {
		return
	}
	c.count(facts)
	for _, class := range Classes() {
		if facts.HasClass(class) {
			c.having(class).count(facts)
		}
	}
}

func (c *Census) count(facts Facts) {
	if c.with == nil {
		c.with = map[Fact]int{}
		c.examples = Facts{}
	}
	c.Runs++
	for fact, example := range facts {
		c.with[fact]++
		if example != "" && !c.examples.Has(fact) {
			c.examples[fact] = example
		}
	}
}

// having returns the census of the runs with a fault of some class.
func (c *Census) having(class Class) *Census {
	if c.byClass == nil {
		c.byClass = map[Class]*Census{}
	}
	if c.byClass[class] == nil {
		c.byClass[class] = &Census{}
	}
	return c.byClass[class]
}

func (c *Census) clone() *Census {
	copied := &Census{Runs: c.Runs, with: maps.Clone(c.with), examples: maps.Clone(c.examples)}
	for class, part := range c.byClass {
		*copied.having(class) = *part.clone()
	}
	return copied
}

// Clue is a fact that failing runs have more often than passing runs. It may be a cause, a consequence or a coincidence.
type Clue struct {
	Kind      FactKind `json:"kind"`
	Text      string   `json:"text"`
	Failing   int      `json:"failing"` // the failing runs that have the fact
	OfFailing int      `json:"of_failing"`
	Passing   int      `json:"passing"`
	OfPassing int      `json:"of_passing"`
	Example   string   `json:"example,omitempty"` // a real log line or effect, if Text is masked
}

func clueOf(f Fact, failing, passing *Census) Clue {
	return Clue{f.Kind, f.Text, failing.with[f], failing.Runs, passing.with[f], passing.Runs, failing.examples[f]}
}

func (c Clue) fact() Fact { return Fact{c.Kind, c.Text} }

func (c Clue) String() string {
	counts := fmt.Sprintf("%d of %d failing runs, %d of %d passing", c.Failing, c.OfFailing, c.Passing, c.OfPassing)
	if c.Example != "" {
		return fmt.Sprintf("%s: %s (or similar, in %s)", c.Kind, c.Example, counts)
	}
	return fmt.Sprintf("%s: %s (%s)", c.Kind, c.Text, counts)
}

// Describes reports whether the clue is about an effect or a log message with the given text.
func (c Clue) Describes(text string) bool {
	facts := Facts{}
	facts.Add(c.Kind, text)
	return facts.Has(c.fact())
}

// overlaps reports whether one of two clues only adds a detail to the other.
func (c Clue) overlaps(other Clue) bool {
	return strings.HasPrefix(c.Text, other.Text+", ") || strings.HasPrefix(other.Text, c.Text+", ")
}

// strength says how well the clue separates the runs. See surprise.
func (c Clue) strength() float64 { return surprise(c.Failing, c.OfFailing, c.Passing, c.OfPassing) }

// surprise returns -log10 of the p-value of Fisher's exact test that a of m is a larger share than b of n.
func surprise(a, m, b, n int) float64 {
	if a*n <= b*m {
		return 0
	}
	logTerm := func(k int) float64 {
		return stats.LogChoose(m, k) + stats.LogChoose(n, a+b-k) - stats.LogChoose(m+n, a+b)
	}
	first := logTerm(a) // the largest term, which is factored out against underflow
	sum := 0.0
	for k := a; k <= min(m, a+b); k++ {
		sum += math.Exp(logTerm(k) - first)
	}
	exact := -(first + math.Log(sum)) / math.Ln10
	return math.Round(exact*1e6) / 1e6 // the last bits differ between platforms
}

// A run has hundreds of facts, so a clue must be much less likely than 5 % to stand out by chance. Log lines are the most
// numerous.
const (
	minStrength       = 2.5
	minLoggedStrength = 3
)

// The numbers of clues that are shown.
const (
	maxCauses   = 3
	maxRequired = 2
	maxLogged   = 2
)

// Evidence returns the few facts that best separate failing from passing runs. What was done to the system comes before
// what it logged or reached, because the lines that separate best are usually consequences of the failure.
func Evidence(identity string, failing, passing *Census) []Clue {
	var causes, logged []Clue
	for _, c := range rankedClues(failing, passing) {
		isCause := c.Kind != Logged && c.Kind != Milestone
		// Lines with equal counts mostly come from one path through the code.
		sameRuns := func(other Clue) bool { return other.Failing == c.Failing && other.Passing == c.Passing }
		// A setting that every failing run has is shown in any case, since it may be all that the user has to change.
		isRequired := c.Kind == Setting && c.Failing == c.OfFailing
		switch {
		case restates(c.fact(), identity):
		case c.Kind == Effect && slices.ContainsFunc(causes, c.overlaps):
		case isCause && len(causes) < maxCauses, isRequired && len(causes) < maxCauses+maxRequired:
			causes = append(causes, c)
		case isCause, len(logged) == maxLogged, slices.ContainsFunc(logged, sameRuns):
		case c.strength() >= minLoggedStrength:
			logged = append(logged, c)
		}
	}
	return append(causes, logged...)
}

// rankedClues returns the significant facts that most failing runs have, the strongest first.
func rankedClues(failing, passing *Census) []Clue {
	var clues []Clue
	strengths := map[Clue]float64{}
	for fact, runs := range failing.with {
		isClass := fact.Kind == Milestone && slices.Contains(Classes(), Class(fact.Text)) // the faults say more
		isOptional := fact.Kind == Fault && runs < failing.Runs                           // another fault of its class has done as well
		if 2*runs <= failing.Runs || isClass || isOptional {
			continue
		}
		c := clueOf(fact, failing, passing)
		strengths[c] = c.strength()
		if strengths[c] >= minStrength {
			clues = append(clues, c)
		}
	}
	sort.SliceStable(clues, func(i, k int) bool {
		a, b := clues[i], clues[k]
		if strengths[a] != strengths[b] {
			return strengths[a] > strengths[b]
		}
		return a.fact().String() < b.fact().String()
	})
	return clues
}

// EvidenceText returns the part of a failure summary that lists clues, or "" if there are none.
func EvidenceText(clues []Clue) string {
	if len(clues) == 0 {
		return ""
	}
	text := "What the failing runs have in common (evidence, not proof):\n"
	for _, c := range clues {
		text += "  " + c.String() + "\n"
	}
	return text
}

// FarExceeds reports whether a rate is much higher than an earlier one: three times as high, or with ten times the odds, which
// matters for a rate that cannot triple. The test is strict, since a hunt repeats it after every failure.
func (c Count) FarExceeds(old Count) bool {
	const minimum = 4 // a p-value of 0.01 %
	tripled := c.Failed*old.Runs >= 3*old.Failed*c.Runs
	tenfoldOdds := c.Failed*(old.Runs-old.Failed) >= 10*old.Failed*(c.Runs-c.Failed)
	return (tripled || tenfoldOdds) && surprise(c.Failed, c.Runs, old.Failed, old.Runs) >= minimum
}
