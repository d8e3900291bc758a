package kernel

import (
	"fmt"
	"syscall"

	"lightcone/internal/host/simfs"
	"lightcone/sim"
)

// WorkingDir is the directory in which a node's program starts.
const WorkingDir = "/data"

// diskKey is the key under which the world stores a node's file system, as a *simfs.Image.
const diskKey = "disk"

// The files that the system supplies at every start.
const hostsFile, nsswitchFile = "/etc/hosts", "/etc/nsswitch.conf"

// DiskConfig describes the file systems of a machine's nodes.
type DiskConfig struct {
	Model simfs.Model
	// FullDiskErrors makes a full disk cut writes short and fail syncs, instead of refusing a write as a whole.
	FullDiskErrors bool
	// SyncErrors is the probability that a sync with data to write fails, on a disk that is not full.
	SyncErrors float64
	// Seed varies what crashes lose, and no other random choice.
	Seed uint64
}

const (
	fullSyncErrors = 0.5   // the probability that a sync fails on a full disk, instead of waiting for space
	maxSpare       = 16384 // bytes that a disk has left when it fills up
)

// diskState is the part of a node's disk that is not in its file system.
type diskState struct {
	full      bool
	lostCache bool   // at the last start
	boots     uint32 // how often the machine has started
	draws     uint64 // counts the random streams of diskRand
}

// diskLoss is the damage to a file system that the next restart will find.
type diskLoss uint8

const (
	lostNothing diskLoss = iota
	lostUnsynced
	lostDisk // it was replaced by an empty one or by a backup
)

// pendingSync is a sync that is not durable yet.
type pendingSync struct {
	image   *simfs.Image
	issued  bool
	waiters []uintptr
}

// diskRand returns a new random stream for one decision about an I/O error.
func (p *process) diskRand() *sim.Rand {
	p.node.disk.draws++
	return new(sim.NewRand(p.m.seed, forDisk, uint64(p.node.id), p.node.disk.draws))
}

// mount gives a starting process its file system.
func (p *process) mount(env *sim.Env) {
	n := p.node
	if n.fs == nil || n.loss == lostDisk {
		order := sim.NewRand(p.m.cfg.World.Seed, forDisk, uint64(n.id))
		n.fs = n.newFS()
		n.fs.Configure(p.m.cfg.Disk.Model, order.Uint64())
		n.loss = lostDisk
	}
	if n.loss == lostNothing {
		n.fs.Lost = nil // only the process has ended, and the page cache is intact
	} else {
		stored, found := env.Recall(diskKey)
		image, ok := stored.(*simfs.Image)
		if !found && n.loss == lostDisk { // the files of the steps are gone too
			n.startup.steps = 0
		}
		if found && !ok { // the last sync was torn, and simfs decides what is left of it
			image = n.durable
		}
		r := sim.NewRand(p.m.seed, forDisk, uint64(n.id), p.incarnation, p.m.cfg.Disk.Seed)
		n.fs = n.fs.Crash(image, &r)
		n.durable = image
		n.disk.boots++
		if lost := p.m.Lost(n.id); lost != nil {
			p.m.AddToDigest(lost)
			p.m.AddToDigest(n.fs.Damage)
		}
	}
	n.disk.lostCache = n.loss == lostUnsynced
	n.loss = lostNothing
	n.disk.full = false
	n.fs.SetFull(false)
	for _, dir := range n.program.Shared {
		n.fs.Share(dir)
	}
	n.provide(hostsFile, p.m.hosts())
	if p.m.cfg.Outside != nil {
		n.provide(nsswitchFile, "hosts: files dns\n")
	} else {
		n.provide(nsswitchFile, "hosts: files\n")
	}
	if p.m.cfg.Workstation {
		n.provideWorkstationFiles()
	}
}

// storedImage returns what is on a node's disk, or nil.
func (m *Machine) storedImage(n *node) *simfs.Image {
	stored, _ := m.World.View().Durable(n.id, diskKey)
	image, _ := stored.(*simfs.Image)
	return image
}

// passOnRot lets a node read the bit that has just flipped on its disk, as if the page had been evicted from the cache. before
// is what the disk held until then.
func (m *Machine) passOnRot(n *node, before *simfs.Image) {
	image := m.storedImage(n)
	if image == nil || image == before || n.fs == nil {
		return
	}
	p := n.process
	if p == nil || p.child == nil || p.child.ended {
		n.fs.Rot(image.Flip)
		return
	}
	m.interrupt(p, "bit rot", func() { p.child.next.Flip = image.Flip }) // the child has the copy that the program reads
}

// Lost describes what a node found missing from its files when it last started, such as "lost 48 unsynced bytes of
// /data/wal".
func (m *Machine) Lost(id sim.NodeID) []string {
	var texts []string
	for _, l := range m.nodes[id].fs.Lost {
		if l.Path != hostsFile && l.Path != nsswitchFile {
			texts = append(texts, l.Text)
		}
	}
	return texts
}

// LostCache reports whether a node last started after a power failure.
func (m *Machine) LostCache(id sim.NodeID) bool { return m.nodes[id].disk.lostCache }

// provide writes a file that the system supplies.
func (n *node) provide(path, content string) {
	if f, err := n.fs.Open(nil, path, syscall.O_WRONLY|syscall.O_CREAT|syscall.O_TRUNC, 0o644); err == nil {
		f.Write([]byte(content))
		f.Close()
	}
}

