package stress

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/services"
	"lightcone/models/workload"
)

// withoutFaults returns the overrides that remove a scenario's faults, the settings that end a run early, and the
// sections for sweeps and hunts. The note names what the user might expect to have an effect.
func withoutFaults(s *scenario.Scenario) (sets, notes []string) {
	remove := func(keys ...string) (removed []string) {
		for _, key := range keys {
			if s.Document().Get(key) != nil {
				sets, removed = append(sets, key+"=null"), append(removed, key)
			}
		}
		return removed
	}
	remove("budget", "until", "limits", "availability", "seeds", "metrics", "measure", "baseline", "plot", "expect", "goals", "full", "swarm")
	if ignored := remove("faults", "domains", "vary"); ignored != nil {
		notes = append(notes, "These sections of the scenario are ignored: "+strings.Join(ignored, ", ")+". Use --set to test a variant.")
	}
	return sets, notes
}

// steadyLoad returns the overrides that hold the load at its peak for as long as a run lasts.
func steadyLoad(s *scenario.Scenario) (sets, notes []string) {
	c := s.Clients
	for _, key := range []string{"workload.operations", "start", "surges", "trace", "zero", "column", "load-factor", "speedup"} {
		v := s.Document().Get("clients")
		for name := range strings.SplitSeq(key, ".") {
			if v != nil {
				v = v.Get(name)
			}
		}
		if v != nil {
			sets = append(sets, "clients."+key+"=null")
		}
	}
	surge := 1.0
	for _, x := range c.Surges {
		surge = max(surge, x.Factor)
	}
	open := func(total float64, note string) {
		sets = append(sets, "clients.workload.loop=open", fmt.Sprintf("clients.workload.rate=%.6g/s", total/float64(c.Count)))
		notes = append(notes, note+", "+digits(total, 3)+"/s.")
	}
	switch {
	case c.Curve() != nil:
		peak := services.PeakOfCurve(s)
		open(peak, "The load is held at the peak of its curve")
		notes = append(notes, laterPeak(s, peak)...)
	case c.Trace != "":
		requests := slices.Concat(c.Requests()...)
		open(surge*peakRate(requests), "The trace is replaced by Poisson arrivals at its peak rate")
		sets = append(sets, mixAndKeys(requests)...)
	case surge > 1 && c.Workload.Loop == "open":
		open(surge*float64(*c.Workload.Rate)*float64(c.Count), "The load is held at the rate of its highest surge")
	case len(c.Surges) > 0:
		notes = append(notes, "The scenario's surges are ignored.")
	}
	for _, note := range c.TraceNotes() {
		notes = append(notes, note+".")
	}
	return sets, notes
}

// laterPeak returns a note if the load curve exceeds the given peak after the end of the scenario's run.
func laterPeak(s *scenario.Scenario, peak float64) []string {
	end, highest := time.Duration(s.Duration), workload.Step{Rate: peak}
	for _, step := range s.Clients.Curve().Steps() {
		if step.At >= end && step.Rate > highest.Rate {
			highest = step
		}
	}
	if highest.Rate < 1.01*peak {
		return nil
	}
	return []string{fmt.Sprintf("The curve rises to %s/s at %s, but the scenario ends at %s. Set a longer duration to test at that rate.",
		digits(highest.Rate, 3), runreport.Brief(highest.At), runreport.Brief(end))}
}

// peakRate returns the highest rate that recorded requests sustain. Among windows of several sizes it takes the one
// with the highest lower confidence bound, so that a chance cluster of requests does not count as the peak.
func peakRate(requests []workload.Request) float64 {
	times := make([]time.Duration, len(requests))
	for i := range requests {
		times[i] = requests[i].At
	}
	slices.Sort(times)
	if len(times) < 2 || times[len(times)-1] == times[0] {
		return float64(max(len(times), 1))
	}
	rate := float64(len(times)-1) / (times[len(times)-1] - times[0]).Seconds()
	surest := rate
	for n := 100; n < len(times); n *= 2 {
		for i := n; i < len(times); i++ {
			r := float64(n) / max(times[i]-times[i-n], time.Second).Seconds()
			if bound := r * (1 - 5/math.Sqrt(float64(n))); bound > surest {
				rate, surest = r, bound
			}
		}
	}
	return rate
}

// mixAndKeys returns the overrides that give a generated workload the share of writes and the popularity of keys of
// recorded requests.
func mixAndKeys(requests []workload.Request) (sets []string) {
	var reads, writes, keyed float64
	uses := map[string]float64{}
	for i := range requests {
		switch q := &requests[i]; {
		case !q.Named():
		case q.Kind == workload.Get:
			reads++
		default:
			writes++
		}
		if key := requests[i].Key; key != "" {
			uses[key]++
			keyed++
		}
	}
	if all := reads + writes; all > 0 {
		sets = append(sets, fmt.Sprintf("clients.workload.mix={get: %.4f, put: %.4f}", reads/all, writes/all))
	}
	if keyed < 2 {
		return sets
	}
	same := 0.0
	for _, n := range slices.Sorted(maps.Values(uses)) {
		same += n * (n - 1) / (keyed * (keyed - 1))
	}
	count := min(len(uses), 1_000_000)
	return append(sets, fmt.Sprintf("clients.workload.keys={distribution: zipf, count: %d, exponent: %.2f}", count, zipfExponent(count, same)))
}

// zipfExponent returns the exponent at which two requests have the same key with the given probability.
func zipfExponent(keys int, same float64) float64 {
	low, high := 0.0, 8.0
	for range 12 {
		middle, sum, squares := (low+high)/2, 0.0, 0.0
		for k := range keys {
			w := math.Pow(float64(k+1), -middle)
			sum, squares = sum+w, squares+w*w
		}
		if squares/(sum*sum) < same {
			low = middle
		} else {
			high = middle
		}
	}
	return low
}
