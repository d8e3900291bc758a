package quorum

import (
	"fmt"
	"slices"

	"lightcone/protocols/declare"
)

// Bug is an implementation bug that is planted on purpose. The zero Bug plants nothing.
type Bug string

// The bugs. A name that both protocols accept means the same bug in both. The protocol declarations describe each bug
// and the check that catches it.
const (
	ReadQuorumShort  Bug = "read-quorum-short"
	AckEarly         Bug = "ack-early"
	AckBeforeDurable Bug = "ack-before-durable"
	StampsForgotten  Bug = "stamps-forgotten"
	CallsReused      Bug = "calls-reused"
	BlindStore       Bug = "blind-store"

	HintsForgotten  Bug = "hints-forgotten"
	RepairBackwards Bug = "repair-backwards"
	NoTieBreak      Bug = "no-tie-break"
	CollectEarly    Bug = "collect-early"
	SiblingsDropped Bug = "siblings-dropped"

	// AnswerCountedTwice counts responses to a read instead of replicas. If a replica has missed an acknowledged write
	// and its response arrives twice before any other, the read is stale.
	AnswerCountedTwice Bug = "answer-counted-twice"
	// DotSentEarly sends a write before its dot's counter is durable. If the coordinator crashes in between, it gives
	// the key's next write the same dot.
	DotSentEarly Bug = "dot-sent-early"
	// PageOverwritten overwrites the only copy of a page. If a crash tears the write, the replica restarts without data
	// that it had acknowledged, and versions go backward.
	PageOverwritten Bug = "page-overwritten"

	NoWriteBack Bug = "no-write-back"
	NoQuery     Bug = "no-query"
)

var (
	dynamoBugs = []Bug{ReadQuorumShort, AckEarly, AckBeforeDurable, CallsReused, BlindStore, StampsForgotten, HintsForgotten, RepairBackwards,
		NoTieBreak, CollectEarly, SiblingsDropped, AnswerCountedTwice, DotSentEarly, PageOverwritten}
	abdBugs = []Bug{ReadQuorumShort, AckEarly, AckBeforeDurable, StampsForgotten, CallsReused, BlindStore, NoWriteBack, NoQuery}
)

// validate returns an error if b is not one of the known bugs.
func (b Bug) validate(config string, known []Bug) error {
	if b == "" || slices.Contains(known, b) {
		return nil
	}
	return fmt.Errorf("quorum: %s.Bug is %q, want none or one of %v", config, b, known)
}

// Names of the properties that catch the bugs.
const (
	ackStoredName       = "an acknowledged write is on a write quorum"
	versionsAdvanceName = "versions never go backwards"
	noStaleReadName     = "no read is stale"
	stampsDifferName    = "no two writes have the same stamp"
)

// bugs lists, for each planted bug, the properties that should catch it, and the settings that expose it to the random
// search of the scenario quorum-hunt.
func bugs() []declare.Bug {
	planted := func(name Bug, about, property string, set ...string) declare.Bug {
		return declare.Bug{Name: string(name), About: about, Property: property, Scenario: "quorum-hunt", Set: append([]string{"protocol=quorum"}, set...)}
	}
	return []declare.Bug{
		planted(ReadQuorumShort, "A read responds after R-1 replicas, which may all have missed the last write (an off-by-one in Dynamo, section 4.5)",
			"no read is stale"),
		planted(AckEarly, "A write is acknowledged after W-1 replicas (an off-by-one in Dynamo, section 4.5)", ackStoredName),
		{Name: string(AckBeforeDurable), Property: ackStoredName, Scenario: "quorum-hunt", Set: []string{"protocol=quorum"}, NeedsSlowDisk: true,
			About: "A replica acknowledges before its write is durable, so a crash loses an acknowledged write"},
		{Name: string(CallsReused), Property: ackStoredName,
			About: "Requests to replicas are numbered from 1 again after a restart, so a late response is matched to the wrong request"}, // random runs do not reach this bug, but a script in testdata does
		planted(BlindStore, "A replica stores the version that arrives last instead of the newest, so a delayed or duplicated message undoes a later write",
			versionsAdvanceName),
		planted(StampsForgotten, "A coordinator loses its counter in a crash and gives two writes the same ID, so version vectors drop one",
			stampsDifferName, "params.versions=vector"),
		planted(HintsForgotten, "A hint is kept only in memory, so a crash of the substitute server loses an acknowledged write (Dynamo, section 4.6)",
			ackStoredName, "params.sloppy=true", "params.hand-off=30ms"),
		planted(RepairBackwards, "Read repair writes back the older of two versions, and replicas accept it", versionsAdvanceName),
		planted(NoTieBreak, "Nothing breaks the tie between two writes with the same timestamp, so replicas keep whichever came first and never converge",
			"of two versions one wins, "+ackStoredName, "params.resolution=100ms"),
		planted(CollectEarly, "Tombstones are collected immediately, so deleted values return through repair, hints or delayed messages (Cassandra's gc_grace_seconds of 0)",
			"no read is stale, "+versionsAdvanceName, "clients.workload.mix.delete=1"),
		planted(SiblingsDropped, "A replica keeps only the newest of concurrent versions, so the others are lost without being overwritten",
			ackStoredName+", "+versionsAdvanceName, "params.versions=vector"),

		// No scenario is tuned to these bugs, and no property was written for them.
		{Name: string(AnswerCountedTwice), Property: "no read is stale",
			About: "A read counts responses instead of replicas, so a duplicated response completes its quorum (Dynamo, section 4.5)"},
		{Name: string(DotSentEarly), Property: stampsDifferName + ", " + versionsAdvanceName + ", " + ackStoredName + ", no read is stale", NeedsSlowDisk: true,
			About: "A coordinator sends a write before its own counter in the version vector is durable (Dynamo, sections 4.4 and 4.5)"},
		{Name: string(PageOverwritten), Property: versionsAdvanceName + ", " + ackStoredName + ", no read is stale, " + stampsDifferName, NeedsSlowDisk: true,
			About: "A page is overwritten in place, so a torn write destroys its only copy (Lampson and Sturgis, Crash recovery in a distributed data storage system, 1979)"},
	}
}
