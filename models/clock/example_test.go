package clock_test

import (
	"fmt"
	"log"
	"time"

	"lightcone/models/clock"
	"lightcone/sim"
)

// A clock that is 20 ppm slow loses 1.728 s a day.
func ExampleDrift() {
	const day = 24 * sim.Hour
	slow := clock.Drift{By: -20 * clock.PPM}
	fmt.Println(slow.Read(day).Sub(day))
	fmt.Println(slow.When(sim.Second))
	// Output:
	// -1.728s
	// 1.000020001s
}

// Over an asymmetric network, a clock reading cannot be exact. Here queries take 30 ms and replies take 10 ms.
func ExampleSample() {
	// The client's clock reads 100 ms when the query leaves, and the server's clock is 7 ms ahead.
	s := clock.Sample{
		T1: 100 * sim.Millisecond,
		T2: 137 * sim.Millisecond,
		T3: 137 * sim.Millisecond,
		T4: 140 * sim.Millisecond,
	}
	fmt.Println("offset", s.Offset(), "delay", s.Delay())
	fmt.Println("wrong by", clock.AsymmetryError(30*time.Millisecond, 10*time.Millisecond))
	fmt.Println("at most", clock.CristianBound(s.Delay(), 10*time.Millisecond))
	// Output:
	// offset 17ms delay 40ms
	// wrong by 10ms
	// at most 10ms
}

// A Spec gives each node of a run its clock. Both nodes sleep for a minute, and the one with the fast clock wakes first.
func ExampleSpec() {
	clocks := clock.Spec{Drifts: []clock.PPB{-100 * clock.PPM, 100 * clock.PPM}}
	w, err := sim.New(sim.Config{
		Nodes: 2,
		Clock: clocks.Clock,
		New: func(sim.NodeID) sim.Process {
			return sim.Script(func(s *sim.Line) {
				s.Sleep(sim.Minute)
				s.Notef("wakes")
			})
		},
		Observers: []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
			if e.Kind == sim.Note {
				fmt.Println(e.Node, e.Value, "at true time", e.Time)
			}
		})},
	})
	if err != nil {
		log.Fatal(err)
	}
	w.Run()
	// Output:
	// n1 wakes at true time 59.9940006s
	// n0 wakes at true time 1m0.006000601s
}
