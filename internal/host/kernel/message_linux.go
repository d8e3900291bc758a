//go:build amd64 || arm64

package kernel

import (
	"cmp"
	"errors"
	"syscall"
	"unsafe"
)

// message holds the arguments of a call that sends or receives.
type message struct {
	buffers []iovec
	flags   int
	// The socket address, or 0. For receiving, nameSize is the address of the size.
	name, nameSize uintptr
	control        iovec

	// The further results of receiving.
	resultFlags int32
	controlUsed int
}

func (m *message) size() int {
	n := 0
	for _, v := range m.buffers {
		n += int(v.size)
	}
	return n
}

// load returns n bytes of the buffers, from an offset on.
func (m *message) load(offset, n int) []byte {
	b := make([]byte, n)
	rest := b
	for _, v := range m.buffers {
		skipped := min(offset, int(v.size))
		offset -= skipped
		if part := min(len(rest), int(v.size)-skipped); part > 0 {
			Patched.Copy(unsafe.Pointer(&rest[0]), pointer(v.base+uintptr(skipped)), uintptr(part))
			rest = rest[part:]
		}
	}
	return b
}

// store writes b to the buffers, from an offset on, and returns how much of it fits.
func (m *message) store(offset int, b []byte) int {
	n := 0
	for _, v := range m.buffers {
		skipped := uintptr(min(offset, int(v.size)))
		offset -= int(skipped)
		if skipped < v.size {
			n += storeBytes(v.base+skipped, v.size-skipped, b[n:])
		}
	}
	return n
}

// msghdr is a struct msghdr, with addresses as numbers.
type msghdr struct {
	name        uintptr
	nameSize, _ uint32
	list, count uintptr
	control     iovec
	flags, _    int32
}

func (p *process) sendmsg(c *socketCall, addr uintptr, flags int) (int, error) {
	h := load[msghdr](addr)
	if h.count > maxBuffers {
		return 0, syscall.EMSGSIZE
	}
	m := message{buffers: buffers(h.list, h.count), flags: flags, name: h.name, nameSize: uintptr(h.nameSize), control: h.control}
	return p.sendMessage(c, &m)
}

func (p *process) recvmsg(c *socketCall, addr uintptr, flags int) (int, error) {
	h := load[msghdr](addr)
	if h.count > maxBuffers {
		return 0, syscall.EMSGSIZE
	}
	nameSize := addr + unsafe.Offsetof(h.nameSize)
	m := message{buffers: buffers(h.list, h.count), flags: flags, name: h.name, nameSize: nameSize, control: h.control}
	n, err := p.receiveMessage(c, &m)
	if err == nil {
		store(addr+unsafe.Offsetof(h.control)+unsafe.Offsetof(h.control.size), uintptr(m.controlUsed))
		store(addr+unsafe.Offsetof(h.flags), m.resultFlags|int32(flags&syscall.MSG_CMSG_CLOEXEC))
	}
	return n, err
}

// transferBatch is sendmmsg(2) or recvmmsg(2).
func (p *process) transferBatch(c *socketCall) (int, error) {
	const headerSize = unsafe.Sizeof(msghdr{})
	sends := c.number == sysSendmmsg
	count := int(uint32(c.arg[2]))
	if sends {
		count = min(count, maxBuffers)
	}
	flags := int(c.arg[3])
	hasTimeout := c.arg[4] != 0
	waitsForOne := !sends && (flags&syscall.MSG_WAITFORONE != 0 || hasTimeout)
	for ; c.messages < count; c.messages++ {
		if waitsForOne && c.messages > 0 {
			flags |= syscall.MSG_DONTWAIT
		}
		header := c.arg[1] + uintptr(c.messages)*(headerSize+8) // a struct mmsghdr ends with the message's size
		n, err := p.transferOne(c, header, flags)
		if err != nil && (c.messages == 0 || mustWait(err)) {
			return 0, err
		}
		if err != nil {
			if !sends && err != syscall.EAGAIN {
				c.socket.err = err // for the next call
			}
			break
		}
		store(header+headerSize, uint32(n))
		c.done = 0
	}
	return c.messages, nil
}

// transferOne transfers one message of a batch. A function value in its place would move every socketCall to the heap.
func (p *process) transferOne(c *socketCall, header uintptr, flags int) (int, error) {
	if c.number == sysSendmmsg {
		return p.sendmsg(c, header, flags)
	}
	return p.recvmsg(c, header, flags)
}

