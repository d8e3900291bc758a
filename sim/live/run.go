package live

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"sync"
	"time"

	"lightcone/sim"
)

// Run runs p, which must be new, until ctx ends, and then returns nil. It returns an error at once if a handler panics, if a
// write or a sync fails, or if the process sends or stores a value that would not come back as it is, such as one whose type is
// not registered. To the protocol, each of these is a crash.
func Run(ctx context.Context, cfg Config, p sim.Process) error {
	if cfg.Dir == "" {
		return errors.New("live: Config.Dir is empty, want a directory; even a process without writes must count its restarts")
	}
	peers, err := listen(cfg) // first, so that a first start that fails here can be repeated
	if err != nil {
		return err
	}
	defer peers.close()
	disk, err := openStore(cfg)
	if err != nil {
		return err
	}
	defer disk.close()
	n := &node{Config: cfg, peers: peers, disk: disk, started: time.Now()}
	if err := n.boot(p); err != nil {
		return err
	}
	defer n.world.Close()
	return n.serve(ctx)
}

// node hosts the world of one process, and is that world's network, clock and observer.
//
// The world's disk is always full, so the engine holds back every write, and every message that waits for one. The node stores
// the writes, and releases them once they are synced.
type node struct {
	Config
	world   *sim.World
	peers   *transport
	disk    *store
	started time.Time

	isBooted bool
	arrivals []arrival // taken from the inbox, and not yet handled
	backlog  backlog
	err      error // of a message that cannot be sent, or a value that cannot be stored
}

func (n *node) serve(ctx context.Context) error {
	var syncer sync.WaitGroup
	defer syncer.Wait()
	batches := make(chan []write)
	defer close(batches)
	synced := make(chan error, 1)
	syncer.Go(func() {
		for batch := range batches {
			synced <- n.disk.commit(batch)
		}
	})

	alarm := time.NewTimer(0)
	defer alarm.Stop()
	for {
		n.handleArrivals()
		if err := n.world.RunUntil(max(n.now(), n.world.Now()+1)); err != nil || n.err != nil {
			return errors.Join(err, n.err)
		}
		if batch := n.backlog.beginSync(); batch != nil {
			batches <- batch
		}
		alarm.Reset(n.world.NextTime().Sub(n.now()))
		timers, messages := alarm.C, n.peers.inbox.ready
		if n.backlog.isFull() {
			timers, messages = nil, nil
		} else if len(n.arrivals) > 0 { // a timer's write has raised the backlog's limit since handleArrivals
			continue
		}
		// The world keeps any error of these calls, and RunUntil returns it.
		select {
		case <-ctx.Done():
			return nil
		case <-timers:
		case <-messages:
			n.arrivals = n.peers.inbox.take()
		case err := <-synced:
			if err != nil { // a failed sync is never retried, since the kernel may have dropped the pages
				return err
			}
			_ = n.world.ReleaseWrites(n.ID, n.backlog.endSync())
		}
	}
}

// handleArrivals delivers one message at a time, since any of them may fill the backlog. The world keeps any error.
func (n *node) handleArrivals() {
	for len(n.arrivals) > 0 && !n.backlog.isFull() {
		a := n.arrivals[0]
		n.arrivals[0] = arrival{} // lets the garbage collector free the message
		n.arrivals = n.arrivals[1:]
		_ = n.world.Inject(a.from, n.ID, a.message)
		_ = n.world.RunUntil(n.world.Now() + 1)
	}
}

// boot creates a world in which the node has its stored values and its incarnation, and in which p's Init is due.
func (n *node) boot(p sim.Process) (err error) {
	restartsLeft := n.disk.incarnation
	n.world, err = sim.New(sim.Config{
		Seed:    rand.Uint64(), // with a fixed seed, a restarted node would repeat its random numbers
		Nodes:   len(n.Addrs),
		Servers: n.Servers,
		New: func(id sim.NodeID) sim.Process {
			if id == n.ID && restartsLeft == 0 {
				return &guest{Process: p, stored: n.disk.values}
			}
			return absent{}
		},
		Network:   n,
		Clock:     func(sim.NodeID, *sim.Rand) sim.Clock { return n },
		Limits:    sim.Limits{Events: math.MaxUint64},
		Observers: []sim.Observer{n},
	})
	if err != nil {
		return fmt.Errorf("live: %w", err)
	}
	_ = n.world.RunUntil(0)
	for restartsLeft > 0 {
		restartsLeft--
		_ = n.world.Act(sim.Crash{Node: n.ID})
		_ = n.world.Act(sim.Recover{Node: n.ID})
	}
	n.isBooted = true
	return n.world.Act(sim.FullDisk{Name: "live", Node: n.ID})
}

// Route hands an outgoing message to the transport, and delivers any other at once.
func (n *node) Route(copies []sim.Copy, p *sim.Packet, _ *sim.Rand) []sim.Copy {
	if p.To == n.ID {
		return append(copies, sim.Copy{Delay: 1})
	}
	message := p.Message
	if p.Words != nil {
		message = *p.Words
	}
	switch err := n.peers.send(p.To, message); {
	case errors.Is(err, errTooLarge): // a client may have caused it, and must not be able to stop the node
		n.peers.report(err)
	case err != nil && n.err == nil:
		n.err = fmt.Errorf("live: %w", err)
	}
	return copies
}

// Wants selects the events for Observe.
func (n *node) Wants(k sim.Kind) bool { return k == sim.Persist || k == sim.Note && n.Note != nil }

// Observe collects the writes, and passes on the notes.
func (n *node) Observe(e *sim.Event) {
	if e.Kind == sim.Note {
		n.Note(e.Value)
		return
	}
	record := n.backlog.add
	if !n.isBooted { // the value comes from the file
		record = n.backlog.addDurable
	}
	if err := record(write{e.Text, e.Value}); err != nil && n.err == nil {
		n.err = fmt.Errorf("live: storing a %T under %q: %w", e.Value, e.Text, err)
	}
}

func (n *node) now() sim.Time { return sim.Time(time.Since(n.started)) }

// Read returns the real clock instead of the world's time t. After a stall, t is in the past, and a lease that was compared
// with t would seem valid after its end. Env.Elapsed needs the reading at time 0, before the process has started.
func (n *node) Read(t sim.Time) sim.Local {
	if t == 0 {
		return 0
	}
	return sim.Local(max(t, n.now()))
}

// When implements sim.Clock.
func (*node) When(l sim.Local) sim.Time { return sim.Time(l) }

// Wall gives the clock a time of day.
func (*node) Wall(sim.Time) sim.Local { return sim.Local(time.Now().UnixNano()) }
