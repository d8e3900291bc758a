package tests

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
)

func runOfStore(t *testing.T, store string, seed uint64, sets ...string) *scenario.Outcome {
	t.Helper()
	o, err := planOfStarter(t, store, seed, sets...).Execute(scenario.Execution{Lean: true})
	require.NoError(t, err, sets)
	return o
}

func lostWritesOf(t *testing.T, o *scenario.Outcome) result.Measure {
	t.Helper()
	i := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return m.Name == declare.WritesLost })
	require.NotEqual(t, -1, i, "the run has no count of lost writes")
	return o.Measures[i]
}

func noteTextsOf(o *scenario.Outcome) string { return strings.Join(o.Summary(nil).Notes, "\n") }

func reportsLoss(o *scenario.Outcome) bool {
	return caveats.Has(o.Summary(nil).ClassifiedNotes, caveats.LostWrites)
}

// discardedPuts bounds the lost writes by the history alone. unread counts the acknowledged puts that no get returned.
// proven counts those of them after which a get returned an earlier put.
func discardedPuts(h check.History) (proven, unread int) {
	puts := map[string]check.Operation{} // by value, which is unique
	gets := map[string][]check.Operation{}
	for _, op := range h {
		switch {
		case op.Outcome != check.OK:
		case op.Op.Kind == check.Put:
			puts[op.Op.Value] = op
		case op.Op.Kind == check.Get:
			gets[op.Op.Key] = append(gets[op.Op.Key], op)
		}
	}
	for value, put := range puts {
		returnsIt := func(get check.Operation) bool { return get.Result.Value == value }
		returnsEarlier := func(get check.Operation) bool {
			got, ok := puts[get.Result.Value]
			return ok && get.Invoke > put.Return && got.Return < put.Invoke
		}
		if slices.ContainsFunc(gets[put.Op.Key], returnsIt) {
			continue
		}
		unread++
		if slices.ContainsFunc(gets[put.Op.Key], returnsEarlier) {
			proven++
		}
	}
	return proven, unread
}

// intersectingQuorums returns random settings of quorum with R + W > N, and no lost messages.
func intersectingQuorums(r *rand.Rand) []string {
	pick := func(values ...string) string { return values[r.IntN(len(values))] }
	replicas := 2 + r.IntN(4)
	read := 1 + r.IntN(replicas)
	write := replicas - r.IntN(read)
	return []string{
		fmt.Sprint("duration=", tier.Size(3, 10, 20), "s"),
		fmt.Sprint("nodes=", replicas+r.IntN(2)),
		fmt.Sprint("params.replicas=", replicas),
		fmt.Sprint("params.read=", read),
		fmt.Sprint("params.write=", write),
		fmt.Sprint("clients.count=", 2+r.IntN(5)),
		"clients.workload.keys.count=" + pick("1", "3", "10"),
		"clients.sticky=" + pick("true", "false"),
		"params.versions=" + pick("wall", "wall", "hybrid"),
		"params.repair=" + pick("true", "false"),
		"params.narrow=" + pick("true", "false"),
		"network.latency=" + pick("1ms", "500us..5ms", "2ms..40ms"),
	}
}

func TestDiscardedWritesRelations(t *testing.T) {
	allProven := 0
	for i := range tier.Size(3, 10, 50) {
		seed := uint64(1 + tier.Offset() + i)
		r := rand.New(rand.NewPCG(seed, 0))
		perfect := intersectingQuorums(r)
		skewed := append(slices.Clip(perfect), fmt.Sprintf("clocks.offset=-%[1]dms..%[1]dms", 20+r.IntN(1000)))

		o := runOfStore(t, "quorum", seed, skewed...)
		lost := int(lostWritesOf(t, o).Value)
		proven, unread := discardedPuts(o.History)
		require.GreaterOrEqual(t, lost, proven, "seed %d, %q", seed, skewed)
		require.LessOrEqual(t, lost, unread, "every read quorum has the earlier write; seed %d, %q", seed, skewed)
		require.Equal(t, lost > 0, reportsLoss(o), "seed %d, %q", seed, skewed)
		allProven += proven

		o = runOfStore(t, "quorum", seed, perfect...)
		require.Zero(t, lostWritesOf(t, o).Value, "seed %d, %q", seed, perfect)
		require.False(t, reportsLoss(o), "seed %d, %q", seed, perfect)
	}
	require.Positive(t, allProven, "no history showed a lost write")
}

const slowClockOfNode2 = "faults[]={kind: wall-step, node: 2, by: -2s, at: 0s}"

