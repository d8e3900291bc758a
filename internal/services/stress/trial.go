package stress

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/services"
	"lightcone/internal/services/findings"
	model "lightcone/internal/services/model"
	"lightcone/internal/sweep/batch"
	"lightcone/sim"
)

// counts classifies the operations that started during a fault. Each bad operation is in the first class that applies.
type counts struct{ All, Failed, Unfinished, Degraded, Slow float64 }

func (c counts) bad() float64 { return c.Failed + c.Unfinished + c.Degraded + c.Slow }

func (c *counts) add(d counts) {
	*c = counts{c.All + d.All, c.Failed + d.Failed, c.Unfinished + d.Unfinished, c.Degraded + d.Degraded, c.Slow + d.Slow}
}

// trial is the record of one run.
type trial struct {
	Digest   string
	Events   uint64
	Entries  []counts
	Growth   []float64 // by service: how many more requests and messages wait at the end of the fault than before it
	Lost     float64   // messages that were dropped or became dead letters, and failed calls that nobody waited for
	Stale    float64   // stale reads
	Recovers *bool     // nil if unknown
	Recovery float64   // seconds from the end of the fault
	Stuck    string    // why the system does not recover, if that is known
	Stopped  bool      // the run reached its event limit
	Violated string    // the first check that failed
}

func (r *trial) total() (c counts) {
	for _, e := range r.Entries {
		c.add(e)
	}
	return c
}

// Task returns the runs of the test: one point for each case and then for each probe, and one replication for each seed.
func (t *Test) Task() batch.Task {
	cases := slices.Clone(t.Cases)
	for _, p := range t.tried {
		cases = append(cases, p.Case)
	}
	scenarios := make([]func() (*scenario.Scenario, error), len(cases))
	for i := range cases {
		scenarios[i] = sync.OnceValues(func() (*scenario.Scenario, error) { return t.Baseline.With(t.limited(&cases[i])...) })
	}
	key := sha256.Sum256(fmt.Append(nil, scenario.Version, t.Baseline.Source(), t.Baseline.Files(), cases, t.Objectives, t.FirstSeed, t.Seeds))
	return batch.Task{
		Key: fmt.Sprintf("%x", key), Points: len(cases),
		Need: func(point int, _ [][]byte) int {
			if point >= len(t.Cases) {
				return min(probeSeeds, t.Seeds)
			}
			return t.Seeds
		},
		Run: func(j batch.Job) ([]byte, error) {
			s, err := scenarios[j.Point]()
			if err != nil {
				return nil, err
			}
			r, err := t.run(s, &cases[j.Point], t.FirstSeed+uint64(j.Replication))
			if err != nil {
				return nil, err
			}
			return json.Marshal(r)
		},
	}
}

// limited returns the overrides of a case with an event limit of ten times the work without retries, which bounds the
// cost of a retry storm.
func (t *Test) limited(c *Case) []string {
	length := time.Duration(t.Baseline.Duration).Seconds()
	if c.Kind == Load {
		length += c.Factor * c.to.Seconds()
	}
	return append(slices.Clone(c.Sets), fmt.Sprintf("limits.events=%.0f", min(max(10*t.pilot.events*length, 1e6), 1e15)))
}

func (t *Test) run(s *scenario.Scenario, c *Case, seed uint64) (*trial, error) {
	r, x := &trial{Entries: make([]counts, len(t.Objectives))}, scenario.Execution{Watch: t.Watch}
	// The last operations before the end of the fault are left out, since they may reach the service after its repair.
	from, to := sim.Time(c.from), sim.Time(c.to-min(2*t.pilot.tail(), (c.to-c.from)/10))
	services.ReportOperations(&x, func(op model.Operation) { t.count(&r.Entries[op.Entry], op, from, to) })
	o, err := execute(s, seed, x)
	if err != nil {
		return nil, err
	}
	record := services.RecordOf(o)
	r.Digest, r.Events, r.Stopped = scenario.Hex(o.Result.Digest), o.Result.Events, o.Result.Verdict == sim.LimitReached
	r.damage(record, c)
	if recovered := metric(o, findings.RecoveredName); !math.IsNaN(recovered) && !r.Stopped {
		if r.Recovers = new(recovered == 1); *r.Recovers {
			r.Recovery = metric(o, findings.RecoveryName)
		} else {
			r.Stuck = findings.Analyze(record).Stuck()
		}
	}
	for _, v := range slices.Backward(o.Verdicts) {
		if v.Verdict == sim.Violation {
			r.Violated = v.Name
		}
	}
	return r, nil
}

// count classifies an operation if it started between from and to.
func (t *Test) count(c *counts, op model.Operation, from, to sim.Time) {
	due := op.From.Add(t.Objectives[op.Entry])
	if t.closed {
		// A client that waits sends nothing, which would hide a stall (coordinated omission). So the operations that it
		// would have sent after the objective passed share the failure of the operation that it waits for, or else count as slow.
		blocked := max(min(op.To, to).Sub(max(due, from)), 0)
		unsent := blocked.Seconds() * t.pilot.rate / float64(t.Baseline.Clients.Count)
		switch {
		case op.Pending:
			c.add(counts{All: unsent, Unfinished: unsent})
		case !op.Outcome.Good():
			c.add(counts{All: unsent, Failed: unsent})
		default:
			c.add(counts{All: unsent, Slow: unsent})
		}
	}
	if op.From < from || op.From >= to || op.Pending && op.To < due { // the last happens only if the run was stopped
		return
	}
	c.All++
	switch {
	case op.Pending:
		c.Unfinished++
	case !op.Outcome.Good():
		c.Failed++
	case op.Outcome == model.Degraded:
		c.Degraded++
	case op.To > due:
		c.Slow++
	}
}

// damage records the harm that users may not see.
func (r *trial) damage(record *model.Record, c *Case) {
	before, after := waiting(record, c.from), waiting(record, c.to)
	total := model.Sum(record.Periods[min(record.First, len(record.Periods)-1):])
	for i, s := range total.Services {
		r.Growth = append(r.Growth, math.Round(after[i]-before[i]))
		r.Lost += float64(s.Dead + s.Dropped)
	}
	for i, e := range record.Edges {
		// A failed delivery is no loss in itself: its message is delivered again, or was counted above.
		delivery := e.From != model.TheUsers && record.System.Services[e.From].Messages != nil
		if ended := &total.Edges[i].Ended; e.Call.NoWait && !delivery {
			r.Lost += float64(ended.All() - ended.Good())
		}
	}
	r.Stale = float64(total.Users.Stale)
}

// waiting returns, by service, the mean number of waiting requests and messages in the last period that ended by the
// given time. Messages that a consumer is working on do not count.
func waiting(record *model.Record, at time.Duration) []float64 {
	n := make([]float64, len(record.System.Services))
	for _, p := range slices.Backward(record.Periods) {
		if p.To > sim.Time(at) || p.To-p.From <= 1 {
			continue
		}
		for _, e := range record.Edges { // n first holds the workers of each service's busiest callee
			if e.From != model.TheUsers {
				n[e.From] = max(n[e.From], p.Services[e.To].Busy)
			}
		}
		for i, s := range p.Services {
			n[i] = (s.Queued + max(s.Backlog-n[i], 0)) / float64(p.To-p.From)
		}
		break
	}
	return n
}
