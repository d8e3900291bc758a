package once_test

import (
	"errors"
	"fmt"
	"slices"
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
// item does not identify its request. In some runs, it does not identify its user either.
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

// ownItem and sameItem give each user its item.
func ownItem(id sim.NodeID) string { return string(rune('a' + id - 1)) }
func sameItem(sim.NodeID) string   { return "a" }

func newNode(id sim.NodeID, item string, pause time.Duration) sim.Process {
	if id == server {
		return &once.Server{}
	}
	return &user{progress: progress{id: id, item: item, pause: pause}}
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
		who, started := requested(author, all)
		if n := strings.Count(ledger, author.item); n > started {
			return fmt.Errorf("%v got %q, which has %d of %q, but %s requested only %d", u.id, ledger, n, author.item, who, started)
		}
		rest = strings.ReplaceAll(rest, author.item, "")
	}
	if rest != "" {
		return fmt.Errorf("%v got %q, but nobody has requested %q", u.id, ledger, rest)
	}
	return nil
}

// sharing returns the users that have the same item as u, including u.
func sharing(u *user, all []*user) []*user {
	return slices.DeleteFunc(slices.Clone(all), func(other *user) bool { return other.item != u.item })
}

// requested returns who has requested a user's item, with a verb, and how often.
func requested(u *user, all []*user) (who string, started int) {
	authors := sharing(u, all)
	for _, author := range authors {
		started += author.started
	}
	if len(authors) > 1 {
		return "the clients have", started
	}
	return u.id.String() + " has", started
}

func belongs(u *user, ledger string, all []*user) error {
	request := len(u.responses)
	if authors := sharing(u, all); len(authors) > 1 {
		return addsAnItem(u, ledger, authors)
	}
	if !strings.HasSuffix(ledger, u.item) || strings.Count(ledger, u.item) != request {
		return fmt.Errorf("%v got %q for its request %d, want a ledger that has %d of %q and ends with one", u.id, ledger, request, request, u.item)
	}
	return nil
}

// addsAnItem is for users with the same item. Each request makes the ledger longer, so no two get the same one.
func addsAnItem(u *user, ledger string, authors []*user) error {
	request := len(u.responses)
	for _, other := range authors {
		for i, seen := range other.responses {
			isSameRequest := other == u && i+1 == request
			if seen == ledger && !isSameRequest {
				return fmt.Errorf("%v got %q for its request %d, and so did %v for its request %d, but each request must add an item", u.id, ledger, request, other.id, i+1)
			}
		}
	}
	if ledger == "" || request > 1 && len(ledger) < len(u.responses[request-2]) {
		return fmt.Errorf("%v got %q for its request %d, want a ledger with a new item", u.id, ledger, request)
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
