package quorum

import (
	"fmt"

	"lightcone/sim"
)

// Message is a message between servers.
type Message interface{ quorum() }

// Read asks a replica for its versions of a key.
type Read struct {
	Call uint64 // the coordinator's number for the request; not reused after a restart
	Key  string
	For  sim.NodeID // the replica addressed, for which the recipient may be standing in
}

// ReadReply answers a Read.
type ReadReply struct {
	Call     uint64
	Versions []Version // empty if the replica does not have the key
	For      sim.NodeID
}

// Write asks a replica to merge versions into its own for a key. A Call of 0 is a read repair and needs no reply.
type Write struct {
	Call     uint64
	Key      string
	Versions []Version
	For      sim.NodeID // the intended replica; any other server stores the versions as a hint
}

// repairCall is the Call of a Write that is a read repair. No request has this number.
const repairCall = 0

// WriteReply says that a Write is durable.
type WriteReply struct {
	Call uint64
	For  sim.NodeID
}

// Handoff delivers a hint: versions that were stored for a replica while it was unresponsive. HandoffReply says that
// they are durable.
type (
	Handoff      Entry
	HandoffReply Entry
)

// Compare carries the sender's hashes for some Merkle tree nodes. For nodes that differ, the receiver replies with the
// hashes of their children or, for those with few entries, with a Fill.
type Compare struct{ Nodes []Node }

// Node is a node of the Merkle tree of a range: Index is 1 for the root, 2i and 2i+1 for the children of i.
type Node struct {
	Range, Index int
	Hash         uint64
}

// Fill carries the entries of leaves, or parts of leaves, that differ. If Answer is set, the receiver sends back any
// newer entries.
type Fill struct {
	Leaves  []Node
	Entries []Entry
	Answer  bool
}

// Entry is a key with its versions.
type Entry struct {
	Key      string
	Versions []Version
	Dots     uint64 // for version vectors: the number of writes to the key that this server has coordinated
}

// flushed is a message that a server sends itself to learn that a batch of writes is durable.
type flushed struct {
	incarnation int
	batch       uint64
}

func (Read) quorum()         {}
func (ReadReply) quorum()    {}
func (Write) quorum()        {}
func (WriteReply) quorum()   {}
func (Handoff) quorum()      {}
func (HandoffReply) quorum() {}
func (Compare) quorum()      {}
func (Fill) quorum()         {}
func (flushed) quorum()      {}

const (
	headerSize  = 64
	versionSize = 40
	nodeSize    = 16
)

// Size is the size of a reply on the wire, in bytes.
func (m ReadReply) Size() int { return headerSize + sizeOf(m.Versions) }

// Size is the size of a write on the wire, in bytes.
func (m Write) Size() int { return headerSize + len(m.Key) + sizeOf(m.Versions) }

// Size is the size of a hint on the wire, in bytes.
func (m Handoff) Size() int { return headerSize + len(m.Key) + sizeOf(m.Versions) }

// Size is the size of the hashes on the wire, in bytes.
func (m Compare) Size() int { return headerSize + nodeSize*len(m.Nodes) }

// Size is the size of the entries on the wire, in bytes.
func (m Fill) Size() int {
	n := headerSize + nodeSize*len(m.Leaves)
	for _, e := range m.Entries {
		n += len(e.Key) + sizeOf(e.Versions)
	}
	return n
}

// sizeOf returns the size of versions on the wire, in bytes. A dot of a context takes as much as a Merkle tree node.
func sizeOf(versions []Version) int {
	n := 0
	for _, v := range versions {
		n += versionSize + len(v.Value) + nodeSize*v.Context.encodedDots()
	}
	return n
}

func (m Read) String() string      { return fmt.Sprintf("Read %s", m.Key) }
func (m ReadReply) String() string { return fmt.Sprintf("ReadReply %v", m.Versions) }
func (m Write) String() string     { return fmt.Sprintf("Write %s %v%s", m.Key, m.Versions, m.purpose()) }
func (m WriteReply) String() string {
	return fmt.Sprintf("WriteReply for %v", m.For)
}
func (m Handoff) String() string      { return fmt.Sprintf("Handoff %s %v", m.Key, m.Versions) }
func (flushed) String() string        { return "flushed" }
func (m HandoffReply) String() string { return fmt.Sprintf("HandoffReply %s", m.Key) }

// purpose returns the end of the message's text: whether it is a read repair, or which replica it is for.
func (m Write) purpose() string {
	if m.Call == repairCall {
		return " to repair"
	}
	return fmt.Sprintf(" for %v", m.For)
}
