package etcdraft

import "lightcone/protocols/declare"

// Bug is a misuse of the library that Config.Bug plants: the empty Bug is none.
type Bug string

// SendsBeforeStored sends all messages of a Ready at once, also the votes and acknowledgements that must wait for the
// write. The leader commits an entry by such an acknowledgement, and the follower loses the entry in a crash.
const SendsBeforeStored Bug = "sends-before-stored"

// bugs says for each bug of etcdraft what should catch it, and where.
func bugs() []declare.Bug {
	return []declare.Bug{{
		Name:     string(SendsBeforeStored),
		About:    "Messages are sent before their Ready is stored (go.etcd.io/raft, package documentation, Usage)",
		Property: "every quorum holds the committed prefix, leader completeness, election safety",
		Scenario: "raft-hunt",
		Set:      []string{"protocol=etcdraft"},
	}}
}
