package program

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/sim"
	"lightcone/sim/check"
)

// RolePattern gives a node a role when a line of its output matches.
type RolePattern struct {
	Name    string
	Pattern *regexp.Regexp
}

// Collector applies the reports of the nodes of one run.
type Collector struct {
	// Roles has the patterns of each node that has any. The first match wins.
	Roles map[sim.NodeID][]RolePattern
	// Assertions has the settings of each node that has any.
	Assertions map[sim.NodeID]Assertions
	// Fail is told about a violation, and about a report that makes no sense.
	Fail func(*host.Failure)

	History   check.History
	Servers   map[int]string  // that got the requests, by their indexes in History, if the reports say so
	Errors    map[int]Error   // of the operations that were reported as failed or unknown, by their indexes in History
	Satisfied map[string]bool // by message, for the assertions that some run should satisfy

	startup *startup // may be nil

	pending map[operation]int // the indexes in History
	partial map[sim.NodeID]partialLine
	newest  map[sim.NodeID]int // the index of each node's latest operation
	clock   sim.Time           // the latest time in History; see Complete
}

// Error is the end of an operation that did not succeed.
type Error struct {
	At      sim.Time
	Message string
}

// operation names an operation that has been invoked.
type operation struct {
	process int
	id      string
}

// partialLine is output that has no newline yet.
type partialLine struct {
	process int
	text    []byte
}

// longestLine is the length above which a line is not examined.
const longestLine = 4 << 20

// longestMessage is the number of characters that are kept of a report's text. The node's log has all of it.
const longestMessage = 4000

// Read examines the output of a child process.
func (c *Collector) Read(from kernel.Caller, text []byte) {
	node := from.Node()
	if rest := c.partial[node]; rest.process == from.Child() && len(rest.text) <= longestLine {
		text = append(rest.text, text...)
	} else if rest.process != from.Child() {
		c.flush(node)
	}
	delete(c.partial, node)
	for line := range bytes.Lines(text) {
		if bytes.HasSuffix(line, []byte("\n")) || isWholeReport(line) {
			c.readLine(from, line)
			continue
		}
		if c.partial == nil {
			c.partial = map[sim.NodeID]partialLine{}
		}
		c.partial[node] = partialLine{from.Child(), line[:len(line):len(line)]}
	}
}

// flush checks the last output of a process that will write no more, if that output lacks a newline.
func (c *Collector) flush(node sim.NodeID) {
	if rest, ok := c.partial[node]; ok {
		c.checkLine(node, rest.text)
	}
}

// isWholeReport reports whether a line without a newline need not wait for one, which may never come.
func isWholeReport(line []byte) bool {
	if !bytes.HasSuffix(line, []byte("}")) || !meantAsReport.Match(line) {
		return false
	}
	var first json.RawMessage
	return json.NewDecoder(bytes.NewReader(line)).Decode(&first) == nil
}

func (c *Collector) readLine(from kernel.Caller, line []byte) {
	if c.readSDK(from, line) {
		return
	}
	r, ok, err := Parse(line)
	if ok && err == nil {
		r.Text = fmt.Sprintf("%.*s", longestMessage, r.Text)
		err = c.apply(from, r)
	}
	if err != nil {
		const shown = 200
		c.invalid(from, fmt.Errorf("%w: %.*s", err, shown, bytes.TrimSpace(line)))
	}
	if ok {
		return
	}
	if _, after, found := bytes.Cut(line, []byte(HandlerPanic)); found {
		c.Fail(HandlerPanicked(from.Node(), after))
	}
	line = bytes.TrimRight(line, "\r\n")
	c.checkLine(from.Node(), line)
	if c.startup != nil {
		c.startup.logs(from.Node(), line)
	}
	for _, role := range c.Roles[from.Node()] {
		if role.Pattern.Match(line) {
			c.setRole(from, role.Name, "")
			return
		}
	}
}

func (c *Collector) setRole(from kernel.Caller, role, status string) {
	from.SetRole(role, status)
	if c.startup != nil {
		c.startup.takesRole(from.Node(), role)
	}
}

// Apply applies a report that was made in Go.
func (c *Collector) Apply(from kernel.Caller, r Report) {
	if err := c.apply(from, r); err != nil {
		c.invalid(from, err)
	}
}

func (c *Collector) invalid(from kernel.Caller, err error) {
	c.Fail(&host.Failure{Verdict: sim.Undecided, Symptom: "invalid report", Detail: err.Error(), Node: from.Node(), Fatal: true})
}

