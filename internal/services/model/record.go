package services

import (
	"time"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// Record holds the statistics of a run. Its size does not depend on the number of requests. All times are true time.
type Record struct {
	System  *System
	Edges   []Edge
	Periods []Period    // cover the whole run without gaps; at most a few hundred, nearly all of equal length
	First   int         // the first period after the warm-up
	Stays   []Histogram // by service, after the warm-up: time from arrival to response, for requests that got a worker
	Ages    []Histogram // by service, after the warm-up: time from a message's arrival to its acknowledgment
	Waiting Histogram   // ages of the operations in flight at the end
	Overdue int         // how many of those are older than a user's timeout for one attempt
	Marks   []Mark      // the first thousand of each kind, and the last fault
	Slowest []Path      // after the warm-up, slowest first; empty unless Books.Paths is set
	Checks  []Check

	Entries []EntryCounts // after the warm-up, in the order of System.AllEntries

	// Followed holds, by entry, the outcomes of the operations that began after the warm-up or were in flight at the end,
	// even if they ended after the run. Its Waiting histograms have those that never ended. It is nil unless
	// [Books.Follow] has filled it in.
	Followed []EntryCounts
	// ByAccess has the outcomes of the reads and of the writes that began after the warm-up. [Books.Follow] updates them.
	ByAccess map[Access]*EntryCounts

	Unfinished []Unfinished // by service

	Loads  [][]Load // by service and instance, after the warm-up
	Probes []Probe  // probes of half-open breakers that have no timeout and are unanswered at the end

	// Faults is the number of faults that began, one for each node that a fault hit. Surges are not counted, nor are
	// faults on instances that their scaling group did not run. Unhealed is the number still active at the end.
	Faults, Unhealed int
	// AtFaults holds the cumulative traffic at each of the first 64 times at which a fault began or ended.
	AtFaults []Traffic
}

// Load is the demand on one instance. Integrals over time are in nanoseconds.
type Load struct {
	Arrived, Started int     // requests that arrived, and requests that got a worker
	Busy             float64 // time integral of busy workers
	Reserved         float64 // like Busy, but as seen by callers that wait for a free worker: from sending a request to its response
}

// Probe is an attempt that a half-open breaker is waiting for.
type Probe struct {
	Edge int // index in Record.Edges
	Age  time.Duration
}

// Traffic is the number of calls and attempts on each edge from the start of a run to a time.
type Traffic struct {
	Time            sim.Time
	Calls, Attempts []int
}

// Histogram counts durations.
type Histogram = measure.Histogram

// Edge is a call in the system's call graph.
type Edge struct {
	From, To int // indexes in System.Services; From may be TheUsers
	Call     *Call
	// FromEndpoint is the endpoint of From that makes the call, or empty.
	FromEndpoint string
}

// TheUsers stands for the users wherever a service index is expected.
const TheUsers = -1

// Period holds the counts for one time interval. An activity is counted in the period in which it ends.
type Period struct {
	From, To sim.Time
	Users    UserCounts
	Services []Counts
	Edges    []EdgeCounts
}

// Outcome is how a request, an attempt or a call ended.
type Outcome uint8

// The outcomes. Every outcome after Degraded is an error.
const (
	OK          Outcome = iota
	Degraded            // answered with a fallback, or with a shard missing
	Failed              // the work ended in an error
	Full                // the queue was full
	Shed                // shed by CoDel or by a rate limit
	Late                // the deadline had passed
	PreEmpted           // preempted by an urgent request
	Crashed             // the instance was down or crashed
	TimedOut            // no response arrived in time
	BreakerOpen         // the caller did not try, because its breaker was open or no instance was usable
	Bulkhead            // the caller had too many calls in flight
	CallFailed          // for a request: a call that it needed failed
	outcomes
)

func (o Outcome) String() string {
	return [...]string{"ok", "degraded", "error", "queue full", "shed", "deadline passed", "pre-empted", "crashed", "timed out", "breaker open",
		"bulkhead full", "a call failed"}[min(o, CallFailed)]
}

// Good reports whether the outcome is a response that is not an error.
func (o Outcome) Good() bool { return o <= Degraded }

// Tally counts by Outcome.
type Tally [outcomes]int

// Good returns the number of outcomes that were not errors.
func (t *Tally) Good() int { return t[OK] + t[Degraded] }

// All returns the total number of outcomes.
func (t *Tally) All() (n int) {
	for _, k := range t {
		n += k
	}
	return n
}

// UserCounts holds the results as users saw them.
type UserCounts struct {
	Asked        int
	Ended        Tally         // by root cause, wherever it occurred; never CallFailed
	Latency      Histogram     // time until a response, good or not, or until the user gave up
	Good         Histogram     // the part of Latency that excludes errors
	GaveUp       int           // operations that got no response of any kind
	Limited      int           // the part of Ended[Shed] that a rate limit rejected
	Patience     time.Duration // the shortest wait among those operations
	Reads, Stale int           // answered reads of a Store, and those that missed a write acknowledged before they began
}

// Operation is one user operation, with all its attempts.
type Operation struct {
	Entry    int // index in System.AllEntries
	From, To sim.Time
	Outcome  Outcome
	Pending  bool // still in flight at To, the end of the run; the Outcome is unset
}

// EntryCounts holds the results of the operations of one Entry. It does not count reads.
type EntryCounts struct {
	UserCounts
	Waiting Histogram // as in Record
	Overdue int
}

// Counts holds a service's counters, summed over its instances. Sums of times and time integrals are in nanoseconds.
type Counts struct {
	Arrived  int
	Ended    Tally
	Canceled int // requests that ended because their caller canceled them; they are not in Ended
	Limited  int // the part of Ended[Shed] that the rate limit rejected
	Blamed   int // user operations whose error originated at this service or on a call to it
	Vain     int // good responses that the caller was no longer waiting for

	Served                 int     // requests that got a worker and were answered; the next three sums cover these
	Waited, Worked, Called float64 // time waiting for a worker, working, and waiting for other services

	Queued    float64 // time integral of requests waiting for a worker
	Busy      float64 // time integral of occupied workers, whether working or waiting for calls
	Working   float64 // time integral of requests being worked on
	Capacity  float64 // time integral of workers on instances that are up and, in a scaling group, warm or still busy
	InService float64 // time integral of instances that are up, warm and in service
	Longest   int     // peak number of waiting requests
	Ejected   int     // how often health checks removed an instance while no fault was active
	Resized   int     // how often the autoscaler changed the number of instances

	Outliers, Spared int // ejections by outlier detection, and those that Outliers.MaxEjected prevented

	Hits, Misses, Joined int // for Cache: reads served from memory, fetched, and joined to another read's fetch

	Backlog float64 // for Messages: time integral of stored messages
	Deepest int     // peak number of stored messages

	// Over a whole run, each accepted message is acknowledged, dead, dropped or still stored. Dead counts dead letters.
	// Dropped counts at-most-once messages that were not acknowledged within Messages.Visibility, and messages that the
	// disk lost. A message that a crash kept from reaching the disk is subtracted from Accepted at the restart.
	Accepted, Acknowledged, Dead, Dropped int

	Effects, Repeated int // writes and messages that took effect, and how many of them were duplicates

	Steps, Undone, Restarts int // for Job: steps completed, steps lost to rollbacks, and rollbacks
}

// EdgeCounts holds the counters for the calls of an Edge.
type EdgeCounts struct {
	Calls                     int   // every call of a Times or Each fan-out counts
	Attempts, Retries, Hedges int   // Attempts includes retries and hedges
	Tried                     Tally // how attempts ended
	Ended                     Tally // how calls ended, before any fallback
	Canceled, Withdrawn       int   // canceled calls and canceled attempts; they are not in Ended and Tried
	Fallbacks                 int
	Denied                    int // retries and hedges that the budget or the rate limit did not allow
	Opened                    int // how often a breaker opened
	MostAttempts              int // the highest number of attempts that one call reached, including hedges
}

// Open returns the number of calls that began, minus those that ended or were canceled.
func (c *EdgeCounts) Open() int { return c.Calls - c.Ended.All() - c.Canceled }

// Mark is an event on the timeline.
type Mark struct {
	Time    sim.Time
	Kind    MarkKind
	Service int    // TheUsers if no service is involved; for a breaker, the called service
	Text    string // such as "db/1 crashes"
	Spare   bool   // the event concerns an instance that its scaling group was not using at the time
	Slows   bool   // a fault begins that slows an instance or its disk
}

// MarkKind is the type of a Mark.
type MarkKind uint8

// The kinds of marks. A surge counts as a fault.
const (
	FaultBegins MarkKind = iota
	FaultEnds
	BreakerOpens
	BreakerCloses
	TakenOut
	PutBack
	Scaled
	markKinds
)

// Path is the critical path of an operation: what it was waiting for at each moment, without gaps.
type Path struct {
	From, To sim.Time
	Outcome  Outcome
	Legs     []Leg
}

// Leg is a part of a Path.
type Leg struct {
	From, To sim.Time
	Place    // the callee for Travelling and Unanswered; for Pausing, the caller, whose Service may be TheUsers
	Doing    Doing
}

// Doing is the activity on which a Leg spent its time.
type Doing string

// The activities of a Leg.
const (
	Queueing   Doing = "waiting"
	Working    Doing = "working"
	Travelling Doing = "network"
	Unanswered Doing = "no answer" // the request or its response was lost, or the instance was down or paused
	Pausing    Doing = "held back" // a backoff, or a wait for a free instance or for another request's cache fetch
)

// Check is the result of one check, such as LittlesLaw.
type Check struct {
	Name   string
	Holds  bool
	Detail string
	At     sim.Time // time of the first violation; Little's law is checked at the end
}
