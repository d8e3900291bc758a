package jepsen

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"lightcone/sim/brief"
)

// snapshot is a transaction that only reads, and the keys that it found written.
type snapshot struct {
	op      *Op
	written map[string]bool
}

// LongFork checks Jepsen's long-fork workload, in which each key is written at most once, and transactions read whole
// groups of keys. Two reads of a group must not each see a write that the other misses. The verdict is undecided if the
// history does not have that form.
func LongFork(h History) Report {
	const name = "long-fork"
	groups, reads := map[string][]snapshot{}, 0
	for _, op := range h.ok("txn", "read") {
		s, keys := snapshot{op, map[string]bool{}}, []string{}
		for _, step := range list(op.Result) {
			if m := list(step); len(m) == 3 && m[0] == "r" {
				if keys = append(keys, Text(m[1])); m[2] != nil {
					s.written[Text(m[1])] = true
				}
			}
		}
		if slices.Sort(keys); len(keys) > 0 && !readsAndWrites(op) {
			groups[Text(keys)], reads = append(groups[Text(keys)], s), reads+1
		}
	}
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		all := groups[group] // without a fork, each snapshot in this order contains the one before it
		slices.SortStableFunc(all, func(a, b snapshot) int { return cmp.Compare(len(a.written), len(b.written)) })
		for i, later := range all[1:] {
			if key := all[i].beyond(later); key != "" {
				return violated(name, later.op, "long fork: %v saw the write of key %s but not of %s, and %v saw the opposite",
					all[i].op, key, later.beyond(all[i]), later.op)
			}
		}
	}
	if problem := notLongFork(h); problem != "" {
		return undecided(name, problem+"; check the history as transactions on registers instead")
	}
	if reads == 0 {
		return undecided(name, "no read succeeded")
	}
	return holds(name, "no fork in %s", brief.Count(reads, "read"))
}

// notLongFork describes the first operation that could hide a fork from LongFork, or returns "".
func notLongFork(h History) string {
	groupOf := map[string]string{}
	valueOf := map[string]string{}
	for _, op := range h.ok("txn", "read", "write") {
		if !isList(op.Result) {
			return fmt.Sprintf("%v returned %s, want a list of micro-operations", op, short(op.Result))
		}
		if readsAndWrites(op) {
			return fmt.Sprintf("%v both reads and writes, want only one of them", op)
		}
		var keys []string
		for _, step := range list(op.Result) {
			m := list(step)
			if len(m) != 3 || m[0] != "r" && m[0] != "w" {
				return fmt.Sprintf("%v has the micro-operation %s, want r or w with a key and a value", op, short(step))
			}
			key := Text(m[1])
			if m[0] == "r" {
				keys = append(keys, key)
			}
			if m[2] == nil {
				continue
			}
			if other, known := valueOf[key]; known && other != Text(m[2]) {
				return fmt.Sprintf("%v shows a second value of key %s, want each key written once", op, short(m[1]))
			}
			valueOf[key] = Text(m[2])
		}
		slices.Sort(keys)
		group := Text(keys)
		for _, key := range keys {
			if other, known := groupOf[key]; known && other != group {
				return fmt.Sprintf("%v reads key %s with other keys than an earlier read did, want whole groups", op, key)
			}
			groupOf[key] = group
		}
	}
	return ""
}

func readsAndWrites(op *Op) bool {
	has := func(function string) bool {
		return slices.ContainsFunc(list(op.Result), func(step any) bool { return len(list(step)) == 3 && list(step)[0] == function })
	}
	return has("r") && has("w")
}

// beyond returns a key that s found written and other did not, or "".
func (s snapshot) beyond(other snapshot) string {
	for _, key := range slices.Sorted(maps.Keys(s.written)) {
		if !other.written[key] {
			return key
		}
	}
	return ""
}
