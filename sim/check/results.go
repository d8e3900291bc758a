package check

import (
	"fmt"
	"regexp"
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
func (e *row) saysNotFound(does function) bool {
	notFound := []string{strconv.Itoa(statusNotFound), "not found", "notfound", "key not found", "no such key"}
	isInResult := does != doRead && slices.Contains(notFound, e.name(colResult)) // that of a read may be a value
	return isInResult || slices.Contains(notFound, e.name(colOutcome)) || slices.Contains(notFound, e.name(colError))
}

// outcome returns the operation's outcome. isStated is false if the row has only the absence of an error to show for it.
func (e *row) outcome() (o Outcome, isStated bool, err error) {
	ofType, hasType := completions[e.name(colType)]
	if said := e.cells[colOutcome]; e.name(colOutcome) != "" {
		o, isStated = outcomeOf(said)
		switch {
		case isStated:
			return o, true, nil
		case !hasType || slices.Contains(bareResponses, e.name(colType)):
			return o, false, fmt.Errorf("the outcome is %.40q, want ok, failed or unknown", said.Text())
		}
	}
	if hasType && !slices.Contains(bareResponses, e.name(colType)) {
		return ofType, true, nil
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

// isNoTime reports whether the end or the duration of an operation says that no reply came. Recorders that have no
// infinity write the largest integer.
func isNoTime(v edn.Value) bool {
	text := strings.ToLower(strings.TrimSpace(v.Text()))
	return v.Any == nil || slices.Contains([]string{"-1", "inf", "+inf", "infinity", "##inf", "∞", "9223372036854775807"}, text)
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
	numbers := r.numbersInResults()
	for i := range r.calls {
		c := &r.calls[i]
		var err error
		if c.hasResult && !c.hasOutcome {
			err = c.readOutcomeInResult(isWritten, numbers)
		}
		if err == nil && c.outcome == OK {
			err = c.readReply(isWritten, numbers)
		}
		if err != nil {
			bad.add(c.end, err)
		}
	}
}

// resultNumbers describes the numbers that updates have returned. One cell cannot show whether 500 is a status or a revision, or
// whether 0 is a no or a position.
type resultNumbers struct {
	hasSuccess bool              // there is a status such as 200
	hasOthers  bool              // there is a number that is no status, and no yes or no
	areValues  map[function]bool // the operation has returned a number that is no yes or no
	onlyBits   bool              // every value that was written is 0 or 1, if each cas has returned the old value
}

// usualStatuses lists the HTTP statuses with which a store answers.
var usualStatuses = []int64{200, 201, 202, 204, 400, 401, 403, 404, 408, 409, 412, 429, 499, 500, 502, 503, 504}

func (r *Recording) numbersInResults() resultNumbers {
	numbers := resultNumbers{areValues: map[function]bool{}, onlyBits: true}
	isBit := func(v edn.Value) bool { return v.Text() == "0" || v.Text() == "1" }
	for i := range r.calls {
		c := &r.calls[i]
		if expected, next, err := c.swap(); c.does == doSwap && err == nil {
			wouldFail := c.hasResult && isBit(c.out) && c.out.Text() != expected.Text() // if its result is the old value
			numbers.onlyBits = numbers.onlyBits && (isBit(next) || wouldFail)
		} else if c.does.takesValue() {
			numbers.onlyBits = numbers.onlyBits && isBit(c.in)
		}
		if !c.hasResult || c.returnsValue() || !isNumber(c.out) || replyOf(c.out) != saysNothing || c.out.Text() == c.in.Text() {
			continue
		}
		n, _ := numberIn(c.out)
		isStatus := slices.Contains(usualStatuses, n)
		numbers.hasSuccess = numbers.hasSuccess || isStatus && n/100 == 2
		numbers.hasOthers = numbers.hasOthers || !isStatus
		numbers.areValues[c.does] = numbers.areValues[c.does] || !isStatus
	}
	return numbers
}

func (c *recorded) returnsValue() bool {
	return c.does == doRead || c.does == doDequeue || c.does == doDrain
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
func (c *recorded) readOutcomeInResult(isWritten func(edn.Value) bool, numbers resultNumbers) error {
	outcome, isKnown := outcomeOf(c.out)
	isReply := replyOf(c.out) != saysNothing
	switch {
	case !isKnown || isReply && c.does != doWrite && c.does != doAppend || isWritten(c.out):
		return nil
	case isNumber(c.out) && (c.returnsValue() || numbers.hasOthers):
		return nil
	case isNumber(c.out) && !numbers.hasSuccess:
		return fmt.Errorf("the result of a %s is %s, which may be a status or a value; want a column for the outcome", c.does, c.out.Text())
	case outcome == OK && c.returnsValue() && c.in.Any != nil: // the value has a column of its own
		c.out = c.in
		return nil
	case outcome == OK:
		return nil
	case c.returnsValue():
		c.asValue = new(*c)
	}
	c.outcome = outcome
	c.out = edn.Value{}
	if outcome == Unknown {
		c.ret = sim.Never
		c.noReturn = false
	}
	return nil
}

// withInitial returns the recording in which a result that is the initial value counts as a value, even if it looks like an outcome.
func (r *Recording) withInitial(initial string) *Recording {
	with := *r
	with.calls = slices.Clone(r.calls)
	for i, c := range r.calls {
		if c.asValue != nil && slices.Contains(strings.Split(initial, ","), c.asValue.out.Text()) {
			with.calls[i].outcome = OK
			with.calls[i].out = c.asValue.out
			with.calls[i].ret = c.asValue.ret
			with.Answered++
		}
	}
	return &with
}

// readReply sets c.says.
func (c *recorded) readReply(isWritten func(edn.Value) bool, numbers resultNumbers) error {
	if c.said {
		if c.says = replyOf(c.more); c.says == saysNothing {
			return fmt.Errorf("the column found or swapped has %.40q, want true or false", c.more.Text())
		}
		if c.says == saysNo && c.returnsValue() { // a program may write the zero value beside it
			c.out = edn.Value{}
		}
		return nil
	}
	_, isBlank := blankText(c.out)
	isBlank = isBlank || c.out.Any == ""
	if c.does == doContains && isBlank {
		c.says = saysNo
	}
	isEcho := c.in.Any != nil && c.out.Text() == c.in.Text() && (!c.hasResult || !c.does.replies())
	isEcho = isEcho && c.does != doContains && !(c.does.asksOnly() && c.out.Any == false)
	if isBlank || isEcho || c.returnsValue() {
		return nil
	}
	// A number in the value field of a completion is a value, such as a lock's token.
	if !isNumber(c.out) || c.hasResult && !numbers.areValues[c.does] || c.does == doContains {
		c.says = replyOf(c.out)
	}
	outcome, isOutcome := outcomeOf(c.out)
	isValue := isNumber(c.out) || isCollection(c.out) && !hasError(c.out) || isWritten(c.out) || c.does == doAppend && strings.HasSuffix(c.out.Text(), c.in.Text())
	switch {
	case c.says == saysNo && c.does == doWrite && c.hasResult && !isValue:
		return fmt.Errorf("a write returned %s, want a cas for a write with a condition, or the outcome failed", c.out.Text())
	case c.does == doSwap && c.hasResult && numbers.onlyBits && isNumber(c.out) && isWritten(c.out):
		return fmt.Errorf("the result of a cas is %s, which may be the old value; want true or false, or a column swapped", c.out.Text())
	case c.says != saysNothing:
	case c.does == doContains:
		return fmt.Errorf("a contains returned %v, want true or false", c.out)
	case !c.hasResult || isOutcome && outcome == OK:
	case c.does == doAcquire && isNumber(c.out) && c.hasOutcome: // a fencing token
	case c.does.replies():
		return fmt.Errorf("the result of a %s is %.40q, want true or false", c.does, c.out.Text())
	case !isValue && !c.hasOutcome:
		return fmt.Errorf("the result of a %s is %.40q, want ok, failed or unknown, or a column for the outcome", c.does, c.out.Text())
	}
	return nil
}

// hasError reports whether a response in the form of a map has an error.
func hasError(response edn.Value) bool {
	return errorField.MatchString(response.Written())
}

var errorField = regexp.MustCompile(`(?i)[{ ,][:"]err(or)?"?:? *[":{]`)

// replies reports whether the result of an operation can only be a yes or a no.
func (f function) replies() bool {
	return f == doSwap || f == doAcquire || f == doRelease || f == doContains
}
