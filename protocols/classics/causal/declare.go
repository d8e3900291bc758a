package causal

import (
	"lightcone/protocols/classics/broadcast"
	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Load kit.Load `yaml:"load" jsonschema_description:"the broadcasts that processes send, and their timing"`
	Bug  string   `yaml:"bug" jsonschema:"enum=,enum=only-fifo,enum=one-ahead,enum=one-queue-retried,description=a bug to plant"`

	Execution *broadcast.Execution `yaml:"execution" jsonschema_description:"named events and the messages between them, which replace the load; the messages of one event are one multicast"`
}

// Protocol declares the broadcast.
func Protocol() declare.Protocol {
	return declare.Of(Params{Load: broadcast.Chatter()}, build, declare.Protocol{
		Name:     "causal-broadcast",
		About:    "A message is held until everything that its sender had delivered is delivered",
		MaxNodes: 50_000, // each node keeps state for every other
		Terms:    declare.Terms{Source: "Birman, Schiper and Stephenson 1991", Guarantees: "FIFO, and no effect before its cause", Timing: "asynchronous", Failures: "crash-stop of any number of nodes"},
		Roles:    broadcast.Roles(),
		Lies:     true,
		Bugs: []declare.Bug{
			{Name: "only-fifo", Property: broadcast.CausalOrder, About: "FIFO broadcast is assumed to keep a reply behind the message that it answers"},
			{Name: "one-ahead", Property: broadcast.CausalOrder, About: "a message is delivered if any entries of its vector clock are one ahead, though only the sender's entry may be"},
			{Name: "one-queue-retried", Property: broadcast.Agreement, About: "after a delivery, only the delayed messages of the same sender are rechecked"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	if p.Execution != nil {
		layer := func() *Layer { return newLayer(nodes, p.Bug) }
		return broadcast.Given(p.Execution, nodes, layer, (*Layer).stamp, (*Layer).order)
	}
	layer := func() broadcast.Layer { return New(nodes, p.Bug) }
	return broadcast.Instance(p.Load, layer, broadcast.CausalOrder), p.Load.FitsOneAction("causal-broadcast", nodes)
}
