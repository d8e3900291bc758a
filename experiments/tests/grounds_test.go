package tests

import (
	"slices"
	"strconv"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
	"lightcone/protocols/detector"
)

// onItsGround removes from a draft exactly the settings that violate its protocol's documented assumptions.
func (s *draft) onItsGround(e declare.Protocol) {
	if e.Name != "generals" { // the only protocol that tolerates lies
		s.without("lie")
	}
	// No guarantee survives a disk that loses durable writes or returns data that was never written.
	s.without("disk-lost", "disk-old", "lose-writes", "tear-writes", "rot")
	if e.Serves && s.clients.get("tokens") == "" {
		s.network.drop("duplicate") // a request that arrives twice and has no token is executed twice
	}
	if own, ok := grounds[e.Name]; ok {
		own(s)
	}
}

// grounds removes, for each protocol, the faults that it does not claim to tolerate.
var grounds = map[string]func(*draft){
	// No node fails, and every message arrives exactly once. A client that gets a duplicate response would write twice.
	"contention": func(s *draft) {
		s.network.drop("duplicate")
		s.domains = section{}
		s.without("crash", "stop")
	},
	"detector": detectorGround,
	"generals": generalsGround,
	"primary-backup": func(s *draft) {
		if s.param("lease", 0) > 0 {
			leaseGround(s)
		}
	},
	"raft": func(s *draft) {
		if s.params.get("reads") == "lease" {
			leaseGround(s)
		}
	},
	// Links are FIFO, no message is lost or duplicated, and no node fails.
	"lamport-mutex": func(s *draft) {
		s.network.drop("loss", "bursts", "duplicate", "corrupt", "timing")
		s.network.set("fifo", true)
		s.domains = section{}
		s.without("crash", "stop", "isolate", "mute", "deafen", "partition", "omit-send", "omit-receive", "disturb")
	},
	// Discarding a tombstone is safe only after all older messages have arrived or been lost, and nothing enforces
	// that.
	"quorum": func(s *draft) { s.params.drop("grace") },
}

// param returns the value of a duration parameter.
func (s *draft) param(name string, usual time.Duration) time.Duration {
	if d, err := time.ParseDuration(s.params.get(name)); err == nil {
		return d
	}
	return usual
}

// fastest exceeds the drift of every clock in a draft, in ppm.
const fastest = 10_100

// leaseGround enforces the assumption behind leases: clock drift stays within a bound.
func leaseGround(s *draft) {
	s.params.set("drift-bound", fastest)
	s.clocks.drop("walk")
	s.without("drift", "clock-step")
}

// detectorGround enforces the assumptions behind a claim of accuracy: the network and the clocks respect the delay
// bound, and every node that is up keeps running. A detector without a bound claims nothing.
func detectorGround(s *draft) {
	bound := s.params.get("delay-bound")
	if bound == "" {
		return
	}
	s.network.drop("loss", "bursts", "duplicate", "corrupt", "reorder", "bandwidth")
	s.network.set("timing", "{model: synchronous, delta: "+bound+"}")
	s.domains = section{}
	s.params.set("drift-bound", fastest)
	if s.params.get("algorithm") != string(detector.Growing) { // a growing timeout adapts to the delay by itself
		delta, _ := time.ParseDuration(bound)
		s.params.set("timeout", detector.LeastTimeout(s.param("interval", 100*time.Millisecond), delta, fastest*1000))
	}
	s.clocks.drop("walk")
	s.without("pause", "isolate", "mute", "deafen", "partition", "omit-send", "omit-receive", "slow", "drift", "clock-step", "disturb")
}

// generalsGround enforces the paper's assumptions. Every message arrives within its round, and all generals start
// together. At most m of them are faulty, and there are more than 3m unless they sign their messages.
func generalsGround(s *draft) {
	s.network, s.clocks, s.regions, s.domains = section{}, section{}, nil, section{}
	s.network.set("latency", `"uniform(0ms, `+(s.param("round", 100*time.Millisecond)*9/10).String()+`)"`)
	m := 1
	if v := s.params.get("m"); v != "" {
		m, _ = strconv.Atoi(v)
	}
	if s.params.get("signatures") != "true" && s.nodes <= 3*m {
		m = 0
	}
	var traitors []string
	s.faults = slices.DeleteFunc(s.faults, func(f section) bool {
		node, kind := f.get("node"), f.get("kind")
		if node == "" || !slices.Contains([]string{"lie", "crash", "stop", "omit-send", "omit-receive"}, kind) {
			return true
		}
		if !slices.Contains(traitors, node) && len(traitors) < m {
			traitors = append(traitors, node)
		}
		return !slices.Contains(traitors, node)
	})
}

// networkFaults lists the faults that affect the network. Any one of them breaks every timing model.
var networkFaults = []string{"isolate", "mute", "deafen", "partition", "disturb"}

// judged names the checks that every run of the protocol must pass: its properties and its guarantees to clients. If
// clients see a single copy, it adds that no append is lost and that the replicas agree.
func (s *draft) judged(in declare.Instance) {
	s.checks = []string{scenario.CheckRecord, scenario.CheckProgress}
	unkept := slices.ContainsFunc(s.faults, func(f section) bool { return slices.Contains(networkFaults, f.get("kind")) })
	dropsMessages := s.processor.get("queue") != "" // when the queue is full
	if s.network.get("timing") != "" && !unkept && !dropsMessages && s.domains.keys == nil {
		s.checks = append(s.checks, scenario.CheckTiming)
	}
	for _, p := range in.Properties {
		s.checks = append(s.checks, p.Name)
	}
	if s.clients.keys != nil {
		s.checks = append(s.checks, in.Promises...)
		if slices.Contains(in.Promises, "linearizable") {
			s.checks = append(s.checks, "effects-once", "convergence")
		}
	}
	slices.Sort(s.checks)
	s.checks = slices.Compact(s.checks)
}
