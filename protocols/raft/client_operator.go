package raft

import "lightcone/sim"

// Operator commands that a leader accepts (sim.Ask). Each takes a list of servers.
const (
	AddServer     = "add-server"     // make the servers voters; by default the first non-voter
	RemoveServer  = "remove-server"  // remove the servers; by default the leader
	AddLearner    = "add-learner"    // make the servers learners; by default the first non-voter
	ReplaceServer = "replace-server" // remove the servers (by default the leader) and add all non-voters, by joint consensus
	Transfer      = "transfer"       // transfer leadership to the first server; by default the voter with the longest matching log
)

// Request returns the message that asks this server for an operator's command, such as AddServer, on the servers in
// with. It returns nil if a membership command would change nothing.
//
// If with is empty, the first non-voter joins, this server leaves, and the leader chooses the target of a transfer.
// With ReplaceServer, all non-voters join, except any that are to leave.
func (p *Process) Request(operation string, with []sim.NodeID) sim.Message {
	current := p.members()
	voters := current.voters
	learners := setOf(current.config.Learners)
	// The sets are bit masks: | is the union, and &^ is the difference.
	allServers := set(1)<<p.cfg.Servers - 1
	nonVoters := allServers &^ voters
	joining, leaving := setOf(with), setOf(with)
	if len(with) == 0 {
		joining = nonVoters &^ nonVoters.rest() // the first non-voter, if there is one
		leaving = noServers.with(p.id)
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
		voters &^= leaving
		learners &^= leaving
	case AddLearner:
		voters &^= joining
		learners |= joining
	case ReplaceServer:
		voters = (voters | nonVoters) &^ leaving
		learners &^= leaving
	}
	learners &^= voters // a promoted learner is a learner no more
	if voters == current.voters && learners == setOf(current.config.Learners) {
		return nil
	}
	return ChangeRequest{Voters: voters.nodes(), Learners: learners.nodes(), Joint: operation == ReplaceServer}
}
