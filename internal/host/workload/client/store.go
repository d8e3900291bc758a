package main

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/host/workload"
)

// response is what a server has sent, in either protocol.
type response struct {
	status string // such as 200 or 404; in the Redis protocol, the first character of the reply
	body   string
	ok     bool // the status means success
	absent bool // the status means that there is no such key

	accepted bool // despite ok, the request may be carried out later or never (RFC 9110, section 15.3.3)
}

// text returns the response as the user's patterns see it.
func (r response) text() string { return strings.TrimSpace(r.status + " " + r.body) }

// errResponse is wrapped by the error of a request that a server has responded to.
var errResponse = errors.New(workload.Responded)

func (r response) asError() error { return fmt.Errorf("%w is %.200q", errResponse, r.text()) }

// noEffectError is the error of a request that certainly has no effect. Any other error leaves that unknown.
type noEffectError struct{ cause error }

func (e noEffectError) Error() string { return e.cause.Error() + " (no effect)" }
func (e noEffectError) Unwrap() error { return e.cause }

func hasNoEffect(err error) bool { return errors.As(err, new(noEffectError)) }

// errAccepted is wrapped by the error of a put that a server has taken, but not confirmed.
var errAccepted = errors.New("accepted, but not confirmed")

// The limits of one request.
const (
	maxRedirects = 5
	longestBody  = 1 << 20
)

// transport sends a request to a server, and follows redirects. It never sends a request again that may have arrived.
type transport interface {
	send(ctx context.Context, server, request string) (response, error)
}

// store turns puts and gets into requests, and interprets the responses.
type store struct {
	workload.Config
	transport transport

	missing, failed, rejected, value *regexp.Regexp // each may be nil
}

func newStore(cfg workload.Config) *store {
	compile := func(pattern string) *regexp.Regexp {
		if pattern == "" {
			return nil
		}
		return regexp.MustCompile(pattern) // the scenario has checked it
	}
	s := &store{
		Config:    cfg,
		transport: newHTTPTransport(cfg),
		missing:   compile(cfg.Missing),
		failed:    compile(cfg.Error),
		rejected:  compile(cfg.Rejected),
		value:     compile(cfg.Value.Pattern),
	}
	if cfg.Redis {
		t := &redisTransport{dial: dial, setup: cfg.Setup, connections: map[string]*redisConnection{}}
		if cfg.TLS {
			t.dial = dialTLS("")
		}
		s.transport = t
	}
	return s
}

func matches(pattern *regexp.Regexp, r response) bool {
	return pattern != nil && pattern.MatchString(r.text())
}

func (s *store) send(server, request string) (response, error) {
	ctx, cancel := context.WithTimeout(context.Background(), s.Timeout)
	defer cancel()
	r, err := s.transport.send(ctx, server, request)
	switch {
	case err != nil:
		return r, err
	case matches(s.rejected, r):
		return r, noEffectError{r.asError()}
	}
	return r, nil
}

// execute sends a request whose response has no value.
func (s *store) execute(server, request string) (response, error) {
	r, err := s.send(server, request)
	if err == nil && (!r.ok || matches(s.failed, r)) {
		return r, r.asError()
	}
	return r, err
}

// put returns nil only if the server has confirmed the write.
func (s *store) put(server, key, value string) error {
	r, err := s.execute(server, workload.Fill(s.Put, key, value))
	switch {
	case err != nil:
		return err
	case s.failed == nil && reportsError(r.body, "success", "ok"):
		return r.asError()
	case r.accepted:
		return fmt.Errorf("%w (%w)", r.asError(), errAccepted)
	}
	return nil
}

