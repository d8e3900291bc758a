//go:build linux

// Package speed compares clustertest with testing/synctest on the same three-node Raft test.
package speed

import (
	"fmt"
	"io"
	"net"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"lightcone/internal/testkit/tier"
	"lightcone/sim/clustertest"
)

const (
	rounds   = 7
	runs     = 20
	duration = time.Minute
)

var addresses = []raft.ServerAddress{"10.0.0.1:7000", "10.0.0.2:7000", "10.0.0.3:7000"}

// serve runs one server for the duration of the test. While it leads, it commits ten writes a second.
func serve(t *testing.T, transport *raft.NetworkTransport, commits *atomic.Int32) {
	config, store := raft.DefaultConfig(), raft.NewInmemStore()
	config.LocalID, config.LogOutput = raft.ServerID(transport.LocalAddr()), io.Discard
	r, err := raft.NewRaft(config, &raft.MockFSM{}, store, store, raft.NewInmemSnapshotStore(), transport)
	if err != nil {
		t.Error(err)
		return
	}
	var members raft.Configuration
	for _, a := range addresses {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(a), Address: a})
	}
	r.BootstrapCluster(members)
	for end := time.Now().Add(duration); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		if r.State() == raft.Leader && time.Until(end) > time.Second && r.Apply([]byte("x"), time.Second).Error() == nil {
			commits.Add(1)
		}
	}
	r.Shutdown().Error()
	transport.CloseStreams()
	if commits.Load() < 400 {
		t.Errorf("only %d writes were committed", commits.Load())
	}
}

// pipes is an in-memory network without latency, because synctest has no sockets.
type pipes struct {
	self   raft.ServerAddress
	queues map[raft.ServerAddress]chan net.Conn
	closed chan struct{}
}

func (p pipes) Network() string { return "pipe" }
func (p pipes) String() string  { return string(p.self) }
func (p pipes) Addr() net.Addr  { return p }
func (p pipes) Close() error    { close(p.closed); return nil }

func (p pipes) Accept() (net.Conn, error) {
	select {
	case c := <-p.queues[p.self]:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

func (p pipes) Dial(to raft.ServerAddress, _ time.Duration) (net.Conn, error) {
	a, b := net.Pipe()
	a.SetDeadline(time.Now().Add(2 * duration))
	b.SetDeadline(time.Now().Add(2 * duration))
	p.queues[to] <- b
	return a, nil
}

// rate returns the virtual seconds per CPU second of f, which makes all runs.
func rate(who int, f func()) float64 {
	cpu := func() float64 {
		var u syscall.Rusage
		syscall.Getrusage(who, &u)
		return time.Duration(u.Utime.Nano() + u.Stime.Nano()).Seconds()
	}
	before := cpu()
	f()
	return runs * duration.Seconds() / (cpu() - before)
}

// cluster runs the three servers under clustertest, over TCP.
func cluster(t *testing.T) func(*clustertest.Cluster) {
	return func(c *clustertest.Cluster) {
		var commits atomic.Int32
		for i, name := range []string{"a", "b", "c"} {
			c.Client(name, func() error {
				transport, err := raft.NewTCPTransport(string(addresses[i]), nil, 3, time.Second, io.Discard)
				if err == nil {
					serve(t, transport, &commits)
				}
				return err
			})
		}
	}
}

// bubble runs the three servers under synctest, over pipes.
func bubble(t *testing.T) {
	var commits atomic.Int32
	queues := map[raft.ServerAddress]chan net.Conn{}
	for _, a := range addresses {
		queues[a] = make(chan net.Conn, 1000)
	}
	for _, a := range addresses {
		go serve(t, raft.NewNetworkTransport(pipes{a, queues, make(chan struct{})}, 3, time.Second, io.Discard), &commits)
	}
	time.Sleep(4 * duration) // until the last connection has timed out
}

// TestSpeed needs GOMAXPROCS=1, at which synctest is fastest. The CPU time of clustertest includes starting its worker
// processes and its reruns. The two take turns, so that changes in the machine's speed affect both. The ratio still depends
// on the machine, so the test only reports it.
func TestSpeed(t *testing.T) {
	tier.OnlyFull(t, "measures the machine")
	t.Run("build", func(t *testing.T) { clustertest.RunN(t, 1, cluster(t)) })
	var ratios []float64
	for i := range rounds {
		t.Run(fmt.Sprint("round ", i+1), func(t *testing.T) {
			simulated := rate(syscall.RUSAGE_CHILDREN, func() { clustertest.RunN(t, runs, cluster(t)) })
			plain := rate(syscall.RUSAGE_SELF, func() {
				for range runs {
					synctest.Test(t, bubble)
				}
			})
			t.Logf("virtual seconds per CPU second: clustertest %.0f, synctest %.0f, ratio %.2f", simulated, plain, simulated/plain)
			ratios = append(ratios, simulated/plain)
		})
	}
	if len(ratios) < rounds { // in a worker process, or with -run
		return
	}
	slices.Sort(ratios)
	t.Logf("median ratio %.2f, from %.2f to %.2f", ratios[rounds/2], ratios[0], ratios[rounds-1])
}
