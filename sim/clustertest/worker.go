package clustertest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"lightcone/sim"
	"lightcone/sim/internal/kernel"
)

// work runs one job in a worker process, and ends the test.
func work(t testing.TB, j job, setup func(*Cluster)) {
	s := &simulation{t: t, job: j, send: sender(j)}
	current = s
	kernel.Patched.Start(j.Seed)
	if err := s.prepare(setup); err != nil {
		s.send(message{Outcome: &outcome{Seed: j.Seed, Failure: &failure{Verdict: invalid, Symptom: err.Error(), Fatal: true}}})
		t.SkipNow()
	}
	os.Unsetenv("TMPDIR") // the nodes have their own /tmp
	done := make(chan struct{})
	if !j.Manual {
		// The first timer of a process initializes package time under a lock. That happens here, so that no node can
		// find the watchdog holding the lock.
		go s.watch(time.NewTicker(watchInterval), done)
	}
	defer func() { // also after t.Fatal in a check
		close(done)
		if s.failure == nil {
			s.checkTest()
		}
		if p := recover(); p != nil {
			s.failure = &failure{Verdict: string(kernel.Panic), Symptom: "a check panicked", Detail: fmt.Sprintf("%v\n%s", p, debug.Stack())}
		}
		s.send(message{Outcome: s.outcome()})
		kernel.Patched.Stop()
	}()
	s.run()
	t.SkipNow() // the rest of the test belongs to the test process
}

// sender returns the function with which a worker reports to the test process, or to the person who started it.
func sender(j job) func(message) {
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
			fmt.Println(m.Outcome.describe(m.Outcome))
		case m.Outcome != nil:
			fmt.Println(m.Outcome.ending())
		}
	}
}

// The watchdog's limits.
const (
	spinLimit     = 3 * time.Second
	raceSpinLimit = 20 * time.Second
	idleLimit     = 2 * time.Second // how often a stalled run is examined for a blocked check
	watchInterval = 100 * time.Millisecond
)

// watch ends the process if virtual time stops advancing while the run's events are executed. It measures CPU time, so a
// busy machine does not trigger it.
func (s *simulation) watch(tick *time.Ticker, done chan struct{}) {
	limit := spinLimit
	if raceEnabled {
		limit = raceSpinLimit
	}
	limit = cmp.Or(s.cluster.SpinLimit, limit)
	defer tick.Stop()
	now, since, ticks := int64(-1), cpuTime(), 0
	for {
		select {
		case <-done:
			return
		case <-tick.C:
		}
		ticks++
		if t := s.machine.Now.Load(); t != now {
			now, since, ticks = t, cpuTime(), 0
		}
		switch used := cpuTime() - since; {
		case used > limit && !s.checking.Load():
			s.abandon(kernel.Patched.Running(), &failure{Verdict: spinning, Symptom: "virtual time cannot advance",
				Detail: fmt.Sprintf("goroutines have run for %v of CPU time without all blocking; make the loop wait or sleep, or raise Cluster.SpinLimit", limit)})
		case ticks%int(idleLimit/watchInterval) == 0 && ticks > 0:
			s.checkHost()
		}
	}
}

var waitsForProgram = regexp.MustCompile(`^(chan |select|sleep|sync\.)`)

// checkHost ends the process if the goroutine that drives the simulation is blocked in the test's own code.
func (s *simulation) checkHost() {
	for _, g := range allStacks() {
		isHost := slices.ContainsFunc(g.frames, func(f frame) bool { return strings.HasSuffix(f.function, "clustertest.work") })
		if isHost && waitsForProgram.MatchString(g.state) {
			s.abandon(g.id, &failure{Verdict: invalid, Symptom: "a check is blocked",
				Detail: "no goroutine of a node runs during a check, and time stands still, so the check must not sleep, or wait for a node or a lock that one holds"})
		}
	}
}

// abandon reports a failure with the stack of a goroutine, and exits. The simulation is still running, so abandon reads
// none of its state.
func (s *simulation) abandon(id uint64, f *failure) {
	f.Fatal = true
	o := &outcome{Seed: s.job.Seed, Now: sim.Time(s.machine.Now.Load()), Failure: f}
	for _, g := range allStacks() {
		if g.id == id {
			o.Stacks = "goroutine:" + formatFrames(g.brief(culpritFrames))
			if g.bubble > 0 {
				f.Node = s.names[s.machine.Current.Load()]
			}
		}
	}
	s.send(message{Outcome: o})
	os.Exit(1)
}
