package main

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host/workload"
	"lightcone/internal/testkit/mutants"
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
		"error as the body": {response: success(`{"error":{"code":14}}`), want: unknown},
		"empty error":       {at("value"), success(`{"error":"","ok":false}`), ""},
		"accepted":          {response: fixed{status: "202", ok: true, accepted: true}, want: unknown},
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
		require.Equal(t, certain, hasNoEffect(err))
	}
}

func TestPutSucceedsOnlyIfConfirmed(t *testing.T) {
	s := newStore(workload.Config{})
	for body, confirmed := range map[string]bool{
		"OK":                                 true,
		`{"error":null,"ok":true}`:           true,
		`{"error":{"code":0,"message":""}}`:  true,
		`{"error":{"code":0,"text":"done"}}`: true,
		`{"error":"OK"}`:                     true,
		`{"errors":[]}`:                      true,
		`{"error":"busy"}`:                   false,
		`{"Error":{"code":14}}`:              false,
		`{"errors":[{"message":"busy"}]}`:    false,
		`{"ok":false}`:                       false,
		`{"success":false}`:                  false,
	} {
		s.transport = fixed{status: "200", body: body, ok: true}
		err := s.put("", "k", "1")
		require.Equal(t, confirmed, err == nil, body)
		require.False(t, hasNoEffect(err), body)
	}
}

func TestErrorPatternReplacesTheCheckForJSONErrors(t *testing.T) {
	s := newStore(workload.Config{Error: "busy"})
	s.transport = fixed{status: "200", body: `{"error":"all is well"}`, ok: true}
	require.NoError(t, s.put("", "k", "1"))
}

// inTurn is a transport that gives its responses one after the other.
type inTurn []response

func (r *inTurn) send(context.Context, string, string) (response, error) {
	next := (*r)[0]
	*r = (*r)[1:]
	return next, nil
}

func TestCorruptValueStandsIfMissingKeysAreErrors(t *testing.T) {
	failure := response{status: "500"}
	s := &session{store: newStore(workload.Config{})}
	seven := response{status: "200", body: "7", ok: true}
	s.transport = &inTurn{failure, seven, failure}
	value, err := s.unlessBlank("", "k", "garbage")
	require.NoError(t, err)
	require.Equal(t, "garbage", value)

	s.transport = &inTurn{failure, failure}
	_, err = s.unlessBlank("", "k", "null")
	require.Error(t, err, "a fault may be the cause of the first error")

	s.transport = &inTurn{failure, seven, {status: "200", body: "null", ok: true}}
	value, err = s.unlessBlank("", "k", "null")
	require.NoError(t, err)
	require.Empty(t, value, "a fault has ended after the first error")
}

func TestRedirectToAnotherPageMayFollowTheWrite(t *testing.T) {
	for path, certain := range map[string]bool{"/k": true, "/view/k": false} {
		gone := httptest.NewServer(nil)
		server := httptest.NewServer(http.RedirectHandler(gone.URL+path, http.StatusFound))
		defer server.Close()
		gone.Close()
		s := newStore(workload.Config{Put: "PUT /{key} {value}", Timeout: time.Hour})
		err := s.put(server.Listener.Addr().String(), "k", "1")
		require.ErrorContains(t, err, "refused")
		require.Equal(t, certain, hasNoEffect(err), path)
	}
}

func TestHostHeaderNamesTheVirtualHost(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/old" {
			http.Redirect(w, r, "https://"+r.Host+"/new", http.StatusPermanentRedirect)
			return
		}
		io.WriteString(w, r.Host+" "+r.TLS.ServerName)
	}))
	defer server.Close()
	address := server.Listener.Addr().String()
	got, _, err := storeWithVirtualHost(address).get(address, "old")
	require.NoError(t, err)
	require.Equal(t, "kv.invalid:8443 kv.invalid", got)
}

func storeWithVirtualHost(servers ...string) *store {
	headers := map[string]string{"host": "kv.invalid:8443"}
	return newStore(workload.Config{Servers: servers, TLS: true, Get: "GET /{key}", Headers: headers, Timeout: time.Hour})
}

