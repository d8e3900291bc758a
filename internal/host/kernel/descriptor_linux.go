//go:build amd64 || arm64

package kernel

import (
	"errors"
	"fmt"
	"syscall"

	"lightcone/internal/host/simfs"
)

// descriptor returns what a descriptor refers to: a *simfs.File, a *socket or a *device. It ends the run if the
// descriptor belongs to another process.
func (p *process) descriptor(g uintptr, fd int) (any, error) {
	if fd == ResultsFD {
		return standardStreams[syscall.Stdout], nil
	}
	if f, open := p.fds[fd]; open {
		return f, nil
	}
	if fd == syscall.Stdin && p.m.cfg.Workstation {
		return nullInput, nil
	}
	if fd >= 0 && fd < len(standardStreams) {
		return standardStreams[fd], nil
	}
	var foreign bool
	if i := fd - firstFD - 1; i >= 0 {
		foreign = i < len(p.m.openers) && int(p.m.openers[i]) != p.id
	} else {
		_, _, errno := syscall.RawSyscall(syscall.SYS_FCNTL, uintptr(fd), syscall.F_GETFD, 0)
		foreign = errno == 0 // the worker has it open
	}
	if foreign {
		p.foreignFD(g)
	}
	return nil, syscall.EBADF
}

// descriptorCall serves a system call whose first argument is a file descriptor.
func (p *process) descriptorCall(c *call) (int, error) {
	fd := int(int32(c.arg[0]))
	f, err := p.descriptor(c.g, fd)
	if err != nil {
		return 0, err
	}
	if c.tooManyBuffers() {
		return 0, syscall.EINVAL
	}
	switch c.number {
	case syscall.SYS_IOCTL:
		if s, ok := f.(*socket); ok {
			return 0, s.ioctl(c.arg[1], c.arg[2])
		}
		return 0, syscall.ENOTTY
	case syscall.SYS_FCNTL:
		return p.fcntl(c, fd, f)
	case syscall.SYS_CLOSE:
		p.close(fd)
		if s, ok := f.(*socket); ok {
			c.blocked = p.linger(c.g, s)
		}
		return 0, nil
	case syscall.SYS_INOTIFY_ADD_WATCH, syscall.SYS_INOTIFY_RM_WATCH:
		return p.onInotify(c, f)
	case syscall.SYS_DUP:
		return p.duplicate(f, true), nil
	case syscall.SYS_DUP3:
		return p.replace(fd, f, int(int32(c.arg[1])), c.arg[2]&syscall.O_CLOEXEC == 0)
	}
	switch f := f.(type) {
	case *socket:
		return p.onSocket(c, f)
	case *device:
		return p.onDevice(c, f)
	}
	return p.onFile(c, f.(*simfs.File))
}

// close closes one of the program's descriptors. That releases the process's record locks on the file.
func (p *process) close(fd int) {
	if f, ok := p.fds[fd].(*simfs.File); ok {
		f.UnlockProcess()
	}
	p.uninstall(fd)
}

// uninstall removes a descriptor, and closes its open file if no other descriptor refers to that.
func (p *process) uninstall(fd int) {
	f := p.fds[fd]
	delete(p.fds, fd)
	delete(p.inherited, fd)
	last := p.copies[f] == 0
	if last {
		delete(p.copies, f)
	} else {
		p.copies[f]--
	}
	switch f := f.(type) {
	case *socket:
		p.unwatch(fd)
		if last {
			p.closeSocket(f)
		}
	case *simfs.File:
		if last {
			f.Close()
		}
		p.grantLocks()
	}
}

// share notes that an open file gets another descriptor.
func (p *process) share(f any) {
	if p.copies == nil {
		p.copies = map[any]int{}
	}
	p.copies[f]++
}

func (p *process) duplicate(f any, inherited bool) int {
	p.share(f)
	fd := p.install(f)
	p.setInherited(fd, inherited)
	return fd
}

// replace is dup3(2).
func (p *process) replace(fd int, f any, target int, inherited bool) (int, error) {
	_, open := p.fds[target]
	switch {
	case target == fd:
		return 0, syscall.EINVAL
	case target < 0:
		return 0, syscall.EBADF
	case target > firstFD && !open:
		return 0, errors.New("dup3 to a high descriptor that is not open is not simulated")
	}
	p.share(f)
	p.close(target)
	p.fds[target] = f
	p.setInherited(target, inherited)
	return target, nil
}

func (p *process) setInherited(fd int, inherited bool) {
	if !inherited {
		delete(p.inherited, fd)
		return
	}
	if p.inherited == nil {
		p.inherited = map[int]bool{}
	}
	p.inherited[fd] = true
}

// returnDescriptor is a command of fcntl that Linux does not have. It serves dup2 with two equal descriptors.
const returnDescriptor = ^uintptr(0)

func (p *process) fcntl(c *call, fd int, f any) (int, error) {
	file, isFile := f.(*simfs.File)
	switch command := c.arg[1]; command {
	case returnDescriptor:
		return fd, nil
	case syscall.F_DUPFD, syscall.F_DUPFD_CLOEXEC:
		return p.duplicate(f, command == syscall.F_DUPFD), nil
	case syscall.F_GETFD:
		if p.inherited[fd] {
			return 0, nil
		}
		return syscall.FD_CLOEXEC, nil
	case syscall.F_SETFD:
		p.setInherited(fd, c.arg[2]&syscall.FD_CLOEXEC == 0)
		return 0, nil
	case syscall.F_GETFL:
		return statusFlags(f), nil
	case syscall.F_SETFL:
		if isFile {
			file.SetFlags(int(c.arg[2]))
		}
		if s, ok := f.(*socket); ok {
			s.nonblocking = c.arg[2]&syscall.O_NONBLOCK != 0
		}
		return 0, nil
	case syscall.F_GETPIPE_SZ, syscall.F_SETPIPE_SZ:
		return pipeSize(f, command == syscall.F_SETPIPE_SZ, int(uint32(c.arg[2])))
	case syscall.F_GETLK, syscall.F_SETLK, syscall.F_SETLKW, getOpenFileLock, setOpenFileLock, awaitOpenFileLock:
		if !isFile {
			return 0, syscall.EINVAL
		}
		return 0, p.recordLock(c, file)
	}
	return 0, fmt.Errorf("the command %d of fcntl is not simulated", c.arg[1])
}

// statusFlags is the result of F_GETFL.
func statusFlags(f any) int {
	const onlyForOpen = syscall.O_CREAT | syscall.O_EXCL | syscall.O_TRUNC | syscall.O_NOCTTY | syscall.O_CLOEXEC
	switch f := f.(type) {
	case *simfs.File:
		return f.Flags() &^ onlyForOpen
	case *device:
		return f.flags &^ onlyForOpen
	}
	return f.(*socket).statusFlags()
}