func TestDiscardedWritesCountAlthoughTheirKeysAreWrittenAgain(t *testing.T) {
	duration := fmt.Sprint("duration=", long.Size(5, 60), "s")
	for _, also := range []string{"faults[]={kind: crash, node: 0, at: 2s, for: 1s}", "network.loss=10%", "network.duplicate=10%", "network.loss=0%"} {
		o := runOfStore(t, "cassandra", 1, duration, slowClockOfNode2, also)
		proven, _ := discardedPuts(o.History)
		require.Positive(t, proven, also)
		require.GreaterOrEqual(t, lostWritesOf(t, o).Value, float64(proven), also)
	}
}

// Each request is written as "time server operation value". The clock of n2 is 2 s behind.
func TestWhichWritesAreDiscarded(t *testing.T) {
	for _, c := range []struct {
		name     string
		requests string
		sets     []string
		want     float64
	}{
		{"each of a series", "3s 0 put A, 3100ms 2 put B, 3200ms 2 put C, 4s 0 put D", nil, 2},
		{"later than the skew", "3s 0 put A, 5100ms 2 put B", nil, 0},
		{"concurrent", "3s 0 put A, 3001ms 2 put B", nil, 0},
		{"hybrid clocks", "3s 0 put A, 4s 2 put B", []string{"params.versions=hybrid"}, 0},
		{"in the warm-up", "3s 0 put A, 3100ms 2 put B, 4500ms 2 put C", []string{"warm-up=4s"}, 1},
		{"across a restart", "3s 0 put A, 4s 2 put B", []string{"faults[]={kind: crash, nodes: [0, 1, 2], at: 3500ms, for: 100ms}"}, 1},
		{"not acknowledged", "3s 0 put A, 4s 2 put B", []string{"faults[]={kind: crash, nodes: [0, 1], at: 3500ms, for: 3s}"}, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			var requests []string
			for request := range strings.SplitSeq(c.requests, ", ") {
				words := strings.Fields(request)
				requests = append(requests, fmt.Sprintf("{at: %s, to: %s, operation: %s, key: x, value: %s}", words[0], words[1], words[2], words[3]))
			}
			clients := "clients={count: 1, timeout: 1s, workload: {loop: none}, requests: [" + strings.Join(requests, ", ") + "]}"
			o := runOfStore(t, "quorum", 1, append([]string{"duration=8s", "network.latency=1ms", clients, slowClockOfNode2}, c.sets...)...)
			require.Equal(t, c.want, lostWritesOf(t, o).Value)
			require.Equal(t, c.want > 0, reportsLoss(o), noteTextsOf(o))
		})
	}
}

func TestDeleteIsLostOnlyToAValue(t *testing.T) {
	o := runOfStore(t, "quorum", 1, "duration=5s", slowClockOfNode2, "clients.workload.mix={get: 1, put: 0, delete: 1}")
	require.Zero(t, lostWritesOf(t, o).Value)

	o = runOfStore(t, "quorum", 1, "duration=5s", slowClockOfNode2, "clients.workload.mix={get: 1, put: 1, delete: 1}")
	proven, _ := discardedPuts(o.History)
	require.Greater(t, lostWritesOf(t, o).Value, float64(proven))
}

// A paused coordinator stamps a write long after its client has repeated it elsewhere.
func TestLateCopyOfAWriteDiscardsANewerOne(t *testing.T) {
	sets := []string{"duration=5s", "faults[]={kind: pause, node: 0, at: 1s, for: 2s}", "clients.workload.keys.count=1",
		"clients.workload.mix={get: 0, put: 1}", "clients.timeout=100ms"}
	o := runOfStore(t, "quorum", 1, append(sets, "clients.repeat=true")...)
	require.Equal(t, 1.0, lostWritesOf(t, o).Value, "only the key's latest write is lost")

	// A write whose outcome is unknown may take effect at any time.
	o = runOfStore(t, "quorum", 1, append(sets, "clients.repeat=false")...)
	require.Zero(t, lostWritesOf(t, o).Value)
}

func TestFaultsDiscardNoWritesWithPerfectClocks(t *testing.T) {
	duration := fmt.Sprint("duration=", long.Size(6, 60), "s")
	for _, sets := range [][]string{
		{"faults[]={kind: crash, node: 0, at: 1s}"},
		{"faults[]={kind: crash, nodes: [0, 1, 2], at: 1s, for: 1s}", "disk.latency=10ms"},
		{"faults[]={kind: pause, node: 0, at: 1s, for: 2s}"},
		{"network.loss=20%", "clients.workload.mix.delete=1"},
		{"faults[]={partition: 0, at: 1s, for: 2s}", "params.read=1", "params.write=1"},
	} {
		o := runOfStore(t, "quorum", 1, append(sets, duration, "clients.repeat=false")...)
		require.Zero(t, lostWritesOf(t, o).Value, sets)
		require.False(t, reportsLoss(o), sets)
	}
}

