package outage

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/brief"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Service holds what a finished run shows about its service.
type Service struct {
	From sim.Time // the end of the warm-up
	End  sim.Time

	// These are zero if there are no clients.
	History check.History
	Waits   []kv.Wait     // one per operation in History; nil if the run was not measured
	Timeout time.Duration // for one attempt

	Instance  *declare.Instance
	Role      string // the protocol's leading role, or ""
	Record    *Record
	Servers   int
	LastFault sim.Time // when a fault last began or ended; 0 if none did

	// View is the state at the end of the run. It is nil for external programs, of which only the history is known.
	View *sim.View

	Network   sim.Network // without any limit on bandwidth
	Calm      sim.Network // like Network, and without the delays that a timing model adds
	Links     *Links      // nil unless the bandwidth is limited
	Limit     string      // the key that sets Timeout, such as clients.deadline
	Saturated bool        // a processor was saturated

	Slowdowns  func(within measure.Span) []Slowdown // may be nil
	HeldBack   func(at sim.Time) Cause              // the delays that a timing model adds at a time, if any
	DiskWrite  time.Duration                        // the median time of a write
	DiskQueues bool                                 // each write waits for the earlier ones
}

// Dead returns a warning if the clients got almost nothing, or the service is down at the end.
func (s *Service) Dead() (w Warning, isDead bool) {
	w, isDead = s.symptom(s.recovery())
	if isDead {
		w.Cause = s.cause()
	} else if w, isDead = s.symptom(s.moment()); isDead {
		// The trouble is as brief as a start or a failover, so it counts only if waiting would not have helped.
		w.Cause = s.lastingCause()
		isDead = w.Cause.Name != ""
	}
	return w, isDead
}

// recovery returns the time that an ordinary start or failover may take.
func (s *Service) recovery() time.Duration {
	const (
		elections = 5 // Progress.Settles also allows for very bad luck, which is too long to stay quiet
		minimum   = time.Second
		unstated  = 2 * time.Second
	)
	if s.Instance.Progress == nil {
		return unstated
	}
	return max(minimum, s.Instance.Progress.Settles/declare.Elections*elections)
}

// moment returns the time for which a service must fail if it is known that it cannot recover.
func (s *Service) moment() time.Duration { return min(time.Second, s.End.Sub(s.From)/10) }

// canServe reports whether clients could use the service at the end, as far as the protocol tells.
func (s *Service) canServe() bool {
	switch {
	case s.View == nil:
		return true
	case s.Instance.Serving == nil && s.Instance.ServesAt == nil:
		return s.isAccessible()
	}
	return s.Instance.Available(*s.View, s.Servers)
}

// symptom returns the warning without its cause, if the service failed for at least the given time.
func (s *Service) symptom(least time.Duration) (w Warning, isDead bool) {
	warn := func(symptom Symptom, facts string) (Warning, bool) {
		return Warning{Symptom: symptom, Facts: facts}, true
	}
	canServe := s.canServe()
	silent := s.finalSilence(anyOperation)
	if !canServe && s.isDown(silent, least) {
		return warn(Down, s.describe(silent))
	}
	if t := s.tally(s.From, least); t.isAlmostNothing(least) {
		return warn(AlmostNothing, t.String())
	}
	if s.isBeyondChance(silent, least) {
		return warn(NothingAtEnd, s.describe(silent))
	}
	lastQuarter := s.End - (s.End-s.From)/4
	if t := s.tally(lastQuarter, least); t.isAlmostNothing(least) {
		return warn(NothingAtEnd, fmt.Sprintf("%v after %v", t, brief.Time(lastQuarter)))
	}
	if writes := s.finalSilence(isWrite); !canServe && s.isBeyondChance(writes, least) {
		return warn(DownForWrites, "reads still succeed, but "+writes.describe("write"))
	}
	if gap, found := s.silenceOverMostOfRun(); found && gap.Length() >= least {
		return warn(AlmostNothing, fmt.Sprintf("no operation succeeded from %v to %v", brief.Time(gap.From), brief.Time(gap.To)))
	}
	return w, false
}

// isDown reports whether a service that cannot serve at the end is down, and not just starting or failing over.
func (s *Service) isDown(silent silence, least time.Duration) bool {
	switch {
	case s.End.Sub(silent.lastSuccess) < least:
		return false
	case s.isBeyondChance(silent, least):
		return true
	case len(s.History) == 0: // without any operation, nothing shows that this is more than an election
		return s.lastingCause().Name != "" && s.End.Sub(s.LastFault) >= least
	}
	// The clients have finished, or send few requests.
	return s.End.Sub(s.LastFault) >= least
}

// silence describes the operations that have waited in vain since the last success.
type silence struct {
	successes   int
	lastSuccess sim.Time      // 0 if there was none
	meanLatency time.Duration // of the successes
	failedEarly int           // operations that failed before the last success
	retried     int           // successes whose first attempt timed out

	from, to   sim.Time // from the first of the waits to the last
	operations int
	failures   int // an estimate of the failed attempts
}

