package planted

import "sync"

// Mailbox is an unbounded queue with one receiver.
type Mailbox struct {
	mu       sync.Mutex
	messages []string
	wake     chan struct{}
}

// NewMailbox returns an empty mailbox.
func NewMailbox() *Mailbox {
	return &Mailbox{wake: make(chan struct{})}
}

// Send adds a message. It never blocks.
func (m *Mailbox) Send(message string) {
	m.mu.Lock()
	m.messages = append(m.messages, message)
	m.mu.Unlock()
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

// Receive waits for the next message.
func (m *Mailbox) Receive() string {
	for {
		if message, ok := m.poll(); ok {
			return message
		}
		// Bug: lost wake-up. The channel has no buffer. If the last Send runs while the receiver is here, the
		// signal is dropped and the receiver waits forever.
		<-m.wake
	}
}

func (m *Mailbox) poll() (string, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.messages) == 0 {
		return "", false
	}
	message := m.messages[0]
	m.messages = m.messages[1:]
	return message, true
}
