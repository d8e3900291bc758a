package transactions

import (
	"maps"
	"slices"

	"lightcone/protocols/classics/kit"
	"lightcone/sim"
)

const (
	shards   = 2
	detector = 0
)

// Shard holds keys and their locks.
type Shard struct {
	Params
	Installed []Op         // the committed writes, in order
	locks     []lock       // in request order
	waits     graph        // the wait-for graph, on the detector
	ended     map[Txn]bool // transactions that ended or were chosen as victims
}

type lock struct {
	Op
	granted bool
}

// Init makes an empty shard.
func (s *Shard) Init(*sim.Env) { s.ended = map[Txn]bool{} }

// Receive updates the lock table and grants the locks that no longer have to wait.
func (s *Shard) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Op:
		s.onOp(env, m)
	case End:
		s.onEnd(m)
	case Waits:
		s.onWaits(env, m)
	default:
		panic(kit.Unknown(m))
	}
	for i, l := range s.locks {
		if !l.granted && s.blockers(i) == nil {
			s.locks[i].granted = true
			env.Send(l.Txn.Client, s.perform(l.Op))
		}
	}
}

func (s *Shard) onOp(env *sim.Env, m Op) {
	if s.ended[m.Txn] || slices.ContainsFunc(s.locks, func(l lock) bool { return l.Op == m }) {
		return
	}
	s.locks = append(s.locks, lock{Op: m})
	for _, other := range s.blockers(len(s.locks) - 1) {
		if s.Bug == "local-detection" {
			s.onWaits(env, Waits{m.Txn, other})
		} else {
			kit.Tell(env, s, detector, Waits{m.Txn, other})
		}
	}
}

// blockers returns the transactions that requested a conflicting lock before lock i.
func (s *Shard) blockers(i int) (others []Txn) {
	l := s.locks[i]
	for _, k := range s.locks[:i] {
		switch {
		case k.Key != l.Key, k.Short:
		case k.Txn == l.Txn && (k.Exclusive || !l.Exclusive):
			return nil // the transaction already holds the lock
		case k.Txn != l.Txn && (k.Exclusive || l.Exclusive) && !slices.Contains(others, k.Txn):
			others = append(others, k.Txn)
		}
	}
	return others
}

// perform reads the transaction's own last write, or else the last committed one. A write stays with its lock until the End.
func (s *Shard) perform(op Op) Done {
	for _, w := range slices.Concat(s.Installed, s.writes(op.Txn)) {
		if w.Key == op.Key {
			op.Version = w.Version
		}
	}
	return Done(op)
}

func (s *Shard) writes(t Txn) (ops []Op) {
	for _, l := range s.locks {
		if l.Txn == t && l.Write {
			ops = append(ops, l.Op)
		}
	}
	return ops
}

func (s *Shard) onEnd(m End) {
	if m.Commit {
		s.Installed = append(s.Installed, s.writes(m.Txn)...)
	}
	s.ended[m.Txn] = true
	s.locks = slices.DeleteFunc(s.locks, func(l lock) bool { return l.Txn == m.Txn })
}

// onWaits breaks all cycles. Delayed edges cause no phantom deadlocks, because a wait lasts until one of the two
// transactions ends, and in a cycle only a victim can end.
func (s *Shard) onWaits(env *sim.Env, m Waits) {
	s.waits = append(s.waits, edge{from: m.Who, to: m.For, why: "waits for"})
	for {
		s.waits = slices.DeleteFunc(s.waits, func(e edge) bool { return s.ended[e.from] || s.ended[e.to] })
		cycle := s.waits.cycle()
		if cycle == nil {
			return
		}
		victim := slices.MaxFunc(cycle, func(a, b edge) int { return byAge(a.from, b.from) }).from
		s.ended[victim] = true
		env.Note("deadlock")
		env.Send(victim.Client, Victim(victim))
	}
}

// Timeout is never called: no lock expires.
func (s *Shard) Timeout(*sim.Env, any) {}

// Clone returns an independent copy.
func (s *Shard) Clone() sim.Process {
	return &Shard{s.Params, slices.Clone(s.Installed), slices.Clone(s.locks), slices.Clone(s.waits), maps.Clone(s.ended)}
}

// Badge shows the first wait.
func (s *Shard) Badge() (role, text string) {
	for i, l := range s.locks {
		if !l.granted {
			return "queue", Waits{l.Txn, s.blockers(i)[0]}.String()
		}
	}
	return "shard", ""
}
