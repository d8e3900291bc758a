package live

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func dialed(t *testing.T, cfg Config, id sim.NodeID) *Client {
	cfg.ID = id
	client, err := Dial(cfg)
	require.NoError(t, err)
	t.Cleanup(client.Close)
	return client
}

func requireServes(t *testing.T, client *Client, number int) {
	t.Helper()
	response, err := client.Call(t.Context(), 0, Put{Number: number}, anyResponse)
	require.NoError(t, err)
	require.Equal(t, Value{Number: number}, response)
}

func TestAPeerThatSendsGarbageIsCutOff(t *testing.T) {
	cfg, log := onLoopback(t, 3)
	started(t, cfg)
	client := dialed(t, cfg, 1)
	frame := func(v any) string {
		bytes, err := newEncoder(maxMessage).append(nil, v)
		require.NoError(t, err)
		return string(bytes)
	}
	greeting := frame(hello{Cluster: "test", Nodes: 3, Servers: 3, From: 2})
	huge := binary.BigEndian.AppendUint64([]byte{mark}, 1<<63)
	huge = binary.BigEndian.AppendUint32(huge, checksum(huge))
	number := 0
	for _, c := range []struct{ sent, want string }{
		{"GET / HTTP/1.1\r\n\r\n", "no valid header"},
		{frame(hello{Cluster: "other", Nodes: 3, Servers: 3, From: 2}), "same Cluster"},
		{frame(hello{Cluster: "test", Nodes: 3, Servers: 3, From: 7}), "same Cluster"},
		{frame(hello{Cluster: strings.Repeat("x", 2000)}), "too large"},
		{greeting + string(huge), "too large"},
		{greeting + frame(letter{Get{}})[:20], "ends after 20 bytes"},
		{greeting + string(appendFrame(nil, []byte("garbage"))), "cannot decode"},
		{greeting + frame(letter{}), "no message"},
	} {
		conn, err := net.Dial("tcp", cfg.Addrs[0])
		require.NoError(t, err)
		_, err = io.WriteString(conn, c.sent)
		require.NoError(t, err)
		conn.(*net.TCPConn).CloseWrite()
		require.Contains(t, <-log, c.want)
		conn.Close()
		number++
		requireServes(t, client, number)
	}
}

func TestIdleStrangersDoNotLockPeersOut(t *testing.T) {
	cfg, _ := onLoopback(t, 2)
	started(t, cfg)
	var idle []net.Conn
	for range maxStrangers + 1 {
		conn, err := net.Dial("tcp", cfg.Addrs[0])
		require.NoError(t, err)
		defer conn.Close()
		idle = append(idle, conn)
	}
	_, err := idle[0].Read(make([]byte, 1))
	require.Error(t, err)
	requireServes(t, dialed(t, cfg, 1), 1)
}

func TestAnOversizedMessageIsRefused(t *testing.T) {
	cfg, _ := onLoopback(t, 2)
	started(t, cfg)
	client := dialed(t, cfg, 1)
	requireServes(t, client, 1)
	_, err := client.Call(t.Context(), 0, Put{2, strings.Repeat("x", maxMessage)}, anyResponse)
	require.ErrorIs(t, err, errTooLarge)
	requireServes(t, client, 3)
}

func TestAQueueIsBounded(t *testing.T) {
	for _, padding := range []int{0, 1 << 20} {
		l := newLink(nil, 1)
		m := Put{Padding: strings.Repeat("x", padding)}
		for range 2 * maxQueued {
			require.NoError(t, l.enqueue(m))
		}
		require.LessOrEqual(t, l.queued, maxQueued)
		require.Less(t, len(l.frames), maxQueuedSize+2*padding+100)
	}
}

func TestACertificateMustMatchItsNode(t *testing.T) {
	cfg, log := onLoopback(t, 2)
	cfg.TLS = certified(1, "n0")
	started(t, cfg)
	foreign := certified(2, "n1")
	foreign.RootCAs = cfg.TLS.RootCAs
	for _, c := range []struct {
		tls  *tls.Config
		want string
	}{{certified(1, "n2"), "claims to be n1"}, {foreign, "certificate"}, {nil, "TLS handshake"}} {
		own := cfg
		own.TLS = c.tls
		own.Log = quiet
		client := dialed(t, own, 1)
		require.NoError(t, client.peers.send(0, Put{Number: 9}))
		require.Contains(t, <-log, c.want)
		client.Close()
	}
	cfg.TLS = certified(1, "n1")
	requireServes(t, dialed(t, cfg, 1), 1)
}

func TestAServerMustProveItsNameToo(t *testing.T) {
	cfg, log := onLoopback(t, 2)
	impostor := cfg
	impostor.TLS = certified(1, "n2")
	impostor.Log = quiet
	started(t, impostor)
	cfg.TLS = certified(1, "n1")
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		defer cancel()
		if line := <-log; !strings.Contains(line, "valid for n2, not n0") {
			t.Error(line)
		}
	}()
	_, err := dialed(t, cfg, 1).Call(ctx, 0, Get{}, anyResponse)
	require.ErrorIs(t, err, context.Canceled)
}
