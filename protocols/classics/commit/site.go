package commit

import (
	"slices"

	"lightcone/sim"
)

// Coordinator is the site at which the transaction begins.
const Coordinator sim.NodeID = 0

// State is a site's progress in the protocol. It is also the key of the corresponding log record.
type State string

// The states.
const (
	Working     State = "working"      // has not voted, and may abort unilaterally
	Uncertain   State = "uncertain"    // has voted yes, and may not abort unilaterally
	Committable State = "precommitted" // three-phase commit only: knows that all have voted yes
	Committed   State = "committed"
	Aborted     State = "aborted"
)

func (s State) String() string { return string(s) }

// Decided reports whether the state is final.
func (s State) Decided() bool { return s == Committed || s == Aborted }

// Message is a message between sites.
type Message string

// The messages of both protocols.
const (
	VoteReq     Message = "vote?"
	Yes         Message = "yes"
	No          Message = "no"
	Commit      Message = "commit"
	Abort       Message = "abort"
	DecisionReq Message = "decision?"
)

func (m Message) String() string { return string(m) }

// Site is a process with a log.
type Site struct{ State State }

// Log enters a state and writes its record. Messages that the handler sends afterward wait for the disk.
func (s *Site) Log(env *sim.Env, state State) {
	s.State = state
	env.Persist(string(state), true)
}

// Recover reads the state from the log. A site that crashed before it voted yes aborts.
func (s *Site) Recover(env *sim.Env) {
	s.State = logState(env)
	if s.State == Working && env.Incarnation() > 0 {
		s.Log(env, Aborted)
	}
}

// logState returns the latest state that has a record in the log.
func logState(env *sim.Env) State {
	last := Working
	for _, state := range []State{Uncertain, Committed, Aborted} {
		if _, ok := env.Recall(string(state)); ok {
			last = state
		}
	}
	return last
}

// Vote answers a VoteReq, once.
func (s *Site) Vote(env *sim.Env, against []int) {
	switch {
	case s.State == Aborted, slices.Contains(against, int(env.ID())):
		s.Log(env, Aborted)
		env.Send(Coordinator, No)
	case s.State == Working:
		s.Log(env, Uncertain)
		env.Send(Coordinator, Yes)
	}
}

// Decide logs a Commit or an Abort.
func (s *Site) Decide(env *sim.Env, decision Message) {
	if decision == Commit {
		s.Log(env, Committed)
	} else {
		s.Log(env, Aborted)
	}
}

// Help sends the decision to another site, and reports whether there was one. A site that has not voted aborts first.
func (s *Site) Help(env *sim.Env, whom sim.NodeID) bool {
	decision := Abort
	switch s.State {
	case Uncertain, Committable:
		return false
	case Committed:
		decision = Commit
	}
	s.Decide(env, decision) // the first record may still be on its way to the disk
	env.Send(whom, decision)
	return true
}

// Badge shows the state.
func (s *Site) Badge() (role, text string) { return string(s.State), "" }
