package tests

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/outage"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// storeRun is availabilityRun for a built-in store.
func storeRun(t *testing.T, store string, seed uint64, sets ...string) *scenario.Outcome {
	t.Helper()
	return availabilityRun(t, experiments.Catalog(), store, seed, sets...)
}

// threeSiteRun runs a store with a server in each of the sites a, b and c.
func threeSiteRun(t *testing.T, store string, seed uint64, sets ...string) *scenario.Outcome {
	t.Helper()
	sites := "sites={a: 1, b: 1, c: 1}"
	if store == "primary-backup" {
		sites = "sites={a: 1, b: 1, c: witness}"
	}
	return storeRun(t, store, seed, append([]string{sites, "rtt=2ms"}, sets...)...)
}

func joinedNotes(o *scenario.Outcome) string { return strings.Join(o.Notes(), "\n") }

func hasDeadWarning(o *scenario.Outcome) bool {
	return slices.ContainsFunc(o.ClassifiedKinds(), func(n caveats.Note) bool { return n.Class == caveats.Dead })
}

func clientsIn(o *scenario.Outcome, sites ...string) func(int) bool {
	places := o.Plan.Scenario.Layout()
	return func(client int) bool { return slices.Contains(sites, places.SiteOf(client)) }
}

// longestSilence returns the seconds of the longest time in which some clients had no success. nil selects all clients.
func longestSilence(o *scenario.Outcome, includes func(int) bool) (longest float64) {
	times := []sim.Time{o.History[0].Invoke, o.Result.Now}
	for _, op := range o.History {
		if op.Outcome == check.OK && (includes == nil || includes(op.Client)) {
			times = append(times, op.Return)
		}
	}
	slices.Sort(times)
	for i := 1; i < len(times); i++ {
		longest = max(longest, times[i].Sub(times[i-1]).Seconds())
	}
	return longest
}

func TestGapsEndAtTheSelectedSuccesses(t *testing.T) {
	h := check.History{
		{Invoke: 1, Return: 6, Outcome: check.OK},
		{Invoke: 2, Return: 4, Outcome: check.OK},
		{Invoke: 5, Return: 7, Outcome: check.OK, Client: 1},
		{Invoke: 8, Return: 9, Outcome: check.Failed},
	}
	want := []outage.Silence{
		{Span: measure.Span{From: 0, To: 4}, FirstRequest: 1},
		{Span: measure.Span{From: 4, To: 6}, FirstRequest: sim.Never},
		{Span: measure.Span{From: 6, To: 10}, FirstRequest: 8},
	}
	require.Equal(t, want, outage.Silences(h, measure.Span{To: 10}, func(op *check.Operation) bool { return op.Client == 0 }))
}

func TestHeavyLossFromAFaultIsAnOutage(t *testing.T) {
	for _, store := range []string{"quorum", "abd", "raft"}[:long.Size(1, 3)] {
		o := storeRun(t, store, 1, "faults=[{kind: disturb, from: [0, 1, 2], loss: 0.95, at: 2s, for: 10s}]")
		require.InDelta(t, 10, o.Served.Down().Seconds(), 1, store)
		if store != "raft" { // it loses its leader, and so declares the outage
			require.Contains(t, joinedNotes(o), "the service stalled (message loss)")
		}
	}
}

func TestHeavyLossAtOneReplicaIsNoOutage(t *testing.T) {
	long.Only(t, "it takes many seeds")
	for _, store := range []string{"quorum", "abd"} {
		for seed := range uint64(20) {
			o := storeRun(t, store, seed, "faults=[{kind: disturb, from: [2], loss: 0.95, at: 2s, for: 10s}]")
			require.Zero(t, o.Served.Down(), "%s, seed %d", store, seed)
		}
	}
}

func TestLeaderThatServesNobodyEndsNoOutage(t *testing.T) {
	long.Only(t, "the runs have a hundred elections")
	for _, store := range []string{"raft", "primary-backup"} {
		o := storeRun(t, store, 1, "defaults=0.9.0", "network=partial", "duration=30s")
		require.Len(t, o.Served.Outages, 1, store)
		require.InDelta(t, 19, o.Served.Down().Seconds(), 0.2, "from the clients' start until gst")
	}
	o := storeRun(t, "raft", 5, "network=async", "duration=30s")
	require.InDelta(t, longestSilence(o, nil), o.Served.Intervals().Longest().Duration.Seconds(), 1)
}

func TestRecoveryBetweenTwoOutagesCounts(t *testing.T) {
	const twice = "faults=[{crash: 0, at: 2s, for: 2s}, {crash: 0, at: 4500ms, for: 2s}]"
	for name, clients := range map[string]string{
		"served":  "clients.rate=10/s",
		"idle":    "clients.rate=0.01/s",
		"waiting": "clients={count: 8, timeout: 5s, workload: {think: 100ms}}",
	} {
		o := storeRun(t, "kv", 1, twice, clients, "duration=8s")
		require.Len(t, o.Served.Outages, 2, name)
	}
}

func TestSiteThatGetsNothingIsNamed(t *testing.T) {
	run := func(fault string) *scenario.Outcome {
		return threeSiteRun(t, "raft", 1, "leader=a", "params.pre-vote=true", "duration=8s", "faults[]="+fault)
	}
	o := run("{partition: [[a], [b]], at: 3s}")
	require.Regexp(t, `the clients in b get nothing at the end, from 3\S* on; they cannot reach the leader n0 in a`, joinedNotes(o))
	require.True(t, hasDeadWarning(o))
	require.Len(t, o.Outages().Unserved, 1)
	require.InDelta(t, 5, o.Outages().DownFor(clientsIn(o, "b"), o.Served.Span).Seconds(), 0.5)
	require.Zero(t, o.Outages().DownFor(clientsIn(o, "a", "c"), o.Served.Span))

	long.Only(t, "one run covers the rule")
	for fault, note := range map[string]string{
		"{partition: b, at: 3s}":                   "they reach no server in another site",
		"{partition: [[a], [b]], at: 3s, for: 3s}": "the clients in b got nothing for a while",
	} {
		o := run(fault)
		require.Contains(t, joinedNotes(o), note)
		require.NotContains(t, joinedNotes(o), "forwards")
		require.False(t, hasDeadWarning(o), fault)
	}
}

