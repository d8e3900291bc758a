package program

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/sim"
)

// This file reads the lines that the Antithesis SDK writes. Its "fallback SDK" documentation specifies them.

// sdkOutput starts the variable that says where the SDK writes.
const sdkOutput = "ANTITHESIS_SDK_LOCAL_OUTPUT="

// sdkPrefix starts each line of the SDK, except those of a program's own events.
var sdkPrefix = []byte(`{"antithesis_`)

// cgoAssertion is the SDK's own assertion, which fails in every build without cgo.
const cgoAssertion = "Go application under test compiled with CGO enabled"

// Assertions says which of a program's own checks count.
type Assertions struct {
	Ignored []string         // the messages of assertions
	Logs    []*regexp.Regexp // for the lines of a log that are failures
}

type sdkAssertion struct {
	Type      string `json:"assert_type"` // always, sometimes or reachability
	Kind      string `json:"display_type"`
	Message   string
	Hit       bool // false if the line only declares the assertion
	MustHit   bool `json:"must_hit"`
	Condition bool
	Details   json.RawMessage
	Location  struct {
		File     string
		Function string
		Line     int `json:"begin_line"`
	}
}

func (a *sdkAssertion) violated() bool {
	unreachable := a.Type == "reachability" && !a.MustHit
	return a.Hit && (unreachable || a.Type == "always" && !a.Condition)
}

// readSDK applies a line of the SDK, and reports whether it is one. It may follow a line that the program has not finished.
func (c *Collector) readSDK(from kernel.Caller, line []byte) bool {
	start := bytes.Index(line, sdkPrefix)
	if start < 0 {
		return false
	}
	var event struct {
		Assertion *sdkAssertion `json:"antithesis_assert"`
	}
	if json.Unmarshal(line[start:], &event) != nil {
		return false
	}
	switch a := event.Assertion; {
	case a == nil, a.Message == cgoAssertion, slices.Contains(c.Assertions[from.Node()].Ignored, a.Message):
	case a.violated():
		detail := fmt.Sprintf("%s at %s:%d, in %s", a.Kind, a.Location.File, a.Location.Line, a.Location.Function)
		if len(a.Details) > len("null") {
			detail += fmt.Sprintf(", with %.*s", longestMessage, a.Details)
		}
		symptom := fmt.Sprintf("assertion %q violated", a.Message)
		c.Fail(&host.Failure{Verdict: sim.Violation, Symptom: symptom, Detail: detail, Node: from.Node()})
	case a.MustHit:
		if c.Satisfied == nil {
			c.Satisfied = map[string]bool{}
		}
		c.Satisfied[a.Message] = c.Satisfied[a.Message] || a.Hit && a.Condition
	}
	return true
}

// checkLine fails the run if an ordinary line of a log counts as a failure.
func (c *Collector) checkLine(node sim.NodeID, line []byte) {
	for _, pattern := range c.Assertions[node].Logs {
		if pattern.Match(line) {
			symptom := fmt.Sprintf("a log line matches %q", pattern)
			c.Fail(&host.Failure{Verdict: sim.Violation, Symptom: symptom, Detail: fmt.Sprintf("%.*s", longestMessage, line), Node: node})
		}
	}
}

// WithoutSDK returns output without the lines of the SDK, which are not part of the program's log.
func WithoutSDK(text []byte) []byte {
	if !bytes.Contains(text, sdkPrefix) {
		return text
	}
	var kept []byte
	for line := range bytes.Lines(text) {
		if !bytes.HasPrefix(line, sdkPrefix) {
			kept = append(kept, line...)
		}
	}
	return kept
}
