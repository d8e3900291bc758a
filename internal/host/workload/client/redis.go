package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/host/workload"
)

// redisTransport speaks versions 2 and 3 of the Redis protocol; see https://redis.io/docs/latest/develop/reference/protocol-spec.
type redisTransport struct {
	dial        dialer
	setup       []string                    // the commands that start each connection
	connections map[string]*redisConnection // by server
}

type redisConnection struct {
	net.Conn
	replies *bufio.Reader
}

// redisRedirect matches the errors with which Redis Cluster, Valkey and Raft-based servers name another server.
var redisRedirect = regexp.MustCompile(`^- (MOVED|ASK|REDIRECT|TRY) (?:-?\d+ )?(\S*):(\d+)$`)

func (t *redisTransport) send(ctx context.Context, server, command string) (response, error) {
	for range maxRedirects + 1 {
		r, err := t.exchange(ctx, server, command)
		redirect := redisRedirect.FindStringSubmatch(r.text())
		if err != nil || redirect == nil {
			return r, err
		}
		// An IPv6 address usually comes without brackets. An empty host means the one that has replied.
		host := strings.Trim(redirect[2], "[]")
		if host == "" {
			host, _, _ = net.SplitHostPort(server)
		}
		server = net.JoinHostPort(host, redirect[3])
		if redirect[1] != "ASK" {
			continue
		}
		if _, err := t.exchange(ctx, server, "ASKING"); err != nil {
			return response{}, err
		}
	}
	return response{}, errors.New("too many redirects")
}

func (t *redisTransport) exchange(ctx context.Context, server, command string) (response, error) {
	c, err := t.connect(ctx, server)
	if err != nil {
		return response{}, err
	}
	r, err := c.exchange(ctx, command)
	if err != nil { // a late reply would be taken for that of the next command
		c.Close()
		delete(t.connections, server)
	}
	return r, err
}

func (t *redisTransport) connect(ctx context.Context, server string) (*redisConnection, error) {
	if c := t.connections[server]; c != nil {
		return c, nil
	}
	conn, err := t.dial(ctx, "tcp", server)
	if err != nil {
		return nil, err
	}
	c := &redisConnection{Conn: conn, replies: bufio.NewReader(conn)}
	for _, command := range t.setup {
		r, err := c.exchange(ctx, command)
		if err == nil && !r.ok {
			err = r.asError()
		}
		if err != nil {
			c.Close()
			return nil, noEffectError{fmt.Errorf("%s: %w", command, err)}
		}
	}
	t.connections[server] = c
	return c, nil
}

func (c *redisConnection) exchange(ctx context.Context, command string) (response, error) {
	deadline, _ := ctx.Deadline()
	c.SetDeadline(deadline)
	words, _ := workload.RedisWords(command) // the scenario has checked it
	request := fmt.Appendf(nil, "*%d\r\n", len(words))
	for _, word := range words {
		request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(word), word)
	}
	if _, err := c.Write(request); err != nil {
		return response{}, err
	}
	r, err := readReply(c.replies)
	if r.absent && returnsOldValue(words) {
		r.ok = true
	}
	return r, err
}

// returnsOldValue reports whether a command always writes, and replies with the key's old value. Its null reply then means
// that the key was new. The null reply of any other write, such as SET with NX or a script, may mean that nothing was written.
func returnsOldValue(words []string) bool {
	const firstOption = 3 // after the command, the key and the value
	if len(words) < firstOption {
		return false
	}
	hasOption := func(names ...string) bool {
		return slices.ContainsFunc(words[firstOption:], func(word string) bool { return slices.Contains(names, strings.ToUpper(word)) })
	}
	switch strings.ToUpper(words[0]) {
	case "GETSET":
		return true
	case "SET":
		return hasOption("GET") && !hasOption("NX", "XX", "IFEQ", "IFNE", "IFDEQ", "IFDNE")
	}
	return false
}

// readReply reads one reply. It skips pushes, which answer no command, and attributes, which only describe the next reply.
func readReply(in *bufio.Reader) (response, error) {
	for {
		r, err := readValue(in)
		if err != nil || r.status != ">" && r.status != "|" {
			return r, err
		}
	}
}

// readValue reads one value of any type, except the streamed ones, which Redis does not send.
func readValue(in *bufio.Reader) (response, error) {
	header, err := in.ReadString('\n')
	if err != nil {
		return response{}, err
	}
	r := response{status: header[:1], body: strings.TrimSpace(header[1:])}
	switch r.status {
	case "-":
		return r, nil
	case "+", ":", ",", "(", "#": // a string, an integer, a double, a big number or a boolean
		r.ok = true
		return r, nil
	case "_":
		r.absent = true
		return r, nil
	}
	length, err := strconv.Atoi(r.body)
	switch {
	case err != nil, length < -1, length > longestBody:
	case length == -1 && (r.status == "$" || r.status == "*"): // the nulls of version 2
		r.absent = true
		return r, nil
	case length == -1:
	case strings.Contains("$=!", r.status):
		return readBulk(in, r.status, length)
	case strings.Contains("*~>", r.status): // an array, a set or a push
		return readElements(in, r.status, length)
	case strings.Contains("%|", r.status): // a map or attributes, whose length counts pairs
		return readElements(in, r.status, 2*length)
	}
	return response{}, notRedis(header)
}

func notRedis(text string) error {
	return fmt.Errorf("the reply %.100q does not follow the Redis protocol", text)
}

// readBulk reads the data of a bulk string, a verbatim string or a bulk error.
func readBulk(in *bufio.Reader, status string, length int) (response, error) {
	data := make([]byte, length+len("\r\n"))
	if _, err := io.ReadFull(in, data); err != nil {
		return response{}, err
	}
	body, ended := strings.CutSuffix(string(data), "\r\n")
	if !ended {
		return response{}, notRedis(body)
	}
	switch status {
	case "!": // one pattern should match both kinds of error
		return response{status: "-", body: body}, nil
	case "=":
		_, body, _ = strings.Cut(body, ":") // after a format, such as txt
	}
	return response{status: status, body: body, ok: true}, nil
}

// readElements reads the elements of an aggregate. The body of the result has their bodies, separated by spaces.
func readElements(in *bufio.Reader, status string, count int) (response, error) {
	r := response{status: status, ok: true}
	var bodies []string
	for range count {
		element, err := readReply(in)
		if err != nil {
			return response{}, err
		}
		if !element.absent {
			r.ok = r.ok && element.ok
			bodies = append(bodies, element.body)
		}
	}
	r.body = strings.Join(bodies, " ")
	return r, nil
}
