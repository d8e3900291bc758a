package overload

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/stats"
	"lightcone/sim"
)

// Law is the distribution of service times.
type Law string

// The service time distributions.
const (
	Exponential Law = "exponential"
	Constant    Law = "constant"
)

// Discipline is the order in which waiting requests are served.
type Discipline string

// The disciplines.
const (
	FIFO Discipline = "fifo" // first come, first served
	LIFO Discipline = "lifo" // last come, first served
)

// Bug is an implementation bug that is planted on purpose. The empty Bug plants nothing.
type Bug string

// The planted bugs.
const (
	// NoBound queues requests even when the queue is full.
	NoBound Bug = "no-bound"
	// LostWorker leaves a worker idle after it drops a request, until another request arrives.
	LostWorker Bug = "lost-worker"
	// LostRequest also drops the request behind an expired one.
	LostRequest Bug = "lost-request"
)

// Bugs returns all bugs.
func Bugs() []Bug { return []Bug{NoBound, LostWorker, LostRequest} }

// Config configures a server.
type Config struct {
	Service    time.Duration // mean service time of a request
	Law        Law
	Workers    int           // number of requests served concurrently
	Queue      int           // maximum number of waiting requests; 0 means no limit
	Discipline Discipline    // default FIFO
	Patience   time.Duration // a request that has waited longer is dropped; 0 means never
	Bug        Bug
}

// Validate reports every problem with the configuration.
func (c Config) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("overload: Config."+format, args...)) }
	if c.Service <= 0 || c.Service > longest {
		bad("Service is %v, want more than 0s, at most %v", c.Service, longest)
	}
	if c.Law != Exponential && c.Law != Constant {
		bad("Law is %q, want %s or %s", c.Law, Exponential, Constant)
	}
	if c.Workers < 1 || c.Workers > maxWorkers {
		bad("Workers is %d, want 1 to %d", c.Workers, maxWorkers)
	}
	if c.Queue < 0 {
		bad("Queue is %d, want 0 (any number) or more", c.Queue)
	}
	if c.Discipline != "" && c.Discipline != FIFO && c.Discipline != LIFO {
		bad("Discipline is %q, want %s or %s", c.Discipline, FIFO, LIFO)
	}
	if c.Patience < 0 {
		bad("Patience is %v, want 0s (no limit) or more", c.Patience)
	}
	if c.Bug != "" && !slices.Contains(Bugs(), c.Bug) {
		bad("Bug is %q, want none or one of %s", c.Bug, strings.Trim(fmt.Sprint(Bugs()), "[]"))
	}
	return errors.Join(errs...)
}

const (
	longest    = 24 * time.Hour
	maxWorkers = 10_000 // workers
)

// draw samples a service time.
func (c Config) draw(r *sim.Rand) time.Duration {
	if c.Law == Constant {
		return c.Service
	}
	return time.Duration(float64(stats.Exponential(r.Float64) * float64(c.Service)))
}
