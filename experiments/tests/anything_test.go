package tests

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/experiments"
	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
)

// anything generates a random scenario for a protocol: parameters, nodes, network, clocks, disks, clients, and faults
// at any time. The run may end while faults are active. Callers remove the parts of the draft that they do not want.
func anything(e declare.Protocol, seed uint64) *draft {
	d := drawsOf(e.Name, seed)
	s := &draft{protocol: e.Name, duration: d.span(200*time.Millisecond, 15*time.Second)}
	s.nodes, s.params = d.accepted(e)
	s.network = d.network()
	s.clocks = d.clocks()
	if d.chance(0.6) {
		s.disk.set("latency", d.distribution(100*time.Microsecond, 20*time.Millisecond))
		s.disk.set("kept", d.share(0.5))
		s.disk.set("torn", d.share(0.4))
	}
	if e.Serves {
		s.clients, s.workload = d.clients()
		s.asksWhatIsServed(e)
	}
	if d.chance(0.1) {
		s.regions = []string{"eu-central-1", "us-east-1", "ap-northeast-1"}
		s.network.drop("latency")
		s.network.set("matrix", "aws")
		if e.Serves && d.chance(0.5) {
			s.clients.set("near", true)
		}
	}
	for range d.IntN(5) {
		s.faults = append(s.faults, d.fault(s))
	}
	if s.nodes > 3 && d.chance(0.1) {
		s.domains.set("levels", fmt.Sprintf("[{name: zone, up: %s, down: %s, kind: %s}]", d.distribution(100*time.Millisecond, 5*time.Second),
			d.distribution(time.Millisecond, 2*time.Second), d.one("crash", "pause", "isolate", "mute", "deafen")))
		s.domains.set("spread", "[3]")
	}
	if s.nodes == 1 { // a single node cannot be partitioned
		s.without("isolate", "mute", "deafen", "partition")
	} else if len(s.faults) > 0 && d.chance(0.2) {
		s.budget.set("f", max(1, (s.nodes-1)/2))
		if last := s.lastFault(); last < s.duration && d.chance(0.5) {
			s.budget.set("healed", last+time.Duration(d.Int64N(int64(s.duration-last)))+1)
		}
	}
	if e.Serves && d.chance(0.25) {
		s.processor = d.processor()
	}
	return s
}

// processor returns costs from negligible to far more than the servers can bear.
func (d draws) processor() (p section) {
	p.set("receive", d.distribution(10*time.Microsecond, 20*time.Millisecond))
	some := func(key string, value any) {
		if d.chance(0.5) {
			p.set(key, value)
		}
	}
	some("send", d.distribution(10*time.Microsecond, 20*time.Millisecond))
	some("timer", d.distribution(10*time.Microsecond, 20*time.Millisecond))
	some("byte", d.span(time.Nanosecond, 10*time.Microsecond))
	some("queue", d.from(1, 30))
	some("exceptions", fmt.Sprintf("[{%s, receive: %s}]", d.one("nodes: [0]", "message: Request"), d.distribution(time.Millisecond, 100*time.Millisecond)))
	return p
}

// asksWhatIsServed removes the client operations that every server rejects.
func (s *draft) asksWhatIsServed(e declare.Protocol) {
	if slices.Contains(e.Refuses, "tokens") {
		s.clients.drop("tokens")
	}
	if slices.Contains(e.Refuses, "append") && s.workload.get("mix") == "{append: 1}" {
		s.workload.set("mix", "{put: 1}")
	}
}

// accepted samples nodes and parameters until the protocol accepts them. Sometimes all parameters keep their defaults.
func (d draws) accepted(e declare.Protocol) (nodes int, params section) {
	plain := d.chance(0.3)
	for range 100 {
		if nodes, params = d.from(1, 7), (section{}); !plain {
			params = d.params(e.Params())
			d.fitQuorums(&params, nodes)
		}
		s := &draft{protocol: e.Name, nodes: nodes, duration: time.Second, params: params}
		if _, err := experiments.Catalog().Read("params.yaml", []byte(s.String())); err == nil {
			break
		}
	}
	return nodes, params
}

// fitQuorums replaces the sizes of Raft's quorums, if either is set, with a legal pair. Independent sizes would seldom be legal.
func (d draws) fitQuorums(params *section, nodes int) {
	if params.get("election-quorum") == "" && params.get("commit-quorum") == "" {
		return
	}
	params.drop("election-quorum", "commit-quorum")
	if d.chance(0.4) { // so that the other parameters still meet majorities
		return
	}
	election := d.from(nodes/2+1, nodes)
	params.set("election-quorum", election)
	params.set("commit-quorum", d.from(nodes-election+1, nodes))
}

