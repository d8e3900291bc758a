package floodset

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lightcone/protocols/classics/kit"
	"lightcone/sim"
)

// flood is the message that a process broadcasts in each round.
type flood struct {
	Round int
	W     []int // in ascending order
}

func (m flood) String() string {
	var values []string
	for _, v := range m.W {
		values = append(values, fmt.Sprint(v))
	}
	return fmt.Sprintf("{%s} for round %d", strings.Join(values, ","), m.Round)
}

// process is one of the n processes.
type process struct {
	Params
	round     int          // the current round, from 1; 0 before the first
	w         map[int]bool // W, the set of values seen so far
	decision  []int        // empty, or the decided value
	restarted bool

	// The correct algorithm does not care who has sent a message. Only Inspect and the planted bugs read these fields.
	heard  []int        `summary:"-"` // for each node, the latest round in which its message came in time
	silent []sim.NodeID `summary:"-"` // the nodes that were not heard in the round that ended last
}

// Init waits for the first round. A restarted process has lost W and the round number, so it stays out.
func (p *process) Init(env *sim.Env) {
	if env.Incarnation() > 0 {
		p.restarted = true
		return
	}
	p.w = map[int]bool{p.input(env.ID()): true}
	if p.Bug == "starts-with-zero" {
		p.w[0] = true
	}
	p.heard = make([]int, env.Nodes())
	env.After(p.Round, "round")
}

// Timeout ends the current round. It then starts the next round, or decides after the last.
func (p *process) Timeout(env *sim.Env, _ any) {
	p.silent = p.unheard(env)
	heardAll := p.round > 0 && p.silent == nil
	switch {
	case p.silent != nil && p.Bug == "waits-for-all":
		// The round never ends.
	case p.round == p.lastRound(), heardAll && p.Bug == "stops-early":
		p.decision = []int{slices.Min(p.values())}
	default:
		p.startRound(env)
	}
}

func (p *process) startRound(env *sim.Env) {
	p.round++
	m := flood{p.round, p.values()}
	if p.Bug == "sends-only-input" {
		m.W = []int{p.input(env.ID())}
	}
	env.Broadcast(m)
	env.After(p.Round, "round")
}

// Receive adds the sender's values to W, unless the message has missed its round.
func (p *process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	received, ok := m.(flood)
	switch {
	case !ok:
		panic(kit.Unknown(m))
	case p.restarted:
	case p.decided() || received.Round < p.round:
		env.Notef("ignores a late message of round %d", received.Round)
	default:
		for _, v := range received.W {
			p.w[v] = true
		}
		p.heard[from] = max(p.heard[from], received.Round)
	}
}

func (p *process) decided() bool { return p.decision != nil }

// values returns W in ascending order.
func (p *process) values() []int { return slices.Sorted(maps.Keys(p.w)) }

// unheard returns the peers whose message of the current round has not arrived.
func (p *process) unheard(env *sim.Env) (ids []sim.NodeID) {
	for id := range sim.NodeID(env.Nodes()) {
		if id != env.ID() && p.heard[id] < p.round {
			ids = append(ids, id)
		}
	}
	return ids
}

// Clone returns an independent copy.
func (p *process) Clone() sim.Process {
	q := *p
	q.w = maps.Clone(p.w)
	q.heard = slices.Clone(p.heard)
	return &q
}
