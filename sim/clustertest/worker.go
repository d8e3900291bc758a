package clustertest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/launch"
	"lightcone/internal/host/program"
	"lightcone/internal/host/stack"
	"lightcone/internal/search/harness"
	"lightcone/sim"
)

// work runs one job in a worker process. After a run that has passed, the test goes on, since only this process has the
// variables that the nodes have changed. Otherwise work ends the test.
func work(t testing.TB, j job, setup func(*Cluster)) {
	s := &simulation{t: t, job: j, send: sender(j)}
	if j.Probe {
		s.send(message{Outcome: &outcome{Probed: true}})
		t.SkipNow()
	}
	current = s
	keepRacesFromFailing(t)
	s.send(message{Standard: kernel.StandardFolder})
	var done atomic.Bool
	if !j.Manual && j.Node == nil {
		// The first timer of a process initializes package time under a lock. That happens here, so that no node can
		// find the watchdog holding the lock.
		go s.watch(time.NewTicker(host.WatchInterval), &done)
	}
	if !j.Manual {
		runtime.MemProfileRate = 0 // nobody reads a worker's heap profile
	}
	kernel.Patched.Start(j.Seed)
	defer done.Store(true)
	err := s.prepare(setup)
	if missing, ok := errors.AsType[missingPrograms](err); ok {
		s.send(message{Outcome: &outcome{Needs: missing}})
		t.SkipNow()
	}
	if err != nil {
		s.send(message{Outcome: &outcome{Seed: j.Seed, Failure: host.Invalid.Failure(err.Error(), "")}})
		t.SkipNow()
	}
	s.prepared.Store(true)
	hasFailed := watchFailures(t)
	returned := false
	defer func() { // also after t.Fatal in a check
		done.Store(true)
		s.checkTest()
		if p := recover(); p != nil {
			f := &host.Failure{Verdict: sim.Panicked, Symptom: "a check panicked", Detail: fmt.Sprintf("%v\n%s", p, debug.Stack())}
			f.Cause = program.CauseOf(fmt.Sprint(p), s.peers)
			s.failures = slices.Insert(s.failures, 0, f)
		} else if !returned && !hasFailed() { // the remaining events and checks have not run, so this is no pass
			s.fail(host.Invalid.Failure("a check has skipped the test", "call t.Skip before Run, or return nil from the check"), sim.Nobody)
		}
		s.send(message{Outcome: s.outcome()})
		s.machine.Close()
		kernel.Patched.Stop()
	}()
	s.run()
	returned = true
	// A test that wraps its testing.T may expect some seed to fail, and only the test process knows whether one did.
	if _, isPlain := t.(*testing.T); !isPlain || !s.complete || len(s.failures) > 0 || s.isolated {
		t.SkipNow()
	}
}

// sender returns the function with which a worker reports to the test process, or to the person who started it.
func sender(j job) func(message) {
	if j.Node != nil { // a node's own process has the kernel's mailbox as descriptor 3, and reports through that
		return func(message) {}
	}
	var mu sync.Mutex // the watchdog also sends
	var out io.Writer = os.NewFile(3, "results")
	return func(m message) {
		mu.Lock()
		defer mu.Unlock()
		switch {
		case !j.Manual:
			json.NewEncoder(out).Encode(m)
		case m.Event != "":
			fmt.Println(m.Event)
		case m.Outcome != nil && m.Outcome.Failure != nil:
			fmt.Println(harness.Report((&finding{outcome: m.Outcome}).summary()))
		case m.Outcome != nil:
			fmt.Println(m.Outcome.ending())
		}
	}
}

// idleTicks is the number of ticks of the watchdog for which the setup function or a check may be blocked.
const idleTicks = 8

func (s *simulation) spinLimit() time.Duration {
	if raceEnabled {
		return cmp.Or(s.cluster.SpinLimit, host.LongSpinLimit)
	}
	return cmp.Or(s.cluster.SpinLimit, host.SpinLimit)
}

// watch ends the process if it exceeds a limit, or if the setup function or a check blocks. It has no select statement,
// which would take random numbers from the setup function.
func (s *simulation) watch(tick *time.Ticker, done *atomic.Bool) {
	defer tick.Stop()
	for ticks := 1; !s.prepared.Load() && !done.Load(); ticks++ {
		if ticks%idleTicks == 0 {
			s.checkSetup()
		}
		<-tick.C
	}
	if done.Load() {
		return
	}
	watchdog := host.Watchdog{Spin: s.spinLimit(), Nodes: len(s.names)}
	now := int64(-1)
	blocked := 0 // for how many ticks in a row the host has been blocked
	for range tick.C {
		if done.Load() {
			return
		}
		if t := s.machine.Now.Load(); t != now {
			now = t
			blocked = 0
		}
		// One sample proves nothing, because the host also waits on a channel while the garbage collector starts.
		blocked++
		if !kernel.Patched.HostBlocked() {
			blocked = 0
		}
		if blocked >= idleTicks {
			s.checkHost()
		}
		usage := launch.OwnUsage()
		usage.Busy = true // the process may wait for a child, which the kernel watches
		if f := watchdog.Check(now, usage); f != nil && !s.checking.Load() {
			s.abandon(kernel.Patched.Running(), withAdvice(f))
		}
	}
}

// withAdvice names the setting that raises the limit that a run has reached, if there is one.
func withAdvice(f *host.Failure) *host.Failure {
	if f.Kind == host.Spinning {
		f.Detail += ", or raise Cluster.SpinLimit"
	}
	return f
}

var waitsForProgram = regexp.MustCompile(`^(chan |select|sleep|sync\.)`)

// blockedHost returns the goroutine that drives the simulation if it is blocked in the test's own code, or 0.
func blockedHost(all []stack.Goroutine) uint64 {
	for _, g := range all {
		if g.Calls("clustertest.work") && waitsForProgram.MatchString(g.State) {
			return g.ID
		}
	}
	return 0
}

// checkSetup ends the process if the setup function is blocked, unless it may be waiting for a goroutine that is busy.
func (s *simulation) checkSetup() {
	all := allStacks()
	busy := slices.ContainsFunc(all, func(g stack.Goroutine) bool {
		return g.State == "runnable" || g.State == "syscall" && !g.Calls("signal_recv")
	})
	if id := blockedHost(all); id != 0 && !busy && !s.prepared.Load() {
		s.abandon(id, host.Invalid.Failure("the setup function is blocked",
			"nodes start and virtual time advances only after it returns; sleep or wait in a client's main function instead"))
	}
}

// checkHost ends the process if the test's own check code has blocked the goroutine that drives the simulation.
func (s *simulation) checkHost() {
	if id := blockedHost(allStacks()); id != 0 {
		s.abandon(id, host.Invalid.Failure("a check is blocked",
			"nodes do not run and virtual time does not advance during a check, so it must not sleep, or wait for a node or a lock that one holds"))
	}
}

// abandon reports a failure with the stack of a goroutine, and exits. The simulation is still running, so abandon reads
// none of its state.
func (s *simulation) abandon(id uint64, f *host.Failure) {
	f.Fatal = true
	o := &outcome{Seed: s.job.Seed, Failure: f}
	if s.prepared.Load() {
		o.Now = sim.Time(s.machine.Now.Load())
	}
	for _, g := range allStacks() {
		if g.ID == id {
			o.Stacks = "goroutine:" + stack.Format(g.Brief(stack.CulpritFrames))
			if g.Bubble > 0 {
				f.NodeName = s.names[s.machine.Current.Load()]
			}
		}
	}
	s.send(message{Outcome: o})
	os.Exit(1)
}
