package check

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lightcone/sim/check"
	"lightcone/sim/check/bank"
	"lightcone/sim/check/jepsen"
	"lightcone/sim/check/txn"
)

// recordedWorkload is a Jepsen or Maelstrom workload whose histories are not those of a linearizable object.
type recordedWorkload struct {
	names     []string // for --model; the first is the usual one
	about     string
	functions []string // the first identifies the workload, unless it is add or txn
	check     func(jepsen.History, *checkFlags) jepsen.Report
}

func recordedWorkloads() []recordedWorkload {
	plain := func(f func(jepsen.History) jepsen.Report) func(jepsen.History, *checkFlags) jepsen.Report {
		return func(h jepsen.History, _ *checkFlags) jepsen.Report { return f(h) }
	}
	return []recordedWorkload{
		{[]string{"list-append", "txn-list-append"}, "transactions that read and append to lists", []string{"txn"},
			func(h jepsen.History, q *checkFlags) jepsen.Report {
				return txn.ListAppend(h, q.txnOptions())
			}},
		{[]string{"rw-register", "txn-rw-register"}, "transactions that read and write registers", []string{"txn"},
			func(h jepsen.History, q *checkFlags) jepsen.Report {
				return txn.Register(h, q.txnOptions())
			}},
		{[]string{"long-fork"}, "keys that are written once, and reads of groups of them", []string{"txn"}, plain(jepsen.LongFork)},
		{[]string{"bank"}, "transfers between accounts, and reads of all balances", []string{"transfer", "read"},
			func(h jepsen.History, q *checkFlags) jepsen.Report {
				o := bank.Options{NegativeBalances: q.negative}
				if q.given("total-amount") {
					o.Total = &q.total
				}
				return bank.Check(h, o)
			}},
		{[]string{"set-full", "g-set", "broadcast"}, "an eventually consistent set", []string{"broadcast", "add", "read"}, plain(jepsen.Set)},
		{[]string{"pn-counter", "g-counter"}, "an eventually consistent counter, with reads marked :final?", []string{"add", "read"}, plain(jepsen.Counter)},
		{[]string{"kafka"}, "append-only logs with send and poll", []string{"send", "poll", "assign", "subscribe", "crash"}, plain(jepsen.Logs)},
		{[]string{"unique-ids"}, "generated ids that must all differ", []string{"generate"}, plain(jepsen.UniqueIDs)},
		{[]string{"echo"}, "responses that must repeat their requests", []string{"echo"}, plain(jepsen.Echo)},
	}
}

func (q *checkFlags) txnOptions() txn.Options {
	o := txn.Options{Models: q.isolation, WritesFollowReads: q.model == "txn-rw-register", StartsEmpty: q.empty, ForeignWrites: q.foreign}
	o.Initial = &q.initial
	if q.model == "txn-rw-register" && !q.foreign && !q.given("initial") { // as in Maelstrom, whose name this is
		o.StartsEmpty = true
	}
	if q.given("budget") { // the checker's own default grows with the history
		o.Budget = q.budget
	}
	return o
}

// recordedWorkloadNamed returns the workload with the given name, or nil.
func recordedWorkloadNamed(name string) *recordedWorkload {
	for _, w := range recordedWorkloads() {
		if slices.Contains(w.names, name) {
			return &w
		}
	}
	return nil
}

