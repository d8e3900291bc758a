package sim

import (
	"strconv"
	"time"
)

// Time is true simulated time, in nanoseconds since the start of the run. Observers, checkers and models can see it;
// processes cannot.
type Time int64

// Local is a reading of one node's own clock, in nanoseconds. It is the only kind of time that a process sees. A clock
// that runs behind reads less than zero at the start of a run, so the zero Local can be in the future. Do not use it to
// mean "no deadline": keep a separate flag next to a lease's expiry time, for example.
type Local int64

// These are the units of time, in nanoseconds. They have no type, so 60 * sim.Second can be a [Time], a [Local], a
// time.Duration, or the parameter of a distribution.
const (
	Microsecond = 1000
	Millisecond = 1000 * Microsecond
	Second      = 1000 * Millisecond
	Minute      = 60 * Second
	Hour        = 60 * Minute
)

// Never is later than every event.
const Never Time = 1<<63 - 1

// lastInstant is the latest time at which an event can run. Timers, jobs and faults that are due later are moved to it.
const lastInstant = Never - 1

func (t Time) String() string  { return time.Duration(t).String() }
func (t Local) String() string { return time.Duration(t).String() }

// Add returns t + d, saturating at Never.
func (t Time) Add(d time.Duration) Time {
	if s := t + Time(d); d < 0 || s >= t {
		return s
	}
	return Never
}

// Sub returns t - u.
func (t Time) Sub(u Time) time.Duration { return time.Duration(t - u) }

// Sub returns t - u.
func (t Local) Sub(u Local) time.Duration { return time.Duration(t - u) }

// NodeID identifies a node: 0, 1, ..., Config.Nodes-1.
type NodeID int32

// Nobody is the NodeID of an event that belongs to no particular node, such as a partition.
const Nobody NodeID = -1

func (id NodeID) String() string {
	if id == Nobody {
		return "nobody"
	}
	return "n" + strconv.Itoa(int(id))
}
