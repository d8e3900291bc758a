package reliable

import (
	"lightcone/protocols/classics/broadcast"
	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
)

// Params are the parameters that a scenario can set.
type Params struct {
	Load kit.Load `yaml:"load" jsonschema_description:"the broadcasts that processes send, and their timing"`
	Bug  string   `yaml:"bug" jsonschema:"enum=,enum=best-effort,enum=high-water-mark,enum=own-not-remembered,description=a bug to plant"`
}

// Protocol declares the broadcast.
func Protocol() declare.Protocol {
	return declare.Of(Params{Load: broadcast.Chatter()}, build, declare.Protocol{
		Name:     "reliable-broadcast",
		About:    "Every process relays new messages, so a message reaches either all processes or none, even if its sender crashes",
		MaxNodes: 50_000, // every node sends to every other
		Terms:    declare.Terms{Source: "Hadzilacos and Toueg 1994", Guarantees: "all correct processes deliver the same messages", Timing: "asynchronous", Failures: "crash-stop of any number of nodes"},
		Roles:    broadcast.Roles(),
		Lies:     true,
		Bugs: []declare.Bug{
			{Name: "best-effort", Property: broadcast.Agreement, About: "the sender sends to all, and no process relays"},
			{Name: "high-water-mark", Property: broadcast.Agreement, About: "a message numbered below its sender's highest is mistaken for a duplicate"},
			{Name: "own-not-remembered", Property: broadcast.Integrity, About: "the sender does not recognize its own message when it is relayed back"},
		},
	})
}

func build(p Params, nodes int) (declare.Instance, error) {
	layer := func() broadcast.Layer { return &Layer{Bug: p.Bug} }
	return broadcast.Instance(p.Load, layer, broadcast.Validity), p.Load.FitsOneAction("reliable-broadcast", nodes)
}