// checkWorkload checks a history with the workload that --model names, or else with the one that its operations imply.
// It reports whether it found a workload.
func checkWorkload(data []byte, name string, q *checkFlags) (f checked, found bool) {
	f = checked{File: name, Verdicts: []verdict{}}
	w := recordedWorkloadNamed(q.model)
	r, err := jepsen.Read(bytes.NewReader(data))
	if err != nil {
		f.Error = err.Error()
		return f, w != nil
	}
	h := r.History
	markTransactions(h)
	if w == nil {
		if w, f.GuessedBy = inferWorkload(h); w == nil {
			return f, false
		}
	}
	f.Format, f.Model, f.Operations, f.Skipped, f.workload = r.Format, w.names[0], len(h), r.Skipped, true
	for _, op := range h {
		switch op.Outcome {
		case check.OK:
			f.Answered++
		case check.Failed:
			f.Failed++
		default:
			f.Unknown++
		}
	}
	if err := errors.Join(w.misfit(h), q.unused(f.Model)); err != nil {
		f.Error = err.Error()
		return f, true
	}
	whole := w.check(h, q)
	reports := whole.Parts
	if reports == nil {
		reports = []jepsen.Report{whole}
	}
	for _, report := range reports {
		f.Verdicts = append(f.Verdicts, verdict{
			Name: report.Name, Verdict: report.Verdict.String(), Detail: report.Detail, Explanation: report.Explanation,
			report: check.Report{Verdict: report.Verdict}, svg: report.SVG, initialUnknown: report.InitialUnknown,
		})
	}
	return f, true
}

// microFunctions returns the functions of a list of micro-operations, or nil if the value is something else.
func microFunctions(value any) (functions []string) {
	list, _ := value.([]any)
	for _, e := range list {
		m, _ := e.([]any)
		if len(m) != 3 || m[0] != "r" && m[0] != "w" && m[0] != "append" {
			return nil
		}
		functions = append(functions, m[0].(string))
	}
	return functions
}

// markTransactions renames the transactions that some Jepsen tests call read or write.
func markTransactions(h jepsen.History) {
	for i := range h {
		if slices.Contains([]string{"read", "write", "transaction"}, h[i].F) && microFunctions(h[i].Value) != nil {
			h[i].F = "txn"
		}
	}
}

// inferWorkload returns the workload that a history's operations identify, and the function that shows it.
func inferWorkload(h jepsen.History) (*recordedWorkload, string) {
	for _, op := range h {
		if op.F != "txn" {
			continue
		}
		if functions := microFunctions(op.Value); slices.Contains(functions, "append") {
			return recordedWorkloadNamed("list-append"), "append"
		} else if slices.Contains(functions, "w") {
			return recordedWorkloadNamed("rw-register"), "w"
		}
	}
	for _, w := range recordedWorkloads() {
		f := w.functions[0]
		if f != "add" && f != "txn" && slices.ContainsFunc(h, func(op jepsen.Op) bool {
			list, _ := op.Value.([]any) // a queue may have a send too, but not of the form [[send key message]]
			return op.F == f && (f != "send" || len(list) > 0 && strings.HasPrefix(jepsen.Text(list[0]), `["send",`))
		}) {
			return &w, f
		}
	}
	return nil, ""
}

// misfit returns an error for the first operation that the workload does not have.
func (w *recordedWorkload) misfit(h jepsen.History) error {
	foreign := map[string]string{"list-append": "w", "rw-register": "append"}[w.names[0]]
	for i := range h {
		if !slices.Contains(w.functions, h[i].F) {
			return fmt.Errorf("the %s workload has no %v, want only %s, or another --model", w.names[0], &h[i], strings.Join(w.functions, ", "))
		}
		if foreign != "" && slices.Contains(microFunctions(h[i].Value), foreign) {
			return fmt.Errorf("%v has the micro-operation %s, want only r and append for list-append, or only r and w for rw-register", &h[i], foreign)
		}
	}
	return nil
}

// unused returns an error for each flag that was given but does not apply to the model.
func (q *checkFlags) unused(model string) error {
	w := recordedWorkloadNamed(model)
	var errs []error
	only := func(applies bool, to string, flags ...string) {
		for _, flag := range flags {
			if !applies && q.given(flag) {
				errs = append(errs, fmt.Errorf("--%s applies only to %s, not to the model %s; remove the flag", flag, to, model))
			}
		}
	}
	only(w == nil, "objects such as a register", "checks", "convert")
	only(w == nil || model == "rw-register", "objects and rw-register", "initial")
	only(model == "list-append" || model == "rw-register", "transactions", "consistency-models", "allow-foreign-writes", "starts-empty")
	only(model == "bank", "bank", "total-amount", "allow-negative-balances")
	return errors.Join(errs...)
}
