package kv_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/hunted"
	"lightcone/internal/testkit/long"
	"lightcone/models/clock"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/protocols/kv/kvtest"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// These tests cover what the hunt of a store varies by itself: bursts, sizes and duplicates.

// passing is how the servers of a relay store pass requests on to n0, which has the data.
type passing int

const (
	atOnce     passing = iota
	onATimer           // in a batch of the store's own type
	whenPolled         // in the reply to a message of n0
)

type (
	job struct {
		Client sim.NodeID
		ID     uint64
		Op     kv.Op
	}
	batch  struct{ Jobs []job }
	poll   struct{ Round int }
	polled struct {
		Clients  []sim.NodeID
		Requests []kv.Request
	}
	ping struct{ Round int }
	pong struct{ Round int }
)

// relay is a server of a store without sessions. It executes every request that reaches n0, however often.
type relay struct {
	passing passing
	isDead  bool
	waiting polled

	round int
	pongs []sim.NodeID // of the current round
}

func (r *relay) Init(env *sim.Env) {
	r.round = env.Incarnation() << 20
	env.After(30*ms, nil)
}

func (r *relay) Timeout(env *sim.Env, _ any) {
	env.After(30*ms, nil)
	switch {
	case env.ID() == 0:
		r.round++
		r.pongs = nil
		env.BroadcastToServers(ping{r.round})
		if r.passing == whenPolled {
			env.BroadcastToServers(poll{r.round})
		}
	case r.passing == onATimer:
		r.passOn(env)
	}
}

func (r *relay) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if r.isDead {
		return
	}
	switch m := m.(type) {
	case kv.Request:
		r.waiting.Clients = append(r.waiting.Clients, from)
		r.waiting.Requests = append(r.waiting.Requests, m)
		if r.passing == atOnce || env.ID() == 0 {
			r.passOn(env)
		}
	case poll:
		env.Send(from, r.waiting)
		r.waiting = polled{}
	case polled:
		r.Receive(env, from, m.batch())
	case batch:
		for _, j := range m.Jobs {
			execute(env, j)
		}
	case ping:
		env.Send(from, pong(m))
	case pong:
		if m.Round == r.round {
			r.pongs = append(r.pongs, from)
		}
	}
}

func (r *relay) passOn(env *sim.Env) {
	env.Send(0, r.waiting.batch())
	r.waiting = polled{}
}

func (p polled) batch() (b batch) {
	for i, request := range p.Requests {
		b.Jobs = append(b.Jobs, job{p.Clients[i], request.ID, request.Op})
	}
	return b
}

func execute(env *sim.Env, j job) {
	reply := kv.Reply{ID: j.ID, Status: kv.OK}
	if j.Op.Kind == kv.Put {
		env.Persist(j.Op.Key, j.Op.Value)
	} else if value, ok := env.Recall(j.Op.Key); ok {
		reply.Result = kv.Result{Value: value.(string), Found: true}
	}
	env.Barrier()
	env.Send(j.Client, reply)
}

func relayStore(how passing) declare.Store[struct{}] {
	return declared(func(sim.NodeID) sim.Process { return &relay{passing: how} })
}

// withInvariant returns a relay store whose n0 must keep a rule about the replies of one round.
func withInvariant(holds func(pongs []sim.NodeID) bool) declare.Store[struct{}] {
	check := func(v sim.View) error {
		if r, up := v.Process(0).(*relay); up && !holds(r.pongs) {
			return fmt.Errorf("n0 has the replies of %v", r.pongs)
		}
		return nil
	}
	store := relayStore(atOnce)
	store.Extend = func(in *declare.Instance, _ struct{}, _ int) error {
		in.Properties = []sim.Property{{Name: "replies", Check: check}}
		return nil
	}
	return store
}

func newRecordingT(t *testing.T) *recordingT {
	t.Setenv("TMPDIR", t.TempDir())
	return &recordingT{T: t}
}

func (t *recordingT) Failed() bool { return t.failure != "" }