// Kill makes the next crash of a running node end only its process. The caller then crashes the node.
func (m *Machine) Kill(id sim.NodeID) {
	if p := m.nodes[id].process; p != nil {
		p.exited = true
	}
}

// KeepsPower reports whether the next crash of a node ends only its process.
func (m *Machine) KeepsPower(id sim.NodeID) bool {
	p := m.nodes[id].process
	return p != nil && p.exited
}

// PowerFails is the text of the event for a crash of a node whose process had already ended.
const PowerFails = "power fails"

// PowerOff makes a node that is down lose its page cache. Call it before a crash, for which the world knows only that the
// node is down already.
func (m *Machine) PowerOff(c *sim.Control, id sim.NodeID) {
	if c.Up(id) {
		return
	}
	n := m.nodes[id]
	n.awaitsRestart = nil // the supervisor is down too
	if n.process != nil || n.fs == nil || n.loss != lostNothing {
		return
	}
	n.loss = lostUnsynced
	n.refuses = false
	c.Record(id, PowerFails)
}

// FailSync makes a sync of the node's current process fail: the next one that has data to write.
func (m *Machine) FailSync(id sim.NodeID) {
	if p := m.nodes[id].process; p != nil {
		p.failNextSync = true
	}
}

// MayGiveUp reports whether the node is a server whose current process has seen a sync fail.
func (m *Machine) MayGiveUp(id sim.NodeID) bool {
	p := m.nodes[id].process
	return p != nil && p.mayGiveUp()
}

// checkSpace tells the file system when the disk fills up or has space again.
func (p *process) checkSpace() {
	n := p.node
	full := p.m.view.DiskFull(n.id)
	if full == n.disk.full {
		return
	}
	n.disk.full = full
	n.fs.SetFull(full)
	if full && p.m.cfg.Disk.FullDiskErrors {
		r := p.diskRand()
		n.fs.SetSpare(int64(r.IntN(maxSpare >> max(r.IntN(16)-7, 0)))) // little room matters for small records
	}
}

// syncError decides whether a sync of a file fails. If it does not, the caller goes on to sync the file.
func (p *process) syncError(f *simfs.File) error {
	if err := p.writebackError(f); err != nil {
		f.FailWriteback(err)
	}
	err := f.SyncError()
	if err != nil {
		p.syncFailed = true
		p.m.FailedSyncs++
		text := fmt.Sprintf("fsync %s fails: %v", f.Path(), err)
		p.note(text)
		p.log(text)
	}
	return err
}

func (p *process) writebackError(f *simfs.File) error {
	cfg := p.m.cfg.Disk
	outOfSpace := cfg.FullDiskErrors && p.node.disk.full
	switch {
	case !p.failNextSync && !outOfSpace && cfg.SyncErrors == 0, !f.Dirty():
	case f.Mapping() != nil && f.Mapping().Writable:
		// A correct program stores the lost bytes again, but the kernel sees only stores that change a byte.
	case p.failNextSync:
		p.failNextSync = false
		return syscall.EIO
	case outOfSpace && p.diskRand().Bool(fullSyncErrors):
		return syscall.ENOSPC
	case p.diskRand().Bool(cfg.SyncErrors):
		return syscall.EIO
	}
	return nil
}

// fsync syncs a file for a goroutine, and reports whether the goroutine must wait.
func (p *process) fsync(g uintptr, f *simfs.File) (blocked bool, err error) {
	if err := p.syncError(f); err != nil {
		return false, err
	}
	return !p.sync(g, f.Sync()), nil
}

// start starts a sync, unless the image is nil.
func (p *process) start(image *simfs.Image) {
	if image != nil {
		p.syncs = append(p.syncs, &pendingSync{image: image})
	}
}

// sync makes a goroutine wait until an image, which may be nil, and all earlier ones are durable. It reports whether
// they already are.
func (p *process) sync(g uintptr, image *simfs.Image) bool {
	p.start(image)
	if len(p.syncs) == 0 {
		return true
	}
	last := p.syncs[len(p.syncs)-1]
	last.waiters = append(last.waiters, g)
	return false
}

// issueSyncs passes new syncs to the world's disk. It comes last in a handler, because the world would hold back any
// later message until they are durable, and a real network does not.
func (p *process) issueSyncs() {
	for _, s := range p.syncs {
		if !s.issued {
			s.issued = true
			p.env.Persist(diskKey, s.image)
			p.enters(SyncStarted)
		}
	}
}

// synced notes that the disk has completed a sync.
func (n *node) synced(image *simfs.Image) {
	n.durable = image
	if p := n.process; p != nil && len(p.syncs) > 0 && p.syncs[0].image == image {
		done := p.syncs[0]
		p.syncs = p.syncs[1:]
		p.enters(SyncDone)
		stored, _ := p.m.World.View().Durable(n.id, diskKey) // a faulty disk may have only pretended
		if stored == any(image) {
			n.fs.Settle(image)
		}
		child := p.child // by the time of the interrupt, it may have made way for the next step
		p.m.interrupt(p, image.String()+" done", func() {
			if child != nil {
				child.next.Synced++
			}
			done.wake()
		})
	}
}

func (s *pendingSync) wake() {
	for _, g := range s.waiters {
		Patched.Ready(g)
	}
}
