package clock

import (
	"errors"
	"fmt"
	"time"

	"lightcone/sim"
)

// Method is the algorithm by which nodes synchronize their clocks.
type Method uint8

const (
	// Cristian sets the clock to the time in the reply plus half the round trip, which the client measures on its
	// monotonic clock. A reply that took too long (see Sync.MaxError) is discarded and the query is retried (Cristian
	// 1989).
	Cristian Method = iota
	// NTP passes the four timestamps of each exchange through the clock filter. The filter trusts the lowest-delay
	// sample among the last eight, with a penalty for the drift since (RFC 5905, sections 8 and 10).
	NTP
	// Berkeley needs no accurate clock. The server is a master, which reads all clocks as Cristian's algorithm does,
	// averages them without the outliers (see Sync.Tolerance), and sends each node its adjustment (Gusella and Zatti 1989).
	Berkeley
)

func (m Method) String() string {
	switch m {
	case Cristian:
		return "cristian"
	case NTP:
		return "ntp"
	case Berkeley:
		return "berkeley"
	}
	return fmt.Sprintf("method(%d)", uint8(m))
}

// ParseMethod returns the method with the given name.
func ParseMethod(name string) (Method, bool) {
	for _, m := range []Method{Cristian, NTP, Berkeley} {
		if m.String() == name {
			return m, true
		}
	}
	return 0, false
}

// Sync describes how nodes synchronize their wall clocks with a time server. Durations are measured on each node's own
// monotonic clock.
type Sync struct {
	Method Method
	Server sim.NodeID // the reference node, which responds to queries and sends none; with Berkeley, the master

	Every   time.Duration // the poll interval; 0 means 64 s
	Tries   int           // the maximum exchanges per poll, if replies are lost or discarded; 0 means 3
	Timeout time.Duration // how long to wait for a reply; 0 means 1 s, or Every/Tries if that is less

	// Least and MaxError apply only to Cristian. A reply is accepted if its worst-case error, half the round trip minus
	// Least, is at most MaxError.
	Least    time.Duration // the known minimum message delay
	MaxError time.Duration // 0 accepts every reply

	// Tolerance applies only to Berkeley. The master averages the largest set of clocks that differ from each other by at
	// most this much. 0 means 1 h, which admits the clocks of textbook exercises.
	Tolerance time.Duration

	// TimedWork keeps the work of a processor out of the timestamps, as NTP does: T1 and T3 are read when a message has
	// been prepared, and T2 and T4 before it is processed. Every node's processor must then come from Sync.Processor.
	// The time that a message waits in a processor's queue still counts as network delay.
	TimedWork bool

	// Slew is the rate of a gradual correction, under which the wall clock never goes backward. If it is 0, the clock is
	// stepped immediately. Offsets above StepAbove are always stepped.
	Slew      PPB
	StepAbove time.Duration // 0 means 128 ms (STEPT in RFC 5905, appendix A.5.5.6)

	// CorrectRate makes a node estimate its drift from its last 32 readings, and make up for it on its wall clock. With
	// Berkeley, the node takes on the rate of the master's monotonic clock.
	CorrectRate bool
}

// Validate reports every problem with s, for a world with the given number of nodes.
func (s Sync) Validate(nodes int) error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("clock: Sync."+format, args...)) }
	if s.Method > Berkeley {
		bad("Method is %d, want Cristian, NTP or Berkeley", s.Method)
	}
	if s.Server < 0 || int(s.Server) >= nodes {
		bad("Server is %v, want n0 to n%d", s.Server, nodes-1)
	}
	for _, d := range []struct {
		name  string
		value time.Duration
	}{{"Every", s.Every}, {"Timeout", s.Timeout}, {"Least", s.Least}, {"MaxError", s.MaxError}, {"StepAbove", s.StepAbove},
		{"Tolerance", s.Tolerance}} {
		if d.value < 0 {
			bad("%s is %v, want 0 or more", d.name, d.value)
		}
	}
	if s.Tries < 0 {
		bad("Tries is %d, want 1 or more, or 0 for the default", s.Tries)
	}
	if s.Slew < 0 || s.Slew > maxCorrection {
		bad("Slew is %v, want 0ppm to %v", s.Slew, maxCorrection)
	}
	if s.Method == NTP && s.MaxError != 0 {
		bad("MaxError is %v, want 0 with NTP, which uses its filter instead", s.MaxError)
	}
	if s.Method == Berkeley && s.MaxError != 0 {
		bad("MaxError is %v, want 0 with Berkeley, whose Timeout limits the round trip", s.MaxError)
	}
	if s.Method == Berkeley && s.TimedWork {
		bad("TimedWork is true, want false with Berkeley, which reads only one timestamp")
	}
	if len(errs) > 0 {
		return errors.Join(errs...)
	}
	return s.withDefaults().fits()
}

// fits checks that all retries of a time request fit between two polls.
func (s Sync) fits() error {
	if s.Timeout == 0 || s.Timeout > s.Every/time.Duration(s.Tries) {
		return fmt.Errorf("clock: Sync.Timeout is %v, want 1ns to %v: %d tries must fit in Every, %v",
			s.Timeout, s.Every/time.Duration(s.Tries), s.Tries, s.Every)
	}
	return nil
}

// ReplyTimeout returns Timeout or its default.
func (s Sync) ReplyTimeout() time.Duration { return s.withDefaults().Timeout }

func (s Sync) withDefaults() Sync {
	if s.Every == 0 {
		s.Every = 64 * time.Second
	}
	if s.Tries == 0 {
		s.Tries = 3
	}
	if s.Timeout == 0 {
		s.Timeout = min(time.Second, s.Every/time.Duration(s.Tries))
	}
	if s.Tolerance == 0 {
		s.Tolerance = time.Hour
	}
	if s.StepAbove == 0 {
		s.StepAbove = jump
	}
	return s
}
