package tolerates

import (
	"cmp"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunted"
	"lightcone/internal/prose"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

const (
	// operationsEach limits a history that is checked anew at each response. See kv.WithClients.
	operationsEach = 60

	linearizable = "linearizable"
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
	if i := slices.Index(models, "convergence"); i >= 0 {
		models = slices.Delete(models, i, i+1)
		s.Setup += " Convergence is not checked."
	}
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
	s.Config = withClients(s.Config, clients, models)
	if plan.Scenario.Enables(scenario.CheckProgress) {
		s.Config.Properties = append(s.Config.Properties, progress(load, s.Config.Nodes))
	}
	s.Setup += fmt.Sprintf(" Two keys are read and written by %s, ", prose.Count(written.Count, "client"))
	if len(models) == 0 {
		s.Setup += "whose history is not checked."
	} else {
		s.Setup += fmt.Sprintf("whose history is checked: %s.", prose.And(models))
	}
}

// withClients is like kv.WithClients, for any number of consistency models.
func withClients(servers sim.Config, clients kv.Clients, models []string) sim.Config {
	historyCheck := len(servers.Properties) // the index at which kv.WithClients adds it
	cfg := kv.WithClients(servers, clients)
	cfg.Properties = slices.Delete(cfg.Properties, historyCheck, historyCheck+1)
	for _, model := range models {
		clients.Model = model
		cfg.Properties = append(cfg.Properties, kv.WithClients(servers, clients).Properties[historyCheck])
	}
	return cfg
}

// workload is a closed loop in which an operation's number gives its kind, so a client's counters show what has succeeded.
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

// progress returns the liveness property that each client completes a read and a write that it begins after the faults.
func progress(load workload, nodes int) sim.Property {
	return sim.Property{Name: scenario.CheckProgress, Mode: sim.Eventually, Fresh: func() func(sim.View) error {
		clients := make([]clientProgress, nodes)
		return func(v sim.View) (err error) {
			hasSettled := hunted.Of(v).Phase == hunted.Settling
			for id := range clients {
				if c, ok := v.Process(sim.NodeID(id)).(*kv.Client); ok {
					clients[id].update(&c.Counts, hasSettled)
					err = cmp.Or(err, clients[id].check(load))
				}
			}
			return err
		}
	}}
}

type clientProgress struct {
	early       int // the operations that began before the faults ended
	succeeded   int
	read, wrote bool // in a later operation
}

func (p *clientProgress) update(c *kv.Counts, hasSettled bool) {
	if !hasSettled {
		p.early = c.Asked
	}
	latest := c.OK + c.Failed + c.Unknown - 1
	if c.OK > p.succeeded && latest >= p.early {
		p.wrote = p.wrote || isWrite(uint64(latest))
		p.read = p.read || !isWrite(uint64(latest))
	}
	p.succeeded = c.OK
}

var (
	errNoWrite = errors.New("a client has completed no write since the faults ended")
	errNoRead  = errors.New("a client has completed no read since the faults ended")
)

func (p *clientProgress) check(load workload) error {
	switch {
	case load.Ops > 0 && p.early > load.Ops/4: // its remaining operations might all fail while the servers recover
		return nil
	case !p.wrote:
		return errNoWrite
	case !p.read:
		return errNoRead
	}
	return nil
}
