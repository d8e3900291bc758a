//go:build amd64 || arm64

package kernel

import "syscall"

// isSimple reports whether a trap always returns at once, and is no failpoint. Most traps of a server are of this kind.
func (p *process) isSimple(g uintptr, trap string) bool {
	switch trap {
	case "poll reset", "poll deadline":
		fd := int(Patched.Args(g)[1])
		return p.watchers[fd] != nil
	case "syscall":
		args := Patched.Args(g)
		s, isSocket := p.fds[int(int32(args[1]))].(*socket)
		if !isSocket || s.stream == nil || !s.nonblocking {
			return false
		}
		if s.stream.to == p.node || len(p.loop) > 0 { // chargeLocalSend may delay the caller
			return false
		}
		return args[0] == syscall.SYS_READ || args[0] == syscall.SYS_WRITE && p.failpoints.armed.Effect == noEffect
	}
	return false
}
