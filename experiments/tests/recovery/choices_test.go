package recovery

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

// TestStarterChoicesMoveNoMean varies what a user leaves to the defaults, or picks without a reason.
func TestStarterChoicesMoveNoMean(t *testing.T) {
	long.Only(t, "it compares means over many seeds")
	all := detectorPhases(t)
	for _, c := range clusters(t) {
		all = append(all, c.timeChoices()...)
		all = append(all, c.nodeChoices()...)
		if tier.IsFull() {
			all = append(all, c.workloadChoices()...)
		}
	}
	level := significance(t, all)
	for _, s := range all {
		t.Run(s.base.protocol+"/"+s.name, func(t *testing.T) { s.checkEqual(t, level) })
	}
}

func (s series) checkEqual(t *testing.T, level float64) {
	samples := s.samples(t)
	for _, a := range samples {
		require.False(t, a.endedEarly, "a run ended early with %s: %v", a.name, s.base)
	}
	for _, name := range s.metrics {
		for _, a := range samples {
			for _, b := range samples {
				if !exceeds(a.metrics[name], b.metrics[name], level) {
					continue
				}
				if effect := s.realEffect(name); effect != "" {
					t.Logf("exception (%s): %s", effect, s.difference(name, a, b))
					continue
				}
				t.Error(s.difference(name, a, b))
			}
		}
	}
}

// realEffect returns why the protocol itself makes a metric depend on the choice, or "" if it does not.
func (s series) realEffect(metric string) string {
	variesClients := s.name == "clients"
	variesKeys := strings.HasPrefix(s.name, "keys")
	switch {
	case s.base.protocol == "overload" && variesClients:
		return "each client adds load, and the retries after a crash overload a busy server"
	case s.base.protocol == "abd" && metric == meter.MedianName && (variesKeys || variesClients):
		// More keys, or fewer clients, leave keys unwritten for longer.
		return "a read of a key that was never written has nothing to write back, so it takes one phase"
	}
	return ""
}

// crashPhases returns crashes at, just after and well after a multiple of every default timer period.
func crashPhases(keys string) (sets []string) {
	for _, at := range []string{"2s", "2.005s", "2.03s"} {
		sets = append(sets, fmt.Sprintf("faults=[{%s, at: %s}]", keys, at))
	}
	return sets
}

// timeChoices varies the time of a crash, directly and through the duration.
func (c cluster) timeChoices() []series {
	phase := series{
		name:         "phase",
		base:         c.with("duration=4s"),
		alternatives: crashPhases("crash: " + c.target + ", for: 1.5s"),
		metrics:      []string{result.LongestName},
		seeds:        tier.Size(0, 10, 100),
	}
	if len(c.replicas) == 1 {
		return []series{phase} // a single server has no failover
	}
	duration := series{
		name:         "duration",
		base:         c.with("faults=[{crash: " + c.target + "}]"),
		alternatives: []string{"duration=6s", "duration=10s"},
		metrics:      []string{result.LongestName, meter.MedianName},
		seeds:        choiceSeeds(),
	}
	return []series{phase, duration}
}

func choiceSeeds() int { return tier.Size(0, 10, 40) }

func choiceMetrics() []string {
	return []string{meter.WritesName, meter.MedianName, result.LongestName}
}

// nodeChoices varies which of several equal nodes a fault hits.
func (c cluster) nodeChoices() []series {
	if !c.hasEqualNodes {
		return nil
	}
	one := series{
		name:    "node",
		base:    c.with("duration=6s"),
		metrics: choiceMetrics(),
		seeds:   choiceSeeds(),
	}
	for _, node := range c.replicas {
		one.alternatives = append(one.alternatives, "faults=[{partition: "+node+"}]")
	}
	two := series{
		name:    "neighbors",
		base:    c.ring(),
		metrics: choiceMetrics(),
		seeds:   choiceSeeds(),
	}
	for node := range ringSize {
		two.alternatives = append(two.alternatives, crashOfNeighbors(node))
	}
	return []series{one, two}
}

// ringSize is more than the default number of clients, and more than the default number of copies of a key.
const ringSize = 5

func (c cluster) ring() variant {
	return variant{protocol: c.protocol}.with(fmt.Sprint("nodes=", ringSize), "duration=4s")
}

func crashOfNeighbors(first int) string {
	return fmt.Sprintf("faults=[{crash: [%d, %d], at: 0s}]", first, (first+1)%ringSize)
}

// workloadChoices varies the numbers of keys and of clients.
func (c cluster) workloadChoices() []series {
	crash := "crash: " + c.target + ", at: 2s"
	if len(c.replicas) == 1 {
		crash += ", for: 1s"
	}
	keyCount := series{
		name:         "keys",
		base:         c.with("duration=6s", "faults=[{"+crash+"}]"),
		alternatives: []string{"", "clients.workload.keys.count=1000"},
		metrics:      choiceMetrics(),
		seeds:        choiceSeeds(),
	}
	clientCount := keyCount
	clientCount.name = "clients"
	clientCount.alternatives = []string{"", "clients=1", "clients=4"}
	if !c.hasEqualNodes {
		return []series{keyCount, clientCount}
	}
	onRing := keyCount
	onRing.name = "keys on a ring"
	onRing.base = c.ring().with(crashOfNeighbors(0))
	return []series{keyCount, clientCount, onRing}
}

// detectorPhases varies the time of a crash for each algorithm of the failure detector.
func detectorPhases(t *testing.T) (all []series) {
	detector := variant{protocol: "detector"}
	for _, algorithm := range detector.algorithms(t) {
		base := detector.with("duration=6s", "params.algorithm="+algorithm)
		if algorithm == "swim" {
			base = base.with("params.timeout=30ms") // a probe and its indirect probes must fit into one period
		}
		all = append(all, series{
			name:         "phase of " + algorithm,
			base:         base,
			alternatives: crashPhases("crash: 0"),
			metrics:      []string{"detection time"},
			seeds:        tier.Size(0, 10, 200),
		})
	}
	return all
}

// algorithms returns the values that the protocol's schema allows for params.algorithm.
func (v variant) algorithms(t *testing.T) (names []string) {
	params := v.open(t).Declaration().Params()
	field, _ := reflect.TypeOf(params).Elem().FieldByName("Algorithm")
	for option := range strings.SplitSeq(field.Tag.Get("jsonschema"), ",") {
		if name, ok := strings.CutPrefix(option, "enum="); ok {
			names = append(names, name)
		}
	}
	require.NotEmpty(t, names)
	return names
}
