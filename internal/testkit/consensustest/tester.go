package consensustest

import (
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

// tester is the node through which a test talks to the servers. Its requests and replies become part of the run's
// history. A rejected request stays pending in the history, because only the protocol knows whether it can still take
// effect.
type tester struct {
	asked   uint64
	replies map[uint64]kv.Reply
	answers []sim.Message // messages other than kv.Reply
}

// ask tells the tester to send a message. If it is a kv.Request, the tester assigns its ID.
type ask struct {
	To      sim.NodeID
	Message sim.Message
}

// Init creates the table of replies.
func (t *tester) Init(*sim.Env) { t.replies = map[uint64]kv.Reply{} }

// Receive sends the test's messages and records the replies.
func (t *tester) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case ask:
		t.send(env, m)
	case kv.Reply:
		t.onReply(env, m)
	default:
		t.answers = append(t.answers, m)
	}
}

// Timeout is never called.
func (t *tester) Timeout(*sim.Env, any) {}

func (t *tester) send(env *sim.Env, a ask) {
	r, ok := a.Message.(kv.Request)
	if !ok {
		env.Send(a.To, a.Message)
		return
	}
	t.asked++
	r.ID = t.asked
	env.Note(kv.Invoked{ID: r.ID, Op: r.Op})
	env.Send(a.To, r)
}

func (t *tester) onReply(env *sim.Env, m kv.Reply) {
	if _, again := t.replies[m.ID]; again {
		return
	}
	t.replies[m.ID] = m
	if m.Status == kv.OK {
		env.Note(kv.Returned{ID: m.ID, Outcome: check.OK, Result: m.Result})
	}
}
