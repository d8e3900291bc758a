package simfs

import "syscall"

// The flags of open and flock that not every system defines.
const (
	oAccessMode, oDirectory, oNoFollow, oDataSync           = syscall.O_ACCMODE, syscall.O_DIRECTORY, syscall.O_NOFOLLOW, syscall.O_DSYNC
	oNonblock                                               = syscall.O_NONBLOCK
	lockShared, lockExclusive, lockNonblocking, lockRelease = syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_NB, syscall.LOCK_UN
)
