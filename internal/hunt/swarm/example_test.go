package swarm_test

import (
	"fmt"
	"log"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/swarm"
	"lightcone/protocols/declare"
	"lightcone/protocols/pingpong"
)

func Example() {
	c, err := scenario.NewCatalog([]declare.Protocol{pingpong.Protocol()}, nil)
	if err != nil {
		log.Fatal(err)
	}
	s, err := c.Read("game.yaml", []byte("{protocol: pingpong, nodes: 2, network: {loss: 0.01}}"))
	if err != nil {
		log.Fatal(err)
	}
	space, err := swarm.New(s)
	if err != nil {
		log.Fatal(err)
	}
	drawn := map[string]bool{}
	for seed := range uint64(50) {
		drawn[fmt.Sprint(space.Draw(seed).Set())] = true
	}
	fmt.Println(drawn)
	// Output: map[[]:true [network.loss=0.06]:true [network.loss=null]:true]
}
