package short

import (
	"slices"
	"time"

	"lightcone/internal/input/document"
)

// Slowest holds the longest times at any point of a sweep. Each is nil until it is computed.
type Slowest struct {
	delay    *time.Duration
	election *time.Duration
	failover *time.Duration
}

// followsSweep reports whether the defaults must suit all points of the document's sweep.
func (x *expander) followsSweep() bool { return x.InSweep || !x.has(runIgnoresVary) }

// shared returns the factors whose points must have the same defaults.
func (x *expander) shared() []*factor {
	if !x.followsSweep() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(x.factors()), x.hasOwnTimers)
}

// hasOwnTimers reports whether each case of a factor is a scenario of its own, as in a comparison of files. Nobody would tune
// one of them for the network of another.
func (x *expander) hasOwnTimers(f *factor) bool {
	return x.has(ownTimers) && f.selectsProtocol && f.changesDelay
}

// overSweep returns a time from which defaults follow. If factors vary it, that is the time at the sweep's slowest point, since
// the sweep would otherwise vary those defaults too. own is the document's time, timeAt returns that of a point, and slowest
// is the field of [Slowest] that keeps the result.
func (x *expander) overSweep(own time.Duration, factors []*factor, slowest **time.Duration, timeAt func(*expander) time.Duration) time.Duration {
	if len(factors) == 0 {
		return own
	}
	// The repro of a point has its levels among the overrides. They must not count, or the points could differ.
	common := slices.DeleteFunc(slices.Clone(x.applied), func(o Override) bool {
		return slices.ContainsFunc(factors, func(f *factor) bool { return f.hasLevel(o) })
	})
	if *slowest == nil {
		*slowest = new(x.slowestPoint(common, factors, timeAt))
	}
	if isPoint := len(common) < len(x.applied); isPoint {
		return **slowest
	}
	return max(own, **slowest)
}

// slowestPoint returns the longest time of a sweep. It takes the slowest level of one factor after the other.
func (x *expander) slowestPoint(common []Override, factors []*factor, timeAt func(*expander) time.Duration) time.Duration {
	// The factors may be long, and the document is copied for each level.
	written := withoutVary(x.written)
	common = slices.DeleteFunc(slices.Clone(common), changesVary)

	var longest time.Duration
	if f := slices.IndexFunc(factors, func(f *factor) bool { return f.selectsProtocol }); f >= 0 && x.has(roomForFailover) {
		// A parameter may slow down the protocol that is otherwise the fastest, so each protocol gets its own search.
		others := slices.Delete(slices.Clone(factors), f, f+1)
		for _, l := range factors[f].Levels {
			overrides := Ordered(slices.Concat(common, Levels(l.Overrides)))
			longest = max(longest, x.slowestPoint(overrides, others, timeAt))
		}
		return longest
	}
	if len(factors) == 0 {
		return timeAt(overridden(written, common, x.Context, nil))
	}
	for _, f := range factors {
		var slowest []Override
		longest = -1
		for _, l := range f.Levels {
			overrides := Ordered(slices.Concat(common, Levels(l.Overrides)))
			if d := timeAt(overridden(written, overrides, x.Context, nil)); d > longest {
				longest = d
				slowest = overrides
			}
		}
		common = slowest
	}
	return max(longest, 0)
}

// withoutVary returns a document that shares its other keys with root.
func withoutVary(root *document.Value) *document.Value {
	rest := *root
	rest.Keys = slices.Clone(root.Keys)
	remove(&rest, "vary")
	return &rest
}
