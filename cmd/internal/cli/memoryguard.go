package cli

import (
	"fmt"
	"os"
	"time"
)

// guardEvery is short enough that the heap cannot grow by much between two checks.
const guardEvery = 10 * time.Millisecond

// GuardMemory ends the process with an error just before the runtime or the kernel would end it without advice. A
// RunMonitor sees a run only every 65,536 events, and not while its nodes are created, so it misses sudden growth.
func (c *Env) GuardMemory() {
	a := freeMemory()
	if a.bytes == 0 || a.source == chosenLimit { // a process may exceed GOMEMLIMIT
		return
	}
	for range time.Tick(guardEvery) {
		mapped := runtimeBytes("/memory/classes/total:bytes")
		used := mapped - min(mapped, runtimeBytes("/memory/classes/heap/released:bytes"))
		if used > a.bytes/2 { // each thread that has started since takes address space too
			a = a.tighter(processAllowance(os.DirFS("/"), mapped))
		}
		if err := a.exhausted(heldBytes(), used); err != nil {
			fmt.Fprintln(c.Err, c.WithOwnName(err.Error()))
			Exit(ExitUsage)
		}
	}
}

// exhausted returns an error if the process is about to run out of memory. held is the live heap, and used includes
// garbage. The garbage collector aims to keep used under 90 % (see newMemory), and cannot once held is close to that.
func (a allowance) exhausted(held, used uint64) error {
	if used < longHeap { // other processes have filled the memory, and may soon free it
		return nil
	}
	if held <= a.bytes/100*85 && used <= a.bytes/100*95 {
		return nil
	}
	return fmt.Errorf("lightcone: out of memory: %s is in use, and %s is %s; to fit, use fewer nodes, clients or --workers, or a shorter duration",
		RoughSize(float64(max(held, used))), a.source, RoughSize(float64(a.bytes)))
}
