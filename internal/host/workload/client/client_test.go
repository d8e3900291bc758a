package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host/workload"
)

// fixed is a transport with one response.
type fixed response

func (f fixed) send(context.Context, string, string) (response, error) { return response(f), nil }

func TestOnlyAClearResponseIsAValue(t *testing.T) {
	const unknown = "unknown"
	success := func(body string) fixed { return fixed{status: "200", body: body, ok: true} }
	at := func(path string) workload.Config { return workload.Config{Value: workload.Extraction{JSON: path}} }
	for name, c := range map[string]struct {
		cfg      workload.Config
		response fixed
		want     string
	}{
		"whole body":        {response: success("7\n"), want: "7"},
		"not found":         {response: fixed{status: "404", body: "no", absent: true}},
		"server error":      {response: fixed{status: "503"}, want: unknown},
		"large number":      {at("rows[0].{key}"), success(`{"rows":[{"k":12345678}]}`), "12345678"},
		"no such field":     {at("kvs.0.value"), success(`{"header":{}}`), ""},
		"cut off":           {at("value"), success(`{"val`), unknown},
		"error field":       {at("value"), success(`{"error":"no leader"}`), unknown},
		"error pattern":     {workload.Config{Error: "busy"}, success("busy"), unknown},
		"missing pattern":   {workload.Config{Missing: "^500 no key"}, fixed{status: "500", body: "no key"}, ""},
		"some other 404":    {workload.Config{Missing: "no key"}, fixed{status: "404", absent: true}, unknown},
		"base64 in pattern": {workload.Config{Value: workload.Extraction{Pattern: `v=(\S+)`, Base64: true}}, success("a v=NDI= b"), "42"},
	} {
		s := newStore(c.cfg)
		s.transport = c.response
		got, _, err := s.get("", "k")
		if err != nil {
			got = unknown
		}
		require.Equal(t, c.want, got, name)
	}
}

func TestFailedPutIsUnknownUnlessRejected(t *testing.T) {
	s := newStore(workload.Config{Rejected: "not the leader"})
	for body, certain := range map[string]bool{"not the leader": true, "leadership lost": false} {
		s.transport = fixed{status: "500", body: body}
		err := s.put("", "k", "1")
		require.Error(t, err)
		require.Equal(t, certain, errors.Is(err, errNoEffect))
	}
}

// redisServer answers one connection with the replies for its commands, and returns its address.
func redisServer(t *testing.T, replies map[string]string) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	go func() {
		conn, err := l.Accept()
		for in := bufio.NewReader(conn); err == nil; {
			var command response
			command, err = readReply(in)
			io.WriteString(conn, cmp.Or(replies[command.body], "-ERR unknown command")+"\r\n")
		}
	}()
	return l.Addr().String()
}

func TestRedisClientFollowsRedirects(t *testing.T) {
	owner := redisServer(t, map[string]string{"AUTH x": "+OK", "GET a": "$2\r\n42", "GET b": "$-1"})
	other := redisServer(t, map[string]string{"AUTH x": "+OK", "GET a": "-MOVED 15495 " + owner, "GET b": "-MOVED 3300 " + owner})
	s := newStore(workload.Config{Redis: true, Setup: []string{"AUTH x"}, Get: "GET {key}", Timeout: time.Hour})
	for key, want := range map[string]string{"a": "42", "b": ""} {
		got, _, err := s.get(other, key)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
	_, _, err := s.get(other, "c")
	require.ErrorContains(t, err, "unknown command")
}

func FuzzReply(f *testing.F) {
	for _, seed := range []string{"+OK\r\n", "$-1\r\n", "*2\r\n$1\r\na\r\n:7\r\n", "-ERR\r\n", "\n"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if r, err := readReply(bufio.NewReader(strings.NewReader(text))); err == nil {
			require.False(t, r.ok && r.absent)
			require.Less(t, len(r.body), len(text))
		}
	})
}
