package recovery

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"time"

	"lightcone/internal/stats/fnv1a"
	"lightcone/sim"
)

// keys is a mapping in a scenario.
type keys = map[string]any

// merged returns the keys of all the mappings. A later mapping takes precedence.
func merged(all ...keys) keys {
	result := keys{}
	for _, k := range all {
		maps.Copy(result, k)
	}
	return result
}

// A setting is one case of the test: a mode of a protocol, the hardware, the load and a fault.
type setting struct {
	protocol string
	mode     keys // parameters of the protocol
	nodes    int
	seed     uint64

	roundTrip time.Duration // with regions, about the longest
	regions   bool          // the nodes are in AWS regions
	jitter    float64       // delays vary by this share in either direction
	fifo      bool
	loss      float64
	bandwidth float64 // of each link, in bytes per second; 0 means no limit
	disk      time.Duration

	rate     float64 // operations per second, of all clients together
	reads    float64 // the share of operations that are reads
	keyCount int

	tight      bool   // the failure timeout is as short as the protocol allows, instead of five round trips
	fault      string // a kind of fault
	hitsLeader bool

	gray grayFailure
	sync string // disk.sync in the runs with that failure
}

func pick[T any](r *sim.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// draw returns setting number i of a protocol. The modes take turns, so that a few settings reach all of them.
func draw(protocol string, modes []keys, i int) setting {
	const (
		ms      = time.Millisecond
		megabit = 1e6 / 8
	)
	family := strings.TrimPrefix(protocol, "etcd") // both Rafts get the same settings
	r := sim.NewRand(uint64(i), fnv1a.Sum(family))
	s := setting{
		protocol:   protocol,
		mode:       modes[i%len(modes)],
		nodes:      pick(&r, 3, 5),
		seed:       1 + r.Uint64N(1e6),
		roundTrip:  pick(&r, ms/2, 20*ms, 80*ms, 150*ms),
		jitter:     pick(&r, 0, 0.1),
		fifo:       r.Bool(0.3),
		loss:       pick(&r, 0, 0, 0.002),
		bandwidth:  pick(&r, 0, 0, 10*megabit, 2*megabit),
		disk:       pick(&r, 0, 2*ms),
		rate:       pick(&r, 20.0, 100, 400, 1000),
		reads:      pick(&r, 0.5, 0.5, 0),
		keyCount:   pick(&r, 10, 5000),
		tight:      r.Bool(0.25),
		fault:      pick(&r, "crash", "pause", "isolate"),
		hitsLeader: r.Bool(0.5),
	}
	s.regions = s.roundTrip == 150*ms && r.Bool(0.5)
	s.gray = drawGray(&r)
	s.sync = pick(&r, "parallel", "group", "serial")
	return s
}

// has reports whether the mode sets a parameter.
func (s setting) has(param string) bool { return s.mode[param] != nil }

// reorders reports whether a message can overtake an earlier one on its link.
func (s setting) reorders() bool { return s.jitter > 0 && !s.fifo }

// timeout returns the time after which the protocol suspects a node. It is the protocol's default if that suits the
// network. A tight timeout is the given number of round trips.
func (s setting) timeout(standard time.Duration, tight float64) time.Duration {
	roundTrips := 5.0
	if s.tight {
		roundTrips = tight
	}
	return max(standard, scaled(s.roundTrip, roundTrips))
}

func scaled(d time.Duration, factor float64) time.Duration { return time.Duration(float64(d) * factor) }

// world returns a scenario with the nodes, the network and the disks.
func (s setting) world(duration time.Duration) keys {
	scenario := keys{
		"protocol": s.protocol,
		"nodes":    s.nodes,
		"duration": duration.String(),
		"network":  s.network(),
	}
	if s.regions {
		scenario["regions"] = []string{"us-east-1", "eu-west-1", "us-west-2", "us-east-2", "eu-central-1"}[:s.nodes]
	}
	if s.disk > 0 {
		scenario["disk"] = keys{"latency": s.disk.String()}
	}
	return scenario
}

func (s setting) network() keys {
	network := keys{"fifo": s.fifo}
	oneWay := s.roundTrip / 2
	switch {
	case s.regions && s.jitter > 0:
		network["matrix"] = "aws"
		network["jitter"] = "gamma(mean=2ms, shape=2)"
	case s.regions:
		network["matrix"] = "aws"
	case s.jitter > 0:
		network["latency"] = fmt.Sprintf("uniform(%v, %v)", scaled(oneWay, 1-s.jitter), scaled(oneWay, 1+s.jitter))
	default:
		network["latency"] = oneWay.String()
	}
	if s.loss > 0 {
		network["loss"] = s.loss
	}
	if s.bandwidth > 0 {
		network["bandwidth"] = fmt.Sprintf("%.0fB/s", s.bandwidth)
	}
	return network
}

// deadline is how long the clients retry an operation.
const deadline = 2 * time.Second

// clientTimeout is how long the clients wait for one attempt.
func (s setting) clientTimeout() time.Duration { return max(250*time.Millisecond, 5*s.roundTrip) }

// clients returns two clients that retry, in an open loop.
func (s setting) clients(start time.Duration) keys {
	const count = 2
	mix := keys{"put": 1}
	if s.reads > 0 {
		mix = keys{"put": 1 - s.reads, "get": s.reads}
	}
	return keys{
		"count":    count,
		"start":    start.String(),
		"timeout":  s.clientTimeout().String(),
		"deadline": deadline.String(),
		"sticky":   !s.has("follower-reads"),
		"retry":    keys{"policy": "full-jitter", "base": "20ms", "cap": "500ms"},
		"workload": keys{
			"loop": "open",
			"rate": fmt.Sprintf("%.1f/s", s.rate/count),
			"mix":  mix,
			"keys": keys{"count": s.keyCount},
		},
	}
}

// faultAt returns a fault of one node, which is a number or a role.
func faultAt(kind string, node any, at, length time.Duration) keys {
	return keys{"kind": kind, "node": node, "at": at.String(), "for": length.String()}
}

// text returns a scenario, or a part of one, as JSON, which lightcone run accepts.
func text(scenario any) []byte {
	data, err := json.Marshal(scenario)
	if err != nil {
		panic(err)
	}
	return data
}
