package recovery

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/gonum/mathext"

	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/tier"
	"lightcone/models/reliability"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// A variant is a protocol's starter with overrides.
type variant struct {
	protocol string
	sets     []string
}

func (v variant) with(sets ...string) variant {
	v.sets = slices.Concat(v.sets, sets)
	return v
}

// String returns the arguments of lightcone sweep that select the variant.
func (v variant) String() string {
	return fmt.Sprintf("--protocol %s --set '%s'", v.protocol, strings.Join(v.sets, "' --set '"))
}

func (v variant) open(t *testing.T) *scenario.Scenario {
	t.Helper()
	c, err := catalog()
	require.NoError(t, err)
	s, _, err := c.StartersFirst().Open(v.protocol, v.sets...)
	require.NoError(t, err, v)
	return s
}

// A cluster is a store's starter with three replicas, or with its single server.
type cluster struct {
	variant
	replicas []string
	target   string // the leader if there is one, and otherwise the first replica
	// hasEqualNodes indicates that no node has a role by its number. A helper, such as a view service, assigns the
	// first roles by number.
	hasEqualNodes bool
}

// clusters returns a cluster for each store in the catalog.
func clusters(t *testing.T) (all []cluster) {
	c, err := catalog()
	require.NoError(t, err)
	for _, p := range c.Protocols() {
		if _, hasSection := p.Params().(scenario.System); p.Serves && !hasSection {
			all = append(all, clusterOf(t, p))
		}
	}
	require.NotEmpty(t, all)
	return all
}

func clusterOf(t *testing.T, p declare.Protocol) cluster {
	c := cluster{variant: variant{protocol: p.Name}}
	nodes := c.open(t).NodeCount()
	if nodes > 1 {
		nodes = 3 + len(c.helpers(t))
	}
	c.variant = c.with(fmt.Sprint("nodes=", nodes))

	helpers := c.helpers(t)
	for node := range nodes {
		if !slices.Contains(helpers, node) {
			c.replicas = append(c.replicas, strconv.Itoa(node))
		}
	}
	c.hasEqualNodes = nodes > 1 && len(helpers) == 0
	c.target = p.LeadingRole()
	if c.target == "" {
		c.target = c.replicas[0]
	}
	return c
}

// helpers returns the nodes that are not replicas.
func (v variant) helpers(t *testing.T) (nodes []int) {
	plan, err := v.open(t).Plan(1)
	require.NoError(t, err, v)
	for _, h := range plan.Instance.Helpers {
		nodes = append(nodes, h.Node)
	}
	return nodes
}

// A series is a list of alternatives whose means are compared in pairs.
type series struct {
	name         string // what the alternatives differ in
	base         variant
	alternatives []string // an override for each; "" keeps the base
	metrics      []string
	seeds        int // for each alternative
}

// A sample holds the metrics of one alternative over its seeds.
type sample struct {
	name       string
	metrics    map[string]*reliability.Tally
	endedEarly bool // a violation cut some run short, so the metrics cannot be compared
}

// samples runs each alternative. No two share a seed, since exceeds needs independent samples.
func (s series) samples(t *testing.T) (all []sample) {
	for i, alternative := range s.alternatives {
		firstSeed := 1 + tier.Offset() + i*s.seeds
		all = append(all, s.sample(t, alternative, firstSeed))
	}
	return all
}

func (s series) sample(t *testing.T, alternative string, firstSeed int) sample {
	v := s.base
	label := "the default"
	if alternative != "" {
		v = v.with(alternative)
		label = alternative
	}
	got := sample{
		name:    fmt.Sprintf("%s (seeds %d..%d)", label, firstSeed, firstSeed+s.seeds-1),
		metrics: map[string]*reliability.Tally{},
	}
	for _, name := range s.metrics {
		got.metrics[name] = &reliability.Tally{}
	}

	read := v.open(t)
	for i := range s.seeds {
		seed := uint64(firstSeed + i)
		plan, err := read.Plan(seed)
		require.NoError(t, err, v)
		o := execute(t, plan)
		if o.Result.Now < sim.Time(read.Duration) {
			got.endedEarly = true
			break
		}
		for _, name := range s.metrics {
			value := metric(o, name)
			require.False(t, math.IsNaN(value), "%q has no value with seed %d: %v", name, seed, v)
			got.metrics[name].Add(value)
		}
	}
	return got
}

// difference describes the means of a metric in two samples.
func (s series) difference(name string, a, b sample) string {
	return fmt.Sprintf("%q is %.4g with %s, but %.4g with %s: %v",
		name, a.metrics[name].Mean(), a.name, b.metrics[name].Mean(), b.name, s.base)
}

// falseAlarmRate bounds the probability that a test with all its comparisons fails by chance, if the means are normal.
const falseAlarmRate = 0.001

// significance returns the level of a single comparison, by Bonferroni's correction.
func significance(t *testing.T, all []series) float64 {
	comparisons := 0
	for _, s := range all {
		n := len(s.alternatives)
		pairs := n * (n - 1) / 2
		comparisons += pairs * len(s.metrics)
	}
	t.Logf("%d comparisons", comparisons)
	return falseAlarmRate / float64(comparisons)
}

// exceeds reports whether the mean of a is above that of b, by a margin that matters and that chance does not explain.
// It applies Welch's two-sided t-test with the degrees of freedom of the smaller sample, which is conservative.
func exceeds(a, b *reliability.Tally, level float64) bool {
	const negligibleShare = 0.02
	excess := a.Mean() - b.Mean()
	if excess <= negligibleShare*a.Mean() {
		return false
	}
	// Between two constant samples, the statistic is infinite and p is 0.
	statistic := excess / math.Hypot(a.StandardError(), b.StandardError())
	degrees := float64(min(a.N(), b.N()) - 1)
	p := mathext.RegIncBeta(degrees/2, 0.5, degrees/(statistic*statistic+degrees))
	return p < level
}
