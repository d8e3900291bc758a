//go:build amd64 || arm64

package kernel

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"syscall"
)

// Linux's limits for Unix sockets and pipes.
const (
	maxQueuedDatagrams = 10 // net.unix.max_dgram_qlen
	pipeBuffer         = 64 << 10
	atomicPipeWrite    = 4096 // PIPE_BUF
)

func isAbstract(name string) bool { return name != "" && name[0] == 0 }

// bindUnix gives a socket a name. A path becomes a file, which stays until the program removes it.
func (p *process) bindUnix(s *socket, name string) error {
	switch {
	case s.name != "" && name == "":
		return nil
	case s.name != "":
		if _, err := p.node.fs.Stat(p.cwd, name, false); err == nil {
			return syscall.EADDRINUSE // Linux creates the file first
		}
		return syscall.EINVAL
	case name == "":
		p.autobound++
		name = fmt.Sprintf("\x00%05x", p.autobound)
	}
	if !isAbstract(name) {
		err := p.node.fs.Mknod(p.cwd, name, syscall.S_IFSOCK|p.masked(0o777), "")
		if err == syscall.EEXIST {
			return syscall.EADDRINUSE
		}
		if err != nil {
			return err
		}
	}
	key, err := p.unixKey(s, name)
	if err != nil {
		return err
	}
	if isAbstract(name) && p.unixNames[key] != nil {
		return syscall.EADDRINUSE
	}
	if p.unixNames == nil {
		p.unixNames = map[unixKey]*socket{}
	}
	p.unixNames[key] = s
	s.name = name
	s.key = key
	return nil
}

func (p *process) unixKey(s *socket, name string) (unixKey, error) {
	if isAbstract(name) {
		return unixKey{abstract: name, kind: s.kind}, nil
	}
	info, err := p.node.fs.Stat(p.cwd, name, true)
	if err == nil && info.Mode&syscall.S_IFMT != syscall.S_IFSOCK {
		err = syscall.ECONNREFUSED
	}
	return unixKey{inode: info.Ino}, err
}

// findUnix returns the socket that s reaches by a name.
func (p *process) findUnix(s *socket, name string) (*socket, error) {
	if name == "" {
		return nil, syscall.EINVAL
	}
	key, err := p.unixKey(s, name)
	switch other := p.unixNames[key]; {
	case err != nil:
		return nil, err
	case other == nil:
		return nil, syscall.ECONNREFUSED
	case other.kind != s.kind:
		return nil, syscall.EPROTOTYPE
	case other.kind == typeDatagram && other.peer != nil && other.peer != s:
		return nil, syscall.EPERM
	default:
		return other, nil
	}
}

func (p *process) connectUnix(s *socket, name string) error {
	other, err := p.findUnix(s, name)
	switch {
	case err != nil:
		return err
	case s.kind == typeDatagram:
		p.setDatagramPeer(s, other)
		return nil
	case !other.listening, other.readShut:
		return syscall.ECONNREFUSED
	case other.backlogFull():
		return syscall.EAGAIN
	case s.peer != nil:
		return syscall.EISCONN
	case s.listening:
		return syscall.EINVAL
	}
	accepted := other.newConnection()
	pair(s, accepted)
	other.backlog = append(other.backlog, accepted)
	p.wakeReaders(other)
	return nil
}

// setDatagramPeer connects a datagram socket to another, which may be nil. Unread data from an earlier peer is lost, and
// that peer is told.
func (p *process) setDatagramPeer(s, other *socket) {
	old := s.peer
	s.peer = other
	if old != nil && old != other && len(s.datagrams) > 0 {
		p.discardDatagrams(s)
		p.wakeSenders(s)
		if old.peer == s {
			old.err = syscall.ECONNRESET
			p.wakeReaders(old)
		}
	}
}

func pair(a, b *socket) {
	a.peer = b
	b.peer = a
}

