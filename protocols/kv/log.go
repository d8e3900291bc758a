package kv

import (
	"fmt"
	"strconv"

	"lightcone/sim"
)

// record is a command as stored in the log.
type record struct {
	Life    int // incarnation of the server that wrote the record
	Command Command
}

// snapshot is the durable state after all commands up to record Last.
type snapshot struct {
	Life  int
	Last  uint64
	Store *Store
}

// saved is a message that the server sends itself to learn that its snapshot is durable.
type saved struct{ Last uint64 }

func (r record) String() string { return fmt.Sprintf("%v, by life %d", r.Command, r.Life) }
func (s snapshot) String() string {
	return fmt.Sprintf("%v, up to record %d, by life %d", s.Store, s.Last, s.Life)
}

func recordKey(n uint64) string   { return "record " + strconv.FormatUint(n, 10) }
func snapshotKey(n uint64) string { return "snapshot " + strconv.FormatUint(n%2, 10) }

// write appends a command to the log.
func (s *Server) write(env *sim.Env, c Command) {
	s.last++
	env.Persist(recordKey(s.last), record{s.life, c})
}

// snapshot writes the state to replace the records that produced it. A torn write destroys the previous value of its
// key, so snapshots alternate between two keys, and a new one does not start until the previous one is durable.
func (s *Server) snapshot(env *sim.Env) {
	if s.cfg.Snapshot == 0 || s.saving || s.last-s.saved < uint64(s.cfg.Snapshot) {
		return
	}
	s.snapshots++
	s.saving, s.saved = true, s.last
	env.Persist(snapshotKey(s.snapshots), snapshot{s.life, s.last, s.store.Clone()})
	if s.cfg.Bug == TrimEarly {
		s.trim(env)
	}
	env.Send(env.ID(), saved{s.last})
}

func (s *Server) onSaved(env *sim.Env, m saved) {
	s.saving = false
	s.trim(env)
}

// trim removes the records that the latest snapshot covers.
func (s *Server) trim(env *sim.Env) {
	for ; s.trimmed < s.saved; s.trimmed++ {
		env.Persist(recordKey(s.trimmed+1), nil)
	}
}

// recover replays the log from the latest snapshot. The log ends at the first missing or torn record. A crash may leave
// stale records beyond that point. They are recognized by their incarnation, which is lower than that of the records
// written later; incarnations never decrease along a valid log.
func (s *Server) recover(env *sim.Env) {
	life := 0
	for i := range uint64(2) {
		v, _ := env.Recall(snapshotKey(i))
		if snap, ok := v.(snapshot); ok && snap.Last > s.last { // otherwise missing, or a sim.Torn
			life, s.last, s.store, s.snapshots = snap.Life, snap.Last, snap.Store.Clone(), i
		}
	}
	s.saved, s.trimmed = s.last, s.last
	for {
		v, _ := env.Recall(recordKey(s.last + 1))
		r, ok := v.(record)
		if !ok || r.Life < life {
			break
		}
		s.enter(&life, r.Life)
		s.last++
		s.Executed++
		s.Replayed++
		s.store.Apply(r.Command)
	}
	s.enter(&life, s.life)
}

// enter is called when log replay reaches a record written by incarnation next, and updates *life to match.
func (s *Server) enter(life *int, next int) {
	if s.cfg.Bug == VolatileSessions && *life != next {
		s.store = s.store.CloneWithoutSessions()
	}
	*life = next
}
