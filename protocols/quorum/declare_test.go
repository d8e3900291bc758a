package quorum_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/declaretest"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// half is a network that loses half of all messages.
type half struct{}

func (half) Route(dst []sim.Copy, _ *sim.Packet, r *sim.Rand) []sim.Copy {
	if r.Bool(0.5) {
		return dst
	}
	return append(dst, sim.Copy{Delay: time.Millisecond})
}

func TestQuorumBuildReportsEverything(t *testing.T) {
	for _, c := range []struct {
		params any
		nodes  int
		want   []string
	}{
		{&quorum.Params{Replicas: 5, Read: 1, Write: 1}, 3, []string{"5 replicas on 3 nodes", "--set params.replicas=3"}},
		{&quorum.Params{Replicas: 3, Read: 6, Write: 1, Sloppy: true, Versions: "newest", Bug: "x"}, 3,
			[]string{"Threshold.R is 6", "HandOff is 0", `Versions is "newest"`, `Bug is "x"`}},
		{&quorum.Params{Votes: []int{1, 1, 1}, Read: 1, Write: 2}, 3, []string{"R + W is 3, want more than the total, which is 3"}},
	} {
		_, err := quorum.Protocol().Build(c.params, c.nodes)
		for _, w := range c.want {
			require.ErrorContains(t, err, w)
		}
	}
}

// Every bug that is declared can be planted.
func TestQuorumBugsCanBePlanted(t *testing.T) {
	require.NotEmpty(t, quorum.Protocol().Bugs)
	for _, b := range quorum.Protocol().Bugs {
		in := declaretest.Build(t, quorum.Protocol(), 5, func(p *quorum.Params) { p.Bug = b.Name })
		cfg := sim.Config{Nodes: 5, New: in.New, Until: sim.Time(200 * time.Millisecond)}
		declaretest.Serve(&cfg)
		w, err := sim.New(cfg)
		require.NoError(t, err)
		require.NoError(t, w.Run().Err, b.Name)
	}
}

// A lossy network triggers read repair, and the metrics count it.
func TestQuorumMeasures(t *testing.T) {
	e := quorum.Protocol()
	in, err := e.Build(e.Params(), 5)
	require.NoError(t, err)
	cfg := sim.Config{Nodes: 5, New: in.New, Network: half{}, Until: sim.Time(20 * time.Second)}
	declaretest.Serve(&cfg)
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	values := map[string]float64{}
	for _, m := range in.Measures(w.View()) {
		values[m.Name] = m.Value
	}
	require.Positive(t, values["replicas repaired"])
	require.Zero(t, values["hints kept"])
}

// The quorums determine which servers a store needs.
func TestServingByQuorums(t *testing.T) {
	in := declaretest.Build[quorum.Params](t, quorum.Protocol(), 5, nil) // three replicas of each key
	require.Empty(t, in.Promises)
	w := declaretest.Settled(t, in, 5)
	require.True(t, declaretest.ServesWith(t, w, in, 0, 1, 2, 3))
	require.False(t, declaretest.ServesWith(t, w, in, 0, 1, 2), "of keys at 3, 4 and 0 one replica is left")

	in = declaretest.Build(t, quorum.Protocol(), 5, func(p *quorum.Params) { p.Sloppy, p.HandOff = true, 50*time.Millisecond })
	w = declaretest.Settled(t, in, 5)
	require.True(t, declaretest.ServesWith(t, w, in, 0, 1), "two stand in")
	require.False(t, declaretest.ServesWith(t, w, in, 0), "nobody to stand in")
}

func TestLevelBySiteIsRefusedExactlyWhereItCannotWork(t *testing.T) {
	build := func(change func(*quorum.Params)) error {
		p := quorum.Params{Replicas: 3, Write: 2, ReadLevel: "local-quorum", Sites: []string{"a", "b"}}
		change(&p)
		_, err := quorum.Protocol().Build(&p, 3)
		return err
	}
	require.NoError(t, build(func(*quorum.Params) {}))
	for _, c := range []struct {
		change func(*quorum.Params)
		want   string
	}{
		{func(p *quorum.Params) { p.Sites = nil }, "needs the site of each server"},
		{func(p *quorum.Params) { p.Sites[1] = "" }, "needs the site of each server"},
		{func(p *quorum.Params) { p.WriteLevel = "most" }, `the level is "most"`},
		{func(p *quorum.Params) { p.Votes = []int{1, 1, 1} }, "not votes"},
		{func(p *quorum.Params) { p.Narrow = true }, "params.narrow=false"},
		{func(p *quorum.Params) { p.Sloppy = true }, "params.sloppy=false"},
		{func(p *quorum.Params) { p.Replicas, p.Write = 1, 1 }, "some keys have no replica"},
	} {
		require.ErrorContains(t, build(c.change), c.want)
	}
}
