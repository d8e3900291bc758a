package clock

import (
	"fmt"
	"math"
	"math/bits"
	"time"

	"lightcone/sim"
)

// Query is a request for a node's time. Networks and observers see it, but the process inside a [Synced] does not.
type Query struct {
	Seq uint64    // identifies the exchange, across all of the client's incarnations
	T1  sim.Local // the client's wall time when it was sent
}

// Reply is a time server's response.
type Reply struct {
	Seq uint64
	T1  sim.Local // copied from the Query
	T2  sim.Local // the server's wall time when the Query arrived
	T3  sim.Local // the server's wall time when the Reply was sent
}

// Size returns the size of a basic NTP packet over UDP and IPv4: 48 + 8 + 20 bytes.
func (Query) Size() int { return 76 }

// Size returns the size of a basic NTP packet over UDP and IPv4: 48 + 8 + 20 bytes.
func (Reply) Size() int { return 76 }

func (q Query) String() string { return fmt.Sprintf("time? #%d", q.Seq) }
func (r Reply) String() string { return fmt.Sprintf("time #%d is %v", r.Seq, r.T3) }

// Sample holds the timestamps of one exchange with a time server. T1 and T4 are the client's wall times when the query
// was sent and the reply arrived. T2 and T3 are the server's wall times when the query arrived and the reply was sent.
type Sample struct{ T1, T2, T3, T4 sim.Local }

// Offset estimates how far the server's clock is ahead of the client's, ((T2 - T1) + (T3 - T4)) / 2 rounded down
// (RFC 5905, section 8). If neither clock drifts during the exchange, it is too large by half the asymmetry:
// see AsymmetryError.
func (s Sample) Offset() time.Duration {
	a, b := s.T2-s.T1, s.T3-s.T4
	return time.Duration(a>>1 + b>>1 + a&b&1) // (a + b) / 2 without overflow
}

// Delay returns the round-trip time excluding the server's processing, (T4 - T1) - (T3 - T2) (RFC 5905, section 8).
func (s Sample) Delay() time.Duration { return time.Duration((s.T4 - s.T1) - (s.T3 - s.T2)) }

// AsymmetryError returns the error of an exchange whose query and reply have the delays there and back: (there - back)
// / 2, rounded down.
func AsymmetryError(there, back time.Duration) time.Duration { return (there - back) >> 1 }

// CristianBound returns the largest absolute error of a clock set by one exchange with round-trip time rtt, when the
// minimum message delay is least. The bound is rtt/2 - least, rounded up (Cristian 1989, section 3, for clocks that do
// not drift during the exchange).
func CristianBound(rtt, least time.Duration) time.Duration { return rtt - rtt/2 - least }

// SkewBound returns the largest skew between two clocks that drift by at most rho and are brought within eps of each
// other once per period of true time. The bound is eps + 2 * rho * period, rounded up and capped at math.MaxInt64. It
// is reached when the clocks drift maximally in opposite directions. No argument may be negative.
func SkewBound(eps time.Duration, rho PPB, period time.Duration) time.Duration {
	hi, lo := bits.Mul64(2*uint64(rho), uint64(period))
	lo, c := bits.Add64(lo, billion-1, 0)
	hi += c
	if hi >= billion {
		return math.MaxInt64
	}
	apart, _ := bits.Div64(hi, lo, billion)
	return time.Duration(after(sim.Local(eps), apart))
}

// Synchronises reports whether m is a clock synchronization message, as opposed to a message of the wrapped process.
func Synchronises(m sim.Message) bool {
	switch m.(type) {
	case Query, Reply, Adjustment:
		return true
	}
	return false
}