var errOutOfBand = errors.New("out-of-band data (MSG_OOB) is not simulated")

// sendMessage serves all calls that send. On a blocking socket, it finishes only when everything is sent.
func (p *process) sendMessage(c *socketCall, m *message) (int, error) {
	s := c.socket
	switch {
	case s.family == familyPipe && !s.writeEnd:
		return 0, syscall.EBADF
	case s.family == familyPipe && m.size() == 0:
		return 0, nil
	case m.flags&syscall.MSG_OOB != 0:
		return 0, errOutOfBand
	case m.flags&syscall.MSG_FASTOPEN != 0:
		return 0, syscall.EOPNOTSUPP // as when it is turned off
	case m.flags&syscall.MSG_MORE != 0 && s.isUDP():
		return 0, errors.New("MSG_MORE on a UDP socket is not simulated")
	}
	for {
		n, err := p.sendPart(c, m)
		c.done += n
		switch {
		case err == syscall.EAGAIN && c.mayWait(m.flags):
			return 0, errAwaitOutput
		case err != nil && c.done == 0:
			return 0, err
		case err != nil, c.done == m.size(), !c.mayWait(m.flags):
			return c.done, nil
		}
	}
}

// sendPart sends as much of the rest of a message as there is room for.
func (p *process) sendPart(c *socketCall, m *message) (int, error) {
	s := c.socket
	size := m.size() - c.done
	if s.isTCP() {
		if s.stream == nil {
			return 0, syscall.EPIPE
		}
		room, err := s.stream.room()
		if err == syscall.EAGAIN && size == 0 && !s.stream.connecting { // an empty write needs no room
			return 0, nil
		}
		if err != nil {
			return 0, err
		}
		n := min(room, size)
		s.stream.write(m.load(c.done, n))
		return n, nil
	}
	var to address
	if m.name != 0 && m.nameSize != 0 {
		var err error
		if to, err = s.loadAddress(m.name, m.nameSize); err != nil {
			return 0, err
		}
	}
	var err error
	switch {
	case s.family == familyNetlink:
		err = p.requestNetlink(s, m.load(0, size))
	case s.isUDP():
		err = p.sendUDP(c, m, to)
	default:
		return p.sendUnix(c, m, to.name)
	}
	if err != nil {
		return 0, err
	}
	return size, nil
}

func (p *process) sendUDP(c *socketCall, m *message, to address) error {
	s := c.socket
	if to.ip.IsValid() && to.ip.Port() == 0 {
		return syscall.EINVAL
	}
	d := &datagram{to: cmp.Or(to.ip, s.remote), data: m.load(0, min(m.size(), maxIPv6Datagram+1))}
	d.trafficClass = byte(s.options.stored[trafficClassOption(d.to.Addr())])
	if err := p.applyControl(c, m, d); err != nil {
		return err
	}
	return p.sendDatagram(s, d)
}

func (p *process) sendUnix(c *socketCall, m *message, name string) (int, error) {
	s := c.socket
	c.local = true
	to, err := p.unixReceiver(s, name)
	if err != nil {
		return 0, err
	}
	n, err := s.unixRoom(to, m.size()-c.done)
	if err != nil || n == 0 && s.kind == typeStream {
		return 0, err
	}
	d := &datagram{data: m.load(c.done, n), name: s.name}
	if c.done == 0 {
		if err := p.applyControl(c, m, d); err != nil {
			return 0, err
		}
	}
	p.deliverUnix(to, d)
	return n, nil
}

// read is read(2) and readv(2), which unlike the other calls do nothing if there is no room in the buffers.
func (p *process) read(c *socketCall, into []iovec) (int, error) {
	if c.socket.inotify != nil {
		return readEvents(c, into)
	}
	m := message{buffers: into}
	if c.socket.writeEnd {
		return 0, syscall.EBADF
	}
	if m.size() == 0 {
		return 0, nil
	}
	return p.receiveMessage(c, &m)
}

