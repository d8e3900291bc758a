package spans

import (
	"strconv"
	"strings"
)

// minProbability is the smallest sampling probability that is believed.
const minProbability = 1e-9

// sampling returns the span's weight, and the flag RateLimited if a rate limiter sampled it. OpenTelemetry's trace
// state is preferred to Jaeger's tags, because a collector that samples further updates only the trace state.
func (a *attributes) sampling() (weight float32, flags Flags) {
	p := stateProbability(a.values[attrTraceState])
	if p == 0 {
		switch a.values[attrSampler] {
		case "const":
			p = 1
		case "probabilistic":
			p, _ = strconv.ParseFloat(a.values[attrSamplerParam], 64)
		case "ratelimiting", "lowerbound":
			return 0, RateLimited
		}
	}
	if !(p >= minProbability && p <= 1) {
		return 0, 0
	}
	return float32(1 / p), 0
}

// stateProbability returns the sampling probability in a W3C trace state, or 0 if it has none. OpenTelemetry's entry
// is either ot=th:T, where the hexadecimal fraction 0.T is the share of traces that are dropped, or the older ot=p:N
// for a probability of 2^-N.
func stateProbability(state string) (p float64) {
	for entry := range strings.SplitSeq(state, ",") {
		fields, ok := strings.CutPrefix(strings.TrimSpace(entry), "ot=")
		if !ok {
			continue
		}
		for field := range strings.SplitSeq(fields, ";") {
			switch key, value, _ := strings.Cut(field, ":"); key {
			case "th":
				if dropped, err := strconv.ParseUint(value, 16, 64); err == nil && len(value) <= 14 {
					all := uint64(1) << (4 * len(value))
					return float64(all-dropped) / float64(all)
				}
			case "p":
				if n, err := strconv.ParseUint(value, 10, 8); err == nil && n < 63 {
					p = 1 / float64(uint64(1)<<n)
				}
			}
		}
	}
	return p
}
