//go:build linux

package clustertest_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/network"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

// unreliable loses, duplicates and reorders a fifth of the messages each.
type unreliable struct{}

func (unreliable) Route(dst []sim.Copy, _ *sim.Packet, r *sim.Rand) []sim.Copy {
	for range []int{0, 1, 1, 1, 2}[r.IntN(5)] {
		dst = append(dst, sim.Copy{Delay: r.Duration(time.Millisecond, 20*time.Millisecond)})
	}
	return dst
}

// serving returns the main function of a TCP server on port 80.
func serving(handle func(net.Conn)) func() error {
	return func() error {
		l, err := net.Listen("tcp", ":80")
		for err == nil {
			var conn net.Conn
			if conn, err = l.Accept(); err == nil {
				go handle(conn)
			}
		}
		return err
	}
}

func echo(conn net.Conn) {
	io.Copy(conn, conn)
	conn.Close()
}

func TestTCPIsAnOrderedByteStream(t *testing.T) {
	passes(t, 10, func(c *cluster) {
		c.Network, c.Duration = unreliable{}, time.Hour
		c.Node("server", serving(echo))
		c.Client("client", does(func() {
			sent := make([]byte, 1<<20)
			rand.NewChaCha8([32]byte{1}).Read(sent)
			conn := must(net.Dial("tcp", "server:80")).(*net.TCPConn)
			go func() {
				parts := net.Buffers{sent[:7], sent[7:1000], sent[1000:]}
				must(parts.WriteTo(conn))
				conn.CloseWrite()
			}()
			require.True(t, bytes.Equal(sent, must(io.ReadAll(conn))))
			require.Equal(t, "10.0.0.1:80", conn.RemoteAddr().String())
		}))
	})
}

func TestTCPSometimesSplitsAWrite(t *testing.T) {
	fails(t, 5, func(c *cluster) {
		c.Node("server", serving(echo))
		c.Client("client", func() error {
			conn, buf := must(net.Dial("tcp", "server:80")), make([]byte, 100)
			for range 50 {
				must(conn.Write(buf))
				if must(conn.Read(buf)) != len(buf) {
					return errors.New("short read")
				}
			}
			return nil
		})
	}, "main returned an error on client: short read")
}

// watchedNetwork calls a function for each packet.
type watchedNetwork func()

func (watch watchedNetwork) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	watch()
	return network.LAN().Route(dst, p, r)
}

// A write is served on the writer's own goroutine, where the clock would be the real one.
func TestNetworkModelRunsOnTheHost(t *testing.T) {
	start := time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)
	passes(t, 1, func(c *cluster) {
		var latest time.Duration
		c.Network = watchedNetwork(func() { latest = max(latest, time.Since(start).Abs()) })
		c.Node("server", serving(echo))
		c.Client("client", does(func() {
			conn := must(net.Dial("tcp", "server:80"))
			must(conn.Write([]byte("x")))
			must(conn.Read(make([]byte, 1)))
		}))
		c.Finally("the clock is virtual", func() error {
			if latest == 0 || latest > time.Second {
				return errors.New("the network model saw the time " + latest.String())
			}
			return nil
		})
	})
}

func TestTCPBackpressureAndDeadlines(t *testing.T) {
	passes(t, 3, func(c *cluster) {
		c.Node("server", serving(func(conn net.Conn) {
			time.Sleep(10 * time.Second)
			io.Copy(io.Discard, conn)
		}))
		c.Client("client", does(func() {
			conn, big := must(net.Dial("tcp", "server:80")), make([]byte, 4<<20)
			start := time.Now()
			conn.SetDeadline(start.Add(time.Second))
			n, err := conn.Write(big)
			require.ErrorIs(t, err, os.ErrDeadlineExceeded)
			require.Equal(t, time.Second, since(start))
			require.True(t, n > 0 && n < len(big))

			conn.SetDeadline(time.Time{})
			must(conn.Write(big))
			require.Greater(t, time.Since(start), 10*time.Second, "the write waits for the reader")

			time.AfterFunc(time.Second, func() { conn.SetReadDeadline(time.Now()) })
			_, err = conn.Read(big)
			require.ErrorIs(t, err, os.ErrDeadlineExceeded)

			conn.SetDeadline(time.Time{})
			time.AfterFunc(time.Second, func() { conn.Close() })
			_, err = conn.Read(big)
			require.ErrorIs(t, err, net.ErrClosed)
		}))
	})
}

