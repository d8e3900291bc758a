package lease

import (
	"errors"
	"fmt"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Term   time.Duration `yaml:"term" jsonschema:"description=duration of a lease"`
	Work   time.Duration `yaml:"work" jsonschema:"description=time between a client's read and its write"`
	Rounds int           `yaml:"rounds" jsonschema:"minimum=1,description=number of updates that a client makes after each start or restart"`
	Bug    string        `yaml:"bug" jsonschema:"enum=,enum=no-fencing,enum=reads-unfenced,enum=term-from-arrival,enum=anybody-releases,enum=restart-frees,description=a bug to plant"`
}

const (
	noLoss   = "no update is lost"
	oneLease = "one valid lease"
)

// Protocol declares the lock service, the storage and the clients.
func Protocol() declare.Protocol {
	return declare.Of(Params{Term: 100 * time.Millisecond, Work: 20 * time.Millisecond, Rounds: 5}, build, declare.Protocol{
		Name:     "lease-lock",
		About:    "A lock is granted for a limited term, and the storage rejects the fencing tokens of earlier holders",
		MaxNodes: 1_000_000,
		Terms:    declare.Terms{Source: "Gray and Cheriton 1989; Burrows 2006", Guarantees: "a former holder cannot overwrite a later holder's writes", Timing: "asynchronous; leases need bounded drift", Failures: "crash-recovery, pauses, lost messages"},
		Starter:  declare.Starter{Set: []string{"nodes=5"}, Timers: []string{"term"}}, // three clients contend
		Roles:    []string{"holder", "client", "lock", "storage"},
		Bugs: []declare.Bug{
			{Name: "no-fencing", Property: noLoss, About: "the storage assumes that any writer still holds the lock"},
			{Name: "reads-unfenced", Property: noLoss, About: "only writes raise the fence, so the old holder can write after the new one has read"},
			{Name: "term-from-arrival", Property: oneLease, About: "a client counts its lease from when the grant arrives"},
			{Name: "anybody-releases", Property: oneLease, About: "a release by a former holder frees the current holder's lock"},
			{Name: "restart-frees", Property: oneLease, About: "after a restart, the service grants the lock without waiting for the old lease to expire"},
		},
	})
}

// maxDrift is the clock drift that the leases allow for: 1 %, in parts per million.
const maxDrift = 10_000

func build(p Params, nodes int) (declare.Instance, error) {
	finished := kit.Eventually("all updates are made", "never finished updating", func(c *Client) bool { return c.Done == c.Rounds })
	// A restarted client waits for its turn, and then makes all its updates again.
	finished.CatchUp = time.Duration(nodes+kit.Retries+p.Rounds) * p.Term
	const fencedOff = "a former holder is refused"
	var unreachable []string
	if nodes == 3 { // a single client has no successor
		unreachable = []string{fencedOff}
	}
	return declare.Instance{
		New: func(id sim.NodeID) sim.Process {
			switch id {
			case service:
				return &Service{Params: p}
			case storage:
				return &Storage{Params: p}
			}
			return &Client{Params: p}
		},
		Properties: []sim.Property{
			kit.OfEach(noLoss, addsUp),
			{Name: oneLease, Check: exclusive},
			finished,
			kit.Somebody(fencedOff, func(c *Client) bool { return c.Refused }),
		},
		Unreachable: unreachable,
		Watch: kit.CostOf("requests, grants and releases of the lock", func(m sim.Message) bool {
			switch m.(type) {
			case Acquire, Grant, Release:
				return true
			}
			return false
		}),
		Assumes: declare.Benign().WithMaxDrift(maxDrift),
	}, errors.Join(declare.AtLeast("lease-lock", 3, nodes), kit.Lasts("term", p.Term))
}

// addsUp checks that no update is lost. It also counts at the clients, since the storage may lose its own count.
func addsUp(v sim.View, s *Storage) error {
	confirmed := 0
	for _, c := range kit.Up[*Client](v) {
		confirmed += c.Done
	}
	if s.Last.N < confirmed {
		return fmt.Errorf("has x=%d but has confirmed %d increments", s.Last.N, confirmed)
	}
	if s.Last.N != s.Updates {
		return fmt.Errorf("has x=%d after %d increments", s.Last.N, s.Updates)
	}
	return nil
}

func exclusive(v sim.View) error {
	holder := sim.Nobody
	for id, c := range kit.Up[*Client](v) {
		if !c.Valid(v.Local(id)) {
			continue
		}
		if holder != sim.Nobody {
			return fmt.Errorf("%v and %v both hold a lease according to their own clocks", holder, id)
		}
		holder = id
	}
	return nil
}
