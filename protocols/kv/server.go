package kv

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/sim"
)

// Bug is an implementation bug that can be planted in a Server.
type Bug string

// The bugs of a Server. The "linearizable" check on the client history catches all of them.
const (
	// VolatileSessions keeps the session table only in memory and treats an unknown session as new. After a restart, a
	// retried operation whose reply was lost takes effect a second time. (Birrell and Nelson, Implementing Remote
	// Procedure Calls, TOCS 2(1), 1984, give each export a unique identifier that a crash invalidates, so that calls
	// from before the crash are rejected.)
	VolatileSessions Bug = "volatile-sessions"
	// NoDedup ignores tokens: every copy of a request is executed (at-least-once semantics).
	NoDedup Bug = "no-dedup"
	// ReplyBeforeDurable replies before the record is on disk, so a crash loses an acknowledged write.
	ReplyBeforeDurable Bug = "reply-before-durable"
	// DirtyRead serves a get from memory immediately, so a client can see a write that a crash then loses.
	DirtyRead Bug = "dirty-read"
	// TrimEarly removes the records that a snapshot covers before the snapshot is on the disk: a crash in between loses both.
	TrimEarly Bug = "trim-early"
)

// Bugs returns all bugs of a Server.
func Bugs() []Bug { return []Bug{VolatileSessions, NoDedup, ReplyBeforeDurable, DirtyRead, TrimEarly} }

// ServerConfig configures a Server.
type ServerConfig struct {
	Expiry   time.Duration // session lifetime, on the server's clock; 0 means sessions never expire
	Snapshot int           // number of log records between snapshots; 0 means no snapshots
	Bug      Bug           // empty for none
}

// Validate reports every problem with the configuration.
func (c ServerConfig) Validate() error {
	var errs []error
	if c.Expiry < 0 {
		errs = append(errs, fmt.Errorf("kv: ServerConfig.Expiry is %v, want 0 (never) or more", c.Expiry))
	}
	if c.Snapshot < 0 {
		errs = append(errs, fmt.Errorf("kv: ServerConfig.Snapshot is %d, want 0 (never) or more", c.Snapshot))
	}
	if c.Bug != "" && !slices.Contains(Bugs(), c.Bug) {
		errs = append(errs, fmt.Errorf("kv: ServerConfig.Bug is %q, want none or one of %v", c.Bug, strings.Trim(fmt.Sprint(Bugs()), "[]")))
	}
	return errors.Join(errs...)
}

// Server runs a store on a single node. It writes every command, including reads, to its log and replies only when the
// record is durable, so no client sees a result that a crash could undo. After a crash it replays the log from the last
// snapshot.
type Server struct {
	Executed uint64 `summary:"-"` // commands executed in this incarnation, including replayed ones
	Replayed uint64 `summary:"-"` // commands replayed from the log, which an earlier incarnation had executed

	cfg       ServerConfig
	store     *Store
	life      int    // the node's incarnation
	last      uint64 // the last record
	trimmed   uint64 `summary:"-"` // records up to this one have been deleted
	snapshots uint64 `summary:"-"` // snapshots written so far; they alternate between two keys
	saved     uint64 // the last record that the latest snapshot covers
	saving    bool   // the latest snapshot is not durable yet
}

// NewServer returns a server. The configuration must pass Validate.
func NewServer(cfg ServerConfig) *Server { return &Server{cfg: cfg, store: NewStore(cfg.Expiry)} }

// Store returns the server's in-memory state. The caller must not modify it.
func (s *Server) Store() *Store { return s.store }

// Init recovers the durable state.
func (s *Server) Init(env *sim.Env) {
	s.life = env.Incarnation()
	s.recover(env)
}

// Receive handles a message.
func (s *Server) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Request:
		s.onRequest(env, from, m)
	case saved:
		s.onSaved(env, m)
	default:
		panic(fmt.Sprintf("kv: server got a %T, want a Request", m))
	}
}

// Timeout is never called, because a server sets no timers.
func (s *Server) Timeout(*sim.Env, any) {}

func (s *Server) onRequest(env *sim.Env, from sim.NodeID, q Request) {
	if s.cfg.Bug == DirtyRead && q.Op.Kind == Get && !q.Register {
		env.Send(from, Reply{ID: q.ID, Result: s.store.Get(q.Op.Key)})
		return
	}
	c := Command{Token: q.Token, Op: q.Op, Register: q.Register, Time: env.Now(), Client: from, Request: q.ID}
	if s.cfg.Bug == NoDedup {
		c.Token = Token{}
	}
	s.Executed++
	reply := s.store.Apply(c)
	if s.cfg.Bug == ReplyBeforeDurable {
		env.Send(from, reply)
		s.write(env, c)
	} else {
		s.write(env, c)
		env.Send(from, reply)
	}
	s.snapshot(env)
}

// Clone returns an independent copy.
func (s *Server) Clone() sim.Process {
	c := *s
	c.store = s.store.Clone()
	return &c
}

// Badge shows the number of commands executed.
func (s *Server) Badge() (role, text string) {
	return "server", fmt.Sprintf("%d commands", s.store.Applied())
}

func (s *Server) String() string { return s.store.String() }

// Properties returns the server's properties for a run with clients. The only one is that the server executed
// something, since otherwise the run tested nothing. Correctness is checked on the client history.
func Properties() []sim.Property {
	return []sim.Property{{Name: "an operation took effect", Mode: sim.Sometimes, Check: func(v sim.View) error {
		if s, ok := v.Process(0).(*Server); ok && s.Executed > 0 {
			return nil
		}
		return errors.New("the server has executed nothing")
	}}}
}
