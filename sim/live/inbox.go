package live

import (
	"sync"

	"lightcone/sim"
)

type arrival struct {
	from    sim.NodeID
	message sim.Message
}

// inbox has the messages that the node has yet to handle.
type inbox struct {
	ready chan struct{} // has a value once there is a message

	mu       sync.Mutex
	hasRoom  sync.Cond
	arrivals []arrival
	size     int // of their frames
	isClosed bool
}

func newInbox() *inbox {
	b := &inbox{ready: make(chan struct{}, 1)}
	b.hasRoom.L = &b.mu
	return b
}

// put waits until the inbox has room.
func (b *inbox) put(a arrival, size int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for !b.isClosed && (len(b.arrivals) >= maxQueued || b.size >= maxQueuedSize) {
		b.hasRoom.Wait()
	}
	b.arrivals = append(b.arrivals, a)
	b.size += size
	signal(b.ready)
}

func (b *inbox) take() []arrival {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := b.arrivals
	b.arrivals = nil
	b.size = 0
	b.hasRoom.Broadcast()
	return all
}

func (b *inbox) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.isClosed = true
	b.hasRoom.Broadcast()
}
