package main

import "strings"

// natsBugs returns the fixed bugs of NATS. The harness's README has their causes.
func natsBugs() []bug {
	nats := func(cause func(evidence) bool) subject {
		return programs{file: systems + "nats-programs/hunt.yaml", program: "nats", pkg: "github.com/nats-io/nats-server/v2", cause: cause}
	}
	return []bug{
		// Whichever check next uses a stream reports that it has vanished.
		{"nats-6888", nats(resetsMetaLog), "v2.10.22", "v2.10.23", `stream not found`},
		// A second vote is not enough. A group that a restart recreates after its deletion also votes again.
		{"nats-7698", nats(nil), "v2.12.3", "v2.12.4", `"a term has at most one leader" violated`},
	}
}

// resetsMetaLog reports whether a server discarded its log of the streams, in a run without power failures.
//
// Streams vanish for two other reasons. NATS 2.10.22 does not sync its Raft logs, so a power failure can empty them. In
// 2.10.23 too, a kill can leave an empty snapshot file, which recovery prefers to the last complete one.
func resetsMetaLog(e evidence) bool {
	powerFails := strings.Contains(e.faults, " crash n") || e.logged(`failpoint: power failure`)
	return !powerFails && e.logged(`_meta_\] Resetting WAL state`)
}
