package kernel

import "unsafe"

// Patched is the patched runtime, or nil if the program was built without it.
var Patched Runtime

// Runtime is the host's control over the patched Go runtime. A node is one incarnation, numbered from 1, and g is a
// goroutine that the runtime holds for the host. Only the host may call these methods, except where noted.
type Runtime interface {
	// Start makes the caller the host, and seeds the random numbers of all goroutines outside the nodes.
	Start(seed uint64)
	// Stop makes the host an ordinary goroutine again.
	Stop()
	// NeutralLogs sets whether logging leaves the schedule and the order of maps alone, before any node exists.
	NeutralLogs(on bool)
	// AsVersion2 sets Config.AsVersion2, before any node exists.
	AsVersion2(on bool)
	// SetTime sets the host's clock, in nanoseconds since the start of the run.
	SetTime(now int64)

	// NewNode creates a node whose first goroutine runs main. If main is nil, it is the main goroutine of the process,
	// which waits for this before it initializes the program's packages.
	// The node's goroutines yield at one in switchEvery switch points
	// on average, or very rarely if switchEvery is 0. Unless the host stalls them, they yield only if another is ready.
	NewNode(seed uint64, switchEvery int, stalls bool, main func()) (node int)
	// SetEnvironment sets a node's environment variables, as "key=value". Only a lookup by name finds the unlisted ones.
	SetEnvironment(node int, listed, unlisted []string)
	// Kill destroys a node's goroutines and timers, without running deferred calls. Ready and Answer then ignore them.
	Kill(node int)
	// Reseed replaces the seed of a node's random numbers.
	Reseed(node int, seed uint64)
	// Enter makes a node the current one and sets its clocks. It returns the node's Unix time.
	Enter(node int, mono, wall int64) (unixNano int64)
	// Clocks returns a node's monotonic and Unix time as its program sees them, in nanoseconds.
	Clocks(node int) (mono, unixNano int64)
	// Lead returns how far the readings of a node's clocks have taken them beyond the time of the event, in nanoseconds.
	Lead(node int) int64
	// RunTimers fires a node's expired timers, and returns the monotonic time of the next one.
	RunTimers(node int) (next int64, ok bool)

	// Runnable returns the number of goroutines in a node's queue, Take removes the i-th, and Ready adds one.
	Runnable(node int) int
	Take(node, i int) (g uintptr)
	Ready(g uintptr)
	// Resume runs a goroutine until it hands back control. The trap is empty if it blocked or exited.
	Resume(g uintptr) (stopped uintptr, trap string)
	// ServeInline sets a function that a goroutine may call itself, in place of a trap. If the function reports true, it has
	// answered, and the goroutine continues. It may call the host's methods, except those that need a held goroutine.
	ServeInline(serve func(g uintptr, trap string) bool)
	// Finishing sets whether a goroutine yields as soon as it holds no lock.
	Finishing(on bool)
	// BeforeLockWait sets a function that the host calls before it waits for a sync.Mutex or sync.RWMutex.
	BeforeLockWait(f func())
	// Crossed reports whether a goroutine of a node other than the current one has become ready since the last call.
	Crossed() bool

	// Direct starts a directed run, before any node exists. Each goroutine then has random streams of its own, which the
	// first three arguments vary. Each switch point takes pointTime nanoseconds, and traps only as PauseAfter asks.
	Direct(programStream, selectStream, mapStream uint64, biasedSelect bool, pointTime int64)
	// PauseAfter makes the node's next goroutine trap with "pause" after some switch points. With ifReady, it also does
	// at any point at which the node's queue is not empty.
	PauseAfter(node int, points uint64, ifReady bool)
	// TimerDue reports whether RunTimers may have a timer to fire.
	TimerDue(node int) bool
	// Task returns a goroutine's key, which does not depend on the schedule, the switch points that it has reached, and
	// its label. It is valid for a goroutine that has just exited.
	Task(g uintptr) (key, points uint64, label int, exited bool)
	Label(g uintptr, label int)
	// Callers is runtime.Callers for a held goroutine. It also returns the address of the go statement that started it.
	Callers(g uintptr, pcs []uintptr) (n int, creator uintptr)
	// Waits says what a held goroutine waits for, as stack traces do, and whether a timer can end the wait.
	Waits(g uintptr) (reason string, forTimer bool)

	// WatchLocks starts to record the use of sync.Mutex and sync.RWMutex, for LastLock, HeldLocks and AwaitedLock.
	WatchLocks()
	// LastLock returns the address of the lock in a held goroutine's latest call of Lock or RLock.
	LastLock(g uintptr) uintptr
	// HeldLocks visits each holder of each lock. point is the switch point at which the task took the lock, or 0.
	HeldLocks(visit func(address uintptr, task, point uint64, shared bool))

	// Goroutines returns the goroutines of all nodes.
	Goroutines() (g []uintptr)
	// Blocked returns a held goroutine's node, and reports whether the goroutine waits for a channel or for a primitive of
	// package sync. If so, since is the time of SetTime at which the wait began.
	Blocked(g uintptr) (node int, since int64, ok bool)
	// AwaitedLock returns the address of the sync.Mutex or sync.RWMutex for which a blocked goroutine waits, or 0.
	AwaitedLock(g uintptr) uintptr
	// AwaitedChannels returns the addresses of the channels for which a blocked goroutine waits.
	AwaitedChannels(g uintptr) []uintptr
	// Unwakeable returns those of some blocked goroutines that wait only for objects that no package variable, timer or other
	// goroutine can reach, except through the returned ones. A candidate that waits for a lock is always returned.
	// It runs the garbage collector.
	Unwakeable(candidates []uintptr) []uintptr

	// WatchSites makes the first visit to each switch point in a node's program trap with "site" and its return address.
	// The answer is the number of further visits until the next trap there.
	WatchSites(node int)

	// BecomeChild says that the process serves a parent from now on, and that its host may block the only thread.
	BecomeChild()
	// Printed returns what a child's node has written with print and println since the last call. It reuses the memory.
	Printed() []byte

	// Args and Value return the arguments of a goroutine's trap, and Answer sets its result.
	Args(g uintptr) [7]uintptr
	Value(g uintptr) any
	Answer(g, result, errno uintptr)
	// Copy copies memory, unseen by the race detector.
	Copy(to, from unsafe.Pointer, size uintptr)
	// Describe returns a goroutine's ID and the number of locks that it holds.
	Describe(g uintptr) (id uint64, locks int)
	// Synchronize tells the race detector that everything a node has done happened before the host's next step.
	Synchronize(node int)

	// Foreign returns the ID of a goroutine that has communicated with one outside the simulation, or 0.
	Foreign() uint64
	// Running returns the ID of the goroutine that was resumed last. Any goroutine may call it.
	Running() uint64
	// HostBlocked reports whether the host waits for a channel, a lock or a timer. Any goroutine may call it.
	HostBlocked() bool
	// Current returns the caller's node, or 0. Any goroutine may call it.
	Current() int
	// Call traps with a value and returns the host's answer. Only a node's goroutine may call it.
	Call(value any) uintptr
}

