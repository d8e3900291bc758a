package patch

import (
	"fmt"
	"maps"
	"slices"
)

// This file, handlers.go and the folder std are the whole patch. README.md explains how to port it to a new Go release.

// Versions lists the Go releases that the patch supports.
var Versions = []string{"go1.26", "go1.27"}

// Patch is a set of changes to the standard library.
type Patch struct {
	name  string
	edits []edit
	added map[string]string // maps each new file to its source in the folder std
}

// sharedFiles lists the new files of all patches.
var sharedFiles = map[string]string{
	"runtime/sim_bubble.go":   "runtime_bubble.go.txt",
	"runtime/sim_directed.go": "runtime_directed.go.txt",
	"runtime/sim_fast.go":     "runtime_fast.go.txt",
	"runtime/sim_locks.go":    "runtime_locks.go.txt",
	"runtime/sim_log.go":      "runtime_log.go.txt",
	"runtime/sim_probe.go":    "runtime_probe.go.txt",
	"runtime/sim_sched.go":    "runtime_sched.go.txt",
	"runtime/sim_sites.go":    "runtime_sites.go.txt",
	"runtime/sim_switch.go":   "runtime_switch.go.txt",
	"runtime/sim_time.go":     "runtime_time.go.txt",
	"runtime/sim_rand.go":     "runtime_rand.go.txt",
	"runtime/sim_env.go":      "runtime_env.go.txt",
	"sync/sim.go":             "pool.go.txt",
}

// The patches for a test of package clustertest, for a test or program that is simulated as a whole process, and for a
// Maelstrom node in lockstep.
var (
	sharedPatch = Patch{edits: sharedEdits, added: sharedFiles}
	kernelPatch = sharedPatch.with("kernel", clusterEdits, map[string]string{
		"internal/poll/sim.go":    "poll.go.txt",
		"log/sim.go":              "log.go.txt",
		"net/sim.go":              "net.go.txt",
		"runtime/sim_child.go":    "runtime_child.go.txt",
		"runtime/sim_deadlock.go": "runtime_deadlock.go.txt",
		"runtime/sim_guest.go":    "runtime_guest.go.txt",
		"runtime/sim_kill.go":     "runtime_kill.go.txt",
		"runtime/sim_linkname.go": "runtime_linkname.go.txt",
		"syscall/sim.go":          "syscall.go.txt",
	})
	Cluster = kernelPatch.with("cluster", neighborEdits, nil)
	Process = kernelPatch.with("process", slices.Concat(processEdits, testingEdits, variationEdits, programEdits), map[string]string{
		"runtime/sim_process.go": "runtime_process.go.txt",
	})
	Lockstep = sharedPatch.with("lockstep", lockstepEdits, map[string]string{"runtime/sim_lockstep.go": "runtime_lockstep.go.txt"})
)

// with returns the patch with more edits and files.
func (p Patch) with(name string, edits []edit, files map[string]string) Patch {
	p = Patch{name: name, edits: slices.Concat(p.edits, edits), added: maps.Clone(p.added)}
	maps.Copy(p.added, files)
	return p
}

const (
	inNode         = "simNodeOf(getg()) != nil"
	logs           = "runtime.SimLogging(1); defer runtime.SimLogging(-1)"
	ignoresSignals = "if runtime.SimNode() != 0 { runtime.SimAwaitSignal(c); return }"
	simSyscall     = `if runtime.SimNode() != 0 { r1, r2, errno := runtime.SimSyscall(trap, a1, a2, a3, %s); return r1, r2, Errno(errno) }`
)

