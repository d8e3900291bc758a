package broadcast

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/exercise/given"
	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Execution is the parameter with which a scenario spells out the multicasts and their arrivals, as an exercise does.
type Execution = given.Multicasts

// Given is like Instance with CausalOrder, for a given execution. An exercise has only the messages that it lists, so
// Given bypasses the lower layers, which would relay them. It calls the top layer's two steps itself: stamp adds the
// header to a body, and order returns the messages that some arrivals allow it to deliver.
func Given[L Layer](x *Execution, nodes int, layer func() L,
	stamp func(l L, sender sim.NodeID, body any) any, order func(l L, arrived []Message) []Message,
) (declare.Instance, error) {
	execution, err := given.Compile(given.Keys{Execution: (*given.Diagram)(x)}, nodes)
	if err != nil {
		return declare.Instance{}, err
	}
	if execution.Start != nil {
		return declare.Instance{}, given.ErrStart
	}
	shared := &exercise{
		Execution: execution,
		stamp:     func(l Layer, sender sim.NodeID, body any) any { return stamp(l.(L), sender, body) },
		order:     func(l Layer, m Message) []Message { return order(l.(L), []Message{m}) },
	}
	in := Instance(kit.Load{}, nil, CausalOrder)
	in.New = func(sim.NodeID) sim.Process { return &Process{Layer: layer(), exercise: shared} }
	in.Warnings = declare.IgnoredIf(true, "in a given execution", "load")

	// Without relaying, a message that the exercise loses or leaves out never arrives. Nor need an exercise hold one back.
	in.Properties = slices.DeleteFunc(in.Properties, func(p sim.Property) bool {
		return p.Name == Agreement || p.Mode == sim.Sometimes
	})
	in.AtRest = []string{Validity}
	in.Assumes = declare.Benign(declare.Restarts)
	return in, nil
}

// exercise is what the processes of a given execution share. It is immutable.
type exercise struct {
	*given.Execution
	stamp func(l Layer, sender sim.NodeID, body any) any
	order func(Layer, Message) []Message
}

// arrive hands the message of a receive event to the layer, unless it is a duplicate.
func (p *Process) arrive(e *given.Event, m Message) given.Receipt {
	name := e.From.Name
	if _, isDuplicate := p.names[m.ID]; isDuplicate {
		return given.Receipt{Verb: given.Discards, Messages: []string{name}}
	}
	p.names[m.ID] = name
	p.deliver(p.exercise.order(p.Layer, m))
	if len(p.latest) == 0 {
		return given.Receipt{Verb: given.Holds, Messages: []string{name}}
	}
	receipt := given.Receipt{Verb: given.Delivers}
	for _, delivered := range p.latest {
		receipt.Messages = append(receipt.Messages, p.names[delivered.ID])
	}
	return receipt
}

// perform reports an event, and sends its multicast if it has one.
func (p *Process) perform(env *sim.Env, e *given.Event, receipt given.Receipt) {
	var m Message
	if len(e.Sends) > 0 {
		p.Sent++
		m.ID = ID{p.id, p.Sent}
		m.Body = p.exercise.stamp(p.Layer, p.id, post{m.ID, slices.Clip(p.Delivered)})
		p.names[m.ID] = e.Name
		p.deliver(p.exercise.order(p.Layer, m))
	}
	counts := make([]int, env.Nodes())
	for _, id := range p.Delivered {
		counts[id.Sender]++
	}
	vector := fmt.Sprint(counts)
	env.Note(given.Stamped{Label: e.Name, Stamp: strings.TrimSpace(vector + " " + receipt.String())})
	for _, receive := range e.Sends {
		env.Send(receive.Node, given.Message{Receive: receive.Name, Delay: receive.Delay(), Stamp: m, Text: vector})
	}
	p.exercise.NoteCut(env, e)
}
