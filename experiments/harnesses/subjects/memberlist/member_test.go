package memberlist_test

import (
	"bytes"
	"fmt"
	"log"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"lightcone/sim/clustertest"
)

// member is one Memberlist, from Create to Shutdown, and its delegates.
type member struct {
	*cluster
	self       *host
	list       *memberlist.Memberlist
	keyring    *memberlist.Keyring
	broadcasts memberlist.TransmitLimitedQueue
	view       atomic.Pointer[view]
	events     atomic.Int64
	met        sync.Map     // the names of all nodes that have ever joined the view
	merges     atomic.Int64 // counts the states that joins have exchanged
	updates    atomic.Int64 // counts the calls to UpdateNode that have started
	updated    atomic.Int64 // counts those that have returned
	rotating   sync.Mutex
	left       atomic.Bool // Leave has been called
	stopped    atomic.Bool // Shutdown has returned
}

// view is the membership according to the events so far. It is immutable.
type view map[string]peer

type peer struct {
	memberlist.Node
	event int64 // identifies the latest event about the peer
}

// run is the main function of a node.
func (k *cluster) run(h *host) error {
	for {
		m, err := k.create(h)
		if err != nil {
			return err
		}
		go m.watch()
		m.join(k.others(h)...)
		var workers sync.WaitGroup
		for range 2 {
			workers.Go(m.work)
		}
		if life := rand.N(2 * k.faultsEnd); k.restless && time.Duration(clustertest.Now())+life < k.faultsEnd {
			time.Sleep(life)
			m.stop()
			workers.Wait()
			time.Sleep(rand.N(pick(k.config.ProbeInterval, k.detectionBound())))
			continue
		}
		workers.Wait()
		if h == k.absent {
			m.stop()
			return nil
		}
		m.tolerateStaleMetadata()
		m.converge()
		if h == k.leaver {
			m.depart()
		}
		return nil
	}
}

func (k *cluster) others(h *host) []*host { return without(k.hosts, h) }

func (k *cluster) create(h *host) (m *member, err error) {
	m = &member{cluster: k, self: h}
	m.view.Store(&view{})
	m.broadcasts.RetransmitMult, m.broadcasts.NumNodes = k.config.RetransmitMult, func() int { return len(*m.view.Load()) }
	c := k.config
	c.Name, c.BindAddr, c.Logger = h.name, clustertest.Addr(h.name).String(), log.New(os.Stderr, "", 0)
	c.Delegate, c.Events, c.Conflict, c.Merge, c.Ping, c.Alive = m, m, m, m, m, m
	if k.encrypted {
		if m.keyring, err = memberlist.NewKeyring(keysAt(h.keyStage.Load())); err != nil {
			return nil, err
		}
		c.Keyring = m.keyring
	}
	h.version.Add(pick[int64](0, 1))
	h.starts.Add(1)
	h.running.Store(true)
	m.call("Create", func() { m.list, err = memberlist.Create(&c) })
	h.member.Store(m)
	h.serving.Store(h.starts.Load())
	return m, err
}

// call checks that a call to the library returns.
func (m *member) call(name string, f func()) { clustertest.Within(m.callLimit(), name, f) }

// stop shuts the member down while its workers still use it, with or without leaving first.
func (m *member) stop() {
	m.self.serving.Store(0)
	if pick(false, true) {
		for range pick(1, 2) {
			m.leave(m.config.TCPTimeout)
		}
		time.Sleep(rand.N(pick(time.Millisecond, 2*m.config.GossipToTheDeadTime)))
	}
	var calls sync.WaitGroup
	for range pick(1, 2) {
		calls.Go(func() { m.call("Shutdown", func() { log.Println("Shutdown:", m.list.Shutdown()) }) })
	}
	calls.Wait()
	m.stopped.Store(true)
	m.self.running.Store(false)
}

// work makes random calls until the member stops or the faults end. Faults may make any call return an error.
func (m *member) work() {
	for !m.stopped.Load() && !m.calm() {
		to := pick(m.others(m.self)...)
		node, known := (*m.view.Load())[to.name]
		switch op := rand.N(8); {
		case op == 0:
			m.join(to)
		case op == 1:
			m.update(m.config.TCPTimeout)
		case op == 2:
			m.ping(to)
		case op == 3 && known:
			m.call("SendBestEffort", func() { m.list.SendBestEffort(&node.Node, seal("to "+to.name, rand.N(400))) })
		case op == 4 && known:
			m.call("SendReliable", func() { m.list.SendReliable(&node.Node, seal("to "+to.name, rand.N(pick(100, 20_000)))) })
		case op == 5:
			for range pick(1, 5) {
				m.broadcasts.QueueBroadcast(broadcast(seal("broadcast", rand.N(200))))
			}
		case op == 6 && m.encrypted:
			m.rotateKey()
		case op == 7:
			m.inspect()
		}
		time.Sleep(rand.N(pick(time.Millisecond, 10*m.config.ProbeInterval)))
	}
}

