package check

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim"
	"lightcone/sim/check/internal/edn"
)

// This file reads what a response says: its outcome, and its yes or no.

// reply is a yes or a no.
type reply uint8

const (
	saysNothing reply = iota
	saysYes
	saysNo
)

// replyOf reads a yes or a no. Any other value says nothing.
func replyOf(v edn.Value) reply {
	if v.Any == nil {
		return saysNothing
	}
	switch words(v.Text()) {
	case "true", "yes", "1", "1.0", "t", "y":
		return saysYes
	case "false", "no", "0", "0.0", "f", "n", "mismatch":
		return saysNo
	}
	return saysNothing
}

// The HTTP statuses that differ from the others of their class.
const (
	statusNotFound = 404
	statusTimeout  = 408
	statusGaveUp   = 499 // nginx's code for a client that closed its connection
)

// outcomeOf reads a word for an outcome, or an HTTP status (RFC 9110, section 15). A 5xx status is Unknown, because the server may
// have carried out the request.
func outcomeOf(v edn.Value) (o Outcome, isKnown bool) {
	if o, ok := completions[words(v.Text())]; ok {
		return o, true
	}
	switch n, _ := numberIn(v); {
	case n/100 == 2:
		return OK, true
	case n/100 == 5 || n == statusTimeout || n == statusGaveUp:
		return Unknown, true
	case n/100 == 4:
		return Failed, true
	}
	return Unknown, false
}

// saysNotFound reports whether the status or the error of an operation says that its key or element was not there.
func (e *row) saysNotFound() bool {
	notFound := []string{strconv.Itoa(statusNotFound), "not found", "notfound", "key not found", "no such key"}
	return slices.Contains(notFound, e.name(colOutcome)) || slices.Contains(notFound, e.name(colError))
}

// outcome returns the operation's outcome. isStated is false if the row has only the absence of an error to show for it.
func (e *row) outcome() (o Outcome, isStated bool, err error) {
	for _, c := range [...]column{colOutcome, colType} {
		if o, ok := completions[e.name(c)]; ok {
			return o, true, nil
		}
	}
	if said := e.cells[colOutcome]; e.name(colOutcome) != "" {
		if o, isStated = outcomeOf(said); !isStated {
			err = fmt.Errorf("the outcome is %.40q, want ok, failed or unknown", said.Text())
		}
		return o, isStated, err
	}
	if e.erred() {
		return Unknown, true, nil
	}
	for _, c := range [...]column{colEnd, colLasted} {
		if e.has[c] && isNoTime(e.cells[c]) {
			return Unknown, true, nil
		}
		if e.has[c] {
			break
		}
	}
	return OK, false, nil
}

// isNoTime reports whether the end or the duration of an operation says that no reply came.
func isNoTime(v edn.Value) bool {
	text := strings.ToLower(strings.TrimSpace(v.Text()))
	return v.Any == nil || slices.Contains([]string{"-1", "inf", "+inf", "infinity", "##inf", "∞"}, text)
}

// erred reports whether an entry has an error.
func (e *row) erred() bool {
	said := e.name(colError)
	return !slices.Contains([]string{"", "nan", "ok"}, said) && !nothing(said) && replyOf(e.cells[colError]) != saysNo
}

// readResults finds the outcomes and the replies among the results. It reports each result that could change the verdict, and has
// no known meaning.
func (r *Recording) readResults(bad *faults) {
	var written map[string]bool
	isWritten := func(v edn.Value) bool {
		if written == nil {
			written = r.writtenTexts()
		}
		return written[v.Text()]
	}
	for i := range r.calls {
		c := &r.calls[i]
		if c.hasResult && !c.hasOutcome {
			c.readOutcomeInResult(isWritten)
		}
		if c.outcome != OK {
			continue
		}
		if err := c.readReply(isWritten); err != nil {
			bad.add(c.end, err)
		}
	}
}

func (r *Recording) writtenTexts() map[string]bool {
	written := map[string]bool{}
	for i := range r.calls {
		c := &r.calls[i]
		if _, next, err := c.swap(); c.does == doSwap && err == nil {
			written[next.Text()] = true
		} else if c.does.takesValue() {
			written[c.in.Text()] = true
		}
	}
	return written
}

// readOutcomeInResult takes a result such as timeout for the outcome, unless that word is one of the values.
func (c *recorded) readOutcomeInResult(isWritten func(edn.Value) bool) {
	outcome, isKnown := outcomeOf(c.out)
	sendsValue := c.does == doWrite || c.does == doAppend
	isReply := replyOf(c.out) != saysNothing
	if !isKnown || outcome == OK || (isNumber(c.out) || isReply) && !sendsValue || isWritten(c.out) {
		return
	}
	c.outcome = outcome
	c.out = edn.Value{}
	if outcome == Unknown {
		c.ret = sim.Never
		c.noReturn = false
	}
}

// readReply sets c.says.
func (c *recorded) readReply(isWritten func(edn.Value) bool) error {
	if c.said {
		if c.says = replyOf(c.more); c.says == saysNothing {
			return fmt.Errorf("the column found or swapped has %.40q, want true or false", c.more.Text())
		}
		return nil
	}
	_, isBlank := blankText(c.out)
	isBlank = isBlank || c.out.Any == ""
	if c.does == doContains && isBlank {
		c.says = saysNo
	}
	isEcho := c.in.Any != nil && c.out.Text() == c.in.Text() && (!c.hasResult || !c.does.replies())
	if isBlank || isEcho && c.does != doContains || c.does == doRead || c.does == doDequeue || c.does == doDrain {
		return nil
	}
	// A number in the value field of a completion is a value, such as a lock's token.
	if !isNumber(c.out) || c.hasResult || c.does == doContains {
		c.says = replyOf(c.out)
	}
	outcome, isOutcome := outcomeOf(c.out)
	switch {
	case c.says != saysNothing:
	case c.does == doContains:
		return fmt.Errorf("a contains returned %v, want true or false", c.out)
	case !c.hasResult || isOutcome && outcome == OK:
	case c.does.replies():
		return fmt.Errorf("the result of a %s is %.40q, want true or false", c.does, c.out.Text())
	case !isNumber(c.out) && !c.hasOutcome && !isCollection(c.out) && !isWritten(c.out) && c.does != doAppend:
		return fmt.Errorf("the result of a %s is %.40q, want ok, failed or unknown, or a column for the outcome", c.does, c.out.Text())
	}
	return nil
}

// replies reports whether the result of an operation can only be a yes or a no.
func (f function) replies() bool {
	return f == doSwap || f == doAcquire || f == doRelease || f == doContains
}
