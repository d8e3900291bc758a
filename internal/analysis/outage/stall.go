package outage

import (
	"math"
	"slices"
	"sort"
	"sync"
	"time"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Stall is a period in which nothing of one kind succeeded. It never overlaps an outage that was already known.
type Stall struct {
	measure.Interval
	Reads, Writes bool // the kinds of operations that stalled
}

// History is what the clients of a run saw.
type History struct {
	Operations check.History
	Waits      []kv.Wait // one for each operation
	Refused    []string  // the kinds of operations that the store never serves
	Nodes      int       // servers and clients

	Client    kv.ClientConfig // the timeouts, retries and lanes of each client
	RoundTrip time.Duration   // a slow round trip without faults or queues
	Loss      float64         // the share of messages that the network loses without faults
	Bursts    Bursts

	IsStartup func(Stall) bool // reports whether a stall is only the time that the store needs to come up
}

// nodeOf returns the node of an operation's client. In a history, each incarnation of a client has a number of its own.
func (h *History) nodeOf(op *check.Operation) int { return op.Client % h.Nodes }

// Bursts describes the part of a network's loss that comes in bursts. The zero value means none.
type Bursts struct {
	Loss   float64 // the share of all messages
	Length float64 // the mean number of messages on one link; at least 1
}

const (
	// hops is the number of messages that a response may need, going through a follower and a quorum.
	hops = 8
	// hopsAtOneServer is how many of those one server sends, or receives.
	hopsAtOneServer = 3
	// fewestSuccesses are needed to estimate from the history how often attempts fail.
	fewestSuccesses = 10
	// maxRoundTrips is what an operation may take in a store that works. It includes a redirect and two phases.
	maxRoundTrips = 4
)

// find returns the stalls of some clients in the measured period of a report, in time order. w has watched the run.
// If includes is nil, they are the stalls of the whole service.
func (h *History) find(w *Watch, r *measure.Report, includes func(client int) bool) []Stall {
	clients := w.group(includes)
	reads := h.ofKind(false, clients, r).stalls()
	writes := h.ofKind(true, clients, r).stalls()
	var stalls []Stall
	for _, i := range slices.Concat(reads, writes).Union() {
		overlaps := func(other measure.Interval) bool { return other.From < i.To && i.From < other.To }
		stalls = append(stalls, Stall{i, slices.ContainsFunc(reads, overlaps), slices.ContainsFunc(writes, overlaps)})
	}
	return slices.DeleteFunc(stalls, h.IsStartup)
}

// patience returns how long the clients are prepared to wait for an operation. Clients that would retry for ever count
// with the timeout of one attempt.
func (h *History) patience() time.Duration {
	c := h.Client
	if c.Deadline > 0 && (c.Retry != nil || c.Deadline < c.Timeout) {
		return c.Deadline
	}
	return c.Timeout
}

// IsTimeoutAmple reports whether an attempt has time for an operation, as long as nothing holds its messages back.
func (h *History) IsTimeoutAmple() bool {
	return min(h.Client.Timeout, h.patience()) >= maxRoundTrips*h.RoundTrip
}

// kind holds the reads or the writes of a history.
type kind struct {
	*History
	report   *measure.Report
	clients  *group
	isWrite  bool
	failures []attempt // ordered by their ends
}

// attempt is a request that got no successful response in time.
type attempt struct {
	measure.Span
	client int     // its node
	fails  float64 // the probability of that if the service had worked; less than 1
}

func (h *History) ofKind(isWrite bool, clients *group, r *measure.Report) *kind {
	k := &kind{History: h, report: r, clients: clients, isWrite: isWrite}
	k.failures = slices.DeleteFunc(k.attempts(), func(a attempt) bool { return !isUpThroughout(r, a.Span) })
	sort.SliceStable(k.failures, func(i, j int) bool { return k.failures[i].To < k.failures[j].To })
	return k
}

// attempts returns the failed attempts that no trouble of their own client explains.
func (k *kind) attempts() (failed []attempt) {
	for i := range k.Operations {
		op := &k.Operations[i]
		if !k.has(op) {
			continue
		}
		for _, span := range k.failedAttempts(op, k.Waits[i]) {
			client := k.nodeOf(op)
			fails := max(k.failsAt(span.From, client), k.failsAt(span.To, client))
			if fails < 1 && !k.clients.hasOwnFault(sim.NodeID(client), span) {
				failed = append(failed, attempt{span, client, fails})
			}
		}
	}
	return failed
}

func (k *kind) has(op *check.Operation) bool {
	if isWrite(op) != k.isWrite || len(k.Refused) > 0 && slices.Contains(k.Refused, op.Op.Kind.String()) {
		return false
	}
	return k.clients.has(k.nodeOf(op))
}

// failedAttempts returns the attempts of an operation that ended without success. A history has no attempts, so they follow
// from the wait and the retry policy. A request that was rejected again and again counts once for each timeout.
func (h *History) failedAttempts(op *check.Operation, wait kv.Wait) (attempts []measure.Span) {
	c := h.Client
	if wait.Until.Sub(op.Invoke) < c.Timeout {
		if op.Outcome == check.OK || wait.UnderWay {
			return nil
		}
		return []measure.Span{{From: op.Invoke, To: wait.Until}}
	}

	random := sim.NewRand(uint64(op.ID), sim.ForStudy)
	var backoff time.Duration
	for from := op.Invoke; from.Add(c.Timeout) <= wait.Until; from = from.Add(c.Timeout + backoff) {
		attempts = append(attempts, measure.Span{From: from, To: from.Add(c.Timeout)})
		mayRetry := c.Retry != nil && c.Budget == kv.Budget{} // a budget may have stopped any retry
		if mayRetry {
			backoff, mayRetry = c.Retry.Next(len(attempts)+1, backoff, &random)
		}
		if !mayRetry {
			break
		}
	}
	return attempts
}

// failsAt returns the probability that a client's attempt fails although the service works. It is 1 if the client reaches
// no server.
func (k *kind) failsAt(at sim.Time, client int) float64 {
	c := k.clients.at(at)
	arrives := math.Pow((1-k.Loss)*(1-k.Bursts.Loss), hops) * max(c.spares, minSpared)
	searches := k.Client.Sticky && k.Client.Retry != nil
	return 1 - k.clients.reachOf(client, c, searches)*arrives*(1-unlucky)
}

// isUpThroughout reports whether a span is measured, and overlaps no known outage.
func isUpThroughout(r *measure.Report, s measure.Span) bool {
	next := sort.Search(len(r.Outages), func(i int) bool { return r.Outages[i].To > s.From })
	return s.From >= r.From && (next == len(r.Outages) || r.Outages[next].From > s.To)
}

// stalls returns the stalls of one kind of operation.
func (k *kind) stalls() (stalls measure.Intervals) {
	if len(k.failures) == 0 {
		return nil
	}
	gaps := k.gaps()
	usual := 0.0
	if successes := len(gaps) - 1; successes >= fewestSuccesses {
		usual = usualFailures(gaps)
	}
	// Each success begins another gap, and so another chance of bad luck.
	needed := math.Log(float64(len(gaps)) / byChance)
	longestIdle := sync.OnceValue(k.longestIdle) // most runs have no gap that needs it

	// A short timeout explains the failures, until some operations have shown that it is long enough.
	if k.patience() < maxRoundTrips*k.RoundTrip {
		gaps = gaps[min(fewestSuccesses, len(gaps)):]
	}
	for _, g := range gaps {
		if g.Length() <= k.patience() {
			continue
		}
		for _, attempts := range k.periodsOfTrying(g, longestIdle()) {
			extent := k.extent(attempts, g)
			isLong := k.upIn(extent).Total().Duration > k.patience()
			if isLong && k.evidence(attempts, usual) >= needed && k.clients.failedOnEverySide(attempts, extent) {
				stalls = append(stalls, k.upIn(k.prolonged(extent, g, longestIdle()))...)
			}
		}
	}
	return stalls
}

// gap is a [Silence] with its failed attempts.
type gap struct {
	measure.Span
	failures []attempt // those that ended in it
}

func (k *kind) gaps() []gap {
	plain := Silences(k.Operations, measure.Span{To: k.report.To}, k.has)
	gaps := make([]gap, len(plain))
	left := k.failures
	for i, g := range plain {
		n := 0
		for n < len(left) && left[n].To <= g.To {
			n++
		}
		gaps[i] = gap{g.Span, left[:n]}
		left = left[n:]
	}
	return gaps
}

// usualFailures estimates the probability q that an attempt fails. If attempts fail independently, a share q of the gaps has
// a failure, and half of them have more than log(1/2)/log(q). Unlike the share of failed attempts, neither figure depends on
// how long a few stalls are.
func usualFailures(gaps []gap) float64 {
	counts := make([]int, len(gaps))
	withFailures := 0
	for i, g := range gaps {
		counts[i] = len(g.failures)
		withFailures += min(counts[i], 1)
	}
	if 2*withFailures <= len(gaps) {
		return float64(withFailures) / float64(len(gaps))
	}
	slices.Sort(counts)
	median := counts[len(counts)/2]
	return math.Pow(0.5, 1/float64(median+1))
}

// longestIdle returns the longest time without an attempt in which the clients still count as trying. Random arrivals are
// twenty times their median distance apart only once in a million.
func (k *kind) longestIdle() time.Duration {
	const factor = 20
	var long []time.Duration // the distances that would exceed the patience; usually too few to include the median
	short := 0
	previous := sim.Never
	for i := range k.Operations {
		op := &k.Operations[i]
		if !k.has(op) {
			continue
		}
		switch distance := op.Invoke.Sub(previous); {
		case previous == sim.Never:
		case distance > k.patience()/factor:
			long = append(long, distance)
		default:
			short++
		}
		previous = op.Invoke
	}
	median := (short + len(long)) / 2
	if median < short || len(long) == 0 {
		return k.patience()
	}
	slices.Sort(long)
	return factor * long[median-short]
}

// periodsOfTrying divides the attempts that began in a gap at the times when the clients were idle.
func (k *kind) periodsOfTrying(g gap, longestIdle time.Duration) (periods [][]attempt) {
	var lastEnd sim.Time
	for _, a := range g.failures {
		if a.From < g.From {
			continue
		}
		idle := k.upIn(measure.Span{From: lastEnd, To: a.From}).Total().Duration
		if periods == nil || idle > longestIdle {
			periods = append(periods, nil)
		}
		periods[len(periods)-1] = append(periods[len(periods)-1], a)
		lastEnd = a.To
	}
	return periods
}

// extent returns the time that some attempts in a gap cover. It reaches the end of the gap, and back to a known outage or the
// start of the measurement, if no whole operation could have failed in between.
func (k *kind) extent(attempts []attempt, g gap) measure.Span {
	s := measure.Span{From: attempts[0].From, To: attempts[len(attempts)-1].To}
	for _, a := range attempts {
		s.From = min(s.From, a.From)
	}
	if g.To.Sub(s.To) <= k.patience() {
		s.To = g.To
	}
	upSince := k.report.From
	outages := k.report.Outages
	if next := sort.Search(len(outages), func(i int) bool { return outages[i].To > s.From }); next > 0 {
		upSince = outages[next-1].To
	}
	if g.From < upSince && s.From.Sub(upSince) <= k.patience() {
		s.From = upSince
	}
	return s
}

// prolonged continues the stall of a group up to the next known outage or the end of the run, if that comes before any success
// and the clients still count as trying. A few clients may send nothing for seconds, which must not pass for a recovery.
func (k *kind) prolonged(s measure.Span, g gap, longestIdle time.Duration) measure.Span {
	if k.clients.isWholeService() {
		return s
	}
	upUntil := k.report.To
	outages := k.report.Outages
	if next := sort.Search(len(outages), func(i int) bool { return outages[i].From >= s.To }); next < len(outages) {
		upUntil = outages[next].From
	}
	if upUntil <= g.To && upUntil.Sub(s.To) <= longestIdle {
		s.To = upUntil
	}
	return s
}

// upIn returns the parts of a span that are outside of the known outages.
func (k *kind) upIn(s measure.Span) (parts measure.Intervals) {
	r := k.report
	add := func(from, to sim.Time) {
		if from < to {
			parts = append(parts, measure.Interval{Span: measure.Span{From: from, To: to}, Begun: from == r.From, Open: to == r.To})
		}
	}
	from := s.From
	first := sort.Search(len(r.Outages), func(i int) bool { return r.Outages[i].To > s.From })
	for i := first; i < len(r.Outages) && r.Outages[i].From < s.To; i++ {
		add(from, r.Outages[i].From)
		from = r.Outages[i].To
	}
	add(from, s.To)
	return parts
}

// evidence returns minus the logarithm of the probability that a working service fails all of some attempts.
func (k *kind) evidence(attempts []attempt, usual float64) float64 {
	count := float64(len(attempts))
	if lanes := k.Client.Lanes; lanes > 0 { // an operation that waits for a lane makes no attempt
		length := attempts[len(attempts)-1].To.Sub(attempts[0].From)
		count = min(count, float64(len(k.clients.members)*lanes)*length.Seconds()/k.Client.Timeout.Seconds())
	}
	sum := 0.0
	for _, a := range attempts {
		sum -= math.Log(max(a.fails, usual))
	}
	independent := sum * count / float64(len(attempts))
	b := k.Bursts
	if b.Loss == 0 || b.Length <= 1 {
		return independent
	}
	// One burst on a link that all attempts need may also have begun, and lasted for all of them.
	begins := min(1, hops*b.Loss/b.Length)
	return min(independent, -math.Log(begins)-count*math.Log(1-1/b.Length))
}
