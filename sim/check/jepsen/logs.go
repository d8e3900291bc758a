package jepsen

import (
	"fmt"
	"maps"
	"slices"

	"lightcone/sim/brief"
	"lightcone/sim/check"
)

// record is a message at an offset of a log, and the operation that sent or polled it.
type record struct {
	offset  int64
	message any
	op      *Op
}

// log is what a history shows of one key.
type log struct {
	key     string
	sends   map[any][]*Op // by message
	sent    []record      // the sends that succeeded
	polls   [][]record    // the polls that returned messages
	records map[int64]record
}

// Logs checks append-only logs, as in Maelstrom's kafka workload. The functions are send, with the value
// [["send", key, message]] and the result [["send", key, [offset, message]]]; poll, with the result
// [["poll", {key: [[offset, message], ...]}]]; and assign, after which a process may poll from any offset.
//
// An offset must hold one message, and a message one offset for each time that it was sent. A process's sends and polls must move forward, and its polls
// must skip nothing. A message is lost if no poll returns it, although one returns a later offset. If the history has
// final polls then, as in Jepsen, some poll must have returned every acknowledged message. Otherwise a message that no
// poll returned may still be lost, and the verdict is undecided. So it is if a result has another form.
func Logs(h History) Report {
	for _, op := range h.ok("send", "poll", "txn") {
		if !isLogResult(op.Result) {
			return undecided(logsName, fmt.Sprintf(`%v returned %s, want [["send", key, [offset, message]]] or `+
				`[["poll", {key: [[offset, message], ...]}]]`, op, short(op.Result)))
		}
	}
	logs, assigned := gather(h)
	sent, polled := 0, 0
	for _, key := range slices.Sorted(maps.Keys(logs)) {
		l := logs[key]
		for _, checked := range []func() Report{l.checkOffsets, l.checkLost, func() Report { return l.checkOrder(assigned) }} {
			if r := checked(); r.Verdict == check.Violated {
				return r
			}
		}
		sent, polled = sent+len(l.sent), polled+len(l.polled())
	}
	if polls := h.ok("poll"); len(polls) > 0 && polls[len(polls)-1].Final {
		for _, key := range slices.Sorted(maps.Keys(logs)) {
			if r := logs[key].checkUnseen(polls[len(polls)-1]); r.Verdict == check.Violated {
				return r
			}
		}
	}
	if polled == 0 {
		return undecided(logsName, "no poll returned a message")
	}
	for _, key := range slices.Sorted(maps.Keys(logs)) {
		seen := logs[key].polled()
		for _, r := range logs[key].sent {
			if seen[r.offset] == nil {
				return undecided(logsName, fmt.Sprintf("%v put %s in log %s, which no poll returned, so it may be lost; "+
					"end the test with final polls of every log", r.op, short(r.message), short(key)))
			}
		}
	}
	return holds(logsName, "%s acknowledged and %d polled, in order and without gaps", brief.Count(sent, "message"), polled)
}

const logsName = "logs"

// gather sorts a history by key. It also returns how many assigns and crashes of its process came before each operation.
func gather(h History) (logs map[string]*log, assigned map[*Op]int) {
	logs, assigned = map[string]*log{}, map[*Op]int{}
	of := func(key any) *log {
		name, ok := key.(string)
		if !ok {
			name = Text(key)
		}
		if logs[name] == nil {
			logs[name] = &log{key: name, sends: map[any][]*Op{}, records: map[int64]record{}}
		}
		return logs[name]
	}
	resets := map[int]int{}
	for i := range h {
		op := &h[i]
		if op.F == "assign" || op.F == "subscribe" || op.F == "crash" || op.F == "poll" && op.Outcome != check.OK {
			resets[op.Process]++ // a poll that fails may have consumed messages
		}
		assigned[op] = resets[op.Process]
		for _, step := range list(op.Value) {
			if s := list(step); len(s) == 3 && s[0] == "send" {
				sends := of(s[1]).sends
				sends[identity(s[2])] = append(sends[identity(s[2])], op)
			}
		}
		for _, step := range list(op.Result) {
			switch s := list(step); {
			case len(s) == 3 && s[0] == "send":
				l := of(s[1])
				l.sent = append(l.sent, records(op, s[2:])...)
			case len(s) == 2 && s[0] == "poll":
				byKey, _ := s[1].(map[string]any)
				for _, key := range slices.Sorted(maps.Keys(byKey)) {
					if found := records(op, list(byKey[key])); len(found) > 0 {
						l := of(key)
						l.polls = append(l.polls, found)
					}
				}
			}
		}
	}
	return logs, assigned
}

func list(v any) []any {
	l, _ := v.([]any)
	return l
}

func isList(v any) bool {
	_, ok := v.([]any)
	return ok
}

