package primarybackup_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

func TestContract(t *testing.T) {
	for name, c := range map[string]pb.Config{"view service": leased(base()), "naive": {Servers: 3, Failover: pb.Naive, Ping: 20 * time.Millisecond, Timeout: 60 * time.Millisecond, Compact: 5}} {
		t.Run(name, func(t *testing.T) {
			cfg := world(c, load{clients: 1, tokens: true, work: kv.Plain{Keys: 1, Think: 10 * time.Millisecond, Puts: 1, Gets: 1}})
			cfg.Until = sim.Time(500 * time.Millisecond)
			cfg.Disk = slowDisk(3 * time.Millisecond)
			first := sim.NodeID(c.Servers - 3)
			cfg.Faults = []sim.Fault{sim.Schedule{
				{Time: sim.Time(60 * time.Millisecond), Action: sim.Crash{Node: first}},
				{Time: sim.Time(250 * time.Millisecond), Action: sim.Recover{Node: first}},
			}}
			simtest.TestProcess(t, cfg)
		})
	}
}

func TestDeterminism(t *testing.T) {
	cfg := world(leased(base()), usual)
	cfg.Seed, cfg.Until = 5, sim.Time(2*time.Second)
	hostile(4)(5, &cfg)
	simtest.Determinism(t, cfg)
}

// TestGolden pins the digest of seed 5. It changes when the protocol, its messages or its random choices do. Record any
// such change in CHANGELOG.md.
func TestGolden(t *testing.T) {
	cfg := world(leased(base()), usual)
	cfg.Seed = 5
	hostile(4)(5, &cfg)
	w, err := sim.New(cfg)
	require.NoError(t, err)
	r := w.Run()
	require.NoError(t, r.Err)
	require.Equal(t, "fcc6a9c163046ecd after 13640 events", fmt.Sprintf("%016x after %d events", r.Digest, r.Events))
}

func TestConfigReportsEverything(t *testing.T) {
	err := pb.Config{
		Servers: 1, Replication: "later", Acks: -1, Failover: "hope", Reads: "any", Ping: -1, Timeout: -2, Compact: -1,
		Drift: 1_000_000, Lease: -1, Bug: "moth",
	}.Validate()
	for _, want := range []string{
		"primarybackup: Config.Servers is 1, want at least 2", `Replication is "later"`, "Acks is -1", `Failover is "hope"`, `Reads is "any"`,
		"Ping is -1ns", "Timeout is -2ns", "Compact", "Drift is 1000000 ppm", "Lease is -1ns", `Bug is "moth"`,
	} {
		require.ErrorContains(t, err, want)
	}
	require.Len(t, strings.Split(err.Error(), "\n"), 11)
	require.ErrorContains(t, pb.Config{Servers: 3, Failover: pb.Naive, Lease: time.Second}.Validate(), "no view service to grant it")
	require.ErrorContains(t, pb.Config{Servers: 3, Lease: time.Millisecond}.Validate(), "renewed by pings")
	require.NoError(t, pb.Config{Servers: 2}.Validate())
	require.NoError(t, pb.Config{Servers: 1, Failover: pb.Naive}.Validate())
}

// In the steady state, a write costs 2 messages per backup and 2 for the client, like any protocol of this kind
// (Budhiraja et al., section 8.4.1, plus the acknowledgments that make it blocking).
func TestMessagesOfAWrite(t *testing.T) {
	for servers := 2; servers <= 6; servers++ {
		sent := map[int]int{}
		for _, ops := range []int{10, 30} {
			cfg := world(pb.Config{Servers: servers}, load{clients: 1, work: kv.Plain{Ops: ops, Keys: 1, Puts: 1}})
			cfg.Network, cfg.Until = sim.ConstantDelay(100*time.Microsecond), sim.Time(40*time.Millisecond)
			cfg.New = onlyFrom(1, cfg.New, servers, ops)
			cfg.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
				if e.Kind == sim.Send && e.From != e.To {
					sent[ops]++
				}
			})}
			w, err := sim.New(cfg)
			require.NoError(t, err)
			require.NoError(t, w.Run().Err)
			require.Equal(t, ops, kv.CountsOf(w.View()).OK)
		}
		backups := servers - 2
		require.Equal(t, (30-10)*(2*backups+2), sent[30]-sent[10], servers)
	}
}

