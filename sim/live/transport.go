package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"time"

	"lightcone/sim"
)

// The limits of the network.
const (
	maxMessage    = 16 << 20 // bytes
	maxHello      = 1 << 10
	maxQueued     = 4096     // messages, for each peer and for the inbox
	maxQueuedSize = 32 << 20 // bytes, likewise
	maxStrangers  = 64       // incoming connections that have not yet said who they are

	helloTimeout = 5 * time.Second
	stallTimeout = 30 * time.Second // for the rest of a frame
	ackTimeout   = 5 * time.Second  // for TCP's acknowledgment of sent data; see limitRetransmission
	retryAfter   = 20 * time.Millisecond
)

// A connection carries a hello and then letters, in one direction. The letters are a stream of their own.
type (
	hello struct {
		Cluster        string
		Nodes, Servers int
		From, To       sim.NodeID
	}
	letter struct{ Message sim.Message }
)

// transport has the connections of one node.
type transport struct {
	Config
	ctx     context.Context
	cancel  func()
	workers sync.WaitGroup

	links   []*link // by peer; nil for the node itself
	inbox   *inbox
	senders senders
}

func listen(cfg Config) (*transport, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", cfg.Addrs[cfg.ID])
	if err != nil {
		return nil, fmt.Errorf("live: %w", err)
	}
	cfg.Log = cmp.Or(cfg.Log, slog.Default()).With("node", cfg.ID.String())
	t := &transport{Config: cfg, links: make([]*link, len(cfg.Addrs)), inbox: newInbox()}
	t.senders.byPeer = map[sim.NodeID]net.Conn{}
	t.ctx, t.cancel = context.WithCancel(context.Background())
	t.workers.Go(func() {
		<-t.ctx.Done()
		listener.Close()
		t.inbox.close()
	})
	for to := range sim.NodeID(len(cfg.Addrs)) {
		if to != cfg.ID {
			t.links[to] = newLink(t, to)
			t.repeat(t.links[to].serve)
		}
	}
	t.repeat(func() error { return t.accept(listener) })
	return t, nil
}

func (t *transport) close() {
	t.cancel()
	t.workers.Wait()
}

func (t *transport) helloFrom(from, to sim.NodeID) hello {
	return hello{Cluster: t.Cluster, Nodes: len(t.Addrs), Servers: cmp.Or(t.Servers, len(t.Addrs)), From: from, To: to}
}

// send never blocks. It returns an error only if the message cannot be encoded.
func (t *transport) send(to sim.NodeID, m sim.Message) error {
	if err := t.links[to].enqueue(m); err != nil {
		return fmt.Errorf("sending a %T to %v: %w", m, to, err)
	}
	return nil
}

// repeat calls f in the background until the transport closes. It pauses after an error, and logs each new one.
func (t *transport) repeat(f func() error) {
	t.workers.Go(func() {
		for previous := ""; t.ctx.Err() == nil; {
			err := f()
			if err == nil {
				continue
			}
			if err.Error() != previous {
				t.report(err)
			}
			previous = err.Error()
			select {
			case <-time.After(retryAfter):
			case <-t.ctx.Done():
			}
		}
	})
}

// report leaves out the ordinary ends of a connection.
func (t *transport) report(err error) {
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, net.ErrClosed) && t.ctx.Err() == nil {
		t.Log.Warn("live: " + err.Error())
	}
}