func TestRedirectKeepsTheVirtualHostOnlyAmongTheServers(t *testing.T) {
	target := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, r.Host+" "+r.TLS.ServerName)
	}))
	defer target.Close()
	byAddress := target.Listener.Addr().String()
	byName := strings.Replace(byAddress, "127.0.0.1", "localhost", 1)
	const virtual = "kv.invalid:8443 kv.invalid"
	for name, c := range map[string]struct{ to, server, want string }{
		"a server":      {byName, byName, virtual},
		"an IP address": {byAddress, byName, virtual},
		"another name":  {byName, "db:443", byName + " localhost"},
	} {
		follower := httptest.NewTLSServer(http.RedirectHandler("https://"+c.to, http.StatusTemporaryRedirect))
		defer follower.Close()
		from := follower.Listener.Addr().String()
		got, _, err := storeWithVirtualHost(from, c.server).get(from, "k")
		require.NoError(t, err, name)
		require.Equal(t, c.want, got, name)
	}
}

// answer gives the replies for the commands on a connection. The words of a command are separated by spaces.
func answer(conn net.Conn, replies map[string]string) {
	defer conn.Close()
	in := bufio.NewReader(conn)
	for command, err := readReply(in); err == nil; command, err = readReply(in) {
		io.WriteString(conn, cmp.Or(replies[command.body], "-ERR unknown command")+"\r\n")
	}
}

// redisServer answers one connection, and returns its address. secure may be nil.
func redisServer(t *testing.T, secure *tls.Config, replies map[string]string) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	if secure != nil {
		l = tls.NewListener(l, secure)
	}
	go func() {
		if conn, err := l.Accept(); err == nil {
			answer(conn, replies)
		}
	}()
	return l.Addr().String()
}

func TestRedisClientUsesTLS(t *testing.T) {
	donor := httptest.NewTLSServer(nil) // it has a certificate
	donor.Close()
	server := redisServer(t, donor.TLS, map[string]string{"AUTH my pass": "+OK", "GET a": "+42"})
	s := newStore(workload.Config{Redis: true, TLS: true, Setup: []string{`AUTH "my pass"`}, Get: "GET {key}", Timeout: time.Hour})
	got, _, err := s.get(server, "a")
	require.NoError(t, err)
	require.Equal(t, "42", got)
}

func TestRedirectNamesItsServerInAnyForm(t *testing.T) {
	for _, c := range []struct{ from, reply, to string }{
		{"db:6379", "-MOVED 3999 :6380", "db:6380"},
		{"[fd00::1]:6379", "-ASK 3999 :6380", "[fd00::1]:6380"},
		{"db:6379", "-MOVED 3999 fd00::1:4:6379", "[fd00::1:4]:6379"},
		{"db:6379", "-MOVED 3999 [fd00::1]:6379", "[fd00::1]:6379"},
		{"db:6379", "-REDIRECT primary:6379", "primary:6379"},
		{"db:6379", "!13\r\nMOVED 1 b:123", "b:123"},
	} {
		replies := map[string]map[string]string{c.from: {"GET a": c.reply}, c.to: {"ASKING": "+OK", "GET a": "+42"}}
		transport := &redisTransport{connections: map[string]*redisConnection{}}
		transport.dial = func(_ context.Context, _, address string) (net.Conn, error) {
			client, server := net.Pipe()
			t.Cleanup(func() { client.Close() })
			go answer(server, replies[address])
			return client, nil
		}
		r, err := transport.send(t.Context(), c.from, "GET a")
		require.NoError(t, err, c.reply)
		require.Equal(t, "+ 42", r.text(), c.reply)
	}
}

func TestRepliesOfBothVersionsAreRead(t *testing.T) {
	for reply, want := range map[string]response{
		"_":                         {status: "_", absent: true},
		"*-1":                       {status: "*", body: "-1", absent: true},
		"#t":                        {status: "#", body: "t", ok: true},
		",1.23":                     {status: ",", body: "1.23", ok: true},
		"(34928":                    {status: "(", body: "34928", ok: true},
		"!21 SYNTAX_invalid_syntax": {status: "-", body: "SYNTAX_invalid_syntax"},
		"=15 txt:Some_string":       {status: "=", body: "Some_string", ok: true},
		"%2 +first :1 +second *0":   {status: "%", body: "first 1 second ", ok: true},
		"~2 +orange _":              {status: "~", body: "orange", ok: true},
		"|1 +ttl :3600 $1 7":        {status: "$", body: "7", ok: true},
		"*2 :1 |1 +ttl :3600 :2":    {status: "*", body: "1 2", ok: true},
		">2 +invalidate *1 +k :7":   {status: ":", body: "7", ok: true},
	} {
		in := bufio.NewReader(strings.NewReader(strings.ReplaceAll(reply+" ", " ", "\r\n")))
		got, err := readReply(in)
		require.NoError(t, err, reply)
		require.Equal(t, want, got, reply)
		require.Zero(t, in.Buffered(), reply)
	}
	for _, reply := range []string{"$-2\r\n", "%-1\r\n", "$1\r\nabc\r\n", "HTTP/1.1 400\r\n"} {
		_, err := readReply(bufio.NewReader(strings.NewReader(reply)))
		require.ErrorContains(t, err, "does not follow", reply)
	}
}