// onlyFrom makes the client contact only one server.
func onlyFrom(server sim.NodeID, inner func(sim.NodeID) sim.Process, servers, ops int) func(sim.NodeID) sim.Process {
	return func(id sim.NodeID) sim.Process {
		if int(id) < servers {
			return inner(id)
		}
		c := load{work: kv.Plain{Ops: ops, Keys: 1, Puts: 1}}.client(servers)
		c.Contacts = []sim.NodeID{server}
		return kv.NewClient(c)
	}
}

func put(id uint64, value string) kv.Request {
	return kv.Request{ID: id, Op: kv.Op{Kind: kv.Put, Key: "x", Value: value}}
}

// A backup confirms only the entries that it has written to disk, and rejects an outdated view.
func TestBackup(t *testing.T) {
	p := pb.New(pb.Config{Servers: 3}, 2)
	r := simtest.Record(t, p, 2, 4)
	r.Init()
	view := pb.View{Number: 1, Primary: 1, Backups: []sim.NodeID{2}}
	did := r.Receive(1, pb.Append{View: view, Entries: []pb.Entry{{View: 1, Command: kv.Command{Op: put(1, "a").Op}}}})
	require.Equal(t, []string{"log 1"}, keys(did))
	require.Len(t, did.Sends, 1, "to itself, when the write is done")
	require.Equal(t, sim.NodeID(2), did.Sends[0].To)
	require.Equal(t, []simtest.Sent{{To: 1, Message: pb.Appended{Number: 1, Match: 1}}}, r.Receive(2, did.Sends[0].Message).Sends)

	did = r.Receive(1, pb.Append{View: view, Prev: pb.Position{View: 1, Index: 3}})
	require.Len(t, did.Sends, 1)
	require.Equal(t, sim.NodeID(1), did.Sends[0].To)
	require.Equal(t, "Missing{view 1, from 2 to 3}", fmt.Sprint(did.Sends[0].Message))

	sealed := r.Receive(0, pb.Seal{Number: 7})
	require.Equal(t, []string{"promise 1"}, keys(sealed), "the promise is durable before it is given")
	require.Equal(t, []simtest.Sent{{To: 0, Message: pb.Sealed{Number: 7, Last: pb.Position{View: 1, Index: 1}}}}, sealed.Sends)
	require.Equal(t, []simtest.Sent{{To: 1, Message: pb.Refused{Number: 7, View: view}}}, r.Receive(1, pb.Append{View: view}).Sends)
}

func keys(did simtest.Effects) []string {
	var k []string
	for _, w := range did.Writes {
		k = append(k, w.Key)
	}
	return k
}

// The primary replicates an entry while it writes it locally, and responds when both copies are durable.
func TestPrimary(t *testing.T) {
	p := pb.New(pb.Config{Servers: 3}, 1)
	r := simtest.Record(t, p, 1, 4)
	r.Init()
	r.Receive(2, pb.Appended{Number: 1})
	asked := r.Receive(3, put(5, "a"))
	require.Len(t, asked.Sends, 2)
	require.IsType(t, pb.Append{}, asked.Sends[0].Message)
	require.Equal(t, []string{"log 1"}, keys(asked))
	require.Empty(t, r.Receive(2, pb.Appended{Number: 1, Match: 1}).Sends, "its own copy is not durable yet")
	done := r.Receive(1, asked.Sends[1].Message)
	require.Equal(t, []any{pb.Acknowledged{At: pb.Position{View: 1, Index: 1}}}, done.Notes)
	require.Equal(t, []simtest.Sent{{To: 3, Message: kv.Reply{ID: 5}}}, done.Sends)

	r.Receive(3, put(6, "b"))
	over := r.Receive(2, pb.Refused{Number: 2, View: pb.View{Number: 2, Primary: 2}})
	require.Equal(t, []simtest.Sent{{To: 3, Message: kv.Reply{ID: 6, Status: kv.Uncertain}}}, over.Sends)
	require.Equal(t, pb.Backup, p.(*pb.Replica).Role())
}

