//go:build amd64 || arm64

package kernel

import "syscall"

// Flags that package syscall does not export.
const (
	atEffectiveIDs = 0x200  // AT_EACCESS
	atNoAutomount  = 0x800  // there are no mount points
	atStatxSync    = 0x6000 // these matter only to a network file system
	oPath          = 0x200000
	oTmpfile       = 0x400000 // the highest flag of open(2)
)

// The flags that the kernel simulates, or that would have no effect on its machine.
const (
	knownOpenFlags    = (oTmpfile<<1 - 1) &^ oPath
	knownLookupFlags  = atNoFollow | atEmptyPath
	knownStatFlags    = knownLookupFlags | atNoAutomount | atStatxSync
	knownRandomFlags  = 0x7 // GRND_NONBLOCK, GRND_RANDOM and GRND_INSECURE
	knownMessageFlags = syscall.MSG_OOB | syscall.MSG_PEEK | syscall.MSG_DONTROUTE | syscall.MSG_CTRUNC | syscall.MSG_TRUNC |
		syscall.MSG_DONTWAIT | syscall.MSG_EOR | syscall.MSG_WAITALL | syscall.MSG_CONFIRM | syscall.MSG_ERRQUEUE |
		syscall.MSG_NOSIGNAL | syscall.MSG_MORE | syscall.MSG_WAITFORONE | syscall.MSG_FASTOPEN | syscall.MSG_CMSG_CLOEXEC
	knownMapFlags = syscall.MAP_SHARED | syscall.MAP_PRIVATE | syscall.MAP_FIXED | mapFixedNoReplace | syscall.MAP_ANON |
		syscall.MAP_DENYWRITE | syscall.MAP_EXECUTABLE | syscall.MAP_LOCKED | syscall.MAP_NORESERVE | syscall.MAP_POPULATE |
		syscall.MAP_NONBLOCK | syscall.MAP_STACK
)

// unknownFlags returns the flags of a call that the kernel would ignore, although Linux may not. The calls that are missing
// here have no flags, or check them by themselves.
func (c *call) unknownFlags() uint32 {
	var flags, known uintptr
	switch a := c.arg; c.number {
	case syscall.SYS_OPENAT:
		flags, known = a[2], knownOpenFlags
	case sysFstatat:
		flags, known = a[3], knownStatFlags
	case sysStatx:
		flags, known = a[2], knownStatFlags
	case sysFaccessat:
		flags, known = a[3], knownLookupFlags|atEffectiveIDs
	case syscall.SYS_FCHOWNAT:
		flags, known = a[4], knownLookupFlags
	case sysFchmodat:
		flags, known = a[3], atNoFollow
	case syscall.SYS_UNLINKAT:
		flags, known = a[2], atRemoveDir
	case syscall.SYS_LINKAT:
		flags, known = a[4], 0
	case syscall.SYS_DUP3:
		flags, known = a[2], syscall.O_CLOEXEC
	case syscall.SYS_ACCEPT4:
		flags, known = a[3], syscall.SOCK_CLOEXEC|syscall.SOCK_NONBLOCK
	case syscall.SYS_SENDMSG, syscall.SYS_RECVMSG:
		flags, known = a[2], knownMessageFlags
	case syscall.SYS_SENDTO, syscall.SYS_RECVFROM, sysSendmmsg, syscall.SYS_RECVMMSG:
		flags, known = a[3], knownMessageFlags
	case syscall.SYS_MMAP:
		flags, known = a[3], knownMapFlags
	case sysGetrandom:
		flags, known = a[2], knownRandomFlags
	}
	return uint32(flags &^ known) // flags are a C int
}
