package short

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/invopop/jsonschema"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
)

// electionTimeout is the parameter that stands for all of Raft's timers.
const electionTimeout = "election-timeout"

// takesElectionTimeout reports whether a protocol declares the timers that electionTimeout stands for, and has no parameter
// of that name itself.
func takesElectionTimeout(p declare.Protocol) bool {
	if !slices.Contains(p.Starter.Timers, "election-min") {
		return false
	}
	_, isOwn := document.ParamsFormulaic(p.Params())[document.Identifier(electionTimeout)]
	return !isOwn
}

// params expands params.election-timeout. It runs before "timers: auto", which leaves the timers alone that it sets.
func (x *expander) params() {
	p, ok := x.Protocol(x.root)
	params := x.root.Get("params")
	if !ok || params == nil || params.Get(electionTimeout) == nil || !takesElectionTimeout(p) {
		return
	}
	x.Used = true
	v := params.Get(electionTimeout)
	remove(params, electionTimeout)
	timeout := durationOf(v)
	if !isUsualTimer(timeout) {
		x.bad(v, "$.params."+electionTimeout, "one duration from 1us to a year, such as 300ms; for another range than up to twice that, use election-min and election-max")
		return
	}
	x.settleBounds(params, v)
	if override := durationOf(params.Get("election-min")); isUsualTimer(override) && x.has(followingTimers) {
		timeout = override
	}

	var chosen []string
	choose := func(name string, d time.Duration) {
		if slices.Contains(p.Starter.Timers, name) && params.Key(name) == nil {
			add(params, name, generated(amount.Short(d), v))
			chosen = append(chosen, fmt.Sprintf("params.%s %s", name, amount.Short(d)))
		}
	}
	// The proportions are those of the defaults, so 150ms changes nothing.
	choose("election-min", timeout)
	choose("election-max", 2*timeout)
	choose("heartbeat", heartbeatFor(timeout))
	choose("tick", tickFor(timeout, durationOf(params.Get("heartbeat"))))
	if chosen != nil {
		x.Derived = append(x.Derived, fmt.Sprintf("for an election timeout of %s, %s", amount.Short(timeout), strings.Join(chosen, ", ")))
	}
}

// tick expands "tick: heartbeat". It runs after the forms that may choose the heartbeat.
func (x *expander) tick() {
	p, ok := x.Protocol(x.root)
	tick := x.root.Given("params.tick")
	if !ok || tick == nil || tick.Raw != "heartbeat" || !takesTickOfHeartbeat(p) {
		return
	}
	x.Used = true
	heartbeat := durationOf(x.root.Given("params.heartbeat"))
	if heartbeat == 0 { // validation reports an invalid one
		seconds, _ := document.ParamsFormulaic(p.Params())["heartbeat"].(float64) // the catalog has checked that it is a duration
		heartbeat = time.Duration(math.Round(seconds * 1e9))
	}
	*tick = *generated(amount.Short(heartbeat), tick)
}

func takesTickOfHeartbeat(p declare.Protocol) bool {
	return slices.Contains(p.Starter.Timers, "tick") && slices.Contains(p.Starter.Timers, "heartbeat")
}

// leaseQuorum turns on check-quorum for Raft's lease reads, which are unsafe without it.
func (x *expander) leaseQuorum() {
	const checkQuorum = "check-quorum"
	p, _ := x.Protocol(x.root)
	reads := x.root.Given("params.reads")
	isRaft := p.Name == "raft" || p.Name == "etcdraft"
	if !isRaft || reads == nil || reads.Raw != "lease" || x.root.Given("params."+checkQuorum) != nil {
		return
	}
	x.Used = true
	add(x.root.Get("params"), checkQuorum, generated("true", reads))
	x.Derived = append(x.Derived, "for lease reads, params.check-quorum true")
	x.Choices = append(x.Choices, "check-quorum on for the lease")
}

// emptyProbes keeps a primary from sending data to dead backups if bytes have a cost. Otherwise the data saves a returning backup
// a round trip for free.
func (x *expander) emptyProbes() {
	const name = "empty-probes"
	p, _ := x.Protocol(x.root)
	cost := cmp.Or(x.root.Given("processor"), x.root.Given("network.bandwidth"))
	if p.Name != "primary-backup" || cost == nil || !x.has(silentProbes) || !x.hasParam(p.Name, name) {
		return
	}
	params := cmp.Or(x.root.Get("params"), generated("{}", cost))
	add(params, name, generated("true", cost))
	add(x.root, "params", params)
}

// settleBounds decides between the election timeout and a bound of its range that params also has. An override wins over
// the file. If both come from the file, or both from overrides, the user must decide.
func (x *expander) settleBounds(params, timeout *document.Value) {
	for _, bound := range []string{"election-min", "election-max"} {
		switch {
		case params.Key(bound) == nil:
			continue
		case x.overridesParam(bound) == x.overridesParam(electionTimeout):
			x.Problems = append(x.Problems, timeout.Problem("$.params."+electionTimeout, "both "+electionTimeout+" and "+bound, "only one of them"))
			remove(params, bound) // one error is enough
		case x.overridesParam(electionTimeout):
			remove(params, bound)
		}
		x.open("params") // a file cannot have both keys
	}
}

// overridesParam reports whether an override sets a parameter, by itself or along with all of params.
func (x *expander) overridesParam(name string) bool {
	for _, o := range slices.Backward(x.applied) {
		switch o.Path {
		case "params." + name:
			return true
		case "params": // it has replaced the earlier overrides
			return o.Value.Key(name) != nil
		}
	}
	return false
}

// heartbeatFor returns the heartbeat that suits an election timeout.
func heartbeatFor(timeout time.Duration) time.Duration { return truncated(timeout / 3) }

// tickFor returns a tick of at most a thirtieth of the election timeout. It divides the heartbeat, which the protocol would
// otherwise shorten to a whole number of ticks.
func tickFor(timeout, heartbeat time.Duration) time.Duration {
	longest := truncated(timeout / 30)
	if heartbeat <= 0 {
		return longest
	}
	ticks := (heartbeat-1)/longest + 1
	return heartbeat / ticks
}

// truncated rounds a duration down to three significant digits.
func truncated(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d/unit >= 1000 {
		unit *= 10
	}
	return d.Truncate(unit)
}

// AllowParams adds the short forms of the protocols' parameters to the schema of a scenario.
func AllowParams(root *jsonschema.Schema, protocols []declare.Protocol) {
	for _, p := range protocols {
		params := root.Definitions["params-of-"+p.Name].Properties
		if takesElectionTimeout(p) {
			timeout := document.Duration(0).JSONSchema()
			timeout.Description = "short for election timeouts from this value to twice it, and a heartbeat of a third of it unless one is given"
			params.Set(electionTimeout, timeout)
		}
		if takesTickOfHeartbeat(p) {
			orElse(root.Definitions["params-of-"+p.Name], "tick", &jsonschema.Schema{Const: "heartbeat", Description: "one tick for each heartbeat"})
		}
		if p.Name != "quorum" {
			continue
		}
		// Package document resolves these symbols, as it does for renamed keys.
		for _, name := range []string{"replicas", "read", "write"} {
			for _, path := range document.OtherNames("params." + name) {
				params.Set(strings.TrimPrefix(path, "params."), &jsonschema.Schema{Type: "integer", Minimum: "1", Description: "short for " + name})
			}
		}
		allowLevels(root.Definitions["params-of-"+p.Name])
	}
}