// The view service persists a view before it takes effect, and responds with the old view until then.
func TestViewServiceWritesFirst(t *testing.T) {
	s := pb.New(pb.Config{Servers: 3}, 0).(*pb.Service)
	r := simtest.Record(t, s, 0, 3)
	r.Init()
	did := r.Receive(1, pb.Propose{Number: 1})
	require.Equal(t, []string{"view 1"}, keys(did))
	require.Len(t, did.Sends, 1)
	first := pb.View{Number: 1, Primary: 1, Backups: []sim.NodeID{2}}
	require.Equal(t, []simtest.Sent{{To: 2, Message: pb.Pong{View: first}}}, r.Receive(2, pb.Ping{}).Sends)
	require.Equal(t, first, s.View())
	done := r.Receive(0, did.Sends[0].Message)
	require.Equal(t, []simtest.Sent{{To: 1, Message: pb.Pong{View: pb.View{Number: 2, Primary: 1}}}}, done.Sends)
	require.Equal(t, []simtest.Sent{{To: 1, Message: pb.Pong{View: s.View()}}}, r.Receive(1, pb.Propose{Number: 1}).Sends, "that view is over")
}

// A repeated promise waits for a write too. The first write may not be durable yet, and a crash could otherwise undo a
// promise that was already given.
func TestAPromiseGivenAgainIsDurable(t *testing.T) {
	r := simtest.Record(t, pb.New(pb.Config{Servers: 3}, 2), 2, 3)
	r.Init()
	first, again := r.Receive(0, pb.Seal{Number: 7}), r.Receive(0, pb.Seal{Number: 7})
	require.Equal(t, first.Sends, again.Sends)
	require.Equal(t, []string{"promise 1"}, keys(first))
	require.Equal(t, []string{"repeated promise"}, keys(again))
}

// A new primary serves reads only once its store has every previously acknowledged write. The store may lag even though
// the view is in effect. Here, a late duplicate of a backup's message makes the primary doubt which entries the backup
// has.
func TestNoReadBeforeTheStoreCaughtUp(t *testing.T) {
	r := simtest.Record(t, pb.New(pb.Config{Servers: 4, Reads: pb.Local, Lease: time.Second}, 2), 2, 5)
	r.Init()
	old := pb.View{Number: 1, Primary: 1, Backups: []sim.NodeID{2, 3}}
	written := r.Receive(1, pb.Append{View: old, Entries: []pb.Entry{{View: 1, Command: kv.Command{Op: put(1, "a").Op}}}})
	r.Receive(2, written.Sends[0].Message)
	r.Receive(0, pb.Seal{Number: 2})
	view := pb.View{Number: 2, Primary: 2, Backups: []sim.NodeID{3}}
	r.Receive(0, pb.Lead{View: view})
	r.Receive(3, pb.Missing{Number: 2, Want: 1})
	ready := r.Receive(3, pb.Appended{Number: 2, Match: 1})
	require.Contains(t, ready.Sends, simtest.Sent{To: 0, Message: pb.Ready{Number: 2}})
	r.Receive(3, pb.Missing{Number: 2, Want: 1})
	r.Receive(0, pb.Pong{View: view})
	r.Receive(0, pb.Pong{View: view, Leased: true})

	get := kv.Request{ID: 9, Op: kv.Op{Kind: kv.Get, Key: "x"}}
	require.Equal(t, []simtest.Sent{{To: 4, Message: kv.Reply{ID: 9, Status: kv.Unavailable}}}, r.Receive(4, get).Sends)
	r.Receive(3, pb.Appended{Number: 2, Match: 1})
	require.Equal(t, []simtest.Sent{{To: 4, Message: kv.Reply{ID: 9, Result: kv.Result{Value: "a", Found: true}}}}, r.Receive(4, get).Sends)
}

