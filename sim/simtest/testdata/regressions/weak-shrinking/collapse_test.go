// Package collapse models https://github.com/tikv/tikv/issues/7364, fixed by pull request 7365.
//
// A key drops its previous rollback record when it writes a newer one, unless the record is protected. The broken key does
// not protect the record that it writes for a missing primary lock. A late lock request then revives the transaction, which
// commits its primary while another client rolls back its secondary.
//
// Deciding step: the primary drops the transaction's rollback record.
package collapse

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"lightcone/sim"
	"lightcone/sim/simtest"
)

type Txn struct {
	TS      int
	Primary sim.NodeID
}

type (
	Lock     struct{ Txn Txn }
	Prewrite struct{ TS int }
	Commit   struct{ TS int }
	Done     struct{ TS, Phase int }
	Aborted  struct{ TS int }
	Blocked  struct{ By Txn }
	Cleanup  struct{ TS int }
	Status   struct {
		TS        int
		Committed bool
	}
	Resolve Status
)

type Rollback struct {
	TS        int
	Protected bool
}

type State struct {
	Lock      Txn
	Written   bool
	Rollbacks []Rollback
	Commits   []int
	Undone    []int // prewrites that were rolled back, for the invariant
}

type Key struct {
	fixed bool
	State
}

func (k *Key) Init(env *sim.Env) {
	saved, _ := env.Recall("state")
	k.State, _ = saved.(State)
}

func (k *Key) Timeout(*sim.Env, any) {}

func (k *Key) rolledBack(ts int) bool {
	return slices.ContainsFunc(k.Rollbacks, func(r Rollback) bool { return r.TS == ts })
}

func (k *Key) rollBack(ts int, protected bool) {
	if k.Lock.TS == ts {
		if k.Written {
			k.Undone = append(slices.Clone(k.Undone), ts)
		}
		k.Lock, k.Written = Txn{}, false
	}
	if k.rolledBack(ts) {
		return
	}
	records := slices.Clone(k.Rollbacks)
	if last := len(records) - 1; last >= 0 && !records[last].Protected && records[last].TS < ts {
		records = records[:last]
	}
	k.Rollbacks = append(records, Rollback{ts, protected})
}

func (k *Key) commit(ts int) bool {
	if k.Lock.TS == ts && k.Written {
		k.Commits = append(slices.Clone(k.Commits), ts)
		k.Lock, k.Written = Txn{}, false
	}
	return slices.Contains(k.Commits, ts)
}

func (k *Key) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	var reply sim.Message
	switch m := m.(type) {
	case Lock:
		switch {
		case slices.Contains(k.Commits, m.Txn.TS):
		case k.rolledBack(m.Txn.TS):
			reply = Aborted{m.Txn.TS}
		case k.Lock.TS != 0 && k.Lock != m.Txn:
			reply = Blocked{k.Lock}
		default:
			k.Lock, reply = m.Txn, Done{m.Txn.TS, 1}
		}
	case Prewrite:
		if reply = Aborted(m); k.Lock.TS == m.TS {
			k.Written, reply = true, Done{m.TS, 2}
		}
	case Commit:
		if reply = Aborted(m); k.commit(m.TS) {
			reply = Done{m.TS, 3}
		}
	case Cleanup:
		committed := slices.Contains(k.Commits, m.TS)
		if !committed {
			k.rollBack(m.TS, k.fixed || k.Lock.TS == m.TS)
		}
		reply = Status{m.TS, committed}
	case Resolve:
		if m.Committed {
			k.commit(m.TS)
		} else if k.Lock.TS == m.TS {
			k.rollBack(m.TS, false)
		}
	}
	env.Persist("state", k.State)
	if reply != nil {
		env.Send(from, reply)
	}
}

// Client runs four transactions over both keys. It cleans up a lock that blocks it twice in a row.
type Client struct {
	txn          Txn
	phase, begun int
	done         [2]bool
	blocker      [2]Txn
}

func (c *Client) Init(env *sim.Env) { env.After(env.Rand().Duration(0, 100*time.Millisecond), nil) }

func (c *Client) Timeout(env *sim.Env, tag any) {
	if *pings {
		env.Send(1, Ping{})
	}

	if c.phase == 0 {
		if c.begun == 4 {
			return
		}
		c.begun++
		c.txn = Txn{c.begun*10 + int(env.ID()), sim.NodeID(env.Rand().IntN(2))}
		c.phase, c.done = 1, [2]bool{}
	}
	c.send(env)
	env.After(env.Rand().Duration(50*time.Millisecond, 100*time.Millisecond), nil)
}

func (c *Client) send(env *sim.Env) {
	for key := range sim.NodeID(2) {
		switch {
		case c.done[key]:
		case c.phase == 1:
			env.Send(key, Lock{c.txn})
		case c.phase == 2:
			env.Send(key, Prewrite{c.txn.TS})
		case key == c.txn.Primary:
			env.Send(key, Commit{c.txn.TS})
		}
	}
}

func (c *Client) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Done:
		if m.TS != c.txn.TS || m.Phase != c.phase {
			return
		}
		if c.done[from] = true; c.phase == 3 {
			c.phase = 0
			env.Send(1-from, Commit{m.TS})
		} else if c.done[1-from] {
			c.phase, c.done = c.phase+1, [2]bool{}
			c.send(env)
		}
	case Aborted:
		if m.TS == c.txn.TS {
			c.phase = 0
		}
	case Blocked:
		if c.blocker[from] == m.By {
			env.Send(m.By.Primary, Cleanup{m.By.TS})
		}
		c.blocker[from] = m.By
	case Status:
		env.Send(1-from, Resolve(m))
	}
}

func atomic(v sim.View) error {
	for id := range sim.NodeID(2) {
		a, aUp := v.Process(id).(*Key)
		b, bUp := v.Process(1 - id).(*Key)
		if !aUp || !bUp {
			return nil
		}
		for _, ts := range b.Undone {
			if slices.Contains(a.Commits, ts) {
				return fmt.Errorf("transaction %d is committed on %v and rolled back on %v", ts, id, 1-id)
			}
		}
	}
	return nil
}

func config(fixed bool) sim.Config {
	return sim.Config{Nodes: 5, Servers: 2, Properties: []sim.Property{{Name: "atomic", Check: atomic}},
		New: func(id sim.NodeID) sim.Process {
			if id < 2 {
				return &Key{fixed: fixed}
			}
			return &Client{}
		}}
}

func TestBroken(t *testing.T) { simtest.Hunt(t, config(false), simtest.HuntOptions{}) }

// Ping is ignored. It stands for an ordinary edit.
type Ping struct{}

var pings = flag.Bool("pings", true, "send a Ping in each timeout")
