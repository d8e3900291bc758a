package sim

import (
	"errors"
	"fmt"
	"math"
	"time"
)

// Processor models the time that a node spends on computation (see Config.Processor). It does one [Job] at a time.
//
// Messages that arrive and timers that expire wait in one FIFO queue. The processor spends the cost of the first one,
// and then runs its handler. The handler's writes, timers and notes take effect at that instant. Its sends and its calls
// of [Env.Charge] become jobs, which the processor does in order before it takes the next event. A message leaves when
// its job is done, so a broadcast takes longer in a larger cluster. A message that waits for a write becomes a job once
// the write is durable.
//
// [Slow] multiplies every cost, and a pause suspends the work. A crash loses all jobs, including messages that have not
// left. A handler that a [CrashDuring] interrupts sends at once, so that the crash can still cut a broadcast short. Init
// costs nothing, apart from its sends and charges.
//
// Forks share a Processor, so it must have no mutable state. If it has a Validate() error method, New calls it.
type Processor interface {
	// Cost returns how long a job takes, at least 0. The random stream r belongs to this job alone.
	Cost(job Job, r *Rand) time.Duration
	// Capacity returns how many messages may wait, or 0 for no limit. Further ones are dropped with the cause Overflow.
	// Timers, and messages that a node sends to itself, are never dropped.
	Capacity() int
}

// Job is one piece of work for a [Processor].
type Job struct {
	Kind  Kind   // Deliver, Timeout or Send
	Node  NodeID // the node that does the work
	Peer  NodeID // the sender for Deliver, the receiver for Send, and Nobody for Timeout
	Value any    // the message, or the timer's tag
	Size  int    // of the message, in bytes (see SizeOf); 0 for Timeout
}

// FixedCosts is a [Processor] with constant costs. A message that a node sends to itself is free, but waits its turn.
type FixedCosts struct {
	Receive time.Duration // for each received message
	Send    time.Duration // for each sent message
	Timer   time.Duration // for each timer that fires
	Byte    float64       // nanoseconds for each byte of a received or sent message
	Queue   int           // how many messages may wait; 0 means no limit
}

// Cost returns the cost of the job's kind, plus that of its bytes.
func (c FixedCosts) Cost(job Job, _ *Rand) time.Duration {
	bytes := time.Duration(math.Round(float64(c.Byte * float64(job.Size))))
	switch {
	case job.Kind == Timeout:
		return c.Timer
	case job.Peer == job.Node: // a message to the node itself is free
		return 0
	case job.Kind == Send:
		return c.Send + bytes
	}
	return c.Receive + bytes
}

// Capacity returns Queue.
func (c FixedCosts) Capacity() int { return c.Queue }

// Validate reports every negative cost.
func (c FixedCosts) Validate() error {
	var errs []error
	check := func(valid bool, field string, value any) {
		if !valid {
			errs = append(errs, fmt.Errorf("FixedCosts.%s is %v, want 0 or more", field, value))
		}
	}
	check(c.Receive >= 0, "Receive", c.Receive)
	check(c.Send >= 0, "Send", c.Send)
	check(c.Timer >= 0, "Timer", c.Timer)
	check(c.Byte >= 0 && !math.IsInf(c.Byte, 0), "Byte", c.Byte)
	check(c.Queue >= 0, "Queue", c.Queue)
	return errors.Join(errs...)
}

// Charge keeps the node's [Processor] busy for d, for work such as checking a signature. The handler's later sends, and
// the node's next event, wait for it. Observers see a [Charged] note when it is done. On a node without a processor,
// Charge does nothing.
func (e *Env) Charge(d time.Duration) {
	w := e.world()
	if d < 0 {
		panic(misuse{fmt.Sprintf("%v charged %v of work, want 0 or more", e.id, d)})
	}
	if d > 0 && w.nodes[e.id].hasProcessor() {
		w.addToOutbox(e.id, job{slot: noSlot, charge: d})
	}
}

// Charged is the note that ends the work of an [Env.Charge]. Its value is the argument of that call.
type Charged time.Duration

func (c Charged) String() string { return "work " + time.Duration(c).String() }

// Usage sums up what a node's [Processor] has done since the run began, across restarts.
type Usage struct {
	Busy    time.Duration // time spent on jobs, including the current one
	Handled uint64        // messages and timers whose work is done
	Waited  float64       // the total time that those spent in the queue, in ns; under overload it would overflow a Duration
	Dropped uint64        // messages that found the queue full
	Queued  int           // messages that are waiting now
}

// Usage returns the usage of a node's processor, and whether the node has one.
func (v View) Usage(id NodeID) (Usage, bool) {
	v.w.checks.accessed.Usage = true // tells a model checker that the caller depends on the usage
	if !v.w.nodes[id].hasProcessor() {
		return Usage{}, false
	}
	p := v.w.extras[id].processor
	usage := p.usage
	if v.w.isWorking(id) { // add the work on the current job so far
		usage.Busy += v.Now().Sub(p.workingSince)
	}
	return usage, true
}
