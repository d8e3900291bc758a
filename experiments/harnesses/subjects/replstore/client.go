package replstore

import (
	"crypto/rand"
	"errors"
	"os"
	"time"
)

// ErrUnavailable means that no leader responded within Config.Deadline. A write may still take effect.
var ErrUnavailable = errors.New("replstore: no leader responded in time")

// Client talks to the store. It is not safe for concurrent use.
type Client struct {
	config Config
	id     string
	seq    int
	target int  // the replica that the client takes for the leader
	link   link // to the target
}

// NewClient returns a client, which connects at its first operation.
func NewClient(config Config) *Client {
	return &Client{config: config, id: rand.Text()[:8], link: link{address: config.Replicas[0]}}
}

// Get returns the value of a key.
func (c *Client) Get(key string) (value string, found bool, err error) {
	resp, err := c.do(command{Op: "get", Key: key})
	return resp.Value, resp.Found, err
}

// Put sets the value of a key.
func (c *Client) Put(key, value string) error {
	_, err := c.do(command{Op: "put", Key: key, Value: value})
	return err
}

// Append adds to the end of a key's value.
func (c *Client) Append(key, value string) error {
	_, err := c.do(command{Op: "append", Key: key, Value: value})
	return err
}

// Delete removes a key and reports whether it existed.
func (c *Client) Delete(key string) (found bool, err error) {
	resp, err := c.do(command{Op: "delete", Key: key})
	return resp.Found, err
}

// do tries the replicas in turn until one of them performs the command.
func (c *Client) do(cmd command) (response, error) {
	c.seq++
	cmd.Client = c.id
	for start := time.Now(); time.Since(start) < c.config.Deadline; {
		cmd.Seq = c.seq
		reused := c.link.conn != nil
		resp, err := c.link.call(request{Kind: "client", Command: cmd}, c.config.Timeout)
		if err == nil && resp.OK {
			return resp, nil
		}
		broken := err != nil && !errors.Is(err, os.ErrDeadlineExceeded)
		if c.config.Bug == ResendAsNew && reused && broken {
			// The mistaken idea is that the connection broke while it was idle, so nobody has seen the request.
			c.seq++
		}
		c.link.close()
		c.target = (c.target + 1) % len(c.config.Replicas)
		c.link.address = c.config.Replicas[c.target]
		time.Sleep(c.config.Heartbeat)
	}
	return response{}, ErrUnavailable
}
