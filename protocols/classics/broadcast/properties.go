package broadcast

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// The names of the properties.
const (
	Integrity   = "integrity"    // a message is delivered at most once, and only if it was broadcast
	Agreement   = "agreement"    // if a correct process delivers a message, all correct processes do
	Validity    = "validity"     // a correct process delivers what it broadcasts
	FIFOOrder   = "FIFO order"   // a message is delivered after its sender's earlier messages
	CausalOrder = "causal order" // a message is delivered after everything that its sender had delivered
	TotalOrder  = "total order"  // all processes that deliver two messages do so in the same order
)

// Instance runs the application on a layer. It checks the properties in the order listed above, up to strongest.
// They promise nothing to a faulty node: one that has crashed, omitted a message or lied.
func Instance(load kit.Load, layer func() Layer, strongest string) declare.Instance {
	all := []sim.Property{
		ofDeliveries(Integrity, integrity),
		kit.AtRest(kit.OfPairs(Agreement, agreement)),
		kit.AtRest(sim.Property{Name: Validity, Check: validity}),
		ofDeliveries(FIFOOrder, fifoOrder),
		ofDeliveries(CausalOrder, causalOrder),
		ofDeliveries(TotalOrder, totalOrder),
	}
	all = all[:1+slices.IndexFunc(all, func(p sim.Property) bool { return p.Name == strongest })]
	seen := kit.Somebody("a message is held back", func(p *Process) bool { return p.Layer.Held() > 0 })
	if strongest == Validity {
		seen = kit.Somebody("another's message is delivered", func(p *Process) bool { return len(p.Delivered) > p.Sent })
	}
	return declare.Instance{
		New:        func(sim.NodeID) sim.Process { return &Process{Layer: layer(), Load: load} },
		Properties: append(all, seen),
		AtRest:     []string{Agreement, Validity},
		Watch:      load.Watch(kit.Cost(nil)),
		Assumes:    declare.Benign(declare.Restarts, declare.Loss),
		Warnings:   declare.IgnoredIf(len(load.Script) > 0, "with params.load.script", "load.each", "load.within"),
	}
}

// Chatter returns the default load. Broadcasts are close enough for messages to cross, and far enough apart for some to
// depend on others.
func Chatter() kit.Load { return kit.Load{Each: 3, Within: 100 * time.Millisecond} }

// isFaulty reports whether a node that is up is not correct in the paper's sense.
func isFaulty(v sim.View, id sim.NodeID) bool {
	return v.Incarnation(id) > 0 || v.Omitted(id) || v.Lied(id)
}

func ofDeliveries(name string, wrong func(v sim.View, m post, before []ID) error) sim.Property {
	return kit.OfEach(name, func(v sim.View, p *Process) error {
		if isFaulty(v, p.id) {
			return nil
		}
		for i, m := range p.latest {
			if err := wrong(v, m, p.Delivered[:len(p.Delivered)-len(p.latest)+i]); err != nil {
				return fmt.Errorf("delivers %v %w", m, err)
			}
		}
		return nil
	})
}

func integrity(v sim.View, m post, before []ID) error {
	sender, up := v.Process(m.Sender).(*Process)
	knowsItsBroadcasts := up && v.Incarnation(m.Sender) == 0 && !v.Lied(m.Sender)
	if knowsItsBroadcasts && m.Seq > sender.Sent {
		return errors.New("which was never broadcast")
	}
	if slices.Contains(before, m.ID) {
		return errors.New("twice")
	}
	return nil
}

func fifoOrder(_ sim.View, m post, before []ID) error {
	if earlier := (ID{m.Sender, m.Seq - 1}); m.Seq > 1 && !slices.Contains(before, earlier) {
		return fmt.Errorf("before %v", earlier)
	}
	return nil
}

func causalOrder(_ sim.View, m post, before []ID) error {
	if cause, ok := missing(m.past, before); ok {
		return fmt.Errorf("before its cause %v", cause)
	}
	return nil
}

func agreement(v sim.View, p, q *Process) error {
	if isFaulty(v, p.id) || isFaulty(v, q.id) {
		return nil
	}
	if id, ok := missing(p.Delivered, q.Delivered); ok {
		return fmt.Errorf("only %v delivered %v, and no message is in flight", p.id, id)
	}
	return nil
}

func validity(v sim.View) error {
	for id, p := range kit.Up[*Process](v) {
		if isFaulty(v, id) {
			continue
		}
		for seq := range p.Sent {
			if own := (ID{id, seq + 1}); !slices.Contains(p.Delivered, own) {
				return fmt.Errorf("%v has not delivered its own %v, and no message is in flight", id, own)
			}
		}
	}
	return nil
}

func totalOrder(v sim.View, m post, before []ID) error {
	for id, q := range kit.Up[*Process](v) {
		if i := slices.Index(q.Delivered, m.ID); i >= 0 && !isFaulty(v, id) {
			for _, later := range q.Delivered[i+1:] {
				if slices.Contains(before, later) {
					return fmt.Errorf("after %v, but %v delivers them in the opposite order", later, id)
				}
			}
		}
	}
	return nil
}

func missing(want, have []ID) (ID, bool) {
	for _, id := range want {
		if !slices.Contains(have, id) {
			return id, true
		}
	}
	return ID{}, false
}
