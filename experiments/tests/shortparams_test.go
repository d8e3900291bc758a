package tests

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/protocols/quorum"
	"lightcone/protocols/raft"
)

func TestOverrideOfAQuorumMayUseEitherName(t *testing.T) {
	p := notedPlan(t, shortQuorum+"params: {r: 1, write: 1}", "params.read=3", "params.w=2").Scenario.Params.(*quorum.Params)
	require.Equal(t, 3, p.Read)
	require.Equal(t, 2, p.Write)
}

func TestOverrideWinsOverTheElectionTimeoutOfAFile(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		params, set string
		want        []time.Duration
	}{
		{"{election-min: 100ms, election-max: 110ms}", "params.election-timeout=600ms", []time.Duration{600 * ms, 1200 * ms, 200 * ms}},
		{"{heartbeat: 20ms}", "params.election-timeout=600ms", []time.Duration{600 * ms, 1200 * ms, 20 * ms}},
		{"{election-timeout: 600ms}", "params.election-max=700ms", []time.Duration{600 * ms, 700 * ms, 200 * ms}},
	} {
		text := shortRaft + "params: " + c.params
		shown, err := experiments.Catalog().Rewritten(nil, "s.yaml", text, []string{c.set}, false)
		require.NoError(t, err)
		require.Equal(t, digestOfText(t, text, c.set), digestOfText(t, shown))

		p := notedPlan(t, text, c.set).Scenario.Params.(*raft.Params)
		require.Equal(t, c.want, []time.Duration{p.ElectionMin, p.ElectionMax, p.Heartbeat})
	}
}

func TestDefaultElectionTimeoutChangesNothing(t *testing.T) {
	for _, protocol := range []string{"protocol=raft", "protocol=etcdraft"} {
		require.Equal(t, digestOfText(t, shortRaft, protocol), digestOfText(t, shortRaft, protocol, "params.election-timeout=150ms"))
	}
}

func TestElectionTimeoutIsReported(t *testing.T) {
	derived := notedPlan(t, shortRaft, "params.election-timeout=1s").Scenario.Derived()
	require.Contains(t, strings.Join(derived, "; "), "params.election-max 2s, params.heartbeat 333ms")
}

func TestShortParametersAreValidated(t *testing.T) {
	for text, want := range map[string]string{
		shortQuorum + "params: {r: 1, read: 1}":                        "both read and its short name r",
		shortQuorum + "params: {w: 0}":                                 "want at least 1",
		shortQuorum + "params: {election-timeout: 1s}":                 "unknown key",
		shortRaft + "params: {r: 1}":                                   "unknown key",
		shortRaft + "params: {election-timeout: 1s, election-min: 1s}": "both election-timeout and election-min",
		shortRaft + "params: {election-timeout: 300}":                  "such as 300ms",
		shortRaft + "params: {election-timeout: 1s..3s}":               "use election-min and election-max",
		shortRaft + "clocks: {drift: 5}":                               "ppm, % or ms/s",
		shortRaft + "clocks: {drift: [1, 2, 3]}":                       "ppm, % or ms/s",
	} {
		_, err := experiments.Catalog().Read("s.yaml", []byte(text))
		require.ErrorContains(t, err, want, text)
	}
}
