package short

import (
	"cmp"
	"slices"

	"lightcone/internal/input/document"
)

// logicalClocks lists the protocols that stamp their events with a logical clock.
var logicalClocks = []string{"lamport", "vector", "hlc", "clocks"}

// restartingKinds lists the kinds of faults that can restart a node.
var restartingKinds = []string{"crash", "recover", "kill", "terminate", "upgrade", "disk-lost", "disk-old"}

// durableClocks lets logical clocks survive a restart. Other runs are spared the writes, which would only fill their traces.
func (x *expander) durableClocks() {
	const name = "durable"
	p, _ := x.Protocol(x.root)
	if !slices.Contains(logicalClocks, p.Name) || !x.has(durableClocks) {
		return
	}
	// Writes to a slow disk delay the messages. They are there from the start, so that a new crash changes nothing before it.
	reason := cmp.Or(x.restartingFault(), x.root.Given("domains"), x.root.Given("disk"))
	if reason == nil {
		return
	}
	params := cmp.Or(x.root.Get("params"), generated("{}", reason))
	if params.Shape != document.Mapping || params.Key(name) != nil {
		return
	}
	add(params, name, generated("true", reason))
	add(x.root, "params", params)
	x.Derived = append(x.Derived, "for clocks that survive a restart, params.durable true")
}

// restartingFault returns the first fault that can restart a node, or nil.
func (x *expander) restartingFault() *document.Value {
	faults := x.root.Get("faults")
	if faults == nil {
		return nil
	}
	for _, fault := range faults.Items {
		if kind := fault.Get("kind"); kind != nil && slices.Contains(restartingKinds, kind.Raw) {
			return fault
		}
	}
	return nil
}
