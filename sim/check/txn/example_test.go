package txn_test

import (
	"fmt"
	"log"
	"strings"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
	"lightcone/sim/check/txn"
)

// This history has write skew: each transaction misses the other's append. Snapshot isolation allows that.
func ExampleListAppend() {
	recording, err := jepsen.Read(strings.NewReader(`
{:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:append :y 1]]}
{:process 1, :type :invoke, :f :txn, :value [[:r :y nil] [:append :x 2]]}
{:process 0, :type :ok,     :f :txn, :value [[:r :x []]  [:append :y 1]]}
{:process 1, :type :ok,     :f :txn, :value [[:r :y []]  [:append :x 2]]}
`))
	if err != nil {
		log.Fatal(err)
	}
	for _, model := range []txn.Model{txn.SnapshotIsolation, txn.Serializable} {
		report := txn.ListAppend(recording.History, txn.Options{Models: []txn.Model{model}})
		fmt.Printf("%s: %v: %s\n", model, report.Verdict, report.Detail)
	}
	// Output:
	// snapshot-isolation: ok: no anomalies in 2 committed transactions
	// serializable: violated: G2-item (anti-dependency cycle): T0 read key "x" = [], without T1's append of 2; T1 read key "y" = [], without T0's append of 1
}

// cachingClient runs one transaction on a private copy of the data, so it never sees another client's write.
type cachingClient struct {
	cache map[string]any
	log   txn.Log
}

func (c *cachingClient) Init(env *sim.Env) {
	c.log.Begin(env)
	c.log.Read(env, "owner", c.cache["owner"])
	c.log.Write(env, "owner", env.ID().String())
	c.cache["owner"] = env.ID().String()
	c.log.End(env, check.OK)
}

func (*cachingClient) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (*cachingClient) Timeout(*sim.Env, any)                     {}

// In a simulation, each client records its transactions in a Log. Here both clients find no owner, and both commit.
func ExampleIsolated() {
	w, err := sim.New(sim.Config{
		Nodes:      2,
		New:        func(sim.NodeID) sim.Process { return &cachingClient{cache: map[string]any{}} },
		Properties: []sim.Property{txn.Isolated(txn.Options{Models: []txn.Model{txn.SnapshotIsolation}})},
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(w.Run().Err)
	// Output:
	// sim: invariant "isolated" violated: lost-update: T0.1 and T1.1 read key "owner" = null, and both then wrote to that key at 0s (event 10, seed 0, digest 1896de9e089461fc)
}
