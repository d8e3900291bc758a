package correct

import "sync"

// Broker sends each event to all subscribers.
type Broker struct {
	// mu is held during a send, so that Shutdown cannot close a channel that is in use.
	mu          sync.Mutex
	subscribers []chan int
	shutDown    bool
}

// Subscribe returns a channel of events. The subscriber must receive until the channel is closed.
func (b *Broker) Subscribe() <-chan int {
	b.mu.Lock()
	defer b.mu.Unlock()
	events := make(chan int, 2)
	if b.shutDown {
		close(events)
		return events
	}
	b.subscribers = append(b.subscribers, events)
	return events
}

// Publish sends an event. It returns false after Shutdown.
func (b *Broker) Publish(event int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.shutDown {
		return false
	}
	for _, events := range b.subscribers {
		events <- event
	}
	return true
}

// Shutdown closes the subscribers' channels. It may be called more than once.
func (b *Broker) Shutdown() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.shutDown = true
	for _, events := range b.subscribers {
		close(events)
	}
	b.subscribers = nil
}
