package fifo

import (
	"lightcone/protocols/classics/broadcast"
	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Load kit.Load `yaml:"load" jsonschema_description:"the broadcasts that processes send, and their timing"`
	Bug  string   `yaml:"bug" jsonschema:"enum=,enum=only-reliable,enum=gaps-skipped,enum=if-for-while,description=a bug to plant"`
}

// Protocol declares the broadcast.
func Protocol() declare.Protocol {
	return declare.Of(Params{Load: broadcast.Chatter()}, build, declare.Protocol{
		Name:     "fifo-broadcast",
		About:    "A message is held until its sender's earlier messages are delivered",
		MaxNodes: 50_000, // every node sends to every other
		Terms:    declare.Terms{Source: "Hadzilacos and Toueg 1994", Guarantees: "reliable, and in each sender's order", Timing: "asynchronous", Failures: "crash-stop of any number of nodes"},
		Roles:    broadcast.Roles(),
		Lies:     true,
		Bugs: []declare.Bug{
			{Name: "only-reliable", Property: broadcast.FIFOOrder, About: "reliable broadcast is assumed to preserve each sender's order"},
			{Name: "gaps-skipped", Property: broadcast.FIFOOrder, About: "any sequence number above the last one is delivered"},
			{Name: "if-for-while", Property: broadcast.Agreement, About: "a message that fills a gap is delivered, but the buffered messages after it are not"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	layer := func() broadcast.Layer { return New(nodes, p.Bug) }
	return broadcast.Instance(p.Load, layer, broadcast.FIFOOrder), p.Load.FitsOneAction("fifo-broadcast", nodes)
}
