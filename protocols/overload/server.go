package overload

import (
	"fmt"
	"slices"
	"time"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Server is a kv.Server behind a queue.
type Server struct {
	Counts Counts `summary:"-"`

	cfg     Config
	inner   *kv.Server
	queue   queue
	workers []worker
	waits   waitSums
	changed sim.Local // when the queue length last changed
}

// worker serves one request at a time.
type worker struct {
	busy  bool
	item  waiting
	since sim.Local // when the service began
}

// New returns a server. Both configurations must pass Validate.
func New(c Config, store kv.ServerConfig) *Server {
	return &Server{cfg: c, inner: kv.NewServer(store), workers: make([]worker, c.Workers)}
}

// Waiting returns the number of waiting requests.
func (s *Server) Waiting() int { return s.queue.len() }

// Serving returns how many requests are being served.
func (s *Server) Serving() int {
	n := 0
	for i := range s.workers {
		if s.workers[i].busy {
			n++
		}
	}
	return n
}

// Workers returns how many requests can be served concurrently.
func (s *Server) Workers() int { return len(s.workers) }

// Store returns the server's in-memory state. The caller must not modify it.
func (s *Server) Store() *kv.Store { return s.inner.Store() }

// Init recovers the durable state. The queue starts empty.
func (s *Server) Init(env *sim.Env) {
	s.changed, s.Counts.Since = env.Now(), env.Now()
	s.inner.Init(env)
}

// Receive queues a request, or rejects it if the queue is full. It opens a session at once: sessions only make the retries safe,
// and are no part of the load whose queue is being studied.
func (s *Server) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	q, ok := m.(kv.Request)
	if !ok || q.Register {
		s.inner.Receive(env, from, m)
		return
	}
	s.Counts.Came++
	idle := slices.IndexFunc(s.workers, func(w worker) bool { return !w.busy })
	if idle < 0 && s.full() {
		s.Counts.Refused++
		env.Send(from, kv.Reply{ID: q.ID, Status: kv.Unavailable})
		return
	}
	s.measure(env)
	s.queue.push(waiting{from, q, env.Now()})
	if idle >= 0 {
		s.next(env, idle)
	}
}

func (s *Server) full() bool {
	return s.cfg.Queue > 0 && s.queue.len() >= s.cfg.Queue && s.cfg.Bug != NoBound
}

// Timeout completes a worker's request, and the worker takes the next.
func (s *Server) Timeout(env *sim.Env, tag any) {
	i := int(tag.(service))
	w := s.workers[i]
	s.workers[i] = worker{}
	s.Counts.Served++
	s.Counts.Worked += env.Now().Sub(w.since) // a slow node takes longer than was sampled
	s.inner.Receive(env, w.item.from, w.item.ask)
	s.next(env, i)
}

// service is a timer tag: the index of the worker that finishes.
type service int

func (w service) String() string { return fmt.Sprintf("worker %d", int(w)) }

// next gives a worker the next request that has not expired.
func (s *Server) next(env *sim.Env, i int) {
	s.measure(env)
	for s.queue.len() > 0 {
		x := s.queue.pop(s.cfg.Discipline)
		if !x.late(env.Now(), s.cfg.Patience) {
			s.serve(env, i, x)
			return
		}
		s.Counts.Expired++
		switch {
		case s.cfg.Bug == LostWorker:
			return
		case s.cfg.Bug == LostRequest && s.queue.len() > 0:
			s.queue.pop(s.cfg.Discipline)
		}
	}
}

func (s *Server) serve(env *sim.Env, i int, x waiting) {
	s.Counts.Began++
	s.Counts.Waited += env.Now().Sub(x.since)
	s.waits.waited += float64(env.Now().Sub(x.since))
	takes := s.cfg.draw(env.Rand())
	s.workers[i] = worker{true, x, env.Now()}
	env.Work(takes, service(i))
}

// measure advances the time integral of the queue length to now.
func (s *Server) measure(env *sim.Env) {
	now := env.Now()
	s.Counts.Area += time.Duration(s.queue.len()) * now.Sub(s.changed)
	s.waits = s.waitsAt(now)
	s.changed = now
}

// Clone returns an independent copy.
func (s *Server) Clone() sim.Process {
	c := *s
	c.inner = s.inner.Clone().(*kv.Server)
	c.queue = s.queue.clone()
	c.workers = slices.Clone(s.workers)
	return &c
}

// Badge shows how long the queue is.
func (s *Server) Badge() (role, text string) {
	if n := s.queue.len(); n > 0 {
		return "server", fmt.Sprintf("%d wait", n)
	}
	if s.Serving() > 0 {
		return "server", "serves"
	}
	return "server", "idle"
}