func TestCommandIsSplitAsByRedisCLI(t *testing.T) {
	for command, want := range map[string][]string{
		` AUTH  "my pass" `:      {"AUTH", "my pass"},
		`SET "" 'it\'s \n'`:      {"SET", "", `it's \n`},
		`SET "\xff\n\"\\\q\xg"`:  {"SET", "\xff\n\"\\qxg"},
		`JSON.SET k $ {"v":"1"}`: {"JSON.SET", "k", "$", `{"v":"1"}`},
		`AUTH "open`:             nil,
		`AUTH "a"b`:              nil,
	} {
		got, err := workload.RedisWords(command)
		require.Equal(t, want, got, command)
		require.Equal(t, want == nil, err != nil, command)
	}
}

func TestRedisClientFollowsRedirects(t *testing.T) {
	owner := redisServer(t, nil, map[string]string{"AUTH x": "+OK", "GET a": "$2\r\n42", "GET b": "$-1"})
	other := redisServer(t, nil, map[string]string{"AUTH x": "+OK", "GET a": "-MOVED 15495 " + owner, "GET b": "-MOVED 3300 " + owner})
	s := newStore(workload.Config{Redis: true, Setup: []string{"AUTH x"}, Get: "GET {key}", Timeout: time.Hour})
	for key, want := range map[string]string{"a": "42", "b": ""} {
		got, _, err := s.get(other, key)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
	_, _, err := s.get(other, "c")
	require.ErrorContains(t, err, "unknown command")
}

func TestNullReplyConfirmsAnUnconditionalPut(t *testing.T) {
	for put, confirmed := range map[string]bool{
		"SET a 1 GET":     true,
		"GETSET a 1":      true,
		"SET a 1 nx":      false,
		"SET a 1 XX GET":  false,
		"EVAL script 1 a": false,
	} {
		for _, null := range []string{"$-1", "_"} {
			server := redisServer(t, nil, map[string]string{put: null})
			err := newStore(workload.Config{Redis: true, Put: put, Timeout: time.Hour}).put(server, "a", "1")
			require.Equal(t, confirmed, err == nil, "%s: %v", put, err)
			require.False(t, hasNoEffect(err), put)
		}
	}
}

func TestNullReplyIsNoValueIfMissingKeysLookDifferent(t *testing.T) {
	server := redisServer(t, nil, map[string]string{"GET a": "$-1"})
	_, _, err := newStore(workload.Config{Redis: true, Get: "GET {key}", Missing: "no such key", Timeout: time.Hour}).get(server, "a")
	require.Error(t, err)
}

func FuzzReply(f *testing.F) {
	for _, seed := range []string{"+OK\r\n", "$-1\r\n", "*2\r\n$1\r\na\r\n:7\r\n", "-ERR\r\n", "%1\r\n_\r\n=5\r\ntxt:a\r\n", "\n"} {
		mutants.Add(f, seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if r, err := readReply(bufio.NewReader(strings.NewReader(text))); err == nil {
			require.False(t, r.ok && r.absent)
			require.Less(t, len(r.body), len(text))
		}
	})
}

func TestValuesDoNotResembleAStatus(t *testing.T) {
	written := func(cfg workload.Config) (values []string) {
		cfg.Clients = 1
		s := newSession(cfg, time.Time{})
		for range 600 {
			values = append(values, s.nextValue())
		}
		return values
	}
	values := written(workload.Config{Missing: "404", Error: "500", Rejected: "503"})
	for _, status := range []string{"404", "500", "503"} {
		require.NotContains(t, values, status)
	}
	require.Equal(t, "603", values[599])
	require.Equal(t, "600", written(workload.Config{Missing: "^404", Error: "^5"})[599])
}
