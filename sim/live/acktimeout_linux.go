package live

import "syscall"

func setAckTimeout(fd uintptr) error {
	const tcpUserTimeout = 18 // see tcp(7); package syscall has it only for some architectures
	return syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, int(ackTimeout.Milliseconds()))
}
