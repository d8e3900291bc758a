package reliability

import (
	"fmt"
	"math"
	"testing"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/gonum/stat/distuv"

	"lightcone/internal/testkit/long"
)

func TestPoolsAgreeWithTheFullDecisionDiagram(t *testing.T) {
	for _, text := range []string{
		"kofn(90, 100 * n(mttf=100h, mttr=5h))",
		"series(db(mttf=1y, mttr=1h), parallel(kofn(97, 100 * n(mttf=100h, mttr=1h)), series(100 * m(mttf=1y, mttr=2h))))",
		"parallel(100 * n(mttf=1h, mttr=50h))",
	} {
		d, err := Parse(text)
		require.NoError(t, err)
		pooled, err := d.compile(maxNodes)
		require.NoError(t, err)
		require.NotEmpty(t, pooled.pools)
		full, err := d.compileInFull(maxNodes)
		require.NoError(t, err)

		figures := func(c *decisions) []float64 {
			r := c.evaluate()
			m := Mission{Hours: 10}
			c.integrate(&m)
			return []float64{r.Unavailability, r.Availability, r.Frequency, c.lifetime(), m.Downtime, m.Failures}
		}
		want, got := full.importance(), pooled.importance()
		for i := range want {
			w, g := want[i], got[i]
			require.Equal(t, i, g.Part)
			require.InEpsilonSlice(t, []float64{w.Birnbaum, w.Criticality, w.RAW, 1 + 1/w.RRW}, []float64{g.Birnbaum, g.Criticality, g.RAW, 1 + 1/g.RRW}, 1e-9, text)
			if !math.IsNaN(w.FussellVesely) { // the full diagram may be too large for it
				require.InEpsilon(t, w.FussellVesely, g.FussellVesely, 1e-9, text)
			}
		}
		require.InEpsilonSlice(t, figures(full), figures(pooled), 1e-9, text)
	}
}

func TestTenThousandEqualComponents(t *testing.T) {
	for _, k := range []int{8900, 9000, 9200} {
		d, err := Parse(fmt.Sprintf("series(db=0.99, kofn(%d, 10000 * 0.9))", k))
		require.NoError(t, err)
		s, err := d.Solve()
		require.NoError(t, err)
		require.Len(t, s.c.nodes, 4)
		require.InEpsilon(t, 0.99*distuv.Binomial{N: 10000, P: 0.1}.CDF(float64(10000-k)), s.Evaluate().Availability, 1e-8)
	}

	long.Only(t, "integrates over a mission of 10,000 components")
	// Without repair, the system fails exactly once, at the 1,001st failure.
	d, err := Parse("kofn(9000, 10000 * n(mttf=100h))")
	require.NoError(t, err)
	m, err := d.Mission(20)
	require.NoError(t, err)
	require.InEpsilon(t, 1, m.Failures, 1e-4)
	require.InEpsilon(t, 20-OrderStatistic(1001, 10000, 100), m.Downtime, 1e-4)
}