// sharedEdits lists the changes to existing files that all patches make. No edit moves a line, so stack traces match the installed source.
var sharedEdits = []edit{
	// The host schedules the goroutines of nodes.
	field("runtime/runtime2.go", "g", "sim simG"),
	field("runtime/synctest.go", "synctestBubble", "node *simNode"),
	first("runtime/proc.go", "gopark", "if "+inNode+" && simBlocks(reason) { sim.unlockf, unlockf = unlockf, simPark }"),
	first("runtime/proc.go", "ready", "if simReady(gp) { return }"),
	replace("runtime/proc.go", "newproc", "false, waitReasonZero)", "$0; if simAdopt(newg) { return }"),
	replace("runtime/proc.go", "goexit0", "gdestroy(gp)", "if simNodeOf(gp) != nil { sim.stopped = gp; simRunNext(sim.host) }; $0"),
	first("runtime/proc.go", "schedule", "simSchedule()"),
	rewrite("runtime/synctest.go", `(?m)^func \(bubble \*synctestBubble\) (changegstatus|incActive|decActive)\(.*`, `$0 if bubble.isNode() { return };`).times(3),
	first("runtime/proc.go", "Gosched", "if "+inNode+` { simStop("yield", nil); return }`),
	first("runtime/proc.go", "LockOSThread", "if "+inNode+" { return }"),
	first("runtime/proc.go", "internal_sync_runtime_canSpin", "if "+inNode+" { return false }"),
	first("runtime/mgc.go", "GC", "if gp := getg(); simNodeOf(gp) != nil { b := gp.bubble; gp.bubble = nil; defer func() { gp.bubble = b }() }"),
	replace("runtime/sema.go", "poll_runtime_Semacquire", "waitReasonSemacquire", "waitReasonSyncMutexLock"),

	// Shortcuts; see runtime_fast.go.txt.
	first("runtime/proc.go", "casgstatus", "if simSetStatus(gp, oldval, newval) { return }"),
	rewrite("runtime/chan.go runtime/select.go", `\block\(&c\.lock`, "simLockChannel(&c.lock").times(4, 1),
	rewrite("runtime/chan.go runtime/select.go", `\bunlock\((&|\()`, "simUnlockChannel($1").times(12, 3),
	replace("runtime/proc.go", "gfput", "!= uintptr(startingStackSize)", "> max(simKeptStack, uintptr(startingStackSize))"),
	replace("runtime/proc.go", "gfget", "!= uintptr(startingStackSize)", "> max(simKeptStack, uintptr(startingStackSize))"),
	replace("runtime/mheap.go", "mheap.grow", `sysMap(unsafe.Pointer(v), nBase-v, &gcController.heapReleased, "heap")`,
		"$0; simAdviseHeap(unsafe.Pointer(v), nBase-v)"),

	// Nodes may share channels, wait groups and condition variables, which synctest would forbid.
	replace("runtime/chan.go", "makechan", "if b := getg().bubble; b != nil", "c.serial = simChannels.Add(1); $0 && !b.isNode()"),
	replace("runtime/synctest.go", "synctest_isInBubble", "getg().bubble != nil", "$0 && !getg().bubble.isNode()"),
	replace("runtime/sema.go", "", "s.g.bubble != nil", "$0 && !s.g.sim.held").times(2),
	replace("runtime/time.go", "", "c.bubble", "simChanBubble(c)").times(3),

	// A node may use package synctest.
	replace(synctest, "synctestRun", "if gp.bubble != nil {", "outer := gp.bubble; if outer != nil && !outer.isNode() {"),
	replace(synctest, "synctestRun", "gp.bubble = bubble", "bubble.node = simNodeOf(gp); $0"),
	replace(synctest, "synctestRun", "gp.bubble = nil", "gp.bubble = outer"),
	replace(synctest, "synctestRun", "pp := getg().m.p.ptr()", "if simAdopt(bubble.main) { return }; $0"),
	replace(synctest, "synctestRun", "gp.timer != nil && gp.timer.isFake", "outer == nil && $0"),
	replace(synctest, "synctestWait", "gp.bubble == nil", "$0 || gp.bubble.isNode()"),
	replace(synctest, "", "goready(wake, 0)", "simWake(wake)").times(2),
	replace("runtime/time.go", "timer.modify", "bubble := getg().bubble", "bubble := simTimerBubble(t)"),
	replace("runtime/time.go", "timer.maybeAdd", "bubble := getg().bubble", "bubble := simTimerBubble(t)"),
	replace("runtime/time.go", "timer.maybeRunChan", "getg().bubble.now", "simTimerBubble(t).now"),
	replace("runtime/traceback.go", "goroutineheader", "bubble := gp.bubble;", "bubble := simShownBubble(gp);").times(2),

	// Goroutines and timers have names, for a directed run.
	field("runtime/time.go", "timer", "sim simTimer"),
	replace("runtime/time.go", "newTimer", "t.isFake = true", "$0; simNewTimer(&t.timer)"),
	replace("runtime/time.go", "timeSleep", "t.isFake = true", "$0; t.sim.ofNode = gp.bubble.isNode()"),
	replace("runtime/time.go", "timer.unlockAndRun", "gp.bubble = bubble", "$0; gp.sim.task = t.sim.task.child()"),
	replace("runtime/proc.go", "newproc1", "newg.bubble = callergp.bubble", "$0; newg.sim.task = callergp.sim.task.child()"),
	replace("runtime/coro.go", "coroswitch_m", "setGNoWB(&mp.curg, gnext)", "gnext.sim.task = task; $0"),
	replace("runtime/coro.go", "coroswitch_m", "bubble := gp.bubble", "task := gp.sim.task; $0"),

	// A directed run has more switch points.
	replace("runtime/proc.go", "newproc", "\n\t})", "$0; SimPointAfter()"),
	replace("runtime/chan.go", "closechan", "goready(gp, 3)\n\t}", "$0; SimPointAfter()"),
	replace("runtime/chan.go", "chansend1", "sys.GetCallerPC())", "$0; SimPointAfter()"),
	replace("sync/waitgroup.go", "WaitGroup.Done", "wg.Add(-1)", "$0; runtime.SimPointAfter()"),
	first("runtime/time.go", "stopTimer", "SimPointBefore()"),
	first("runtime/time.go", "resetTimer", "SimPointBefore()"),
	rewrite("sync/map.go", `(?m)^func \(m \*Map\) [A-Z].* \{`, `$0 runtime.SimPointBefore();`).times(10),
	rewrite("sync/cond.go", `(?m)^func \(c \*Cond\) (Signal|Broadcast)\(\) \{`, `$0 runtime.SimPointBefore();`).times(2),

	// Channel, lock and atomic operations are switch points. Locks are built on package sync/atomic, whose functions
	// become wrappers. CompilerFlags keeps the compiler from replacing calls to them with instructions.
	first("runtime/chan.go", "chansend", "simSwitchPoint()"),
	first("runtime/chan.go", "chanrecv", "simSwitchPoint()"),
	first("runtime/chan.go", "closechan", "simSwitchPoint()"),
	first("runtime/select.go", "selectgo", "simSwitchPoint()"),
	rewrite("sync/atomic/doc.go sync/atomic/doc_64.go", `(?m)^func (\w+)(\((addr) [^,)]+(?:(, old)?(, \w+) [^,)]+)?\))(.*)`,
		`func raw$1$2$6; func $1$2$6 { simSwitchPoint(); return raw$1($3$4$5) }`).times(25, 14),
	rewrite("sync/atomic/doc.go sync/atomic/doc_64.go", `return (rawStore)`, `$1`).times(4, 2),
	declare("sync/atomic/doc.go", "//go:linkname simSwitchPoint runtime.simSwitchPoint\nfunc simSwitchPoint()"),
	rewrite("sync/atomic/asm.s", `TEXT ·`, `${0}raw`).times(36),
	rewrite("runtime/race_amd64.s runtime/race_arm64.s", `sync∕atomic·`, `${0}raw`).times(58, 58),
	rewrite("runtime/race.go runtime/atomic_pointer.go", `(?m)^//go:linkname \w+ sync/atomic\.`, `${0}raw`).times(33, 6),
	first("crypto/internal/constanttime/constant_time.go", "boolToUint8", "if b { return 1 } else if true { return 0 }"), // has no body without intrinsics
	replace("sync/mutex.go", "Mutex.Lock", "m.mu.Lock()", "runtime.SimLocked(1); $0"),
	replace("sync/mutex.go", "Mutex.TryLock", "return m.mu.TryLock()", "runtime.SimLocked(1); if m.mu.TryLock() { return true }; runtime.SimLocked(-1); runtime.SimPointBefore(); return false"),
	replace("sync/mutex.go", "Mutex.Unlock", "m.mu.Unlock()", "$0; runtime.SimLocked(-1); runtime.SimPointAfter()"),
	first("sync/rwmutex.go", "RWMutex.RLock", "runtime.SimLocked(1)"),
	replace("sync/rwmutex.go", "RWMutex.TryRLock", "return true", "runtime.SimLocked(1); $0"),
	last("sync/rwmutex.go", "RWMutex.RUnlock", "runtime.SimLocked(-1)"),

	// An operation inside the standard library is no switch point, but it takes a walk up the stack to find that out.
	// The caches of types, which an encoder reads for each value, use operations without that walk.
	declare("sync/map.go", "type SimMap = isync.HashTrieMap[any, any]"),
	rewrite("encoding/gob/type.go encoding/json/encode.go encoding/xml/typeinfo.go encoding/binary/binary.go reflect/type.go",
		`\bsync\.Map\b`, "sync.SimMap").times(3, 2, 1, 1, 5),
	declare("sync/atomic/type.go", "func (x *Uint32) SimLoad() uint32 { return rawLoadUint32(&x.v) }"),
	replace("internal/sync/hashtriemap.go", "", "inited.Load() == 0", "inited.SimLoad() == 0"),
	replace("encoding/gob/type.go", "", "typeInfoMap atomic.Value", "typeInfoMap simValue"),
	declare("encoding/gob/type.go", "type simValue struct{ p atomic.Pointer[any] }\n"+
		"func (s *simValue) Store(v any) { s.p.Store(&v) }\n"+
		"func (s *simValue) Load() any { if v := s.p.Load(); v != nil { return *v }; return nil }"),

	// Each node has its own clocks.
	first("runtime/time.go", "time_runtimeNow", "simReadClock(); if wall, mono, ok := simNow(); ok { return wall / 1e9, int32(wall % 1e9), mono }"),
	replace("runtime/time.go", "time_runtimeIsBubbled", "getg().bubble != nil", "$0 || getg() == sim.host"),
	replace("time/time.go", "", "startNano int64 = runtimeNano() - 1", "startNano int64"),
	first("runtime/sema.go", "internal_sync_nanotime", "if "+inNode+" { return getg().bubble.now }"),
	replace("runtime/time.go", "timers.cleanHead", "gp.preemptStop {", "gp.preemptStop && SimNode() == 0 {"),

	// The seed decides every random choice, and addresses decide nothing.
	first("runtime/rand.go", "rand", "if true { return simMapRand() }"),
	replace("runtime/select.go", "selectgo", "cheaprandn(uint32(norder + 1))", "simSelectDraw(norder+1, ncases)"),
	replace("runtime/time.go", "timer.maybeAdd", "cheaprand()", "uint32(simDraw(simForRuntime))"),
	first("runtime/rand.go", "legacy_fastrand", "if true { return uint32(simRand()) }"),
	first("runtime/rand.go", "legacy_fastrandn", "if true { return simRandn(n) }"),
	first("runtime/rand.go", "legacy_fastrand64", "if true { return simRand() }"),
	rewrite("math/rand/rand.go math/rand/v2/rand.go os/tempfile.go net/dnsclient.go", `runtime_rand runtime.rand`, `runtime_rand runtime.simRand`),
	rewrite("hash/maphash/maphash_runtime.go", `runtime_rand runtime.rand`, `runtime_rand runtime.simRand`).on("go1.26"),
	rewrite("hash/maphash/maphash.go", `runtime_rand runtime.rand`, `runtime_rand runtime.simRand`).on("go1.27"),
	first("runtime/alg.go", "alginit", "if true { hashkey = [...]uintptr{0x2d358dccaa6c78a5, 0x8bb84b93962eacc9, 0x4b33a62ed433d4a3, 0x4d5a2da51de1aa47}; return }").on("go1.26"),
	first("internal/runtime/maps/runtime_alg.go", "AlgInit", "if true { hashkey = [...]uintptr{0x2d358dccaa6c78a5, 0x8bb84b93962eacc9, 0x4b33a62ed433d4a3, 0x4d5a2da51de1aa47}; return }").on("go1.27"),
	replace("runtime/alg.go", "typehash", "if t.TFlag&abi.TFlagRegularMemory != 0", "if h, ok := simHashPointer(t, p, h); ok { return h }; $0 && !t.Pointers()"),
	rewrite("internal/runtime/maps/map.go internal/runtime/maps/table.go", `typ\.Hasher\(`, `simHash(typ, `).times(5, 4),
	rewrite("internal/runtime/maps/runtime.go", `typ\.Hasher\(`, `simHash(typ, `).on("go1.26").times(3),
	rewrite("internal/runtime/maps/runtime.go", `typ\.Hasher\(`, `simHash(typ, `).on("go1.27").times(2),
	rewrite("internal/runtime/maps/runtime_fast64.go", `typ\.Hasher\(`, `simHash(typ, `).on("go1.26").times(4),
	rewrite("internal/runtime/maps/runtime_fast64.go", `memHash64Fallback\(.*, m\.seed\)`, `simHash(typ, abi.NoEscape(unsafe.Pointer(&key)), m.seed)`).on("go1.27").times(3),
	declare("internal/runtime/maps/runtime.go", "//go:linkname simHash\nfunc simHash(typ *abi.MapType, key unsafe.Pointer, seed uintptr) uintptr"),
	replace("internal/runtime/maps/table.go", "Iter.Init", "rand()", "simIterationDraw()").times(2),
	declare("internal/runtime/maps/runtime.go", "//go:linkname simIterationDraw\nfunc simIterationDraw() uint64"),
	replace("fmt/print.go", "pp.fmtPointer", "uintptr(value.UnsafePointer())", "runtime.SimAddress(value.UnsafePointer())"),
	field("runtime/chan.go", "hchan", "serial uintptr"),
	first("runtime/select.go", "hchan.sortkey", "if true { return c.serial }"),
	field("sync/pool.go", "Pool", "sim *simShelf"),
	first("sync/pool.go", "Pool.Put", "if runtime.SimNode() != 0 { p.simPut(x); return }"),
	first("sync/pool.go", "Pool.Get", "if runtime.SimNode() != 0 { return p.simGet() }"),
	first("runtime/debug.go", "GOMAXPROCS", "if "+inNode+" { return 4 }"),
	first("runtime/debug.go", "NumCPU", "if "+inNode+" { return 4 }"),
	first("os/signal/signal.go", "Notify", ignoresSignals),

	// The garbage collector runs at unpredictable times, so a program must not see it: finalizers and cleanups never run,
	// and weak pointers are strong.
	first("runtime/mfinal.go", "SetFinalizer", "if true { return }"),
	first("runtime/mcleanup.go", "AddCleanup", "if true { return Cleanup{} }"),
	first("runtime/mheap.go", "internal_weak_runtime_registerWeakPointer", "if true { return p }"),
	first("runtime/mheap.go", "internal_weak_runtime_makeStrongFromWeak", "if true { return u }"),
}

