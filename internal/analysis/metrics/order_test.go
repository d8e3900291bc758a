package metrics

import (
	"maps"
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/meter"
)

// means has each metric's mean at each point. A negative mean stands for a lower bound.
type means map[string][]float64

func (m means) values() Values {
	v := Values{Names: slices.Sorted(maps.Keys(m))}
	v.Points = len(m[v.Names[0]])
	v.Mean = func(point int, name string) (float64, bool) {
		if m[name] == nil {
			return math.NaN(), false
		}
		return math.Abs(m[name][point]), m[name][point] < 0
	}
	v.Changes = func(name string) bool { return slices.Min(m[name]) < slices.Max(m[name]) }
	return v
}

// healthy returns the results of a store at two points, with some of them replaced.
func healthy(replaced means) means {
	m := means{
		meter.AvailabilityName: {1, 1}, meter.ReadsName: {1, 1}, meter.WritesName: {1, 1},
		meter.MedianName: {4, 4}, ReadMedian: {4, 4}, WriteMedian: {4, 4}, meter.OKMedianName: {4, 4},
		meter.TailName: {6, 6}, ReadTail: {6, 6}, WriteTail: {6, 6}, meter.OKTailName: {6, 6},
		meter.MessagesName: {5, 5}, Throughput: {30, 30},
	}
	maps.Copy(m, replaced)
	return m
}

func TestOrder(t *testing.T) {
	const reads, writes, median, tail = meter.ReadsName, meter.WritesName, meter.MedianName, meter.TailName
	store := Question{Facts: Store}
	for name, c := range map[string]struct {
		q       Question
		results means
		room    int
		want    []string
	}{
		"a store has its availability and latency": {store, healthy(nil), 6, []string{reads, writes, median, tail}},
		"reads that are much quicker have their own latency": {
			store, healthy(means{ReadMedian: {4, 2}}), 6, []string{reads, writes, ReadMedian, WriteMedian, ReadTail, WriteTail}},
		"tails alone do not separate reads from writes": {
			store, healthy(means{WriteTail: {6, 60}}), 6, []string{reads, writes, median, tail}},
		"quick failures are left out of the latency": {
			Question{Facts: System}, healthy(means{median: {4, 1}}), 3, []string{meter.AvailabilityName, Throughput, meter.OKMedianName}},
		"timeouts are not, even if another point has quick failures": {
			Question{Facts: System}, healthy(means{median: {-1000, 1}}), 3, []string{meter.AvailabilityName, Throughput, median}},
		"a service has both availabilities only if they differ": {
			Question{Facts: System}, healthy(means{writes: {1, 0.5}}), 1, []string{reads, writes, median}},
		"an outage leads even without a fault": {store, healthy(means{ByTime: {1, 0.9}}), 1, []string{ByTime, reads, writes, median}},
		"its absence does not":                 {store, healthy(means{ByTime: {1, 1}}), 1, []string{reads, writes, median}},
		"what is varied comes first": {
			Question{Facts: Store, Varied: []string{"clients.count"}}, healthy(nil), 3, []string{Throughput, reads, writes, median}},
		"messages never crowd out what clients get": {
			Question{Facts: Store, Varied: []string{"nodes"}}, healthy(means{meter.MessagesName: {5, 9}}), 3,
			[]string{meter.MessagesName, reads, writes, median}},
		"what is named comes before that": {
			Question{Facts: Store, Asked: []string{tail}, Varied: []string{"clients.count"}}, healthy(nil), 3,
			[]string{tail, Throughput, reads, writes, median}},
		"a diagram has its MTTF and MTTR": {
			Question{Facts: HasDiagram, Asked: []string{Nines}}, means{Nines: {3}, ByTime: {0.999}, MTTF: {999}, MTTR: {1}}, 1,
			[]string{Nines, ByTime, MTTF, MTTR}},
		"a protocol chooses its own": {
			Question{Own: []string{"c", "a"}, OnlyOwn: true}, means{"a": {1}, "b": {1}, "c": {1}, "max clock skew": {1}}, 6, []string{"c", "a", "max clock skew"}},
		"even one with a general name": {
			Question{Own: []string{Throughput}, OnlyOwn: true}, means{"a": {1}, Throughput: {1}}, 6, []string{Throughput}},
		"a plot comes before the list of metrics": {
			Question{Asked: []string{"b"}, Listed: []string{"a", "b"}}, means{"a": {1}, "b": {1}}, 6, []string{"b", "a"}},
		"or else all of them lead": {Question{}, means{"a": {1}, "b": {1}, NodesDown: {1}}, 6, []string{"a", "b"}},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, Order(c.q, c.results.values()).First(c.room))
		})
	}
}

func TestComparisonKeepsWhatOnlySomeClientsGot(t *testing.T) {
	v := healthy(means{"terms": {1, 1}, meter.StaleName: {0, 0}}).values()
	v.Partial = []string{meter.WritesName, meter.MedianName, meter.StaleName, "terms"}
	want := []string{meter.ReadsName, meter.WritesName, meter.MedianName, meter.TailName, meter.MessagesName}
	require.Equal(t, want, Order(Question{Facts: Store | Compared}, v).All())
}
