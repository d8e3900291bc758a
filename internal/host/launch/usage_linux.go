//go:build amd64 || arm64

package launch

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"lightcone/internal/host"
)

// Usage returns what a process has used.
func (p *Process) Usage() host.Usage {
	s, ok := readStat(fmt.Sprintf("/proc/%d", p.Pid))
	if !ok {
		return host.Usage{Busy: true}
	}
	return host.Usage{CPU: s.cpu, Memory: s.memory, Busy: s.state != "S"}
}

// GroupUsage returns what the processes of a group have used. The group is busy if any of its threads is. The call looks
// at every process of the machine, so it is too slow for each event.
func GroupUsage(id int) (u host.Usage) {
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range processes {
		s, ok := readStat(dir)
		if !ok || s.group != id {
			continue
		}
		threads, _ := filepath.Glob(dir + "/task/*")
		u.CPU += s.cpu
		u.Memory += s.memory
		u.Busy = u.Busy || slices.ContainsFunc(threads, isBusy)
	}
	return u
}

// isBusy reports whether a thread runs, or waits for a processor or a disk.
func isBusy(dir string) bool {
	s, _ := readStat(dir)
	return s.state == "R" || s.state == "D"
}

// OwnUsage returns the CPU time and the peak memory of this process. It takes no lock that simulated code could hold.
func OwnUsage() host.Usage {
	var u syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return host.Usage{CPU: time.Duration(u.Utime.Nano() + u.Stime.Nano()), Memory: u.Maxrss << 10}
}

// stat describes a process or a thread.
type stat struct {
	state  string
	group  int
	cpu    time.Duration // with that of the children that it has waited for
	memory int64         // resident bytes
}

// readStat reads the file stat in a folder of /proc. It reports false if the process is gone.
func readStat(dir string) (stat, bool) {
	const ( // the numbers of fields in proc_pid_stat(5)
		state           = 3
		group           = 5
		userTime        = 14
		systemTime      = 15
		childUserTime   = 16
		childSystemTime = 17
		resident        = 24
	)
	const tick = 10 * time.Millisecond
	text, _ := os.ReadFile(dir + "/stat")
	afterName := text[bytes.LastIndexByte(text, ')')+1:]
	fields := strings.Fields(string(afterName))
	if len(fields) <= resident-state {
		return stat{}, false
	}
	number := func(field int) int64 {
		n, _ := strconv.ParseInt(fields[field-state], 10, 64)
		return n
	}
	ticks := number(userTime) + number(systemTime) + number(childUserTime) + number(childSystemTime)
	return stat{
		state:  fields[0],
		group:  int(number(group)),
		cpu:    time.Duration(ticks) * tick,
		memory: number(resident) * int64(os.Getpagesize()),
	}, true
}
