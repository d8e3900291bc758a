package kernel

import (
	"runtime"
	"runtime/metrics"
)

// This file frees what crashed processes leave behind. None of it can change a run.

// dropResources clears the references of a process that has ended. A peer's connection keeps the process reachable, and
// would otherwise keep a whole file system too.
func (p *process) dropResources() {
	p.fds = nil
	p.cwd = nil
	p.syncs = nil
	p.network = network{}
	p.system = system{}
}

// restartsPerCollection is high enough that a run with an ordinary number of crashes pays for no extra collection.
const restartsPerCollection = 10

// collectAfterRestart runs the garbage collector after every few restarts, if the heap has grown by a quarter since the
// last collection.
//
// Workers let the heap grow to five times the live data, for speed. The garbage of many short incarnations would fill
// that room, so peak memory would follow the number of crashes.
func (m *Machine) collectAfterRestart() {
	m.restarts++
	if m.restarts%restartsPerCollection != 0 {
		return
	}
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(samples)
	live := samples[0].Value.Uint64()
	allocated := samples[1].Value.Uint64()
	if allocated > live+live/4 {
		runtime.GC()
	}
}
