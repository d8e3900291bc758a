//go:build lightcone_handlers

package supervise

import "runtime"

// A label tells the patched runtime of simtest.Main which run a goroutine makes. A fatal error then names the seed.
type label struct{ run runtime.SimRun }

// attach labels the calling goroutine, until detach.
func (l *label) attach(seed uint64, replay func() string) {
	l.run.Seed = seed
	l.run.Replay = replay()
	runtime.SimSetRun(&l.run)
}

func (*label) detach() { runtime.SimSetRun(nil) }

// hasFailed reports whether the run has failed any test, including one that a failureMark cannot watch.
func (l *label) hasFailed() bool { return l.run.Failed }
