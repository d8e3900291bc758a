package primarybackup_test

import (
	"errors"
	"time"

	"lightcone/models/clock"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/network"
	"lightcone/protocols/kv"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
)

const ms = float64(time.Millisecond)

// base is the configuration for the swarms. Its timeouts are short, so that ten seconds include many failovers.
func base() pb.Config {
	return pb.Config{Servers: 4, Ping: 20 * time.Millisecond, Timeout: 100 * time.Millisecond, Compact: 40, Chunk: 256, Drift: 50_000}
}

// leased serves reads from the primary's store, under a lease.
func leased(c pb.Config) pb.Config {
	c.Lease, c.Reads = 150*time.Millisecond, pb.Local
	return c
}

// load describes clients with sessions, which retry until they get a response.
type load struct {
	clients int
	work    kv.Plain
	tokens  bool
	roaming bool // each request goes to a random server
}

func (l load) client(servers int) kv.ClientConfig {
	return kv.ClientConfig{
		Servers: servers, Workload: l.work, Tokens: l.tokens, Sticky: !l.roaming,
		Timeout: 60 * time.Millisecond, Deadline: 2 * time.Second,
		Retry: kv.FullJitter{Base: 10 * time.Millisecond, Cap: 80 * time.Millisecond},
	}
}

var usual = load{clients: 4, tokens: true, work: kv.Plain{Keys: 3, Think: 10 * time.Millisecond, Gets: 4, Puts: 4, Appends: 1, Swaps: 1, Deletes: 1}}

// roaming is the usual load, from clients that may contact a replaced primary.
func roaming() load {
	l := usual
	l.roaming = true
	return l
}

// world returns a run of servers and clients.
func world(c pb.Config, l load) sim.Config {
	servers := c.Servers
	return sim.Config{
		Nodes: servers + l.clients,
		New: func(id sim.NodeID) sim.Process {
			if int(id) < servers {
				return pb.New(c, id)
			}
			return kv.NewClient(l.client(servers))
		},
		Network:    network.Latency{Law: dist.Uniform{Lo: 1 * ms, Hi: 8 * ms}},
		Properties: c.Properties(),
		Until:      sim.Time(10 * time.Second),
	}
}

// hostile has all faults, each kind in about half of the seeds.
func hostile(servers int) func(seed uint64, cfg *sim.Config) {
	return func(seed uint64, cfg *sim.Config) {
		r := sim.NewRand(seed, 77)
		var generators []fault.Law
		add := func(l fault.Law) {
			if r.Bool(0.5) {
				generators = append(generators, l)
			}
		}
		add(fault.Renewal{Up: dist.Exponential{Mean: 1500 * ms}, Down: dist.Exponential{Mean: 300 * ms}})
		add(fault.Renewal{Kind: fault.Midway, Effects: 6, Up: dist.Exponential{Mean: 2000 * ms}, Down: dist.Exponential{Mean: 150 * ms}})
		add(fault.Renewal{Kind: fault.Pause, Up: dist.Exponential{Mean: 2000 * ms}, Down: dist.Uniform{Lo: 50 * ms, Hi: 600 * ms}})
		add(fault.Partitions{Up: dist.Exponential{Mean: 800 * ms}, Down: dist.Uniform{Lo: 100 * ms, Hi: 600 * ms},
			Shapes: []fault.Shape{fault.Halves, fault.Split, fault.One, fault.OneWay, fault.Bridge}})
		cfg.Faults = []sim.Fault{plan(fault.Model{Laws: generators, Until: sim.Time(8 * time.Second)}, seed, servers)}
		net := sim.Network(network.Latency{Law: dist.Uniform{Lo: 1 * ms, Hi: 8 * ms}})
		if r.Bool(0.5) {
			net = network.Latency{Law: dist.Mixture{Parts: []dist.Part{{Weight: 0.9, Of: dist.Uniform{Lo: 1 * ms, Hi: 5 * ms}}, {Weight: 0.1, Of: dist.Uniform{Lo: 5 * ms, Hi: 200 * ms}}}}}
		}
		if r.Bool(0.5) {
			net = network.Loss{Inner: net, P: 0.05}
		}
		if r.Bool(0.5) {
			net = network.Duplicate{Inner: net, P: 0.05, Lag: dist.Uniform{Lo: 0, Hi: 50 * ms}}
		}
		cfg.Network = net
		if r.Bool(0.7) {
			cfg.Disk = sim.LatentDisk{Min: time.Millisecond, Max: 6 * time.Millisecond, Kept: 0.3, Torn: 0.3}
		}
		cfg.Clock = clock.Spec{Drift: dist.Uniform{Lo: -49_000, Hi: 49_000}}.Clock
	}
}

