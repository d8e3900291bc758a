package raft

import "lightcone/sim"

// What an operator can ask a leader for (sim.Ask), with the servers that it is about.
const (
	AddServer     = "add-server"     // they become voters; by default the first server that is none
	RemoveServer  = "remove-server"  // they leave; by default the leader
	AddLearner    = "add-learner"    // they become learners; by default the first server that is no voter
	ReplaceServer = "replace-server" // they leave and all that were no voters join, by joint consensus; by default the leader
	Transfer      = "transfer"       // the first of them takes over; by default the voter with the most of the log
)

// Request returns the message that asks for an operation; nil if the configuration is already as the operation would leave it.
func (p *Process) Request(operation string, with []sim.NodeID) sim.Message {
	was := p.members()
	voters, learners := was.voters, setOf(was.config.Learners)
	outside := (set(1)<<p.cfg.Servers - 1) &^ voters
	joining, leaving := setOf(with), setOf(with)
	if len(with) == 0 {
		joining, leaving = outside&^outside.rest(), set(0).with(p.id)
	}
	switch operation {
	case Transfer:
		if len(with) == 0 {
			return TransferRequest{To: sim.Nobody}
		}
		return TransferRequest{To: with[0]}
	case AddServer:
		voters |= joining
	case RemoveServer:
		voters, learners = voters&^leaving, learners&^leaving
	case AddLearner:
		voters, learners = voters&^joining, learners|joining
	case ReplaceServer:
		voters = (voters | outside) &^ leaving
	}
	if learners &^= voters; voters == was.voters && learners == setOf(was.config.Learners) {
		return nil
	}
	return ChangeRequest{Voters: voters.nodes(), Learners: learners.nodes(), Joint: operation == ReplaceServer}
}
