//go:build linux

package conformance

import (
	"bytes"
	"io"
	"os"
	"os/user"
	"path/filepath"
	"runtime"
	"syscall"
	"time"
	_ "unsafe" // for go:linkname

	"golang.org/x/sys/unix"
)

func onSystem(name string, run func() string) probe {
	return probe{name: name, run: func(string) string { return run() }}
}

func firstBytes(name string, n int) []byte {
	f := open(name, os.O_RDONLY)
	defer f.Close()
	return must(io.ReadAll(io.LimitReader(f, int64(n))))
}

var systemProbes = []probe{
	{name: "a linknamed runtime.rand", differs: "A linknamed `runtime.rand`", run: func(string) string {
		first := runtimeRand()
		return show(runtimeRand() == first)
	}},
	onSystem("/dev/null", func() string {
		f := open(os.DevNull, os.O_RDWR|os.O_CREATE|os.O_TRUNC)
		return show(f.WriteString("gone")) + show(io.ReadAll(f)) + show(mode(os.DevNull), f.Sync(), f.Close())
	}),
	onSystem("/dev/zero", func() string { return show(firstBytes("/dev/zero", 3)) }),
	onSystem("/dev/full", func() string { return show(open("/dev/full", os.O_WRONLY).WriteString("x")) }),
	onSystem("/dev/urandom", func() string {
		a, b := firstBytes("/dev/urandom", 21), firstBytes("/dev/urandom", 21)
		return show(len(a), bytes.Equal(a, b))
	}),
	onSystem("a device opened for reading", func() string { return show(open(os.DevNull, os.O_RDONLY).WriteString("x")) }),
	onSystem("the temporary folder", func() string { return show(mode("/tmp")) }),
	onSystem("time zones", func() string {
		paris := must(time.LoadLocation("Europe/Paris"))
		return show(time.Unix(1e9, 0).In(paris), errOf(time.LoadLocation("Nowhere/City")))
	}),
	onSystem("the current user", func() string {
		u, err := user.Current()
		if err != nil && os.Getuid() != 0 { // a container may run with an ID that has no name
			return skip
		}
		return show(err, u.Uid == show(os.Getuid()), filepath.IsAbs(u.HomeDir))
	}),
	onSystem("users and groups by name", func() string {
		return show(must(user.Lookup("root")).Uid, must(user.LookupGroupId("0")).Name, errOf(user.Lookup("no-such-user")))
	}),
	onSystem("the executable", func() string {
		name, err := os.Executable()
		return show(err, filepath.IsAbs(name), errOf(os.Stat(name)))
	}),
	onSystem("uname", func() string {
		var u unix.Utsname
		err := unix.Uname(&u)
		return show(err, unix.ByteSliceToString(u.Sysname[:]), unix.ByteSliceToString(u.Nodename[:]) == must(os.Hostname()))
	}),
	onSystem("sysinfo", func() string {
		var info unix.Sysinfo_t
		return show(unix.Sysinfo(&info), info.Totalram > 0, info.Freeram <= info.Totalram, info.Unit)
	}),
	onSystem("/proc/meminfo", func() string { return show(firstBytes("/proc/meminfo", 9)) }),
	onSystem("/proc/self/status", func() string { return show(errOf(os.Stat("/proc/self/status"))) }).except("`/proc` has only"),
	onSystem("the limit on open files", func() string {
		var l syscall.Rlimit
		return show(syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l), l.Cur >= 256, l.Cur <= l.Max)
	}),
	onSystem("lower a limit", func() string {
		var old, now unix.Rlimit
		unix.Getrlimit(unix.RLIMIT_CORE, &old)
		defer unix.Setrlimit(unix.RLIMIT_CORE, &old)
		return show(unix.Setrlimit(unix.RLIMIT_CORE, &unix.Rlimit{Max: old.Max}), unix.Getrlimit(unix.RLIMIT_CORE, &now), now.Cur)
	}),
	onSystem("limits with bad arguments", func() string {
		return show(unix.Setrlimit(unix.RLIMIT_CORE, &unix.Rlimit{Cur: 2, Max: 1}), unix.Getrlimit(99, &unix.Rlimit{}))
	}),
	onSystem("whether a process is running", func() string {
		const beyondAnyPID = 1<<22 + 1
		self, other := must(os.FindProcess(os.Getpid())), must(os.FindProcess(beyondAnyPID))
		return show(self.Signal(syscall.Signal(0)), other.Signal(syscall.Signal(0)))
	}),
	onSystem("the clocks agree", func() string {
		var tv syscall.Timeval
		var ts unix.Timespec
		near := func(nanos int64) bool { return time.Since(time.Unix(0, nanos)).Abs() < time.Minute }
		return show(syscall.Gettimeofday(&tv), near(tv.Nano()), unix.ClockGettime(unix.CLOCK_REALTIME, &ts), near(ts.Nano()))
	}),
	onSystem("getrusage", func() string { return show(unix.Getrusage(unix.RUSAGE_SELF, &unix.Rusage{})) }),
	onSystem("getpriority", func() string {
		priority, err := unix.Getpriority(unix.PRIO_PROCESS, 0)
		return show(priority >= 1 && priority <= 40, err)
	}),
	onSystem("the number of processors", func() string {
		var set unix.CPUSet
		return show(unix.SchedGetaffinity(0, &set), set.Count() == runtime.NumCPU())
	}),
	onSystem("nanosleep", func() string {
		began := time.Now()
		for left := unix.NsecToTimespec(5e6); unix.Nanosleep(&left, &left) == unix.EINTR; {
		}
		return show(time.Since(began) >= 5*time.Millisecond)
	}),
}

//go:linkname runtimeRand runtime.rand
func runtimeRand() uint64
