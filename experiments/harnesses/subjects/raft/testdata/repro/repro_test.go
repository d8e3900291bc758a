// Package repro reproduces bugs of hashicorp/raft v1.8.0 without lightcone. Each test fails while its bug is present.
// The tests run real servers in real time. They only drop or delay messages and delay a write, and forge nothing.
package repro

import (
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// fsm lists the commands that it has applied.
type fsm struct {
	mu       sync.Mutex
	commands []string
}
type snap []string

func (f *fsm) get() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.commands)
}

func (f *fsm) Apply(l *raft.Log) any {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.commands = append(f.commands, string(l.Data))
	return nil
}

func (f *fsm) Snapshot() (raft.FSMSnapshot, error) { return snap(f.get()), nil }

func (f *fsm) Restore(r io.ReadCloser) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.commands = nil
	return json.NewDecoder(r).Decode(&f.commands)
}

func (s snap) Persist(k raft.SnapshotSink) error { return json.NewEncoder(k).Encode(s) }

func (s snap) Release() {}

// store holds up writes until the channel in slow is closed.
type store struct {
	*raft.InmemStore
	slow atomic.Pointer[chan struct{}]
}

func (s *store) StoreLogs(l []*raft.Log) error {
	if c := s.slow.Load(); c != nil {
		<-*c
	}
	return s.InmemStore.StoreLogs(l)
}

// rule says whether a request on a link, such as "ab", gets through.
type rule func(link, kind string) bool

type cluster struct {
	rule      atomic.Pointer[rule]
	candidate atomic.Value                 // only this server's vote requests get through
	after     atomic.Pointer[func(string)] // runs before a heartbeat's response is delivered
	raft      map[string]*raft.Raft
	fsm       map[string]*fsm
	store     map[string]*store
}

func (c *cluster) allow(r rule) { c.rule.Store(&r) }

// among connects only the servers whose letters it is given.
func among(servers string) rule {
	return func(link, _ string) bool {
		return strings.Contains(servers, link[:1]) && strings.Contains(servers, link[1:])
	}
}

// transport applies the cluster's rule to one server's requests.
type transport struct {
	*raft.InmemTransport
	c  *cluster
	id string
}

var errCut = errors.New("unreachable")

func (t transport) ok(to raft.ServerID, kind string) bool {
	return (kind != "vote" || t.c.candidate.Load() == t.id) && (*t.c.rule.Load())(t.id+string(to), kind)
}

func (t transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t transport) AppendEntries(id raft.ServerID, a raft.ServerAddress, q *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse) error {
	kind := "append"
	if q.PrevLogEntry == 0 && len(q.Entries) == 0 {
		kind = "heartbeat"
	}
	if !t.ok(id, kind) {
		return errCut
	}
	err := t.InmemTransport.AppendEntries(id, a, q, r)
	if f := t.c.after.Load(); f != nil && kind == "heartbeat" {
		(*f)(t.id + string(id))
	}
	return err
}

func (t transport) RequestVote(id raft.ServerID, a raft.ServerAddress, q *raft.RequestVoteRequest, r *raft.RequestVoteResponse) error {
	if !t.ok(id, "vote") {
		return errCut
	}
	return t.InmemTransport.RequestVote(id, a, q, r)
}

func (t transport) RequestPreVote(id raft.ServerID, a raft.ServerAddress, q *raft.RequestPreVoteRequest, r *raft.RequestPreVoteResponse) error {
	if !t.ok(id, "vote") {
		return errCut
	}
	return t.InmemTransport.RequestPreVote(id, a, q, r)
}

func (t transport) InstallSnapshot(id raft.ServerID, a raft.ServerAddress, q *raft.InstallSnapshotRequest, r *raft.InstallSnapshotResponse, d io.Reader) error {
	if !t.ok(id, "snapshot") {
		return errCut
	}
	return t.InmemTransport.InstallSnapshot(id, a, q, r, d)
}

func (t transport) TimeoutNow(id raft.ServerID, a raft.ServerAddress, q *raft.TimeoutNowRequest, r *raft.TimeoutNowResponse) error {
	if !t.ok(id, "timeout-now") {
		return errCut
	}
	return t.InmemTransport.TimeoutNow(id, a, q, r)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal("setup: ", err)
	}
}

func await(t *testing.T, f func() bool) {
	t.Helper()
	for end := time.Now().Add(15 * time.Second); !f(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("setup: timeout")
		}
	}
}

// start runs the servers with the default timeouts. Server n is a non-voter, and a leads.
func start(t *testing.T, servers string, trailing uint64) *cluster {
	c := &cluster{raft: map[string]*raft.Raft{}, fsm: map[string]*fsm{}, store: map[string]*store{}}
	c.allow(among(servers))
	c.candidate.Store("a")
	var members raft.Configuration
	inmem := map[string]*raft.InmemTransport{}
	for _, id := range strings.Split(servers, "") {
		s := raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)}
		if id == "n" {
			s.Suffrage = raft.Nonvoter
		}
		members.Servers = append(members.Servers, s)
		_, inmem[id] = raft.NewInmemTransport(s.Address)
	}
	for id, tr := range inmem {
		for other, peer := range inmem {
			tr.Connect(raft.ServerAddress(other), peer)
		}
		conf := raft.DefaultConfig()
		conf.LocalID, conf.LogOutput, conf.TrailingLogs = raft.ServerID(id), io.Discard, trailing
		s, snaps := &store{InmemStore: raft.NewInmemStore()}, raft.NewInmemSnapshotStore()
		must(t, raft.BootstrapCluster(conf, s, s, snaps, tr, members))
		c.fsm[id], c.store[id] = &fsm{}, s
		r, err := raft.NewRaft(conf, c.fsm[id], s, s, snaps, transport{tr, c, id})
		must(t, err)
		c.raft[id] = r
		t.Cleanup(func() { r.Shutdown() })
	}
	c.elect(t, "a")
	c.commit(t, "first")
	return c
}

