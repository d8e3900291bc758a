package short

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/experiments/document"
	"lightcone/protocols/declare"
	"lightcone/sim/amount"
)

// shortClients returns the value of "clients: N", or nil if the document has no such clients. Services and
// programs have clients of their own.
func (x *expander) shortClients() *document.Value {
	v := x.root.Get("clients")
	if v == nil || x.HasSection(x.root) {
		return nil
	}
	if _, err := strconv.Atoi(v.Raw); v.Shape == document.Number || v.Shape == document.Text && err == nil { // a number may be quoted
		return v
	}
	return nil
}

// clientCount returns the number of clients, or 0 if the document has no valid one.
func (x *expander) clientCount() int {
	v := x.root.Get("clients")
	if v != nil && v.Shape == document.Mapping {
		v = v.Get("count")
	}
	for _, o := range x.ofClients {
		if o.Path == "clients.count" {
			v = o.Value
		}
	}
	if v == nil {
		return 0
	}
	count, _ := v.Whole()
	return int(count)
}

// duration gives a scenario with "clients: N" the duration of its protocol's starter, since those clients never stop.
func (x *expander) duration() {
	count := x.shortClients()
	if count == nil || x.root.Key("duration") != nil {
		return
	}
	p, _ := x.Protocol(x.root) // validation reports an unknown protocol
	duration := x.Duration(p)
	add(x.root, "duration", generated(duration, count))
	x.Derived = append(x.Derived, fmt.Sprintf("duration is %s, the default with clients: %s", duration, count.Raw))
	if len(x.ofClients) > 0 {
		x.open("duration") // clients that are written in full have no default
	}
}

// clients expands "clients: N" into clients that behave like those of a production store. They send a steady load, stay with
// a server that responds, and retry until a deadline.
func (x *expander) clients() {
	v := x.shortClients()
	if v == nil {
		return
	}
	x.Used = true
	count := *v
	p, _ := x.Protocol(x.root) // validation reports an unknown protocol

	timeout, deadline := 250*time.Millisecond, time.Second
	retries := "tokens: true,"
	switch {
	case !slices.Contains(p.Refuses, "tokens"):
	case x.hasUnboundedDelays():
		// A late copy of a repeated write would overwrite newer values, so a write gets one long attempt.
		retries = ""
		timeout = 2 * time.Second
		deadline = 4 * time.Second
	case promisesNothing(p):
		retries = "repeat: true,"
	default: // a repeated write may take effect twice, which breaks the store's promise
		retries = ""
	}
	keys := fmt.Sprintf("{start: %s, timeout: %s, deadline: %s, sticky: true, retry: {policy: fixed, base: %s}, %s workload: {loop: open, rate: 10/s}}",
		amount.Short(x.clientsStart()),
		amount.Short(x.scaled(timeout)),
		amount.Short(x.scaled(deadline)),
		amount.Short(x.scaled(20*time.Millisecond)),
		retries)
	*v = *generated(keys, &count)
	v.Keys = slices.Insert(v.Keys, 0, keyAt("count", &count, &count))

	for _, o := range x.ofClients {
		x.graft(o)
		x.open("clients")
	}
	x.root.Prune()
	var timeouts []string
	for _, name := range []string{"start", "timeout", "deadline"} {
		isSet := slices.ContainsFunc(x.ofClients, func(o override) bool { return strings.HasPrefix(o.Path, "clients."+name) })
		if !isSet {
			timeouts = append(timeouts, fmt.Sprintf("clients.%s %s", name, v.Get(name).Raw))
		}
	}
	x.derive(timeouts)
}

// clientsStart returns when the clients of "clients: N" start, and with them the measurement. The first election is over by
// then.
func (x *expander) clientsStart() time.Duration {
	start := x.scaled(time.Second)
	if duration := x.shortestDuration(); duration > 0 {
		start = min(start, rounded(duration/2))
	}
	return start
}

// actualClientsStart returns when the clients start, whether they are short, overridden or written in full.
func (x *expander) actualClientsStart() time.Duration {
	if x.shortClients() == nil {
		if clients := x.root.Get("clients"); clients != nil {
			return durationOf(clients.Get("start"))
		}
		return 0
	}
	start := x.clientsStart()
	for _, o := range x.ofClients {
		if o.Path == "clients.start" {
			start = durationOf(o.Value)
		}
	}
	return start
}

// hasUnboundedDelays reports whether the network, at any point of a sweep, can hold a message for longer than any timeout.
func (x *expander) hasUnboundedDelays() bool {
	networks := []*document.Value{x.root.Get("network")}
	for _, f := range delayFactors(x.root) {
		for _, l := range f.Levels {
			for _, o := range l.Overrides {
				networks = append(networks, o.Value)
			}
		}
	}
	isUnbounded := false
	for _, network := range slices.DeleteFunc(networks, func(v *document.Value) bool { return v == nil }) {
		network.Each(func(v *document.Value) {
			isUnbounded = isUnbounded || strings.HasPrefix(v.Raw, "async") || strings.HasPrefix(v.Raw, "partial")
		})
	}
	return isUnbounded
}

func promisesNothing(p declare.Protocol) bool {
	instance, _ := Smallest(p)
	return len(instance.Promises) == 0
}

// Smallest builds a protocol with its default parameters and the first of the usual sizes that it accepts.
func Smallest(p declare.Protocol) (instance declare.Instance, nodes int) {
	sizes := []int{3, 4, 5, 2, 1, 6, 7}
	for _, nodes := range sizes {
		if instance, err := p.Build(p.Params(), nodes); err == nil {
			return instance, nodes
		}
	}
	return declare.Instance{}, sizes[0]
}
