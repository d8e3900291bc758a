package kv

import (
	"strconv"
	"time"

	"lightcone/protocols/internal/uptime"
	"lightcone/sim"
)

// Scripted is an operation that a client issues at a fixed time, in addition to its workload. A client that is down at
// that time does not issue it.
type Scripted struct {
	At time.Duration // on the client's clock
	To sim.NodeID    // the server for the first attempt; redirects and retries work as usual
	Op Op            // the client generates a Value that is empty, and fills an empty Expect with what it last saw
}

// ScriptTimer is the tag of the timer that issues an operation of ClientConfig.Script. Its value is the operation's index.
type ScriptTimer int

func (t ScriptTimer) String() string { return "request " + strconv.Itoa(int(t)+1) }

// scheduleScript sets a timer for each scripted operation that is still to come.
func (c *Client) scheduleScript(env *sim.Env) {
	for i, s := range c.cfg.Script {
		if wait := s.At - uptime.Of(env); wait >= 0 || c.life == 0 {
			env.After(max(wait, 0), ScriptTimer(i))
		}
	}
}

// issueScripted issues a scripted operation.
func (c *Client) issueScripted(env *sim.Env, s Scripted) {
	t := task{id: c.number(), asked: env.Now(), directed: true, to: s.To}
	t.op = c.operation(Ask{Kind: s.Op.Kind, Key: s.Op.Key}, t.id)
	if s.Op.Value != "" {
		t.op.Value = s.Op.Value
	}
	if s.Op.Expect != "" {
		t.op.Expect = s.Op.Expect
	}
	c.Counts.Asked++
	c.note(env, Invoked{ID: t.id, Op: t.op})
	c.start(env, t)
}

// firstServer returns the server to try first for l's operation: the one that the script names, if any.
func (c *Client) firstServer(env *sim.Env, l *lane) sim.NodeID {
	if l.task.directed {
		return l.task.to
	}
	return c.choose(env, l, sim.Nobody)
}
