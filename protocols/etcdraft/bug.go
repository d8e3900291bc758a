package etcdraft

import "lightcone/protocols/declare"

// Bug is a misuse of the library that Config.Bug plants. The empty Bug plants nothing.
type Bug string

// SendsBeforeStored sends all messages of a Ready immediately, including the votes and acknowledgments that must wait
// for the write. The leader commits an entry based on such an acknowledgment, and the follower then loses the entry in
// a crash.
const SendsBeforeStored Bug = "sends-before-stored"

// bugs lists, for each planted bug, the properties that should catch it and the scenario that exposes it.
func bugs() []declare.Bug {
	return []declare.Bug{{
		Name:     string(SendsBeforeStored),
		About:    "Messages are sent before their Ready is stored (go.etcd.io/raft, package documentation, Usage)",
		Property: "every quorum holds the committed prefix, leader completeness, election safety",
		Scenario: "raft-hunt",
		Set:      []string{"protocol=etcdraft"},

		NeedsSlowDisk: true,
	}}
}
