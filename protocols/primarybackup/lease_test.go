package primarybackup_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/clock"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
)

// A clock may be negative for a while, which must not look like a valid lease. The first primary is cut off from the
// start, so it must serve nothing. A view service that has granted no lease does not wait for one.
func TestNoLeaseBeforeTheFirst(t *testing.T) {
	c := leased(base())
	cfg := world(c, usual)
	cfg.Clock = func(sim.NodeID, *sim.Rand) sim.Clock { return clock.Offset(-2 * time.Second) }
	cfg.Faults = []sim.Fault{sim.Schedule{{Action: sim.Cut{From: []sim.NodeID{1}, To: []sim.NodeID{0, 2, 3}}}}}
	cfg.Until = sim.Time(time.Second)
	w, err := sim.New(cfg)
	require.NoError(t, err)
	r := w.Run()
	require.NoError(t, r.Err)
	p, ok := w.View().Process(1).(*pb.Replica)
	require.True(t, ok)
	require.False(t, p.Serving(w.View().Local(1)))
	q, ok := w.View().Process(2).(*pb.Replica)
	require.True(t, ok)
	require.True(t, q.Serving(w.View().Local(2)), "another has taken over long ago")
}

// The wait for a lease is never shorter than the lease, however long that is.
func TestGrantDoesNotOverflow(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for _, lease := range []time.Duration{time.Second, 2 * time.Hour, 50 * year, 290 * year} {
		for _, drift := range []pb.PPM{0, 200, 500_000, 999_999} {
			c := pb.Config{Servers: 3, Lease: lease, Drift: drift}
			rho := float64(drift) / 1e6
			want := float64(lease) * (1 + rho) / (1 - rho)
			if want > float64(100*year) {
				require.ErrorContains(t, c.Validate(), "100 years")
				require.Equal(t, 100*year, c.Grant())
				continue
			}
			require.NoError(t, c.Validate())
			require.InEpsilon(t, want, float64(c.Grant()), 1e-6)
		}
	}
}