// params varies some parameters around their defaults. It does not depend on their names, so a new protocol needs no
// change here.
func (d draws) params(defaults any) (p section) {
	v, share := reflect.ValueOf(defaults).Elem(), d.Float64()
	for i := range v.NumField() {
		field := v.Type().Field(i)
		name, tag := field.Tag.Get("yaml"), field.Tag.Get("jsonschema")
		if name == "bug" || !d.chance(share) {
			continue
		}
		if value := d.param(v.Field(i), tag); value != "" {
			p.set(name, value)
		}
	}
	return p
}

func (d draws) param(v reflect.Value, tag string) string {
	if v.Type() == document.DurationType {
		usual := time.Duration(v.Int())
		if usual == 0 {
			usual = 200 * time.Millisecond
		}
		return d.span(usual/4, 4*usual).String()
	}
	switch v.Kind() {
	case reflect.String:
		var values []string
		for _, t := range strings.Split(tag, ",") {
			if value, ok := strings.CutPrefix(t, "enum="); ok {
				values = append(values, value)
			}
		}
		if values != nil {
			return d.one(values...)
		}
	case reflect.Bool:
		return strconv.FormatBool(!v.Bool())
	case reflect.Int:
		usual := float64(max(v.Int(), 3))
		return strconv.Itoa(int(usual * math.Pow(4, 2*d.Float64()-1)))
	case reflect.Float64:
		return fmt.Sprintf("%.2g", v.Float()*(0.5+d.Float64()))
	}
	return ""
}

func (d draws) network() (n section) {
	n.set("latency", d.distribution(100*time.Microsecond, 50*time.Millisecond))
	some := func(key string, value string) {
		if d.chance(0.25) {
			n.set(key, value)
		}
	}
	some("loss", d.share(0.2))
	some("bursts", fmt.Sprintf("{loss: %s, length: %d}", d.share(0.1), d.from(1, 20)))
	some("duplicate", d.share(0.2))
	some("reorder", fmt.Sprintf("{share: %s, by: %s}", d.share(0.3), d.distribution(time.Millisecond, time.Second)))
	some("corrupt", fmt.Sprintf("{share: %s}", d.share(0.1)))
	some("bandwidth", d.one("100kB/s", "1MB/s", "10MB/s"))
	some("fifo", "true")
	switch d.IntN(12) {
	case 0:
		n.set("timing", fmt.Sprintf("{model: synchronous, delta: %v}", d.span(5*time.Millisecond, 100*time.Millisecond)))
	case 1:
		n.set("timing", fmt.Sprintf("{model: partially-synchronous, delta: %v, gst: %v, early-loss: %v}", d.span(5*time.Millisecond, 100*time.Millisecond), d.span(100*time.Millisecond, 5*time.Second), d.chance(0.5)))
	case 2:
		n.set("timing", fmt.Sprintf("{model: asynchronous, held: %s, starved: {share: 0.1, for: 200ms}, reversed: {share: 0.1, for: 50ms}}", d.share(0.1)))
	}
	return n
}

func (d draws) clocks() (c section) {
	if d.chance(0.4) {
		c.set("drift", d.one(`"uniform(-100ppm, 100ppm)"`, `"uniform(-10000ppm, 10000ppm)"`, "200ppm"))
	}
	if d.chance(0.3) {
		c.set("offset", d.one(`"uniform(0ms, 50ms)"`, `"uniform(-2s, 2s)"`))
	}
	if d.chance(0.1) {
		c.set("walk", `{every: 500ms, step: "uniform(-50ppm, 50ppm)", max: 200ppm}`)
	}
	if d.chance(0.1) {
		c.set("sync", fmt.Sprintf("{method: %s, every: %v}", d.one("cristian", "ntp", "berkeley"), d.span(100*time.Millisecond, 2*time.Second)))
	}
	return c
}

