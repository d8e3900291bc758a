package recovery

import (
	"math"
	"time"
)

// The timetable of a store's runs.
const (
	clientsStart = 2 * time.Second
	faultStart   = 4 * time.Second // the first leader is known by then
	faultLength  = 3 * time.Second
	recoveryTime = 6 * time.Second // from the end of a fault until the service must be as it was
	measuredTime = 4 * time.Second
	finishTime   = time.Second // from the end of the measured period until its operations must be over
)

// steady is the measured period of the runs with and without a fault.
var steady = period{
	start: faultStart + faultLength + recoveryTime,
	end:   faultStart + faultLength + recoveryTime + measuredTime,
}

// The figures that the rules compare.
const (
	errorsFigure       = "the error rate"
	readLatencyFigure  = "the latency of reads in ms"
	writeLatencyFigure = "the latency of writes in ms"
	messagesFigure     = "the number of messages per operation"
	bytesFigure        = "the number of bytes per operation"
	outageFigure       = "the longest outage in seconds"
	behindFigure       = "the number of replicas that are behind"
	divergedFigure     = "the number of keys on which replicas differ"
)

// check applies the rules on load, crashes, pauses and partitions to a setting of the store.
func (st store) check(t *trial) {
	st.fit(t)
	calm := t.simulate(st.scenario(t.setting, steady), steady)
	st.checkTextbook(t, calm)
	st.checkLoad(t, calm)
	recovered := t.simulate(st.withFault(t.setting), steady)
	st.checkRecovery(t, recovered, calm, 0)
	inTurn := st.crashInTurn(t)
	st.checkOutage(t, inTurnRule, inTurn, inTurn.traffic.period)

	if st.name == "raft" {
		compareWithEtcd(t, calm, recovered, inTurn)
	}
}

// fit keeps a setting within the assumptions of the store and the capacity of the links.
func (st store) fit(t *trial) {
	if st.restrict != nil {
		st.restrict(&t.setting)
	}
	capacity := st.capacity(t)
	if t.isRaft() { // the two are compared under one load
		capacity = min(ourRaft().capacity(t), etcdRaft().capacity(t))
	}
	t.rate = min(t.rate, capacity/2)
}

func (st store) timeoutIn(s setting) time.Duration {
	if st.timeout == nil {
		return 0
	}
	return st.timeout(s)
}

// scenario returns the store under the setting's load, until the operations of the measured period are over.
func (st store) scenario(s setting, measured period, faults ...keys) keys {
	return merged(s.world(measured.end+finishTime), keys{
		"protocol": st.name,
		"params":   st.params(s, st.timeoutIn(s)),
		"clients":  s.clients(clientsStart),
		"faults":   append([]keys{}, faults...),
		"checks":   []string{"progress"}, // other tests check safety
	})
}

func (st store) withFault(s setting) keys {
	node := st.follower
	if s.hitsLeader {
		node = st.leader
	}
	return st.scenario(s, steady, faultAt(s.fault, node, faultStart, faultLength))
}

// capacity returns the operations per second that fill the busiest link. It measures the bytes of an operation on a
// perfect LAN, where nothing is batched or sent twice.
func (st store) capacity(t *trial) float64 {
	if t.bandwidth == 0 {
		return math.Inf(1)
	}
	perfect := setting{
		mode:      t.mode,
		nodes:     t.nodes,
		roundTrip: time.Millisecond / 2,
		rate:      1000,
		reads:     t.reads,
		keyCount:  t.keyCount,
	}
	measured := period{clientsStart, clientsStart + time.Second}
	r := t.simulate(st.scenario(perfect, measured), measured)
	bytesPerOperation := r.traffic.busiestLink() / float64(len(r.operations(measured)))
	return t.bandwidth / bytesPerOperation
}

// chanceErrors is the tolerance of an error rate. A client does not retry a write whose request or response was lost.
func (s setting) chanceErrors() tolerance { return tolerance{slack: 0.02 + 1/s.rate} }

// checkTextbook requires that operations succeed without faults, at the textbook's cost.
func (st store) checkTextbook(t *trial, calm *run) {
	var allowed tolerance
	if t.loss > 0 {
		allowed = t.chanceErrors()
	}
	errors := errorRate(calm.operations(period{faultStart, steady.end}))
	t.atMost(textbookRule, calm, errorsFigure, errors, 0, allowed)

	want := st.textbook(t.setting, st.timeoutIn(t.setting))
	got := calm.service()
	t.atMost(textbookRule, calm, messagesFigure, got.messages, want.messages(got), tolerance{share: 0.3})

	if t.loss == 0 {
		t.atMost(textbookRule, calm, readLatencyFigure, got.read.mean(), t.latency(want.read), tolerance{share: 0.1})
		t.atMost(textbookRule, calm, writeLatencyFigure, got.write.mean(), t.latency(want.write), tolerance{share: 0.1})
	}
}

// messages returns the textbook's number of messages per operation in the measured period.
func (c cost) messages(of service) float64 {
	total := of.reads*c.read.messages + of.writes*c.write.messages + c.idle*measuredTime.Seconds()
	return total / (of.reads + of.writes)
}

