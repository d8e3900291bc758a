package serf

import (
	"flag"
	"slices"
)

// This file avoids the bugs of the newest version. The README in the folder above describes them.

var knownBugs = flag.Bool("known-bugs", false, "also do what triggers the known bugs of the newest serf")

// mayPrune reports whether a node may be pruned. Pruning a node that is running, or starts again soon, can erase it from
// a peer's list for good: memberlist still has it alive, and so never reports another join.
func (k *cluster) mayPrune(name string) bool {
	return *knownBugs || slices.ContainsFunc(k.hosts, func(h *host) bool { return h.name == name && h.retired.Load() })
}