// huntOnThree hunts a store on three servers. change may edit the options.
func huntOnThree(t *testing.T, store declare.Store[struct{}], change func(*simtest.HuntOptions)) *recordingT {
	recorder := newRecordingT(t)
	cfg, options := kvtest.Setup(recorder, store.Protocol(), 3)
	options.Events = long.Size[uint64](1, 1_000_000)
	if change != nil {
		change(&options)
	}
	simtest.Hunt(recorder, cfg, options)
	return recorder
}

func TestStoreWithoutSessionsGetsNoRequestTwice(t *testing.T) {
	for _, how := range long.Size([]passing{onATimer}, []passing{atOnce, onATimer, whenPolled}) {
		hunt := huntOnThree(t, relayStore(how), nil)
		require.Empty(t, hunt.failure)
		require.Contains(t, hunt.log, "only replies between servers were duplicated")
	}
	long.Only(t, "minimizes a failure")
	duplicateAll := func(o *simtest.HuntOptions) { o.NoDuplicatesOf = nil }
	require.Contains(t, huntOnThree(t, relayStore(onATimer), duplicateAll).failure, `"linearizable"`)
}

func TestStoreThatCountsRepliesNeedsAnAssumption(t *testing.T) {
	long.Only(t, "minimizes a failure")
	isDistinct := func(pongs []sim.NodeID) bool {
		return len(slices.Compact(slices.Sorted(slices.Values(pongs)))) == len(pongs)
	}
	counting := withInvariant(isDistinct)
	failure := huntOnThree(t, counting, nil).failure
	require.Contains(t, failure, `"replies"`)
	require.Contains(t, failure, "NoDuplicates", "the advice names the assumption")

	assuming := counting
	assuming.Assumes = declare.Benign(declare.Duplicates)
	extending := counting
	extending.Extend = func(in *declare.Instance, p struct{}, nodes int) error {
		in.Assumes.Excludes |= declare.Duplicates
		return counting.Extend(in, p, nodes)
	}
	for _, hunt := range []*recordingT{
		huntOnThree(t, assuming, nil),
		huntOnThree(t, extending, nil),
		huntOnThree(t, counting, func(o *simtest.HuntOptions) { o.NoDuplicates = true }),
	} {
		require.Empty(t, hunt.failure)
		require.Contains(t, hunt.log, "no message was duplicated")
	}
}

func TestPassNamesTheServerThatNeverAnswered(t *testing.T) {
	dead := declared(func(id sim.NodeID) sim.Process { return &relay{isDead: id == 2} })
	hunt := huntOnThree(t, dead, nil)
	require.Empty(t, hunt.failure)
	require.Contains(t, hunt.log, "; n2 answered no request", "n1 has n0 answer for it")
	require.Contains(t, hunt.log, "any number of servers but 3;")
}

func TestHuntTriesOnlyTheSizesThatAStoreClaims(t *testing.T) {
	accepting := func(sizes ...int) func(*declare.Instance, struct{}, int) error {
		return func(_ *declare.Instance, _ struct{}, nodes int) error {
			if sizes != nil && !slices.Contains(sizes, nodes) {
				return errors.New("wrong size")
			}
			return nil
		}
	}
	cases := []struct {
		listed, accepted, want []int
	}{
		{nil, []int{3, 5}, []int{3, 5}},
		{nil, nil, []int{3}},
		{nil, []int{3}, []int{3}},
		{[]int{5}, nil, []int{5}},
		{[]int{3}, []int{3, 5}, []int{3}},
		{[]int{2, 4}, nil, []int{2, 4}},
	}
	t.Setenv("LIGHTCONE_RUNS", "8")
	for _, c := range cases[:long.Size(1, len(cases))] {
		store := relayStore(atOnce)
		store.Sizes = c.listed
		store.Extend = accepting(c.accepted...)
		hunt := newRecordingT(t)
		kvtest.Hunt(hunt, store.Protocol())
		require.Empty(t, hunt.failure)
		require.Equal(t, len(c.want), strings.Count(hunt.log, "no failure in "))
		sizes := strings.ReplaceAll(strings.Trim(fmt.Sprint(c.want), "[]"), " ", " and ")
		require.Contains(t, hunt.log, "any number of servers but "+sizes+";")
		if len(c.want) == 2 {
			require.Contains(t, hunt.log, fmt.Sprintf("%d servers: no failure in 6 runs", c.want[0]))
			require.Contains(t, hunt.log, fmt.Sprintf("%d servers: no failure in 2 runs", c.want[1]))
		}
	}
}

