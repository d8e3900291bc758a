//go:build amd64 || arm64

package kernel

import (
	"syscall"

	"lightcone/internal/host/simfs"
	"lightcone/sim"
)

// This file has the failpoints at system calls.

// target returns what a call changes that can outlast the process: a file, a TCP connection, or another socket. A crash
// between two such calls has the same effect wherever it happens.
func (p *process) target(c *call) (file bool, s *socket) {
	switch c.number {
	case syscall.SYS_MKDIRAT, syscall.SYS_UNLINKAT, syscall.SYS_RENAMEAT, sysRenameat2, syscall.SYS_LINKAT,
		syscall.SYS_SYMLINKAT, syscall.SYS_TRUNCATE, syscall.SYS_SYNC, syscall.SYS_MSYNC:
		return true, nil
	case syscall.SYS_OPENAT:
		return c.arg[2]&(syscall.O_CREAT|syscall.O_TRUNC) != 0, nil
	case syscall.SYS_WRITE, syscall.SYS_WRITEV, syscall.SYS_PWRITE64, syscall.SYS_PWRITEV, syscall.SYS_FSYNC,
		syscall.SYS_FDATASYNC, syscall.SYS_FTRUNCATE, syscall.SYS_FALLOCATE, syscall.SYS_SENDTO, syscall.SYS_SENDMSG:
		switch f := p.fds[int(int32(c.arg[0]))].(type) {
		case *simfs.File:
			return true, nil
		case *socket:
			if f.isIP() {
				return false, f
			}
		}
	}
	return false, nil
}

// inSyncWeight makes most sends during a sync hit. A program has only a few such sites.
const inSyncWeight = 10

// dispatchArmed is dispatchGuarded for a process with failpoints.
func (p *process) dispatchArmed(c *call) (int, error) {
	f := &p.failpoints
	file, socket := p.target(c)
	if !file && socket == nil {
		return p.dispatchGuarded(c)
	}
	s := p.asFailpoint(p.siteOfGoroutine(c.g))
	if f.doomed == c.g && p.mayStop(c.g) {
		p.halt(", before " + s.text)
		c.blocked = true
		return 0, nil
	}
	if f.doomed == c.g {
		f.overrun = s
	}
	switch f.armed.Effect {
	case fails:
		if file && p.hits(s.id) {
			return p.failCall(c, s)
		}
	case resets, stalls:
		if socket != nil && socket.stream != nil && socket.stream.established() && socket.stream.to != p.node {
			p.disturb(socket.stream, s)
		}
	}
	result, err := p.dispatchGuarded(c)
	if err != nil {
		return result, err
	}
	if file {
		f.fileChanges++
	}
	switch f.armed.Effect {
	case crashes, kills:
		if f.doomed == 0 && p.hits(s.id) {
			f.doomed = c.g
			f.doomedAt = s
		}
	case crashesInSync:
		// The data may acknowledge what the sync has not yet saved.
		if socket != nil && len(p.syncs) > 0 && f.doomed == 0 {
			if hits, _ := p.visit(s.id, inSyncWeight); hits {
				f.doomed = c.g
				f.doomedAt = s
			}
		}
	case delays, pauses, crashesLate, killsLate:
		if !c.blocked && p.hits(s.id) {
			p.hold(c.g, s, "after")
			c.blocked = true
		}
	}
	return result, nil
}

func (p *process) hits(site uint64) bool {
	hits, _ := p.visit(site, 1)
	return hits
}

// failCall fails a call that changes or syncs a file. The process may then give up.
func (p *process) failCall(c *call, s site) (int, error) {
	p.syncFailed = true
	p.report(hit{Effect: fails, Text: "disk error in " + s.text, Stack: s.stack})
	if f, ok := p.fds[int(int32(c.arg[0]))].(*simfs.File); ok && (c.number == syscall.SYS_FSYNC || c.number == syscall.SYS_FDATASYNC) {
		p.failNextSync = true // it also loses the data
		if err := p.syncError(f); err != nil {
			return 0, err
		}
		p.failNextSync = false
	}
	return 0, syscall.EIO
}

// disturb may reset or stall a connection that is about to be written to. Each connection counts as a site of its own.
func (p *process) disturb(connection *stream, s site) {
	f := &p.failpoints
	ends := sim.NewRand(uint64(connection.to.id), uint64(connection.socket.local.Port()), uint64(connection.socket.remote.Port()))
	s.id ^= ends.Uint64()
	if !p.hits(s.id) {
		return
	}
	h := hit{Effect: f.armed.Effect, Stack: s.stack}
	what := "the connection to " + connection.to.program.Name
	if h.Effect == resets {
		h.Text = "reset of " + what + " before " + s.text
		connection.reset()
	} else {
		length := p.lengthAt(s, longestStall)
		h.Text = "stall of " + what + " for " + length.String() + " before " + s.text
		connection.frozenUntil = p.env.Now() + sim.Local(length)
		f.frozen = append(f.frozen, connection)
	}
	p.report(h)
}