// clusterEdits lists the changes that let one process hold many nodes, on a simulated kernel.
var clusterEdits = []edit{
	// Random bytes are simulated.
	first("runtime/vgetrandom_linux.go", "vgetrandom", "if true { return simRead(p), true }"),

	// The runtime's own clocks and random numbers give up their symbols; see runtime_linkname.go.txt.
	rewrite("runtime/time_nofake.go runtime/timeasm.go runtime/timestub.go runtime/rand.go runtime/badlinkname.go",
		`(?m)^//(go:linkname (nanotime|cputicks|time_now time\.now|cheaprand|cheaprand64|cheaprandn))$`, `// $1`).times(1, 1, 1, 3, 1),
	rewrite("runtime/sys_linux_amd64.s runtime/sys_linux_arm64.s", `·nanotime1\(`, `·realNanotime1(`),
	replace("runtime/asm_amd64.s", "", "·cputicks(", "·realCputicks("),
	replace("runtime/time_linux_amd64.s", "", "time·now<", "runtime·realNow<"),
	rewrite("runtime/sys_linux_arm64.s runtime/timestub.go runtime/timestub2.go", `walltime\(`, `realWalltime(`).times(2, 1, 1),

	// Each incarnation has its own environment.
	first(environment, "Getenv", "if runtime.SimNode() != 0 { return runtime.SimGetenv(key) }"),
	replace(environment, "Setenv", "envLock.Lock()", "if runtime.SimNode() != 0 { runtime.SimSetenv(key, value); return nil }; $0"),
	first(environment, "Unsetenv", "if runtime.SimNode() != 0 { runtime.SimUnsetenv(key); return nil }"),
	first(environment, "Clearenv", "if runtime.SimNode() != 0 { runtime.SimClearenv(); return }"),
	first(environment, "Environ", "if runtime.SimNode() != 0 { return runtime.SimEnviron() }"),

	// A system call is a switch point. A connection's own lock would keep other goroutines out, so there is one before that too.
	first("internal/poll/fd_mutex.go", "FD.writeLock", "runtime.SimSwitchPoint()"),
	first("internal/poll/fd_mutex.go", "FD.readLock", "runtime.SimSwitchPoint()"),
	first("crypto/tls/conn.go", "Conn.Write", "runtime.SimSwitchPoint()"),
	first("crypto/tls/conn.go", "Conn.Read", "runtime.SimSwitchPoint()"),

	// Nodes share os.Stdout and os.Stderr, so their locks count like a sync.Mutex; see kernel/delay.go.
	first("internal/poll/fd_unix.go", "FD.Write",
		"if runtime.SimNode() != 0 && fd.simIsOutput() { runtime.SimLocked(1); defer runtime.SimLocked(-1) }"),

	// Logging does not change a run; see runtime_log.go.txt.
	first("internal/poll/fd_unix.go", "FD.Write", "if runtime.SimNode() != 0 && fd.simIsOutput() { "+logs+" }"),
	rewrite("fmt/print.go", `(?m)^func Fprint(f|ln)?\(.*`, "$0 if simIsOutput(w) { "+logs+" };").times(3),
	declare("fmt/print.go", "//go:norace\nfunc simIsOutput(w io.Writer) bool { return w == os.Stdout || w == os.Stderr }"),
	first("log/log.go", "Logger.output", logs),
	first("log/slog/logger.go", "Logger.log", logs),
	first("log/slog/logger.go", "Logger.logAttrs", logs),

	// The host learns of a handler's panic from the line that net/http logs, so no logger may swallow that line.
	first("log/log.go", "Logger.Printf", "l = l.simShowing(format)"),
	first("log/log.go", "Printf", "std := std.simShowing(format)"),

	// A handler that has sent a server error, and then panics with an error of its own, only means to drop the connection.
	replace("net/http/server.go", "conn.serve", "err != ErrAbortHandler", "$0 && !simOnlyAborts(inFlightResponse, err)"),
	declare("net/http/server.go", `func simOnlyAborts(w *response, value any) bool {
		_, isError := value.(error)
		_, isBug := value.(runtime.Error)
		return isError && !isBug && w != nil && w.status >= StatusInternalServerError && w.cw.wroteHeader
	}`),

	// To find a deadlock and to draw it, the host must know who holds each lock.
	replace("sync/mutex.go", "Mutex.Lock", "m.mu.Lock()", "runtime.SimAwaitLock(m); $0; runtime.SimHoldLock(m, false)"),
	replace("sync/mutex.go", "Mutex.TryLock", "return true", "runtime.SimHoldLock(m, false); $0"),
	replace("sync/mutex.go", "Mutex.Unlock", "m.mu.Unlock()", "$0; runtime.SimReleaseLock(m, false)"),
	first("sync/rwmutex.go", "RWMutex.RLock", "runtime.SimAwaitLock(rw)"),
	last("sync/rwmutex.go", "RWMutex.RLock", "runtime.SimHoldLock(rw, true)"),
	replace("sync/rwmutex.go", "RWMutex.TryRLock", "return true", "runtime.SimHoldLock(rw, true); $0"),
	first("sync/rwmutex.go", "RWMutex.RUnlock", "runtime.SimReleaseLock(rw, true)"),

	// A check on the host may need a lock that a delayed goroutine holds.
	first("runtime/sema.go", "semacquire1", "if getg() == sim.host && reason.isMutexWait() { sim.beforeLockWait() }"),

	// System calls and the network poller go to the simulated kernel.
	first("syscall/syscall_linux.go", "Syscall", fmt.Sprintf(simSyscall, "0, 0, 0")),
	first("syscall/syscall_linux.go", "Syscall6", fmt.Sprintf(simSyscall, "a4, a5, a6")),
	first("syscall/syscall_linux.go", "RawSyscall6", fmt.Sprintf(simSyscall, "a4, a5, a6")),
	first("syscall/syscall_linux.go", "AllThreadsSyscall", fmt.Sprintf(simSyscall, "0, 0, 0")),
	first("syscall/syscall_linux.go", "AllThreadsSyscall6", fmt.Sprintf(simSyscall, "a4, a5, a6")),
	rewrite("syscall/syscall_linux.go syscall/syscall_linux_amd64.go syscall/asm_linux_amd64.s syscall/asm_linux_arm64.s",
		`(func |·)(rawSyscallNoError|gettimeofday)\(`, `${1}unused_$2(`).times(1, 1, 4, 2),
	replace("syscall/syscall_linux_amd64.go", "", "//go:linkname gettimeofday", "//").on("go1.27"),
	// Packages os and net would call fcntl through the runtime, which makes real system calls.
	replace("internal/syscall/unix/fcntl_unix.go", "Fcntl", "val, errno := fcntl(int32(fd), int32(cmd), int32(arg))",
		"r, _, errno := syscall.Syscall(syscall.SYS_FCNTL, uintptr(fd), uintptr(cmd), uintptr(arg)); val := int32(r)"),
	first(poller, "pollDesc.init", `if runtime.SimNode() != 0 { ctx := simContext | uintptr(fd.Sysfd); if simPoll("poll open", ctx, 0, 0) != 0 { return syscall.EPERM }; pd.runtimeCtx = ctx; return nil }`),
	first(poller, "pollDesc.close", "if pd.runtimeCtx >= simContext { pd.runtimeCtx = 0 }"),
	first(poller, "pollDesc.evict", `if pd.runtimeCtx >= simContext { simPoll("poll evict", pd.runtimeCtx, 0, 0); return }`),
	first(poller, "pollDesc.prepare", `if pd.runtimeCtx >= simContext { return convertErr(simPoll("poll reset", pd.runtimeCtx, mode, 0), isFile) }`),
	first(poller, "pollDesc.wait", `if pd.runtimeCtx >= simContext { return convertErr(simPoll("poll wait", pd.runtimeCtx, mode, 0), isFile) }`),
	replace(poller, "setDeadlineImpl", "runtime_pollSetDeadline(", `if fd.pd.runtimeCtx >= simContext { simPoll("poll deadline", fd.pd.runtimeCtx, mode, d); return nil }; $0`),

	// Nodes do not share a lookup in flight, which would never end if its node crashed.
	replace("net/lookup.go", "Resolver.lookupIPAddr", "lookupKey := ", `$0 string(rune(runtime.SimNode())) + `),

	// A failpoint may fail a lookup.
	replace("net/lookup.go", "Resolver.LookupHost", "return r.lookupHost(", `if err := simResolve(ctx, host); err != nil { return nil, err }; $0`),
	replace("net/lookup.go", "Resolver.lookupIPAddr", "resolverFunc := ",
		`if err := simResolve(ctx, host); err != nil { if trace != nil && trace.DNSDone != nil { trace.DNSDone(nil, false, err) }; return nil, err }; $0`),

	// The whole process may be a node.
	replace("runtime/proc.go", "main", "last := lastmoduledatap", "simJoin(); $0"),
	replace("runtime/proc.go", "main", "unlockOSThread()", "if SimNode() == 0 { $0 }").times(2),
	replace("runtime/proc.go", "os_beforeExit", "exitCode == 0 && raceenabled", "$0 && SimNode() == 0"),
	replace("runtime/traceback.go", "tracebacksomeothers", "!showf(gp)", "$0 || simHides(me, gp)"),
	first("runtime/debug.go", "NumGoroutine", "if "+inNode+" { return simCountGoroutines() }"),
	rewrite("runtime/panic.go", `(?m)^func (sync|internal_sync|maps)_fatal\(s string\) \{`, `$0 simFatal(s);`).times(3),

	// The node's host may be in another process.
	replace("runtime/proc.go", "sysmon", "usleep(delay)", "usleep(max(delay, simMonitorSleep)); simParkMonitor()"),
	first("runtime/print.go", "gwrite", "if simPrint(b) { return }"),

	// There is no name server, unless the program brings its own.
	first("net/dnsclient_unix.go", "Resolver.tryOneName",
		`if (r == nil || r.Dial == nil) && runtime.SimLookUp(name) { return dnsmessage.Parser{}, "", newDNSError(errNoSuchHost, name, "") }`),

	// A node's panic or exit ends the node and not the test process.
	replace("runtime/panic.go", "gopanic", "preprintpanics(&p)", "$0; if "+inNode+` { simStop("panic", p.arg) }`),
	first("runtime/runtime.go", "syscall_Exit", "if "+inNode+` { SimTrap("exit", 0, uintptr(code), 0, 0, 0, 0, 0) }`),
	replace("runtime/proc.go", "main", "exit(0)", "if "+inNode+` { SimTrap("exit", 0, 0, 0, 0, 0, 0, 0) }; $0`),

	// These cannot be simulated.
	first("runtime/cgocall.go", "cgocall", "if "+inNode+` { SimUnsupported("cgo") }`),
	first("os/exec/exec.go", "Cmd.Start", `if runtime.SimNode() != 0 { runtime.SimUnsupported("os/exec") }`),
	first("syscall/exec_unix.go", "forkExec", `if runtime.SimNode() != 0 { runtime.SimUnsupported("os/exec") }`),
}