// isLogResult reports whether gather understands all of a result.
func isLogResult(result any) bool {
	areRecords := func(v any) bool { return v == nil || isList(v) && len(records(nil, list(v))) == len(list(v)) }
	for _, step := range list(result) {
		switch s := list(step); {
		case len(s) == 3 && s[0] == "send" && areRecords(s[2:]):
		case len(s) == 2 && s[0] == "poll":
			byKey, isMap := s[1].(map[string]any)
			if !isMap && s[1] != nil {
				return false
			}
			for _, key := range slices.Sorted(maps.Keys(byKey)) {
				if !areRecords(byKey[key]) {
					return false
				}
			}
		default:
			return false
		}
	}
	return len(list(result)) > 0
}

// records returns the values that are pairs of an offset and a message.
func records(op *Op, pairs []any) (found []record) {
	for _, pair := range pairs {
		if p := list(pair); len(p) == 2 {
			if offset, ok := p[0].(int64); ok {
				found = append(found, record{offset, p[1], op})
			}
		}
	}
	return found
}

func (l *log) violated(op *Op, anomaly, format string, args ...any) Report {
	return violated(logsName, op, "%s in log %s: "+format, append([]any{anomaly, short(l.key)}, args...)...)
}

// checkOffsets checks that offsets and messages correspond one to one, and fills in l.records.
func (l *log) checkOffsets() Report {
	byMessage := map[any]record{}
	copies := map[any]int{} // the offsets that each message has so far
	for _, r := range slices.Concat(l.sent, slices.Concat(l.polls...)) {
		message := identity(r.message)
		if other, ok := l.records[r.offset]; ok && identity(other.message) != message {
			return l.violated(r.op, "inconsistent offsets", "offset %d holds %s for %v, but %s for %v", r.offset, short(other.message), other.op, short(r.message), r.op)
		}
		sends := l.sends[message]
		possible := slices.DeleteFunc(slices.Clone(sends), func(send *Op) bool { return send.Outcome == check.Failed })
		_, isKnown := l.records[r.offset]
		if other, ok := byMessage[message]; ok && !isKnown && copies[message] >= len(possible) {
			return l.violated(r.op, "duplicate", "%s has offset %d for %v, and offset %d for %v", short(r.message), other.offset, other.op, r.offset, r.op)
		}
		switch {
		case sends == nil:
			return l.violated(r.op, "unexpected message", "%v returned %s, which nobody sent", r.op, short(r.message))
		case len(possible) == 0:
			return l.violated(r.op, "aborted read", "%v returned %s, although %v failed", r.op, short(r.message), sends[0])
		}
		if !isKnown {
			copies[message]++
			l.records[r.offset], byMessage[message] = r, r
		}
	}
	return Report{}
}

func (l *log) polled() map[int64]*Op {
	polled := map[int64]*Op{}
	for _, r := range slices.Concat(l.polls...) {
		polled[r.offset] = r.op
	}
	return polled
}

func (l *log) checkLost() Report {
	polled := l.polled()
	if len(polled) == 0 {
		return Report{}
	}
	last := slices.Max(slices.Collect(maps.Keys(polled)))
	for _, r := range l.sent {
		if r.offset < last && polled[r.offset] == nil {
			return l.violated(polled[last], "lost write", "%v put %s at offset %d, which no poll returned, but %v returned offset %d",
				r.op, short(r.message), r.offset, polled[last], last)
		}
	}
	return Report{}
}

// checkUnseen checks that every message that was acknowledged before the last final poll has been polled.
func (l *log) checkUnseen(last *Op) Report {
	polled := l.polled()
	for _, r := range l.sent {
		if polled[r.offset] == nil && r.op.Return < last.Invoke {
			return l.violated(last, "unseen message", "%v put %s at offset %d, which no poll returned, not even the final ones up to %v",
				r.op, short(r.message), r.offset, last)
		}
	}
	return Report{}
}

// checkOrder checks that each process sends and polls in the order of the log.
func (l *log) checkOrder(assigned map[*Op]int) Report {
	last := map[int]record{}
	for _, r := range l.sent {
		if before, ok := last[r.op.Process]; ok && r.offset <= before.offset {
			return l.violated(r.op, "nonmonotonic send", "%v got offset %d, and then %v got offset %d", before.op, before.offset, r.op, r.offset)
		}
		last[r.op.Process] = r
	}
	clear(last)
	offsets := slices.Sorted(maps.Keys(l.records))
	for _, r := range slices.Concat(l.polls...) {
		before, ok := last[r.op.Process]
		last[r.op.Process] = r
		if !ok || assigned[before.op] != assigned[r.op] {
			continue
		}
		if r.offset <= before.offset {
			return l.violated(r.op, "nonmonotonic poll", "%v returned offset %d after its process had polled offset %d", r.op, r.offset, before.offset)
		}
		if next, _ := slices.BinarySearch(offsets, before.offset+1); offsets[next] < r.offset {
			return l.violated(r.op, "poll skip", "%v returned offset %d right after offset %d, and skipped offset %d", r.op, r.offset, before.offset, offsets[next])
		}
	}
	return Report{}
}
