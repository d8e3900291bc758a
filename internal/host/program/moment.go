package program

import (
	"path"
	"slices"
	"strings"
	"syscall"

	"lightcone/internal/host/kernel"
	"lightcone/internal/host/simfs"
	"lightcone/internal/host/stack"
	"lightcone/sim"
)

// Moment is the state of a node at a line of the timeline. That is during the write of a log line, just before a crash, and
// for a loss or a restart just before the new process starts.
type Moment struct {
	Goroutines []stack.Goroutine // nil if the node has no process
	Writer     uint64            // the goroutine that writes the line or has failed, or 0
	Files      []DiskFile
}

// DiskFile is a regular file or a symbolic link on a node's disk.
type DiskFile struct {
	Path   string
	Size   int64
	Data   []byte // up to MostFileBytes
	Target string // of a link
}

// MostFileBytes limits the copy of a file, which may be sparse and huge.
const MostFileBytes = 256 << 20

// StopAt makes the run end at a line that the same run has had before, and fill Result.Moment with the state of a node.
// Call it before Advance.
func (r *Run) StopAt(line Line, node sim.NodeID) {
	r.machine.StopAt(line.breakpoint())
	r.whenAt(line, func(reached *Line) {
		m := &Moment{Goroutines: Goroutines(r.machine, node)}
		if node == reached.Node {
			m.Writer = reached.output.Goroutine
		}
		if f := r.failure; f != nil && f.Node == node {
			m.Writer = f.Goroutine
		}
		if files := r.machine.TakeFiles(node); files != nil {
			m.Files = ownFiles(files, r.cfg.Nodes[node].Name)
		}
		r.moment = m
		r.fail(kernel.Stopped().On(node, 0))
	})
}

// RecordAt is like StopAt, but lets the run go on, and fills Result.Recording with the node's process at that line.
func (r *Run) RecordAt(line Line, node sim.NodeID) {
	r.machine.Record(node)
	if node == line.Node {
		r.machine.StopAt(line.breakpoint())
	}
	r.whenAt(line, func(*Line) { r.recording = r.machine.BreakRecording() })
}

func (r *Run) whenAt(line Line, do func(reached *Line)) {
	r.KeepTimeline()
	r.timeline.added = func(l *Line) {
		if l.serial == line.serial && l.output.Event == line.output.Event && l.Node == line.Node {
			do(l)
		}
	}
}

func (l Line) breakpoint() kernel.Breakpoint {
	return kernel.Breakpoint{Event: l.output.Event, Offset: l.offset}
}

// ownFiles returns the files of a node without those that the system supplies.
func ownFiles(disk *simfs.Snapshot, host string) (files []DiskFile) {
	supplied := []string{"/etc/passwd", "/etc/group", "/etc/hostname", "/etc/hosts", "/etc/nsswitch.conf", path.Join("/usr/bin", host)}
	disk.Walk(func(name string, n *simfs.SavedInode) {
		if slices.Contains(supplied, name) || strings.HasPrefix(name, "/proc/") {
			return
		}
		if kind := n.Mode & syscall.S_IFMT; kind == syscall.S_IFREG || kind == syscall.S_IFLNK {
			files = append(files, DiskFile{Path: name, Size: n.Size, Data: n.Bytes(MostFileBytes), Target: n.Target})
		}
	})
	return files
}
