package contention

import (
	"fmt"
	"time"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// row is the node for which all clients contend.
const row sim.NodeID = 0

// State is what a client is doing.
type State uint8

// The states of a client, in order.
const (
	Reading State = iota // has requested the version
	Writing              // has sent its write and is waiting for the response
	Waiting              // was rejected and is backing off
	Done                 // its write was accepted
)

var stateNames = [...]string{"reads", "writes", "backs off", "done"}

func (s State) String() string {
	if int(s) < len(stateNames) {
		return stateNames[s]
	}
	return fmt.Sprintf("state(%d)", uint8(s))
}

// Client writes the row once.
type Client struct {
	State  State
	Calls  int           // writes attempted
	Waited time.Duration // total time spent backing off
	Ended  sim.Local     // how long after the start the client learned that its write was accepted

	policy kv.Retrier
	bug    Bug
	wait   time.Duration // the last backoff
	from   int           // the last version read
	timer  sim.Timer     // for Impatient
}

// New returns a function that creates a world's processes: the row on node 0 and clients on the others. The
// configuration must pass Validate.
func New(c Config) func(sim.NodeID) sim.Process {
	return func(id sim.NodeID) sim.Process {
		if id == row {
			return &Row{bug: c.Bug}
		}
		return &Client{policy: c.retrier(), bug: c.Bug}
	}
}

// Init reads the version.
func (c *Client) Init(env *sim.Env) { c.read(env) }

func (c *Client) read(env *sim.Env) {
	c.State = Reading
	env.Send(row, Read{})
}

// Timeout starts another attempt.
func (c *Client) Timeout(env *sim.Env, _ any) {
	if c.bug == StaleRetry {
		c.write(env)
		return
	}
	c.read(env)
}

// Receive handles a response from the row.
func (c *Client) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Version:
		c.from = m.Number
		c.write(env)
	case Written:
		c.onWritten(env, m)
	default:
		panic(fmt.Sprintf("contention: client got a %T, want a Version or a Written", m))
	}
}

func (c *Client) write(env *sim.Env) {
	c.State = Writing
	c.Calls++
	env.Send(row, Write{c.from})
	if c.bug == Impatient {
		c.timer = env.After(patience, nil)
	}
}

func (c *Client) onWritten(env *sim.Env, m Written) {
	if c.bug == Impatient && !env.Cancel(c.timer) {
		return // the client has already started another attempt
	}
	if m.Accepted {
		c.State, c.Ended = Done, sim.Local(env.Elapsed())
		return
	}
	c.State = Waiting
	c.wait, _ = c.policy.Next(c.Calls+1, c.wait, env.Rand())
	c.Waited += c.wait
	env.After(c.wait, nil)
}

// Clone returns an independent copy.
func (c *Client) Clone() sim.Process {
	d := *c
	return &d
}
