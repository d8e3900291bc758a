package abd_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/declaretest"
	"lightcone/protocols/abd"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

func TestBuildReportsEverything(t *testing.T) {
	for _, c := range []struct {
		params any
		nodes  int
		want   []string
	}{
		{&abd.Params{Quorums: "plurality", Writers: "all", Timeout: -1}, 3,
			[]string{`quorums is "plurality"`, `writers is "all"`, "Timeout is -1ns"}},
		{&abd.Params{Quorums: "grid", Writers: "multi", Columns: 2}, 3, []string{"columns is 2, want a divisor of the number of servers"}},
		{&abd.Params{Quorums: "weighted", Writers: "multi", Votes: []int{1, 1}, Read: 1, Write: 1}, 2, []string{"R + W is 2", "W is 1"}},
		{&quorum.Params{}, 2, []string{"want a *abd.Params"}},
	} {
		_, err := abd.Protocol().Build(c.params, c.nodes)
		for _, w := range c.want {
			require.ErrorContains(t, err, w)
		}
	}
}

// The guarantees depend on the write-back.
func TestPromises(t *testing.T) {
	for _, writeBack := range []bool{true, false} {
		in := declaretest.Build(t, abd.Protocol(), 5, func(p *abd.Params) { p.WriteBack = writeBack })
		require.Equal(t, writeBack, slices.Contains(in.Promises, "linearizable"))
	}
}

// Every bug that is declared can be planted.
func TestBugsCanBePlanted(t *testing.T) {
	require.NotEmpty(t, abd.Protocol().Bugs)
	for _, b := range abd.Protocol().Bugs {
		in := declaretest.Build(t, abd.Protocol(), 5, func(p *abd.Params) { p.Bug = b.Name })
		cfg := sim.Config{Nodes: 5, New: in.New, Until: sim.Time(200 * time.Millisecond)}
		declaretest.Serve(&cfg)
		w, err := sim.New(cfg)
		require.NoError(t, err)
		require.NoError(t, w.Run().Err, b.Name)
	}
}

// The quorums determine which servers the registers need.
func TestServingByQuorums(t *testing.T) {
	in := declaretest.Build(t, abd.Protocol(), 4, func(p *abd.Params) { p.Quorums, p.Columns = "grid", 2 })
	w := declaretest.Settled(t, in, 4)
	require.True(t, declaretest.ServesWith(t, w, in, 0, 2, 1), "column 0 and one of column 1")
	require.False(t, declaretest.ServesWith(t, w, in, 0, 3), "one of each column")
	require.False(t, declaretest.ServesWith(t, w, in, 0, 2), "column 0 alone")

	in = declaretest.Build(t, abd.Protocol(), 3, func(p *abd.Params) { p.Writers = "single" })
	w = declaretest.Settled(t, in, 3)
	require.True(t, declaretest.ServesWith(t, w, in, 0, 2))
	require.False(t, declaretest.ServesWith(t, w, in, 1, 2), "without the writer")

	in = declaretest.Build(t, abd.Protocol(), 3, func(p *abd.Params) { p.Home = true })
	w = declaretest.Settled(t, in, 3)
	require.True(t, declaretest.ServesWith(t, w, in, 0, 1, 2))
	require.False(t, declaretest.ServesWith(t, w, in, 0, 1), "the clients of server 2 cannot write")
}
