package recovery

import (
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

const (
	// grayLength exceeds the longest short outage, and twice the clients' deadline.
	grayLength = 6 * time.Second
	// grayRate limits the load, in operations per second. Runs that measure outages are expensive, and so are the
	// retries during a stall.
	grayRate = 100
	// allowedDebt is the longest queue at a slow disk that a crash may reveal. A pipeline keeps a few syncs waiting,
	// whereas a backlog grows by a second or two each second.
	allowedDebt = time.Second
)

var (
	// grayPeriod is the time of a gray failure.
	grayPeriod = period{faultStart, faultStart + grayLength}
	// afterGray is the measured period. A slow step that begins just before the failure ends still takes its time.
	afterGray = period{
		start: grayPeriod.end + severeStep + recoveryTime,
		end:   grayPeriod.end + severeStep + recoveryTime + measuredTime,
	}
)

const (
	uncountedFigure = "the time without success that counts as up, in seconds"
	backlogFigure   = "the number of writes and messages that wait at one server"
)

// checkGray applies the rules on gray failures to a setting of the store.
func (st store) checkGray(t *trial) {
	st.fit(t)
	t.rate = min(t.rate, grayRate)
	hardware := t.gray.hardware(t.sync)
	calm := t.simulate(merged(st.scenario(t.setting, afterGray), hardware), afterGray)
	st.checkGrayFailure(t, calm, hardware)
	st.checkDebt(t)
}

// checkGrayFailure injects the setting's gray failure, lets the store recover, and then crashes another server.
func (st store) checkGrayFailure(t *trial, calm *run, hardware keys) {
	slow := st.hit(calm.members, t.gray.target)
	require.NotEmpty(t.t, slow, "no server is the %s at %v", t.gray.target, faultStart)
	crashAt := afterGray.end + finishTime
	crash, afterCrash := st.crashOfAnother(t.setting, calm.members, crashAt)
	faults := append(crash, t.gray.fault(slow, grayPeriod))
	s := merged(st.scenario(t.setting, afterCrash, faults...), hardware, keys{"availability": keys{}})

	if t.gray.breaks(calm.Plan.Instance.Assumes, t.longestDelay()) {
		// The store promises nothing, not even its verdicts. The figures must still say what the clients got.
		t.checkCounted(simulate(t.t, s, t.seed, afterGray))
		t.isExempt = true
		return
	}
	r := t.simulate(s, afterGray)
	t.checkCounted(r)
	if t.gray.target == onFollower {
		st.checkOutage(t, followerRule, r, grayPeriod)
	}
	var detour time.Duration
	if calm.Plan.Scenario.Declaration().LeadingRole() == "" {
		detour = 2 * t.longestDelay() // the clients have moved, perhaps to a coordinator that has no copy of their keys
	}
	st.checkRecovery(t, r, calm, detour)
	// A batch makes the number jump, but a backlog holds seconds of load.
	t.atMost(recoveryRule, r, backlogFigure, r.backlog.longest, calm.backlog.longest, tolerance{slack: t.rate / 2})
	st.checkOutage(t, laterRule, r, afterCrash)
}

// checkDebt gives some servers a disk that is too slow for one sync for each write. A store may be overloaded by that.
// But if it seems to cope, it must survive the crash of another server while the disks are still slow.
func (st store) checkDebt(t *trial) {
	g := grayFailure{kind: slowDisk, target: t.gray.target, step: mildStep}
	hardware := g.hardware("serial")
	start := period{0, faultStart}
	m := t.simulate(merged(st.scenario(t.setting, start), hardware), start).members

	crashAt := grayPeriod.end
	crash, afterCrash := st.crashOfAnother(t.setting, m, crashAt)
	slow := st.hit(m, g.target)
	require.NotEmpty(t.t, slow, "no server is the %s at %v", g.target, faultStart)
	faults := append(crash, g.fault(slow, period{faultStart, afterCrash.end + finishTime}))
	s := merged(st.scenario(t.setting, afterCrash, faults...), hardware, keys{"availability": keys{}})
	s["clients"] = merged(t.clients(clientsStart), keys{"timeout": allowedDebt.String()})
	r := t.simulate(s, afterCrash)

	t.checkCounted(r)
	before := r.operations(period{crashAt - 2*finishTime, crashAt - finishTime})
	seemsToCope := errorRate(before) <= t.chanceErrors().slack && writeLatencies(before).median() <= milliseconds(t.clientTimeout())
	if seemsToCope {
		st.checkOutage(t, debtRule, r, afterCrash)
	}
}

func writeLatencies(operations check.History) (l latencies) {
	for _, op := range operations {
		if writes(op) && op.Outcome == check.OK {
			l = append(l, op.Return.Sub(op.Invoke))
		}
	}
	return l
}

// crashOfAnother returns the crash of a server other than the slow one, and a period from then on that is longer than
// a short outage. It returns no fault if the store can do without no such server.
func (st store) crashOfAnother(s setting, m *members, at time.Duration) (faults []keys, after period) {
	after = period{at, at + st.shortOutage(s) + time.Second}
	if id, ok := st.another(s, m); ok {
		faults = append(faults, keys{"kind": "crash", "node": int(id), "at": at.String()})
	}
	return faults, after
}

// checkCounted requires that each time in which no read or no write succeeded is an outage, to within the deadline.
func (t *trial) checkCounted(r *run) {
	// A failed check ends a run early.
	whole := period{faultStart, max(faultStart, r.Result.Now.Sub(0))}
	gaps := r.gaps(whole, writes)
	if t.reads > 0 {
		gaps = append(gaps, r.gaps(whole, reads)...)
	}
	var uncounted time.Duration
	for _, gap := range gaps {
		down := r.Served.DownIn(measure.Span{From: sim.Time(gap.start), To: sim.Time(gap.end)})
		uncounted = max(uncounted, gap.length()-down)
	}
	// A stall begins with the first operation that fails. Ten arrivals are missing only once in 20,000 gaps.
	arrivals := t.rate * (1 - t.reads)
	t.atMost(countedRule, r, uncountedFigure, uncounted.Seconds(), deadline.Seconds(), tolerance{slack: 10 / arrivals})
}

// longestDelay returns about the longest time that a message takes without faults.
func (s setting) longestDelay() time.Duration { return scaled(s.roundTrip/2, 1+s.jitter) }

// backlog finds the longest queue of a server's disk and processor at one time.
type backlog struct {
	at      sim.Time
	servers sim.NodeID

	hasLooked bool
	longest   float64
}

// look is called after every step of the run. It never fails.
func (b *backlog) look(v sim.View) error {
	if b.hasLooked || v.Now() < b.at {
		return nil
	}
	b.hasLooked = true
	for id := range b.servers {
		processor, _ := v.Usage(id) // zero without a processor
		b.longest = max(b.longest, float64(v.Unsynced(id)+processor.Queued))
	}
	return nil
}
