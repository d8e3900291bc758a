package main

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"regexp"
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
}

// text returns the response as the user's patterns see it.
func (r response) text() string { return strings.TrimSpace(r.status + " " + r.body) }

// errResponse is wrapped by the error of a request that a server has responded to.
var errResponse = errors.New("the response")

func (r response) asError() error { return fmt.Errorf("%w is %.200q", errResponse, r.text()) }

// errNoEffect is wrapped by the error of a request that certainly has no effect. Any other error leaves that unknown.
var errNoEffect = errors.New("no effect")

// The limits of one request.
const (
	mostRedirects = 5
	longestBody   = 1 << 20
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
		s.transport = &redisTransport{setup: cfg.Setup, connections: map[string]*redisConnection{}}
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
		return r, fmt.Errorf("%w (%w)", r.asError(), errNoEffect)
	}
	return r, nil
}

// execute sends a request whose response has no value.
func (s *store) execute(server, request string) error {
	r, err := s.send(server, request)
	if err == nil && (!r.ok || matches(s.failed, r)) {
		return r.asError()
	}
	return err
}

func (s *store) put(server, key, value string) error {
	return s.execute(server, workload.Fill(s.Put, key, value))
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
	case !r.ok:
		return "", r, r.asError()
	}
	value, err := s.extract(r.body, key)
	if err == nil && value == "" && s.missing != nil {
		err = errors.New("it has no value, and does not match the pattern for a missing key")
	}
	if err != nil {
		return "", r, fmt.Errorf("%w: %w", r.asError(), err)
	}
	return value, r, nil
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
	var root any
	d := json.NewDecoder(strings.NewReader(document))
	d.UseNumber()
	if err := d.Decode(&root); err != nil {
		return "", err
	}
	value := root
	for _, step := range strings.FieldsFunc(path, func(r rune) bool { return strings.ContainsRune("$.[]", r) }) {
		value = member(value, step)
	}
	if value != nil {
		return fmt.Sprint(value), nil
	}
	// Some servers report an error with the status 200. That says nothing about the key.
	if problem, _ := member(root, "error").(string); problem != "" {
		return "", errors.New("it reports an error")
	}
	return "", nil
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

// dial connects to a server. Without a connection, a request cannot have an effect.
func dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, fmt.Errorf("%w (%w)", err, errNoEffect)
	}
	return conn, nil
}