// lockstepEdits lists the changes that make a whole process one node, whose host speaks the protocol of docs/reference/maelstrom.md.
var lockstepEdits = []edit{
	// The main goroutine joins the node before any package is initialized.
	replace("runtime/proc.go", "main", "unlockOSThread()", "").times(2),
	replace("runtime/proc.go", "main", "gcenable()", "$0; unlockOSThread(); simLockstep()"),

	// Only the node runs in its process. The monitor thread would wake at every step.
	replace("runtime/proc.go", "", `haveSysmon = GOARCH != "wasm"`, "haveSysmon = false"),

	// Standard input and output belong to the host. Output is flushed however the process ends.
	first("syscall/syscall_unix.go", "Read", "if fd == 0 { return runtime.SimInput(p), nil }"),
	first("syscall/syscall_unix.go", "Write", "if fd == 1 { return runtime.SimOutput(p), nil }"),
	replace("runtime/proc.go", "main", "exit(0)", "simFlush(); $0"),
	first("runtime/runtime.go", "syscall_Exit", "simFlush()"),
	first("runtime/panic.go", "startpanic_m", "simFlush()"),

	// A loop that polls the clock lets time pass.
	first("runtime/time.go", "time_runtimeNow", "simClockRead()"),

	// The seed decides random bytes and the process ID.
	first("crypto/internal/sysrand/rand.go", "Read", "if true { runtime.SimRandom(b); return }"),
	first("os/exec.go", "Getpid", "if true { return runtime.SimPid() }"),

	// That ID may belong to another process, which must not get the node's signals.
	first("os/exec.go", "FindProcess", "if pid == runtime.SimPid() { pid = syscall.Getpid() }"),
	first("syscall/zsyscall_linux_amd64.go syscall/zsyscall_linux_arm64.go syscall/syscall_darwin.go", "Kill",
		"if own := runtime.SimPid(); pid == own || pid == -own { pid = pid / own * Getpid() }"),

	// Files block instead of using the poller, and there are no sockets.
	first(poller, "pollDesc.init", "if true { return syscall.EPERM }"),
	first("net/sock_posix.go", "socket", `if true { return nil, &AddrError{Err: "a node that runs in lockstep cannot use sockets"} }`),
}

