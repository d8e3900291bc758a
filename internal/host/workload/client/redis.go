package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"strconv"
	"strings"
)

// redisTransport speaks version 2 of the Redis protocol; see https://redis.io/docs/latest/develop/reference/protocol-spec.
type redisTransport struct {
	setup       []string                    // the commands that start each connection
	connections map[string]*redisConnection // by server
}

type redisConnection struct {
	net.Conn
	replies *bufio.Reader
}

// redisRedirect matches the errors with which Redis Cluster, Valkey and Raft-based servers name another server.
var redisRedirect = regexp.MustCompile(`^- (MOVED|ASK|REDIRECT|TRY) (?:-?\d+ )?(\S+:\d+)$`)

func (t *redisTransport) send(ctx context.Context, server, command string) (response, error) {
	for range mostRedirects + 1 {
		r, err := t.exchange(ctx, server, command)
		redirect := redisRedirect.FindStringSubmatch(r.text())
		if err != nil || redirect == nil {
			return r, err
		}
		server = redirect[2]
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
	conn, err := dial(ctx, "tcp", server)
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
			return nil, fmt.Errorf("%s: %w (%w)", command, err, errNoEffect)
		}
	}
	t.connections[server] = c
	return c, nil
}

func (c *redisConnection) exchange(ctx context.Context, command string) (response, error) {
	deadline, _ := ctx.Deadline()
	c.SetDeadline(deadline)
	words := strings.Fields(command)
	request := fmt.Appendf(nil, "*%d\r\n", len(words))
	for _, word := range words {
		request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(word), word)
	}
	if _, err := c.Write(request); err != nil {
		return response{}, err
	}
	return readReply(c.replies)
}

// readReply reads one reply. The body of an array has the bodies of its elements, separated by spaces.
func readReply(in *bufio.Reader) (response, error) {
	header, err := in.ReadString('\n')
	if err != nil {
		return response{}, err
	}
	r := response{status: header[:1], body: strings.TrimSpace(header[1:])}
	switch r.status {
	case "-":
		return r, nil
	case "+", ":":
		r.ok = true
		return r, nil
	}
	length, err := strconv.Atoi(r.body)
	if err != nil || length > longestBody || r.status != "$" && r.status != "*" {
		return response{}, fmt.Errorf("the reply %.100q does not follow the Redis protocol", header)
	}
	r.absent = length < 0
	r.ok = !r.absent
	switch {
	case r.absent:
		return r, nil
	case r.status == "$":
		data := make([]byte, length+len("\r\n"))
		_, err := io.ReadFull(in, data)
		r.body = string(data[:length])
		return r, err
	}
	var bodies []string
	for range length {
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
