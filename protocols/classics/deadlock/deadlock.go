package deadlock

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/protocols/classics/kit"
	"lightcone/sim"
)

// Request adds an edge to the wait-for graph, and Reply removes it.
type (
	Request struct{}
	Reply   struct{}
)

// Probe belongs to an initiator's Nth probe computation.
type Probe struct {
	Initiator sim.NodeID
	N         int
}

func (Request) String() string { return "request" }
func (Reply) String() string   { return "reply" }
func (m Probe) String() string { return fmt.Sprint("probe of ", m.Initiator) }

// Process is a vertex of the wait-for graph.
type Process struct {
	Params
	WaitsFor, Owes []sim.NodeID // outgoing edges, and incoming black edges
	Asked, Replied []int        `summary:"-"` // counts by peer, for the properties
	Latest         []int        // by initiator: the latest computation that this process took part in
	Probed         bool         // has sent probes during the current wait
	Deadlocked     bool
	Left           int // scheduled requests still to come

	patience sim.Timer
}

// Init schedules the requests.
func (p *Process) Init(env *sim.Env) { p.Left = p.Load.Start(env) }

// Timeout starts a probe computation, or lets a process that is not blocked take a step.
func (p *Process) Timeout(env *sim.Env, tag any) {
	if act, ok := tag.(kit.Act); ok {
		p.Left--
		if len(p.WaitsFor) > 0 && len(p.Load.Script) > 0 {
			env.Note(kit.Refused{Act: act, Why: "the process is blocked"})
		}
	}
	switch {
	case tag == "suspect":
		p.Probed = true
		p.forward(env, Probe{env.ID(), p.Latest[env.ID()] + 1})
	case len(p.WaitsFor) > 0:
	case tag == "serve":
		p.reply(env)
	default:
		p.WaitsFor, p.Probed = p.whom(env), false
		for _, j := range p.WaitsFor {
			p.Asked[j]++
			env.Send(j, Request{})
		}
		p.patience = env.After(p.Patience, "suspect")
	}
}

func (p *Process) reply(env *sim.Env) {
	for _, j := range p.Owes {
		p.Replied[j]++
		env.Send(j, Reply{})
	}
	p.Owes = nil
}

// Receive maintains the edges and forwards probes along them.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Request:
		p.Owes = append(p.Owes, from)
		if len(p.WaitsFor) == 0 {
			env.After(p.Service, "serve")
		}
	case Reply:
		p.WaitsFor = slices.DeleteFunc(p.WaitsFor, func(j sim.NodeID) bool { return j == from })
		if len(p.WaitsFor) == 0 {
			env.Cancel(p.patience)
			p.reply(env)
		}
	case Probe:
		if len(p.WaitsFor) > 0 && (slices.Contains(p.Owes, from) || p.Bug == "stale-edges") {
			p.onMeaningful(env, m)
		}
	default:
		panic(kit.Unknown(m))
	}
}

func (p *Process) onMeaningful(env *sim.Env, m Probe) {
	switch latest := p.Latest[m.Initiator]; {
	case m.Initiator == env.ID(), m.N == latest && p.Bug == "twice-is-a-cycle":
		p.Deadlocked = true
	case m.N > latest:
		p.forward(env, m)
	}
}

func (p *Process) forward(env *sim.Env, m Probe) {
	p.Latest[m.Initiator] = m.N
	for _, j := range p.WaitsFor {
		env.Send(j, m)
		if p.Bug == "first-edge-only" {
			break
		}
	}
}

// Clone returns an independent copy.
func (p *Process) Clone() sim.Process {
	c := *p
	c.WaitsFor, c.Owes = slices.Clone(p.WaitsFor), slices.Clone(p.Owes)
	c.Asked, c.Replied, c.Latest = slices.Clone(p.Asked), slices.Clone(p.Replied), slices.Clone(p.Latest)
	return &c
}

// Badge shows which processes this one waits for.
func (p *Process) Badge() (role, text string) {
	switch {
	case p.Deadlocked:
		return "deadlocked", ""
	case len(p.WaitsFor) > 0:
		return "waiting", "for " + strings.Trim(fmt.Sprint(p.WaitsFor), "[]")
	}
	return "active", ""
}
