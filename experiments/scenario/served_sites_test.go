package scenario

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

const nearSites = "{rtt: 20ms, clients: {count: 3, rate: 6/s, near: true}, warm-up: 2s, duration: 12s, "

// Each fault lasts for 4 of the 10 measured seconds, and each of the three sites has one client.
func TestCutExcusesOnlyASiteThatWouldBeServedWithoutIt(t *testing.T) {
	const (
		single = nearSites + "protocol: quorum, sites: {a: 1, b: 1, c: 1}}"
		local  = nearSites + "protocol: quorum, sites: {a: 3, b: 3, c: 1}, params: {read: local-quorum, write: local-quorum}}"
		abd    = nearSites + "protocol: abd, sites: {a: 1, b: 1, c: 1}}"
	)
	for _, c := range []struct {
		name, scenario, fault string
		down                  float64
	}{
		{"only the cut", single, "", 0},
		{"crash", single, "crash: a", 0.4},
		{"pause", single, "pause: 0", 0.4},
		{"another store", abd, "crash: a", 0.4},
		{"no local quorum", local, "crash: [0, 1]", 0.4},
		{"a local quorum is left", local, "crash: 0", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			sets := []string{"faults=[{partition: a, at: 4s, for: 4s}]"}
			if c.fault != "" {
				sets = append(sets, "faults[]={"+c.fault+", at: 4s, for: 4s}")
			}
			o := runServed(t, 1, c.scenario, sets...)
			require.InDelta(t, 1-c.down, measured(t, o, result.ByTimeName).Value, 1e-6)
			require.InDelta(t, 1-c.down/3, measured(t, o, result.ByOperationName).Value, 1e-6)
		})
	}
}

// Clients of Raft follow redirects, so the site's outage is not in the availability. Goals still count it.
func TestCutHidesNoStallOfASiteWhoseServersAreDown(t *testing.T) {
	const store = nearSites + "protocol: raft, sites: {a: 1, b: 1, c: 1}, leader: b, faults: [{partition: a, at: 3s, for: 8s}]}"
	longest := func(sets ...string) float64 {
		o := runServed(t, 1, store, append(sets, "clients.rate=30/s")...)
		return o.Outages().LongestAtASite(o.Plan.Scenario.Layout()).Seconds()
	}
	require.Less(t, longest(), 1.0)
	require.InDelta(t, 8, longest("faults[]={crash: a, at: 3s, for: 8s}"), 1.5)
}

func TestCuttingOffACrashedSiteNeverRaisesAvailability(t *testing.T) {
	for draw := range long.Size(4, 200) {
		r := rand.New(rand.NewPCG(uint64(draw+tier.Offset()), 0))
		pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
		store := pick(
			"quorum",
			"quorum, params: {read: 1, write: 1}",
			"quorum, params: {read: local-quorum, write: local-quorum}",
			"quorum, params: {read: local-one, write: each-quorum}",
			"abd", "abd", "raft", "etcdraft", "primary-backup")
		sites := pick("{a: 1, b: 1, c: 1}", "{a: 2, b: 2, c: 1}", "{a: 3, b: 3}", "{a: 1, b: 2}")
		if store == "primary-backup" {
			sites = pick("{a: 1, b: 1, c: witness}", "{a: 2, b: 1, c: witness}")
		}
		site := pick("a", "b")
		text := fmt.Sprintf("{protocol: %s, sites: %s, rtt: 20ms, clients: {count: 3, rate: 6/s, near: %s}, duration: 14s, faults: [{crash: %s, at: 3s}]}",
			store, sites, pick("true", "true", "false"), site)
		// Before the failover has ended, the cut would change the random delays that decide its length.
		cut := fmt.Sprintf("faults[]={partition: %s, at: %ds%s}", site, 7+r.IntN(3), pick("", ", for: 1s", ", for: 4s"))

		seed := r.Uint64N(1000)
		crashed := measured(t, runServed(t, seed, text), result.ByTimeName).Value
		alsoCut := measured(t, runServed(t, seed, text, cut), result.ByTimeName).Value
		require.LessOrEqual(t, alsoCut, crashed+1e-9, "seed %d: %s with %s", seed, text, cut)
	}
}
