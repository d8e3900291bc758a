package fault

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"lightcone/internal/input/actions"
	"lightcone/sim"
)

// SyntaxError describes an error in a plan's text: its position, the text found and the text expected.
type SyntaxError struct {
	Line   int    // from 1
	Column int    // in bytes, from 1
	Got    string // the offending word; empty at the end of the line
	Want   string
}

func (e *SyntaxError) Error() string {
	got := strconv.Quote(e.Got)
	if e.Got == "" {
		got = "the end of the line"
	}
	return fmt.Sprintf("fault: plan line %d, column %d: got %s, want %s", e.Line, e.Column, got, e.Want)
}

// maxReported is the maximum number of errors reported.
const maxReported = 10

// ParsePlan parses a plan. Each line has a time and an action, as Plan.String writes them:
//
//	1.5s crash n2
//	1.5s crash n2 after effect 3
//	2s recover n2
//	2s pause n1
//	2.25s resume n1
//	3s cut halves {n0 n1} | {n2 n3 n4}
//	3s cut mute {n0} -/> {n1 n2}
//	4s heal halves
//	5s step wall clock of n2 by -300ms
//	6s lie n2 by twofaced as l1
//	7s heal l1
//	8s omit sends of n2 to {n0 n1} with 0.3 at most 5 as o1
//	8s omit receives of n2 from {n0} with 0.3 at most 5 as o2
//	8s slow n2 by 10 with handlers of 1ms as s1
//	8s drift clock of n2 by 200ppm as c1
//	8s step clock of n2 by 3s
//	8s slow disk of n2 by 10 as d1
//	8s fill disk of n2 as f1
//	8s lose writes of n2 with 0.5 at most 3 as w1
//	8s tear writes of n2 with 0.5 at most 3 as w2
//	8s fail requests of n2 with 0.5 as e1
//	8s rot n2 "term" undetected
//	8s back up disk of n2
//	9s crash n2 losing its disk
//	9s crash n1 restoring its backup
//	9s disturb {n0} | {n1 n2} losing 0.3 delaying 50ms jitter 10ms as b1
//	9s disturb all losing 0.3 as b2
//	9s hold {n0} -/> {n1} type Prepare sent within 50ms as h1
//	9s block {n0} | all type "[]int" as k1
//	9s ask n0 to transfer with {n2}
//
//	9s crash leader for 10s
//	9s crash leader for 10s rebooting
//	9s cut c1 {leader n0} | {n1 n2} until 1m
//	9s aim crash at {n0 n1 n2} in role-change for 3ms
//
// A role in place of a node means the node that has the role at that time (see [ByRole]). Optional clauses can be
// omitted to get their defaults: all peers, all message types, no limit, and no extra time. A heal without a name ends every fault that
// can be healed. Durations and probabilities may also use any form that package amount accepts, such as 10 min or 30%.
//
// Blank lines and text after a # are ignored. Times must not decrease. The error joins one *[SyntaxError] for each
// invalid line, up to ten.
func ParsePlan(text string) (Plan, error) {
	var plan Plan
	var errs []error
	line := 0
	for s := range strings.Lines(text) {
		line++
		s = withoutComment(s)
		if strings.Trim(s, actions.Blanks) == "" {
			continue
		}
		e, err := parseEntry(s, line)
		if err == nil && len(plan) > 0 && e.Time < plan[len(plan)-1].Time {
			want := "no earlier than the entry before it, at " + plan[len(plan)-1].Time.String()
			err = &SyntaxError{Line: line, Column: 1, Got: e.Time.String(), Want: want}
		}
		if err == nil && len(plan) == maxEntries {
			return nil, errors.Join(append(errs, fmt.Errorf("fault: plan line %d: got more than %d entries, want at most that many", line, maxEntries))...)
		}
		if err != nil {
			if len(errs) == maxReported {
				return nil, errors.Join(append(errs, fmt.Errorf("fault: plan line %d: more errors, not reported", line))...)
			}
			errs = append(errs, err)
			continue
		}
		plan = append(plan, e)
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	return plan, nil
}

// maxEntries is the maximum number of entries in a parsed plan. It equals the most that a model can generate, counting
// starts, ends and the extra entries of Midway crashes.
const maxEntries = 4 * maxOutages

// ParseLine parses one plan entry.
func ParseLine(s string) (sim.At, error) { return parseEntry(withoutComment(s), 1) }

// withoutComment removes the text from the first # that is outside quotes.
func withoutComment(s string) string {
	for i := 0; i < len(s); i++ {
		switch s[i] {
		case '#':
			return s[:i]
		case '"':
			q, err := strconv.QuotedPrefix(s[i:])
			if err != nil { // the quote is not valid, so it protects no #
				rest, _, _ := strings.Cut(s[i:], "#")
				return s[:i] + rest
			}
			i += len(q) - 1 // skip the quoted string
		}
	}
	return s
}

// parseEntry parses a line of a plan, without its comment: a time, and then an aimed crash or an ordinary action. An
// action that names a role may have further clauses. line is the line's number, for errors.
func parseEntry(text string, line int) (sim.At, error) {
	p := &actions.Parser{Rest: text}
	e := sim.At{Time: parseTime(p)}
	if p.Err == nil && p.Peek() == "aim" {
		e.Action = parseAimedCrash(p)
	} else if p.Err == nil {
		rest := p.Rest
		e.Action = p.Action()
		if p.Err == nil && len(p.Roles) > 0 {
			actionText := rest[:len(rest)-len(p.Rest)] // what p.Action has consumed
			e.Action = parseByRole(p, actionText)
		}
	}
	if p.Peek() != "" {
		p.Fail("the end of the line")
	}
	if p.Err != nil {
		return sim.At{}, &SyntaxError{Line: line, Column: p.Err.Column, Got: p.Err.Got, Want: p.Err.Want}
	}
	return e, nil
}

// parseTime parses a time since the start of the run, which is written as a duration.
func parseTime(p *actions.Parser) sim.Time {
	const earliest = 0
	return sim.Time(p.Span("a time since the start, such as 1.5s", earliest))
}
