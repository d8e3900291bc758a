package raft

import (
	"cmp"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"net/netip"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"lightcone/sim/clustertest"
)

// node is one incarnation of a server's process.
type node struct {
	*run
	id      int
	store   *store
	pending atomic.Int32 // the number of calls that have not returned
}

// instance is the result of one call to raft.NewRaft.
type instance struct {
	*raft.Raft
	node      *node
	fsm       *fsm
	transport transport
	stopped   atomic.Bool // the harness has called Shutdown
	restart   chan struct{}
	pending   atomic.Int32 // the number of random calls in progress
	reloading sync.Mutex

	transferTerm atomic.Uint64 // the last term in which a leadership transfer started and failed
}

func name(id int) string { return fmt.Sprint("raft-", id) }

// number is the inverse of serverID.
func number(id raft.ServerID) int { return int(id[len(id)-1] - '0') }

func serverID(id int) raft.ServerID { return raft.ServerID(name(id)) }

func endpoint(id int) netip.AddrPort { return netip.AddrPortFrom(clustertest.Addr(name(id)), 7000) }

func address(id int) raft.ServerAddress { return raft.ServerAddress(endpoint(id).String()) }

// serve is the main function of a server. It starts the library again whenever it has been shut down.
func (r *run) serve(id int) (err error) {
	n := &node{run: r, id: id}
	if n.store, err = openStore("raft.log", n.stored); err != nil {
		return err
	}
	for !r.ended.Load() {
		if err := n.stayDown(); err != nil {
			return err
		}
		in, err := n.start()
		if err != nil && n.excuseRestart() {
			break
		}
		if err != nil {
			return err
		}
		go in.workload()
		go in.watch()
		<-in.restart
		in.shutdown()
		time.Sleep(rand.N(r.ticks(2)))
	}
	for n.pending.Load() > 0 {
		time.Sleep(r.tick)
	}
	r.finished[id].Store(true)
	return nil
}

func (n *node) start() (*instance, error) {
	in := &instance{node: n, fsm: &fsm{node: n, state: state{Values: map[string]string{}}}, restart: make(chan struct{}, 1)}
	notify := make(chan bool, 1)
	config := n.config
	config.LocalID, config.NotifyCh = serverID(n.id), notify
	transport, transportErr := n.listen()
	snapshots, snapshotsErr := raft.NewFileSnapshotStore(".", 2, os.Stderr)
	if err := cmp.Or(transportErr, snapshotsErr, syncDir()); err != nil {
		return nil, err
	}
	if err := n.bootstrap(&config, snapshots, transport); err != nil {
		return nil, err
	}
	in.transport = transport
	var logs raft.LogStore = n.store
	if n.logCache {
		logs, _ = raft.NewLogCache(8, logs)
	}
	var machine raft.FSM = in.fsm
	if n.batchFSM {
		machine = batchingFSM{in.fsm}
	}
	snapshotted := n.snapshotted()
	var err error
	if in.Raft, err = n.newRaft(&config, machine, logs, snapshotStore{snapshots, n}, transport); err != nil {
		return nil, fmt.Errorf("NewRaft: %w", err)
	}
	in.checkRecovered(snapshotted)
	clustertest.SetRole("follower", "")
	in.RegisterObserver(raft.NewObserver(nil, false, in.observe))
	go in.notifications(notify)
	return in, nil
}

// newRaft calls raft.NewRaft, which panics if the log does not reach back to the snapshot. If a known bug explains that,
// the panic becomes an error.
func (n *node) newRaft(config *raft.Config, machine raft.FSM, logs raft.LogStore, snapshots raft.SnapshotStore, t raft.Transport) (r *raft.Raft, err error) {
	returned := false
	defer func() {
		if !returned && n.excuseRestart() {
			err = fmt.Errorf("panic: %v", recover())
		}
	}()
	r, err = raft.NewRaft(config, machine, logs, n.store, snapshots, t)
	returned = true
	return r, err
}

// bootstrap gives an initial member its configuration. A crash can interrupt raft.BootstrapCluster between its two
// writes, after which it refuses to run again. So it runs on a store in memory, and the result is copied.
func (n *node) bootstrap(config *raft.Config, snapshots raft.SnapshotStore, transport raft.Transport) error {
	if n.id >= n.voters+n.nonvoters || n.bootstrapped[n.id].Load() {
		return nil
	}
	var members raft.Configuration
	for id := range n.voters + n.nonvoters {
		s := raft.Server{ID: serverID(id), Address: address(id)}
		if id >= n.voters {
			s.Suffrage = raft.Nonvoter
		}
		members.Servers = append(members.Servers, s)
	}
	memory, entry := raft.NewInmemStore(), new(raft.Log)
	err := errors.Join(raft.BootstrapCluster(config, memory, memory, snapshots, transport, members), memory.GetLog(1, entry),
		n.store.SetUint64([]byte(termKey), 1), n.store.StoreLog(entry))
	n.bootstrapped[n.id].Store(true)
	return err
}

// observe is an observer's filter, which the library calls at the moment of each change.
func (in *instance) observe(o *raft.Observation) bool {
	if state, ok := o.Data.(raft.RaftState); ok {
		term := in.node.store.term()
		clustertest.SetRole(strings.ToLower(state.String()), fmt.Sprint("term ", term))
		if state == raft.Leader {
			in.node.elected(term)
		}
	}
	return false
}

// notifications checks that NotifyCh alternates between gaining and losing leadership, and drains LeaderCh.
func (in *instance) notifications(notify <-chan bool) {
	for leader := false; ; {
		select {
		case <-in.LeaderCh():
		case now := <-notify:
			if now == leader && in.State() != raft.Shutdown {
				in.node.fail(notifyAlternates, "received %v twice in a row", now)
			}
			leader = now
		}
	}
}

// watch publishes the instance's configuration for the checks, and notices when it is time to shut down.
func (in *instance) watch() {
	for !in.stopped.Load() {
		if in.node.ended.Load() || in.node.isAbsent(in.node.id) || in.State() == raft.Shutdown {
			in.stop()
		}
		go func() { // old versions answer from the main loop, and may never answer
			if f := in.GetConfiguration(); f.Error() == nil && !in.stopped.Load() {
				in.node.configurations[in.node.id].Store(new(f.Configuration()))
			}
		}()
		time.Sleep(in.node.tick)
	}
}

// stop asks the node's main function to shut the instance down.
func (in *instance) stop() {
	select {
	case in.restart <- struct{}{}:
	default:
	}
}

func (in *instance) shutdown() {
	n := in.node
	in.stopped.Store(true)
	log.Print("harness: shutting down")
	removed := in.State() == raft.Shutdown
	err := in.call("Shutdown", n.quorumLimit(), func() error { return in.Shutdown().Error() })
	// Only the first call's future waits, and the library makes that call itself if it is removed.
	if err == nil && !n.config.ShutdownOnRemove {
		in.fsm.closed.Store(true)
	}
	// After ShutdownOnRemove, nobody has the future that waits for the goroutines and closes the transport.
	in.transport.Close()
	if removed {
		time.Sleep(n.ticks(5))
	}
}
