//go:build linux

package reproductions

import (
	"io"
	"net"
	"testing"
	"time"
)

// startDelayProxy forwards TCP connections to target until the test ends, and returns its own address.
// It delays the data in each direction, but not the opening of a connection.
func startDelayProxy(t *testing.T, target string, delay time.Duration) string {
	t.Helper()
	listener, err := net.Listen("tcp", freeAddress(t))
	check(t, err)
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("tcp", target)
			if err != nil { // the target is down
				client.Close()
				continue
			}
			go copyDelayed(server, client, delay)
			go copyDelayed(client, server, delay)
		}
	}()
	return listener.Addr().String()
}

// A chunk is data in flight.
type chunk struct {
	data []byte
	due  time.Time
}

// copyDelayed copies until from ends, and closes to once the data in flight has arrived.
// Reading continues while a chunk waits, so that delays do not add up.
func copyDelayed(to io.WriteCloser, from io.Reader, delay time.Duration) {
	const maxInFlight = 256
	inFlight := make(chan chunk, maxInFlight)
	go func() {
		defer close(inFlight)
		for {
			buffer := make([]byte, 4096)
			n, err := from.Read(buffer)
			if n > 0 {
				inFlight <- chunk{data: buffer[:n], due: time.Now().Add(delay)}
			}
			if err != nil {
				return
			}
		}
	}()
	for c := range inFlight {
		time.Sleep(time.Until(c.due))
		_, _ = to.Write(c.data) // if the connection is broken, the copy in the other direction closes from
	}
	to.Close()
}
