package lessons

import (
	"fmt"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
	"lightcone/internal/text/prose"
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
	var sizes, rates, waits []string
	for _, p := range raft {
		sizes = append(sizes, p.level[nodes].Label)
		rates = append(rates, p.text[throughput])
		waits = append(waits, p.text[latency])
	}
	text := fmt.Sprintf("Latency climbs once throughput reaches its limit: on %s servers, %s saturates at %s, and %s clients wait %s.",
		prose.And(sizes), plainRaft, prose.And(rates), mostClients, prose.And(waits))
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
	if !ok || params.Replicas == large.NodeCount() {
		return ""
	}
	return fmt.Sprintf(" From %d to %d servers, a quorum store goes from %s to %s if every server has a copy, as in Raft, and to %s if it keeps only %d copies.",
		small.NodeCount(), large.NodeCount(), small.text[throughput], large.text[throughput], sharded.last().text[throughput], params.Replicas)
}
