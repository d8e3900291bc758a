package consensus

import "lightcone/sim"

// Index is a position in a replicated log, starting at 1.
type Index uint64

// Term is an election term, starting at 1; 0 is before the first election.
type Term uint64

// Entry describes a log entry by the term in which it was proposed and a hash of its content.
type Entry struct {
	Term Term
	Hash uint64
}

// Configuration lists the members of a cluster. Outgoing is empty except during a joint change, when a decision needs a
// majority of both Voters and Outgoing.
type Configuration struct {
	Voters, Outgoing, Learners []sim.NodeID
}

// Node is the state that a process with a replicated log exposes to the invariant checks. All methods report in-memory
// state between two handlers.
//
// A Node may also have the method CompactedTerm() Term, which returns the term of the entry before First. Log matching
// is then checked across the end of a snapshot too. With the method HandsOver() bool, a leadership transfer counts as an outage.
// With the method MayCampaign() bool, the node tells [Enough] whether it may start an election. By default, the voters of
// its current configuration may. With the method QuorumSizes() declare.QuorumSizes, its quorums need not be majorities.
type Node interface {
	// Version changes whenever another method's result may have changed. Checkers skip a node whose Version is
	// unchanged.
	Version() uint64
	Term() Term
	Leader() bool // whether the node is the leader of its Term
	// Vote returns the node's vote in its Term, once the candidate may know about it or, for the node's own candidacy,
	// may count it. A vote that is still being written, and that a crash could undo, is not reported.
	Vote() (sim.NodeID, bool)
	First() Index // the first index still in the log; earlier entries are in the snapshot
	Last() Index  // the last index; First()-1 if the log is empty
	// Stable returns the index up to which the log survives a crash, at most Last. It may be below First while a
	// snapshot is being written.
	Stable() Index
	Entry(Index) Entry            // First() <= index <= Last()
	Committed() Index             // the commit index
	Applied() Index               // the last index applied to the state machine
	Configuration() Configuration // the current configuration
}

// Status holds the results of a Node's methods, except Version and Entry.
type Status struct {
	Term                Term
	Vote                sim.NodeID
	Voted, Leader       bool
	First, Last, Stable Index
	Committed, Applied  Index
	Configuration       *Configuration // valid until the next handler
}

// Reporter is a Node that can report its Status in one call, which speeds up the checks.
type Reporter interface {
	// Report fills in the Status and returns its own receiver, which must be a pointer. The checkers use the result to
	// detect a Node that merely embeds a Reporter. Such a Node may override methods, so they call its methods instead
	// of Report.
	Report(*Status) Node
}

// reporterAdapter adapts any Node to the Reporter interface.
type reporterAdapter struct {
	Node
	conf Configuration
}

func (n *reporterAdapter) Report(s *Status) Node {
	n.conf = n.Configuration()
	vote, voted := n.Vote()
	*s = Status{n.Term(), vote, voted, n.Leader(), n.First(), n.Last(), n.Stable(), n.Committed(), n.Applied(), &n.conf}
	return n
}
