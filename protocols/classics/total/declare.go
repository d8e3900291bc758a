package total

import (
	"lightcone/protocols/classics/broadcast"
	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Load kit.Load `yaml:"load" jsonschema_description:"the broadcasts that processes send, and their timing"`
	Bug  string   `yaml:"bug" jsonschema:"enum=,enum=only-causal,enum=own-at-once,description=a bug to plant"`
}

// Protocol declares the broadcast.
func Protocol() declare.Protocol {
	return declare.Of(Params{Load: broadcast.Chatter()}, build, declare.Protocol{
		Name:     "total-order-broadcast",
		About:    "A message is held until a sequencer has assigned its position",
		MaxNodes: 50_000, // every node sends to every other
		Terms:    declare.Terms{Source: "Birman, Schiper and Stephenson 1991", Guarantees: "causal, and one order for all", Timing: "asynchronous", Failures: "crash-stop of any node except the sequencer"},
		Roles:    broadcast.Roles(),
		Lies:     true,
		Bugs: []declare.Bug{
			{Name: "only-causal", Property: broadcast.TotalOrder, About: "causal broadcast is assumed to order concurrent messages"},
			{Name: "own-at-once", Property: broadcast.TotalOrder, About: "a sender delivers its own message without waiting for the sequencer"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	layer := func() broadcast.Layer { return New(nodes, p.Bug) }
	in := broadcast.Instance(p.Load, layer, broadcast.TotalOrder)
	in.Assumes.StayUp = []sim.NodeID{0} // the sequencer
	return in, p.Load.FitsOneAction("total-order-broadcast", nodes)
}
