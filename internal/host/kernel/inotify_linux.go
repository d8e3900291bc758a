//go:build amd64 || arm64

package kernel

import (
	"bytes"
	"encoding/binary"
	"slices"
	"syscall"

	"lightcone/internal/host/simfs"
)

// This file serves inotify(7).

// maxQueuedEvents is fs.inotify.max_queued_events.
const maxQueuedEvents = 16384

// onlyNewWatch is IN_MASK_CREATE.
const onlyNewWatch = 0x10000000

// openInotify is inotify_init1(2).
func (p *process) openInotify(flags int) (int, error) {
	if flags&^(syscall.IN_CLOEXEC|syscall.IN_NONBLOCK) != 0 {
		return 0, syscall.EINVAL
	}
	s := newSocket(familyPipe, typeStream)
	s.nonblocking = flags&syscall.IN_NONBLOCK != 0
	s.inotify = &inotify{watches: map[uint64]fileWatch{}}
	p.inotifies = append(p.inotifies, s)
	p.node.fs.Notify(p.notify)
	fd := p.install(s)
	p.setInherited(fd, flags&syscall.IN_CLOEXEC == 0)
	return fd, nil
}

// onInotify serves inotify_add_watch(2) and inotify_rm_watch(2).
func (p *process) onInotify(c *call, f any) (int, error) {
	s, ok := f.(*socket)
	if !ok || s.inotify == nil {
		return 0, syscall.EINVAL
	}
	if c.number == syscall.SYS_INOTIFY_ADD_WATCH {
		return p.addWatch(s.inotify, loadString(c.arg[1]), uint32(c.arg[2]))
	}
	for ino, w := range s.inotify.watches {
		if w.id == int32(c.arg[1]) {
			p.removeWatch(s, ino)
			return 0, nil
		}
	}
	return 0, syscall.EINVAL
}

func (p *process) addWatch(to *inotify, path string, mask uint32) (int, error) {
	has := func(flag uint32) bool { return mask&flag != 0 }
	if mask == 0 || has(syscall.IN_MASK_ADD) && has(onlyNewWatch) {
		return 0, syscall.EINVAL
	}
	const readable = 4
	info, err := p.node.fs.Stat(p.cwd, path, !has(syscall.IN_DONT_FOLLOW))
	w, exists := to.watches[info.Ino]
	switch {
	case err != nil:
		return 0, err
	case has(syscall.IN_ONLYDIR) && info.Mode&syscall.S_IFMT != syscall.S_IFDIR:
		return 0, syscall.ENOTDIR
	case !p.node.fs.Permits(info.Mode, readable):
		return 0, syscall.EACCES
	case exists && has(onlyNewWatch):
		return 0, syscall.EEXIST
	case !exists:
		to.lastWatch++
		w.id = to.lastWatch
	case has(syscall.IN_MASK_ADD):
		mask |= w.mask
	}
	w.mask = mask
	to.watches[info.Ino] = w
	return int(w.id), nil
}

func (p *process) removeWatch(s *socket, ino uint64) {
	p.queueEvent(s, encodeEvent(s.inotify.watches[ino].id, syscall.IN_IGNORED, 0, ""))
	delete(s.inotify.watches, ino)
}

// notify passes an event of the file system to the instances that watch for it.
func (p *process) notify(e simfs.Event) {
	var cookie uint32 // equal for the two events of a rename
	if e.Kind&simfs.MovedFrom != 0 {
		p.renames++
	}
	if e.Kind&(simfs.MovedFrom|simfs.MovedTo) != 0 {
		cookie = p.renames
	}
	p.inotifies = slices.DeleteFunc(p.inotifies, func(s *socket) bool { return s.closed })
	for _, s := range p.inotifies {
		w, watched := s.inotify.watches[e.Ino]
		excluded := e.Unlinked && w.mask&syscall.IN_EXCL_UNLINK != 0
		wanted := w.mask&e.Kind&syscall.IN_ALL_EVENTS != 0 && !excluded
		if wanted {
			p.queueEvent(s, encodeEvent(w.id, e.Kind, cookie, e.Name))
		}
		if watched && e.Kind == simfs.DeletedSelf || wanted && w.mask&syscall.IN_ONESHOT != 0 {
			p.removeWatch(s, e.Ino)
		}
	}
}

// encodeEvent returns a struct inotify_event.
func encodeEvent(watch int32, kind, cookie uint32, name string) []byte {
	const unit = syscall.SizeofInotifyEvent
	size := 0
	if name != "" {
		size = (len(name)/unit + 1) * unit
	}
	b := make([]byte, unit+size)
	for i, field := range []uint32{uint32(watch), kind, cookie, uint32(size)} {
		binary.NativeEndian.PutUint32(b[4*i:], field)
	}
	copy(b[unit:], name)
	return b
}

// queueEvent adds an event, unless it repeats the last unread one.
func (p *process) queueEvent(s *socket, event []byte) {
	queued := len(s.datagrams)
	if queued >= maxQueuedEvents {
		event = encodeEvent(-1, syscall.IN_Q_OVERFLOW, 0, "")
	}
	if queued == 0 || !bytes.Equal(s.datagrams[queued-1].data, event) {
		p.enqueue(s, &datagram{data: event})
	}
}

// readEvents fills buffers with as many whole events as fit.
func readEvents(c *socketCall, into []iovec) (int, error) {
	s := c.socket
	m := message{buffers: into}
	switch {
	case len(s.datagrams) == 0 && c.mayWait(0):
		return 0, errAwaitInput
	case len(s.datagrams) == 0:
		return 0, syscall.EAGAIN
	case len(s.datagrams[0].data) > m.size():
		return 0, syscall.EINVAL
	}
	var b []byte
	for len(s.datagrams) > 0 && len(b)+len(s.datagrams[0].data) <= m.size() {
		b = append(b, s.datagrams[0].data...)
		s.dequeue()
	}
	return m.store(0, b), nil
}
