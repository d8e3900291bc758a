package infer

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lightcone/internal/services/spans"
)

// fewRequests is the number of requests below which a sample is called small.
const fewRequests = 30

// occupancy describes how busy a service was in the traces.
type occupancy struct {
	instances int // that are active at one time; 0 if the spans have no ids
	peak      int // the most requests in flight at one instance
	// slowdown is how much longer requests took when they arrived among many others than when they arrived among few.
	// It is 0 unless the difference is large and significant.
	slowdown float64
}

// occupancyOf examines the requests of a service, each on the clock of its own instance.
func occupancyOf(l *log, s *Service) (o occupancy) {
	type arrival struct {
		instance   spans.Text
		start, end int64
		relative   float64 // own time, with any wait before the span, as a multiple of the endpoint's mean
	}
	var list []arrival
	for _, e := range s.Endpoints {
		from, sum := len(list), 0.0
		for _, i := range e.requests {
			if r := &l.requests[i]; l.operations[r.operation].role == s.role {
				a := arrival{r.instance, r.start, r.start + int64(r.duration), float64(r.own + max(r.gap, 0))}
				if s.role != traced {
					a.instance = 0 // the instance is the caller's
				}
				list, sum = append(list, a), sum+a.relative
			}
		}
		for i := from; i < len(list); i++ {
			list[i].relative /= max(sum, 1) / float64(len(list)-from)
		}
	}
	slices.SortStableFunc(list, func(a, b arrival) int {
		return cmp.Or(cmp.Compare(a.instance, b.instance), cmp.Compare(a.start, b.start))
	})
	var lives []life
	others, times := make([]int, len(list)), make([]float64, len(list))
	for from, to := 0, 0; from < len(list); from = to {
		var ends []int64
		for ; to < len(list) && list[to].instance == list[from].instance; to++ {
			ends = append(ends, max(list[to].end, list[to].start+1))
		}
		slices.Sort(ends)
		for i, ended := from, 0; i < to; i++ {
			for ends[ended] <= list[i].start {
				ended++
			}
			others[i], times[i] = i-from-ended, list[i].relative
			o.peak = max(o.peak, others[i]+1)
		}
		if list[from].instance != 0 {
			lives = append(lives, life{from: list[from].start, to: slices.Max(ends), requests: to - from})
		}
	}
	o.instances = activeAtOnce(lives)
	o.slowdown = slowdown(others, times)
	return o
}

// markQueued marks the requests that arrived while all workers of their instance were busy, if the user has given their number.
func (b *builder) markQueued(s *Service) {
	workers, _ := setting(b.Workers, s)
	if workers == 0 || s.role != traced {
		return
	}
	var list []*request
	hasIDs := false
	for _, e := range s.Endpoints {
		for _, i := range e.requests {
			if r := &b.log.requests[i]; b.log.operations[r.operation].role == traced {
				list = append(list, r)
				hasIDs = hasIDs || r.instance != 0
			}
		}
	}
	if instances, _ := setting(b.Instances, s); instances > 1 && !hasIDs { // the spans do not say which requests met
		return
	}
	slices.SortStableFunc(list, func(a, b *request) int { return cmp.Compare(a.start, b.start) })
	ends := map[spans.Text][]int64{} // by instance: the latest ends of earlier requests, at most one for each worker, in order
	for _, r := range list {
		busy := ends[r.instance]
		r.queued = len(busy) == workers && busy[0] > r.start
		s.showsQueue = s.showsQueue || r.queued
		end := r.start + int64(r.duration)
		at, _ := slices.BinarySearch(busy, end)
		busy = slices.Insert(busy, at, end)
		ends[r.instance] = busy[max(len(busy)-workers, 0):]
	}
}

// slowdown compares the times of the third of the requests that found the fewest others in flight with the times of
// the rest. Without queueing or contention, the two are independent. It returns the ratio of the means if the rest
// raise the overall mean by a tenth and Welch's t is above 4, and 0 otherwise.
func slowdown(others []int, times []float64) float64 {
	if len(others) < 2*fewRequests {
		return 0
	}
	few := percentile(slices.Sorted(slices.Values(others)), 33)
	var n, sum, squares [2]float64
	for i, x := range times {
		g := min(max(others[i]-few, 0), 1)
		n[g], sum[g], squares[g] = n[g]+1, sum[g]+x, squares[g]+x*x
	}
	if n[1] < fewRequests || sum[0] == 0 {
		return 0
	}
	quiet, busy := sum[0]/n[0], sum[1]/n[1]
	spread := math.Sqrt(max((squares[0]/n[0]-quiet*quiet)/n[0]+(squares[1]/n[1]-busy*busy)/n[1], 0))
	if mean(times) < 1.1*quiet || busy-quiet < 4*spread {
		return 0
	}
	return busy / quiet
}

// busyWorkers returns the mean number of requests in flight at a service, by Little's law.
func (s *Service) busyWorkers(rate float64) (n float64) {
	for _, e := range s.Endpoints {
		n += rate * e.visits * e.mean.Seconds()
	}
	return n
}

// ampleWorkers returns a round number of workers with which requests do not wait: four times the need.
func ampleWorkers(need float64) int {
	n := 100
	for float64(n) < 4*need && n < 1e6 {
		n *= 10
	}
	return n
}

// roundUp returns the smallest of 1, 2, 5, 10, 20, 50, ... ms that is at least the given seconds, up to 100 days.
func roundUp(seconds float64) time.Duration {
	d := time.Millisecond
	for i := 0; d.Seconds() < seconds && d < 100*24*time.Hour; i++ {
		if d *= 2; i%3 == 1 {
			d += d / 4
		}
	}
	return d
}
