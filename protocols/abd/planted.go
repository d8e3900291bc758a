package abd

import (
	"lightcone/protocols/declare"
	"lightcone/protocols/quorum"
)

// bugs lists, for each planted bug, the properties that should catch it and the settings that expose it in the scenario
// quorum-hunt.
func bugs() []declare.Bug {
	const (
		ackStored    = "an acknowledged write is on a write quorum"
		readStored   = "what a read returns is on a write quorum"
		fresh        = "no read is stale"
		advances     = "versions never go backwards"
		differ       = "no two writes have the same stamp"
		ordered      = "a write comes after those acknowledged before it"
		linearizable = "linearizable"
	)
	planted := func(name quorum.Bug, about, property string, set ...string) declare.Bug {
		return declare.Bug{Name: string(name), About: about, Property: property, Scenario: "quorum-hunt", Set: append([]string{"protocol=abd"}, set...)}
	}
	return []declare.Bug{
		planted(quorum.NoWriteBack, "A read skips the write-back, so the next read can return an older value (the second phase of ABD's read)",
			readStored+", "+linearizable),
		planted(quorum.ReadQuorumShort, "Exactly half of the servers counts as a majority in the first phase", fresh+", "+linearizable),
		planted(quorum.AckEarly, "Exactly half of the servers counts as a majority in the second phase", ackStored+", "+readStored),
		{Name: string(quorum.AckBeforeDurable), Property: ackStored + ", " + readStored + ", " + advances,
			Scenario: "quorum-hunt", Set: []string{"protocol=abd"}, NeedsSlowDisk: true,
			About: "A server acknowledges before its write is durable, so a crash loses an acknowledged write"},
		planted(quorum.StampsForgotten, "A writer forgets its timestamps in a crash and reuses one for a different value",
			differ+", "+ordered, "params.writers=single"),
		{Name: string(quorum.CallsReused), Property: fresh + ", " + ackStored + ", " + readStored,
			About: "Requests to servers are numbered from 1 again after a restart, so a late response is matched to the wrong request"}, // random runs do not reach this bug, but a script in package quorum's testdata does
		planted(quorum.BlindStore, "A server stores the value that arrives last instead of the one with the later timestamp", advances),
		planted(quorum.NoQuery, "With multiple writers, a writer skips the timestamp query, which only a single writer may do, so earlier writes can override its writes",
			ordered+", "+linearizable),
	}
}
