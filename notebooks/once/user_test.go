package once_test

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"lightcone/sim"

	"example.org/once"
)

// The checks in this file see only what the users see: their own requests, and the ledgers that they get back.

const (
	server   sim.NodeID = 0
	clients             = 3
	requests            = 8 // of each user
)

// user makes requests through a Client, one at a time. All of a user's items are equal, as two payments may be, so an
// item does not identify its request.
type user struct {
	client   once.Client
	progress `summary:"-"` // a failure summary shows only the student's variables
}

type progress struct {
	id        sim.NodeID
	item      string
	pause     time.Duration // before the last request
	started   int           // requests
	responses []string      // ledgers
}

// nextRequest is the tag of the user's own timer.
type nextRequest struct{}

func newNode(id sim.NodeID, pause time.Duration) sim.Process {
	if id == server {
		return &once.Server{}
	}
	return &user{progress: progress{id: id, item: string(rune('a' + id - 1)), pause: pause}}
}

func (u *user) Init(env *sim.Env) {
	u.client.Done = u.done
	u.think(env)
}

func (u *user) think(env *sim.Env) {
	wait := env.Rand().Duration(0, 300*time.Millisecond)
	if u.started == requests-1 {
		wait += u.pause
	}
	env.After(wait, nextRequest{})
}

func (u *user) done(env *sim.Env, ledger string) {
	u.responses = append(u.responses, ledger)
	env.Notef("gets %q", ledger)
	if len(u.responses) < requests {
		u.think(env)
	}
}

func (u *user) Receive(env *sim.Env, from sim.NodeID, m sim.Message) { u.client.Receive(env, from, m) }

func (u *user) Timeout(env *sim.Env, tag any) {
	if _, isOwn := tag.(nextRequest); !isOwn {
		u.client.Timeout(env, tag)
		return
	}
	u.started++
	env.Notef("request %d: append %q", u.started, u.item)
	u.client.Append(env, u.item)
}

// users returns the users that have started.
func users(v sim.View) (all []*user) {
	for id := range sim.NodeID(v.Nodes()) {
		if u, ok := v.Process(id).(*user); ok {
			all = append(all, u)
		}
	}
	return all
}

// properties returns the lab's properties. Together, the invariants say that the users' history is linearizable.
func properties() []sim.Property {
	return []sim.Property{
		invariant("one response per request", oneResponse),
		invariant("no request takes effect twice", atMostOnce),
		invariant("a response belongs to its request", belongs),
		invariant("the ledger only grows", onlyGrows),
		// A client that waits for the faults to end has solved nothing.
		{Name: "all requests finish before the faults end", Mode: sim.Sometimes, Check: finishedEarly},
		{Name: "every request gets a response", Mode: sim.Eventually, Check: finished, Ends: true},
	}
}

// invariant returns a property that checks each user's latest response. Earlier steps have checked the earlier ones.
func invariant(name string, check func(u *user, ledger string, all []*user) error) sim.Property {
	return sim.Property{Name: name, Check: func(v sim.View) error {
		all := users(v)
		for _, u := range all {
			if len(u.responses) == 0 {
				continue
			}
			if err := check(u, u.responses[len(u.responses)-1], all); err != nil {
				return err
			}
		}
		return nil
	}}
}

func oneResponse(u *user, ledger string, _ []*user) error {
	if len(u.responses) > u.started {
		return fmt.Errorf("%v called Done with %q while it had no request pending", u.id, ledger)
	}
	return nil
}

func atMostOnce(u *user, ledger string, all []*user) error {
	rest := ledger
	for _, author := range all {
		if n := strings.Count(ledger, author.item); n > author.started {
			return fmt.Errorf("%v got %q, which has %d of %q, but %v has requested only %d", u.id, ledger, n, author.item, author.id, author.started)
		}
		rest = strings.ReplaceAll(rest, author.item, "")
	}
	if rest != "" {
		return fmt.Errorf("%v got %q, but nobody has requested %q", u.id, ledger, rest)
	}
	return nil
}

func belongs(u *user, ledger string, _ []*user) error {
	request := len(u.responses)
	if !strings.HasSuffix(ledger, u.item) || strings.Count(ledger, u.item) != request {
		return fmt.Errorf("%v got %q for its request %d, want a ledger that has %d of %q and ends with one", u.id, ledger, request, request, u.item)
	}
	return nil
}

func onlyGrows(u *user, ledger string, all []*user) error {
	for _, other := range all {
		for _, seen := range other.responses {
			if !strings.HasPrefix(ledger, seen) && !strings.HasPrefix(seen, ledger) {
				return fmt.Errorf("%v got %q and %v got %q, but neither ledger continues the other", other.id, seen, u.id, ledger)
			}
		}
	}
	return nil
}

func finished(v sim.View) error {
	all := users(v)
	if len(all) < clients {
		return errors.New("the users have not started")
	}
	for _, u := range all {
		if len(u.responses) < requests {
			return fmt.Errorf("%v has no response to its request %d", u.id, len(u.responses)+1)
		}
	}
	return nil
}

func finishedEarly(v sim.View) error {
	if v.Now() >= healed {
		return errors.New("the faults have ended")
	}
	return finished(v)
}
