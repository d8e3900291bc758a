package sim

// Ask is an operator at the console of a node: he asks its process for an operation, such as to hand over its office. The
// request reaches the process as a message from its own node. Nothing comes of it if the node is down, or its process is not
// Operable.
type Ask struct {
	Node      NodeID
	Operation string   // one word, as the protocol has it: transfer
	With      []NodeID // whom the operation is about; none: the process chooses
}

// Operable is a process that an operator can Ask.
type Operable interface {
	// Request returns the message that asks the process for an operation; nil if the operation makes no sense now. It changes
	// nothing.
	Request(operation string, with []NodeID) Message
}

// Apply hands in the request.
func (a Ask) Apply(c *Control) {
	c.Record(a.Node, a.String())
	p, ok := c.Process(a.Node).(Operable)
	if !ok {
		return
	}
	if m := p.Request(a.Operation, a.With); m != nil {
		(&Env{w: c.w, id: a.Node}).Send(a.Node, m)
	}
}

func (a Ask) String() string {
	text := "ask " + a.Node.String() + " to " + a.Operation
	if len(a.With) > 0 {
		text += " with " + nodeList(a.With)
	}
	return text
}
