//go:build amd64 || arm64

package kernel

import (
	"fmt"
	"strconv"
	"strings"
)

// sharedCallNames lists the system calls that have the same number on all architectures.
const sharedCallNames = `
424 pidfd_send_signal io_uring_setup io_uring_enter io_uring_register open_tree move_mount fsopen fsconfig fsmount
fspick pidfd_open clone3 close_range openat2 pidfd_getfd faccessat2 process_madvise epoll_pwait2 mount_setattr
quotactl_fd landlock_create_ruleset landlock_add_rule landlock_restrict_self memfd_secret process_mrelease futex_waitv
set_mempolicy_home_node cachestat fchmodat2 map_shadow_stack futex_wake futex_wait futex_requeue statmount listmount
lsm_get_self_attr lsm_set_self_attr lsm_list_modules mseal setxattrat getxattrat listxattrat removexattrat
open_tree_attr file_getattr file_setattr listns rseq_slice_yield`

// callName returns the name of a system call. In the lists, each name has the number after that of the previous one,
// unless a number precedes it.
func callName(number uintptr) string {
	var next uintptr
	for word := range strings.FieldsSeq(ownCallNames + sharedCallNames) {
		if n, err := strconv.Atoi(word); err == nil {
			next = uintptr(n)
			continue
		}
		if next == number {
			return word
		}
		next++
	}
	return fmt.Sprint(number)
}
