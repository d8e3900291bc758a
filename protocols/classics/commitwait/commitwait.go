package commitwait

import (
	"fmt"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/sim"
	"lightcone/sim/brief"
)

const client sim.NodeID = 0

// ID names a transaction. It has the client's incarnation, so that a restarted client takes no old reply for a new one.
type ID struct{ Incarnation, Number int }

// The messages.
type (
	// Commit asks a server to commit a transaction.
	Commit struct{ ID ID }
	// Committed is the reply. A server also uses it as the tag of the timer that holds it back.
	Committed struct {
		ID        ID
		Timestamp sim.Local
	}
)

func (m Commit) String() string { return fmt.Sprintf("commit T%d", m.ID.Number) }
func (m Committed) String() string {
	return fmt.Sprintf("T%d has timestamp %v", m.ID.Number, m.Timestamp)
}

// Server stamps transactions with its own clock.
type Server struct{ Params }

// Init does nothing, since a server has no state.
func (*Server) Init(*sim.Env) {}

// Receive applies the paper's start rule: the timestamp is TT.now().latest.
func (s *Server) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	request, ok := m.(Commit)
	if !ok {
		panic(kit.Unknown(m))
	}
	latest := env.Wall() + sim.Local(s.Uncertainty)
	s.replyWhenPast(env, Committed{request.ID, latest})
}

// Timeout reads the wall clock again, because it may have been set back during the wait.
func (s *Server) Timeout(env *sim.Env, tag any) { s.replyWhenPast(env, tag.(Committed)) }

// replyWhenPast applies the commit wait: nobody learns of a transaction until TT.after(timestamp).
func (s *Server) replyWhenPast(env *sim.Env, reply Committed) {
	earliest := env.Wall() - sim.Local(s.Uncertainty)
	if s.Bug == "half-wait" {
		earliest = env.Wall()
	}
	if earliest > reply.Timestamp || s.Bug == "no-wait" {
		env.Send(client, reply)
		return
	}
	env.After(reply.Timestamp.Sub(earliest)+time.Nanosecond, reply)
}

// Badge returns the role.
func (*Server) Badge() (role, text string) { return "server", "" }

// Clone returns a copy.
func (s *Server) Clone() sim.Process { return new(*s) }

// Client starts each transaction when the one before it has ended.
type Client struct {
	Params
	Done           int       // the transactions that have ended
	Previous, Last sim.Local // the timestamps of the last two
	attempts       int
	retry          sim.Timer
}

// Init starts the first transaction.
func (c *Client) Init(env *sim.Env) { c.request(env) }

// Receive ends a transaction. It ignores the replies to earlier ones.
func (c *Client) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	reply, ok := m.(Committed)
	if !ok {
		panic(kit.Unknown(m))
	}
	if reply.ID != c.current(env) {
		return
	}
	env.Cancel(c.retry)
	c.Done++
	c.Previous = c.Last
	c.Last = reply.Timestamp
	if c.Done < c.Transactions {
		c.request(env)
	}
}

// Timeout tries the next server.
func (c *Client) Timeout(env *sim.Env, _ any) { c.request(env) }

func (c *Client) request(env *sim.Env) {
	server := sim.NodeID(1 + c.attempts%(env.Nodes()-1))
	c.attempts++
	env.Send(server, Commit{c.current(env)})
	c.retry = env.After(2*c.Uncertainty+c.Retry, "retry")
}

func (c *Client) current(env *sim.Env) ID { return ID{env.Incarnation(), c.Done + 1} }

// Badge returns the role.
func (*Client) Badge() (role, text string) { return "client", "" }

// Clone returns a copy.
func (c *Client) Clone() sim.Process { return new(*c) }

// Inspect shows the client's progress.
func (c *Client) Inspect() sim.State {
	return sim.State{Fields: brief.Fields("transactions", fmt.Sprint(c.Done, " of ", c.Transactions))}
}

// Inspect shows the uncertainty.
func (s *Server) Inspect() sim.State {
	return sim.State{Fields: brief.Fields("uncertainty", s.Uncertainty)}
}