// unixReceiver returns the socket that gets what s sends to a name, or to its peer if the name is empty.
func (p *process) unixReceiver(s *socket, name string) (*socket, error) {
	other := s.peer
	switch {
	case s.kind == typeStream && name != "" && other != nil:
		return nil, syscall.EISCONN
	case s.kind == typeStream && name != "":
		return nil, syscall.EOPNOTSUPP
	case s.kind != typeStream && s.err != nil:
		return nil, s.takeError()
	case s.kind == typeDatagram && s.writeShut:
		return nil, syscall.EPIPE
	case s.kind == typeDatagram && name != "":
		var err error
		if other, err = p.findUnix(s, name); err != nil {
			return nil, err
		}
	case other == nil:
		return nil, syscall.ENOTCONN
	}
	switch {
	case s.writeShut:
		return nil, syscall.EPIPE
	case s.kind == typeDatagram && other.closed:
		p.setDatagramPeer(s, nil)
		return nil, syscall.ECONNREFUSED
	case other.peer != nil && other.peer != s:
		return nil, syscall.EPERM
	case other.readShut:
		return nil, syscall.EPIPE
	}
	return other, nil
}

// unixRoom returns how many bytes of a write of the given size s can send to another socket now.
func (s *socket) unixRoom(other *socket, size int) (int, error) {
	capacity := cmp.Or(s.options.sendBuffer, defaultBuffer)
	free := capacity - other.queued
	switch {
	case s.kind != typeStream && size > capacity-32:
		return 0, syscall.EMSGSIZE
	case s.kind == typeStream && size == 0:
		return 0, nil
	case free <= 0,
		s.family == familyPipe && size <= atomicPipeWrite && size > free,
		other.peer != s && len(other.datagrams) > maxQueuedDatagrams:
		if !slices.Contains(other.senders, s) {
			other.senders = append(other.senders, s)
		}
		return 0, syscall.EAGAIN
	case s.kind == typeStream:
		return min(size, free), nil
	}
	return size, nil
}

func (p *process) deliverUnix(to *socket, d *datagram) {
	p.m.content = crc32.Update(p.m.content, castagnoli(), d.data)
	p.enqueue(to, d)
}

// wakeSenders wakes the sockets that wait for room in s.
func (p *process) wakeSenders(s *socket) {
	for _, sender := range s.senders {
		p.wakeWriters(sender)
	}
	s.senders = nil
}

func (p *process) shutdownUnix(s *socket, read, write bool) {
	s.readShut = s.readShut || read
	s.writeShut = s.writeShut || write
	p.wakeSenders(s)
	if other := s.peer; other != nil && s.kind != typeDatagram {
		other.readShut = other.readShut || write
		other.writeShut = other.writeShut || read
		p.wakeReaders(other)
		p.wakeWriters(other)
	}
}

// closeUnix closes a Unix socket or an end of a pipe. Unread data resets a socket's connection.
func (p *process) closeUnix(s *socket) {
	if p.unixNames[s.key] == s {
		delete(p.unixNames, s.key)
	}
	if s.family == familyUnix && s.kind != typeDatagram && s.peer != nil && len(s.datagrams) > 0 {
		s.peer.err = syscall.ECONNRESET
	}
	p.shutdownUnix(s, true, true)
	p.discardDatagrams(s)
}

func (p *process) discardDatagrams(s *socket) {
	for len(s.datagrams) > 0 {
		rights := s.datagrams[0].rights
		s.dequeue()
		for _, fd := range rights {
			p.uninstall(fd)
		}
	}
}

// pipe is pipe2(2).
func (p *process) pipe(fds uintptr, flags int) error {
	if flags&syscall.O_DIRECT != 0 {
		return errors.New("a pipe in packet mode (O_DIRECT) is not simulated")
	}
	if flags&^openFlags != 0 {
		return syscall.EINVAL
	}
	r := newSocket(familyPipe, typeStream)
	w := newSocket(familyPipe, typeStream)
	w.writeEnd = true
	w.options.sendBuffer = pipeBuffer
	p.installPair(fds, r, w, flags)
	return nil
}

// pipeSize serves F_GETPIPE_SZ and F_SETPIPE_SZ.
func pipeSize(f any, set bool, size int) (int, error) {
	w, ok := f.(*socket)
	if !ok || w.family != familyPipe || w.inotify != nil {
		return 0, syscall.EBADF
	}
	if !w.writeEnd {
		w = w.peer
	}
	if set {
		rounded := atomicPipeWrite
		for rounded < size {
			rounded *= 2
		}
		if rounded < w.peer.queued {
			return 0, syscall.EBUSY
		}
		w.options.sendBuffer = rounded
	}
	return w.options.sendBuffer, nil
}