func TestFailureOnFiveServersHidesThePassOnThree(t *testing.T) {
	long.Only(t, "minimizes a failure")
	t.Setenv("LIGHTCONE_RUNS", "8")
	store := withInvariant(func(pongs []sim.NodeID) bool { return !slices.Contains(pongs, 4) })
	store.Sizes = []int{3, 5}
	hunt := newRecordingT(t)
	kvtest.Hunt(hunt, store.Protocol())
	require.Contains(t, hunt.failure, `"replies"`)
	require.Contains(t, hunt.log, "hunting with 5 servers")
	require.NotContains(t, hunt.log, "no failure")
}

// operationsUnder returns the operations that three clients begin in a second with a burst, and their times.
func operationsUnder(t *testing.T, b hunted.Burst, w kv.Workload, faults ...sim.Fault) (ops []kv.Op, times []sim.Time) {
	servers := sim.Config{Nodes: 1, New: func(sim.NodeID) sim.Process { return &relay{} }, Until: sim.Time(time.Second), Faults: faults}
	cfg := kv.WithClients(servers, kv.Clients{Config: kv.ClientConfig{Workload: w}})
	cfg.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
		if invoked, ok := e.Value.(kv.Invoked); ok && e.Time >= b.At {
			ops = append(ops, invoked.Op)
			times = append(times, e.Time)
		}
	})}
	cfg.Clock = func(id sim.NodeID, _ *sim.Rand) sim.Clock { return clock.Offset(time.Duration(id) * time.Hour) }
	b.Apply(&cfg)
	world, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, world.Run().Err)
	return ops, times
}

func TestBurstWritesOneKeyFallsSilentAndReadsIt(t *testing.T) {
	const clients, writes, reads = 3, 2, 2
	b := hunted.Burst{Writes: writes, At: sim.Time(200 * ms), Until: sim.Time(600 * ms)}
	restart := sim.Schedule{
		{Time: sim.Time(300 * ms), Action: sim.Crash{Node: 2}},
		{Time: sim.Time(310 * ms), Action: sim.ResetClock{Node: 2}},
		{Time: sim.Time(310 * ms), Action: sim.Recover{Node: 2}},
	}
	for _, isOpen := range []bool{false, true} {
		ops, times := operationsUnder(t, b, kv.Plain{Keys: 1000, Think: 20 * ms, Open: isOpen, Gets: 1, Puts: 1}, restart)
		key := ops[0].Key
		for i := range clients * writes {
			require.Equal(t, kv.Put, ops[i].Kind)
			require.Equal(t, key, ops[i].Key)
			require.Less(t, times[i].Sub(b.At), 10*ms)
		}
		require.Greater(t, times[clients*writes], b.Until)
		later := ops[clients*writes:]
		others := slices.DeleteFunc(slices.Clone(later), func(op kv.Op) bool { return op == kv.Op{Kind: kv.Get, Key: key} })
		require.Len(t, others, len(later)-clients*reads)
		require.NotEmpty(t, others, "the usual workload goes on")
	}
}

func TestBurstSparesAWorkloadWhoseOrderMayMatter(t *testing.T) {
	b := hunted.Burst{Writes: 1, Until: sim.Time(600 * ms)}
	fixed := list{{Wait: 10 * ms, Kind: kv.Put, Key: "a"}, {Wait: 10 * ms, Kind: kv.Get, Key: "a"}}
	for _, w := range []kv.Workload{fixed, kv.Plain{Keys: 2, Think: 20 * ms, Puts: 1}} {
		ops, times := operationsUnder(t, b, w)
		usualOps, usualTimes := operationsUnder(t, hunted.Burst{}, w)
		require.Equal(t, usualOps, ops)
		require.Equal(t, usualTimes, times)
	}
}
