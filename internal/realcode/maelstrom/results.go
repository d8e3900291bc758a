package maelstrom

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/realcode/maelstrom/internal/cluster"
	"lightcone/internal/stats"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
	"lightcone/sim/measure"
	"lightcone/sim/trace"
)

// results turns a finished test into verdicts, metrics and files.
type results struct {
	*cluster.Cluster
	availability *document.Probability // the required share; may be nil
	unrepeatable string
	how          scenario.Execution
}

// Begin implements scenario.Books. A test has no warm-up.
func (*results) Begin() {}

// Close implements scenario.Books.
func (r *results) Close(o *scenario.Outcome) error {
	if err := r.Cluster.Close(); err != nil {
		return fmt.Errorf("maelstrom: %w", err)
	}
	o.Result.Properties = slices.DeleteFunc(o.Result.Properties, func(p sim.PropertyResult) bool { return p.Name == cluster.Finished })
	a := &o.Account
	a.Books, a.SelfChecks, a.Operations = r, []string{scenario.CheckRecord}, [][]uint64{r.Started, nil}
	for _, op := range r.History {
		if !op.Final {
			a.Asked++
		}
		if op.Outcome != check.Unknown {
			a.Answered++
		}
	}
	a.Unrepeatable = r.unrepeatable
	if f := r.Failure; f != nil {
		if f.Fatal && r.how.Quick { // every further run of a hunt could take as long
			return fmt.Errorf("maelstrom: %v %s%s", f.Node, f.Symptom, advice(r.Cluster))
		}
		for i := range o.Result.Properties {
			o.Result.Properties[i].Detail += advice(r.Cluster)
		}
		a.Causes = map[string]string{cluster.Protocol: causeOf(r.Cluster)}
		a.Slow = f.Fatal
		a.Aborted = f.DependsOnMachine()
	} else if o.Result.Err == nil {
		r.check(o)
	} else if clues(r.Cluster) != "" {
		o.Verdicts = append(o.Verdicts, result.Verdict{Name: r.Workload.Name, Verdict: sim.Undecided, Detail: "the run ended early"})
	}
	if i := slices.IndexFunc(o.Verdicts, func(v result.Verdict) bool { return scenario.Failed(v.Verdict) }); i >= 0 {
		o.Verdicts[i].Detail += clues(r.Cluster)
	}
	if r.how.Quick {
		return nil
	}
	o.Measures = append(o.Measures, r.metrics()...)
	if r.how.Lean {
		return nil
	}
	a.Findings = append(a.Findings, r.Notes...)
	var history bytes.Buffer
	err := jepsen.WriteEDN(&history, r.History)
	o.Files = append(o.Files, result.File{Name: "history.edn", Data: history.Bytes()})
	for id, log := range r.Stderr {
		if len(log) > 0 {
			o.Files = append(o.Files, result.File{Name: fmt.Sprintf("%v.log", sim.NodeID(id)), Data: log})
		}
	}
	return err
}

// check adds the verdicts that the scenario selects.
func (r *results) check(o *scenario.Outcome) {
	own := r.Workload.Check(r.History, &r.Config)
	own.Name = r.Workload.Name
	reports := []jepsen.Report{own, success(r.History, own.Verdict == check.Holds)}
	if least := r.availability; least != nil {
		reports = append(reports, availability(r.History, float64(*least)))
	}
	for _, report := range reports {
		if !o.Plan.Scenario.Enables(report.Name) {
			continue
		}
		verdict, detail := scenario.HistoryVerdict(report.Verdict), report.Detail
		if report.Explanation != "" {
			detail += "\n" + strings.TrimSpace(report.Explanation)
			o.Files = append(o.Files, result.File{Name: "witness-" + report.Name + ".txt", Data: []byte(report.Explanation)})
		}
		if report.SVG != nil {
			o.Files = append(o.Files, result.File{Name: "witness-" + report.Name + ".svg", Data: report.SVG})
		}
		o.Verdicts = append(o.Verdicts, result.Verdict{Name: report.Name, Verdict: verdict, Detail: detail})
		for _, part := range report.Parts {
			o.Verdicts = append(o.Verdicts, result.Verdict{Name: part.Name, Verdict: scenario.HistoryVerdict(part.Verdict), Detail: part.Detail})
		}
		if verdict == sim.Violation && o.Account.Fell == nil {
			o.Verdicts[len(o.Verdicts)-1].Detail += explainStale(r.Cluster, &report)
			o.Account.Fell = focus(r.Cluster, &report, o.Result.Now)
			o.Picture.Mapping = trace.Compressed // the final operations follow a long pause
		}
	}
}

