//go:build linux

package clustertest_test

import (
	"context"
	"fmt"
	"iter"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"lightcone/sim"
	"lightcone/sim/clustertest"
)

//go:linkname nanotime runtime.nanotime
func nanotime() int64

//go:linkname cputicks runtime.cputicks
func cputicks() int64

//go:linkname timeNow time.now
func timeNow() (sec int64, nsec int32, mono int64)

//go:linkname fastrand runtime.fastrand
func fastrand() uint32

//go:linkname cheaprand runtime.cheaprand
func cheaprand() uint32

// Libraries such as glog and xid read these while they are initialized.
var (
	startupPID  = os.Getpid()
	startupTime = nanotime()
)

func TestEveryClockIsTheNodes(t *testing.T) {
	passes(t, 1, alone(func() {
		start := nanotime()
		startTicks := cputicks()
		require.NoError(t, unix.Nanosleep(&unix.Timespec{Sec: 90, Nsec: 5000}, nil))
		const slept = 90*time.Second + 5*time.Microsecond
		require.Equal(t, sim.Time(slept), clustertest.Now())
		require.EqualValues(t, slept, nanotime()-start)
		require.EqualValues(t, slept, cputicks()-startTicks)

		now := time.Now()
		sec, nsec, mono := timeNow()
		const readings = 20 // nanoseconds; each takes one
		require.InDelta(t, 0, sec*1e9+int64(nsec)-now.UnixNano(), readings)
		require.InDelta(t, 0, nanotime()-mono, readings)
		var tv syscall.Timeval
		require.NoError(t, syscall.Gettimeofday(&tv))
		require.Equal(t, now.UnixMicro()*1000, tv.Nano())
		var unixTV unix.Timeval
		require.NoError(t, unix.Gettimeofday(&unixTV))
		require.Equal(t, now.UnixMicro()*1000, unixTV.Nano())
		require.EqualValues(t, now.Unix(), must(syscall.Time(nil)))
		var ts unix.Timespec
		require.NoError(t, unix.ClockGettime(unix.CLOCK_REALTIME, &ts))
		require.InDelta(t, 0, ts.Nano()-now.UnixNano(), readings)
		require.NoError(t, unix.ClockGettime(unix.CLOCK_MONOTONIC, &ts))
		require.InDelta(t, 0, nanotime()-ts.Nano(), readings)
		require.Equal(t, unix.EINVAL, unix.ClockGettime(99, &ts))
	}))
}

func TestEveryIDIsTheNodes(t *testing.T) {
	passes(t, 1, alone(func() {
		for _, pid := range []int{os.Getpid(), syscall.Getpid(), syscall.Gettid(), unix.Getpid(), unix.Gettid(), unix.Getpgrp()} {
			require.Equal(t, 1001, pid)
		}
		require.Equal(t, []int{1, 1}, []int{os.Getppid(), unix.Getppid()})
		for _, id := range []int{os.Getuid(), os.Geteuid(), os.Getgid(), os.Getegid(), unix.Getuid(), unix.Getegid()} {
			require.Zero(t, id)
		}
		require.Equal(t, []int{0}, must(os.Getgroups()))
		pid, _ := unix.SyscallNoError(unix.SYS_GETPID, 0, 0, 0)
		require.EqualValues(t, 1001, pid)
	}))
}

// Every seed is run twice, so a real value would be reported as nondeterminism.
func TestLowLevelRandomNumbersVaryAndRepeat(t *testing.T) {
	passes(t, 1, alone(func() {
		conn := must(net.Dial("udp", "solo:9"))
		fmt.Fprint(conn, startupPID, startupTime)
		for _, random := range []func() uint32{fastrand, cheaprand,
			func() (n uint32) {
				must(unix.Getrandom((*[4]byte)(unsafe.Pointer(&n))[:], 0))
				return n
			},
			func() (n uint32) {
				unix.Syscall(unix.SYS_GETRANDOM, uintptr(unsafe.Pointer(&n)), 4, 0)
				return n
			},
		} {
			first, second := random(), random()
			require.NotEqual(t, first, second)
			fmt.Fprint(conn, first, second)
		}
	}))
}

