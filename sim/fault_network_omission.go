package sim

// OmitSends is a send omission failure (Hadzilacos and Toueg 1994, section 2.3): each message that the node sends to
// one of Peers is dropped before it reaches the wire, with probability P. If Max is not 0, at most Max messages are
// dropped. The choice is keyed by the message's name, so it does not affect other random choices. A node's messages to
// itself are never omitted.
type OmitSends struct {
	Name  string
	Node  NodeID
	P     float64  // in (0, 1]
	Max   int      // 0 means no limit
	Peers []NodeID // nil means all nodes
}

// OmitReceives is a receive omission failure (Perry and Toueg 1986): each message that reaches the node from one of
// Peers is dropped with probability P. In other respects it works like [OmitSends].
type OmitReceives struct {
	Name  string
	Node  NodeID
	P     float64  // in (0, 1]
	Max   int      // 0 means no limit
	Peers []NodeID // nil means all nodes
}

func (a OmitSends) Apply(c *Control)    { c.beginCondition(a) }
func (a OmitReceives) Apply(c *Control) { c.beginCondition(a) }

func (a OmitSends) Label() string    { return a.Name }
func (a OmitReceives) Label() string { return a.Name }

func (a OmitSends) subject() NodeID    { return a.Node }
func (a OmitReceives) subject() NodeID { return a.Node }

func (a OmitSends) String() string    { return format(a) }
func (a OmitReceives) String() string { return format(a) }

// Validate reports every problem with the action, for a world with the given number of nodes.
func (a OmitSends) Validate(nodes int) error { return validate(a, nodes) }

// Validate reports every problem with the action, for a world with the given number of nodes.
func (a OmitReceives) Validate(nodes int) error { return validate(a, nodes) }

// Omitted reports whether [OmitSends] or [OmitReceives] has ever made the node lose a message. Such a node is faulty, like
// one that has lied. A message that the network loses makes no node faulty.
func (v View) Omitted(id NodeID) bool { return v.w.extras[id] != nil && v.w.extras[id].omitted }

// filtersSends reports whether an active condition may stop a message when it is sent.
func (w *World) filtersSends() bool {
	for i := range w.faults.conditions {
		switch w.faults.conditions[i].action.(type) {
		case OmitSends, Hold, Block:
			return true
		}
	}
	return false
}

// omits reports whether an active omission fault drops the message in s. side is sending for OmitSends, or receiving for
// OmitReceives. A node that omits a message is marked as faulty for View.Omitted.
func (w *World) omits(side uint64, s *slot) bool {
	keys := make(streamKeys, 0, fewConditions)
	for i := range w.faults.conditions {
		cond := &w.faults.conditions[i]
		var p float64
		switch a := cond.action.(type) {
		case OmitSends:
			if side == sending && a.Node == s.from && cond.coversPeer(s.to) {
				p = a.P
			}
		case OmitReceives:
			if side == receiving && a.Node == s.to && cond.coversPeer(s.from) {
				p = a.P
			}
		}
		if p == 0 || cond.isUsedUp() {
			continue
		}
		keys = keys.with(cond)
		if cond.fires(p, w.messageFaultRand(s, keys.last(), side)) {
			w.extrasOf(cond.action.subject()).omitted = true
			return true
		}
	}
	return false
}

// coversPeer reports whether a node is among the Peers of an OmitSends or OmitReceives. Nil Peers cover every node.
func (cond *condition) coversPeer(id NodeID) bool { return cond.to.matches(id) }

// messageFaultRand returns the random stream that decides whether a fault, identified by key, affects the message in s. Each
// duplicate of a message gets its own stream.
func (w *World) messageFaultRand(s *slot, key, side uint64) Rand {
	return NewRand(w.cfg.Seed, forCondition, key, side, uint64(s.from), uint64(s.to), uint64(s.number)<<8|uint64(s.copy))
}