func (c *cluster) elect(t *testing.T, id string) {
	t.Helper()
	c.candidate.Store(id)
	await(t, func() bool { return c.raft[id].State() == raft.Leader })
}

// commit has every server apply a command.
func (c *cluster) commit(t *testing.T, command string) {
	must(t, c.raft["a"].Apply([]byte(command), 0).Error())
	for _, f := range c.fsm {
		await(t, func() bool { return slices.Contains(f.get(), command) })
	}
}

func TestCommitBeyondRequest(t *testing.T) {
	c := start(t, "abc", 10240)
	c.allow(among("bc"))
	t.Log("Apply on the isolated leader:", c.raft["a"].Apply([]byte("never committed"), 0).Error())

	// b's write of its no-op is slow. It ends while b backs off from a, with the old last index in hand.
	disk := make(chan struct{})
	c.store["b"].slow.Store(&disk)
	var failures atomic.Int32
	c.allow(func(link, kind string) bool {
		if link == "ba" && kind == "append" {
			failures.Add(1)
		}
		return among("bc")(link, kind)
	})
	c.elect(t, "b")
	await(t, func() bool { return failures.Load() == 8 }) // the next backoff lasts 640 ms
	time.Sleep(200 * time.Millisecond)
	close(disk)
	c.allow(among("abc"))
	must(t, c.raft["b"].Apply([]byte("last"), 0).Error())
	await(t, func() bool { return slices.Contains(c.fsm["a"].get(), "last") })
	if a, b := c.fsm["a"].get(), c.fsm["b"].get(); !slices.Equal(a, b) {
		t.Fatalf("BUG: a applied %q, and b applied %q", a, b)
	}
}

// depose transfers leadership from a to b, cuts a and n off before they hear of it, and commits a command on b.
func (c *cluster) depose(t *testing.T) {
	c.candidate.Store("b")
	c.allow(func(link, kind string) bool {
		return kind == "timeout-now" || among("bc")(link, kind) || among("an")(link, kind)
	})
	c.raft["a"].LeadershipTransferToServer("b", "b")
	c.elect(t, "b")
	must(t, c.raft["b"].Apply([]byte("new"), 0).Error())
}

func TestVerifyLeaderOldResponse(t *testing.T) {
	c := start(t, "abc", 10240)
	held, release := make(chan struct{}), make(chan struct{})
	var once sync.Once
	hold := func(link string) {
		if link == "ac" {
			once.Do(func() { close(held); <-release })
		}
	}
	c.after.Store(&hold)
	<-held
	c.depose(t)
	f := c.raft["a"].VerifyLeader()
	time.Sleep(20 * time.Millisecond)
	close(release)
	if f.Error() == nil {
		t.Fatalf("BUG: VerifyLeader succeeded on a with %q, after b committed %q", c.fsm["a"].get(), c.fsm["b"].get())
	}
}

func TestVerifyLeaderNonvoter(t *testing.T) {
	c := start(t, "abcn", 10240)
	c.depose(t)
	if c.raft["a"].VerifyLeader().Error() == nil {
		t.Fatalf("BUG: VerifyLeader succeeded on a with %q, after b committed %q", c.fsm["a"].get(), c.fsm["b"].get())
	}
}

// TestOldSnapshot fails with a panic, which also ends the other tests.
func TestOldSnapshot(t *testing.T) {
	c := start(t, "abcn", 0)
	must(t, c.raft["b"].Snapshot().Error())
	c.commit(t, "second")
	must(t, c.raft["n"].Snapshot().Error())

	c.allow(among("an")) // only n gets the next entry
	c.raft["a"].Apply([]byte("third"), 0).Error()

	// b leads, but commits nothing. n cannot match b's compacted previous entry, so b sends its older snapshot.
	var snapshots atomic.Int32
	c.allow(func(link, kind string) bool {
		if link == "bn" && kind == "snapshot" {
			snapshots.Add(1)
		}
		return link == "bn" || link == "bc" && kind != "append"
	})
	c.elect(t, "b")
	await(t, func() bool { return snapshots.Load() >= 2 })
	t.Logf("n had applied [first second], and now has %q", c.fsm["n"].get())

	c.allow(among("acn"))
	c.elect(t, "a")
	await(t, func() bool { return slices.Contains(c.fsm["n"].get(), "third") })
}

func TestCandidateKeepsLeader(t *testing.T) {
	c := start(t, "abc", 0)
	c.allow(among("ab"))
	await(t, func() bool { return c.raft["c"].State() == raft.Candidate }) // pre-vote keeps its term
	must(t, c.raft["a"].Apply([]byte("second"), 0).Error())
	must(t, c.raft["a"].Snapshot().Error())

	// The last message that c gets from a is the snapshot.
	c.allow(func(link, kind string) bool { return among("ab")(link, kind) || kind == "snapshot" })
	await(t, func() bool { return slices.Contains(c.fsm["c"].get(), "second") })
	must(t, c.raft["a"].Apply([]byte("third"), 0).Error())

	// Only b has the last entry, so only b can win.
	c.allow(among("bc"))
	c.candidate.Store("b")
	for end := time.Now().Add(15 * time.Second); c.raft["b"].State() != raft.Leader; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			_, leader := c.raft["c"].LeaderWithID()
			t.Fatalf("BUG: b and c elect no leader; c is a %v, and takes %q for the leader", c.raft["c"].State(), leader)
		}
	}
}
