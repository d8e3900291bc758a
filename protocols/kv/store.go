package kv

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"lightcone/sim"
)

// Store is the state machine: a map from keys to values, plus the session table that makes each command take effect
// only once. It is deterministic: the same commands in the same order produce the same state and the same replies.
type Store struct {
	data     map[string]cell
	sessions []session // those that are in no block, sorted by number, which is the order of registration
	expiry   time.Duration
	now      sim.Local `summary:"-"` // the latest Command.Time
	applied  uint64    `summary:"-"` // commands applied; a session's number is this count at its registration
	sum      uint64    `summary:"-"` // sum of the hashes of all cells and sessions
	lazy     bool      `summary:"-"` // Hash has not been called yet, so the hashes and sum are invalid; see HashLazily
	forgot   bool      // the store lost its sessions and treats an unknown session as new

	blocks   []sessionBlock `summary:"-"` // the older sessions; only a table that needs an index has any
	archived int            `summary:"-"` // the number of sessions in the blocks

	index *sessionIndex `summary:"-" explore:"-"` // nil until a registration finds the table large
}

// cell is the value of a key.
type cell struct {
	value string
	print uint64 `summary:"-"` // hash of the key and the value
}

// NewStore returns an empty store. A session expires when the timestamps of commands have advanced by more than expiry
// since it was last used; 0 means never.
func NewStore(expiry time.Duration) *Store {
	return &Store{data: map[string]cell{}, expiry: expiry}
}

// Apply executes a command and returns the reply, which carries the ID of the request.
func (s *Store) Apply(c Command) (r Reply) {
	s.ApplyTo(&r, &c)
	return r
}

// ApplyTo is like Apply but avoids copying the command and the reply, which helps when applying whole logs. It retains
// neither pointer.
func (s *Store) ApplyTo(r *Reply, c *Command) {
	s.applied++
	if s.applied == 1 || c.Time > s.now { // a clock may read below zero
		s.now = c.Time
	}
	if s.applied%freezeEvery == 0 {
		s.freezeBlocks()
	}
	*r = Reply{ID: c.Request}
	switch {
	case c.Register:
		r.Session = s.register(c.Client, c.Request)
	case c.Token == (Token{}):
		r.Result = s.do(&c.Op)
	default:
		r.Result, r.Status = s.doOnce(c)
	}
}

// doOnce executes an operation in a session, unless it was already executed.
func (s *Store) doOnce(c *Command) (Result, Status) {
	k := s.session(c.Token.Session)
	if k == nil && s.forgot {
		k = s.adopt(c.Token.Session, c.Client)
	}
	if k == nil || !k.belongsTo(c.Client) || s.expired(k) || c.Token.Serial < k.serial {
		return Result{}, Expired
	}
	result := k.result
	if c.Token.Serial > k.serial {
		result = s.do(&c.Op)
	}
	s.use(k, c.Token.Serial, result)
	return result, OK
}

// do executes an operation on the map.
func (s *Store) do(op *Op) Result {
	if op.Kind == Put && s.lazy { // the old value does not matter
		s.set(op.Key, cell{}, op.Value)
		return Result{}
	}
	old, ok := s.data[op.Key]
	switch op.Kind {
	case Get:
		return Result{Value: old.value, Found: ok}
	case Put:
		s.set(op.Key, old, op.Value)
	case Append:
		s.set(op.Key, old, old.value+op.Value)
	case CompareAndSwap:
		if !ok || old.value != op.Expect {
			return Result{}
		}
		s.set(op.Key, old, op.Value)
		return Result{Swapped: true}
	case Delete:
		delete(s.data, op.Key)
		s.sum -= old.print
		return Result{Found: ok}
	}
	return Result{}
}

func (s *Store) set(key string, old cell, value string) {
	c := cell{value: value}
	if !s.lazy {
		c.print = hash(forCell).text(key).text(value).end()
	}
	s.data[key] = c
	s.sum += c.print - old.print
}

// Get reads a key without a command.
func (s *Store) Get(key string) Result {
	c, ok := s.data[key]
	return Result{Value: c.value, Found: ok}
}

// Hash returns a hash of the whole state, including sessions. Two stores that applied the same commands have the same
// hash. It takes constant time, except for the first call after HashLazily.
func (s *Store) Hash() uint64 {
	if s.lazy {
		s.rehash()
	}
	return hash(forStore).word(s.sum).word(s.applied).word(uint64(s.now)).end()
}

// HashLazily stops maintaining the hash until the next call to Hash. That call modifies the store, so neither the store
// nor a clone of it may be sent or persisted before then.
func (s *Store) HashLazily() { s.lazy = true }

// rehash recomputes all hashes and resumes maintaining them.
func (s *Store) rehash() {
	s.lazy, s.sum = false, 0
	for key, c := range s.data { //det:ok a sum does not depend on the order
		s.set(key, cell{}, c.value)
	}
	for i := range s.blocks {
		s.blocks[i].thaw()
	}
	for k := range s.allSessions() {
		k.print = k.hash()
		s.sum += k.print
	}
}

// Clone returns an independent copy, which serves as a snapshot. As long as no commands are applied to it, a clone is
// immutable and may be persisted and sent.
func (s *Store) Clone() *Store {
	c := *s
	c.data, c.sessions = maps.Clone(s.data), slices.Clone(s.sessions)
	c.blocks = cloneBlocks(s.blocks)
	c.index = nil
	return &c
}

// CloneWithoutSessions returns a copy that has no sessions and treats every unknown session as new. It exists to plant
// the bug of a snapshot without sessions: a server that starts from the copy executes retried operations again.
func (s *Store) CloneWithoutSessions() *Store {
	c := s.Clone()
	for k := range c.allSessions() {
		c.sum -= k.print
	}
	c.blocks = nil
	c.archived = 0
	c.sessions, c.forgot = nil, true
	return c
}

// Pair is a key with its value.
type Pair struct{ Key, Value string }

// Dump returns all pairs, sorted by key.
func (s *Store) Dump() []Pair {
	pairs := make([]Pair, 0, len(s.data))
	for key, c := range s.data { //det:ok sorted below
		pairs = append(pairs, Pair{key, c.value})
	}
	sort.SliceStable(pairs, func(i, j int) bool { return pairs[i].Key < pairs[j].Key })
	return pairs
}

// Applied returns the number of commands applied.
func (s *Store) Applied() uint64 { return s.applied }

// Sessions returns the size of the session table, including sessions that have expired since the last registration.
func (s *Store) Sessions() int { return s.archived + len(s.sessions) }

// Size is the size of the state on the wire, in bytes.
func (s *Store) Size() int {
	size := 32
	for key, c := range s.data { //det:ok a sum does not depend on the order
		size += 16 + len(key) + len(c.value)
	}
	for k := range s.allSessions() {
		size += 48 + len(k.result.Value)
	}
	return size
}

func (s *Store) String() string {
	var b strings.Builder
	for _, p := range s.Dump() {
		fmt.Fprintf(&b, "%s=%q ", p.Key, p.Value)
	}
	fmt.Fprintf(&b, "after %d commands, %d sessions", s.applied, s.Sessions())
	return b.String()
}
