package tolerance

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/search/stores"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

const (
	// operationsEach limits a history that is checked anew at each response. See kv.WithClients.
	operationsEach = 60

	linearizable = "linearizable"
	convergence  = "convergence"
)

// defaultClients returns the value of a scenario's key clients.
func defaultClients(p declare.Protocol) string {
	tokens := !slices.Contains(p.Refuses, "tokens")
	return fmt.Sprintf("{count: 3, timeout: 150ms, tokens: %t, sticky: true, retry: {policy: fixed, base: 50ms, attempts: 3}}", tokens)
}

// addClients adds the scenario's clients with a standard workload, the checks of their history, and a check of progress.
func (s *Subject) addClients(plan *scenario.Plan) {
	written := plan.Scenario.Clients
	models := prose.Strings(plan.HistoryChecks(), func(c check.Check) string { return c.Name })
	converges := slices.Contains(models, convergence)
	models = slices.DeleteFunc(models, func(name string) bool { return name == convergence })
	load := workload{Plain: kv.Plain{Keys: 2, Think: time.Duration(written.Timeout) / 2, Gets: 1}, write: kv.Put}
	if slices.Contains(models, linearizable) { // it implies the others
		models = []string{linearizable}
	} else if len(models) > 0 {
		load.Ops = operationsEach
	}
	if slices.Contains(models, "effects-once") || slices.Contains(plan.Scenario.Declaration().Refuses, "put") {
		load.write = kv.Append
	}
	clients := kv.Clients{Count: written.Count, Config: kv.ClientConfig{
		Workload: load,
		Timeout:  time.Duration(written.Timeout),
		Deadline: time.Duration(written.Deadline),
		Hedge:    time.Duration(written.Hedge),
		Retry:    written.Retry.Retrier(),
		Tokens:   written.Tokens,
		Sticky:   written.Sticky,
		Repeat:   written.Repeat,
	}}
	clients.Model = cmp.Or(strings.Join(models, ","), "none")
	clients.Progress = plan.Scenario.Enables(scenario.CheckProgress)
	s.Config = kv.WithClients(s.Config, clients)
	if !slices.Contains(models, linearizable) { // a weaker model need not notice a value that a liar has made up
		s.Config = stores.WithWrittenReads(s.Config)
	}
	if converges {
		s.Config = stores.WithConvergence(s.Config, &plan.Instance)
	}
	s.Setup += fmt.Sprintf(" Two keys are read and written by %s, ", prose.Count(written.Count, "client"))
	if len(models) == 0 {
		s.Setup += "whose reads must return written values."
	} else {
		s.Setup += fmt.Sprintf("whose history is checked: %s.", prose.And(models))
	}
}

// workload is a closed loop that never makes more than two reads or two writes in a row.
type workload struct {
	kv.Plain
	write kv.Kind
}

// isWrite mixes reads and writes evenly, and without a period.
func isWrite(n uint64) bool { return bits.OnesCount64(n)%2 == 0 }

// Next implements kv.Workload.
func (w workload) Next(n uint64, r *sim.Rand) (kv.Ask, bool) {
	ask, ok := w.Plain.Next(n, r)
	if isWrite(n) {
		ask.Kind = w.write
	}
	return ask, ok
}
