package infer

import (
	"slices"
	"time"
)

// roundTrip estimates the network's round-trip time: the smallest median, over the pairs of services, of a client
// span's duration minus its server span's. It is no more than the fast calls to any untraced service take. It reports
// false if more than a tenth of the calls to traced services have no client span. The network's share of those calls
// cannot be told from their callers' own time.
func roundTrip(l *log, endpoints []*Endpoint) (rtt time.Duration, known bool) {
	gaps, untraced, most := map[edge][]time.Duration{}, map[*Service][]time.Duration{}, 0
	paired, unpaired := 0, 0
	serviceOf := func(r *request) *Service {
		if e := endpoints[r.operation]; e != nil {
			return e.Service
		}
		return nil
	}
	for i := range l.requests {
		if l.operationOf(int32(i)).role == queue {
			continue
		}
		for _, k := range l.callsOf(&l.requests[i]) {
			switch callee := &l.requests[k.callee]; {
			case callee.dropped || callee.failed || k.follows:
			case callee.gap >= 0:
				e := edge{serviceOf(&l.requests[i]), serviceOf(callee)}
				gaps[e] = append(gaps[e], callee.gap)
				paired, most = paired+1, max(most, len(gaps[e]))
			case k.clientless:
				unpaired++
			case serviceOf(callee).role == external:
				untraced[serviceOf(callee)] = append(untraced[serviceOf(callee)], callee.duration)
			}
		}
	}
	if paired == 0 || unpaired > (paired+unpaired)/10 {
		return 0, false
	}
	rtt = time.Hour
	for _, list := range gaps {
		if len(list) >= min(most, 10) {
			rtt = min(rtt, median(list))
		}
	}
	for _, list := range untraced {
		if slices.Sort(list); len(list) >= min(most, 10) {
			rtt = min(rtt, percentile(list, 10))
		}
	}
	return rtt, true
}
