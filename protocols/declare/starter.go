package declare

import (
	"strconv"
	"strings"
)

// Starter adjusts the scenario that a protocol's name stands for, as in "lightcone run raft". With the zero Starter, that
// scenario has the smallest usual number of nodes that Build accepts, a LAN, and three clients if the protocol serves any.
type Starter struct {
	// Set changes that scenario so that it shows what the protocol is for. Each element is a key=value, as for --set.
	Set []string
	// Timers names the parameters that must grow with the network's delays, such as election timeouts. Each is a
	// time.Duration whose default suits one-way delays of up to 20 ms. The key "timers: auto" scales them.
	Timers []string
	// Replicas returns the settings, as key=value, for a cluster with n copies of the data. A comparison of protocols
	// uses it. If it is nil, every node is a replica.
	Replicas func(n int) []string
	// Needs says what the user must supply before the scenario can run, such as "your own program"; "" if nothing.
	Needs string
	// TimerNodes is the largest number of nodes that the default Timers suit, if they must grow with the nodes, as on a ring.
	TimerNodes int
}

// Nodes returns the number that Set gives to the key nodes, or 0 if it gives none.
func (s Starter) Nodes() int {
	for _, set := range s.Set {
		if value, ok := strings.CutPrefix(set, "nodes="); ok {
			nodes, _ := strconv.Atoi(value)
			return nodes
		}
	}
	return 0
}

// Helper is a node that holds no data, such as a view service.
type Helper struct {
	Node int
	Name string // a noun without an article

	GetsNoRequests bool // it neither serves nor redirects clients, so they leave it out
}
