package check

import (
	"fmt"

	"lightcone/sim"
)

// describeOps returns one sentence per operation.
func describeOps(ops History) []string {
	var sentences []string
	for i := range ops {
		sentences = append(sentences, ops[i].sentence())
	}
	return sentences
}

// sentence describes operation i.
func (w *Witness) sentence(i int) string {
	if w.Labels != nil {
		return w.client(w.Ops[i].Client) + " " + w.Labels[i] + ", " + when(&w.Ops[i])
	}
	return w.Ops[i].sentenceAbout(w.client(w.Ops[i].Client))
}

// sentence describes the operation.
func (o *Operation) sentence() string { return o.sentenceAbout(clientName(o.Client)) }

// sentenceAbout is like sentence, with a name for the client.
func (o *Operation) sentenceAbout(client string) string {
	if o.Client == initialClient {
		return fmt.Sprintf("%s was %q at the beginning", word(o.Op.Key), o.Op.Value)
	}
	s := client + " " + o.verb()
	switch {
	case o.Outcome == Unknown:
		return s + fmt.Sprintf(", asked at %v, and got no reply", o.Invoke)
	case o.Outcome == Failed:
		return s + fmt.Sprintf(" without effect, %s", when(o))
	}
	return s + ", " + when(o)
}

// verb describes the operation in the past tense.
func (o *Operation) verb() string {
	key := word(o.Op.Key)
	switch o.Op.Kind {
	case Get:
		if o.Outcome == OK {
			return fmt.Sprintf("read %s: %s", key, o.Result.read())
		}
		return "read " + key
	case Put:
		return fmt.Sprintf("wrote %s = %q", key, o.Op.Value)
	case Append:
		return fmt.Sprintf("appended %q to %s", o.Op.Value, key)
	case CompareAndSwap:
		s := fmt.Sprintf("swapped %s from %q to %q", key, o.Op.Expect, o.Op.Value)
		if o.Outcome == OK && !o.Result.Swapped {
			return fmt.Sprintf("did not swap %s to %q, as it was not %q", key, o.Op.Value, o.Op.Expect)
		}
		return s
	}
	if o.Outcome == OK && !o.Result.Found {
		return "found no " + key + " to delete"
	}
	return "deleted " + key
}

// when formats an operation's interval.
func when(o *Operation) string {
	if o.Return == sim.Never {
		return fmt.Sprintf("from %v on", o.Invoke)
	}
	return fmt.Sprintf("%v..%v", o.Invoke, o.Return)
}

// noOrder is the fallback description of a violation.
const noOrder = "no order of these operations that respects real time explains their results"

// describeViolation explains briefly why ops are not linearizable. untied holds the same operations with their times
// adjusted to break ties, and whole is the full history. missed is a further sentence for a stale read, or "".
func describeViolation(untied, ops, whole History) (says, missed string) {
	all := make([]int32, len(ops))
	for i := range all {
		all[i] = int32(i)
	}
	seen := map[string]int32{}
	if len(ops) == 1 && ops[0].Op.Kind == Get && ops[0].Result.Found {
		return describeUnwritten(&ops[0], whole), ""
	}
	if l, ok := newList(ops, all); ok {
		if bad, text := l.decide(); bad != nil {
			return text, ""
		}
	}
	if !isRegister(ops, all, seen) {
		return noOrder, ""
	}
	switch c, _ := zones(untied, all, seen); {
	case c.thin != noOp:
		return describeUnwritten(&ops[c.thin], whole), ""
	case c.early != noOp:
		r, w := &ops[c.early], &ops[c.a.write]
		return fmt.Sprintf("%s read %s at %s, before %s began to write it at %v", clientName(r.Client), r.Result.read(), when(r), clientName(w.Client), w.Invoke), ""
	case c.two:
		return describeConflict(ops, &c.a, &c.b)
	}
	return noOrder, ""
}

// describeUnwritten describes a read of a value that was never written.
func describeUnwritten(r *Operation, whole History) string {
	said := fmt.Sprintf("%s read %s = %s at %s, ", clientName(r.Client), word(r.Op.Key), r.seen(), when(r))
	value := r.Result.Value
	if r.Op.Kind == CompareAndSwap {
		value = r.Op.Expect
	}
	for i := range whole {
		if w := &whole[i]; w.Op.Key == r.Op.Key && w.Op.Kind.Writes() && w.Op.Value == value && w.Outcome == Failed {
			return said + fmt.Sprintf("which %s failed to write at %s", clientName(w.Client), when(w))
		}
	}
	return said + "which nobody wrote"
}

// describeConflict describes two written values, each of which must be linearized before the other. It presents the
// initial value, or else the one read last, as the stale one. missed names the newer write, if said does not.
func describeConflict(ops History, a, b *cluster) (said, missed string) {
	if b.write == noOp || a.write != noOp && ops.beginner(b) > ops.beginner(a) {
		a, b = b, a
	}
	r := &ops[a.beginner]
	said = fmt.Sprintf("%s %s at %s", clientName(r.Client), r.verb(), when(r))
	if r.Op.Kind == Get {
		said = fmt.Sprintf("%s read %s = %s at %s", clientName(r.Client), word(r.Op.Key), r.Result.read(), when(r))
	}
	said += ", but " + ops.known(b.ender)
	if a.write != noOp {
		said += ". " + ops.older(a, b)
	}
	// The text has named the newer write, unless it has only cited reads of its value.
	if isNamed := b.ender == b.write || a.write != noOp && b.beginner == b.write; !isNamed && r.Op.Kind == Get {
		missed = describeMissedWrite(r, &ops[b.write])
	}
	return said, missed
}

// describeMissedWrite returns a sentence that names the write which a stale read has missed.
func describeMissedWrite(read, write *Operation) string {
	return fmt.Sprintf("%s missed %s's write of %q, begun at %v", clientName(read.Client), clientName(write.Client), write.Op.Value, write.Invoke)
}

// beginner returns the latest invocation time among the operations in c, a write and the reads of its value.
func (h History) beginner(c *cluster) sim.Time {
	if c.beginner == noOp {
		return beginning
	}
	return h[c.beginner].Invoke
}

// known returns a phrase that cites a completed operation as evidence, such as `c1 had already written "a" by 5ms`.
func (h History) known(by int32) string {
	o := &h[by]
	if o.Op.Kind == Get {
		return fmt.Sprintf("%s had already read %s by %v", clientName(o.Client), o.Result.read(), o.Return)
	}
	return fmt.Sprintf("%s had already written %q by %v", clientName(o.Client), o.Op.Value, o.Return)
}

// older returns a phrase that explains why the value written in a is older than the value written in b.
func (h History) older(a, b *cluster) string {
	last := &h[b.beginner]
	what := fmt.Sprintf("%q is the newer value: %s began to write it at %v", last.Op.Value, clientName(last.Client), last.Invoke)
	if last.Op.Kind == Get {
		what = fmt.Sprintf("%s is the newer value: %s read it at %s", last.Result.read(), clientName(last.Client), when(last))
	}
	switch {
	case h[a.ender].Op.Kind == Get:
		g := &h[a.ender]
		return fmt.Sprintf("%s, after %s had read %s by %v", what, clientName(g.Client), g.Result.read(), g.Return)
	}
	w := &h[a.ender]
	return fmt.Sprintf("%s, after %s had finished writing %q at %v", what, clientName(w.Client), w.Op.Value, w.Return)
}