func TestSecondResultIsThatOfLinux(t *testing.T) {
	second := func() [2]uintptr {
		_, succeeded, _ := syscall.Syscall(syscall.SYS_GETPID, 11, 22, 33)
		_, failed, _ := syscall.Syscall(syscall.SYS_CLOCK_GETTIME, 99, 22, 33)
		return [2]uintptr{succeeded, failed}
	}
	linux := second()
	passes(t, 1, alone(func() { require.Equal(t, linux, second()) }))
}

func TestEachIncarnationHasItsOwnEnvironment(t *testing.T) {
	clustertest.SetWorkerEnvironment(t, "FROM_SHELL=yes")
	clustertest.SetWorkerEnvironment(t, "HTTP_PROXY=http://proxy")
	t.Setenv("FROM_TEST", "yes")
	passes(t, 1, func(c *cluster) {
		for _, name := range []string{"a", "b"} {
			c.Node(name, does(func() {
				require.Equal(t, []string{"FROM_TEST=yes", "HOME=/data", "HOSTNAME=" + name, "PATH=/usr/local/bin:/usr/bin:/bin",
					"TZ=UTC", "USER=root"}, os.Environ())
				require.Equal(t, "yes", os.Getenv("FROM_SHELL"))
				require.Empty(t, os.Getenv("HTTP_PROXY"))
				require.Error(t, os.Setenv("A=B", ""))
				require.NoError(t, os.Setenv("NAME", name))
				require.NoError(t, os.Unsetenv("FROM_SHELL"))
				time.Sleep(time.Second)
				require.Equal(t, name, os.Getenv("NAME"))
				require.Empty(t, os.Getenv("FROM_SHELL"))
				os.Clearenv()
				require.Empty(t, os.Environ())
			}))
		}
		c.Faults = schedule(at(2*time.Second, sim.Crash{}), at(3*time.Second, sim.Recover{}))
	})
}

// crashEverySecond returns faults that crash the first node n times, and restart it.
func crashEverySecond(n int) []sim.Fault {
	var actions []sim.At
	for i := range time.Duration(n) {
		actions = append(actions, at((i+1)*time.Second, sim.Crash{}), at((i+1)*time.Second+time.Millisecond, sim.Recover{}))
	}
	return schedule(actions...)
}

var (
	buffers  sync.Pool
	never    = make(chan int)
	neverMu  sync.Mutex
	neverMet = sync.NewCond(&neverMu)
)

// holdMemory keeps 8 MB alive in every way in which a program's memory is known to the runtime.
func holdMemory(t *testing.T) {
	memory := new([8 << 20]byte)
	for i := 0; i < len(memory); i += 4096 {
		memory[i] = 1
	}
	var mu sync.Mutex
	var wg sync.WaitGroup
	mu.Lock()
	wg.Add(1)
	ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
	listener := must(net.Listen("tcp", ":80"))
	next, _ := iter.Pull(func(yield func(*byte) bool) { yield(&memory[0]) })
	next()
	buffers.Put(memory)
	time.AfterFunc(time.Hour, func() { memory[0]++ })
	keys := map[any]bool{}
	for i := range 20 {
		keys[&memory[i]] = true
	}
	for _, wait := range []func(){
		mu.Lock, mu.Lock, mu.Lock, wg.Wait,
		func() { time.Sleep(time.Hour) },
		func() { <-never },
		func() { listener.Accept() },
		func() {
			neverMu.Lock()
			neverMet.Wait()
		},
		func() {
			select {
			case <-never:
			case <-ctx.Done():
			case <-time.After(time.Hour):
			}
		},
	} {
		go func() {
			defer t.Error("a deferred call ran")
			wait()
			runtime.KeepAlive(keys)
		}()
	}
	time.AfterFunc(2*time.Hour, cancel)
}