func TestCutOffPrimaryHidesNoOutageOfTheOtherSites(t *testing.T) {
	long.Only(t, "it takes several seeds")
	const params = "params={replication: async, lag: 100ms, reads: local, lease: 30s, timeout: 30s, ping: 10s}"
	for seed := range uint64(10) {
		o := threeSiteRun(t, "primary-backup", seed, params, "clients.rate=3/s", "duration=6m", "faults[]={partition: a, at: 275s}")
		inB := clientsIn(o, "b")
		down := o.Outages().DownFor(inB, measure.Span{From: sim.Time(275 * time.Second), To: o.Result.Now})
		require.Greater(t, down, 17*time.Second, "the timeout, less one ping and the wait for the first request")
		require.LessOrEqual(t, down.Seconds(), longestSilence(o, inB)+1)
		require.Zero(t, o.Served.Term(measure.Stall), "one side is always served, even while it is idle")
		require.Equal(t, "b", o.Plan.Scenario.Layout().SiteOf(int(o.Outages().End.Leader)))
	}
}

func TestStallOnEverySideOfAPartitionIsAnOutage(t *testing.T) {
	long.Only(t, "other tests cover stalls")
	o := availabilityRun(t, undeclaredCatalog(t), "mine", 1, "sites={a: 2, b: 2}", "rtt=2ms", "faults[]={partition: a, at: 3s, for: 6s}")
	require.InDelta(t, 6, o.Served.Down().Seconds(), 1, "neither side has a majority")
}

func TestServedSitesHaveOnlyTheOutagesOfTheService(t *testing.T) {
	long.Only(t, "it takes many seeds")
	for _, store := range []string{"raft", "primary-backup", "quorum", "abd"} {
		for _, sets := range [][]string{
			{"network.loss=5%"},
			{"network.loss=5%", "clients.rate=3/s", "duration=1m"},
			{"faults[]={kind: disturb, loss: 10%, at: 3s}"},
			{"faults[]={crash: 1, at: 5s}"},
			{"faults[]={crash: a, at: 5s, for: 3s}", "clients.rate=3/s"},
		} {
			for seed := range uint64(tier.Size(0, 10, 50)) {
				o := threeSiteRun(t, store, seed+uint64(tier.Offset()), sets...)
				for _, site := range []string{"a", "b", "c"} {
					down := o.Outages().DownFor(clientsIn(o, site), o.Served.Span)
					require.Equal(t, o.Served.Down(), down, "%s, %v, seed %d, site %s", store, sets, o.Plan.Seed, site)
				}
			}
		}
	}
}

func TestPartitionOfAnIdleLinkNamesTheLeader(t *testing.T) {
	why := func(fault string) string {
		o := threeSiteRun(t, "raft", 1, "leader=a", "duration=3s", "faults[]="+fault)
		return scenario.FirstFailed(o.Verdicts, sim.Undecided).Detail
	}
	require.Contains(t, why("{partition: [[b], [c]], at: 2s}"), "nothing uses the links that it cuts while a leads")
	require.Contains(t, why("{kind: partition, from: [1], to: [2], at: 2s}"), "clients still reach both sides")
}

func TestUnknownLossDeniesNoEarlierTakeover(t *testing.T) {
	o := threeSiteRun(t, "primary-backup", 1, "params={replication: async, lag: 0s}", "duration=7s", "faults=[{crash: a, at: 2s, for: 3s}, {crash: b, at: 4s, for: 1h}]")
	require.Contains(t, joinedNotes(o), "no backup took over after the last failure")
	require.Equal(t, "no backup", o.Outages().End.Cause.Name)
}

func TestUndeclaredStoreShowsTheOutageThatItsClientsSaw(t *testing.T) {
	long.Only(t, "it compares three runs")
	const crash = "faults[]={crash: leader, at: 3s}"
	o := availabilityRun(t, undeclaredCatalog(t), "mine", 1, crash)
	require.Contains(t, o.Overview().Details[result.ByTimeName], "1 outage of "+runreport.Brief(o.Served.Down()))
	require.InDelta(t, storeRun(t, "raft", 1, crash).Served.Down().Seconds(), o.Served.Down().Seconds(), 0.3, "the failover and one retry")

	o = availabilityRun(t, undeclaredCatalog(t), "mine", 1, "faults[]={crash: follower, at: 3s}")
	require.Equal(t, "no outage", o.Overview().Details[result.ByTimeName])
}

func TestStalledLinksAreNotBlamedOnTimeouts(t *testing.T) {
	long.Only(t, "it takes many seeds")
	for _, store := range []string{"raft", "abd"} {
		var all string
		for seed := range uint64(10) {
			all += joinedNotes(storeRun(t, store, 1+seed, "network=async", "duration=1m"))
		}
		require.NotRegexp(t, "timeout below|timeout is too short|too late", all)
		require.Contains(t, all, "(stalled links)")
	}

	slow := storeRun(t, "abd", 1, "network=async", "network.latency=100ms", "clients.timeout=50ms", "clients.deadline=50ms")
	require.Contains(t, joinedNotes(slow), "a timeout below the round trip")
}