func TestPartitionStallsTCP(t *testing.T) {
	for name, cut := range map[string]sim.Cut{
		"both ways": {Name: "c", From: []sim.NodeID{0}, To: []sim.NodeID{1}},
		"requests":  {Name: "c", From: []sim.NodeID{1}, To: []sim.NodeID{0}, OneWay: true},
		"replies":   {Name: "c", From: []sim.NodeID{0}, To: []sim.NodeID{1}, OneWay: true},
	} {
		t.Run(name, func(t *testing.T) {
			passes(t, 2, func(c *cluster) {
				c.Faults = schedule(at(time.Second, cut), at(10*time.Second, sim.Heal{Name: "c"}))
				c.Node("server", serving(echo))
				c.Client("client", does(func() {
					conn := must(net.Dial("tcp", "server:80"))
					time.Sleep(2 * time.Second)
					_, err := net.DialTimeout("tcp", "server:80", time.Second)
					require.ErrorContains(t, err, "i/o timeout")
					must(conn.Write([]byte{7}))
					must(conn.Read(make([]byte, 1)))
					// Retransmissions back off: 0.2, 0.4, ... 6.4 s after the first attempt at 3 s add up to 15.6 s.
					require.InDelta(t, 15.6, time.Duration(clustertest.Now()).Seconds(), 0.05)
				}))
			})
		})
	}
}

func TestCrashedPeerResetsOrGoesSilent(t *testing.T) { inBothPlaces(t, testCrashedPeer) }

func testCrashedPeer(t *testing.T, place placer) {
	passes(t, 12, place(func(c *cluster) {
		reportReset := sometimesReported(c, "reset")
		reportSilence := sometimesReported(c, "silent")
		c.Faults = schedule(at(time.Second, sim.Crash{}), at(5*time.Second, sim.Recover{}))
		c.Node("server", serving(echo))
		c.Client("client", does(func() {
			conn := must(net.Dial("tcp", "server:80"))
			time.Sleep(2 * time.Second)
			_, dialErr := net.DialTimeout("tcp", "server:80", time.Second)
			_, err := conn.Read(make([]byte, 1))
			require.ErrorIs(t, err, syscall.ECONNRESET)
			if now := time.Duration(clustertest.Now()); errors.Is(dialErr, syscall.ECONNREFUSED) {
				require.Less(t, now, 3*time.Second)
				reportReset()
			} else {
				require.InDelta(t, 15, now.Seconds(), 0.1, "Go's first keepalive probe finds the restarted peer")
				reportSilence()
			}
		}))
	}))
}

func TestUDP(t *testing.T) {
	passes(t, 2, func(c *cluster) {
		c.Network = unreliable{}
		c.Node("server", func() error {
			conn, buf := must(net.ListenUDP("udp", &net.UDPAddr{Port: 53})), make([]byte, 10)
			for {
				n, _, _, from, err := conn.ReadMsgUDP(buf, nil)
				if err != nil {
					return err
				}
				must(conn.WriteTo(buf[:n], from))
			}
		})
		c.Client("client", does(func() {
			conn := must(net.Dial("udp", "server:53"))
			for i := range 200 {
				must(conn.Write([]byte{byte(i)}))
			}
			conn.SetReadDeadline(time.Now().Add(time.Second))
			copies, reordered, last, buf := map[int]int{}, false, 0, make([]byte, 10)
			for n, err := conn.Read(buf); err == nil; n, err = conn.Read(buf) {
				require.Equal(t, 1, n)
				copies[int(buf[0])]++
				reordered, last = reordered || int(buf[0]) < last, int(buf[0])
			}
			require.True(t, reordered)
			require.Less(t, len(copies), 200, "some are lost")
			require.Greater(t, slices.Max(slices.Collect(maps.Values(copies))), 1, "some are duplicated")
			_, err := conn.Write(make([]byte, 70_000))
			require.ErrorIs(t, err, syscall.EMSGSIZE)
		}))
	})
}

