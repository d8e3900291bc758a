//go:build unix

package explore_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
	"lightcone/sim/explore"
)

// site is two-phase commit with the actions of TwoPhase (Gray and Lamport, Consensus on Transaction Commit, 2006). Node 0
// is the transaction manager. A timer stands for an action that may happen at any moment.
type site struct {
	phase   phase
	heard   uint // the resource managers that have prepared
	yes, no sim.Timer
}

type phase uint8

const (
	working phase = iota
	prepared
	committed
	aborted
)

func (s *site) Init(env *sim.Env) {
	s.no = env.After(0, aborted)
	if env.ID() != 0 {
		s.yes = env.After(0, prepared)
	}
}

func (s *site) enter(env *sim.Env, p phase) {
	env.Cancel(s.yes)
	env.Cancel(s.no)
	*s = site{phase: p, heard: s.heard}
}

func (s *site) Timeout(env *sim.Env, tag any) {
	s.enter(env, tag.(phase))
	if env.ID() == 0 {
		env.Broadcast(s.phase)
	} else if s.phase == prepared {
		env.Send(0, prepared)
	}
}

func (s *site) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch {
	case m != prepared:
		s.enter(env, m.(phase))
	case s.phase == working:
		s.heard |= 1 << from
		if s.heard == 1<<env.Nodes()-2 {
			s.yes = env.After(0, committed)
		}
	}
}

func twoPhase(managers int) sim.Config {
	return world(1+managers, site{}, sim.Property{Name: "consistent", Check: func(v sim.View) error {
		var seen [aborted + 1]bool
		for id := range sim.NodeID(managers) {
			if s, ok := v.Process(id + 1).(*site); ok {
				seen[s.phase] = true
			}
		}
		if seen[committed] && seen[aborted] {
			return errors.New("one commits and one aborts")
		}
		return nil
	}})
}

// twoPhaseStates counts the states by the transaction manager's phase. While it works, a resource manager works, has
// aborted, or has prepared and is heard or not. After a commit, each has been told or not. After an abort, each is in one of
// its four earlier states, and has been told or not.
func twoPhaseStates(managers int) int { return 1<<(2*managers) + 1<<managers + 1<<(3*managers) }

func TestUntimedStatesOfTwoPhaseCommit(t *testing.T) {
	for managers := 3; managers <= long.Size(5, 7); managers++ {
		o := explore.Options{Untimed: true, Unreduced: true}
		require.Equal(t, twoPhaseStates(managers), states(t, twoPhase(managers), o))
	}
}

// With symmetry, only the number of resource managers in each of their states matters.
func TestSymmetryLeavesOneStateForEachMultiset(t *testing.T) {
	const managers = 4
	multisets := func(kinds int) int {
		n := 1
		for i := 1; i <= managers; i++ {
			n = n * (kinds + i - 1) / i
		}
		return n
	}
	o := explore.Options{Untimed: true, Unreduced: true, Symmetric: []sim.NodeID{1, 2, 3, 4}}
	require.Equal(t, multisets(4)+multisets(2)+multisets(8), states(t, twoPhase(managers), o))
}

// promela returns the same model for Spin.
func promela(managers int) string {
	var isCommitted, isAborted []string
	for i := range managers {
		isCommitted = append(isCommitted, fmt.Sprintf("rm[%d] == 2", i))
		isAborted = append(isAborted, fmt.Sprintf("rm[%d] == 3", i))
	}
	check := fmt.Sprintf("assert(!((%s) && (%s)))", strings.Join(isCommitted, " || "), strings.Join(isAborted, " || "))

	var b strings.Builder
	action := func(format string, args ...any) { fmt.Fprintf(&b, ":: d_step { "+format+" }\n", args...) }
	fmt.Fprintf(&b, "byte rm[%d]; byte tm; short heard, sent, told;\nactive proctype system() {\nend: do\n", managers)
	all := 1<<managers - 1
	action("tm == 0 -> tm = 3; told = %d", all)
	action("tm == 0 && heard == %d -> tm = 2; told = %[1]d", all)
	for i := range managers {
		action("rm[%d] == 0 -> rm[%[1]d] = 1; sent = sent | %d", i, 1<<i)
		action("rm[%d] == 0 -> rm[%[1]d] = 3; %s", i, check)
		action("(sent & %d) -> sent = sent ^ %[1]d; heard = heard | (tm == 0 -> %[1]d : 0)", 1<<i)
		action("(told & %d) -> told = told ^ %[1]d; rm[%d] = tm; %s", 1<<i, i, check)
	}
	return b.String() + "od\n}\n"
}

// spin returns the states that Spin counts, and the CPU time of its search alone.
func spin(b *testing.B, managers int) (states int, cpu time.Duration) {
	dir := b.TempDir()
	require.NoError(b, os.WriteFile(filepath.Join(dir, "model.pml"), []byte(promela(managers)), 0o644))
	var out []byte
	for _, line := range []string{"spin -a model.pml", "gcc -O2 -DSAFETY -w -o pan pan.c", "./pan"} {
		words := strings.Fields(line)
		cmd := exec.Command(words[0], words[1:]...)
		cmd.Dir = dir
		var err error
		out, err = cmd.CombinedOutput()
		require.NoError(b, err, "%s: %s", line, out)
		cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	stored := regexp.MustCompile(`(\d+) states, stored`).FindSubmatch(out)
	require.NotNil(b, stored, "%s", out)
	states, _ = strconv.Atoi(string(stored[1]))
	return states, cpu
}

func cpuTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// measured runs a search. It returns its CPU time, and the live bytes for each state near its end.
func measured(tb testing.TB, cfg sim.Config, o explore.Options) (r *explore.Result, cpu time.Duration, bytes uint64) {
	live := func() uint64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	before := live()
	var inMeasuring time.Duration
	next := 1 << 14
	more := o.More
	o.More = func(states, completed int) bool {
		if states >= next {
			next = states + states/8
			began := cpuTime()
			bytes = max(live(), before) - before
			bytes /= uint64(states)
			inMeasuring += cpuTime() - began
		}
		return more == nil || more(states, completed)
	}
	began := cpuTime()
	r, err := explore.Search(cfg, o)
	require.NoError(tb, err)
	return r, cpuTime() - began - inMeasuring, bytes
}

func BenchmarkAgainstSpin(b *testing.B) {
	if _, err := exec.LookPath("spin"); err != nil {
		b.Skip("needs spin and gcc")
	}
	for managers := 3; managers <= 7; managers++ {
		b.Run(fmt.Sprint(managers), func(b *testing.B) {
			for b.Loop() {
				want, spinTime := spin(b, managers)
				r, cpu, bytes := measured(b, twoPhase(managers), explore.Options{Untimed: true, Unreduced: true})
				require.Equal(b, want, r.States)
				b.ReportMetric(float64(r.States), "states")
				b.ReportMetric(cpu.Seconds(), "cpu-s")
				b.ReportMetric(cpu.Seconds()/spinTime.Seconds(), "x-spin")
				b.ReportMetric(float64(bytes), "B/state")
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}
