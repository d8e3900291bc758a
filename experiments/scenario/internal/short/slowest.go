package short

import (
	"slices"
	"time"

	"lightcone/internal/input/document"
	"lightcone/internal/input/grid"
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
func (x *expander) shared(factors grid.Vary) grid.Vary {
	if !x.followsSweep() {
		return nil
	}
	return slices.DeleteFunc(factors, x.hasOwnTimers)
}

// hasOwnTimers reports whether each case of a factor is a scenario of its own, as in a comparison of files. Nobody would tune
// one of them for the network of another.
func (x *expander) hasOwnTimers(f grid.Variable) bool {
	return x.has(ownTimers) && selectsProtocol(f) && x.changesDelay(f)
}

// listOfSweep fills OfSweep.
func (x *expander) listOfSweep() {
	list := func(path string, v *document.Value) {
		if v != nil {
			x.OfSweep = append(x.OfSweep, document.Override{Path: path, Value: v})
		}
	}
	for _, path := range []string{"duration", "network.timing.gst", "params", "clients"} {
		list(path, x.root.Given(path))
	}
	for _, i := range x.untimed {
		list(x.timePath(i), x.root.Get("faults").Items[i].Get("at"))
	}
}

// overSweep returns a time from which defaults follow. If factors vary it, that is the time at the sweep's slowest point, since
// the sweep would otherwise vary those defaults too. own is the document's time, timeAt returns that of a point, and slowest
// is the field of [Slowest] that keeps the result.
func (x *expander) overSweep(own time.Duration, factors grid.Vary, slowest **time.Duration, timeAt func(*expander) time.Duration) time.Duration {
	if len(factors) == 0 {
		return own
	}
	// The repro of a point has its levels among the overrides. They must not count, or the points could differ.
	levels := map[string]bool{}
	for _, f := range factors {
		for _, l := range f.Levels {
			for _, o := range l.Overrides {
				levels[o.String()] = true
			}
		}
	}
	common := slices.DeleteFunc(slices.Clone(x.applied), func(o Override) bool { return levels[o.String()] })
	if *slowest == nil {
		*slowest = new(x.slowestPoint(common, factors, timeAt))
	}
	if isPoint := len(common) < len(x.applied); isPoint {
		return **slowest
	}
	return max(own, **slowest)
}

// slowestPoint returns the longest time of a sweep. It takes the slowest level of one factor after the other.
func (x *expander) slowestPoint(common []Override, factors grid.Vary, timeAt func(*expander) time.Duration) time.Duration {
	// The factors may be long, and the document is copied for each level.
	written := x.written.Clone()
	remove(written, "vary")
	common = slices.DeleteFunc(slices.Clone(common), func(o Override) bool { return o.Steps[0].Name == "vary" })

	var longest time.Duration
	if f := slices.IndexFunc(factors, selectsProtocol); f >= 0 && x.has(roomForFailover) {
		// A parameter may slow down the protocol that is otherwise the fastest, so each protocol gets its own search.
		others := slices.Delete(slices.Clone(factors), f, f+1)
		for _, l := range factors[f].Levels {
			overrides := Ordered(slices.Concat(common, Levels(l.Overrides)))
			longest = max(longest, x.slowestPoint(overrides, others, timeAt))
		}
		return longest
	}
	if len(factors) == 0 {
		return timeAt(overridden(written, common, x.Context))
	}
	for _, f := range factors {
		var slowest []Override
		longest = -1
		for _, l := range f.Levels {
			overrides := Ordered(slices.Concat(common, Levels(l.Overrides)))
			if d := timeAt(overridden(written, overrides, x.Context)); d > longest {
				longest = d
				slowest = overrides
			}
		}
		common = slowest
	}
	return max(longest, 0)
}

func selectsProtocol(f grid.Variable) bool { return f.Sets("protocol") }
