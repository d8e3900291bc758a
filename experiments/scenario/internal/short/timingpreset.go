package short

import (
	"slices"
	"strings"
	"time"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/precedence"
	"lightcone/protocols/declare"
)

// timingPreset is the expansion of sync, partial or async. An override inside the network expands a preset at once, but some
// of its values depend on keys that later overrides may change. Those values are completed at the end.
type timingPreset struct {
	chosen []string // the paths that the user has set, as arguments or by overrides
}

// isOurs reports whether the user has left a key of the network, and all of its parts, as the preset has it.
func (p *timingPreset) isOurs(path string) bool {
	return !slices.ContainsFunc(p.chosen, func(chosen string) bool {
		return chosen == path || precedence.Contains(chosen, path) || precedence.Contains(path, chosen)
	})
}

// recordPreset notes that a network is the expansion of a preset with the given arguments.
func (x *expander) recordPreset(network *document.Value, arguments string) {
	if network.Get("timing") == nil || !x.has(oneAdversary) {
		return
	}
	x.preset = &timingPreset{}
	if strings.Contains(arguments, "gst") {
		x.preset.chosen = []string{"network.timing.gst"}
	}
}

// trackPreset records an override that follows the expansion of a preset.
func (x *expander) trackPreset(o Override) {
	if x.preset != nil {
		x.preset.chosen = append(x.preset.chosen, o.Path)
	}
}

// completePreset fits a timing model to the protocol, the duration and the overrides.
func (x *expander) completePreset() {
	network := x.root.Get("network")
	timing := x.root.Given("network.timing")
	if x.preset == nil || timing == nil {
		return
	}

	asksForReordering := network.Get("reorder") != nil || timing.Get("reversed") != nil
	if x.preset.isOurs("network.fifo") && !asksForReordering && x.needsFIFO() {
		add(network, "fifo", generated("true", timing))
	}

	latency := network.Get("latency")
	delta := durationOf(timing.Get("delta"))
	if x.preset.isOurs("network.latency") && latency != nil && delta > 0 {
		*latency = *generated(delaysWithin(delta), latency)
	}

	gst := timing.Get("gst")
	if x.preset.isOurs("network.timing.gst") && gst != nil {
		*gst = *generated(amount.Short(x.defaultGST(durationOf(gst))), gst)
	}

	isAlwaysBounded := timing.Get("delta") != nil && gst == nil
	if x.preset.isOurs("network.timing.starved") && isAlwaysBounded {
		remove(timing, "starved")
	}
}

// needsFIFO reports whether the protocol declares that its links must keep messages in order.
func (x *expander) needsFIFO() bool {
	p, ok := x.Protocol(x.root)
	if !ok {
		return false
	}
	instance, _ := Smallest(p)
	return instance.Assumes.Excludes&declare.Reordering != 0
}

// defaultGST returns the usual GST, or a third of a shorter run. If short clients would not have started by then, it counts from
// their start. A warm-up or a start that the user gives does not move it, since those are the ways to measure only after GST.
func (x *expander) defaultGST(usual time.Duration) time.Duration {
	duration := x.shortestDuration()
	if duration == 0 {
		return usual
	}
	var from time.Duration
	hasShortClients := x.shortClients() != nil || !x.has(gstOfOwnClients)
	if p, _ := x.Protocol(x.root); p.Serves && hasShortClients && x.clientsStart() >= min(usual, duration/3) {
		from = x.clientsStart()
	}
	return from + min(usual, rounded((duration-from)/3))
}
