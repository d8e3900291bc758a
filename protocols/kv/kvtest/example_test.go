package kvtest_test

import (
	"fmt"
	"strings"
	"testing"

	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/protocols/kv/kvtest"
	"lightcone/sim"
	"lightcone/sim/check"
)

// memoryStore is a server that keeps its data only in memory.
type memoryStore struct{ data map[string]string }

func (s *memoryStore) Init(*sim.Env)       { s.data = map[string]string{} }
func (*memoryStore) Timeout(*sim.Env, any) {}

func (s *memoryStore) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	request := m.(kv.Request)
	reply := kv.Reply{ID: request.ID, Status: kv.OK}
	if op := request.Op; op.Kind == check.Put {
		s.data[op.Key] = op.Value
	} else {
		reply.Result.Value, reply.Result.Found = s.data[op.Key]
	}
	env.Send(from, reply)
}

// The hunt adds clients and faults, and finds that a crash loses an acknowledged write.
func ExampleHunt() {
	t := &printingT{} // in a test, use its *testing.T

	store := declare.Store[struct{}]{
		Name:  "memory",
		Sizes: []int{1},
		New:   func(struct{}, sim.NodeID) sim.Process { return &memoryStore{} },
	}
	kvtest.Hunt(t, store.Protocol())
	// Output:
	// seed 1 (20 of 67 seeds failed):
	//     invariant "linearizable" violated: key k0: n3 read k0 = none at 47.4ms..47.47ms, but n1 had already written "c1.1" by
	//         15.46ms
	//     needs:
	//       16ms     n0 crashes
	//       19.48ms  all faults end, which restarts n0
	//     steps:
	//       15.1ms   n0 gets #1 put k0 c1.1 from n1: data["k0"]="c1.1"; sends #1 ok
	//     > 15.46ms  n1 gets #1 ok from n0: put k0 c1.1, begun at 14.85ms, is ok
	//       19.48ms  n0 restarts: data["k0"] is cleared
	//       47.43ms  n0 gets #3 get k0 from n3: sends #3 ok
	//     > 47.47ms  n3 gets #3 ok from n0: get k0, begun at 47.4ms, is ok, not found
	//     this run passes with any of these options of kvtest.Setup (other runs may fail): NoCrashes; NeverCrash: []sim.NodeID{0}
}

// printingT stands in for the *testing.T of a test. It prints each message, up to the replay commands and file names.
type printingT struct {
	testing.TB
	failed bool
}

func (*printingT) Name() string   { return "ExampleHunt" }
func (*printingT) Helper()        {}
func (*printingT) Cleanup(func()) {}
func (*printingT) Skipped() bool  { return false }
func (t *printingT) Failed() bool { return t.failed }

func (t *printingT) Error(args ...any) { t.Errorf("%s", fmt.Sprint(args...)) }

func (t *printingT) Errorf(format string, args ...any) {
	t.failed = true
	t.Logf(format, args...)
}

func (*printingT) Logf(format string, args ...any) {
	summary, _, _ := strings.Cut(fmt.Sprintf(format, args...), "\n    replay:")
	fmt.Println(summary)
}
