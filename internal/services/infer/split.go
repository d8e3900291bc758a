package infer

import (
	"math"
	"time"
)

// splitEntries gives entry requests an operation of their own if the system also calls that operation, and those inner
// requests take a different time. An example is a consumer that gets batches from outside, and single messages from
// itself. With one endpoint for both, most simulated entry requests would behave like inner ones.
func splitEntries(l *log, entries []int32) {
	outer, all := map[int32][]time.Duration{}, map[int32][]time.Duration{}
	for _, i := range entries {
		if r := &l.requests[i]; l.operationOf(i).role == traced {
			outer[r.operation] = append(outer[r.operation], r.duration)
		}
	}
	for i := range l.requests {
		if r := &l.requests[i]; !r.dropped && outer[r.operation] != nil {
			all[r.operation] = append(all[r.operation], r.duration)
		}
	}
	replacement := map[int32]int32{}
	for _, i := range entries {
		old := l.requests[i].operation
		if _, decided := replacement[old]; !decided {
			if replacement[old] = old; atypical(outer[old], all[old]) {
				op := l.operations[old]
				op.entry = true
				replacement[old], l.operations = int32(len(l.operations)), append(l.operations, op)
			}
		}
		l.requests[i].operation = replacement[old]
	}
}

// atypical reports whether the mean of a part differs from the mean of the whole by more than 5 %. Unless the part is
// too small to tell, the difference must also exceed three standard errors.
func atypical(part, whole []time.Duration) bool {
	miss := math.Abs(mean(part) - mean(whole))
	return miss > 0.05*mean(part) && (len(part) < fewRequests || miss > 3*math.Sqrt(variance(part)/float64(len(part))))
}
