package sim

// Ask is an action that requests an operation from a node's process, such as a leadership transfer, as an operator at
// its console would. The request reaches the process as a message from its own node. Ask has no effect if the node is
// down or its process is not [Operable].
type Ask struct {
	Node      NodeID
	Operation string   // one word, defined by the protocol, such as "transfer"
	With      []NodeID // the nodes that the operation applies to; if empty, the process chooses
}

// Operable is a process that accepts operator requests from an [Ask]. To have a scenario report a refusal, send the node
// itself a message with a method Refusal(operation string) string that returns the reason.
type Operable interface {
	// Request returns the message that asks the process to perform an operation, or nil if the operation does not apply
	// now. It must not change the process.
	Request(operation string, with []NodeID) Message
}

// Apply sends the request.
func (a Ask) Apply(c *Control) {
	if handledByFaultScreener(c, a) {
		return
	}
	c.RecordAction(a.Node, a)
	c.Request(a)
}

// Request sends the request of an Ask as a routine part of the system, such as a controller that places the leader. It is
// not a fault: the run records only the message, and simtest.Hunt neither screens nor minimizes it.
func (c *Control) Request(a Ask) {
	c.w.requireNode(a.Node)
	p, ok := c.Process(a.Node).(Operable)
	if !ok {
		return
	}
	// The node sends the request to itself, so it arrives at once and no network fault can drop it.
	m := p.Request(a.Operation, a.With)
	switch {
	case m == nil:
	case c.w.keepsOwnOrder(a.Node): // the request comes from outside, so it does not wait behind the messages that wait for the disk
		i := c.w.allocSlot()
		c.w.pending.slots[i] = slot{kind: slotMessage, value: m}
		c.w.transmit(i, a.Node, a.Node)
	default:
		(&Env{w: c.w, id: a.Node}).Send(a.Node, m)
	}
}

func (a Ask) String() string { return format(a) }
