package raft

import (
	"fmt"

	"lightcone/sim"
)

// flow is the mode in which a leader sends to a follower.
type flow uint8

const (
	probing      flow = iota // one AppendEntries at a time, until one is accepted
	replicating              // optimistically, as many as the window allows (§10.2.2)
	snapshotting             // the chunks of a snapshot, as many as the window allows
)

var flowNames = [...]string{"probe", "replicate", "snapshot"}

func (f flow) String() string {
	if int(f) < len(flowNames) {
		return flowNames[f]
	}
	return fmt.Sprintf("flow(%d)", uint8(f))
}

// progress is the leader's view of a server's log. Invariant: match < next.
type progress struct {
	match Index // matchIndex: the server's log matches the leader's and is durable up to here
	next  Index // nextIndex: the next entry to send
	flow  flow
	waits bool // when probing: a message is in flight

	inflight []Index `summary:"-"` // when replicating: the last index of each non-empty AppendEntries in flight
	resent   uint64  `summary:"-"` // the round in which the leader last stopped replicating to go back in the log; 0 if it never did

	round uint64    `summary:"-"` // the latest round that the server answered; 0 if none in this term
	sent  sim.Local // the leader's clock when it sent the latest answered message

	advanced sim.Local `summary:"-"` // when catching up as a new voter: the leader's clock when the server last gained anything

	transfer outgoing // when snapshotting: the snapshot being sent
	// holdsLog is the number of further heartbeats for which the leader keeps the entries that the server lacks. It is 0
	// unless the server has been sent a snapshot, and has kept responding since.
	holdsLog int `summary:"-"`
	// wastedSnapshots counts the snapshots that the server acknowledged after the entries that follow them were discarded.
	wastedSnapshots int `summary:"-"`
}

// probe restarts the search for the point where the logs agree, at nextIndex next. It never goes back over entries that
// are known to match.
func (pr *progress) probe(next Index) {
	pr.flow = probing
	pr.next = max(next, pr.match+1)
	pr.waits = false              // no probe is in flight yet
	pr.inflight = pr.inflight[:0] // forgets the pipelined messages
	pr.transfer = outgoing{}      // ends any snapshot transfer
}

// acknowledge records that the server has all entries up to index i, and frees the slots of the window that those
// entries took. Replies may be reordered, so match never decreases.
func (pr *progress) acknowledge(i Index) {
	pr.match = max(pr.match, i)
	pr.next = max(pr.next, pr.match+1)
	acknowledged := 0 // inflight has the last index of each message in flight, oldest first
	for acknowledged < len(pr.inflight) && pr.inflight[acknowledged] <= i {
		acknowledged++
	}
	if acknowledged > 0 {
		pr.inflight = append(pr.inflight[:0], pr.inflight[acknowledged:]...)
	}
}

// recordContact records that the server has answered the message that c identifies. Replies may be reordered, so it
// keeps the latest round, for reads, and the latest send time, for leases.
func (pr *progress) recordContact(c Contact) {
	if c == (Contact{}) {
		return // the reply to a message from an earlier term confirms nothing
	}
	if pr.round == 0 || c.Sent > pr.sent { // sent is unset before the first reply, and clock readings may be negative
		pr.sent = c.Sent
	}
	pr.round = max(pr.round, c.Round)
}

func (pr *progress) String() string {
	return fmt.Sprintf("%v match %v next %v", pr.flow, pr.match, pr.next)
}