var listeners []net.Listener

func TestAddresses(t *testing.T) {
	passes(t, 1, func(c *cluster) {
		c.Node("db.internal", does(func() {
			listeners = []net.Listener{must(net.Listen("tcp", "localhost:1")), must(net.Listen("tcp", "db.internal:2"))}
			_, err := net.Listen("tcp", ":2")
			require.ErrorIs(t, err, syscall.EADDRINUSE)
			_, err = net.Listen("tcp", "client:3")
			require.ErrorIs(t, err, syscall.EADDRNOTAVAIL)
			must(net.Dial("tcp", "127.0.0.1:1"))
		}))
		c.Client("client", does(func() {
			require.Equal(t, []string{clustertest.Addr("db.internal").String()}, must(net.LookupHost("db.internal")))
			must(net.Dial("tcp", "db.internal:2"))
			for address, want := range map[string]string{
				"db.internal:1": "connection refused", "localhost:2": "connection refused",
				"nobody.invalid:80": "no such host", "192.0.2.1:80": "network is unreachable",
			} {
				_, err := net.Dial("tcp", address)
				require.ErrorContains(t, err, want)
			}
		}))
	})
}

func TestNodesCannotReachRealSockets(t *testing.T) {
	real := must(net.Listen("tcp", "127.0.0.1:0")) // each worker has its own
	defer real.Close()
	passes(t, 1, alone(func() {
		_, err := net.Dial("tcp", real.Addr().String())
		require.ErrorIs(t, err, syscall.ECONNREFUSED)
		must(net.Listen("tcp", real.Addr().String()))
	}))
}

func TestDefaultHTTPClientKeepsNodesApart(t *testing.T) {
	passes(t, 3, func(c *cluster) {
		var connections atomic.Int32
		c.Node("server", (&http.Server{
			Handler:     http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.RemoteAddr) }),
			ConnContext: func(ctx context.Context, _ net.Conn) context.Context { connections.Add(1); return ctx },
		}).ListenAndServe)
		for i, name := range []string{"alice", "bob"} {
			c.Client(name, does(func() {
				for range 3 {
					time.Sleep(time.Duration(2+i) * time.Second)
					body := must(io.ReadAll(must(http.Get("http://server/")).Body))
					require.Contains(t, string(body), clustertest.Addr(name).String()+":")
				}
			}))
		}
		c.Finally("reuse", does(func() { require.EqualValues(t, 2, connections.Load()) }))
	})
}

func TestHTTP2OverTLS(t *testing.T) {
	passes(t, 3, func(c *cluster) {
		c.Network = unreliable{}
		c.Node("server", does(func() {
			must(0, os.WriteFile("index.txt", bytes.Repeat([]byte("x"), 100_000), 0o644))
			s := httptest.NewUnstartedServer(http.FileServer(http.Dir(".")))
			s.Listener, s.EnableHTTP2 = must(net.Listen("tcp", ":443")), true
			s.StartTLS()
		}))
		c.Client("client", does(func() {
			client := http.Client{Transport: &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
			r := must(client.Get("https://server/index.txt"))
			require.Equal(t, 2, r.ProtoMajor)
			require.Len(t, must(io.ReadAll(r.Body)), 100_000)
		}))
	})
}
