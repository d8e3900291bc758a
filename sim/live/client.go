package live

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"

	"lightcone/sim"
)

// Client lets ordinary Go code, such as an HTTP handler, take the place of a client node. It is safe for concurrent use.
type Client struct {
	peers *transport
	mu    sync.Mutex
	calls []*call // the oldest first
}

type call struct {
	isResponse func(sim.Message) bool
	response   chan sim.Message
}

// Dial returns the client with the ID cfg.ID. It listens at that node's address for responses.
func Dial(cfg Config) (*Client, error) {
	peers, err := listen(cfg)
	if err != nil {
		return nil, err
	}
	c := &Client{peers: peers}
	peers.repeat(func() error {
		select {
		case <-peers.inbox.ready:
			c.dispatch(peers.inbox.take())
		case <-peers.ctx.Done():
		}
		return nil
	})
	return c, nil
}

func (c *Client) dispatch(arrivals []arrival) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range arrivals {
		if i := slices.IndexFunc(c.calls, func(k *call) bool { return k.isResponse(a.message) }); i >= 0 {
			c.calls[i].response <- a.message
			c.calls = slices.Delete(c.calls, i, i+1)
		}
	}
}

// Call sends a request once, and returns the first message from any node that isResponse accepts. Either may be lost, so give
// ctx a deadline. After an error, the request may have taken effect, or may still do so. A response may also come late or
// twice, so give each request an ID that is unique even across restarts of the program. isResponse must not block.
func (c *Client) Call(ctx context.Context, to sim.NodeID, request sim.Message, isResponse func(sim.Message) bool) (sim.Message, error) {
	if !c.peers.has(to) || to == c.peers.ID {
		return nil, fmt.Errorf("live: Call of %v, want another node of Config.Addrs", to)
	}
	if request == nil || isResponse == nil {
		return nil, errors.New("live: Call with a nil request or a nil isResponse, want both")
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	k := &call{isResponse: isResponse, response: make(chan sim.Message, 1)}
	c.mu.Lock()
	c.calls = append(c.calls, k)
	c.mu.Unlock()

	err := c.peers.send(to, request)
	if err == nil {
		select {
		case m := <-k.response:
			return m, nil
		case <-ctx.Done():
			err = ctx.Err()
		case <-c.peers.ctx.Done():
			err = net.ErrClosed
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.calls = slices.DeleteFunc(c.calls, func(other *call) bool { return other == k })
	return nil, fmt.Errorf("live: %w", err)
}

// Close ends all calls and connections.
func (c *Client) Close() { c.peers.close() }