func (c *Collector) apply(from kernel.Caller, r Report) error {
	switch r.Kind {
	case Invoke:
		return c.invoke(from, r)
	case OK, Fail, Unknown:
		return c.complete(from, r)
	case Violation:
		symptom := fmt.Sprintf("invariant %q violated", r.Name)
		c.Fail(&host.Failure{Verdict: sim.Violation, Symptom: symptom, Detail: r.Text, Node: from.Node(), Goroutine: r.Goroutine})
	case Role:
		c.setRole(from, r.Name, r.Text)
	case IsReady:
		if c.startup != nil {
			return c.startup.reportsReady(from.Node(), r.Name)
		}
	case Note:
		from.Note(r.Text)
	}
	return nil
}

func (c *Collector) invoke(from kernel.Caller, r Report) error {
	key := operation{from.Child(), r.ID}
	if _, used := c.pending[key]; used {
		return errors.New(`an operation with this "id" has no outcome yet; give each operation its own`)
	}
	if c.pending == nil {
		c.pending = map[operation]int{}
		c.Servers = map[int]string{}
		c.Errors = map[int]Error{}
	}
	c.pending[key] = c.Invoke(from, r.Op)
	if r.Name != "" {
		c.Servers[c.pending[key]] = r.Name
	}
	return nil
}

// Invoke adds an operation to the history, and returns its index.
func (c *Collector) Invoke(from kernel.Caller, op check.Op) int {
	from.AddToDigest(op)
	index := len(c.History)
	c.clock = max(c.clock, from.Now())
	c.History = append(c.History, check.Operation{ID: index, Client: int(from.Node()), Op: op, Invoke: c.clock, Return: sim.Never})
	if c.newest == nil {
		c.newest = map[sim.NodeID]int{}
	}
	c.newest[from.Node()] = index
	return index
}

// Complete sets the outcome of an operation.
func (c *Collector) Complete(from kernel.Caller, index int, outcome check.Outcome, result check.Result) {
	c.clock = max(c.clock, from.Now())
	// The checkers assume that a client's request follows any response that the client gets at the same instant. With
	// several goroutines it may have come first, and then a nanosecond keeps the two operations concurrent.
	if newest := c.newest[from.Node()]; newest > index && c.History[newest].Invoke == c.clock {
		c.clock++
	}
	op := &c.History[index]
	op.Outcome = outcome
	op.Result = result
	op.Return = c.clock
	from.AddToDigest(digested(*op))
}

// digested returns an operation in the form that the digests of released repros cover. In those digests a result that
// sets only Swapped equals one that sets only Found. Nothing is lost, since the operation's kind tells which one applies.
func digested(op check.Operation) check.Operation {
	if op.Result.Swapped && !op.Result.Found {
		op.Result.Found = true
		op.Result.Swapped = false
	}
	return op
}

func (c *Collector) complete(from kernel.Caller, r Report) error {
	key := operation{from.Child(), r.ID}
	index, invoked := c.pending[key]
	if !invoked {
		return errors.New(`no operation with this "id" is pending; report "invoke" before the request, and one outcome after it`)
	}
	delete(c.pending, key)
	if r.Kind == Fail {
		c.Complete(from, index, check.Failed, check.Result{})
	}
	if r.Kind != OK { // an unknown operation stays open in the history, since it may still take effect
		c.Errors[index] = Error{At: max(c.clock, from.Now()), Message: r.Text}
		return nil
	}
	result, err := r.Result.of(c.History[index].Op.Kind)
	if err == nil {
		c.Complete(from, index, check.OK, result)
	}
	return err
}

// of returns the result of an operation. A guess at a missing field would make the checker blame the program.
func (r Response) of(kind check.Kind) (check.Result, error) {
	switch {
	case kind == check.CompareAndSwap && r.Swapped == nil:
		return check.Result{}, errors.New(`"swapped" is missing; say whether the cas found the expected value`)
	case kind == check.CompareAndSwap:
		return check.Result{Swapped: *r.Swapped}, nil
	case kind == check.Delete && r.Found == nil:
		return check.Result{}, errors.New(`"found" is missing; say whether the deleted key existed`)
	case kind == check.Delete:
		return check.Result{Found: *r.Found}, nil
	case kind != check.Get:
		return check.Result{}, nil
	case r.Found != nil && !*r.Found:
		return check.Result{}, nil
	}
	return check.Result{Value: orZero(r.Value), Found: r.Value != nil || r.Found != nil}, nil
}