func TestLossThatCannotBeCountedSaysSo(t *testing.T) {
	const lostDisks = "faults[]={kind: disk-lost, nodes: [0, 1, 2], at: 1s, for: 0s}"
	o := runOfStore(t, "quorum", 1, "duration=5s", lostDisks)
	require.True(t, math.IsNaN(lostWritesOf(t, o).Value))
	require.Contains(t, noteTextsOf(o), "lost writes are not counted")

	o = runOfStore(t, "quorum", 1, "duration=5s", lostDisks, slowClockOfNode2)
	require.True(t, lostWritesOf(t, o).Above)

	for store, set := range map[string]string{"quorum": "params.versions=vector", "abd": "params.write-back=false"} {
		require.Contains(t, noteTextsOf(runOfStore(t, store, 1, "duration=1s", set)), "lost writes are not counted", store)
		require.NotContains(t, noteTextsOf(runOfStore(t, store, 1, "duration=1s")), "not counted", store)
	}
}

// The disks keep nothing from 2 s on, so every write that was invoked after that and acknowledged is lost.
func TestViolationSaysHowManyWritesWereLost(t *testing.T) {
	const crash = "faults[]={kind: crash, nodes: [0, 1, 2], at: 4s, for: 1s}"
	for _, store := range []string{"raft", "etcdraft"} {
		if !slices.ContainsFunc(relationCatalog().Protocols(), func(p declare.Protocol) bool { return p.Name == store }) {
			continue
		}
		for _, mix := range []string{"{get: 1, put: 1}", "{put: 1, append: 2, cas: 2}"} {
			sets := []string{"duration=8s", "clients.workload.mix=" + mix, crash}
			o := runOfStore(t, store, 1, append(sets, "faults[]={kind: lose-writes, nodes: [0, 1, 2], p: 1, at: 2s}")...)
			require.Equal(t, sim.Violation, o.Verdict())
			want := 0
			for _, op := range o.History {
				changes := op.Op.Kind.Writes() && (op.Op.Kind != check.CompareAndSwap || op.Result.Swapped)
				if changes && op.Outcome == check.OK && op.Invoke > sim.Time(2e9) {
					want++
				}
			}
			require.Contains(t, noteTextsOf(o), fmt.Sprintf("at least %d writes; the run stopped before any client could notice", want), store, mix)

			// The third server has every write, whether or not it has restarted when the run stops.
			for _, nodes := range []string{"[0, 1]", "[1, 2]"} {
				o = runOfStore(t, store, 1, append(sets, "faults[]={kind: lose-writes, nodes: "+nodes+", p: 1, at: 2s}")...)
				require.Equal(t, sim.Violation, o.Verdict())
				require.False(t, reportsLoss(o), noteTextsOf(o))
			}
		}
	}
}

func TestBugThatNeedsASlowDiskWarnsOfAnInstantOne(t *testing.T) {
	const warning = "cannot show with an instant disk"
	const crash = "faults[]={kind: crash, nodes: [0, 1, 2], at: 1s, for: 500ms}"
	notes := func(sets ...string) string {
		return noteTextsOf(runOfStore(t, "raft", 1, append(sets, "duration=2s", crash)...))
	}
	require.Contains(t, notes("params.bug=ack-before-durable"), warning)
	require.Contains(t, notes("params.bug=ack-before-durable", "disk.latency=0s"), warning)
	require.NotContains(t, notes("params.bug=vote-before-durable", "disk.latency=1ms"), warning)
	require.NotContains(t, notes("params.bug=vote-before-durable", "faults[]={kind: crash, node: 0, effect: 1, at: 500ms, for: 100ms}"), warning)
	require.NotContains(t, notes("params.bug=vote-not-persisted"), warning)

	long.Only(t, "it runs every such bug under frequent crashes")
	for _, p := range relationCatalog().Protocols() {
		for _, bug := range p.Bugs {
			if !bug.NeedsSlowDisk {
				continue
			}
			sets := []string{"duration=10s", "params.bug=" + bug.Name, "faults[]={kind: crash, up: exponential(mean=1s), down: 50ms}"}
			require.Contains(t, noteTextsOf(runOfStore(t, p.Name, 1, sets...)), warning, "%s, %s", p.Name, bug.Name)
		}
	}
}
