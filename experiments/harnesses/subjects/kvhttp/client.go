package kvhttp

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"time"
)

// Client talks to one server. It is not safe for concurrent use. A write that returns an error may still take effect.
type Client struct {
	url    string
	config Config
	http   http.Client
	id     string
	seq    uint64
	cache  map[string]reply // Expires is on this client's clock
}

// NewClient returns a client of the server at a URL such as http://db:8080.
func NewClient(url string, config Config) *Client {
	return &Client{
		url: url, config: config, id: rand.Text(), cache: map[string]reply{},
		http: http.Client{Timeout: config.Timeout, Transport: &http.Transport{}},
	}
}

// Get returns the value of a key, from the cache if the client holds a lease on it.
func (c *Client) Get(key string) (value string, found bool, err error) {
	if r := c.cache[key]; time.Now().Before(r.Expires) {
		return r.Value, r.Found, nil
	}
	// The lease is counted from before the request, on the monotonic clock, and ends 10 % early to allow for drift.
	start := time.Now()
	r, err := c.retry(func() (*http.Response, error) { return c.http.Get(c.url + "/?key=" + url.QueryEscape(key)) })
	if c.config.Bug != WallClockLease {
		r.Expires = start.Add(r.Lease * 9 / 10)
	}
	c.cache[key] = r
	return r.Value, r.Found, err
}

// Put sets the value of a key.
func (c *Client) Put(key, value string) error {
	_, err := c.write("put", key, value)
	return err
}

// Append adds to the end of a key's value.
func (c *Client) Append(key, value string) error {
	_, err := c.write("append", key, value)
	return err
}

// Delete removes a key and reports whether it existed.
func (c *Client) Delete(key string) (found bool, err error) {
	r, err := c.write("delete", key, "")
	return r.Found, err
}

func (c *Client) write(op, key, value string) (reply, error) {
	delete(c.cache, key)
	c.seq++
	return c.retry(func() (*http.Response, error) {
		if c.config.Bug == UnsafeRetry {
			c.seq++
		}
		body, err := json.Marshal(write{c.id, c.seq, op, key, value})
		if err != nil {
			return nil, err
		}
		return c.http.Post(c.url, "application/json", bytes.NewReader(body))
	})
}

// retry sends a request until it succeeds or the attempts run out, with exponential backoff.
func (c *Client) retry(send func() (*http.Response, error)) (reply, error) {
	backoff := c.config.Timeout / 10
	for attempt := 1; ; attempt++ {
		r, err := decode(send())
		if err == nil || attempt >= c.config.Attempts {
			return r, err
		}
		log.Printf("attempt %d: %v", attempt, err)
		time.Sleep(backoff)
		backoff *= 2
	}
}

func decode(response *http.Response, err error) (reply, error) {
	if err != nil {
		return reply{}, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return reply{}, err
	}
	if response.StatusCode != http.StatusOK {
		return reply{}, fmt.Errorf("%s: %s", response.Status, bytes.TrimSpace(body))
	}
	var r reply
	err = json.Unmarshal(body, &r)
	return r, err
}
