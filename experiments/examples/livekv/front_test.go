package main

import (
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// pipes is a listener for connections in memory.
type pipes chan net.Conn

func (p pipes) Accept() (net.Conn, error) {
	if conn, ok := <-p; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (p pipes) Close() error { close(p); return nil }
func (pipes) Addr() net.Addr { return &net.TCPAddr{} }

func TestTheFrontClosesAClientThatNeverReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		web := newFront(nil)
		closed := make(chan struct{})
		web.ConnState = func(_ net.Conn, state http.ConnState) {
			if state == http.StateClosed {
				close(closed)
			}
		}
		listener := make(pipes)
		go web.Serve(listener)
		defer web.Close()
		own, other := net.Pipe()
		listener <- other
		_, err := io.WriteString(own, "GET / HTTP/1.1\r\nHost: x\r\n\r\n")
		require.NoError(t, err)
		began := time.Now()
		select {
		case <-closed:
			require.Greater(t, time.Since(began), patience, "a slow majority must still get its answer through")
		case <-time.After(time.Minute):
			t.Error("the connection is still open")
		}
	})
}
