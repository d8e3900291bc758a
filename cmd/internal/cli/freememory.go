package cli

import (
	"io/fs"
	"math"
	"os"
	"path"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"strings"
)

// heldBytes returns the size of the live heap after the last garbage collection.
func heldBytes() uint64 { return runtimeBytes("/gc/heap/live:bytes") }

// runtimeBytes returns a metric of the Go runtime, or 0 if there is no such metric.
func runtimeBytes(name string) uint64 {
	s := []metrics.Sample{{Name: name}}
	metrics.Read(s)
	if s[0].Value.Kind() != metrics.KindUint64 {
		return 0
	}
	return s[0].Value.Uint64()
}

// allowance is the memory that the process may use under one limit.
type allowance struct {
	bytes  uint64 // 0 if there is no such limit, or if it is unknown
	source string // names the limit in an error
}

// chosenLimit is the source of an allowance that the user has set for the Go runtime.
const chosenLimit = "GOMEMLIMIT"

// tighter returns the smaller of two allowances, or the one that is known.
func (a allowance) tighter(b allowance) allowance {
	if a.bytes == 0 || b.bytes > 0 && b.bytes < a.bytes {
		return b
	}
	return a
}

// freeMemory returns the memory that the process may use.
func freeMemory() allowance {
	var chosen uint64
	if limit := debug.SetMemoryLimit(-1); os.Getenv("GOMEMLIMIT") != "" && limit < math.MaxInt64 {
		chosen = uint64(limit)
	}
	return allowanceIn(os.DirFS("/"), chosen, runtimeBytes("/memory/classes/total:bytes"))
}

// FreeBytes returns the memory that the process may use, or 0 if it is unknown.
func FreeBytes() uint64 { return freeMemory().bytes }

// allowanceIn returns the tightest limit that Linux reports under root. chosen is GOMEMLIMIT, or 0. It replaces the
// machine's free memory, which is an estimate, but it cannot lift a limit that the kernel enforces. mapped is the memory
// that the Go runtime has already mapped, which it can use again.
func allowanceIn(root fs.FS, chosen, mapped uint64) allowance {
	a := allowance{numberAfter(textOf(root, "proc/meminfo"), "MemAvailable:") << 10, "the machine's free memory"}
	if chosen > 0 {
		a = allowance{chosen, chosenLimit}
	}
	return a.tighter(processAllowance(root, mapped)).tighter(groupAllowance(root))
}

// processAllowance returns what is left of RLIMIT_AS and RLIMIT_DATA. A Go program reserves over 1 GB of address space
// before it allocates anything, so the limit itself would be far too much.
func processAllowance(root fs.FS, mapped uint64) (a allowance) {
	limits := textOf(root, "proc/self/limits")
	status := textOf(root, "proc/self/status")
	for _, l := range []struct{ limit, used, source string }{
		{"Max address space", "VmSize:", "what ulimit -v leaves"},
		{"Max data size", "VmData:", "what ulimit -d leaves"},
	} {
		used := numberAfter(status, l.used) << 10
		used -= min(used, mapped)
		a = a.tighter(allowance{remaining(numberAfter(limits, l.limit), used), l.source})
	}
	return a
}

// groupAllowance returns what is left of the limits of the process's cgroup and its ancestors. A container sees its own
// cgroup as the root, but Slurm and systemd put a job into a cgroup below the root.
func groupAllowance(root fs.FS) (a allowance) {
	groups := textOf(root, "proc/self/cgroup")
	for _, v := range []struct{ controller, mount, limit, used, prefix string }{
		{"", "sys/fs/cgroup", "memory.max", "memory.current", ""},                                      // version 2
		{"memory", "sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_"}, // version 1
	} {
		for group := groupOf(groups, v.controller); ; group = path.Dir(group) {
			file := func(name string) string { return textOf(root, path.Join(v.mount, group, name)) }
			used := numberAfter(file(v.used), "")
			// The kernel drops cached files before it enforces the limit.
			stat := file("memory.stat")
			cached := numberAfter(stat, v.prefix+"active_file ") + numberAfter(stat, v.prefix+"inactive_file ")
			used -= min(used, cached)
			a = a.tighter(allowance{remaining(numberAfter(file(v.limit), ""), used), "what the cgroup's limit leaves"})
			if group == "/" {
				break
			}
		}
	}
	return a
}

// groupOf returns the absolute path of the cgroup that the text of /proc/self/cgroup gives for a controller.
func groupOf(groups, controller string) string {
	for line := range strings.Lines(groups) {
		if f := strings.SplitN(strings.TrimSpace(line), ":", 3); len(f) == 3 && f[1] == controller {
			return path.Join("/", f[2])
		}
	}
	return "/"
}

// remaining returns what is left of a limit. It is 0 only if the limit is 0, which means that there is none.
func remaining(limit, used uint64) uint64 {
	if limit == 0 {
		return 0
	}
	return limit - min(used, limit-1)
}

// textOf returns the contents of a file, or "" if it cannot be read, as on systems other than Linux.
func textOf(root fs.FS, name string) string {
	text, _ := fs.ReadFile(root, name)
	return string(text)
}

// numberAfter returns the number that follows prefix at the start of a line. It returns 0 if there is no such line, or
// if a word such as "unlimited" follows.
func numberAfter(text, prefix string) uint64 {
	for line := range strings.Lines(text) {
		rest, found := strings.CutPrefix(line, prefix)
		if f := strings.Fields(rest); found && len(f) > 0 {
			n, _ := strconv.ParseUint(f[0], 10, 64)
			return n
		}
	}
	return 0
}