// receiveMessage serves all calls that receive.
func (p *process) receiveMessage(c *socketCall, m *message) (int, error) {
	s := c.socket
	switch {
	case m.flags&syscall.MSG_OOB != 0:
		return 0, syscall.EINVAL // nobody can have sent any
	case m.flags&syscall.MSG_ERRQUEUE != 0:
		return 0, syscall.EAGAIN // IP_RECVERR cannot be set
	}
	peeks := m.flags&syscall.MSG_PEEK != 0
	waitsForAll := m.flags&syscall.MSG_WAITALL != 0 && s.kind == typeStream && !peeks
	for {
		var n int
		var err error
		switch {
		case s.isTCP():
			n, err = s.receiveTCP(m, c.done)
		case s.kind == typeStream:
			n, err = p.receiveUnixStream(s, m, c.done)
		default:
			n, err = p.receiveOne(s, m, c.mayWait(m.flags))
		}
		c.done += n
		switch {
		case err == syscall.EAGAIN && c.mayWait(m.flags):
			return 0, errAwaitInput
		case err != nil && c.done == 0:
			return 0, err
		case err != nil && err != syscall.EAGAIN:
			s.err = err // for the next call
			return c.done, nil
		case n == 0, !waitsForAll, c.done == m.size():
			return c.done, nil
		}
	}
}

func (s *socket) receiveTCP(m *message, offset int) (int, error) {
	if s.stream == nil {
		return 0, syscall.ENOTCONN
	}
	b, err := s.stream.peek()
	if err != nil {
		return 0, err
	}
	n := min(len(b), m.size()-offset)
	if m.flags&(syscall.MSG_PEEK|syscall.MSG_WAITALL) == 0 {
		n = s.stream.owner.shortened(n)
	}
	if m.flags&syscall.MSG_TRUNC == 0 { // for TCP, it means to discard
		m.store(offset, b[:n])
	}
	if m.flags&syscall.MSG_PEEK == 0 {
		s.stream.consume(n)
	}
	storeSized(m.name, m.nameSize, nil)
	return n, nil
}

// receiveUnixStream reads across the boundaries of writes, except after one that passes descriptors.
func (p *process) receiveUnixStream(s *socket, m *message, offset int) (int, error) {
	switch {
	case s.peer == nil:
		return 0, syscall.EINVAL
	case len(s.datagrams) > 0:
	case s.err != nil:
		return 0, s.takeError()
	case s.readShut:
		storeSized(m.name, m.nameSize, nil)
		return 0, nil
	default:
		return 0, syscall.EAGAIN
	}
	s.storeSender(m, s.datagrams[0])
	n := 0
	for _, d := range s.datagrams {
		n += m.store(offset+n, d.data)
		if len(d.rights) > 0 {
			p.storeControl(s, m, d)
			break
		}
		if offset+n == m.size() {
			break
		}
	}
	if m.flags&syscall.MSG_PEEK == 0 {
		s.consume(n)
		p.wakeSenders(s)
	}
	return n, nil
}

// consume removes n bytes from a Unix stream socket or a pipe.
func (s *socket) consume(n int) {
	for n > 0 {
		d := s.datagrams[0]
		if n < len(d.data) {
			d.data = d.data[n:]
			s.queued -= n
			return
		}
		n -= len(d.data)
		s.dequeue()
	}
}

// receiveOne receives one datagram. What does not fit in the buffers is lost.
func (p *process) receiveOne(s *socket, m *message, waits bool) (int, error) {
	switch {
	case s.kind == typeSeqpacket && s.peer == nil:
		return 0, syscall.ENOTCONN
	case s.err != nil:
		return 0, s.takeError()
	case len(s.datagrams) > 0:
	case s.readShut && (waits || s.kind == typeSeqpacket):
		storeSized(m.name, m.nameSize, nil)
		return 0, nil
	default:
		return 0, syscall.EAGAIN
	}
	d := s.datagrams[0]
	n := m.store(0, d.data)
	if n < len(d.data) {
		m.resultFlags |= syscall.MSG_TRUNC
	}
	if m.flags&syscall.MSG_TRUNC != 0 {
		n = len(d.data)
	}
	s.storeSender(m, d)
	p.storeControl(s, m, d)
	if m.flags&syscall.MSG_PEEK == 0 {
		s.dequeue()
		p.wakeSenders(s)
	}
	return n, nil
}

func (s *socket) storeSender(m *message, d *datagram) {
	switch {
	case m.name == 0:
	case s.family == familyUnix && d.name == "":
		storeSized(m.name, m.nameSize, nil)
	default:
		storeSized(m.name, m.nameSize, s.encodeAddress(address{d.from, d.name}))
	}
}
