package bully

import (
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/sim"
)

// Call is a message.
type Call string

// The election messages, and those with which the coordinator checks on the other nodes.
const (
	AreYouThere    Call = "there?"
	Yes            Call = "yes"
	Halt           Call = "halt"
	NewCoordinator Call = "coordinator"
	AreYouNormal   Call = "normal?"
	No             Call = "no"
)

func (c Call) String() string { return string(c) }

// State is a node's state. Follower and Coordinator are the paper's Normal; the others are its Election.
type State string

// The states.
const (
	Asking      State = "asking"
	Halting     State = "halting"
	Waiting     State = "waiting"
	Follower    State = "follower"
	Coordinator State = "coordinator"
)

// Process is a node.
type Process struct {
	Params
	S State
	C sim.NodeID // the coordinator, if the node is Normal
	H sim.NodeID // the node that last halted this one

	timer sim.Timer
}

// Normal reports whether the node works under a coordinator.
func (p *Process) Normal() bool { return p.S == Follower || p.S == Coordinator }

// Init starts an election. Doing so even after a crash is what makes a node a bully.
func (p *Process) Init(env *sim.Env) { p.election(env) }

func (p *Process) election(env *sim.Env) {
	p.H = sim.Nobody
	for j := env.ID() + 1; int(j) < env.Nodes(); j++ {
		env.Send(j, AreYouThere)
	}
	if p.Bug == "one-way-timeout" {
		p.become(env, Asking, p.T/2)
	} else {
		p.become(env, Asking, p.T)
	}
}

// Multiples of T: the interval between checks, and how long a node waits for a silent coordinator.
const check, silence = 3, 4

func (p *Process) become(env *sim.Env, s State, atMost time.Duration) {
	env.Cancel(p.timer)
	p.S, p.timer = s, env.After(atMost, "timeout")
}

// Timeout takes the next step of an election, or begins one.
func (p *Process) Timeout(env *sim.Env, _ any) {
	switch {
	case p.S == Asking && p.Bug != "no-halt":
		callLower(env, Halt)
		p.become(env, Halting, p.T)
	case p.S == Asking, p.S == Halting:
		p.C = env.ID()
		callLower(env, NewCoordinator)
		p.become(env, Coordinator, check*p.T)
	case p.S == Coordinator:
		callLower(env, AreYouNormal)
		p.become(env, Coordinator, check*p.T)
	default:
		p.election(env)
	}
}

func callLower(env *sim.Env, c Call) {
	for j := range env.ID() {
		env.Send(j, c)
	}
}

// Receive handles a message, yielding to higher nodes.
func (p *Process) Receive(env *sim.Env, j sim.NodeID, m sim.Message) {
	switch m {
	case AreYouThere:
		env.Send(j, Yes)
	case Yes:
		if p.S == Asking {
			p.become(env, Waiting, silence*p.T)
		}
	case Halt:
		p.H = j
		p.become(env, Waiting, silence*p.T)
	case NewCoordinator:
		if p.H == j || p.Bug == "no-halt" {
			p.C = j
			p.become(env, Follower, silence*p.T)
		}
	case AreYouNormal:
		if p.S == Follower {
			p.become(env, Follower, silence*p.T)
		} else {
			env.Send(j, No)
		}
	case No:
		if p.S == Coordinator && p.Bug != "latecomers-ignored" {
			p.election(env)
		}
	default:
		panic(kit.Unknown(m))
	}
}

// Clone returns an independent copy.
func (p *Process) Clone() sim.Process { return new(*p) }

// Badge shows the state, and the coordinator that a follower follows.
func (p *Process) Badge() (role, text string) {
	switch p.S {
	case Coordinator:
		return "leader", string(p.S) // the role that diagrams highlight
	case Follower:
		text = "of " + p.C.String()
	}
	return string(p.S), text
}