// n2 proposes n1 as its backup, is replaced by it, and steps down. Late copies of the messages that appointed n2 must
// not restore it, since it would then acknowledge writes alone.
func TestPrimaryThatSteppedDownStaysDown(t *testing.T) {
	const copiesArrive = 1400
	writer := puts(2, "v", copiesArrive+10, copiesArrive+11)
	cfg := staged(pb.Config{Servers: 3}, copiesArrive+100, sim.Schedule{
		at(100, sim.Crash{Node: 1}),
		at(400, sim.Recover{Node: 1}),
	}, writer)
	hasProposed := false
	cfg.Network = routes(func(p *sim.Packet) []time.Duration {
		once := []time.Duration{time.Millisecond}
		late := sim.Time(copiesArrive * time.Millisecond).Sub(p.Now)
		_, isRefusal := p.Message.(pb.Refused)
		isRefusalPhase := late < 400*time.Millisecond && late > 300*time.Millisecond
		switch isServer := p.From != 3 && p.To != 3; {
		case !isServer || p.From != 2 && p.To != 2:
			return once
		case hasProposed && isRefusalPhase && (p.To == 1 || isRefusal):
			return once
		case hasProposed: // n2 is cut off
			return nil
		}
		switch p.Message.(type) {
		case pb.Propose:
			hasProposed = true
		case pb.Lead:
			return append(once, late)
		case pb.Pong:
			return append(once, late+time.Millisecond)
		}
		return once
	})
	v := run(t, cfg)
	require.Equal(t, pb.Primary, replica(v, 1).Role())
	require.Len(t, writer.replies, 1)
	require.Equal(t, kv.NotLeader, writer.replies[0].Status)
}

// All replicas restart, so the candidate does not know what is committed. Its backup refuses stale reads until it does.
func TestRestartedBackupDoesNotServeAnEmptyStore(t *testing.T) {
	c := pb.Config{Servers: 4, Reads: pb.Stale, Lease: time.Second}
	for _, server := range []sim.NodeID{2, 3} { // the next primary, and its backup
		reader := &repeater{server: server, op: kv.Op{Kind: kv.Get, Key: "x"}, from: 400, until: 2000}
		run(t, staged(c, 2000, sim.Schedule{
			at(500, sim.Crash{Node: 1}),
			at(500, sim.Crash{Node: 2}),
			at(500, sim.Crash{Node: 3}),
			at(600, sim.Recover{Node: 2}),
			at(600, sim.Recover{Node: 3}),
		}, puts(1, "v", 100, 200), reader))
		var phases []string
		for _, reply := range reader.replies {
			phase := reply.Result.Value
			if reply.Status == kv.Unavailable {
				phase = "refused"
			}
			phases = append(phases, phase)
		}
		require.Equal(t, []string{"v", "refused", "v"}, slices.Compact(phases), server)
	}
}

// The view service repeats its Seal 40 times while the disk of n2 stalls, and a crash then tears every write in flight.
// n2 must still refuse the first primary.
func TestRepeatedSealsKeepTheDurablePromise(t *testing.T) {
	const stall, crash = 1000, 3000
	cfg := staged(pb.Config{Servers: 3}, crash+500, sim.Schedule{
		at(200, isolate("service", 1, 0)),
		at(200, isolate("backup", 1, 2)),
		at(stall, sim.SlowDisk{Name: "stall", Node: 2, Factor: 5000}),
		at(stall, sim.Cut{Name: "pings", From: []sim.NodeID{2}, To: []sim.NodeID{0}, OneWay: true}),
		at(crash, sim.Crash{Node: 2}),
		at(crash, sim.Heal{Name: "stall"}),
		at(crash, sim.Heal{Name: "backup"}),
		at(crash, isolate("seals", 2, 0)),
		at(crash+100, sim.Recover{Node: 2}),
	}, puts(1, "old", 0, 300), puts(2, "new", 700, 800))
	cfg.Disk = sim.LatentDisk{Min: time.Millisecond, Max: time.Millisecond, Torn: 1}
	v := run(t, cfg)
	require.Equal(t, pb.Backup, replica(v, 1).Role())
}