// neighborEdits lists the changes that only a process with several nodes needs.
var neighborEdits = []edit{
	declare("log/log.go", "const simHasCluster = true"),

	// Nodes that share an http.Transport, such as the default one, do not share its connections.
	field("net/http/transport.go", "connectMethodKey", "node int"),
	replace("net/http/transport.go", "connectMethod.key", "return connectMethodKey{", "$0 node: runtime.SimNode(),"),
}

// processEdits lists the changes for a node that has its process to itself. They apply after clusterEdits.
var processEdits = []edit{
	declare("log/log.go", "const simHasCluster = false"),

	first("runtime/debug.go", "GOMAXPROCS", "if "+inNode+" { return simSetProcessors(n) }"),

	// The seed chooses the time zone, unless the user or the test sets TZ.
	replace("time/zoneinfo_unix.go", "initLocal", "case !ok:",
		`$0 if zone, ok := runtime.SimZone().(*Location); ok { localLoc = *zone; localLoc.name = "Local"; return };`),

	// A test may change GODEBUG.
	replace(environment, "Setenv", "runtime.SimSetenv(key, value);", `$0 if key == "GODEBUG" { runtimeSetenv(key, value) };`),
	replace(environment, "Unsetenv", "runtime.SimUnsetenv(key);", `$0 if key == "GODEBUG" { runtimeUnsetenv(key) };`),

	// The program gets the signals that it sends to itself, and no real ones.
	replace("os/signal/signal.go", "Notify", ignoresSignals+";", ""),
	replace("os/signal/signal.go", "Notify", "go watchSignalLoop()", "runtime.SimOnSignal(simProcess)"),
	declare("os/signal/signal_unix.go", "func simProcess() { runtime.SimPassSignal(func(n uint32) { process(syscall.Signal(n)) }) }"),
	rewrite("runtime/signal_unix.go", `(?m)^func (sigenable|sigdisable|sigignore)\(.*`, `$0 if true { return };`).times(3),
	first("runtime/sigqueue.go", "sigInitIgnored", "if true { return }"),
	first("runtime/sigqueue.go", "signalWaitUntilIdle", "if true { simAwaitSignals(); return }"),

	// Statistics and profiles leave out the host.
	first("runtime/malloc.go", "preMallocgcDebug", "simCountAllocation(size)"),
	replace("runtime/mstats.go", "ReadMemStats", "startTheWorld(stw)", "if "+inNode+" { simOwnAllocations(m) }; $0"),
	replace("runtime/mprof.go", "goroutineProfileWithLabels", "WithLabelsConcurrent(", "WithLabelsSync("),
	replace("runtime/mprof.go", "goroutineProfileWithLabelsSync", "if gp1 == gp", "$0 || simHides(gp, gp1)"),

	// These would wait for real signals and threads.
	first("runtime/cpuprof.go", "SetCPUProfileRate", "if hz > 0 && "+inNode+` { SimUnsupported("CPU profiling") }`),
	first("runtime/trace.go", "StartTrace", "if "+inNode+` { SimUnsupported("execution tracing") }`),

	// A test that waits for the garbage collector cannot be simulated.
	first("runtime/mfinal.go", "SetFinalizer", `SimObserves("finalizers")`),
	first("runtime/mcleanup.go", "AddCleanup", `SimObserves("cleanups")`),
	first("weak/pointer.go", "Make", `runtime.SimObserves("weak pointers")`),
	first("runtime/mgc.go", "GC", "simCollects()"),
}

