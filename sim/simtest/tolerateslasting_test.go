package simtest

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/adversary/kinds"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// A needyNode serves only while it hears from enough nodes, including itself.
type needyNode struct {
	needs   int
	heard   [3]bool
	serving bool
}

type signOfLife struct{ Valid bool }

func (signOfLife) Falsify(sim.NodeID, *sim.Rand) sim.Message { return signOfLife{} }

func (n *needyNode) Init(env *sim.Env) { n.Timeout(env, nil) }

func (n *needyNode) Timeout(env *sim.Env, _ any) {
	n.heard[env.ID()] = true
	count := 0
	for _, heard := range n.heard {
		if heard {
			count++
		}
	}
	n.serving = count >= n.needs
	n.heard = [3]bool{}
	env.Broadcast(signOfLife{true})
	env.After(100*time.Millisecond, nil)
}

func (n *needyNode) Receive(_ *sim.Env, from sim.NodeID, m sim.Message) {
	n.heard[from] = m.(signOfLife).Valid
}

func needyConfig(needs int) sim.Config {
	serves := sim.Property{Name: "serves", Mode: sim.Eventually, Check: func(v sim.View) error {
		for id := range sim.NodeID(3) {
			if n, up := v.Process(id).(*needyNode); up && !v.Excused(id) && !n.serving {
				return errors.New("a correct node does not serve")
			}
		}
		return nil
	}}
	return sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return &needyNode{needs: needs} }, Properties: []sim.Property{serves}}
}

func TestToleratesChecksLivenessWhileAMinorityStaysFaulty(t *testing.T) {
	long.Only(t, "two whole tables")
	for needs, want := range map[int]string{2: cellOK, 3: cellFails} {
		table, err := Tolerates(needyConfig(needs), HuntOptions{Also: LastingFaults, Events: 5000}, nil)
		require.NoError(t, err)
		require.Equal(t, want, table.Rows[kinds.CrashStop].Liveness.Verdict)
		for _, kind := range (kinds.List{kinds.Partitions, kinds.Omissions, kinds.Lies}) {
			row := table.Rows[kind]
			require.Equal(t, cellOK, row.Recovery.Verdict, kind)
			require.Equal(t, want, row.Lasting.Verdict, kind)
			require.Equal(t, want, row.Liveness.Verdict, kind)
		}
		require.Regexp(t, `liveness after the faults +while a minority stays faulty`, table.String())
		require.Zero(t, table.Options.Also&LastingFaults, "no hunt has passed with it")
	}
}

// afterCrashStop returns a survey in which only crash-stop was hunted, and the other hunts seem to have missed every failure.
func afterCrashStop(t *testing.T, cfg sim.Config, maxDown int) *survey {
	s, err := newSurvey(cfg, HuntOptions{Also: LastingFaults, Events: 5000, MaxDown: maxDown})
	require.NoError(t, err)
	ok := ToleranceCell{Verdict: cellOK}
	for range kinds.Tolerated() {
		s.table.Rows = append(s.table.Rows, ToleranceRow{Safety: ok, Liveness: ok, Lasting: ok})
	}
	s.table.Rows[kinds.CrashStop], err = s.tryAlone(kinds.CrashStop)
	require.NoError(t, err)
	require.True(t, s.table.Rows[kinds.CrashStop].has(cellFails))
	require.NoError(t, s.tryLasting(kinds.CrashStop))
	require.NoError(t, s.carryOver())
	s.noteInversions()
	return s
}

func TestToleratesCarriesAFailureToStrongerModels(t *testing.T) {
	s := afterCrashStop(t, needyConfig(3), 1)
	for kind, fault := range map[kinds.Kind]string{
		kinds.Partitions: "partition",
		kinds.Omissions:  "begins to lose its messages",
		kinds.Lies:       "begins to lie",
	} {
		row := s.table.Rows[kind]
		require.Equal(t, cellOK, row.Liveness.Verdict, "it still recovers")
		require.Equal(t, cellFails, row.Lasting.Verdict)
		require.NotContains(t, row.Lasting.Summary, "crash")
		var svg strings.Builder
		require.NoError(t, row.Lasting.WriteDiagram(&svg, "svg"))
		require.Contains(t, svg.String(), fault)
	}

	s = afterCrashStop(t, needyConfig(2), 2)
	require.Equal(t, cellOK, s.table.Rows[kinds.Omissions].Lasting.Verdict, "that failure needs two faulty nodes")
	require.Empty(t, s.table.Notes)
}

func TestToleratesSaysWhenAPropertyExcusesOnlyLiars(t *testing.T) {
	cfg := needyConfig(2)
	cfg.Properties = []sim.Property{{Name: "n0 is up", Check: func(v sim.View) error {
		if v.Stats().Crashes > 0 && !v.Up(0) && !v.Lied(0) {
			return errors.New("n0 is down")
		}
		return nil
	}}}
	s := afterCrashStop(t, cfg, 1)
	require.Equal(t, cellFails, s.table.Rows[kinds.Omissions].Safety.Verdict, "a node that may omit messages may crash too")
	require.Contains(t, s.table.Rows[kinds.Omissions].Safety.Summary, "omissions include crash-stop")
	require.Equal(t, cellOK, s.table.Rows[kinds.Lies].Safety.Verdict)
	require.Contains(t, strings.Join(s.table.Notes, " "), `"n0 is up" under omissions was not reproduced under lies`)
}

func TestToleratesDoubtsWhatIsNotClaimed(t *testing.T) {
	cfg := streamConfig(ofStream(sim.Always, func(*numberStream) bool { return true }))
	usual := tableOf(t, cfg, false)
	o := HuntOptions{Events: 5000, NeverCrash: []sim.NodeID{0, 1}, Unclaimed: []string{"duplicated messages"}}
	table, err := Tolerates(cfg, o, nil)
	require.NoError(t, err)
	require.Greater(t, table.Rows[kinds.Duplicated].Safety.Runs, 3*usual.Rows[kinds.Duplicated].Safety.Runs)
	require.False(t, usual.Options.NoDuplicates)
	require.True(t, table.Options.NoDuplicates)
	require.Regexp(t, `These options passed [1-9]\d* runs`, table.String())
	require.Zero(t, table.Rows[kinds.Partitions].Lasting, "without LastingFaults")

	_, err = Tolerates(cfg, HuntOptions{Unclaimed: []string{"pause"}}, nil)
	require.ErrorContains(t, err, `Unclaimed[0] is "pause"`)
}
