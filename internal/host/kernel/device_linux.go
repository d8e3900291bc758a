//go:build amd64 || arm64

package kernel

import (
	"encoding/binary"
	"math"
	"syscall"

	"lightcone/internal/host/simfs"
	"lightcone/sim"
)

// device is an open file in /dev.
type device struct {
	name  string
	info  simfs.Info
	flags int
}

// standardStreams are what the descriptors 0 to 2 refer to, unless a process replaces them. They claim to be pipes, so that
// programs do not take them for a terminal.
var standardStreams = [...]*device{
	{"stdin", simfs.Info{Mode: syscall.S_IFIFO | 0o600, Links: 1}, syscall.O_RDONLY},
	{"stdout", simfs.Info{Mode: syscall.S_IFIFO | 0o600, Links: 1}, syscall.O_WRONLY},
	{"stderr", simfs.Info{Mode: syscall.S_IFIFO | 0o600, Links: 1}, syscall.O_WRONLY},
}

// nullInput is the standard input of a test, for which go test opens /dev/null.
var nullInput = &device{"null", simfs.Info{Mode: syscall.S_IFCHR | 0o666, Links: 1}, syscall.O_RDONLY}

// onDevice serves a system call on a device. Standard input is empty, and standard output and error are the node's log.
func (p *process) onDevice(c *call, d *device) (int, error) {
	switch a := c.arg; c.number {
	case syscall.SYS_READ, syscall.SYS_PREAD64:
		return p.readDevice(d, []iovec{{a[1], a[2]}})
	case syscall.SYS_READV, syscall.SYS_PREADV:
		return p.readDevice(d, buffers(a[1], a[2]))
	case syscall.SYS_WRITE, syscall.SYS_PWRITE64:
		return p.writeDevice(d, loadBytes(a[1], a[2]))
	case syscall.SYS_WRITEV, syscall.SYS_PWRITEV:
		return p.writeDevice(d, gather(a[1], a[2], math.MaxInt))
	case syscall.SYS_FSTAT:
		p.storeStat(a[1], d.info)
	case syscall.SYS_FSYNC, syscall.SYS_FDATASYNC, syscall.SYS_FTRUNCATE:
		if !d.logs() { // a log is often a file, which can be synced and truncated
			return 0, syscall.EINVAL
		}
	case syscall.SYS_GETDENTS64, syscall.SYS_FCHDIR:
		return 0, syscall.ENOTDIR
	case syscall.SYS_GETSOCKOPT, syscall.SYS_GETSOCKNAME:
		return 0, syscall.ENOTSOCK
	}
	return 0, nil
}

func (d *device) logs() bool { return d.name == "stdout" || d.name == "stderr" }

func (p *process) readDevice(d *device, into []iovec) (int, error) {
	if d.flags&syscall.O_ACCMODE == syscall.O_WRONLY {
		return 0, syscall.EBADF
	}
	m := message{buffers: into}
	var b []byte
	switch d.name {
	case "zero", "full":
		b = make([]byte, m.size())
	case "random", "urandom":
		p.draws++
		r := sim.NewRand(p.m.seed, forDevices, uint64(p.node.id), p.incarnation, p.draws)
		b = randomBytes(&r, m.size())
	}
	return m.store(0, b), nil
}

func randomBytes(r *sim.Rand, n int) []byte {
	var b []byte
	for len(b) < n {
		b = binary.LittleEndian.AppendUint64(b, r.Uint64())
	}
	return b[:n]
}

func (p *process) writeDevice(d *device, b []byte) (int, error) {
	switch {
	case d.flags&syscall.O_ACCMODE == syscall.O_RDONLY:
		return 0, syscall.EBADF
	case d.name == "full":
		return 0, syscall.ENOSPC
	case d.logs():
		p.m.cfg.Log(p.node.id, p.m.view.Now(), b)
	}
	return len(b), nil
}
