package tests

import (
	"math/big"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/protocols/clocks"
	"lightcone/protocols/traffic"
	"lightcone/sim"
)

// stampedEvents is an observer of the protocol clocks that computes happened-before as a transitive closure.
type stampedEvents struct {
	events      []stampedEvent
	incarnation [8]int
	sends       map[uint64]stampedEvent // by record
	received    [8]*stampedEvent        // the send of the message that a node is handling
}

type stampedEvent struct {
	clocks.Stamp
	node        sim.NodeID
	incarnation int
	at          sim.Time
	past        *big.Int // has a bit for each event that happened before this one
}

func (s *stampedEvents) Observe(e *sim.Event) {
	switch e.Kind {
	case sim.Init:
		s.incarnation[e.Node]++
	case sim.Send:
		if m, ok := e.Value.(traffic.Message[clocks.Stamp]); ok {
			s.sends[e.ID] = stampedEvent{Stamp: m.Stamp, node: e.From, incarnation: s.incarnation[e.From]}
		}
	case sim.Deliver:
		if send, ok := s.sends[e.Link]; ok {
			s.received[e.Node] = &send
		}
	case sim.Note:
		if stamp, ok := e.Value.(clocks.Stamp); ok {
			s.add(e, stamp)
		}
	}
}

func (s *stampedEvents) add(e *sim.Event, stamp clocks.Stamp) {
	past := new(big.Int)
	send := s.received[e.Node]
	for i, a := range s.events {
		isSend := send != nil && a.node == send.node && a.incarnation == send.incarnation && reflect.DeepEqual(a.Stamp, send.Stamp)
		if a.node == e.Node || isSend {
			past.Or(past, a.past)
			past.SetBit(past, i, 1)
		}
	}
	s.received[e.Node] = nil
	s.events = append(s.events, stampedEvent{Stamp: stamp, node: e.Node, incarnation: s.incarnation[e.Node], at: e.Time, past: past})
}

// count returns the number of concurrent pairs from a time on, and how many of them each clock orders.
func (s *stampedEvents) count(from sim.Time) (concurrent float64, ordered map[string]float64) {
	ordered = map[string]float64{}
	for j, b := range s.events {
		for i, a := range s.events[:j] {
			if a.at < from || b.past.Bit(i) == 1 {
				continue
			}
			concurrent++
			for clock, differ := range map[string]bool{
				"lamport": a.Lamport.Time != b.Lamport.Time,
				"vector":  a.Vector.Before(b.Vector) || b.Vector.Before(a.Vector),
				"hybrid":  a.HLC != b.HLC,
				"wall":    a.Wall != b.Wall,
			} {
				if differ {
					ordered[clock]++
				}
			}
		}
	}
	return concurrent, ordered
}

func TestConcurrentPairsMatchBruteForce(t *testing.T) {
	const head = "nodes: 4\nduration: 1s\n"
	const lan = "network: {latency: 'uniform(1ms, 40ms)'}\n"
	const crash = "faults: [{kind: crash, node: 1, at: 300ms, for: 20ms}]\n"
	for name, text := range map[string]string{
		"plain":          lan,
		"unreliable":     "network: {latency: 'uniform(1ms, 40ms)', loss: 0.2, duplicate: 0.3}\n",
		"volatile clock": lan + crash + "params: {durable: false}\n",
		"slow disk":      lan + crash + "params: {durable: true}\ndisk: {latency: 30ms}\n",
		"slow processor": lan + "processor: {receive: 3ms, send: 3ms}\n",
		"synchronized":   lan + "clocks: {offset: 'uniform(-50ms, 50ms)', sync: {method: ntp, every: 100ms}}\n",
		"warm-up":        lan + "warm-up: 400ms\nparams: {durable: true}\ndisk: {latency: 30ms}\n",
	} {
		t.Run(name, func(t *testing.T) {
			p := planInline(t, "protocol: clocks\n"+head+text)
			seen := &stampedEvents{sends: map[uint64]stampedEvent{}}
			p.Config.Observers = append(slices.Clip(p.Config.Observers), seen)
			o, err := p.Execute(scenario.Execution{})
			require.NoError(t, err)

			concurrent, ordered := seen.count(sim.Time(p.Scenario.WarmUp))
			require.Positive(t, concurrent)
			require.Equal(t, concurrent, metricByRef(t, o, "concurrent_pairs").Value)
			for _, clock := range []string{"lamport", "vector", "hybrid", "wall"} {
				m := metricByRef(t, o, "concurrent_pairs_"+clock+"_clocks_order")
				require.Equal(t, []float64{ordered[clock], concurrent}, []float64{m.Part, m.Whole}, clock)
			}
			// The traffic does not depend on the clock, so each protocol has the same events.
			for protocol, clock := range map[string]string{"lamport": "lamport", "vector": "vector", "hlc": "hybrid"} {
				m := metricByRef(t, executeInline(t, "protocol: "+protocol+"\n"+head+text), "concurrent_pairs_clock_orders")
				require.Equal(t, []float64{ordered[clock], concurrent}, []float64{m.Part, m.Whole}, protocol)
			}
		})
	}
}

// The execution is the first of docs/howto/write-exercises.md#exercises. Of its 8 concurrent pairs, a||g and b||d have equal Lamport times.
func TestConcurrentPairsOfAGivenExecution(t *testing.T) {
	const execution = `
nodes: 3
params: {execution: {events: [a b c, d e f, g h i], messages: [g -> d, a -> e, f -> h, i -> c]}}`
	for protocol, share := range map[string]float64{"lamport": 6. / 8, "vector": 0} {
		o := executeInline(t, "protocol: "+protocol+execution)
		require.Equal(t, "concurrent pairs", o.Measures[0].Name)
		require.Equal(t, 8., o.Measures[0].Value)
		require.Equal(t, share, o.Measures[1].Value, protocol)
	}
}

func TestConcurrentPairsSayWhenTheyAreTruncated(t *testing.T) {
	m := metricByRef(t, executeInline(t, "protocol: lamport\nnodes: 2\nduration: 100s\nparams: {local-share: 1}"), "concurrent_pairs")
	require.True(t, m.Above)
	require.Contains(t, m.Note, "only the first")
}
