package uptime

import (
	"time"

	"lightcone/protocols/kv"
	"lightcone/protocols/meter"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Requests returns the clients' requests and their outcomes. It leaves out those that had been pending for less than
// timeout when the run ended, unless there was a backlog.
func Requests(history check.History, waits []kv.Wait, timeout time.Duration) []measure.Request {
	var list []measure.Request
	backlog := meter.Backlogged(waits)
	for i := range history {
		op, w := &history[i], waits[i]
		if w.UnderWay && !backlog && w.Length() < timeout {
			continue
		}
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
