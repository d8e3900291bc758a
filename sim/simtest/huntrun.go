package simtest

import (
	"runtime"

	"lightcone/internal/search/harness"
)

// run does what the flags ask for, and returns the report of a failure.
func (h *hunt) run() error {
	h.t.Helper()
	defer runtime.KeepAlive(ballast())
	defer h.driver.Progress.Start()()
	h.rateBudget = h.newRateBudget()
	front := harness.Front{Replay: h.replayRepro, Kept: h.keptCases(), Search: h.searchSeeds}
	return front.Run(h.t, h.request)
}
