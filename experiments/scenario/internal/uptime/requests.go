package uptime

import (
	"slices"

	"lightcone/internal/analysis/meter"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Requests returns the clients' requests and their outcomes, without those that are merely in progress. seen must
// summarize the same history.
func Requests(history check.History, seen *meter.Seen) []measure.Request {
	list := slices.Grow([]measure.Request(nil), len(history))
	for i := range history {
		if seen.InFlight(i) {
			continue
		}
		op := &history[i]
		q := measure.Request{At: op.Invoke}
		switch op.Outcome {
		case check.OK:
			q.End = measure.Answered
		case check.Failed:
			q.End = measure.Failed
		}
		list = append(list, q)
	}
	return list
}