// testingEdits lists the changes that let package guest follow and select the tests of a test binary.
var testingEdits = []edit{
	replace("testing/match.go", "matcher.fullName", "return name, ok, partial", "return name, ok && (m.nested || guest.Selects(name)), partial"),
	first("testing/testing.go", "tRunner", "if m := t.tstate.match; m == nil || !m.nested { guest.Begin(t.name) }"),
	first("testing/fuzz.go", "fRunner", "guest.Begin(f.name)"),
	first("testing/run_example.go", "runExample", "guest.Begin(eg.Name); defer guest.End()"),

	// A job may order and repeat the top-level tests.
	first("testing/testing.go", "runTests", "count := count; rounds := guest.Rounds(); if rounds != nil { count = new(uint(len(rounds))) }"),
	replace("testing/testing.go", "runTests", "tstate.deadline = deadline",
		"$0; tests := tests; if rounds != nil { tests = guest.Arrange(tests, rounds[i], func(t InternalTest) string { return t.Name }) }"),

	// Only a test's own failure gets a frame, and not that of a subtest.
	replace("testing/testing.go", "common.Fail", "c.parent.Fail()", "c.parent.failQuietly()"),
	first("testing/testing.go", "common.Fail", `if c.chatty != nil && c.chatty.json { c.chatty.Updatef(c.name, guest.FailFrame+"%s\n", c.name) }; `+
		`c.failQuietly() }; func (c *common) failQuietly() {`),

	// TestMain can change neither the form of the frames nor where they go.
	first("testing/testing.go", "M.before", "chatty.Set(\"test2json\"); guest.Start()"),
	first("testing/testing.go", "newChattyPrinter", "if !guest.InTest() { w = guest.Stdout }"),
	replace("testing/run_example.go", "runExample", "fmt.Printf(", "fmt.Fprintf(guest.Stdout, "),
	replace("testing/example.go", "InternalExample.processRunResult", "fmt.Printf(", "fmt.Fprintf(guest.Stdout, ").times(3),

	// The frames need -test.v=test2json, but a test must not see os.Stderr change, which it does not under plain go test.
	replace("testing/testing.go", "M.Run", "\tos.Stderr = os.Stdout", ""),

	rewrite("testing/match.go testing/testing.go testing/fuzz.go testing/example.go testing/run_example.go",
		`(?m)^package testing$`, `$0; import "`+guestFolder+`/guest"`),

	// A test may run others with testing.RunTests, and expect them to fail. They count as its own code and output.
	field("testing/match.go", "matcher", "nested bool"),
	replace("testing/match.go", "newMatcher", "return &matcher{", "$0 nested: guest.InTest(),"),
	replace("testing/testing.go", "newChattyPrinter", "json: chatty.json", "$0 && !guest.InTest()"),
}

