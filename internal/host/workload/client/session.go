package main

import (
	"cmp"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
)

// session is one client. It has one request in flight at a time.
type session struct {
	*store
	end        time.Time // of the faults
	operations int
	writer     string // the server that has accepted the last write, or ""
}

// throughAny returns a function that tries the servers in order until one succeeds.
func (s *session) throughAny(attempt func(server string) error) func() error {
	return func() error {
		var problems []string
		for _, server := range s.Servers {
			err := attempt(server)
			if err == nil {
				return nil
			}
			problems = append(problems, err.Error())
		}
		return errors.New(strings.Join(problems, "; "))
	}
}

// readers returns the attempts that read through every server. With LeaderOnly, all servers must respond, but only one must
// serve the read.
func (s *session) readers(read func(server string) error) (attempts []func() error) {
	for _, server := range s.Servers {
		attempts = append(attempts, func() error {
			err := read(server)
			if s.LeaderOnly && errors.Is(err, errResponse) {
				return nil
			}
			return err
		})
	}
	if s.LeaderOnly {
		attempts = append(attempts, s.throughAny(read))
	}
	return attempts
}

// awaitCluster returns once a value that was written through one server can be read through all. Until then, a failed check
// would be about the setup: the servers may be separate clusters, or the requests may be wrong.
func (s *session) awaitCluster() {
	if !s.Redis {
		for _, request := range s.Setup {
			retry(s.throughAny(func(server string) error { return about(request, server, s.execute(server, request)) }))
		}
	}
	key := fmt.Sprint("ready", s.Index)
	write := s.throughAny(func(server string) error {
		// The value depends on the server, so that servers which share nothing cannot agree.
		s.writer = server
		return about("put", server, s.put(server, key, s.testValue()))
	})
	reads := s.readers(func(server string) error {
		value, r, err := s.get(server, key)
		if want := s.testValue(); err == nil && value != want {
			err = fmt.Errorf("the value is %q, want %q, which was put through %s; the response is %.200q", value, want, s.writer, r.text())
		}
		return about("get", server, err)
	})
	// A cluster that is still forming may lose the value, so each attempt writes it again.
	retry(func() error {
		err := write()
		for i := 0; err == nil && i < len(reads); i++ {
			err = reads[i]()
		}
		return err
	})
}

func (s *session) testValue() string { return strconv.Itoa(1 + slices.Index(s.Servers, s.writer)) }

// about adds a request and its server to an error, which may be nil.
func about(request, server string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s through %s: %w", request, server, err)
}

// activeKeys is the number of keys that are written at any one time. The clients move on through the keys, since a later
// write would hide the loss of an earlier one.
const activeKeys = 2

func keyName(number int) string { return fmt.Sprint("k", number) }

// work makes random requests until the faults end.
func (s *session) work() {
	for left := time.Until(s.end); left > 0; left = time.Until(s.end) {
		elapsed := max(0, 1-left.Seconds()/s.Until.Seconds())
		newest := min(int(elapsed*float64(s.Keys)), s.Keys-1)
		key := max(0, newest-rand.IntN(activeKeys))
		server := s.Servers[rand.IntN(len(s.Servers))]
		switch percent := rand.IntN(100); {
		case percent < 30: // the other servers may refuse all writes
			s.recordPut(cmp.Or(s.writer, server), keyName(key))
		case percent < 45:
			s.recordPut(server, keyName(key))
		case percent < 90:
			s.recordGet(server, keyName(key))
		default:
			s.recordGet(server, keyName(rand.IntN(newest+1)))
		}
		// A request that follows another at once is the most likely to see a replica that lags.
		if rand.IntN(2) == 0 {
			time.Sleep(rand.N(4 * s.Think))
		}
	}
}

// verify checks that the cluster takes a write again, and reads every key through every server. It returns only once all of
// that has succeeded.
func (s *session) verify() {
	last := keyName(s.Keys) // writing one of the other keys could hide a loss
	retry(s.throughAny(func(server string) error { return about("put", server, s.recordPut(server, last)) }))
	for number := range s.Keys + 1 {
		key := keyName(number)
		for _, attempt := range s.readers(func(server string) error { return about("get "+key, server, s.recordGet(server, key)) }) {
			retry(attempt)
		}
	}
}

func (s *session) recordPut(server, key string) error {
	s.operations++
	value := strconv.Itoa(s.operations*s.Clients + s.Index) // no two puts have the same value
	report(line{"lightcone": "invoke", "id": s.operations, "op": "put", "key": key, "value": value, "server": server})
	err := s.put(server, key, value)
	switch {
	case err == nil:
		s.writer = server
		report(line{"lightcone": "ok", "id": s.operations})
		return nil
	case errors.Is(err, errNoEffect):
		report(line{"lightcone": "fail", "id": s.operations, "message": err.Error()})
	default:
		log.Printf("the outcome is unknown: %v", about("put "+key, server, err))
	}
	if s.writer == server {
		s.writer = ""
	}
	return err
}

func (s *session) recordGet(server, key string) error {
	s.operations++
	report(line{"lightcone": "invoke", "id": s.operations, "op": "get", "key": key, "server": server})
	value, _, err := s.get(server, key)
	if err != nil { // a read has no effect, whatever became of it
		report(line{"lightcone": "fail", "id": s.operations, "message": err.Error()})
		return err
	}
	report(line{"lightcone": "ok", "id": s.operations, "value": value, "found": value != ""})
	return nil
}
