package kernel

import "syscall"

const sysFstatat, sysCopyFileRange = syscall.SYS_NEWFSTATAT, 326
