package clustertest

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/internal/host/kernel"
	"lightcone/internal/host/simfs"
	"lightcone/internal/host/swarm"
	"lightcone/sim"
)

// FileSystem names a model of what a power failure (sim.Crash) can do to unsynced changes. Each model allows everything
// that the one before it allows. docs/reference/simulated-linux.md has a table of the outcomes.
//
// The models follow Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014: sections 2.2 and 4.4 for Ordered, and the
// default model of ALICE in section 3.2 for POSIX. Btrfs and ext2 reorder directory operations as POSIX does. Ext4 and Writeback
// also follow Linux's Documentation/admin-guide/ext4.rst, and Ext4 follows fs/ext4/fsync.c.
//
// When a hunt minimizes a failure, it prefers the strongest model under which the test still fails. The repro records that model.
type FileSystem string

// The file-system models, from the strongest to the weakest.
const (
	// Ext4 is ext4 with its default options. Any sync commits all earlier directory operations, and a file's data is
	// written before the file replaces another.
	Ext4 FileSystem = "ext4"
	// Ordered is the default. A rename needs a sync of the file before it, and a sync of the directory after it.
	Ordered FileSystem = "ordered"
	// Writeback also lets a file grow before its data is written, so appended records may hold zeros or garbage.
	Writeback FileSystem = "writeback"
	// POSIX also reorders directory operations, and a new file's name needs a sync of the directory.
	POSIX FileSystem = "posix"
)

// fileSystems lists the models by their simfs.Model.
var fileSystems = []FileSystem{simfs.Ext4: Ext4, simfs.Ordered: Ordered, simfs.Writeback: Writeback, simfs.POSIX: POSIX}

func (f FileSystem) model() simfs.Model {
	return simfs.Model(slices.Index(fileSystems, cmp.Or(f, Ordered)))
}

// validate returns an error that continues the name of a field.
func (f FileSystem) validate() error {
	if f != "" && !slices.Contains(fileSystems, f) {
		return fmt.Errorf("is %q, want one of %q", f, fileSystems)
	}
	return nil
}

// Kill is a fault that ends a node's process, as kill -9 does. sim.Recover restarts it. Unlike sim.Crash, which is a
// power failure, it leaves the host running: peers get a reset, and the next process sees all unsynced changes, which a
// later sim.Crash can still lose.
//
// Some bugs need a kill and then a power failure. For example, a store writes a record, and is killed before it syncs. After
// restarting, it finds the record in its file, assumes that it is durable, and acknowledges it. The power failure then loses it.
type Kill struct{ Node sim.NodeID }

// Apply kills the node's process.
func (a Kill) Apply(c *sim.Control) {
	if c.Up(a.Node) && current != nil {
		current.machine.Kill(a.Node)
	}
	c.Crash(a.Node)
}

// Undo returns the action that restarts the node.
func (a Kill) Undo() sim.Action { return sim.Recover(a) }

// Classify implements sim.Classifier.
func (a Kill) Classify() (string, sim.FaultClass) { return sim.Classify(sim.Kill(a)) }

func (a Kill) String() string { return "kill " + a.Node.String() }

// FailSync is a fault that makes one sync of a node's current process fail with EIO: the next one that has data to
// write. As on ext4, the data stays readable, and later syncs succeed without writing it. Each open file description
// reports the error once. A page reaches the disk only if it is written again.
//
// After a failed sync, a process may exit, panic or return an error from main without failing the test. It restarts after
// Cluster.Restart, or after 100 ms if that is zero.
type FailSync struct{ Node sim.NodeID }

// Apply arranges for the sync to fail.
func (a FailSync) Apply(c *sim.Control) {
	c.RecordAction(a.Node, a)
	if current != nil {
		current.machine.FailSync(a.Node)
	}
}

// Classify implements sim.Classifier.
func (a FailSync) Classify() (string, sim.FaultClass) { return "I/O error", sim.ClassDisk }

func (a FailSync) String() string { return "fail the next sync of " + a.Node.String() }

// ownActions lists the action types of this package, which every repro may contain.
var ownActions = []sim.Action{Kill{}, FailSync{}}

// actions returns the action types outside package sim that the run can store.
func (s *simulation) actions() []sim.Action { return slices.Concat(ownActions, s.cluster.Actions) }

// diskVariation says how the disks of a run differ from those of its cluster.
type diskVariation struct {
	FileSystem     FileSystem `json:"file-system,omitzero"`      // replaces the cluster's
	FullDiskErrors bool       `json:"full-disk-errors,omitzero"` // see kernel.DiskConfig
	DiskSeed       uint64     `json:"disk-seed,omitzero"`        // see kernel.DiskConfig
}

// syncErrorRate is the probability that a sync fails under Cluster.IOErrors.
const syncErrorRate = 0.01

// variesDisk reports whether the run is one of a hunt that may weaken the disk.
func (s *simulation) variesDisk() bool { return s.job.Swarm && s.cluster.FileSystem == "" }

// chooseDisk returns the job's variation of the disk, completed with the cluster's model or that of a hunt.
func (s *simulation) chooseDisk() diskVariation {
	v := s.job.diskVariation
	usual := cmp.Or(s.cluster.FileSystem, Ordered)
	if s.variesDisk() {
		r := sim.NewRand(s.job.Seed, sim.ForStudy, forDisk)
		models := swarm.FileSystems()
		usual = FileSystem(models[r.IntN(len(models))])
		v.FullDiskErrors = r.Bool(0.5)
	}
	v.FileSystem = cmp.Or(v.FileSystem, usual)
	return v
}

func (s *simulation) diskConfig() kernel.DiskConfig {
	cfg := kernel.DiskConfig{Model: s.disk.FileSystem.model(), FullDiskErrors: s.disk.FullDiskErrors, Seed: s.disk.DiskSeed}
	if s.cluster.IOErrors {
		cfg.FullDiskErrors = true
		cfg.SyncErrors = syncErrorRate
	}
	return cfg
}
