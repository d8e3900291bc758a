package hunt

import (
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
)

// BugsSummary is the JSON form of the results of a BugHunt. Its keys are stable.
type BugsSummary struct {
	Version string       `json:"version"`
	Bugs    []BugSummary `json:"bugs"`
}

// BugSummary is the result for one bug. Bug is empty for the protocol without a bug.
type BugSummary struct {
	Protocol string   `json:"protocol"`
	Bug      string   `json:"bug"`
	About    string   `json:"about"`
	Scenario string   `json:"scenario"`
	Set      []string `json:"set"`
	Expected []string `json:"expected"`
	Scripted bool     `json:"scripted"`
	Tried    int      `json:"tried"`
	Caught   bool     `json:"caught"`
	Seed     *uint64  `json:"seed"` // null if no check failed
	Check    string   `json:"check"`
	Verdict  string   `json:"verdict"`
	Detail   string   `json:"detail"`

	// These are set only for a swarm hunt.
	Shrunk    *ShrunkSummary `json:"shrunk,omitempty"`
	Unjudged  int            `json:"unjudged,omitempty"` // runs that were undecided or reached a limit
	Finding   float64        `json:"finding,omitempty"`  // CPU seconds
	Shrinking float64        `json:"shrinking,omitempty"`
}

// SummaryOfBugs converts the results of a BugHunt to their JSON form.
func SummaryOfBugs(fates []*BugFate) *BugsSummary {
	s := &BugsSummary{Version: scenario.Version, Bugs: []BugSummary{}}
	for _, f := range fates {
		b := BugSummary{Protocol: f.Protocol, Bug: f.Bug.Name, About: f.Bug.About, Scenario: f.Bug.Scenario, Set: append([]string{}, f.Bug.Set...),
			Expected: append([]string{}, f.Expected()...), Scripted: f.Scripted, Tried: f.Tried, Caught: f.Caught,
			Shrunk: f.Shrunk.summary(), Unjudged: f.Unjudged, Finding: f.Finding.Seconds(), Shrinking: f.Shrinking.Seconds()}
		if f.Caught {
			b.Seed, b.Check, b.Verdict, b.Detail = &f.Seed, f.Fell.Name, f.Fell.Verdict.String(), f.Fell.Detail
		}
		s.Bugs = append(s.Bugs, b)
	}
	return s
}

// JSON returns the summary as an indented document.
func (s *BugsSummary) JSON() []byte { return result.Indented(s) }
