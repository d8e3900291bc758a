package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/host/workload"
)

// session is one client. It has one request in flight at a time.
type session struct {
	*store
	end        time.Time // of the faults
	operations int
	writer     string // the server that has accepted the last write, or ""
	blank      string // the value that the servers give for unwrittenKey, once that is known

	written map[string]bool // the keys that this client knows to have had a value
}

func newSession(cfg workload.Config, end time.Time) *session {
	return &session{store: newStore(cfg), end: end, written: map[string]bool{}}
}

// throughAny returns a function that tries the servers in order until one succeeds.
func (s *session) throughAny(attempt func(server string) error) func() error {
	return func() error {
		var problems error
		for _, server := range s.Servers {
			switch err := attempt(server); {
			case err == nil, errors.Is(err, errAccepted): // some servers never confirm a write
				return nil
			case problems == nil:
				problems = err
			default:
				problems = fmt.Errorf("%w; %w", problems, err)
			}
		}
		return problems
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
			retry(s.throughAny(func(server string) error {
				_, err := s.execute(server, request)
				return about(request, server, err)
			}))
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

// work makes random requests until the faults end.
func (s *session) work() {
	for left := time.Until(s.end); left > 0; left = time.Until(s.end) {
		elapsed := max(0, 1-left.Seconds()/s.Until.Seconds())
		newest := min(int(elapsed*float64(s.Keys)), s.Keys-1)
		key := max(0, newest-rand.IntN(activeKeys))
		server := s.Servers[rand.IntN(len(s.Servers))]
		switch percent := rand.IntN(100); {
		case percent < 30: // the other servers may refuse all writes
			s.recordPut(cmp.Or(s.writer, server), workload.Key(key))
		case percent < 45:
			s.recordPut(server, workload.Key(key))
		case percent < 90:
			s.recordGet(server, workload.Key(key))
		default:
			s.recordGet(server, workload.Key(rand.IntN(newest+1)))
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
	last := s.LastKey()
	retry(s.throughAny(func(server string) error { return about("put", server, s.recordPut(server, last)) }))
	s.written[last] = true // even if the put was only accepted
	endOfRun := s.end.Add(s.Duration - s.Until)
	keys := s.AllKeys()
	if s.Converge {
		// Servers that all lag agree, and look as if they had lost a write. So a read can fail the check only once they have
		// had time to settle. An earlier round leaves more time to show that they pass.
		available := time.Until(endOfRun)
		margin := available / 100 // this clock may run fast
		settled := time.Now().Add(workload.Settling(available) + margin)
		keys = s.likelyStaleFirst(keys)
		time.Sleep(available / 2)
		s.readKeys(keys, endOfRun, s.isWritten) // the reads of other keys may never succeed
		time.Sleep(time.Until(settled))
	}
	everyKey := func(string) bool { return true }
	s.readKeys(keys, endOfRun, everyKey)
}

func (s *session) isWritten(key string) bool { return s.written[key] }

// likelyStaleFirst orders the keys for reads that may run out of time: from the newest to the oldest, but those without a
// known value last, because their reads may hang.
func (s *session) likelyStaleFirst(keys []string) []string {
	var written, others []string
	for _, key := range slices.Backward(keys) {
		if s.written[key] {
			written = append(written, key)
		} else {
			others = append(others, key)
		}
	}
	return append(written, others...)
}

// readKeys reads the keys through every server. It repeats those that fail, until all required keys have succeeded.
func (s *session) readKeys(keys []string, endOfRun time.Time, isRequired func(key string) bool) {
	pending := slices.Clone(keys)
	// A key that keeps failing must not hold up the others: it may never have been written, which only the simulator knows.
	retry(func() (problem error) {
		pending = slices.DeleteFunc(pending, func(key string) bool {
			err := s.readEverywhere(key)
			problem = cmp.Or(problem, err)
			return err == nil
		})
		if !slices.ContainsFunc(pending, isRequired) {
			return nil
		}
		if len(pending) > 1 { // with a delay for each key, these reads do not swamp the metrics
			time.Sleep(min(time.Duration(len(pending)-1)*retryDelay, time.Until(endOfRun)/2))
		}
		return problem
	})
}

// readEverywhere reads a key through every server, and waits until each responds. It fails if the key may have caused an
// error, or if the values differ although they must converge.
func (s *session) readEverywhere(key string) (problem error) {
	values := map[string]bool{}
	read := func(server string) error {
		value, err := s.recordGet(server, key)
		if err == nil {
			values[value] = true
		}
		return about("get "+key, server, err)
	}
	controls := s.readers(s.readControl)
	for i, attempt := range s.readers(read) {
		retry(func() error {
			err := attempt()
			if !s.mayBeDueTo(key, err) {
				return err
			}
			if !errors.Is(err, errResponse) {
				retry(controls[i])
			}
			problem = cmp.Or(problem, err)
			return nil
		})
	}
	if problem == nil && s.Converge && len(values) > 1 {
		return fmt.Errorf("the servers differ in %s", key)
	}
	return problem
}

// readControl checks that a server responds at all. It reads the last key, which has been written.
func (s *session) readControl(server string) error {
	last := s.LastKey()
	_, err := s.recordGet(server, last)
	if errors.Is(err, errResponse) {
		return nil
	}
	return about("get "+last, server, err)
}

// mayBeDueTo reports whether a key may have caused the error of a read. For a missing key, some servers respond with an
// error, some close the connection, and some wait until the key exists.
func (s *session) mayBeDueTo(key string, err error) bool {
	if errors.Is(err, errResponse) {
		return true
	}
	return err != nil && !hasNoEffect(err) && !s.written[key]
}

// nextValue starts an operation, and returns a value that no other put has. It skips values such as 404, since a response
// that returns one would match a pattern that is meant for a status.
func (s *session) nextValue() (value string) {
	const mostSkipped = 10_000 // a pattern may match every number
	for range mostSkipped {
		s.operations++
		value = strconv.Itoa(s.operations*s.Clients + s.Index)
		echo := response{status: "200", body: value}
		if !matches(s.missing, echo) && !matches(s.failed, echo) && !matches(s.rejected, echo) {
			break
		}
	}
	return value
}

func (s *session) recordPut(server, key string) error {
	value := s.nextValue()
	report(line{"lightcone": "invoke", "id": s.operations, "op": "put", "key": key, "value": value, "server": server})
	err := s.put(server, key, value)
	switch {
	case err == nil:
		s.writer = server
		s.written[key] = true
		report(line{"lightcone": "ok", "id": s.operations})
		return nil
	case hasNoEffect(err):
		report(line{"lightcone": "fail", "id": s.operations, "message": err.Error()})
	default:
		if !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, os.ErrDeadlineExceeded) {
			report(line{"lightcone": "unknown", "id": s.operations})
		}
		log.Printf("the outcome is unknown: %v", about("put "+key, server, err))
	}
	if s.writer == server {
		s.writer = ""
	}
	return err
}

func (s *session) recordGet(server, key string) (string, error) {
	s.operations++
	report(line{"lightcone": "invoke", "id": s.operations, "op": "get", "key": key, "server": server})
	value, _, err := s.get(server, key)
	if err == nil && value != "" && !isClientValue(value) {
		value, err = s.unlessBlank(server, key, value)
	}
	if err != nil { // a read has no effect, whatever became of it
		report(line{"lightcone": "fail", "id": s.operations, "message": err.Error()})
		return "", err
	}
	if value != "" {
		s.written[key] = true
	}
	report(line{"lightcone": "ok", "id": s.operations, "value": value, "found": value != ""})
	return value, nil
}

// unwrittenKey is a key that no client writes.
const unwrittenKey = "unwritten"

// unlessBlank returns "" for a value, such as null or 0, that the server gives for any key that was never written. Any other
// value that no client wrote is a bug, and stays as it is.
func (s *session) unlessBlank(server, key, value string) (string, error) {
	if s.blank == "" {
		blank, _, err := s.get(server, unwrittenKey)
		if s.mayBeDueTo(unwrittenKey, err) {
			// One fault cannot cause two failures with a success in between. So if a second read of unwrittenKey fails too,
			// the server has no value for missing keys.
			if _, _, err := s.get(server, key); err != nil {
				return "", err
			}
			blank, _, err = s.get(server, unwrittenKey)
			if s.mayBeDueTo(unwrittenKey, err) {
				return value, nil
			}
		}
		if err != nil {
			return "", err
		}
		s.blank = blank
	}
	if value == strings.ReplaceAll(s.blank, unwrittenKey, key) {
		return "", nil
	}
	return value, nil
}
