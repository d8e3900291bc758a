//go:build amd64 || arm64

package kernel

import (
	"io"
	"os"
	"sync/atomic"
	"syscall"
	"unsafe"

	"lightcone/internal/host/launch"
)

// This file carries bytes between a parent and its child in shared memory. An event then takes two or three system calls,
// where pipes would take five.

// The values of mailbox.turn.
const (
	parentsTurn uint32 = iota
	childsTurn
	nobodysTurn // the parent has closed the mailbox
)

// mailbox is the memory that the two processes share. Only the one whose turn it is may use length and data.
type mailbox struct {
	turn   atomic.Uint32
	asleep [nobodysTurn]atomic.Bool // whether each side needs a wake-up call for its turn
	length int
	data   [256 << 10]byte
}

// newMailboxFile returns a file that holds an empty mailbox.
func newMailboxFile() (*os.File, error) {
	f, err := launch.MemoryFile("mailbox")
	if err != nil {
		return nil, err
	}
	if err := f.Truncate(int64(unsafe.Sizeof(mailbox{}))); err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// mailboxEnd is one side's access to a mailbox. The sides alternate: the parent writes first, and each reads all that the
// other has written before it writes.
type mailboxEnd struct {
	box         *mailbox
	mine, other uint32 // the turns
	hasTurn     bool
	unread      []byte // a part of box.data

	// wait is called while it is the other side's turn. It should call sleep, and reports false to give up.
	wait func() bool
}

// openMailbox maps a mailbox's file. It avoids syscall.Mmap, whose lock a node's goroutine may hold.
func openMailbox(fd uintptr, mine, other uint32) (*mailboxEnd, error) {
	const access = syscall.PROT_READ | syscall.PROT_WRITE
	address, _, errno := syscall.RawSyscall6(syscall.SYS_MMAP, 0, unsafe.Sizeof(mailbox{}), access, syscall.MAP_SHARED, fd, 0)
	if errno != 0 {
		return nil, os.NewSyscallError("mmap", errno)
	}
	return &mailboxEnd{box: (*mailbox)(pointer(address)), mine: mine, other: other}, nil
}

// Write implements io.Writer.
func (e *mailboxEnd) Write(b []byte) (done int, err error) {
	for done < len(b) {
		if !e.awaitTurn() {
			return done, io.ErrClosedPipe
		}
		length := copy(e.box.data[:], b[done:])
		e.passTurn(length)
		done += length
	}
	return done, nil
}

// Read implements io.Reader.
func (e *mailboxEnd) Read(b []byte) (int, error) {
	if len(e.unread) == 0 {
		if e.hasTurn { // the writer waits for room for its next part
			e.passTurn(0)
		}
		if !e.awaitTurn() {
			return 0, io.EOF
		}
		e.unread = e.box.data[:e.box.length]
	}
	n := copy(b, e.unread)
	e.unread = e.unread[n:]
	return n, nil
}

func (e *mailboxEnd) passTurn(length int) {
	e.hasTurn = false
	e.box.length = length
	// A closed mailbox stays closed.
	if e.box.turn.CompareAndSwap(e.mine, e.other) && e.box.asleep[e.other].Load() {
		e.futex(futexWake, 1, nil)
	}
}

// awaitTurn reports false if the turn will not come.
func (e *mailboxEnd) awaitTurn() bool {
	for e.box.turn.Load() == e.other && e.wait() {
	}
	e.hasTurn = e.box.turn.Load() == e.mine
	return e.hasTurn
}

// sleep returns once the other side's turn has ended, or with EINTR or ETIMEDOUT. The timeout may be nil.
func (e *mailboxEnd) sleep(timeout *syscall.Timespec) syscall.Errno {
	// If the other side misses this flag, it has passed the turn already, and Linux does not let the caller sleep.
	e.box.asleep[e.mine].Store(true)
	defer e.box.asleep[e.mine].Store(false)
	return e.futex(futexWait, e.other, timeout)
}

// close ends the other side's reads and writes, and unmaps the mailbox.
func (e *mailboxEnd) close() {
	e.box.turn.Store(nobodysTurn)
	e.futex(futexWake, 1, nil)
	syscall.RawSyscall(syscall.SYS_MUNMAP, uintptr(unsafe.Pointer(e.box)), unsafe.Sizeof(mailbox{}), 0)
	e.box = nil
	e.unread = nil
}

// The operations of futex(2).
const (
	futexWait = iota
	futexWake
)

// futex keeps its P, as if the caller did the other side's work. An ordinary system call would have the runtime's monitor
// thread take the P away, and wake every 20 µs for the rest of the run.
func (e *mailboxEnd) futex(operation uintptr, value uint32, timeout *syscall.Timespec) syscall.Errno {
	word := unsafe.Pointer(&e.box.turn)
	_, _, errno := syscall.RawSyscall6(syscall.SYS_FUTEX, uintptr(word), operation, uintptr(value), uintptr(unsafe.Pointer(timeout)), 0, 0)
	return errno
}
