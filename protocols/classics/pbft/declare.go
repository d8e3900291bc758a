package pbft

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Replicas int           `yaml:"replicas" jsonschema:"minimum=2,maximum=64" jsonschema_description:"number of replicas, counted from node 0; the remaining nodes are clients"`
	F        int           `yaml:"f" jsonschema:"minimum=0,description=number of faulty replicas tolerated; safety against that many Byzantine replicas needs 3f+1 replicas"`
	Requests int           `yaml:"requests" jsonschema:"minimum=1,maximum=1000,description=requests per client"`
	K        int           `yaml:"checkpoint" jsonschema:"minimum=1,maximum=1000" jsonschema_description:"checkpoint interval, in sequence numbers; the low and high water marks are two intervals apart"`
	Patience time.Duration `yaml:"timeout" jsonschema_description:"time until a client resends its request to all replicas, and the initial view-change timeout of a replica"`
	Censored int           `yaml:"censored" jsonschema:"minimum=0" jsonschema_description:"the client, counted from 0, whose requests a Byzantine replica ignores under a lie fault with how: censor"`
	Bug      string        `yaml:"bug" jsonschema:"enum=,enum=first-reply,enum=digest-ignored,enum=prepared-forgotten,enum=proofs-unchecked,enum=new-view-unchecked,enum=no-commit-phase,description=a bug to plant"`
}

func (p Params) quorum() int              { return p.Replicas - p.F }
func (p Params) primary(v int) sim.NodeID { return sim.NodeID(v % p.Replicas) }

func (p Params) multicast(env *sim.Env, m sim.Message) {
	for _, id := range env.Peers() {
		if int(id) < p.Replicas {
			env.Send(id, m)
		}
	}
}

const (
	agreement = "the honest execute the same"
	truth     = "clients get true results"
)

// Protocol declares PBFT.
func Protocol() declare.Protocol {
	return declare.Of(Params{Replicas: 4, F: 1, Requests: 1, K: 3, Patience: 80 * time.Millisecond}, build, declare.Protocol{
		Name:     "pbft",
		About:    "3f+1 replicas order requests in three phases despite f Byzantine replicas, and replace a faulty primary",
		MaxNodes: 90, // 64 replicas and 26 clients
		Starter:  declare.Starter{Timers: []string{"timeout"}, Replicas: sized},
		Terms:    declare.Terms{Source: "Castro and Liskov 1999", Guarantees: "one order of requests, correct results", Timing: "asynchronous; liveness needs timely messages", Failures: "f of 3f+1 Byzantine"},
		Roles:    []string{"primary", "backup", "view-change", "client", "served"},
		Lies:     true,
		Censors:  true,
		Bugs: []declare.Bug{
			{Name: "first-reply", Property: truth, About: "a client trusts a single reply"},
			{Name: "digest-ignored", Property: agreement, About: "votes are counted by view and sequence number, ignoring which request they are for"},
			{Name: "prepared-forgotten", Property: agreement, Set: []string{"checks=[" + agreement + "]"}, About: "a view change omits the prepared requests"},
			{Name: "proofs-unchecked", Property: agreement, About: "the signatures in a view change are not counted"},
			{Name: "new-view-unchecked", Property: agreement, About: "backups trust the new primary's summary of the view changes",
				Set: []string{"swarm=null", "faults[0].how=corrupt", "faults[0].nodes=[1]", "checks=[" + agreement + "]"}}, // the next primary is Byzantine
			{Name: "no-commit-phase", Property: agreement, About: "a replica executes as soon as it is prepared"},
		},
		Features: []declare.Feature{
			declare.OneOf("params.checkpoint", "1", "3", "8"),
			{Name: "haste", Cases: []declare.Case{declare.With(), declare.With("params.timeout=15ms"), declare.Stalling("network.loss=0.1")}},
		},
	})
}

// sized returns the settings for n replicas and one client, with as many faults as n replicas tolerate.
func sized(n int) []string {
	return []string{fmt.Sprint("nodes=", n+1), fmt.Sprint("params.replicas=", n), fmt.Sprint("params.f=", (n-1)/3)}
}

func build(p Params, nodes int) (declare.Instance, error) {
	err := kit.Lasts("timeout", p.Patience)
	if clients := nodes - p.Replicas; clients < 1 || clients > 26 {
		err = errors.Join(err, fmt.Errorf("protocols: pbft has %d nodes, want its %d replicas and 1 to 26 clients", nodes, p.Replicas))
	} else if p.Censored >= clients {
		err = errors.Join(err, fmt.Errorf("protocols: censored is %d, want a client from 0 to %d", p.Censored, clients-1))
	}
	if p.F >= p.quorum() {
		err = errors.Join(err, fmt.Errorf("protocols: f is %d, want less than half of the %d replicas", p.F, p.Replicas))
	}
	served := kit.Eventually("all clients are served", "never got all results", (*Client).served)
	served.CatchUp = kit.Retries * p.Patience
	return declare.Instance{
		New: func(id sim.NodeID) sim.Process {
			if int(id) < p.Replicas {
				return &Replica{Params: p}
			}
			return &Client{Params: p}
		},
		Properties: []sim.Property{
			kit.Agreement(agreement, func(p *Replica) []string { return strings.Split(string(p.State), "") }),
			{Name: truth, Fresh: trueResults},
			served,
			kit.Somebody("a new view begins", func(p *Replica) bool { return p.V > 0 && !p.changing }),
			kit.Somebody("a checkpoint is stable", func(p *Replica) bool { return p.low() > 0 }),
		},
		Watch:   kit.Cost(nil),
		Assumes: p.assumptions(nodes),
	}, err
}

// trueResults checks that a client's t-th result is the position of its t-th letter in the longest state that any
// honest replica has had.
func trueResults() func(sim.View) error {
	var longest string
	return func(v sim.View) error {
		for id, p := range kit.Up[*Replica](v) {
			if !v.Lied(id) && len(p.State) > len(longest) {
				longest = string(p.State)
			}
		}
		for id, c := range kit.Up[*Client](v) {
			for t, r := range c.Results {
				own := c.request.letter()
				if r > len(longest) || longest[r-1:r] != own || strings.Count(longest[:r], own) != t+1 {
					return fmt.Errorf("%v believes that %s%d is number %d of %q", id, own, t+1, r, longest)
				}
			}
		}
		return nil
	}
}
