//go:build amd64 || arm64

package kernel

import (
	"runtime"
	"sync"
	"syscall"
	"unsafe"
)

// This file keeps a parent and its children on one processor. None of it can change a run, so errors are ignored.
//
// Only one of the processes runs at a time. Linux would wake each on an idle processor, with cold caches, and that nearly
// doubles the cost of a run. So that several runs still spread over the machine, the parent regularly lets Linux move it,
// and its children follow.

// eventsPerPlacement takes some tens of milliseconds.
const eventsPerPlacement = 500

// cpuSet is a cpu_set_t.
type cpuSet [16]uint64

// allowedCPUs returns the processors that this process was given. It is first called before any thread is pinned.
var allowedCPUs = sync.OnceValue(func() (set cpuSet) {
	syscall.RawSyscall(syscall.SYS_SCHED_GETAFFINITY, 0, unsafe.Sizeof(set), uintptr(unsafe.Pointer(&set)))
	return set
})

// setAffinity restricts the calling thread.
func setAffinity(set cpuSet) {
	syscall.RawSyscall(syscall.SYS_SCHED_SETAFFINITY, 0, unsafe.Sizeof(set), uintptr(unsafe.Pointer(&set)))
}

// pinTo moves the calling thread to a processor.
func pinTo(cpu int) {
	var set cpuSet
	if cpu < 64*len(set) {
		set[cpu/64] = 1 << (cpu % 64)
		setAffinity(set)
	}
}

// placement is where a parent runs.
type placement struct {
	cpu    int
	events int
}

// next returns the processor for a child's next event.
func (p *placement) next() int {
	switch p.events % eventsPerPlacement {
	case 0:
		setAffinity(allowedCPUs()) // the reply wakes the parent wherever there is room
	case 1:
		var cpu uint32
		syscall.RawSyscall(sysGetcpu, uintptr(unsafe.Pointer(&cpu)), 0, 0)
		p.cpu = int(cpu)
		pinTo(p.cpu)
	}
	p.events++
	return p.cpu
}

// release lets the parent run on any processor until its next event. A new child inherits that.
func (p *placement) release() {
	setAffinity(allowedCPUs())
	p.events = 0
}

// borrowThread keeps the caller on its thread, and returns the function that frees the thread for other work. A worker of
// package clustertest needs neither, since it has one thread and no other work.
func (p *placement) borrowThread() (giveBack func()) {
	runtime.LockOSThread()
	return func() {
		p.release()
		runtime.UnlockOSThread()
	}
}
