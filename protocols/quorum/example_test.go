package quorum_test

import (
	"fmt"
	"time"

	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// This example has three replicas, with R = W = 1. Client n3's write is acknowledged as soon as n0 has it. A client
// that reads from n2 at that moment finds nothing, but finds the value a little later.
func Example() {
	c := quorum.Config{Servers: 3, Quorums: quorum.Threshold{N: 3, R: 1, W: 1}}
	w, err := sim.New(sim.Config{
		Seed:  1,
		Nodes: 5,
		New: func(id sim.NodeID) sim.Process {
			switch id {
			case 3:
				return sim.Script(func(l *sim.Line) {
					l.Send(0, kv.Request{ID: 1, Op: kv.Op{Kind: kv.Put, Key: "x", Value: "new"}})
					l.Receive()
					l.Notef("acknowledged")
				})
			case 4:
				return sim.Script(func(l *sim.Line) {
					for i := range uint64(2) {
						l.Send(2, kv.Request{ID: i, Op: kv.Op{Kind: kv.Get, Key: "x"}})
						_, m, _ := l.ReceiveWithin(time.Second)
						l.Notef("found %q", m.(kv.Reply).Result.Value)
						l.Sleep(10 * time.Millisecond)
					}
				})
			}
			return quorum.NewDynamo(c)
		},
		Network:    sim.ConstantDelay(5 * time.Millisecond),
		Properties: c.Properties(),
		Observers: []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
			if e.Kind == sim.Note {
				fmt.Println(e.Time, e.Node, e.Value)
			}
		})},
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	w.Run()
	fmt.Println(quorum.Converged(w.View()) == nil)
	// Output:
	// 10ms n3 acknowledged
	// 10ms n4 found ""
	// 30ms n4 found "new"
	// true
}
