package kernel

import "syscall"

const sysFstatat, sysCopyFileRange = syscall.SYS_FSTATAT, 285
