package sim

// FailRequests is a response failure (Cristian 1991), as after a bad deploy: the node stays up and on time, but each
// request that it processes fails with probability P. The engine does not know what a request is, so the condition
// affects only processes that call [Env.RequestFails]. If several are active, each fails requests independently.
type FailRequests struct {
	Name string
	Node NodeID
	P    float64 // in (0, 1]
}

func (a FailRequests) Apply(c *Control) { c.beginCondition(a) }
func (a FailRequests) Label() string    { return a.Name }
func (a FailRequests) subject() NodeID  { return a.Node }
func (a FailRequests) String() string   { return format(a) }

// Validate reports every problem with the action, for a world with the given number of nodes.
func (a FailRequests) Validate(nodes int) error { return validate(a, nodes) }

// RequestFails reports whether a [FailRequests] condition fails the request that the process is handling. Call it once
// for each request. It uses the node's random stream only while the outcome is uncertain.
func (e *Env) RequestFails() bool {
	extras := e.world().extras[e.id]
	return extras != nil && extras.failureRate > 0 && (extras.failureRate >= 1 || e.Rand().Bool(extras.failureRate))
}
