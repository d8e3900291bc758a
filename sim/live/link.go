package live

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"sync"
	"syscall"
	"time"

	"lightcone/sim"
)

// link sends messages to one peer. A message is encoded at once, so that the queue can be bounded in bytes.
type link struct {
	*transport
	to    sim.NodeID
	ready chan struct{} // has a value once the queue has a message

	mu     sync.Mutex
	stream *encoder // each connection needs a new one
	frames []byte
	queued int
}

func newLink(t *transport, to sim.NodeID) *link {
	return &link{transport: t, to: to, ready: make(chan struct{}, 1), stream: newEncoder(maxMessage)}
}

func (l *link) enqueue(m sim.Message) (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.queued >= maxQueued || len(l.frames) >= maxQueuedSize {
		return nil // the message is lost
	}
	if l.frames, err = l.stream.append(l.frames, letter{m}); err != nil {
		l.reset()
		return err
	}
	l.queued++
	signal(l.ready)
	return nil
}

// reset loses the queued messages. The caller must hold the lock.
func (l *link) reset() {
	l.stream = newEncoder(maxMessage)
	l.frames = nil
	l.queued = 0
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// take exchanges the queue for an empty buffer. It returns false if the queue belongs to another stream by now.
func (l *link) take(stream *encoder, spare []byte) (frames []byte, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.stream != stream {
		signal(l.ready) // for the next connection
		return nil, false
	}
	frames = l.frames
	l.frames = spare[:0]
	l.queued = 0
	return frames, true
}

// pending returns the stream of the queued messages, or nil if there are none.
func (l *link) pending() *encoder {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.queued == 0 {
		return nil
	}
	return l.stream
}

// end loses what is left of a stream.
func (l *link) end(stream *encoder) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.stream == stream {
		l.reset()
	}
}

// serve waits for a message, connects to the peer, and sends until the connection ends.
func (l *link) serve() error {
	select {
	case <-l.ready:
	case <-l.ctx.Done():
		return nil
	}
	stream := l.pending()
	if stream == nil {
		return nil
	}
	defer l.end(stream)
	conn, err := l.dial()
	if err != nil {
		return fmt.Errorf("connecting to %v: %w", l.to, err)
	}
	// Notice at once that the peer has died. An idle link would otherwise lose its next message, such as a request for a vote.
	ctx, cancel := context.WithCancelCause(l.ctx)
	defer cancel(nil)
	context.AfterFunc(ctx, func() { conn.Close() })
	l.workers.Go(func() {
		_, err := conn.Read(make([]byte, 1))
		cancel(err)
	})

	greeting, err := newEncoder(maxHello).append(nil, l.helloFrom(l.ID, l.to))
	if err != nil {
		return err
	}
	var spare []byte
	for {
		frames, ok := l.take(stream, spare)
		if !ok {
			return nil
		}
		if greeting != nil {
			frames = append(greeting, frames...)
			greeting = nil
		}
		conn.SetWriteDeadline(time.Now().Add(stallTimeout))
		if _, err := conn.Write(frames); err != nil {
			return fmt.Errorf("sending to %v: %w", l.to, err)
		}
		spare = frames
		if cap(spare) > maxIdleBuffer {
			spare = nil
		}
		select {
		case <-l.ready:
		case <-ctx.Done():
			return fmt.Errorf("connection to %v: %w", l.to, context.Cause(ctx))
		}
	}
}

// limitRetransmission makes a socket fail once its data has gone unacknowledged for ackTimeout, so that the link connects anew.
// TCP doubles its pause with each retransmission. After a partition, a link would stay silent for about as long again.
func limitRetransmission(_, _ string, socket syscall.RawConn) error {
	var err error
	if failed := socket.Control(func(fd uintptr) { err = setAckTimeout(fd) }); failed != nil {
		return failed
	}
	return os.NewSyscallError("setsockopt", err)
}

func (l *link) dial() (net.Conn, error) {
	dialer := &net.Dialer{Timeout: helloTimeout, Control: limitRetransmission}
	if l.TLS == nil {
		return dialer.DialContext(l.ctx, "tcp", l.Addrs[l.to])
	}
	config := l.mutualTLS()
	config.ServerName = l.to.String()
	return (&tls.Dialer{NetDialer: dialer, Config: config}).DialContext(l.ctx, "tcp", l.Addrs[l.to])
}