// success checks that each kind of operation succeeds at least once. Otherwise a node that responds to nothing would pass.
// isConsistent says that the workload's own check holds, which confirms the errors that tell the state of a key.
func success(h jepsen.History, isConsistent bool) jepsen.Report {
	const advice = "; raise the time limit or the rate"
	if len(h) == 0 {
		return jepsen.Report{Name: checkSuccess, Verdict: check.Undecided, Detail: "no operation was started" + advice}
	}
	served := map[string]bool{}
	observed := map[string]bool{}
	last := map[string]*jepsen.Op{}
	for i, op := range h {
		if op.F == "assign" && op.Final { // it sends no request
			continue
		}
		served[op.F] = served[op.F] || op.Outcome == check.OK
		observed[op.F] = observed[op.F] || cluster.Observes(op)
		last[op.F] = &h[i]
	}
	r := jepsen.Report{Name: checkSuccess, Verdict: check.Holds, Detail: "each kind of operation succeeded at least once"}
	for _, f := range slices.Sorted(maps.Keys(served)) {
		if served[f] {
			continue
		}
		op := last[f]
		r.Detail = fmt.Sprintf("no %s succeeded; the last one, %v, ended with %s", f, op, op.Error)
		if !observed[f] || !isConsistent {
			r.Verdict = check.Violated
			r.At = op.Invoke
			return r
		}
		r.Verdict = check.Undecided // in a short test, every cas may rightly fail
		r.Detail += advice
	}
	return r
}

func availability(h jepsen.History, least float64) jepsen.Report {
	failed := slices.DeleteFunc(slices.Clone(h), func(op jepsen.Op) bool { return op.Outcome == check.OK })
	r := jepsen.Report{Name: checkAvailability, Verdict: check.Holds, Detail: fmt.Sprintf("%d of %d operations succeeded", len(h)-len(failed), len(h))}
	if len(h) > 0 && float64(len(h)-len(failed))/float64(len(h)) < least {
		r.Verdict, r.At = check.Violated, failed[0].Invoke
		r.Detail += fmt.Sprintf(", want %.4g %%; %v ended with %s", 100*least, &failed[0], failed[0].Error)
	}
	return r
}

// metrics returns the test's metrics, with Maelstrom's definitions.
func (r *results) metrics() []result.Measure {
	var latencies []time.Duration
	for _, op := range r.History {
		if op.Outcome == check.OK {
			latencies = append(latencies, time.Duration(op.Return-op.Invoke))
		}
	}
	slices.SortFunc(latencies, cmp.Compare)
	ops := float64(len(r.History))
	perOperation := func(name string, messages int) result.Measure {
		if r.WasSlowed {
			return declare.Ratio(name, "messages", math.NaN(), ops)
		}
		return declare.Ratio(name, "messages", float64(messages), ops)
	}
	list := []result.Measure{
		declare.Count("operations", "operations", len(r.History)),
		declare.Share("availability", "of operations", float64(len(latencies)), ops),
		perOperation("server messages per operation", r.ServerMessages),
	}
	if r.Workload.Set {
		stable := jepsen.StableLatencies(r.History)
		list = append(list, quantile("stable latency, median", stable, 0.5), quantile("stable latency, maximum", stable, 1))
		list = append(list, quantile("stable latency, 95th percentile", stable, 0.95), quantile("stable latency, 99th percentile", stable, 0.99))
	}
	return append(list, perOperation("all messages per operation", r.Messages),
		quantile("response time, median", latencies, 0.5), quantile("response time, maximum", latencies, 1))
}

// quantile returns a quantile of sorted durations by Jepsen's rule, which does not interpolate. A sweep pools the
// samples of any quantile but the maximum.
func quantile(name string, sorted []time.Duration, p float64) result.Measure {
	m := declare.Ratio(name, "ms", 0, 0) // has no value
	if n := len(sorted); n > 0 {
		m = declare.Plain(name, "ms", float64(stats.UpperQuantile(sorted, p))/float64(time.Millisecond), n)
	}
	if len(sorted) > 0 && p < 1 {
		var samples measure.Samples
		for _, d := range sorted {
			samples.Add(d)
		}
		m.Quantile, m.Samples = p, samples.Pack()
	}
	return m
}
