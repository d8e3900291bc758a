package hunt

import (
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/search"
	"lightcone/internal/search/known"
	"lightcone/sim"
)

// Summary is the JSON form of the result of a hunt. Its keys are stable.
type Summary struct {
	Scenario    string              `json:"scenario"`
	Version     string              `json:"version"`
	Set         []string            `json:"set"`
	First       uint64              `json:"first"` // the seeds that were run
	Last        uint64              `json:"last"`
	Runs        int                 `json:"runs"`
	Distinct    int                 `json:"distinct"` // runs with different digests
	Verdicts    map[string]int      `json:"verdicts"` // runs by verdict
	Checks      []Check             `json:"checks"`
	Failures    []FailureSummary    `json:"failures"`
	Events      uint64              `json:"events"`
	VirtualTime float64             `json:"virtual_time"` // seconds
	Shrunk      *ShrunkSummary      `json:"shrunk"`       // the first failure, minimized; null if there is none
	Files       []string            `json:"files"`
	Undecided   []string            `json:"undecided,omitempty"` // why a hunt without a failure has not passed
	Notes       []string            `json:"notes,omitempty"`     // caveats on the verdicts
	Worth       string              `json:"worth,omitempty"`     // the bound on the failure rate, if nothing failed
	Novelty     *Novelty            `json:"novelty,omitempty"`   // set if settings were sampled
	Drawn       map[uint64][]string `json:"drawn,omitempty"`     // the sampled settings of each failure, by seed
	Why         *Why                `json:"why,omitempty"`       // for the caller to fill in
	Groups      []GroupSummary      `json:"groups,omitempty"`    // for the caller to fill in
	Known       []KnownSummary      `json:"known,omitempty"`

	Further   []FailureSummary `json:"further_failures,omitempty"` // of the runs in Failures, which has only the leading one of each
	AlsoFound []GroupSummary   `json:"also_found,omitempty"`       // while minimizing or measuring; for the caller to fill in
}

// GroupSummary describes a group of failures.
type GroupSummary struct {
	Failure   string        `json:"failure"` // the stable identity
	Message   string        `json:"message"`
	Needs     string        `json:"needs,omitempty"`
	With      []string      `json:"with,omitempty"`    // the clues that set it apart from a group with the same identity
	Without   []string      `json:"without,omitempty"` // the clues of such groups
	Seeds     []uint64      `json:"seeds"`
	Evidence  []search.Clue `json:"evidence,omitempty"`
	RelatedTo int           `json:"related_to,omitempty"` // the group, counted from 1, whose cause it may share
	Repro     string        `json:"repro,omitempty"`
}

// KnownSummary is an entry of the known failures, with the number of runs that it has matched.
type KnownSummary struct {
	known.Entry
	Runs int `json:"runs"`
}

// Check counts the verdicts of one check over all runs.
type Check struct {
	Name     string         `json:"name"`
	Verdicts map[string]int `json:"verdicts"` // runs by verdict
}

// FailureSummary describes a failing seed.
type FailureSummary struct {
	Seed    uint64 `json:"seed"`
	Check   string `json:"check"`
	Verdict string `json:"verdict"`
	Detail  string `json:"detail"`
}

// ShrunkSummary describes a minimized run.
type ShrunkSummary struct {
	Check  string   `json:"check"`
	Digest string   `json:"digest"`
	Of     int      `json:"of"` // faults in the original run
	Runs   int      `json:"runs"`
	Faults []string `json:"faults"`
	Most   int      `json:"most"` // the run budget
	Set    []string `json:"set"`  // settings that differ from the scenario's
	Story  []string `json:"story"`
	Before Size     `json:"before,omitzero"`
	After  Size     `json:"after,omitzero"`
}

func (s *Shrunk) summary() *ShrunkSummary {
	if s == nil {
		return nil
	}
	return &ShrunkSummary{s.Check, scenario.Hex(s.Outcome.Result.Digest), s.Of, s.Runs, s.Faults(), s.Most, append([]string{}, s.Settings()...), s.Lines(), s.Before, s.After}
}

// Summary returns the JSON form of the result. shrunk may be nil, and files lists the files that were written.
func (d *Hunted) Summary(shrunk *Shrunk, files []string) *Summary {
	s := &Summary{
		Scenario: d.Scenario.Name, Version: scenario.Version, Set: append([]string{}, d.Scenario.SavedSet()...), First: d.First, Last: d.Last, Runs: d.Total() + len(d.unfinished), Distinct: d.Distinct,
		Verdicts: byName(d.verdicts()), Checks: []Check{}, Failures: []FailureSummary{}, Events: d.Events,
		VirtualTime: float64(d.VirtualTime)/1e9 + d.moreSeconds, Files: append([]string{}, files...), Notes: d.Notes(),
		Worth: d.Worth(), Novelty: d.Novelty, Drawn: d.drawn, Shrunk: shrunk.summary(),
	}
	s.Undecided = d.Doubts().Lines()
	for _, t := range d.Checks {
		s.Checks = append(s.Checks, Check{t.Name, byName(t.Runs)})
	}
	for _, f := range d.Failures {
		for i, v := range d.AllOf(f) {
			one := FailureSummary{f.Seed, v.Name, v.Verdict.String(), v.Detail}
			if i == 0 {
				s.Failures = append(s.Failures, one)
			} else {
				s.Further = append(s.Further, one)
			}
		}
	}
	if list := d.failures.known; list != nil {
		for _, e := range list.Entries {
			s.Known = append(s.Known, KnownSummary{*e, d.failures.matches.Runs(e)})
		}
	}
	return s
}

// JSON returns the summary as an indented document.
func (s *Summary) JSON() []byte { return result.Indented(s) }

func byName(runs map[sim.Verdict]int) map[string]int {
	names := map[string]int{}
	for v, n := range runs {
		names[v.String()] = n
	}
	return names
}
