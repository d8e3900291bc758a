package tests

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/sweep"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

func starterWith(t *testing.T, protocol string, sets ...string) *scenario.Scenario {
	t.Helper()
	s, _, err := experiments.Catalog().StartersFirst().Open(protocol, sets...)
	require.NoError(t, err)
	return s
}

func TestPresetsFollowLaterOverrides(t *testing.T) {
	gstOf := func(sets ...string) time.Duration {
		return scenario.Drawn(starterWith(t, "raft", sets...).Network.Timing.GST, 0, 0)
	}
	require.Equal(t, time.Second*2, gstOf("network=partial", "network.loss=1%", "duration=6s"))
	require.Equal(t, time.Second*20, gstOf("network=partial", "duration=1h"))
	require.Equal(t, time.Second*20, gstOf("network=partial", "warm-up=30s"))
	require.Equal(t, time.Second*80, gstOf("network=partial", "params.election-timeout=10s"), "the clients start at 60s")
	require.Equal(t, time.Second*20, gstOf("network=partial(gst=20s)", "duration=30s"))
	require.Equal(t, time.Second*20, gstOf("network=partial", "network.timing.gst=20s", "duration=30s"))

	for _, network := range []string{"network=sync", "network=partial", "network=async"} {
		require.False(t, starterWith(t, "raft", network).Network.FIFO)
		require.True(t, starterWith(t, "raft", network, "network.loss=1%", "protocol=chain-replication").Network.FIFO)
		require.False(t, starterWith(t, "chain-replication", network, "network.fifo=false").Network.FIFO)
		require.False(t, starterWith(t, "chain-replication", network, "network.loss=1%", "defaults=0.9.0").Network.FIFO)
		for _, store := range []string{"raft", "quorum", "abd"} {
			require.EqualValues(t, time.Second, starterWith(t, store, network).Clients.Deadline)
		}
	}
	require.EqualValues(t, time.Minute, starterWith(t, "abd", "network=async", "clients.deadline=1m").Clients.Timeout)
	require.Nil(t, starterWith(t, "raft", "network=partial", "network.timing.gst=null").Network.Timing.Starved)
}

func TestPartialIsAsyncUntilGST(t *testing.T) {
	const source = "{protocol: raft, nodes: 3, clients: 3, duration: 3s}"
	partial := notedRun(t, source, "network=partial(gst=1h)", "network.loss=5%")
	async := notedRun(t, source, "network=async", "network.loss=5%")
	require.Equal(t, async.Result.Digest, partial.Result.Digest)
}

func TestEarlyLossWorksWithTheAdversary(t *testing.T) {
	const messages = 1000
	p, err := starterWith(t, "raft", "network=partial", "network.loss=50%", "network.timing.early-loss=true").Plan(1)
	require.NoError(t, err)
	r := sim.NewRand(1)
	send := func(from time.Duration) (lost, stalled int) {
		for i := range time.Duration(messages) {
			packet := sim.Packet{From: 0, To: 1, Now: sim.Time(from + i*10*time.Millisecond)}
			switch c := p.Config.Network.Route(nil, &packet, &r)[0]; {
			case c.Cause != sim.Delivered:
				lost++
			case c.Delay > 10*time.Millisecond:
				stalled++
			}
		}
		return lost, stalled
	}
	lost, stalled := send(0)
	require.InDelta(t, messages/2, lost, 64) // four standard deviations
	require.Positive(t, stalled)
	lost, stalled = send(20 * time.Second)
	require.Zero(t, lost+stalled)
}

func TestStartAndDurationFollowTheTimers(t *testing.T) {
	for line, want := range map[string]string{
		"raft":                                                           "1s 1m0s",
		"raft network=wan":                                               "5s 1m0s",
		"raft params.election-timeout=1s":                                "6s 1m0s",
		"raft params.election-timeout=1m":                                "6m0s 24m0s",
		"raft params.election-timeout=1m duration=1m":                    "30s 1m0s",
		"raft params.election-timeout=1m defaults=0.9.0":                 "1s 1m0s",
		"raft params.election-timeout=1s network=partial(gst=5s)":        "2.5s 1m0s",
		`raft params.election-timeout=1s faults=[{"crash":0,"at":"5s"}]`: "2.5s 1m0s",
		`raft params.election-timeout=1s faults=[{"crash":0,"at":"0s"}]`: "6s 1m0s",
		"primary-backup params.timeout=1m":                               "1s 12m0s",
		"primary-backup params.lease=59s":                                "1s 12m0s",
		"primary-backup params.timeout=1h":                               "1s 1m0s",
		"chain-replication params.beat=40s":                              "1s 12m0s",
		"quorum params.timeout=1m":                                       "1s 1m0s",
	} {
		words := strings.Fields(line)
		s := starterWith(t, words[0], words[1:]...)
		require.Equal(t, want, fmt.Sprint(time.Duration(s.Clients.Start), time.Duration(s.Duration)), line)
	}
}

func TestEveryPointHasTheStartAndDurationOfTheSlowest(t *testing.T) {
	w, err := sweep.New(experiments.Catalog(), "raft", sweep.Options{Vary: []string{"params.election-timeout=150ms,10s"}})
	require.NoError(t, err)
	for i := range 2 {
		at, err := w.Scenario.At(w.Point(i))
		require.NoError(t, err)
		saved, err := experiments.Catalog().ReadResolved(at.Name, at.Source(), nil, at.SavedSet(), at.Resolved(at.SavedSet()))
		require.NoError(t, err)
		for _, s := range []*scenario.Scenario{at, saved} {
			require.EqualValues(t, 3*20*time.Second, s.Clients.Start)
			require.EqualValues(t, 12*20*time.Second, s.Duration)
		}
	}
}

func TestDefaultKeysCoverTheRingEvenly(t *testing.T) {
	const source = "{protocol: quorum, duration: 1s, clients: {count: 1, start: 0s, rate: 200/s}}"
	keysOf := func(sets ...string) (keys []string) {
		for _, op := range notedRun(t, source, sets...).History {
			keys = append(keys, op.Op.Key)
		}
		slices.Sort(keys)
		return slices.Compact(keys)
	}
	for servers, each := range map[int]int{4: 3, 5: 2, 12: 1} {
		ring := quorum.Config{Servers: servers, Quorums: quorum.Threshold{N: 3, R: 2, W: 2}}
		owned := make([]int, servers)
		for _, key := range keysOf(fmt.Sprint("nodes=", servers)) {
			owned[ring.Replicas(key)[0]]++
		}
		require.Equal(t, slices.Repeat([]int{each}, servers), owned)
	}
	require.Equal(t, []string{"k0", "k1", "k2"}, keysOf("nodes=5", "clients.workload.keys.count=3"))

	const largestRing = 63
	setup := scenario.SetupLines(starterWith(t, "quorum", fmt.Sprint("nodes=", largestRing)).Setup())
	require.Contains(t, setup[0], fmt.Sprint(largestRing, " keys"))
}
