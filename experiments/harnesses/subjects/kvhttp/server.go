package kvhttp

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"slices"
	"sync"
	"time"
)

// Server is the store. It answers GET /?key=K with a value and a lease, and POST / with the result of a write.
type Server struct {
	config Config
	grace  time.Time // the leases of the previous process have expired by this time

	mu       sync.Mutex
	log      *wal
	broken   error // a failed log write, after which the end of the log is unknown
	values   map[string]string
	sessions map[string]session   // by client
	leases   map[string]time.Time // by key: when its last lease expires
	writers  map[string]int       // by key: the writes that wait for its leases
}

// session is a client's latest write.
type session struct {
	seq   uint64
	reply reply
}

// Open recovers a server from the log in dir.
func Open(dir string, config Config) (*Server, error) {
	s := &Server{
		config: config, grace: time.Now().Add(config.Lease),
		values: map[string]string{}, sessions: map[string]session{}, leases: map[string]time.Time{}, writers: map[string]int{},
	}
	var err error
	if s.log, err = openWAL(dir, s.apply); err != nil {
		return nil, fmt.Errorf("opening the log: %w", err)
	}
	log.Printf("recovered %d keys", len(s.values))
	return s, nil
}

// Close closes the log.
func (s *Server) Close() error { return s.log.file.Close() }

var errSuperseded = errors.New("the client has already sent a later write")

// ServeHTTP handles one read or write.
func (s *Server) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodGet {
		json.NewEncoder(rw).Encode(s.read(r.FormValue("key")))
		return
	}
	var w write
	err := json.NewDecoder(http.MaxBytesReader(rw, r.Body, 1<<20)).Decode(&w)
	if r.Method != http.MethodPost || err != nil || w.Seq == 0 || !slices.Contains([]string{"put", "append", "delete"}, w.Op) {
		http.Error(rw, "want a GET, or a POST of a numbered put, append or delete in JSON", http.StatusBadRequest)
		return
	}
	switch result, err := s.write(w); {
	case errors.Is(err, errSuperseded):
		http.Error(rw, err.Error(), http.StatusConflict)
	case err != nil:
		http.Error(rw, err.Error(), http.StatusInternalServerError)
	default:
		json.NewEncoder(rw).Encode(result)
	}
}

// read returns a key's value. It grants no lease while a write waits, so that readers cannot starve writers.
func (s *Server) read(key string) reply {
	s.mu.Lock()
	defer s.mu.Unlock()
	var r reply
	r.Value, r.Found = s.values[key]
	if s.writers[key] == 0 {
		r.Lease, r.Expires = s.config.Lease, time.Now().Add(s.config.Lease)
		s.leases[key] = r.Expires
	}
	return r
}

// write logs and applies a write, unless it is a retry of one that has been applied.
func (s *Server) write(w write) (reply, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.awaitLeases(w.Key)
	switch last := s.sessions[w.Client]; {
	case w.Seq == last.seq:
		return last.reply, nil
	case w.Seq < last.seq:
		return reply{}, errSuperseded
	}
	if s.broken == nil {
		s.broken = s.log.append(w)
	}
	if s.broken == nil && s.config.Bug != MissingFsync {
		s.broken = s.log.file.Sync()
	}
	if s.broken != nil {
		return reply{}, s.broken
	}
	s.apply(w)
	log.Printf("%s %s %q", w.Op, w.Key, w.Value)
	return s.sessions[w.Client].reply, nil
}

// awaitLeases returns when no client may have the key in its cache. It releases s.mu while it waits.
func (s *Server) awaitLeases(key string) {
	if wait := max(time.Until(s.leases[key]), time.Until(s.grace)); wait > 0 {
		s.writers[key]++
		s.mu.Unlock()
		time.Sleep(wait)
		s.mu.Lock()
		if s.writers[key]--; s.writers[key] == 0 {
			delete(s.writers, key)
		}
	}
	delete(s.leases, key)
}

func (s *Server) apply(w write) {
	old, found := s.values[w.Key]
	switch w.Op {
	case "put":
		s.values[w.Key] = w.Value
	case "append":
		s.values[w.Key] = old + w.Value
	case "delete":
		delete(s.values, w.Key)
	}
	s.sessions[w.Client] = session{w.Seq, reply{Found: found}}
}
