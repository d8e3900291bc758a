package quorum

import "lightcone/protocols/declare"

// What catches a bug.
const (
	ackStored = "an acknowledged write is on a write quorum"
	advances  = "versions never go backwards"
	differ    = "no two writes have the same stamp"
)

// bugs says for each bug of quorum what should catch it, and how to bring it out in the scenario quorum-hunt.
func bugs() []declare.Bug {
	planted := func(name Bug, about, property string, set ...string) declare.Bug {
		return declare.Bug{Name: string(name), About: about, Property: property, Scenario: "quorum-hunt", Set: append([]string{"protocol=quorum"}, set...)}
	}
	return []declare.Bug{
		planted(ReadQuorumShort, "A read answers after R-1 replicas, which need not meet the last write (an off-by-one in Dynamo, section 4.5)",
			"no read is stale"),
		planted(AckEarly, "A write is acknowledged after W-1 replicas (an off-by-one in Dynamo, section 4.5)", ackStored),
		planted(AckBeforeDurable, "A replica acknowledges before its write is durable, so that a crash takes back what was promised",
			ackStored),
		{Name: string(CallsReused), Property: ackStored,
			About: "Requests to replicas are numbered from 1 after a restart, and a late answer to an earlier one counts for another"}, // random runs do not reach it, but a script in testdata does
		planted(BlindStore, "A replica stores what arrives last instead of what is newest, so that a late or repeated message undoes a later write",
			advances),
		planted(StampsForgotten, "A coordinator forgets in a crash how far it has counted, and names two writes alike: version vectors then drop one",
			differ, "params.versions=vector"),
		planted(HintsForgotten, "A hint is kept in memory only, so that a crash of the server that stands in loses an acknowledged write (Dynamo, section 4.6)",
			ackStored, "params.sloppy=true", "params.hand-off=30ms"),
		planted(RepairBackwards, "Read repair writes the older of two versions back, and replicas take it", advances),
		planted(NoTieBreak, "Two writes of one tick of the wall clock are a tie that nothing breaks: replicas keep what came first, and differ for ever",
			"of two versions one wins, "+ackStored, "params.resolution=100ms"),
		planted(CollectEarly, "Tombstones are thrown away at once, and what they hid comes back by repair, hints or late messages (Cassandra's gc_grace_seconds of 0)",
			"no read is stale, "+advances, "clients.workload.mix.delete=1"),
		planted(SiblingsDropped, "A replica keeps only the newest of concurrent versions, and the others are lost without anybody having replaced them",
			ackStored+", "+advances, "params.versions=vector"),

		// No scenario is tuned to these bugs, and no property was written for them.
		{Name: string(AnswerCountedTwice), Property: "no read is stale",
			About: "A read counts answers instead of replicas, so that an answer that arrives twice completes its quorum (Dynamo, section 4.5)"},
		{Name: string(DotSentEarly), Property: differ + ", " + advances + ", " + ackStored + ", no read is stale",
			About: "A coordinator sends a write before its own counter in the version vector is durable (Dynamo, sections 4.4 and 4.5)"},
		{Name: string(PageOverwritten), Property: advances + ", " + ackStored + ", no read is stale, " + differ,
			About: "A page is written over its only copy, which a torn write destroys (Lampson and Sturgis, Crash recovery in a distributed data storage system, 1979)"},
	}
}
