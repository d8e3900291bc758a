package meter

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

// waited returns a client operation with a wait between two times, given in seconds.
type waited struct {
	client      int
	from, until float64
	outcome     check.Outcome
	underWay    bool
}

// seenOf returns what clients with a one-second timeout saw from the given time on, in a run of 10 s.
func seenOf(from float64, ops ...waited) *Seen {
	at := func(s float64) sim.Time { return sim.Time(s * 1e9) }
	s := &Seen{from: at(from), end: at(10), nodes: 10, patience: time.Second}
	for i, o := range ops {
		op := check.Operation{ID: i, Client: o.client, Outcome: o.outcome, Invoke: at(o.from), Return: sim.Never}
		if o.outcome != check.Unknown {
			op.Return = at(o.until)
		}
		s.history = append(s.history, op)
		s.waits = append(s.waits, kv.Wait{From: at(o.from), Until: at(o.until), UnderWay: o.underWay})
	}
	s.count()
	return s
}

func valuesOf(s *Seen) map[string]float64 {
	values := map[string]float64{}
	for _, m := range s.Measures() {
		values[m.Name] = m.Value
	}
	return values
}

// Every operation is counted in exactly one row. A pending operation counts against the service once it has waited
// twice as long as the slowest response.
func TestEveryOperationCounts(t *testing.T) {
	v := valuesOf(seenOf(0,
		waited{client: 1, from: 0, until: 0.1, outcome: check.OK},
		waited{client: 1, from: 1, until: 1.1, outcome: check.OK},
		waited{client: 1, from: 2, until: 2.2, outcome: check.Failed},
		waited{client: 1, from: 3, until: 3.5, outcome: check.Unknown},
		waited{client: 1, from: 4, until: 10, underWay: true},
		waited{client: 1, from: 9.9, until: 10, underWay: true}))
	require.Equal(t, []float64{6, 2, 1, 1, 2}, []float64{v[AskedName], v[OKName], v[FailedName], v[UnknownName], v[UnderWayName]})
	require.Equal(t, []float64{0.4, 0.5, 0.6}, []float64{v[AvailabilityName], v[EndedName], v[ErrorRateName]})
	require.InDeltaSlice(t, []float64{6000, (100 + 100 + 500 + 6000) / 4.0}, []float64{v[MaximumName], v[MeanName]}, 1e-9)
}

// In a run that was not followed, an operation in a retry is still in flight if others have taken as long and succeeded.
func TestARetryIsNoFailure(t *testing.T) {
	v := valuesOf(seenOf(0, waited{1, 0, 1.2, check.OK, false}, waited{1, 8.5, 10, check.Unknown, true}))
	require.Equal(t, []float64{1, 1, 1200}, []float64{v[UnderWayName], v[AvailabilityName], v[MeanName]})
}

// Outcomes after the end count toward the availability and the latency, but not toward the counts or the time.
func TestFollowedOperations(t *testing.T) {
	s := seenOf(0,
		waited{1, 0, 0.5, check.OK, false},
		waited{1, 8, 19, check.OK, false},
		waited{1, 9, 11, check.Unknown, false},
		waited{1, 9.9, 20, check.Unknown, true})
	v := valuesOf(s)
	require.Equal(t, []float64{4, 1, 0, 3}, []float64{v[AskedName], v[OKName], v[UnknownName], v[UnderWayName]})
	require.Equal(t, []float64{2.0 / 4, 2.0 / 3}, []float64{v[AvailabilityName], v[EndedName]})
	require.InDelta(t, (500+11000+2000+10100)/4.0, v[MeanName], 1e-6)
	require.InDelta(t, 8.0/10, v[ServedName], 1e-6)
}

// A client counts as unserved from an unanswered request until the response to that operation or a later one.
func TestTimeInWhichClientsWereServed(t *testing.T) {
	for name, c := range map[string]struct {
		want float64
		s    *Seen
	}{
		"answers in time":        {1, seenOf(0, waited{1, 0, 0.9, check.OK, false}, waited{1, 5, 5.5, check.OK, false})},
		"one that waits for 8 s": {0.2, seenOf(0, waited{1, 0, 0.1, check.OK, false}, waited{1, 2, 10, check.Unknown, true})},
		"a late answer":          {0.4, seenOf(0, waited{1, 0, 0.1, check.OK, false}, waited{1, 2, 5, check.OK, false})},
		"two in vain, then one answered while the first is still waited for": {0.6, seenOf(0, waited{1, 0, 0.1, check.OK, false},
			waited{1, 2, 10, check.Unknown, true}, waited{1, 3, 3.5, check.Failed, false}, waited{1, 5, 6, check.OK, false})},
		"refused once a second": {0.2, seenOf(0, waited{1, 0, 0.1, check.OK, false}, waited{1, 1, 1.01, check.Failed, false},
			waited{1, 2, 2.01, check.Failed, false}, waited{1, 3, 3.01, check.Failed, false}, waited{1, 4, 5, check.Failed, false})},
		"one of two clients":                      {0.5, seenOf(0, waited{1, 0, 0.1, check.OK, false}, waited{1, 9, 10, check.OK, false}, waited{2, 0, 10, check.Unknown, true})},
		"since before the warm-up":                {0.6, seenOf(4, waited{1, 1, 5, check.OK, false}, waited{1, 6, 6.5, check.OK, false})},
		"a client that comes in late":             {0.5, seenOf(0, waited{1, 8, 8.5, check.OK, false}, waited{1, 9, 10, check.Unknown, true})},
		"asked just before the end":               {1, seenOf(0, waited{1, 0, 0.5, check.OK, false}, waited{1, 9.5, 10, check.Unknown, true})},
		"waits for much longer than answers took": {0.9, seenOf(0, waited{1, 0, 0.1, check.OK, false}, waited{1, 4.5, 5, check.Unknown, true})},
		"a restarted client is one client":        {0, seenOf(0, waited{1, 0, 1, check.Unknown, false}, waited{11, 1, 1.5, check.OK, false})},
	} {
		served, all := c.s.Time()
		require.InDelta(t, c.want, served.Seconds()/all.Seconds(), 1e-9, name)
	}
}