// latency returns the textbook's latency of an operation, in milliseconds.
func (s setting) latency(of step) float64 {
	delay := milliseconds(s.roundTrip/2) * (1 + s.jitter)
	// On a link that is at most half full, a message waits no longer on average than it takes to send (M/M/1).
	delay += 2 * s.transmission()
	return of.delays*delay + of.diskWrites*milliseconds(s.disk)
}

// transmission returns the milliseconds that a link takes to send a message with one operation.
func (s setting) transmission() float64 {
	if s.bandwidth == 0 {
		return 0
	}
	const messageBytes = 150
	return 1000 * messageBytes / s.bandwidth
}

// checkLoad requires that an operation takes no more bytes than it does under a tenth of the load.
func (st store) checkLoad(t *trial, calm *run) {
	light := t.setting
	light.rate /= 10
	if light.keyCount > 10 {
		light.keyCount /= 10 // the same share of the keys has a value, so reads cost the same
	}
	if light.rate < 10 {
		return // too few operations for a mean
	}
	want := t.simulate(st.scenario(light, steady), steady).service()
	t.atMost(loadRule, calm, bytesFigure, calm.service().bytes, want.bytes, tolerance{share: 0.3})
}

// checkRecovery requires that a fault leaves no trace in the service, the traffic or the replicas. Operations may
// take longer by a detour.
func (st store) checkRecovery(t *trial, recovered, calm *run, detour time.Duration) {
	within := tolerance{share: 0.2}
	got := recovered.service()
	want := calm.service()
	t.compare(recoveryRule, recovered, want, within, detour)
	t.atMost(recoveryRule, recovered, bytesFigure, got.bytes, want.bytes, within)
	if st.shrinks {
		return
	}
	t.atMost(recoveryRule, recovered, behindFigure, float64(len(recovered.replicas.behind)), 0, tolerance{})
	if t.has("hand-off") || t.has("sync-every") {
		// Writes in flight make replicas differ, also without a fault.
		inFlight := float64(calm.replicas.diverged)
		t.atMost(recoveryRule, recovered, divergedFigure, float64(recovered.replicas.diverged), inFlight, tolerance{0.5, 10})
	}
}

// compare requires that a run's errors, latencies and messages are not much worse than those of another run.
func (t *trial) compare(r rule, of *run, want service, within tolerance, detour time.Duration) {
	got := of.service()
	t.atMost(r, of, errorsFigure, got.errorRate, want.errorRate, t.chanceErrors())
	if want.errorRate > t.chanceErrors().slack {
		return // the other run has collapsed, so its figures are no standard
	}
	t.atMost(r, of, messagesFigure, got.messages, want.messages, within)

	typical := latencies.mean
	if t.loss > 0 {
		typical = latencies.median // a few retries would decide the mean
		within.slack += 10
	}
	within.slack += t.transmission() // messages differ in size
	within.slack += milliseconds(detour)
	if t.regions {
		within.slack += 2 * milliseconds(t.roundTrip) // the leader may be in another region
	}
	t.atMost(r, of, readLatencyFigure, typical(got.read), typical(want.read), within)
	t.atMost(r, of, writeLatencyFigure, typical(got.write), typical(want.write), within)
}

// shortOutage returns the longest time for which one crash may stop all writes.
func (st store) shortOutage(s setting) time.Duration { return max(2*time.Second, 6*st.timeoutIn(s)) }

// checkOutage requires that writes stop for no more than a short outage in a period.
func (st store) checkOutage(t *trial, r rule, of *run, during period) {
	t.outageAtMost(r, of, during, st.shortOutage(t.setting), tolerance{})
}

// crashInTurn crashes one server after the other. Each stays down for longer than a short outage, so that its restart
// cannot end one.
func (st store) crashInTurn(t *trial) *run {
	down := st.shortOutage(t.setting) + time.Second
	var faults []keys
	at := faultStart
	for _, id := range st.inTurn(t.setting) {
		faults = append(faults, faultAt("crash", int(id), at, down))
		at += down + recoveryTime
	}
	measured := period{faultStart, at - recoveryTime + time.Second}
	return t.simulate(st.scenario(t.setting, measured, faults...), measured)
}

// outage returns the longest time in the measured period in which no write succeeded.
func (r *run) outage() time.Duration { return r.longestOutage(r.traffic.period).length() }

// compareWithEtcd requires that the runs of our Raft are not much worse than the same runs of etcd's.
func compareWithEtcd(t *trial, calm, recovered, inTurn *run) {
	etcd := etcdRaft()
	compare := func(ours *run, theirs keys) {
		want := t.simulate(theirs, steady).service()
		// While the library probes, it sends few and large messages. The textbook's number is never too many.
		want.messages = max(want.messages, raftCost(t.setting, 0).messages(want))
		t.compare(etcdRule, ours, want, tolerance{share: 0.1}, 0)
	}
	compare(calm, etcd.scenario(t.setting, steady))
	compare(recovered, etcd.withFault(t.setting))

	// Election timeouts are random, and so are split votes.
	chance := tolerance{slack: 4 * etcd.timeout(t.setting).Seconds()}
	t.outageAtMost(etcdRule, inTurn, inTurn.traffic.period, etcd.crashInTurn(t).outage(), chance)
}
