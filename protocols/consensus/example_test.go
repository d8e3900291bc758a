package consensus_test

import (
	"fmt"
	"log"

	"lightcone/protocols/consensus"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// The properties check any process that implements Node. Here they check a Raft cluster on a slow network, first as it
// should be, and then with a quorum that is one server too small.
func ExampleProperties() {
	for _, bug := range []raft.Bug{"", raft.QuorumOffByOne} {
		servers, err := raft.Factory(raft.Config{Servers: 3, Bug: bug})
		if err != nil {
			log.Fatal(err)
		}
		w, err := sim.New(sim.Config{
			Seed:       1,
			Nodes:      3,
			New:        servers,
			Network:    sim.ConstantDelay(50 * sim.Millisecond),
			Properties: consensus.Properties(3),
			Until:      2 * sim.Second,
		})
		if err != nil {
			log.Fatal(err)
		}
		result := w.Run()
		fmt.Println(result.Verdict)
		if result.Err != nil {
			fmt.Println(result.Err)
		}
	}
	// Output:
	// pass
	// violation
	// sim: invariant "every quorum holds the committed prefix" violated: the log is committed up to index 1, but a quorum does not hold that prefix: [n0 up to 0 n1 up to 0 n2 up to 1] at 201.786858ms (event 24, seed 1, digest e0f380047e4f5c64)
}
