package kernel

import (
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/schedule"
	"lightcone/internal/host/simfs"
	"lightcone/sim"
)

// This file has what a parent and its child exchange. Both are built from the same source, so the format needs no version.

// request asks a child to handle one event.
type request struct {
	event
	Start *start      // in the first request
	Nodes []nodeState // by ID, if any has changed
	Peers []peerState // of the child's streams whose peer has changed

	// These are causes of the event. A timer needs none.
	Packets []packet
	Resets  []uint64 // streams
}

// reset empties a request, and keeps the memory of the lists that most events need.
func (q *request) reset() { *q = request{Peers: q.Peers[:0], Packets: q.Packets[:0]} }

// event is the part of a request that has no pointers.
type event struct {
	Task        task
	CPU         int // on which the child is to run
	Now         sim.Time
	Local, Wall sim.Local
	Seed        uint64
	Counters    counters
	DiskFull    bool
	FailSync    bool
	Arming      arming
	BreakAfter  int // the bytes of output after which the child stops, or 0; see Breakpoint

	// These are for the task findDeadlock.
	Main  uint64
	Since sim.Time

	// These are causes of the event.
	Synced    int // the number of syncs that have completed
	Terminate bool
	Flip      simfs.Flip // the zero value flips nothing
}

// task says what a child is to do.
type task uint8

const (
	handleEvent task = iota
	introduce        // before the program can fail
	dumpStacks
	closeFiles    // the parent is about to kill the child
	enterDebugger // only in a Recording
	findDeadlock
)

// start describes a child's process.
type start struct {
	Node        sim.NodeID
	Names       []string
	Incarnation uint64
	PID         int
	Once        bool
	Args, Env   []string
	Files       *simfs.Snapshot

	NeutralLogs bool
	AsVersion2  bool
	WatchLocks  bool
	SwitchEvery int
	Stall       time.Duration
	SpinLimit   time.Duration
	Direction   []byte // in JSON, which tells an empty script from none; empty unless the run is directed
	Disk        DiskConfig
	Chooses     bool // Config.Chose is set
	Restricts   bool // Config.Only is not nil
	Only        []ChoiceRange
}

// counters go back and forth, since they outlast a process.
type counters struct {
	Decisions, Points uint64
	NextPort          uint16
	DiskDraws         uint64
}

func (p *process) counters() counters {
	return counters{p.m.decisions, p.m.points, p.node.nextPort, p.node.disk.draws}
}

func (p *process) setCounters(c counters) {
	p.m.decisions = c.Decisions
	p.m.points = c.Points
	p.node.nextPort = c.NextPort
	p.node.disk.draws = c.DiskDraws
}

// nodeState is a set of facts about a node, from a child's point of view.
type nodeState uint8

const (
	isUp nodeState = 1 << iota
	isRefusing
	reachesChild
	reachedByChild
)

// reply has the effects of an event.
type reply struct {
	summary
	Streams []ownState // those that are new or have changed
	Packets []packet
	Windows []Window
	Log     []byte
	Changes []simfs.Change
	rareEffects
}

// reset empties a reply, and keeps the memory of the lists that most events need.
func (r *reply) reset() {
	*r = reply{Streams: r.Streams[:0], Packets: r.Packets[:0], Windows: r.Windows[:0]}
}

// summary is the part of a reply that has no pointers.
type summary struct {
	Next        sim.Local // when the child needs its next event, if Waits is set
	Waits       bool
	Counters    counters
	Content     uint32 // see Machine.content
	FailedSyncs int
}

// rareEffects are the effects that most events do not have.
type rareEffects struct {
	Notes   []string
	Told    []any
	Choices []Choice
	Hits    []hit
	Listens []uint16 // TCP ports

	Decisions schedule.Decisions // of this event, if Direction.Record is set

	BusyLoop *BusyLoop

	Exit      *ending
	Goroutine uint64 // the one that has called os.Exit
	Writer    uint64 // the goroutine that has reached the breakpoint
	Failure   *host.Failure

	Deadlock *Deadlock

	Stacks         string
	StandardFolder string
}

// packet is a segment or a datagram. It names no stream of another node, because a child only ever sends to the peer of
// one of its own streams, or responds to the segment that it has just received.
type packet struct {
	header
	Data []byte
}

// header is the part of a packet that has no pointers.
type header struct {
	Node     sim.NodeID // the other end
	From, To endpoint   // of a datagram or a SYN

	Kind   segmentKind
	Number int
	Stream uint64      // the child's, or 0 if it has none
	Opens  bool        // it is a SYN to the child, and no duplicate
	Sender streamState // if Opens is set

	Datagram     bool
	Unreachable  bool // the packet is a portUnreachable for the datagram
	TrafficClass byte
	Connected    bool
}

// packetOf converts a datagram or a portUnreachable.
func packetOf(node sim.NodeID, m sim.Message) packet {
	refusal, unreachable := m.(*portUnreachable)
	if unreachable {
		m = refusal.datagram
	}
	d := m.(*datagram)
	return packet{Data: d.data, header: header{
		Node: node, From: endpointOf(d.from), To: endpointOf(d.to),
		Datagram: true, Unreachable: unreachable, TrafficClass: d.trafficClass, Connected: d.connected,
	}}
}

// datagram is the inverse of packetOf.
func (k *packet) datagram() sim.Message {
	d := &datagram{data: k.Data, from: k.From.addrPort(), to: k.To.addrPort(), trafficClass: k.TrafficClass, connected: k.Connected}
	if k.Unreachable {
		return &portUnreachable{d}
	}
	return d
}
