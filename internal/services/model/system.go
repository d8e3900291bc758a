package services

import (
	"time"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// System describes services that call each other, and their users.
type System struct {
	Services []Service
	Users    Users
	Refusal  time.Duration // time until a caller learns that an instance has crashed, about a round trip; default 1 ms
	Bug      Bug
	// ErrorFaults says that a run may have sim.FailRequests faults, so that every run reports the share of failed requests.
	ErrorFaults bool
}

// Law is a distribution of durations, in nanoseconds. The distributions in models/dist implement it.
type Law interface{ Sample(*sim.Rand) float64 }

// Service is a group of identical instances. At an instance, a request waits for a worker, is processed, makes its
// calls, and gets a response.
type Service struct {
	Name          string
	Instances     int     // default 1; with Scale, the initial number, by default its Min
	Workers       int     // requests that an instance serves concurrently; default 1
	Time          Law     // processing time per request; nil means none. The fault slow multiplies it
	Split         bool    // Time is the total for all instances, and each takes its share
	Errors        float64 // probability that processing ends in an error
	Async         bool    // free the worker once processing is done, instead of holding it during the calls
	Silent        bool    // a crashed instance does not respond, like a machine that is gone; otherwise calls to it are refused
	Interruptible bool    // processing stops when the caller cancels the request; otherwise it runs to its end
	PreEmpt       bool    // an urgent request takes the worker of a non-urgent one, which fails
	Own           Law     // time between background requests that each instance generates itself; nil means none
	Queue         Queue
	RateLimit     *RateLimit // requests above the limit are Shed before they reach the queue
	Calls         []Step     // run in order

	// Endpoints replaces Time, Errors and Calls if the service handles several kinds of request. Background requests and
	// a store's copies go to the first endpoint.
	Endpoints []Endpoint

	Balancer Balancer
	Reports  time.Duration // for LeastLoaded and TwoChoices: interval between load reports; 0 means each caller counts its own calls in flight
	Health   *Health
	Outliers *Outliers
	// Panic is Envoy's panic threshold: if less than this share of the instances is healthy and not ejected, callers use
	// all instances. With 0, calls fail as BreakerOpen when no instance is left. The default is 0.5 with Outliers.
	// Because of Envoy's overprovisioning factor of 1.4, callers never panic while at least 5 of 7 instances are usable.
	Panic   *float64
	Scale   *Scale
	Effects Effects

	// At most one of the following may be set.
	Cache    *Cache
	Messages *Messages
	Job      *Job
	Store    bool // keep a version of each key on disk, to detect stale reads; the instances are shards
	Replica  *Replica
}

// Queue configures each instance's request queue. Urgent requests go ahead of all others.
type Queue struct {
	Limit *int // maximum number of waiting requests; nil means no limit
	Order Order
	// CoDel and AdaptiveLIFO treat the queue as standing once waits have been above Target for an Interval. The
	// defaults are 5 ms and 100 ms.
	Target, Interval time.Duration
}

// Order is a queue discipline.
type Order string

// The queue disciplines. The default is FIFO.
const (
	FIFO         Order = "fifo"
	LIFO         Order = "lifo"
	AdaptiveLIFO Order = "adaptive-lifo" // FIFO, but LIFO while there is a standing queue (Maurer, Fail at Scale, ACM Queue 13(8), 2015)
	ByDeadline   Order = "deadline"      // earliest propagated deadline first; requests without one go last
	CoDel        Order = "codel"         // FIFO; with a standing queue, sheds requests that waited longer than Target (Maurer's variant)
)

// Step is a set of calls made in parallel. The next step starts when all have ended. The request fails as soon as one
// call fails.
type Step struct {
	Calls []Call
	OneOf bool // make at most one of the calls, chosen by their Chances, which must add up to 1 or less
}

// Call describes a call to a service.
type Call struct {
	To       string
	Endpoint string   // required if the callee has Endpoints
	Chance   *float64 // probability that the call is made; nil means 1
	On       Access   // make the call only for reads or only for writes; empty means both
	NoWait   bool     // the request continues without waiting for the response
	Urgent   bool     // the call and all its downstream calls are urgent

	Times    int           // number of parallel calls, each for a different key; default 1
	Count    Law           // replaces Times with a distribution of plain numbers, sampled for each request and rounded; may give 0
	Parallel int           // for Times and Count: the maximum number of the calls in flight, so 1 makes them in sequence; 0 means all
	Each     bool          // call every instance in service, plus removed ones if Need requires them; a response that lacks a shard is Degraded
	Need     int           // for Times and Each: the number of responses needed; 0 means all
	Merge    time.Duration // the caller's processing time per call, after the step

	Timeout    time.Duration // per attempt; 0 means none
	Deadline   time.Duration // across all attempts; 0 means none
	Propagate  bool          // send the deadline to the callee, which passes it on in all further calls
	Retry      kv.Retrier    // nil means a single attempt
	Budget     kv.Budget     // limits retries and hedges, per calling instance
	RetryLimit *RateLimit    // each retry and hedge takes a token, per calling instance
	// Avoid keeps retries away from the instances that the call has tried, like Envoy's previous_hosts predicate. The
	// balancer chooses again up to Reselect times, by default once, and the last choice stands. LeastLoaded and Hash
	// would repeat their choice, so they leave those instances out. So does Free, if another instance has a free worker.
	Avoid    bool
	Reselect int
	Cancel   bool          // cancel attempts that time out, hedges that lose, and calls that their request no longer needs, as gRPC does
	Hedge    time.Duration // delay before also trying a second instance; 0 means never
	Breaker  *Breaker
	Limit    int // bulkhead: maximum calls in flight per calling instance; further calls fail immediately. 0 means no limit
	Fallback Fallback
}

// Access is whether a request reads or writes.
type Access string

// The kinds of access.
const (
	Reads  Access = "reads"
	Writes Access = "writes"
)

// Fallback is the substitute for a failed call. The response is then Degraded.
type Fallback string

// The fallbacks. The default is none.
const (
	OldValue Fallback = "old"     // the caller's last response to a read of the key, if there was one
	Partial  Fallback = "partial" // continue without a result
)

// Breaker is a circuit breaker: after many failures, calls fail immediately (Nygard, Release It!, 2007). Each calling
// instance has its own.
type Breaker struct {
	Window   int           // number of recent attempts considered; default 20
	Failures float64       // share of failures in a full Window at which the breaker opens; default 0.5
	Open     time.Duration // time until the breaker becomes half-open; default 5 s
	Probes   int           // attempts admitted when half-open; the breaker closes if all succeed; default 1
}

// Balancer is the policy by which each caller chooses an instance.
type Balancer string

// The balancers. The default is Hash for a Store and with EffectsOnce, otherwise Free for deliveries from Messages, and
// otherwise RoundRobin.
const (
	RoundRobin  Balancer = "round-robin"
	Random      Balancer = "random"
	LeastLoaded Balancer = "least-loaded"
	TwoChoices  Balancer = "two-choices"
	Hash        Balancer = "hash" // consistent hashing of the key, by highest random weight (Thaler and Ravishankar 1998)
	Free        Balancer = "free" // calls wait at the caller until it has fewer calls in flight to some instance than that instance has workers
)

// Health configures health checks, which take instances out of service and put them back. If no instance is healthy,
// all are called.
type Health struct {
	Every   time.Duration // interval between checks; default 1 s. A check fails if it is unanswered when the next one starts
	Out, In int           // consecutive failures to take an instance out, and passes to put it back; defaults 3 and 2
	Waiting time.Duration // also fail the check if a request has waited longer than this; 0 means never
}

// Scale configures autoscaling, which adjusts the number of instances to keep a per-instance metric at its target. It
// removes unhealthy instances first. The Kubernetes policy has other defaults than those given here.
type Scale struct {
	Min, Max int // Min defaults to 1
	Policy   ScalePolicy
	Metric   Metric
	Target   float64       // default 0.6 for Utilisation and CPU, 10 for Backlog
	Every    time.Duration // interval between evaluations; default 10 s
	WarmUp   time.Duration // time until a new instance is in service
	CoolDown time.Duration // minimum time between changes

	Tolerance *float64       // no change while the metric is within this share of the Target; default 0
	Window    *time.Duration // the group shrinks only to the largest size that was recommended within this time; default 0
}

// Metric is the metric that a scaling group tracks.
type Metric string

// The scaling metrics. The default is Utilisation.
const (
	Utilisation Metric = "utilisation" // share of workers that were busy since the last evaluation
	CPU         Metric = "cpu"         // like Utilisation, but a worker that waits for a call is not busy
	Backlog     Metric = "backlog"     // requests at the instances, plus messages waiting for them
)

// Effects specifies how duplicate writes and messages are handled. Both modes remember every write and message.
type Effects string

// The modes of Effects. By default, duplicates are not tracked.
const (
	EffectsCounted Effects = "counted" // duplicates take effect and are counted
	EffectsOnce    Effects = "once"    // a token on disk keeps duplicates from taking effect, and the run checks this
)

// Cache serves reads of the keys that it holds, and makes its calls for misses and writes. It is Async unless Blocking
// is set.
type Cache struct {
	TTL          time.Duration // 0 means entries never expire
	Size         int           // keys per instance, with LRU eviction; 0 means no limit
	SingleFlight bool          // a miss waits for an in-flight fetch of the same key
	Invalidate   bool          // a write removes its key from all instances
	Blocking     bool          // a miss or a write holds its worker until it is answered, unless the service is Async
}

// Messages is a message queue between services. It responds to a request once the request is on disk, then delivers it
// to each of its calls. Only To, Chance and On of those calls are used. An instance counts a message's deliveries in
// memory, so the count toward Deliveries starts again when the instance restarts.
type Messages struct {
	AtMostOnce bool          // remove a message before delivery, instead of on acknowledgment
	Visibility time.Duration // time until an unacknowledged delivery is repeated; default 30 s
	Deliveries int           // deliveries after which a message becomes a dead letter; 0 means no limit
	Limit      int           // maximum messages per instance; further ones are rejected. 0 means no limit
}

// Job repeats its calls for a number of steps per request. When a call fails, the job rolls back to its last
// checkpoint.
type Job struct {
	Steps      int           // number of repetitions
	Every      int           // steps between checkpoints; 0 means no checkpoints
	Checkpoint *Call         // the call that writes a checkpoint; nil means checkpoints take no time
	Restart    time.Duration // delay after a failure; default 1 s
}

// Replica serves reads from copies of a Store's writes. It applies a copy without making its calls.
type Replica struct {
	Of  string
	Lag Law // delay before a write is sent to the replica; nil means none
}

// Users are the clients. They are nodes, numbered after those of the services.
type Users struct {
	Call    Call       // an empty To is the first service
	Entries []Entry    // replaces the To and Endpoint of Call with a random choice for each operation
	Asks    []Workload // one per user
	Surges  []Surge    // in time order, without overlaps
	Curve   Curve      // nil means a steady load; a curve includes the effect of the Surges

	Start time.Duration // when the workloads begin, since the start of the run
}

// Curve makes the users' rate change over time. Unlike a surge, it does not count as a fault. Times are since the start
// of the run. The curves of package workload implement it.
type Curve interface {
	// Stretch returns the actual length of a wait of the workload that starts at time now.
	Stretch(now, wait time.Duration) time.Duration
	// Varies reports whether the rate changes between two times.
	Varies(from, to time.Duration) bool
	// Mean returns the mean rate per second between two times.
	Mean(from, to time.Duration) float64
}

// Workload generates a user's operations. It must have no mutable state.
type Workload interface {
	// Next returns operation n, counting from 0; ok is false if there are no more.
	Next(n uint64, r *sim.Rand) (a Ask, ok bool)
}

// Ask describes an upcoming operation.
type Ask struct {
	Wait  time.Duration // from the end of the previous operation or, if Open, from its start
	Open  bool
	Write bool
	Key   uint32
}

// Surge is an interval of changed load, in which users' waits between operations elapse Factor times as fast.
type Surge struct {
	At, For time.Duration
	Factor  float64 // more than 0
}

// Bug is an implementation bug to plant.
type Bug string

// The bugs, each with the check that catches it.
const (
	LostRequest    Bug = "lost-request"    // LittlesLaw: shedding a request also loses the next one
	IdleWorker     Bug = "idle-worker"     // WorkConserved: a worker stays idle after it sheds a request
	AckBeforeDisk  Bug = "ack-before-disk" // NoMessageLost: a queue responds before the message is durable
	VolatileTokens Bug = "volatile-tokens" // OnceOnly: tokens are forgotten in a crash
)

// The checks of a run. The last two apply only to systems that have such services.
const (
	LittlesLaw    = "Little's law at every queue"
	WorkConserved = "no worker idles while a request waits"
	NoMessageLost = "no acknowledged message is lost"
	OnceOnly      = "effects happen once"
)
