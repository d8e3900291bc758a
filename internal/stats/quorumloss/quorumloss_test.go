package quorumloss

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/measure"
)

func TestGapNeedsLossesThatMatterAndWereMissed(t *testing.T) {
	exact := Risk{Unavailability: 1e-3, HasQuorum: true} // 1000 s of the measured time
	bound := Risk{Unavailability: 1e-3}
	for name, c := range map[string]struct {
		risk   Risk
		sample Sample
		isGap  bool
	}{
		"no outage":             {exact, Sample{}, true},
		"only failovers":        {exact, Sample{Outages: 100, Down: 100}, true},
		"two losses":            {exact, Sample{Outages: 100, Down: 1100, Losses: 2, Lost: 1000}, true},
		"only the short losses": {exact, Sample{Outages: 100, Down: 150, Losses: 50, Lost: 50}, true},
		"enough losses":         {exact, Sample{Outages: 100, Down: 800, Losses: 10, Lost: 700}, false},
		"nothing but losses":    {exact, Sample{Outages: 2, Down: 700, Losses: 2, Lost: 700}, false},
		"negligible":            {exact, Sample{Outages: 100, Down: 30_000}, false},
		"impossible":            {Risk{}, Sample{}, false},
		"no diagram":            {bound, Sample{Outages: 100, Down: 100}, true},
		"far below a bound":     {bound, Sample{Outages: 100, Down: 150, Losses: 50, Lost: 50}, false},
	} {
		t.Run(name, func(t *testing.T) {
			c.sample.Measured = 1e6
			require.Equal(t, c.isGap, c.risk.Gap(c.sample) != nil)
		})
	}
}

func TestOutageUntilARepairIsALoss(t *testing.T) {
	r := &measure.Report{
		Span:  span(0, 100),
		Nodes: []measure.Node{{Down: []measure.Span{span(10, 20), span(50, 70)}}},
		Outages: []measure.Outage{
			{Span: span(10, 11)}, // a failover
			{Span: span(20, 22)}, // the restart disrupts the service
			{Span: span(50, 71)},
		},
	}
	require.Equal(t, Sample{Measured: 100, Down: 24, Outages: 3, Losses: 1, Lost: 21, Squares: 5}, SampleOf(r, Quorum{}))
}

// A partition causes the first outage, and the one server that crashes during it takes no quorum.
func TestOnlyTheTimeWithoutAQuorumIsLost(t *testing.T) {
	r := &measure.Report{
		Span: span(0, 100),
		Nodes: []measure.Node{
			{Down: []measure.Span{span(12, 15), span(50, 70)}},
			{Down: []measure.Span{span(60, 80)}},
			{},
		},
		Outages: []measure.Outage{{Span: span(10, 20)}, {Span: span(60, 72)}},
	}
	got := SampleOf(r, Quorum{Voters: []int{0, 1, 2}, Needed: 2})
	require.Equal(t, Sample{Measured: 100, Down: 22, Outages: 2, Losses: 1, Lost: 10, Squares: 10*10 + 2*2}, got)
}

func span(from, to sim.Time) measure.Span {
	return measure.Span{From: from * sim.Time(time.Second), To: to * sim.Time(time.Second)}
}
