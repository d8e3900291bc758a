package lessons

import (
	"fmt"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/protocols/quorum"
)

const (
	system  = "system"
	nodes   = "nodes"
	clients = "clients.count"

	throughput  = "throughput"
	latency     = "latency_mean"
	utilization = "bottleneck_utilization"
)

// LatencyThroughput returns the study latency-throughput, which says where clusters of each size saturate.
func LatencyThroughput(d studies.Declared) scenario.Study {
	return lesson{
		Declared: d,
		factors:  []string{system, nodes, clients},
		metrics:  []string{throughput, latency, utilization},
		answer:   saturation,
	}
}

func saturation(all points) string {
	const (
		plainRaft = "Raft without batching"
		saturated = 0.95 // the utilization of the busiest server
	)
	mostClients := all.sortedBy(clients).last().level[clients].Label
	loaded := all.where(clients, mostClients).sortedBy(nodes)
	raft := loaded.where(system, plainRaft)
	hasHeadroom := func(p point) bool { return p.mean[utilization] < saturated }
	if len(raft) == 0 || slices.ContainsFunc(raft, hasHeadroom) {
		return ""
	}
	small := raft[0]
	large := raft.last()
	if large.mean[throughput] >= small.mean[throughput] {
		return ""
	}
	light := all.where(system, plainRaft).where(nodes, small.level[nodes].Label).sortedBy(clients)[0]
	climb := "to " + small.text[latency]
	if light.mean[latency] < small.mean[latency] {
		climb = "from " + light.text[latency] + " " + climb
	}
	text := fmt.Sprintf("Latency climbs at the throughput limit: %s at %s, for %s on %d servers. More servers lower that limit, to %s with %d.",
		climb, small.text[throughput], plainRaft, small.NodeCount(), large.text[throughput], large.NodeCount())
	return text + costOfCopies(loaded)
}

// costOfCopies returns a further sentence, or "". It separates the effect of more servers from that of more copies.
func costOfCopies(loaded points) string {
	full := loaded.where(system, "quorum on all servers")
	sharded := loaded.where(system, "quorum store")
	if len(full) < 2 || len(sharded) == 0 {
		return ""
	}
	small := full[0]
	large := full.last()
	params, ok := sharded.last().Params.(*quorum.Params)
	isLower := large.mean[throughput] < small.mean[throughput]
	isHigher := sharded.last().mean[throughput] > sharded[0].mean[throughput]
	if !ok || !isLower || !isHigher {
		return ""
	}
	return fmt.Sprintf(" They help only if they add no copies: the quorum store, which always keeps %d, goes from %s to %s.",
		params.Replicas, sharded[0].text[throughput], sharded.last().text[throughput])
}
