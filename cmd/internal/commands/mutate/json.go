package mutate

import (
	"encoding/json"
	"path/filepath"

	"lightcone/internal/mutate"
)

type jsonAudit struct {
	Package     string        `json:"package"`
	Failure     string        `json:"failure,omitempty"` // of the unchanged code
	Replay      string        `json:"replay,omitempty"`
	Interrupted bool          `json:"interrupted"`
	Unreliable  []string      `json:"unreliable_tests,omitempty"`
	Total       int           `json:"total"`
	Findings    []jsonFinding `json:"findings"`
	Mutants     []jsonMutant  `json:"mutants"`
}

type jsonFinding struct {
	Text       string `json:"text"`
	Missing    string `json:"missing,omitempty"` // "property" or "fault"
	CaughtWith string `json:"caught_with,omitempty"`
	Mutants    []int  `json:"mutants"` // indexes; the first is the example
}

type jsonMutant struct {
	File       string         `json:"file"`
	Line       int            `json:"line"`
	Change     string         `json:"change"`
	Verdict    mutate.Verdict `json:"verdict"`
	CaughtBy   string         `json:"caught_by,omitempty"`
	Effect     string         `json:"effect,omitempty"`
	WholeHunts bool           `json:"passed_whole_hunts,omitempty"`
}

func (c *command) printJSON(a *mutate.Audit) error {
	out := jsonAudit{Package: c.Package, Failure: a.Failure, Interrupted: a.Interrupted, Total: a.Total}
	out.Unreliable = a.Unreliable
	out.Findings = []jsonFinding{}
	out.Mutants = []jsonMutant{}
	indexes := map[*mutate.Result]int{}
	for i, r := range a.Results {
		indexes[r] = i
		m := jsonMutant{File: filepath.Base(r.File), Line: r.Line, Change: r.Change, Verdict: r.Verdict, WholeHunts: r.IsConfirmed}
		m.CaughtBy = r.CaughtBy.Property + r.CaughtBy.Other
		if r.Verdict == mutate.Unnoticed {
			m.Effect = effectText(r.Effect)
		}
		out.Mutants = append(out.Mutants, m)
		if r.Bug != nil && out.Failure == "" {
			out.Failure = r.Bug.Failure
			out.Replay = c.replayOf(r)
		}
	}
	for _, f := range a.Findings {
		finding := jsonFinding{Text: headline(f), Mutants: []int{indexes[f.Example]}}
		switch e := f.Example.Effect; {
		case e != nil && e.Faults != "":
			finding.Missing = "fault"
			finding.CaughtWith = e.Faults
		case e != nil:
			finding.Missing = "property"
		}
		for _, r := range f.Others {
			finding.Mutants = append(finding.Mutants, indexes[r])
		}
		out.Findings = append(out.Findings, finding)
	}
	encoder := json.NewEncoder(c.Out)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(out)
}