// pointer converts an address in the memory of a held goroutine. The goroutine's trap keeps that memory alive and in
// place.
func pointer(addr uintptr) unsafe.Pointer { return *(*unsafe.Pointer)(unsafe.Pointer(&addr)) }

// load reads a value from a program's memory.
func load[T any](addr uintptr) T {
	v := new(T)
	Patched.Copy(unsafe.Pointer(v), pointer(addr), unsafe.Sizeof(*v))
	return *v
}

// store writes a value, which must not contain pointers, to a program's memory.
func store[T any](addr uintptr, v T) {
	Patched.Copy(pointer(addr), unsafe.Pointer(&v), unsafe.Sizeof(v))
}

// loadBytes reads n bytes from a program's memory.
func loadBytes(addr, n uintptr) []byte { return loadInto(make([]byte, n), addr) }

// loadInto fills b from a program's memory, and returns b.
func loadInto(b []byte, addr uintptr) []byte {
	Patched.Copy(unsafe.Pointer(unsafe.SliceData(b)), pointer(addr), uintptr(len(b)))
	return b
}

// storeBytes writes as much of b as fits in a program's buffer, and returns how much that was.
func storeBytes(addr, size uintptr, b []byte) int {
	n := min(int(size), len(b))
	Patched.Copy(pointer(addr), unsafe.Pointer(unsafe.SliceData(b)), uintptr(n))
	return n
}

// loadString reads a NUL-terminated string from a program's memory.
func loadString(addr uintptr) string {
	n := uintptr(0)
	for addr != 0 && load[byte](addr+n) != 0 {
		n++
	}
	return string(loadBytes(addr, n))
}
