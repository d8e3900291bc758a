package cluster

import (
	"time"

	"lightcone/sim"
	"lightcone/sim/check/jepsen"
)

// Workload is a kind of test: which operations clients perform, and what their history must satisfy.
type Workload struct {
	Name  string
	Check func(jepsen.History, *Config) jepsen.Report
	Set   bool // the history is that of a set, and has stable latencies

	generator func(*Config, *sim.Rand) func() operation
	perform   func(*client, operation)
	final     func(*client)               // what each client does after the recovery; may be nil
	timeout   func(*Config) time.Duration // nil means the usual one
	topology  bool                        // nodes get a topology after init
}

func byHistory(check func(jepsen.History) jepsen.Report) func(jepsen.History, *Config) jepsen.Report {
	return func(h jepsen.History, _ *Config) jepsen.Report { return check(h) }
}

// fetch performs an operation whose result is one key of the response.
func (c *client) fetch(request body, key string, k kind) {
	c.call(request, shape{key: k}, func(reply body) { c.succeed(reply[key]) })
}

// update performs an operation whose response is only an acknowledgment.
func (c *client) update(request body, o operation) {
	c.call(request, nil, func(body) { c.succeed(o.value) })
}

// finalRead repeats a read for as long as the node asks for that. Otherwise a node that sheds load would go unchecked.
func finalRead(c *client) {
	end := c.env.Elapsed() + finalPolling
	var read func()
	read = func() {
		index := len(c.host.History)
		c.start(operation{f: "read"}, func() {
			if endedWith(c.host.History[index], temporarilyUnavailable) && c.env.Elapsed() < end {
				c.sleep(pollPause, read)
			}
		})
	}
	read()
}

// keys chooses among the keys in use. As in Elle, each is twice as likely as the one before it, and a key is replaced by a
// new one after a number of writes.
type keys struct {
	rand   *sim.Rand
	most   int
	active []int64
	writes []int64 // by key
}

func newKeys(c *Config, r *sim.Rand) *keys {
	k := &keys{rand: r, most: c.Writes, writes: make([]int64, c.Keys)}
	for key := range int64(c.Keys) {
		k.active = append(k.active, key)
	}
	return k
}

func (k *keys) choose() *int64 {
	for i := len(k.active) - 1; ; i = (i + len(k.active) - 1) % len(k.active) {
		if k.rand.Bool(0.5) {
			return &k.active[i]
		}
	}
}

// write returns a key, and a value that has not been written to it.
func (k *keys) write() (key, value int64) {
	slot := k.choose()
	if k.writes[*slot] == int64(k.most) {
		*slot, k.writes = int64(len(k.writes)), append(k.writes, 0)
	}
	k.writes[*slot]++
	return *slot, k.writes[*slot]
}
