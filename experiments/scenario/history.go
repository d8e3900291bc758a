package scenario

import (
	"bytes"
	"errors"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario/internal/render"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

func isHistoryCheck(name string) bool {
	_, ok := check.Find(name)
	return ok
}

// HistoryChecks returns the checks to run on the client history: those that the scenario names or, if it names none,
// the strongest ones that the protocol promises. Only a [System] knows its replicas, so it makes the checks that inspect them.
func (p *Plan) HistoryChecks() []check.Check {
	if !p.Scenario.keepsHistory() {
		return nil
	}
	wanted := p.Scenario.Checks
	if wanted == nil {
		wanted = check.Strongest(p.Instance.Promises)
	}
	return slices.DeleteFunc(check.All(), func(c check.Check) bool {
		return !slices.Contains(wanted, c.Name) || p.open != nil && c.InspectsReplicas()
	})
}

// checkHistory checks the client history, and keeps the counterexamples for the result files.
func (o *Outcome) checkHistory(v sim.View) {
	// If one log orders the writes, a write that returned before another started has the older version.
	options := check.Options{RealTime: slices.Contains(o.Plan.Instance.Promises, "linearizable")}
	for i, c := range o.Plan.HistoryChecks() {
		if i == 0 {
			options.Replicas, options.Places = kv.Replicas(v, o.Plan.Scenario.NodeCount())
		}
		r := check.Report{Verdict: check.Undecided, Detail: "no node reported an operation"}
		if len(o.History) > 0 || o.Plan.open == nil {
			r = o.checkWith(c, options, v)
		}
		o.Verdicts = append(o.Verdicts, result.Verdict{Name: c.Name, Verdict: HistoryVerdict(r.Verdict), Detail: o.Plan.namedClients(r.Detail) + render.Servers(r.Witness, o.Account.Servers)})
		if r.Witness != nil {
			o.counterexamples = append(o.counterexamples, counterexample{c.Name, r.Witness})
		}
	}
}

// HistoryVerdict converts the result of a history check to the verdict of a run.
func HistoryVerdict(v check.Verdict) sim.Verdict {
	switch v {
	case check.Holds:
		return sim.Pass
	case check.Violated:
		return sim.Violation
	}
	return sim.Undecided
}

// historyFiles returns the files with the history and its counterexamples.
func (o *Outcome) historyFiles() ([]result.File, error) {
	if o.History == nil {
		return nil, nil
	}
	var b bytes.Buffer
	if err := check.WriteJSONL(&b, o.History); err != nil {
		return nil, err
	}
	files := []result.File{{Name: "history.jsonl", Data: b.Bytes()}}
	for _, w := range o.counterexamples {
		list, err := WitnessFiles("witness-"+w.check, render.WithHosts(w.Witness, o.Plan.Scenario.Hosts(), o.Plan.namedClients))
		if err != nil {
			return nil, err
		}
		files = append(files, list...)
	}
	return files, nil
}

// WitnessFiles renders a counterexample as name.txt and name.svg.
func WitnessFiles(name string, w *check.Witness) ([]result.File, error) {
	var text, svg bytes.Buffer
	if err := errors.Join(w.WriteText(&text), w.WriteSVG(&svg)); err != nil {
		return nil, err
	}
	return []result.File{{Name: name + ".txt", Data: text.Bytes()}, {Name: name + ".svg", Data: svg.Bytes()}}, nil
}
