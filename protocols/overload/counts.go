package overload

import (
	"time"

	"lightcone/sim"
)

// Counts holds a server's counters for the current incarnation.
type Counts struct {
	Came    int // requests that arrived
	Served  int // executed and answered
	Refused int // rejected because the queue was full
	Expired int // dropped because they had waited too long

	Began  int           // requests whose service began
	Waited time.Duration // total waiting time of those requests
	Area   time.Duration // time integral of the queue length, up to its last change
	Worked time.Duration // total time for which completed requests occupied a worker
	Since  sim.Local     // when this incarnation began
}

// waitSums holds Counts.Waited and Counts.Area as floats, in nanoseconds. A Duration overflows at 292 years, which the
// sums of a long overload can reach.
type waitSums struct{ waited, area float64 }

// waitsAt returns the waits at the given local time, including the queue up to then.
func (s *Server) waitsAt(now sim.Local) waitSums {
	w := s.waits
	w.area += float64(float64(s.queue.len()) * float64(now.Sub(s.changed)))
	return w
}

// Add returns the sum of two incarnations' counters, keeping a's Since.
func (a Counts) Add(b Counts) Counts {
	a.Came += b.Came
	a.Served += b.Served
	a.Refused += b.Refused
	a.Expired += b.Expired
	a.Began += b.Began
	a.Waited += b.Waited
	a.Area += b.Area
	a.Worked += b.Worked
	return a
}

// CountsAt returns the counts at the given local time, including the queue and the work in progress up to then.
func (s *Server) CountsAt(now sim.Local) Counts {
	c := s.Counts
	c.Area += time.Duration(s.queue.len()) * now.Sub(s.changed)
	for i := range s.workers {
		if s.workers[i].busy {
			c.Worked += now.Sub(s.workers[i].since)
		}
	}
	return c
}
