package benor

import (
	"fmt"
	"maps"

	"lightcone/protocols/classics/kit"
	"lightcone/sim"
)

// unsure is the paper's question mark: a proposal for neither 0 nor 1.
const unsure = 2

// Step is phase 1 or 2 of a round. Rounds count from 1.
type Step struct{ Round, Phase int }

// Vote is a report in phase 1, and a proposal in phase 2.
type Vote struct {
	Step
	V int
}

// Decided ends the protocol.
type Decided int

func (m Vote) String() string    { return [][]string{{"0", "1"}, {"D0", "D1", "?"}}[m.Phase-1][m.V] }
func (m Decided) String() string { return fmt.Sprint("decided ", int(m)) }

// Process is one of the N processes.
type Process struct {
	Params
	Step
	X        int
	Decision []int          // empty, or the decided bit
	tossed   bool           // X came from the coin
	heard    map[Step]tally // the first N-t votes of this step and of later ones
}

type tally struct {
	from kit.Voters
	of   [3]int
}

// Init reports the input value.
func (p *Process) Init(env *sim.Env) {
	p.X, p.heard = p.input(env.ID()), map[Step]tally{}
	if env.Incarnation() == 0 {
		p.vote(env, Step{1, 1}, p.X)
	}
}

// Receive records a vote and takes every step for which N-t votes have arrived.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Vote:
		n, t := env.Nodes(), (env.Nodes()-1)/2
		if h := p.heard[m.Step]; h.from.Len() < n-t && !h.from.Has(from) && m.Round >= p.Round {
			h.from = h.from.With(from)
			h.of[m.V]++
			p.heard[m.Step] = h
		}
		for p.Decision == nil && p.heard[p.Step].from.Len() == n-t {
			p.step(env, n, t)
		}
	case Decided:
		p.decide(env, int(m))
	default:
		panic(kit.Unknown(m))
	}
}

func (p *Process) step(env *sim.Env, n, t int) {
	of, v := p.heard[p.Step].of, 0
	if of[1] > of[0] {
		v = 1
	}
	switch {
	case p.Phase == 1 && (of[v] > n/2 || p.Bug == "majority-of-heard"):
		p.vote(env, Step{p.Round, 2}, v)
	case p.Phase == 1:
		p.vote(env, Step{p.Round, 2}, unsure)
	case of[v] > t, of[v] > 0 && p.Bug == "decides-on-one":
		p.decide(env, v)
	default:
		p.X, p.tossed = v, of[v] == 0 || p.Bug == "always-tosses"
		if p.tossed {
			p.X = p.toss(env)
		}
		delete(p.heard, Step{p.Round, 1})
		delete(p.heard, p.Step)
		p.vote(env, Step{p.Round + 1, 1}, p.X)
	}
}

func (p *Process) toss(env *sim.Env) int {
	if bit, known := p.rule(p.Round); known {
		return bit
	}
	return env.Rand().IntN(2)
}

func (p *Process) vote(env *sim.Env, s Step, v int) {
	p.Step = s
	env.Send(env.ID(), Vote{s, v})
	env.Broadcast(Vote{s, v})
}

func (p *Process) decide(env *sim.Env, v int) {
	if p.Decision == nil {
		p.Decision = []int{v}
		if p.Bug != "stops-silently" {
			env.Broadcast(Decided(v))
		}
	}
}

// Timeout is never called, because the algorithm uses no timers.
func (p *Process) Timeout(*sim.Env, any) {}

// Clone returns an independent copy.
func (p *Process) Clone() sim.Process {
	q := *p
	q.heard = maps.Clone(p.heard)
	return &q
}

// Badge shows the bit and where it came from.
func (p *Process) Badge() (role, text string) {
	if p.Decision != nil {
		return "decided", fmt.Sprint(p.Decision[0])
	}
	role = "holds"
	if p.tossed {
		role = "tossed"
	}
	return role, fmt.Sprintf("%d for round %d", p.X, p.Round)
}
