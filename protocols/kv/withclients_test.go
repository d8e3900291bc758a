package kv_test

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/simtest"
)

// forgetful is a store that loses everything in a crash, and replicates nothing.
type forgetful struct{ store *kv.Store }

func newForgetful(sim.NodeID) sim.Process { return &forgetful{kv.NewStore(0)} }
func newDurable(sim.NodeID) sim.Process   { return kv.NewServer(kv.ServerConfig{Snapshot: 20}) }

func (p *forgetful) Init(*sim.Env)         {}
func (p *forgetful) Timeout(*sim.Env, any) {}

func (p *forgetful) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	r := m.(kv.Request)
	env.Send(from, p.store.Apply(kv.Command{Op: r.Op, Client: from, Request: r.ID}))
}

func runFor(d time.Duration, cfg sim.Config) *sim.Result {
	cfg.Until = sim.Time(d)
	w, err := sim.New(cfg)
	if err != nil {
		panic(err)
	}
	w.Run()
	return w.Result()
}

func ExampleWithClients() {
	// Two servers that never exchange their writes cannot act as one store.
	for _, servers := range []int{1, 2} {
		cfg := kv.WithClients(sim.Config{Nodes: servers, New: newForgetful}, kv.Clients{})
		fmt.Println(servers, runFor(time.Minute, cfg).Verdict)
	}
	// Output:
	// 1 pass
	// 2 violation
}

// recordingT keeps the failure of a hunt.
type recordingT struct {
	*testing.T
	failure string
	log     string
}

func (t *recordingT) Errorf(format string, args ...any) { t.failure += fmt.Sprintf(format, args...) }

func TestHuntShowsTheReadThatBreaksTheHistory(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	cfg := kv.WithClients(sim.Config{Nodes: 1, New: newForgetful}, kv.Clients{Count: 2, Config: kv.ClientConfig{
		Workload: kv.Plain{Keys: 1, Think: 20 * time.Millisecond, Gets: 1, Puts: 1},
		Timeout:  50 * time.Millisecond,
	}})
	require.Empty(t, cfg.Observers, "an observer forces one core")
	recorder := &recordingT{T: t}
	simtest.Hunt(recorder, cfg, simtest.HuntOptions{NoDuplicates: true, Events: 300_000})

	read := regexp.MustCompile(`(n\d) (?:read|found) .*?\.\.([\d.]+m?s)`).FindStringSubmatch(recorder.failure)
	require.NotNil(t, read)
	client, returned := read[1], read[2]
	require.Regexp(t, `\n +> `+returned+` .*`+client+`.* ok`, recorder.failure)
	require.Regexp(t, `\n +> `+returned+` .*\n +this run passes`, recorder.failure, "the run ends at that read")
}

func TestHuntPassesACorrectStore(t *testing.T) {
	everyKind := kv.Plain{Ops: 5, Keys: 2, Think: 20 * time.Millisecond, Gets: 2, Puts: 1, Appends: 1, Swaps: 1, Deletes: 1}
	for _, c := range []kv.Clients{{}, {Model: "causal"}, {Config: kv.ClientConfig{Workload: everyKind}}} {
		c.Config.Tokens = true
		simtest.Hunt(t, kv.WithClients(sim.Config{Nodes: 1, New: newDurable}, c), simtest.HuntOptions{Events: 20_000})
	}
}

func TestEachModelFailsAtItsFirstViolation(t *testing.T) {
	for _, name := range []string{"linearizable", "sequential", "causal", "read-your-writes", "monotonic-reads", "effects-once"} {
		t.Run(name, func(t *testing.T) {
			require.NoError(t, runFor(time.Second, kv.WithClients(sim.Config{Nodes: 1, New: newForgetful}, kv.Clients{Model: name})).Err)

			recorder := kv.NewRecorder()
			cfg := sim.Config{Nodes: 3, New: newForgetful, Observers: []sim.Observer{recorder}}
			r := runFor(time.Second, kv.WithClients(cfg, kv.Clients{Model: name}))
			require.Equal(t, sim.Violation, r.Verdict, r.Err)
			model, _ := check.Find(name)
			require.Equal(t, check.Holds, model.Run(recorder.History(r.Now), check.Options{}).Verdict)
			require.Equal(t, check.Violated, model.Run(recorder.History(r.Now+1), check.Options{}).Verdict)
		})
	}
}

func TestWeakerModelAllowsStaleReads(t *testing.T) {
	cfg := sim.Config{Nodes: 5, New: newForgetful}
	clients := kv.Clients{Config: kv.ClientConfig{Sticky: true}}
	require.Equal(t, sim.Violation, runFor(time.Second, kv.WithClients(cfg, clients)).Verdict)
	clients.Model = "causal"
	require.NoError(t, runFor(time.Minute, kv.WithClients(cfg, clients)).Err)
}

func TestRequestOfACrashingClientIsInTheHistory(t *testing.T) {
	var faults sim.Schedule
	for i := range sim.Time(20) {
		at := (i + 1) * sim.Time(100*time.Millisecond)
		faults = append(faults, sim.Schedule{
			{Time: at, Action: sim.CrashDuring{Node: 1, After: 2}},
			{Time: at.Add(50 * time.Millisecond), Action: sim.Recover{Node: 1}},
		}...)
	}
	cfg := sim.Config{Nodes: 1, New: newForgetful, Faults: []sim.Fault{faults}}
	require.NoError(t, runFor(3*time.Second, kv.WithClients(cfg, kv.Clients{})).Err)
}

func TestCheckerThatGivesUpIsUndecided(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	appends := kv.Plain{Keys: 1, Think: 20 * time.Millisecond, Gets: 1, Appends: 1} // the causal check cannot follow them
	cfg := kv.WithClients(sim.Config{Nodes: 1, New: newDurable}, kv.Clients{Model: "causal", Config: kv.ClientConfig{Workload: appends}})
	require.Equal(t, sim.Undecided, runFor(time.Second, cfg).Verdict)

	recorder := &recordingT{T: t}
	simtest.Hunt(recorder, cfg, simtest.HuntOptions{NoDuplicates: true, Events: 20_000})
	require.Contains(t, recorder.failure, "undecided")
	require.NotRegexp(t, "(?i)liveness|violated|Settle", recorder.failure)
}

func TestInvalidClientsAreAllReported(t *testing.T) {
	defer func() { require.Regexp(t, `Count is -1.*\n.*Model is "casual", want .*causal`, recover()) }()
	kv.WithClients(sim.Config{Nodes: 1, New: newDurable}, kv.Clients{Count: -1, Model: "casual"})
}

type mute struct{ forgetful }

func (*mute) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func TestStoreThatNeverRepliesDoesNotPass(t *testing.T) {
	cfg := sim.Config{Nodes: 1, New: func(sim.NodeID) sim.Process { return &mute{} }}
	recorder := &recordingT{T: t}
	simtest.Hunt(recorder, kv.WithClients(cfg, kv.Clients{}), simtest.HuntOptions{Events: 1000})
	require.Contains(t, recorder.failure, "undecided: no operation of a client has succeeded")
}
