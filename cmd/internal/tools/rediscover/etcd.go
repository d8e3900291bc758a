package main

import (
	"regexp"
	"strconv"
	"strings"
)

// Several of etcd's bugs make the members' revisions differ, and an old release has more than one of them. Most need
// a crash, so a hunt puts them in the same groups, and only the logs tell them apart.
const revisionsDiffer = `"(revisions never go back|every write has a new revision|a write takes effect once|` +
	`a revision has one content|a key has one state at a revision|members have the same hash)" violated|^linearizable`

func etcdBugs() []bug {
	etcd := func(cause func(evidence) bool) subject {
		return programs{file: systems + "etcd-programs/hunt.yaml", program: "etcd", pkg: "go.etcd.io/etcd/server/v3", cause: cause}
	}
	const watchGoesBack = `"a watch is ordered and unique"`
	return []bug{
		{"etcd-14370", etcd(losesSingleMembersWrite), "v3.5.4", "v3.5.5", revisionsDiffer},
		{"etcd-13766", etcd(skipsAnEntry), "v3.5.2", "v3.5.3", revisionsDiffer},
		{"etcd-14685", etcd(repeatsAnEntry), "v3.5.5", "v3.5.6", revisionsDiffer},
		{"etcd-17780", etcd(losesCompactedRevision), "v3.5.13", "v3.5.14", revisionsDiffer},
		{"etcd-15271", etcd(repeatsEvents), "v3.5.7", "v3.5.8", watchGoesBack},
		{"etcd-20221", etcd(deliversEventsBeforeTheStart), "v3.6.1", "v3.6.2", watchGoesBack},
		{"etcd-20418", etcd(readsStale), "v3.6.8", "v3.6.9", `"revisions never go back"|^linearizable`},
	}
}

// losesCompactedRevision reports whether a member restarted below the revision of its unfinished compaction.
func losesCompactedRevision(e evidence) bool {
	return e.logged(`compaction encountered error.*future revision`)
}

// The two bugs of watches have a group of their own, so they need no logs.

// oldEvent matches a watch's start revision, and the lowest revision that it could still have delivered.
var oldEvent = regexp.MustCompile(`a watch from revision (\d+) .* want at least (\d+)`)

// repeatsEvents reports whether a watch that had advanced went back.
func repeatsEvents(e evidence) bool {
	m := oldEvent.FindStringSubmatch(e.failure)
	return m != nil && m[1] != m[2]
}

// deliversEventsBeforeTheStart reports whether a watch's first event preceded its start revision.
func deliversEventsBeforeTheStart(e evidence) bool {
	m := oldEvent.FindStringSubmatch(e.failure)
	return m != nil && m[1] == m[2]
}

// The next four causes leave no trace in the logs, and are recognized by excluding the others. Trace a find by hand.

func repeatsAnEntry(e evidence) bool { return e.crashesInDefragmentation() && !e.otherCause() }

// reusedRevision matches the checks that a lost write violates. A write that is applied twice only raises the revision.
var reusedRevision = regexp.MustCompile(`"(revisions never go back|every write has a new revision)"`)

func losesSingleMembersWrite(e evidence) bool {
	if len(e.logs) != 1 || !reusedRevision.MatchString(e.failure) {
		return false
	}
	return e.restarts() && !e.crashesInDefragmentation() && !e.otherCause()
}

func skipsAnEntry(e evidence) bool {
	return len(e.logs) > 1 && e.restarts() && !e.crashesInDefragmentation() && !e.otherCause()
}

func readsStale(e evidence) bool { return e.logged(`retrying`) && !e.otherCause() }

// otherCause reports whether a run may have failed because of issue 17780, of a received snapshot that a crash has lost, or
// of a watch that misses events.
func (e evidence) otherCause() bool {
	lostSnapshot := e.restoresSnapshot() && e.restarts()
	return losesCompactedRevision(e) || lostSnapshot || missedEvent.MatchString(e.failure)
}

func (e evidence) restoresSnapshot() bool { return e.logged(`"restored mvcc store"`) }

// started is logged once by each incarnation of a member.
const started = `"msg":"Running: "`

func (e evidence) restarts() bool { return e.logged(started + `(?s:.*)` + started) }

var (
	missedEvent   = regexp.MustCompile(`unchanged according to a (watch|progress notification)`)
	lastOwnLine   = regexp.MustCompile(`(?m)^ *([0-9.]+)s .*"ts":".*\n`) // lines with a numeric "ts" precede a start
	defragmenting = regexp.MustCompile(`(?m)^ *([0-9.]+)s .*"msg":"defragmenting"`)
)

// crashesInDefragmentation reports whether a member may have restarted from the commit with which a defragmentation begins.
func (e evidence) crashesInDefragmentation() bool {
	if e.logged(`found orphaned defragmentation file`) { // a power failure can also undo the rename that ends it
		return true
	}
	const longestCommitInterval = 1.1 // seconds
	for _, log := range e.logs {
		incarnations := strings.Split(log, started)
		for _, text := range incarnations[:len(incarnations)-1] {
			began, found := lastTime(defragmenting, text)
			if end, _ := lastTime(lastOwnLine, text); found && end-began < longestCommitInterval {
				return true
			}
		}
	}
	return false
}

// lastTime returns the time of the last line that matches.
func lastTime(line *regexp.Regexp, text string) (seconds float64, found bool) {
	all := line.FindAllStringSubmatch(text, -1)
	if all == nil {
		return 0, false
	}
	seconds, err := strconv.ParseFloat(all[len(all)-1][1], 64)
	return seconds, err == nil
}
