package lessons

import (
	"fmt"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
	"lightcone/protocols/quorum"
)

const (
	system  = "system"
	nodes   = "nodes"
	clients = "clients.count"

	throughput  = "throughput"
	utilization = "bottleneck_utilization"
)

// LatencyThroughput returns the study latency-throughput, which says where clusters of each size saturate.
func LatencyThroughput(d studies.Declared) scenario.Study {
	return lesson{
		Declared: d,
		factors:  []string{system, nodes, clients},
		metrics:  []string{throughput, utilization},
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
	text := fmt.Sprintf("Latency climbs steeply at the throughput limit, and more copies lower that limit: %s reaches %s with %d copies, and %s with %d.",
		plainRaft, small.text[throughput], small.NodeCount(), large.text[throughput], large.NodeCount())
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
	isHigher := sharded.last().mean[throughput] > small.mean[throughput]
	if !ok || !isLower || !isHigher {
		return ""
	}
	return fmt.Sprintf(` "Quorum on all servers" also slows down, from %s to %s. "Quorum store" speeds up with more servers, because it always keeps %d copies.`,
		small.text[throughput], large.text[throughput], params.Replicas)
}
