package mutant

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim"
)

// deed is what a node does, without the time.
type deed struct {
	kind     sim.Kind
	node, to sim.NodeID
	key      string // of a write
	hash     uint64 // of the value
}

// act is the start of a handler, or one of its effects.
type act struct {
	deed
	time, due sim.Time
	value     any
	role      string
}

func actOf(e *sim.Event) act {
	a := act{deed: deed{kind: e.Kind, node: e.Node, to: e.To}, time: e.Time, due: e.At, value: e.Value, role: e.Role}
	if e.Kind == sim.Send || e.Kind == sim.Persist {
		a.hash = sim.Fingerprint(e.Value)
	}
	if e.Kind == sim.Persist {
		a.key = e.Text
	}
	return a
}

func (a act) equals(b act) bool { return a.deed == b.deed && a.time == b.time && a.due == b.due }

func (a act) isSameDeed(b act) bool { return a.deed == b.deed }

// String describes the message or the written value.
func (a act) String() string {
	text := describe(a.value)
	if strings.HasPrefix(text, "{") {
		return sim.MessageType(a.value) + text
	}
	return text
}

// describe returns a short line for a value.
func describe(value any) string {
	const most = 72
	quoted := strconv.Quote(fmt.Sprintf("%+v", value))
	text := []rune(strings.ReplaceAll(quoted[1:len(quoted)-1], `\"`, `"`))
	if len(text) > most {
		return string(text[:most]) + "…"
	}
	return string(text)
}

// firstDifference describes the first step in which two runs differ. It returns nil if they are equal.
func (c *comparison) firstDifference(original, mutant *probe) *Effect {
	isBadge := func(a act) bool { return a.kind == sim.BadgeSet }
	was := slices.DeleteFunc(slices.Clone(original.acts), isBadge)
	is := slices.DeleteFunc(slices.Clone(mutant.acts), isBadge)
	i := 0
	for i < min(len(was), len(is)) && was[i].equals(is[i]) {
		i++
	}
	if i == len(was) && i == len(is) {
		return stateDifference(original.processes, mutant.processes)
	}
	before, after := was[:i], was[i:]
	missing := without(restOfStep(after), restOfStep(is[i:]))
	extra := without(restOfStep(is[i:]), restOfStep(after))

	worst := &Effect{Rank: Internal, Text: "a timer or the order of events differs", Strength: -1}
	consider := func(e *Effect) {
		if e.IsWorseThan(worst) {
			worst = e
		}
	}
	writesMore := slices.ContainsFunc(extra, func(a act) bool { return a.kind == sim.Persist })
	for _, a := range extra {
		if a.kind == sim.Send && a.to != a.node && !writesMore && waitsForDisk(a, after) {
			text := fmt.Sprintf("%v sends %v to %v before its write is durable", a.node, a, a.to)
			consider(&Effect{Rank: LostWrite, Kind: "early " + sim.MessageType(a.value), Text: text})
			continue
		}
		consider(c.ofExtra(a, missing, before))
	}
	wasSent, isSent := sends(restOfStep(after)), sends(restOfStep(is[i:]))
	for _, a := range missing {
		isRewrite := func(b act) bool { return b.kind == sim.Persist && b.node == a.node && b.key == a.key }
		// Otherwise the node may only act later, as if a message were lost.
		goesOn := len(isSent) > 0 && slices.EqualFunc(wasSent, isSent, act.isSameDeed) && !slices.ContainsFunc(extra, isRewrite)
		neverWrites := len(wasSent) == 0 && !slices.ContainsFunc(is[i:], isRewrite)
		switch {
		case a.kind == sim.Persist && (goesOn || neverWrites):
			text := fmt.Sprintf("%v does not write %q", a.node, a.key)
			consider(&Effect{Rank: LostWrite, Kind: "no write of " + a.key, Text: text, Strength: 1}) // it explains an early message too
		case a.kind == sim.Send: // the network could have lost it
			consider(&Effect{Rank: Internal, Text: fmt.Sprintf("%v does not send %v to %v", a.node, a, a.to)})
		}
	}
	return worst
}

// ofExtra describes an act that only the mutant has in a step. The other arguments are the original's acts: those of that
// step that the mutant lacks, and all before it.
func (c *comparison) ofExtra(a act, missing, before []act) *Effect {
	internal := func(format string, args ...any) *Effect {
		return &Effect{Rank: Internal, Text: fmt.Sprintf(format, args...)}
	}
	switch a.kind {
	case sim.Send:
	case sim.Persist:
		return internal("%v writes %v under %q", a.node, a, a.key)
	default:
		return nil
	}
	replaced := slices.IndexFunc(missing, func(b act) bool { return b.kind == sim.Send && b.to == a.to && b.deed != a.deed })
	name := sim.MessageType(a.value)
	switch {
	case slices.ContainsFunc(before, a.isSameDeed): // the network could have duplicated it
		return internal("%v sends %v to %v again", a.node, a, a.to)
	case !c.isClient(a.to) && replaced >= 0:
		return internal("%v sends %v to %v instead of %v", a.node, a, a.to, missing[replaced])
	case !c.isClient(a.to):
		return internal("%v also sends %v to %v", a.node, a, a.to)
	case replaced >= 0:
		return &Effect{Rank: OtherAnswer, Kind: "other " + name, Text: fmt.Sprintf("a client gets %v instead of %v", a, missing[replaced])}
	}
	return &Effect{Rank: OtherAnswer, Kind: "extra " + name, Text: fmt.Sprintf("a client gets %v where the original sends nothing", a)}
}

func restOfStep(acts []act) []act {
	if end := slices.IndexFunc(acts, func(a act) bool { return a.kind.Handler() }); end >= 0 {
		return acts[:end]
	}
	return acts
}

func sends(acts []act) []act {
	return slices.DeleteFunc(slices.Clone(acts), func(a act) bool { return a.kind != sim.Send })
}

func without(these, those []act) []act {
	return slices.DeleteFunc(slices.Clone(these), func(a act) bool { return slices.ContainsFunc(those, a.equals) })
}

// waitsForDisk reports whether a message leaves later in another run, and then outside of any handler.
func waitsForDisk(message act, later []act) bool {
	i := slices.IndexFunc(later, message.isSameDeed)
	if i < 0 || later[i].time == message.time {
		return false
	}
	sendsIt := func(a act) bool { return a.kind.Handler() && a.node == message.node && a.time == later[i].time }
	return !slices.ContainsFunc(later[:i], sendsIt)
}

// stateDifference is for two runs with the same events. Private state that no event shows has changed no run.
func stateDifference(original, mutant []sim.Process) *Effect {
	for id := range min(len(original), len(mutant)) {
		was, is := exported(original[id]), exported(mutant[id])
		for _, name := range slices.Sorted(maps.Keys(was)) {
			if is[name].IsValid() && fingerprint(was[name]) != fingerprint(is[name]) {
				text := fmt.Sprintf("n%d ends with %s in %s instead of %s", id, describe(is[name]), name, describe(was[name]))
				return &Effect{Rank: OtherResult, Kind: name, Text: text}
			}
		}
	}
	return nil
}

func fingerprint(v reflect.Value) uint64 { return sim.Fingerprint(v.Interface()) }
