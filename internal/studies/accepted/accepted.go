// Package accepted lists the overrides with which the analysis of a built-in study still holds.
package accepted

import (
	"slices"
	"strings"

	"lightcone/internal/setup/precedence"
)

// everywhere has the keys that say how long or how often a scenario runs, and what is reported.
const everywhere = "name about study defaults duration warm-up seeds vary full trace metrics measure plot expect baseline goals checks limits hosts"

const raftTimers = "params.election-min params.election-max params.heartbeat"

// keysOf has the further keys of each study that has checks or a conclusion of its own. A key covers those below it. The study
// itself checks their values.
var keysOf = map[string]string{
	"availability-raft":    "nodes network.latency faults availability " + raftTimers,
	"backoff-contention":   "nodes params network.latency",
	"byzantine-thresholds": "nodes params network.latency faults",
	"cap":                  "nodes regions params.pre-vote params.check-quorum params.bug network.latency clients faults " + raftTimers,
	"checkpoint-interval":  "nodes params faults",
	"clocks-wan":           "nodes regions params network.matrix network.jitter network.loss clocks faults",
	"detector-rows":        "nodes params network faults",
	"detectors":            "nodes params network.latency network.loss faults",
	"durability":           "nodes faults",
	"failover":             "nodes params network.latency disk.latency clients faults",
	"gossip-rounds":        "nodes params until network.latency network.loss",
	"quorum-staleness":     "nodes params.replicas params.read params.write network.latency clients.count clients.timeout clients.workload",
	"raft-cost":            "nodes regions params.max-batch params.window network.matrix clients faults " + raftTimers,
	"raft-elections":       "nodes protocol until network.latency clocks.drift faults params.tick " + raftTimers,
	"raft-wan":             "nodes regions params.pre-vote params.check-quorum params.bug network clocks disk clients faults budget " + raftTimers,
	"replicas-and-zones":   "nodes faults availability",
	"retry-storm":          "params network.latency clients faults",
	"series-parallel":      "nodes faults availability",
	"thousand-machines":    "nodes faults",
	"trace-replay":         "nodes network.latency faults availability",
}

// FirstOutside returns the key of the first override that a study does not accept, or "". A study without a list accepts all.
func FirstOutside(study string, overrides []string) string {
	own, hasList := keysOf[study]
	if !hasList {
		return ""
	}
	keys := strings.Fields(everywhere + " " + own)
	for _, override := range overrides {
		path := strings.TrimSuffix(precedence.Path(override), "+")
		covers := func(key string) bool {
			rest, ok := strings.CutPrefix(path, key)
			return ok && (rest == "" || rest[0] == '.' || rest[0] == '[')
		}
		if !slices.ContainsFunc(keys, covers) {
			return path
		}
	}
	return ""
}

// LeftOut returns the sentence that takes the place of a study's conclusion.
func LeftOut(study, key string) string {
	return "The study " + study + " does not cover " + key + ", so its conclusion and its own checks are left out."
}