// inspect checks the calls that only read.
func (m *member) inspect() {
	defer m.toleratePanicAfterLeave()
	m.call("GetHealthScore, NumMembers or LocalNode", func() {
		if score := m.list.GetHealthScore(); score < 0 || score >= m.config.AwarenessMaxMultiplier {
			clustertest.Fail("the health score is in range", "it is %d, with a multiplier of at most %d", score, m.config.AwarenessMaxMultiplier)
		}
		if n := m.list.NumMembers(); n > len(m.hosts) || n == 0 && !m.left.Load() {
			clustertest.Fail("NumMembers is in range", "it is %d in a cluster of %d", n, len(m.hosts))
		}
		if name := m.list.LocalNode().Name; name != m.self.name {
			clustertest.Fail("LocalNode is the local node", "it is %s", name)
		}
	})
}

// keysAt returns a node's keys at a stage of key rotation. Every three stages add a key, use it and remove the old one.
func keysAt(stage int64) (all [][]byte, primary []byte) {
	key := func(n int64) []byte { return bytes.Repeat([]byte{byte(n)}, 16+8*int(n%3)) }
	if all = [][]byte{key(stage / 3)}; stage%3 > 0 {
		all = append(all, key(stage/3+1))
	}
	return all, key((stage + 1) / 3)
}

// rotateKey takes the next step of key rotation, once all nodes have taken the last one.
func (m *member) rotateKey() {
	if !m.rotating.TryLock() {
		return
	}
	defer m.rotating.Unlock()
	stage := m.self.keyStage.Load()
	if slices.ContainsFunc(m.hosts, func(h *host) bool { return h.keyStage.Load() < stage }) {
		return
	}
	before, _ := keysAt(stage)
	after, primary := keysAt(stage + 1)
	var err error
	switch stage % 3 {
	case 0:
		err = m.keyring.AddKey(after[1])
	case 1:
		err = m.keyring.UseKey(primary)
	case 2:
		err = m.keyring.RemoveKey(before[0])
	}
	if err != nil || !bytes.Equal(m.keyring.GetPrimaryKey(), primary) || len(m.keyring.GetKeys()) != len(after) {
		clustertest.Fail("keys rotate", "stage %d: error %v, keys %x", stage, err, m.keyring.GetKeys())
	}
	m.self.keyStage.Add(1)
}

// watch checks that Members agrees with the events and drops dead peers. It counts its own sleeps, so that the time for
// which this node is paused does not count.
func (m *member) watch() {
	type sighting struct {
		name          string
		starts, event int64 // stale news from a third node can bring a dead peer back, which restarts the count
	}
	listed := map[sighting]time.Duration{}
	for interval := 2 * m.config.ProbeInterval; !m.stopped.Load(); time.Sleep(interval) {
		v := m.view.Load()
		var names []string
		m.call("Members", func() {
			for _, n := range m.list.Members() {
				names = append(names, n.Name)
			}
		})
		slices.Sort(names)
		if want := slices.Sorted(maps.Keys(*v)); v == m.view.Load() && !slices.Equal(names, want) {
			clustertest.Fail("events agree with Members", "Members has %v, but the events give %v", names, want)
		}
		for _, h := range m.others(m.self) {
			if !h.running.Load() && slices.Contains(names, h.name) {
				s := sighting{h.name, h.starts.Load(), (*v)[h.name].event}
				if listed[s] += interval; listed[s] > m.detectionBound() {
					clustertest.Fail("a dead peer is removed", "%s has been down for %v, but Members has %v", h.name, listed[s], names)
				}
			}
		}
	}
}

// converge runs after the faults. It rejoins missing peers, as an application must after a long partition, and keeps the
// checker informed. Once its view is right, it sends each peer one final message.
func (m *member) converge() {
	m.self.settled.Store(true)
	for sent := false; !m.converged.Load(); time.Sleep(m.config.ProbeInterval) {
		problem, v := "", *m.view.Load()
		for _, h := range m.survivors() {
			switch p, known := v[h.name]; {
			case !known:
				problem = h.name + " is not a member"
				m.join(h)
			case !h.settled.Load():
				problem = h.name + " has not finished its workload"
			case string(p.Meta) != h.meta():
				problem = fmt.Sprintf("it has the metadata %q, want %q", p.Meta, h.meta())
			case h != m.self && m.ping(h) != nil:
				problem = h.name + " does not answer a ping"
			}
		}
		if m.absent != nil {
			if _, known := v[m.absent.name]; known || m.absent.running.Load() {
				problem = m.absent.name + " has not gone yet"
			}
		}
		if problem == "" && !sent {
			sent = true
			for _, h := range without(m.survivors(), m.self) {
				m.call("SendReliable", func() {
					if err := m.list.SendReliable(new(v[h.name].Node), seal("final to "+h.name, 1000)); err != nil {
						clustertest.Fail("SendReliable works without faults", "to %s: %v", h.name, err)
					}
				})
			}
		}
		m.self.problem.Store(&problem)
	}
}
