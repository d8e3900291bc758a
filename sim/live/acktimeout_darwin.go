package live

import "syscall"

func setAckTimeout(fd uintptr) error {
	return syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_RXT_CONNDROPTIME, int(ackTimeout.Seconds()))
}