// variationEdits lists the ways in which a seed reaches a test, besides those that the folder std notes by itself: goroutines,
// timers, clocks, system calls, the time zone and the random streams. See runtime_probe.go.txt.
var variationEdits = []edit{
	first("runtime/time.go", "time_runtimeNano", "SimVaries()"),
	first("runtime/mstats.go", "ReadMemStats", "SimVaries()"),
	first("runtime/metrics.go", "readMetrics", "SimVaries()"),
	first("sync/map.go", "Map.Range", "runtime.SimVaries()"),
	first("testing/testing.go", "T.Deadline", "runtime.SimVaries()"),
	first("testing/testing.go", "T.Parallel", "if m := t.tstate.match; t.level > 1 || m == nil || m.nested { runtime.SimVaries() }"),
	first("testing/benchmark.go", "Benchmark", "runtime.SimVaries()"),

	// A test sees neither how package testing times it, nor the goroutine that waits for it.
	first("testing/testing.go", "M.startAlarm", unobserved),
	first("testing/testing_other.go", "highPrecisionTimeNow", unobserved),
	first("testing/testing_other.go", "highPrecisionTimeSince", unobserved),
	replace("testing/testing.go", "T.Run", "go tRunner(t, f)", "varied := runtime.SimVaried(); $0; runtime.SimSetVaried(varied)"),
}

const unobserved = "defer runtime.SimSetVaried(runtime.SimVaried())"

// programEdits link package guest into any main package. The go command overlays no file in the module cache, so the
// program itself cannot be given an import. With -cover, however, the go command makes it import runtime/coverage. Its
// counters are never read.
var programEdits = []edit{
	rewrite("runtime/coverage/coverage.go", `(?m)^package coverage$`, `$0; import _ "`+guestFolder+`/guest"`),
	first("runtime/coverage/coverage.go", "initHook", "if true { return }"),
}

const (
	synctest    = "runtime/synctest.go"
	poller      = "internal/poll/fd_poll_runtime.go"
	environment = "syscall/env_unix.go"
)