// get returns the value of a key, or "" if it has none. The client never writes an empty value.
func (s *store) get(server, key string) (string, response, error) {
	r, err := s.send(server, workload.Fill(s.Get, key, ""))
	switch {
	case err != nil, matches(s.missing, r):
		return "", r, err
	case matches(s.failed, r):
		return "", r, r.asError()
	case r.absent && s.missing == nil:
		return "", r, nil
	case !r.ok, r.accepted:
		return "", r, r.asError()
	}
	value, err := s.extract(r.body, key)
	// An error says nothing about the key. A field ok that is false may well mean that it is missing.
	if s.failed == nil && !isClientValue(value) && reportsError(r.body, "success") {
		err = errors.New("it reports an error")
	}
	if err == nil && value == "" && s.missing != nil {
		err = errors.New("it has no value, and does not match the pattern for a missing key")
	}
	if err != nil {
		return "", r, fmt.Errorf("%w: %w", r.asError(), err)
	}
	return value, r, nil
}

// isClientValue reports whether a client may have written a value.
func isClientValue(value string) bool {
	number, err := strconv.Atoi(value)
	return err == nil && number > 0
}

// reportsError reports whether a body is a JSON object that tells of an error, as some servers send with the status 200.
// It does if it sets error or errors, or if one of the flags is false.
func reportsError(body string, flags ...string) bool {
	var fields map[string]any
	if json.Unmarshal([]byte(body), &fields) != nil {
		return false
	}
	for name, value := range fields {
		name = strings.ToLower(name)
		if (name == "error" || name == "errors") && !meansNoError(value) || slices.Contains(flags, name) && value == false {
			return true
		}
	}
	return false
}

// isZero reports whether a JSON value has nothing but null, false, 0 and "" in it.
func isZero(value any) bool {
	isSet := func(part any) bool { return !isZero(part) }
	switch v := value.(type) {
	case map[string]any:
		return !slices.ContainsFunc(slices.Collect(maps.Values(v)), isSet)
	case []any:
		return !slices.ContainsFunc(v, isSet)
	}
	return value == nil || value == false || value == 0.0 || value == ""
}

// extract finds the value in the body of a response. It returns "" if there is none.
func (s *store) extract(body, key string) (value string, err error) {
	value = strings.TrimSpace(body)
	if s.Value.JSON != "" && value != "" {
		if value, err = follow(value, workload.Fill(s.Value.JSON, key, "")); err != nil {
			return "", err
		}
	}
	if s.value != nil {
		m := s.value.FindStringSubmatch(value)
		if m == nil {
			return "", nil
		}
		value = m[1]
	}
	if !s.Value.Base64 {
		return value, nil
	}
	decoded, err := base64.StdEncoding.DecodeString(value)
	return string(decoded), err
}

// follow returns the value at a path such as kvs.0.value, or "" if the document has none there.
func follow(document, path string) (string, error) {
	var value any
	d := json.NewDecoder(strings.NewReader(document))
	d.UseNumber()
	if err := d.Decode(&value); err != nil {
		return "", err
	}
	for _, step := range strings.FieldsFunc(path, func(r rune) bool { return strings.ContainsRune("$.[]", r) }) {
		value = member(value, step)
	}
	if value == nil {
		return "", nil
	}
	return fmt.Sprint(value), nil
}

// member returns a field of an object or an element of an array, or nil.
func member(value any, name string) any {
	switch v := value.(type) {
	case map[string]any:
		return v[name]
	case []any:
		if i, err := strconv.Atoi(name); err == nil && i >= 0 && i < len(v) {
			return v[i]
		}
	}
	return nil
}

// dialer opens a connection, as net.Dialer.DialContext does.
type dialer = func(ctx context.Context, network, address string) (net.Conn, error)

// dial connects to a server. Without a connection, a request cannot have an effect.
func dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, noEffectError{err}
	}
	return conn, nil
}

// dialTLS returns a dialer that accepts any certificate, since the simulated network has no attacker. An empty serverName
// means the host of the address.
func dialTLS(serverName string) dialer {
	d := tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true, ServerName: serverName}}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := d.DialContext(ctx, network, address)
		if err != nil {
			return nil, noEffectError{err}
		}
		return conn, nil
	}
}

// meansNoError reports whether the value of an error field is empty, has the code 0, or says that all is well.
func meansNoError(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		return isZero(v) || v["code"] == 0.0
	case string:
		return slices.Contains([]string{"", "none", "ok", "success"}, strings.ToLower(v))
	}
	return isZero(value)
}
