package check

import (
	"bytes"
	"fmt"
	"io"
	"slices"
)

// Convert writes the recorded history of a register or a map in the given format: "edn", "jsonl" or "csv". EDN
// preserves the types of keys and values. The other two formats hold only strings, so each value is written as plain
// text. If two values have the same text, such as 9 and "9", all values are written as EDN literals instead. If the
// format would make two values indistinguishable, state what the recording leaves open, or change the verdict, Convert returns
// an error and writes nothing.
func (r *Recording) Convert(out io.Writer, format string) error {
	write := map[string]func(io.Writer, History) error{"edn": writeJepsen, "jsonl": WriteJSONL, "csv": writeCSV}[format]
	if write == nil {
		return fmt.Errorf("check: the format is %q, want edn, jsonl or csv", format)
	}
	if i := slices.IndexFunc(r.calls, func(c recorded) bool { return c.noReturn && c.outcome != Unknown }); i >= 0 {
		return fmt.Errorf("check: the operation on line %d has no return time, which %s needs; record it", r.calls[i].line, format)
	}
	h, err := r.selfContained()
	if err != nil {
		return err
	}
	isSilent := func(c recorded) bool { return c.does == doDelete && c.outcome == OK && !c.saysFound() }
	var b bytes.Buffer
	switch i := slices.IndexFunc(r.calls, isSilent); {
	case format == "edn" && (r.Format != "csv" || i >= 0 || r.usesMissing()):
		err = r.writeLiterals(&b)
	case i >= 0:
		err = fmt.Errorf("check: the delete on line %d does not say whether the key existed, which %s needs; convert it to .edn", r.calls[i].line, format)
	case r.usesMissing() && slices.ContainsFunc(r.calls, func(c recorded) bool { return c.does == doDelete }):
		err = fmt.Errorf("check: %s cannot express both deletes and writes or swaps of a missing value; convert it to .edn", format)
	default:
		err = write(&b, h)
	}
	switch {
	case err != nil:
		return err
	case len(h) == 0:
	case format != "edn" && !keepsApart(b.Bytes(), h):
		return fmt.Errorf("check: %s cannot keep all keys and values of this history apart; convert it to .edn", format)
	case !r.keepsVerdict(b.Bytes()):
		return fmt.Errorf("check: %s cannot express this history, so the copy would get another verdict; check the original", format)
	}
	_, err = out.Write(b.Bytes())
	return err
}

// keepsVerdict reports whether a copy of the recording is linearizable, not linearizable or undecided as the recording is.
func (r *Recording) keepsVerdict(file []byte) bool {
	before, err := r.Judge(Question{})
	if err != nil { // it has no verdict to keep
		return true
	}
	copied, err := ReadRecording(bytes.NewReader(file))
	if err != nil {
		return false
	}
	after, err := copied.Judge(Question{})
	return err == nil && after.Reports[0].Verdict == before.Reports[0].Verdict
}

// writeLiterals writes the recording as EDN, with each key and value as it was recorded.
func (r *Recording) writeLiterals(out io.Writer) error {
	h := make(History, len(r.calls))
	for i, c := range r.calls {
		c.literal = true
		c.table = false
		h[i] = Operation{ID: i, Client: c.client, Op: Op{Key: `""`}, Outcome: c.outcome, Invoke: c.invoke, Return: c.ret}
		if c.key.Any != nil {
			h[i].Op.Key = c.key.Written()
		}
		if err := c.fill(&h[i], absence{}); err != nil {
			return err
		}
	}
	return writeEDN(out, h, ednWriter{literal: func(s string) string { return s }, saysFound: func(o *Operation) bool { return r.Format == "jsonl" || r.calls[o.ID].saysFound() }})
}

// keepsApart reports whether converting h to file avoided merging distinct keys or values. It parses file and checks
// that it has at least as many distinct key-value pairs as h.
func keepsApart(file []byte, h History) bool {
	r, err := ReadRecording(bytes.NewReader(file))
	if err != nil {
		return false
	}
	again, err := r.History()
	return err == nil && again.distinct() >= h.distinct()
}

// distinct returns the number of distinct key-value pairs in h.
func (h History) distinct() int {
	seen := map[[2]string]bool{}
	for i := range h {
		o := &h[i]
		for _, v := range [...]string{"", o.Op.Value, o.Op.Expect, o.Result.Value} {
			seen[[2]string{o.Op.Key, v}] = true
		}
	}
	return len(seen)
}
