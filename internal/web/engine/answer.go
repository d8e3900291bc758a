package engine

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"lightcone/internal/input/document"
)

// Refusal is the response to a request that failed.
type Refusal struct {
	Error string
	Line  int // the line of the first error in the source; 0 if the error is elsewhere
}

// Answer takes a Question in JSON and returns an Opened, a Reading, a Run, a Divergence, a BugOffer, a Trial, a Story or a
// Refusal in JSON.
func (e Engine) Answer(question []byte) []byte {
	answer, err := e.answer(question)
	var text []byte
	if err == nil {
		text, err = json.Marshal(answer)
	}
	if run, ok := answer.(*Run); ok && err == nil {
		return fmt.Appendf(text[:len(text)-1], `,"Stage":%s}`, run.stage) // a RawMessage would be parsed again
	}
	if err != nil {
		r := Refusal{Error: err.Error()}
		if problems, ok := errors.AsType[document.Problems](err); ok && strings.HasSuffix(problems[0].File, ".yaml") {
			r.Line = problems[0].Line
		}
		text, _ = json.Marshal(r) // marshaling a string and a number cannot fail
	}
	return text
}

func (e Engine) answer(question []byte) (any, error) {
	var q Question
	if err := json.Unmarshal(question, &q); err != nil {
		return nil, fmt.Errorf("page: the question cannot be read: %w", err)
	}
	if q.Verb == "open" {
		return e.open(&q)
	}
	if err := e.recast(&q); err != nil {
		return nil, err
	}
	s, err := e.read(&q)
	if err != nil {
		return nil, err
	}
	switch q.Verb {
	case "read":
		return readingOf(s, q.Source), nil
	case "run":
		return e.run(s, &q)
	case "diverge":
		return e.diverge(s, &q)
	case "bugs":
		return e.offer(s, &q), nil
	case "draw":
		return e.draw(s, &q)
	case "try":
		return e.try(s, q.Seed)
	case "shrink":
		return e.shrink(s, q.Seed)
	}
	return nil, fmt.Errorf("page: verb is %q, want open, read, run, diverge, bugs, try, shrink or draw", q.Verb)
}
