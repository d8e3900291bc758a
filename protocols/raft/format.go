package raft

import (
	"fmt"
	"strconv"
	"strings"

	"lightcone/protocols/kv"
)

// Text forms of messages and servers, for diagrams and transcripts. 4@2 is the entry at index 4 with term 2.

// String shows the candidate's term, and the end of its log as index@term.
func (m RequestVote) String() string {
	name, by := "RequestVote", ""
	if m.Pre {
		name = "PreVote"
	}
	if m.Transfer {
		by = ", by transfer"
	}
	return fmt.Sprintf("%s{term %d, log to %d@%d%s}", name, m.Term, m.LastIndex, m.LastTerm, by)
}

// String shows the term, and whether the vote or pre-vote was granted.
func (m RequestVoteReply) String() string {
	name, answer := "Vote", "no"
	if m.Pre {
		name = "PreVote"
	}
	if m.Granted {
		answer = "yes"
	}
	return fmt.Sprintf("%s{term %d, %s}", name, m.Term, answer)
}

// Most values in a trace are AppendEntries, their successful replies and the records of their entries. Those are
// formatted without package fmt, which is slower.

func decimal[N Term | Index](n N) string { return strconv.FormatUint(uint64(n), 10) }

func (m AppendEntries) String() string {
	previous := decimal(m.PrevIndex) + "@" + decimal(m.PrevTerm)
	return "AppendEntries{term " + decimal(m.Term) + ", after " + previous + ":" + formatEntries(m.Entries) + ", commit " + decimal(m.Commit) + "}"
}

// String describes an acknowledgment, or one of three rejections: of a stale term, from a log that is too short, and of
// a conflicting entry.
func (m AppendEntriesReply) String() string {
	switch {
	case m.Success:
		return "Appended{term " + decimal(m.Term) + ", to " + decimal(m.Index) + "}"
	case m.ConflictIndex == 0: // no hint: the leader's term is stale
		return fmt.Sprintf("NotAppended{term %d}", m.Term)
	case m.ConflictTerm == 0: // the follower has no entry at m.Index
		return fmt.Sprintf("NotAppended{term %d, after %d: ends before %d}", m.Term, m.Index, m.ConflictIndex)
	}
	return fmt.Sprintf("NotAppended{term %d, after %d: from %d on @%d}", m.Term, m.Index, m.ConflictIndex, m.ConflictTerm)
}

// String shows the snapshot's last entry as index@term, and the bytes in this chunk. An empty chunk is a heartbeat.
func (m InstallSnapshot) String() string {
	if m.Data == "" {
		return fmt.Sprintf("InstallSnapshot{term %d, of %d@%d: heartbeat after %d bytes}", m.Term, m.Index, m.At, m.Offset)
	}
	more := "and more"
	if m.Done {
		more = "the end"
	}
	return fmt.Sprintf("InstallSnapshot{term %d, of %d@%d: bytes %d to %d, %s}", m.Term, m.Index, m.At, m.Offset, m.Offset+len(m.Data), more)
}

func (m InstallSnapshotReply) String() string {
	if m.Done {
		return fmt.Sprintf("Installed{term %d, of %d}", m.Term, m.Index)
	}
	return fmt.Sprintf("Installing{term %d, of %d: next %d}", m.Term, m.Index, m.Next)
}

func (m TimeoutNow) String() string { return fmt.Sprintf("TimeoutNow{term %d}", m.Term) }
func (written) String() string      { return "notice of a finished write" }

// formatEntries formats log entries, each with a leading space.
func formatEntries(list []Entry) string {
	if len(list) == 0 {
		return " none"
	}
	var b strings.Builder
	for _, e := range list {
		b.WriteString(" [" + e.String() + "]")
	}
	return b.String()
}

// String shows the entry's term after an @, and then its data.
func (e Entry) String() string {
	switch d := e.Data.(type) {
	case kv.Command:
		if d.Register { // the command opens a client session
			return fmt.Sprintf("@%d register %v", e.Term, d.Client)
		}
		return "@" + decimal(e.Term) + " " + d.Op.Kind.String() + " " + d.Op.Key + " " + d.Op.Value
	case Configuration, proposal:
		return fmt.Sprintf("@%d %v", e.Term, d)
	}
	return fmt.Sprintf("@%d", e.Term)
}

// String shows the term, the vote if there is one, and the entries if the log has changed.
func (r record) String() string {
	s := termText(r.Term)
	if hasVote := r.Vote >= 0; hasVote {
		s += ", vote " + r.Vote.String()
	}
	if changesLog := r.From > 0; changesLog {
		s += ", log from " + decimal(r.From) + ":" + formatEntries(r.Entries)
	}
	return s
}

func (c checkpoint) String() string {
	return fmt.Sprintf("term %d, snapshot of %d@%d, log from %d:%s", c.Term, c.Snapshot.Index, c.Snapshot.Term, c.Offset+1, formatEntries(c.Entries))
}

// String shows a server's state and, for a leader, the progress of its followers.
func (p *Process) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "log %d to %d@%d, commit %d, %v", p.log.first(), p.log.last(), p.log.lastTerm(), p.commit, p.members().config)
	for s := p.peers; s != 0; s = s.rest() {
		fmt.Fprintf(&b, ", %v: %v", s.first(), &p.progress[s.first()])
	}
	return b.String()
}

func (n Elected) String() string           { return fmt.Sprintf("elected in term %d", n.Term) }
func (n SteppedDown) String() string       { return fmt.Sprintf("steps down from term %d", n.Term) }
func (n SnapshotTaken) String() string     { return fmt.Sprintf("has a snapshot of %d", n.Index) }
func (n SnapshotInstalled) String() string { return fmt.Sprintf("installs a snapshot of %d", n.Index) }
func (n Reconfigured) String() string {
	return fmt.Sprintf("changes the configuration at %d to %v", n.Index, n.Config)
}
