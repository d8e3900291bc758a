package raftlogs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Log holds the term of each entry. The first element is the entry with index 1.
//
// By the log matching property, a prefix of a log identifies its last entry, so a Log also stands for that entry.
type Log []int

func (l Log) String() string {
	if len(l) == 0 {
		return "empty"
	}
	return strings.Trim(fmt.Sprint([]int(l)), "[]")
}

// LastTerm returns the term of the last entry, or 0 if there is none.
func (l Log) LastTerm() int {
	if len(l) == 0 {
		return 0
	}
	return l[len(l)-1]
}

// isAheadOf reports whether a log is more up to date than another (section 5.4.1).
func (l Log) isAheadOf(other Log) bool {
	return cmp.Or(l.LastTerm()-other.LastTerm(), len(l)-len(other)) > 0
}

// has reports whether a log starts with a prefix.
func (l Log) has(prefix Log) bool {
	return len(prefix) <= len(l) && slices.Equal(l[:len(prefix)], prefix)
}

// before returns the entries of the terms before a term.
func (l Log) before(term int) Log {
	end, _ := slices.BinarySearch(l, term)
	return l[:end]
}

// leastAfter returns the least up-to-date log that a leader can leave on a follower with this log. That is the follower's own,
// unless the leader replaces a conflicting entry and sends nothing more.
func (l Log) leastAfter(leader Log) Log {
	for i := range min(len(l), len(leader)) {
		if l[i] == leader[i] {
			continue
		}
		if replaced := leader[:i+1]; l.isAheadOf(replaced) {
			return replaced
		}
		break
	}
	return l
}

// indexes names a range of entries.
func indexes(first, last int) string {
	if first == last {
		return fmt.Sprint("index ", first)
	}
	return fmt.Sprintf("indexes %d to %d", first, last)
}