// longCuts isolates one server for longer than a lease while clients can still reach it, and lets clocks drift up to
// their bound.
func longCuts(servers int) func(seed uint64, cfg *sim.Config) {
	return func(seed uint64, cfg *sim.Config) {
		cfg.Faults = []sim.Fault{plan(fault.Model{Until: sim.Time(9 * time.Second), Laws: []fault.Law{
			fault.Partitions{Up: dist.Exponential{Mean: 300 * ms}, Down: dist.Uniform{Lo: 800 * ms, Hi: 2500 * ms}, Shapes: []fault.Shape{fault.One, fault.Halves}},
		}}, seed, servers)}
		cfg.Clock = clock.Spec{Drift: dist.Uniform{Lo: -49_000, Hi: 49_000}}.Clock
	}
}

// crashes has frequent crashes and slow disk writes.
func crashes(servers int) func(seed uint64, cfg *sim.Config) {
	return func(seed uint64, cfg *sim.Config) {
		cfg.Faults = []sim.Fault{plan(fault.Model{Until: sim.Time(9 * time.Second), Laws: []fault.Law{
			fault.Renewal{Up: dist.Exponential{Mean: 600 * ms}, Down: dist.Exponential{Mean: 100 * ms}},
		}}, seed, servers)}
		cfg.Disk = sim.LatentDisk{Min: 10 * time.Millisecond, Max: 40 * time.Millisecond, Kept: 0.1, Torn: 0.3}
	}
}

func plan(m fault.Model, seed uint64, servers int) sim.Schedule {
	p, err := m.Draw(seed, servers)
	if err != nil {
		panic(errors.Join(errors.New("the faults of the test"), err))
	}
	return p.Schedule()
}

// at schedules an action for a time in milliseconds.
func at(millis int, action sim.Action) sim.At {
	return sim.At{Time: sim.Time(time.Duration(millis) * time.Millisecond), Action: action}
}

// isolate cuts a node off from some others.
func isolate(name string, node sim.NodeID, from ...sim.NodeID) sim.Cut {
	return sim.Cut{Name: name, From: []sim.NodeID{node}, To: from}
}

// repeater is a client that sends one operation to one server every 20 ms, and keeps the replies.
type repeater struct {
	server      sim.NodeID
	op          kv.Op
	from, until int // in milliseconds
	sent        uint64
	replies     []kv.Reply
}

// puts returns a client that writes a value to x between two times in milliseconds.
func puts(server sim.NodeID, value string, from, until int) *repeater {
	return &repeater{server: server, op: put(0, value).Op, from: from, until: until}
}

func (r *repeater) Init(env *sim.Env) { env.After(time.Duration(r.from)*time.Millisecond, struct{}{}) }

func (r *repeater) Timeout(env *sim.Env, tag any) {
	const interval = 20
	r.sent++
	env.Send(r.server, kv.Request{ID: r.sent, Op: r.op})
	if r.from+int(r.sent)*interval < r.until {
		env.After(interval*time.Millisecond, tag)
	}
}

func (r *repeater) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	r.replies = append(r.replies, m.(kv.Reply))
}

// staged returns a run of the servers and then the clients, on links of 1 ms, that ends at a time in milliseconds.
func staged(c pb.Config, until int, faults sim.Schedule, clients ...*repeater) sim.Config {
	return sim.Config{
		Nodes: c.Servers + len(clients),
		New: func(id sim.NodeID) sim.Process {
			if int(id) < c.Servers {
				return pb.New(c, id)
			}
			return clients[int(id)-c.Servers]
		},
		Network:    sim.ConstantDelay(time.Millisecond),
		Properties: c.Properties(),
		Faults:     []sim.Fault{faults},
		Until:      sim.Time(time.Duration(until) * time.Millisecond),
	}
}

// routes is a network that returns the delay of each copy of a packet. No copy means that the packet is lost.
type routes func(*sim.Packet) []time.Duration

func (r routes) Route(dst []sim.Copy, p *sim.Packet, _ *sim.Rand) []sim.Copy {
	delays := r(p)
	if len(delays) == 0 {
		return append(dst, sim.Copy{Cause: sim.Loss})
	}
	for _, delay := range delays {
		dst = append(dst, sim.Copy{Delay: delay})
	}
	return dst
}
