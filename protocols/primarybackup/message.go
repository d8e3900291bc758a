package primarybackup

import (
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Message is a message that servers send to each other or to themselves.
type Message interface{ primarybackup() }

// Messages between servers and the view service.
type (
	// Ping says that a server is alive. Sent is its clock reading.
	Ping struct {
		Sent        sim.Local
		Incarnation int
		Promised    Number // the server takes part in no earlier view
		Leads       bool   // the server is a primary or a candidate
	}
	// Pong tells a server the current view. If Leased is set, the primary may serve until Lease after Sent, which is
	// copied from the Ping.
	Pong struct {
		View   View
		Sent   sim.Local
		Leased bool
	}
	// Seal announces that the view service is about to create view Number. It asks a server to promise not to take part
	// in any earlier view, and to report its log position.
	Seal struct{ Number Number }
	// Sealed is the promise that answers a Seal.
	Sealed struct {
		Number      Number
		Incarnation int
		Last        Position
	}
	// Lead asks a server to prepare to be a view's primary by bringing the backups up to date.
	Lead struct {
		View View

		// previous is the primary of the view in effect. The server itself may know only a later view that never took effect.
		previous sim.NodeID
	}
	// Ready says that the server has prepared.
	Ready struct{ Number Number }
	// Propose asks for a different set of backups, without failed ones and with those that have caught up.
	Propose struct {
		Number      Number // the view to change
		Incarnation int
		Backups     []sim.NodeID
	}
)

// Messages between the primary and the other servers.
type (
	// Append carries the log entries that follow Prev. With no entries it is a heartbeat.
	Append struct {
		View    View
		Prev    Position
		Entries []Entry
		Commit  uint64

		original bool // the entry was sent as soon as it could be, and so for the first time
		beat     int  // the receiver's peer.beat when the message was sent; 0 in a streamed entry

		commitLags bool // the sender has yet to commit the log that it inherited, so earlier primaries may have committed more
	}
	// Appended confirms that the log agrees with the primary's, and is durable, up to Match.
	Appended struct {
		Number Number
		Match  uint64

		stalled bool // the sender's disk has stalled, and has not passed its probes since
		echo    int  // the highest beat that the sender has received in this view
	}
	// Missing says that the log lacks the entry that precedes an Append. It asks for entries from Want on; 0 asks for a
	// snapshot.
	Missing struct {
		Number Number
		Want   uint64

		upTo     uint64   // the last entry of a gap; 0 if the log conflicts with the primary's, or cannot be compared with it
		conflict Position // the entry that is in the place of the one that precedes the Append, if known
	}
	// Refused says that a view is outdated. The sender has promised Number, and View is the latest view that it knows.
	Refused struct {
		Number Number
		View   View
	}
	// Chunk is a piece of a snapshot. The last chunk carries the snapshot itself.
	Chunk struct {
		View     View
		At       Position // the last entry that the snapshot covers
		Offset   int      // offset of this piece, in bytes
		Length   int
		Snapshot *Snapshot // nil except in the last chunk
		Replaces bool      // this snapshot replaces the receiver's, which extends beyond the sender's log
	}
	// Chunked asks for the next chunk.
	Chunked struct {
		Number Number
		Index  uint64 // the snapshot's index
		Offset int
	}
)

// Messages of a switchover.
type (
	// TransferRequest is an operator's request to make To the primary. With sim.Nobody, the primary chooses the first
	// backup that responds.
	TransferRequest struct{ To sim.NodeID }
	// Handover says that To has the whole log of view Number, and should take over.
	Handover struct {
		Number Number
		To     sim.NodeID
	}
)

func (TransferRequest) primarybackup() {}
func (Handover) primarybackup()        {}

// Messages that a server sends itself to learn that its earlier writes are durable.
type (
	logged      struct{ at Position }
	snapshotted struct{ at Position }
	decided     struct{ number Number }
	probed      struct{}
)

func (Ping) primarybackup()        {}
func (Pong) primarybackup()        {}
func (Seal) primarybackup()        {}
func (Sealed) primarybackup()      {}
func (Lead) primarybackup()        {}
func (Ready) primarybackup()       {}
func (Propose) primarybackup()     {}
func (Append) primarybackup()      {}
func (Appended) primarybackup()    {}
func (Missing) primarybackup()     {}
func (Refused) primarybackup()     {}
func (Chunk) primarybackup()       {}
func (Chunked) primarybackup()     {}
func (logged) primarybackup()      {}
func (snapshotted) primarybackup() {}
func (decided) primarybackup()     {}
func (probed) primarybackup()      {}

// wantSnapshot is the value of Missing.Want that asks for a snapshot. No entry has this index.
const wantSnapshot = 0

// headerSize is the size of a message on the wire without its content, in bytes.
const headerSize = 64

// entryOverhead is the size of an entry on the wire without its key and values, in bytes.
const entryOverhead = 64

// Size is the size on the wire, in bytes: a 64-byte header, 4 bytes for each backup of the view, and the entries.
func (m Append) Size() int {
	size := headerSize + 4*len(m.View.Backups)
	for i := range m.Entries {
		op := &m.Entries[i].Command.Op
		size += entryOverhead + len(op.Key) + len(op.Value) + len(op.Expect)
	}
	return size
}

// Size is the size on the wire, in bytes: a 64-byte header and the data.
func (m Chunk) Size() int { return headerSize + m.Length }

// Snapshot is the store after the entry At. It is immutable.
type Snapshot struct {
	At    Position
	Sum   uint64 // hash of the log up to At
	Spans []Span // spans of the log up to At
	Store *kv.Store
}

// Notes that primaries record for observers.
type (
	// Serving says that the primary accepts writes from now on. Log is the history of its log.
	Serving struct {
		Number Number
		Log    []Span
	}
	// Stopped says that the primary no longer accepts writes.
	Stopped struct{ Number Number }
	// Acknowledged says that the write at a log position is being acknowledged to its client.
	Acknowledged struct {
		At Position

		isNoOp bool // the write changed nothing, so it cannot be lost
	}
)
