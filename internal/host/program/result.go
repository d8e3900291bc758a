package program

import (
	"bytes"
	"slices"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/sim"
	"lightcone/sim/check"
)

// Result describes a finished run.
type Result struct {
	Digest      uint64        // see kernel.Machine.Digest
	EventDigest uint64        // see kernel.Machine.EventDigest
	Failure     *host.Failure // the first, or nil
	Unfinished  []sim.NodeID  // the clients that had not exited
	Stacks      []string      // where the main goroutine of each unfinished client is, or "" if the client is down
	History     check.History // Client is the ID of the node
	Logs        [][]byte      // by node, with virtual times, if Config.KeepLogs is set
	Losses      []Loss
	BusyLoops   []kernel.BusyLoop

	ReadyAt   sim.Time        // when the cluster became ready, or sim.Never
	Obstacles []Obstacle      // why it did not
	Exits     [][]Exit        // by node
	Started   []bool          // by node: its program has started
	Up        []bool          // by node, at the end
	LastStop  sim.Time        // when a fault last ended a process, or the end of the run if one is still terminating
	Idle      bool            // there are clients, but no sign that any has done anything
	Servers   map[int]string  // see Collector
	Errors    map[int]Error   // see Collector
	Satisfied map[string]bool // see Collector
	Choices   *Choices

	Timeline  Timeline          // see Run.KeepTimeline
	Moment    *Moment           // see Run.StopAt; nil if the run has not reached the line
	Recording *kernel.Recording // see Run.RecordAt; nil if the node had no process

	logs []nodeLog
}

// Exit is a server's exit by itself that was no failure.
type Exit struct {
	At       sim.Time
	Reason   string // such as "exit status 1"
	Message  string // see [Reason]
	Restarts bool
}

// LastLines returns the end of a node's log.
func (r *Result) LastLines(id sim.NodeID) []string { return r.logs[id].last() }

// LastMessage returns the last line of a node's log that is not a report, or "".
func (r *Result) LastMessage(id sim.NodeID) string {
	for _, w := range slices.Backward(r.logs[id].writes) {
		for _, line := range slices.Backward(slices.Collect(bytes.Lines(w.Text))) {
			if !meantAsReport.Match(line) {
				return string(bytes.TrimSpace(line))
			}
		}
	}
	return ""
}

// Obstacle is a reason why a node keeps the cluster from being ready.
type Obstacle struct {
	Node sim.NodeID
	Text string // without the node's name, such as "did not start"
}

// Loss is something that a power failure did to a node's files, or that happened at a failpoint.
type Loss struct {
	Node sim.NodeID
	At   sim.Time // of the crash
	Text string   // such as "lost 48 unsynced bytes of /data/wal"

	AtFailpoint bool
}