// finalSilence returns the silence at the end of the run, among the selected operations.
func (s *Service) finalSilence(selects func(*check.Operation) bool) silence {
	x := silence{from: sim.Never}
	var latencies float64
	for i, w := range s.Waits {
		if op := &s.History[i]; op.Outcome == check.OK && selects(op) {
			x.successes++
			x.lastSuccess = max(x.lastSuccess, op.Return)
			latencies += float64(w.Length())
			if s.Timeout > 0 && w.Length() >= s.Timeout {
				x.retried++
			}
		}
	}
	x.meanLatency = time.Duration(latencies / float64(max(x.successes, 1)))
	for i, w := range s.Waits {
		if op := &s.History[i]; op.Outcome == check.OK || !selects(op) {
			continue
		}
		if w.Until <= x.lastSuccess {
			x.failedEarly++
			continue
		}
		from := max(w.From, x.lastSuccess)
		x.from = min(x.from, from)
		x.to = max(x.to, w.Until)
		x.operations++
		x.failures += s.failuresIn(w.Until.Sub(from), w.UnderWay)
	}
	return x
}

// failuresIn returns the number of failed attempts that a wait without success stands for.
func (s *Service) failuresIn(wait time.Duration, isPending bool) int {
	timeout := cmp.Or(s.Timeout, s.End.Sub(0))
	if !isPending {
		return max(1, int(wait/timeout))
	}
	// A client with a timeout as long as the run never gives up. Half a run of waiting must be enough evidence.
	timeout = min(timeout, max(1, s.End.Sub(0)/8))
	return int(wait / timeout)
}

// isBeyondChance reports whether a silence lasts to the end of the run, and is too long for a service that works.
func (s *Service) isBeyondChance(x silence, least time.Duration) bool {
	if x.operations == 0 {
		return false
	}
	length := x.to.Sub(x.from)
	isSlowResponse := length < 3*x.meanLatency
	clientsFinished := s.End.Sub(x.to) > max(least, length/3)
	if length < least || isSlowResponse || clientsFinished {
		return false
	}
	// Only first attempts count, or the many retries during one outage would look like a lossy network.
	failedEarly := float64(x.failedEarly+x.retried) / float64(max(x.failedEarly+x.successes, 1))
	fails := max(unlucky, failedEarly, s.shareInaccessible())
	return math.Pow(fails, float64(x.failures)) <= byChance
}

// shareInaccessible returns the probability that a client picks a server that cannot respond, although others can.
func (s *Service) shareInaccessible() float64 {
	if s.View == nil || !s.isAccessible() {
		return 0
	}
	return 1 - float64(len(s.servers(s.isAccessibleAt)))/float64(s.Servers)
}

// describe says what the clients saw of a service that is dead at the end.
func (s *Service) describe(x silence) string {
	if x.operations == 0 {
		return "no client was waiting, but no server could have served one"
	}
	return x.describe("operation")
}

func (x silence) describe(noun string) string {
	if x.successes == 0 {
		return fmt.Sprintf("0 of %s succeeded", prose.Count(x.operations, noun))
	}
	return fmt.Sprintf("no %s succeeded after %v", noun, brief.Time(x.lastSuccess))
}

// tally counts the operations of a period.
type tally struct {
	successes, failures int
	from, to            sim.Time // from the first wait that failed to the last
}

// tally counts the operations from the given time on. A pending operation has failed once it has waited for the clients'
// timeout or for the time overdue. A success counts when it happens, since an overloaded service works on old requests.
func (s *Service) tally(from sim.Time, overdue time.Duration) tally {
	if s.Timeout > 0 {
		overdue = min(overdue, s.Timeout)
	}
	t := tally{from: sim.Never}
	for i, w := range s.Waits {
		switch op := &s.History[i]; {
		case op.Outcome == check.OK:
			if op.Return >= from {
				t.successes++
			}
		case op.Invoke < from, w.UnderWay && w.Length() < overdue:
		default:
			t.failures++
			t.from = min(t.from, op.Invoke)
			t.to = max(t.to, w.Until)
		}
	}
	return t
}

// isAlmostNothing also requires that the failures span some time, since clients can fail very often in one election.
func (t tally) isAlmostNothing(least time.Duration) bool {
	return IsAlmostNothing(t.successes, t.successes+t.failures) && t.to.Sub(t.from) >= least
}

func (t tally) String() string {
	return fmt.Sprintf("%d of %s succeeded", t.successes, prose.Count(t.successes+t.failures, "operation"))
}

// waitedIn returns the time within a span in which some client was waiting.
func (s *Service) waitedIn(span measure.Span) (waited time.Duration) {
	covered := span.From // the waits are ordered by their start
	for i, w := range s.Waits {
		if until := min(w.Until, span.To); until > covered && s.History[i].Invoke < span.To {
			waited += until.Sub(max(w.From, covered))
			covered = until
		}
	}
	return waited
}
