// Package notes words the caveats and the advice that come with a run's verdicts. Each note is a sentence without a
// final period.
package notes

// Caveat is a warning that qualifies a run's verdicts.
type Caveat struct {
	Kind string // the generic wording, by which a sweep counts the caveat across runs
	Text string // the wording for one run, which may add numbers
}

// Plain returns a caveat whose wording is the same in every run.
func Plain(text string) Caveat { return Caveat{Kind: text, Text: text} }