var peakMemory = regexp.MustCompile(`VmHWM:\s*(\d+) kB`)

func TestMemoryFollowsWhatIsAlive(t *testing.T) {
	requireFlatUsage(t, func() { holdMemory(t) })
}

// requireFlatUsage compares the memory and CPU time of a server that crashes 30 and 300 times. The functions in more
// add other nodes.
func requireFlatUsage(t *testing.T, main func(), more ...func(*cluster)) {
	if clustertest.RaceEnabled {
		t.Skip("the race detector's own memory dominates")
	}
	// The short run takes some 30 ms, so other processes can distort one measurement. Real growth shows in all of them.
	const attempts = 3
	for attempt := 1; attempt <= attempts; attempt++ {
		kilobytes, seconds := measureUsage(t, attempt, main, more)
		if kilobytes[0] == 0 || kilobytes[1] == 0 { // a subtest did not run in this process
			continue
		}
		if kilobytes[1] < 1.5*kilobytes[0] && seconds[1] <= 12*seconds[0] {
			return
		}
		require.Less(t, attempt, attempts, "the usage grows too fast: %v kilobytes, %v CPU seconds", kilobytes, seconds)
	}
}

// measureUsage returns the peak memory and the CPU time with 30 and with 300 crashes.
func measureUsage(t *testing.T, attempt int, main func(), more []func(*cluster)) (kilobytes, seconds [2]float64) {
	for i, crashes := range []int{30, 300} {
		t.Run(fmt.Sprint(crashes, " crashes, attempt ", attempt), func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "usage")
			clustertest.SetWorkerEnvironment(t, "USAGE_FILE="+file)
			passes(t, 1, func(c *cluster) {
				c.SharedMemory = true
				starts := 0
				c.Node("server", does(func() {
					starts++
					main()
				}))
				for _, add := range more {
					add(c)
				}
				c.Faults = crashEverySecond(crashes)
				c.Duration = time.Duration(crashes+1) * time.Second
				c.Finally("usage", func() error {
					require.Equal(t, crashes+1, starts)
					return writeUsage(os.Getenv("USAGE_FILE"))
				})
			})
			must(fmt.Sscan(string(must(os.ReadFile(file))), &kilobytes[i], &seconds[i]))
			t.Logf("%.0f MB, %.2f CPU seconds", kilobytes[i]/1024, seconds[i])
		})
	}
	return kilobytes, seconds
}

// writeUsage writes the process's peak memory in kilobytes and its CPU seconds to a file. The peak of getrusage would
// include the parent's.
func writeUsage(file string) error {
	var u syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	cpu := time.Duration(u.Utime.Nano() + u.Stime.Nano())
	peak := peakMemory.FindSubmatch(must(os.ReadFile("/proc/self/status")))[1]
	return os.WriteFile(file, fmt.Appendf(nil, "%s %f", peak, cpu.Seconds()), 0o644)
}

func TestCrashedGoroutinesLeaveSharedQueues(t *testing.T) {
	passes(t, 4, func(c *cluster) {
		c.SharedMemory = true
		var mu sync.Mutex
		values := make(chan int)
		var received int
		c.Node("server", does(func() {
			time.Sleep(time.Millisecond)
			for range 3 {
				go func() {
					mu.Lock()
					defer mu.Unlock()
					received += <-values
				}()
				go func() { values <- <-values }()
			}
		}))
		c.Faults = crashEverySecond(3)
		c.Client("client", does(func() {
			mu.Lock()
			time.Sleep(5 * time.Second)
			mu.Unlock()
			for range 3 {
				values <- 1
			}
			time.Sleep(time.Second)
			mu.Lock()
			require.Equal(t, 3, received)
		}))
	})
}
