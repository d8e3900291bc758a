package quorumstaleness

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

var study = New(studies.Declare("quorum-staleness", "", studies.Text("quorum-staleness")))

func TestServedShare(t *testing.T) {
	require.InDelta(t, 0.9, servedShare(3, 1, 0.9), 1e-15, "the asked server is up")
	require.InDelta(t, 0.9*0.99, servedShare(3, 2, 0.9), 1e-15, "and one of two others")
	require.InDelta(t, 0.729, servedShare(3, 3, 0.9), 1e-15)
	// The contacted server may itself be down, so the share served is less than the probability that a quorum is up.
	read, _ := quorum.Availability(quorum.Threshold{N: 3, R: 2, W: 2}, 0.9)
	require.Greater(t, read, servedShare(3, 2, 0.9))
}

// The study's expectation is independent of the run. A store that reads one replica fewer than it claims disagrees with
// it.
func TestStalenessStudyCanFail(t *testing.T) {
	s, err := scenariotest.Protocols.Read("quorum-staleness", study.Scenario())
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	m, err := modelOf(p)
	require.NoError(t, err)
	q := quorums{r: 2, w: 1, worlds: staleWorlds}
	require.NoError(t, q.try(p, m))
	m.R, m.W = q.r, q.w
	late := q.is[stale]
	require.Equal(t, result.Agrees, result.Agree(late), late)
	short := m
	short.R = 1
	r := sim.NewRand(7, sim.ForStudy)
	other := short.Run(20_000, &r)
	late.Expected = float64(other.Stale) / float64(len(other.Reads))
	require.Equal(t, result.Differs, result.Agree(late), late)
}

func TestStalenessStudyRefuses(t *testing.T) {
	for _, set := range []string{"network.loss=0.1", "params.repair=true", "clients.count=2", "clients.workload.keys.count=2", "params.replicas=2", "clients.workload.loop=open"} {
		s, err := scenariotest.Protocols.Read("quorum-staleness", study.Scenario())
		require.NoError(t, err)
		var p *scenario.Plan
		if s, err = s.With(set); err == nil {
			p, err = s.Plan(1)
		}
		if err == nil {
			_, err = p.Execute(scenario.Execution{Study: study, Sweep: s})
		}
		require.Error(t, err, set)
	}
}