// clients generates clients of any kind that a user can configure.
func (d draws) clients() (c, w section) {
	timeout := d.span(20*time.Millisecond, time.Second)
	c.set("count", d.from(1, 6))
	c.set("timeout", timeout)
	some := func(key string, value any) {
		if d.chance(0.5) {
			c.set(key, value)
		}
	}
	some("deadline", d.span(timeout, 5*time.Second))
	some("retry", d.one(`{policy: fixed, base: 20ms}`, `{policy: full-jitter, base: 5ms, cap: 500ms}`,
		`{policy: exponential, base: 10ms, attempts: 4}`, `{policy: decorrelated, base: 10ms, cap: 1s, budget: {tokens: 10, ratio: 0.5}}`))
	some("hedge", timeout/3)
	some("lanes", d.from(1, 4))
	some("tokens", true)
	some("propagate", true)
	some("sticky", true)
	if d.chance(0.5) {
		w.set("think", d.distribution(time.Millisecond, 200*time.Millisecond))
	} else {
		w.set("loop", "open")
		w.set("rate", fmt.Sprintf("%d/s", d.from(1, 60)))
		if arrivals := d.one("poisson", "constant", "bursts"); arrivals != "poisson" {
			w.set("arrivals", arrivals)
			if arrivals == "bursts" {
				w.set("bursts", "{on: 100ms, off: 300ms}")
			}
		}
	}
	w.set("keys", d.one("{count: 1}", "{count: 3}", "{count: 20}", "{law: zipf, count: 5}", "{law: hot, count: 5}"))
	w.set("mix", d.one("{append: 1}", "{get: 1, append: 1}", "{get: 1, put: 1}", "{get: 4, put: 4, append: 1, cas: 1}", "{get: 2, put: 2, delete: 1}", "{get: 1, put: 1, append: 1, cas: 1, delete: 1}"))
	if d.chance(0.3) {
		w.set("operations", d.from(1, 60))
	}
	return c, w
}

// faultKinds lists all fault kinds except those that must follow another fault (recover, resume) and those that need
// support from the protocol (ask, errors). The most demanding kinds appear more than once.
var faultKinds = []string{"crash", "crash", "crash", "crash", "stop", "pause", "pause", "isolate", "mute", "deafen", "partition", "partition",
	"partition", "heal", "backup", "omit-send", "omit-receive", "slow", "drift", "clock-step", "wall-step", "disk-slow", "disk-full", "disk-lost", "disk-old", "lose-writes", "tear-writes", "rot", "disturb", "lie"}

// fault generates a fault that either has a fixed time or recurs.
func (d draws) fault(s *draft) (f section) {
	kind := faultKinds[d.IntN(len(faultKinds))]
	f.set("kind", kind)
	once := kind == "heal" || kind == "backup" || d.chance(0.4)
	if once {
		f.set("at", d.span(time.Millisecond, s.duration))
	} else {
		f.set("up", d.distribution(50*time.Millisecond, 5*time.Second))
	}
	if lasts := !slices.Contains([]string{"stop", "clock-step", "wall-step", "rot", "heal", "backup"}, kind); lasts && once && d.chance(0.8) {
		f.set("for", d.span(time.Millisecond, s.duration))
	} else if lasts && !once {
		f.set("down", d.distribution(time.Millisecond, 2*time.Second))
	}
	switch {
	case kind == "partition" && !once && s.nodes > 2:
		f.set("shapes", "[halves, split, one, one-way, bridge]")
	case kind == "disturb" || kind == "heal":
	case once || kind != "partition" && d.chance(0.3):
		f.set("node", d.IntN(s.nodes)*d.IntN(2)) // half of the faults hit node 0, which has a special role in some protocols
		if clients, _ := strconv.Atoi(s.clients.get("count")); clients > 0 && d.chance(0.1) {
			f.set("node", s.nodes+d.IntN(clients))
		}
	}
	for _, degree := range d.degree(kind, once) {
		f.set(degree[0], degree[1])
	}
	return f
}

// degree sets the severity of a fault.
func (d draws) degree(kind string, once bool) [][2]string {
	switch kind {
	case "crash":
		if d.chance(0.3) {
			return [][2]string{{"effect", strconv.Itoa(d.IntN(6))}}
		}
	case "omit-send", "omit-receive", "lose-writes", "tear-writes":
		return [][2]string{{"p", d.share(0.9)}}
	case "slow":
		return [][2]string{{"factor", d.one("2", "10")}, {"work", "100us"}}
	case "disk-slow":
		return [][2]string{{"factor", d.one("2", "10", "100")}}
	case "drift":
		return [][2]string{{"ppm", d.one("-10000", "200", "50000")}}
	case "clock-step":
		return [][2]string{{"by", d.one("1ms", "300ms", "10s")}}
	case "wall-step":
		return [][2]string{{"by", d.one("-100ms", "-10s", "1s")}}
	case "disturb":
		return [][2]string{{"loss", d.share(0.5)}, {"delay", d.span(time.Millisecond, 300*time.Millisecond).String()}, {"jitter", "10ms"}}
	case "lie":
		return [][2]string{{"how", d.one("silent", "twofaced", "corrupt", "replay", "delay", "random")}}
	}
	return nil
}
