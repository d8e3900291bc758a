package simtest

import (
	"sync"
	"sync/atomic"
	"time"

	"lightcone/internal/search/harness"
)

// allowance is the share of go test -timeout that the long runs of a hunt may take. It is used only while some long run is in
// flight. It is safe for concurrent use.
type allowance struct {
	start       time.Time
	forSearch   time.Duration // for all runs, from start on
	least, most time.Duration // the bounds of total

	mu      sync.Mutex
	total   time.Duration
	used    time.Duration // until running was last 0
	running int
	since   time.Time // when running last rose from 0
}

// shortOfTime is set once go test -timeout has ended a run of some hunt in this process.
var shortOfTime atomic.Bool

// newAllowance gives the long runs of a hunt that begins now half of the time until go test -timeout. If every slow hunt of a
// package took half, the fifth would have no time for its short runs. So once one has done that, the later hunts get a tenth.
func newAllowance(untilTimeout time.Duration, isShortOfTime bool) *allowance {
	a := &allowance{
		start:     time.Now(),
		forSearch: untilTimeout / 10 * harness.SearchShare,
		least:     untilTimeout / 10,
		most:      untilTimeout / 2,
	}
	if isShortOfTime {
		a.most = a.least
	}
	a.total = a.most
	return a
}

// begin adds a run, and returns the time at which that run must stop.
func (a *allowance) begin() (deadline time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.running == 0 {
		a.since = time.Now()
	}
	a.running++
	return a.since.Add(a.total - a.used)
}

// end removes a run.
func (a *allowance) end() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.running--
	if a.running == 0 {
		a.used += time.Since(a.since)
	}
}

// leaveRoom lowers the total if the short runs need more than the rest, since a hunt that cannot finish those is undecided.
// done is the share of the hunt so far, which must not be 0. An early estimate is rough, so the long runs always keep a.least.
func (a *allowance) leaveRoom(done float64) {
	const margin = 1.25
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.running > 0 { // a.used is out of date
		return
	}
	ofShortRuns := time.Since(a.start) - a.used
	room := float64(a.forSearch) - margin*float64(ofShortRuns)/done
	a.total = min(time.Duration(max(room, float64(a.least))), a.most)
}
