package txn

import (
	"errors"
	"regexp"
	"strconv"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
	"lightcone/sim/check"
)

// Isolated returns the invariant, named "isolated", that the transactions of all the clients pass [Register]. Each client
// records them in a [Log].
//
// The history is checked at each response while it is short, then whenever it has doubled, and at the end of the run. So
// the work is about linear, and a violation in a long history may be noticed late. A fork keeps the history.
//
// A run is undecided if Register cannot decide its history. Some committed transaction must read, and some must write:
// under package simtest in at least one of the runs, and otherwise in every run. A model checker finds anomalies, but
// cannot compare histories, so it is at best undecided.
func Isolated(o Options) sim.Property {
	return sim.Property{Name: "isolated", Fresh: func() func(sim.View) error {
		return (&isolation{options: o}).check
	}}
}

// isolation is the check of Isolated in one run.
type isolation struct {
	options Options

	// These are nil before the first check.
	recorded *recorded
	run      *hunted.Run
	evidence *hunted.Goal

	// These describe the latest call of Register.
	checkedChanges   int
	checkedResponses int
	checkedLength    int
	result           error
}

// shortHistory is the number of transactions up to which every response is checked.
const shortHistory = 128

const noEvidence = "no committed transaction has read, or none has written; check that the clients call Read, Write and End of txn.Log"

func (c *isolation) check(v sim.View) error {
	if c.run == nil {
		c.recorded = recordedIn(v)
		c.run = hunted.Of(v)
		c.run.ReadsNotes = true
		c.evidence = c.run.Goal(noEvidence)
		v.Shared(c, func() any { return c }) // the world then calls LastCheck
	}
	if !c.isDue() {
		return nil
	}
	// More transactions may still show a violation, so only the last check gives up.
	if err := c.decide(); !sim.GaveUp(err) {
		return err
	}
	return nil
}

func (c *isolation) isDue() bool {
	length := len(c.recorded.txns)
	switch {
	case c.recorded.responses == c.checkedResponses:
		return false
	case length <= shortHistory:
		return !c.run.MayPostpone()
	}
	return length >= 2*c.checkedLength
}

// LastCheck is called by sim.World.Result.
func (c *isolation) LastCheck() error {
	if c.run.GoesOn() {
		return nil
	}
	if err := c.decide(); err != nil {
		return err
	}
	if !c.evidence.Reached && !c.run.CountsGoals {
		return undecided(noEvidence)
	}
	return nil
}

// decide checks the history, unless it is unchanged.
func (c *isolation) decide() error {
	r := c.recorded
	if r.changes == c.checkedChanges {
		return c.result
	}
	c.checkedChanges = r.changes
	c.checkedResponses = r.responses
	c.checkedLength = len(r.txns)
	c.evidence.Reached = r.hasRead && r.hasWritten
	c.result = r.verdict(c.options)
	return c.result
}

// verdict returns nil if the history has no anomaly.
func (r *recorded) verdict(o Options) error {
	if r.repeated.number > 0 {
		return undecided("two transactions are named " + r.repeated.Transaction() + "; give each node a single txn.Log, and never replace it")
	}
	if !r.hasRead && !r.hasWritten { // Register would be undecided, but the goal of the check decides that
		return nil
	}
	switch report := Register(r.history(), o); report.Verdict {
	case check.Violated:
		return errors.New(r.withNames(report.Detail))
	case check.Undecided:
		return undecided(r.withNames(report.Detail))
	}
	return nil
}

// undecided says why a history could not be checked. See sim.Property.Check.
type undecided string

func (u undecided) Error() string { return string(u) }
func (undecided) Undecided() bool { return true }

// reportWord matches a quoted value or a transaction in a report.
var reportWord = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\bT\d+\b`)

// withNames gives the transactions in a report the names that their notes have.
func (r *recorded) withNames(detail string) string {
	return reportWord.ReplaceAllStringFunc(detail, func(word string) string {
		index, err := strconv.Atoi(word[1:])
		if err != nil || index >= len(r.txns) { // a report shortens a long value, and so may leave a quotation open
			return word
		}
		return r.txns[index].Transaction()
	})
}
