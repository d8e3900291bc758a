//go:build linux || darwin

package live_test

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"sync"

	"lightcone/sim"
	"lightcone/sim/live"
)

// The messages of dispenser.
type (
	TakeTicket struct{ Request int }
	Ticket     struct{ Request, Number int }
)

func init() { live.Register(TakeTicket{}, Ticket{}) }

// dispenser hands out increasing numbers. It is an ordinary process, which also runs in the simulator.
type dispenser struct {
	last    int
	started chan struct{} // closed by Init
}

func (d *dispenser) Init(env *sim.Env) {
	d.last, _ = sim.Recall[int](env, "last")
	close(d.started)
}

func (d *dispenser) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	d.last++
	env.Persist("last", d.last)
	env.Send(from, Ticket{Request: m.(TakeTicket).Request, Number: d.last})
}

func (*dispenser) Timeout(*sim.Env, any) {}

// This example runs a server with TCP and a real file, and calls it from ordinary Go code. Usually each node is a program
// of its own.
func Example() {
	dir, err := os.MkdirTemp("", "tickets")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	addrs := freeAddrs(2) // of the server and the client

	ctx, stop := context.WithTimeout(context.Background(), sim.Minute)
	server := &dispenser{started: make(chan struct{})}
	var running sync.WaitGroup
	running.Go(func() {
		cfg := live.Config{Cluster: "tickets", Addrs: addrs, Servers: 1, ID: 0, Dir: dir, FirstStart: true}
		if err := live.Run(ctx, cfg, server); err != nil {
			log.Fatal(err)
		}
	})
	defer running.Wait()
	defer stop()
	<-server.started // Call sends its request only once

	client, err := live.Dial(live.Config{Cluster: "tickets", Addrs: addrs, Servers: 1, ID: 1})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	for request := range 2 {
		isResponse := func(m sim.Message) bool { return m.(Ticket).Request == request }
		response, err := client.Call(ctx, 0, TakeTicket{Request: request}, isResponse)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println("ticket", response.(Ticket).Number)
	}
	// Output:
	// ticket 1
	// ticket 2
}

// freeAddrs returns n loopback addresses at which nothing listens.
func freeAddrs(n int) (addrs []string) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			log.Fatal(err)
		}
		defer l.Close()
		addrs = append(addrs, l.Addr().String())
	}
	return addrs
}
