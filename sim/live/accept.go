package live

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"lightcone/sim"
)

func (t *transport) accept(listener net.Listener) error {
	conn, err := listener.Accept()
	if err != nil {
		return err
	}
	t.senders.addStranger(conn)
	t.workers.Go(func() {
		defer t.senders.remove(conn)
		defer context.AfterFunc(t.ctx, func() { conn.Close() })()
		t.report(fmt.Errorf("connection from %v: %w", conn.RemoteAddr(), t.receive(conn)))
	})
	return nil
}

// receive passes a connection's messages to the inbox until it fails. A full inbox stops it, so that the sender's queue overflows.
func (t *transport) receive(socket net.Conn) error {
	conn := socket
	if t.TLS != nil {
		conn = tls.Server(socket, t.mutualTLS())
	}
	conn.SetDeadline(time.Now().Add(helloTimeout))
	from, err := t.identify(conn)
	if err != nil {
		return err
	}
	t.senders.admit(socket, from)

	patient := &patientReader{conn: conn}
	buffered := bufio.NewReaderSize(patient, 64<<10)
	in := newDecoder(buffered, maxMessage)
	for {
		patient.isInFrame = false
		if _, err := buffered.Peek(1); err != nil {
			return err
		}
		patient.isInFrame = true
		var l letter
		size, err := in.decode(&l)
		if err != nil {
			return fmt.Errorf("receiving from %v: %w", from, err)
		}
		if l.Message == nil {
			return fmt.Errorf("receiving from %v: a frame has no message", from)
		}
		t.inbox.put(arrival{from, l.Message}, size)
	}
}

// identify reads the hello of a connection, and returns the peer that has sent it.
func (t *transport) identify(conn net.Conn) (sim.NodeID, error) {
	var h hello
	if _, err := newDecoder(conn, maxHello).decode(&h); err != nil {
		return 0, err
	}
	if want := t.helloFrom(h.From, t.ID); h != want || !t.has(h.From) || h.From == t.ID {
		return 0, fmt.Errorf("the peer says %+v, want another node with the same Cluster, Addrs and Servers: %+v", h, want)
	}
	if secure, ok := conn.(*tls.Conn); ok {
		chains := secure.ConnectionState().VerifiedChains
		if len(chains) == 0 {
			return 0, errors.New("the peer has no verified certificate")
		}
		if err := chains[0][0].VerifyHostname(h.From.String()); err != nil {
			return 0, fmt.Errorf("the peer claims to be %v: %w", h.From, err)
		}
	}
	return h.From, nil
}

// patientReader waits for the start of a frame forever, but not for its rest.
type patientReader struct {
	conn      net.Conn
	isInFrame bool
}

func (r *patientReader) Read(b []byte) (int, error) {
	var deadline time.Time
	if r.isInFrame {
		deadline = time.Now().Add(stallTimeout)
	}
	r.conn.SetReadDeadline(deadline)
	return r.conn.Read(b)
}

// senders bounds the incoming connections. A new one displaces an old one, which may be dead or idle on purpose.
type senders struct {
	mu        sync.Mutex
	strangers []net.Conn // the oldest first
	byPeer    map[sim.NodeID]net.Conn
}

func (s *senders) addStranger(conn net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.strangers) == maxStrangers {
		s.strangers[0].Close()
		s.strangers = slices.Delete(s.strangers, 0, 1)
	}
	s.strangers = append(s.strangers, conn)
}

func (s *senders) admit(conn net.Conn, peer sim.NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.forget(conn)
	if former := s.byPeer[peer]; former != nil {
		former.Close()
	}
	s.byPeer[peer] = conn
}

func (s *senders) remove(conn net.Conn) {
	conn.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.forget(conn)
}

func (s *senders) forget(conn net.Conn) {
	s.strangers = slices.DeleteFunc(s.strangers, func(other net.Conn) bool { return other == conn })
}
