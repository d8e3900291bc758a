// Package raftcost is a study of the cost of committing an entry in Raft, depending on the number of servers and their
// locations.
package raftcost

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/protocols/consensus"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// New returns the study. It compares message counts and latencies with closed forms.
//
// An entry takes one message to each of the n-1 followers and one reply from each (figure 3.1 of Ongaro's
// dissertation), so 2(n-1) messages without batching. Between entries, the leader sends a heartbeat whenever it has
// sent nothing for a time h. If entries arrive as a Poisson process with rate a, the number of heartbeats between two
// entries is floor(T/h) for an exponential T, and its mean is 1/(e^(ah)-1). The total is 2(n-1)/(1-e^(-ah)) messages
// per entry.
//
// An entry is committed once a majority that includes the leader has it, which takes a round trip to the floor(n/2)-th
// nearest follower. A client also waits for its own round trip to the leader.
//
// Not modeled: batching (max-batch is 1), disks, bandwidth, queues and jitter.
func New(d studies.Declared) scenario.Study {
	return studies.Sweep{
		Declared: d,
		Trial:    watch, Form: expect,
	}
}

// The metrics of the study.
const (
	costMessages = "messages per entry, with heartbeats"
	costBytes    = "bytes per entry, with heartbeats"
	commitName   = "commit latency"
	costLeader   = sim.NodeID(0)
)

// watch measures the messages and the latency per entry in one run.
func watch(p *scenario.Plan) (*scenario.Analysis, error) {
	form, err := costOf(p.Scenario)
	if err != nil {
		return nil, err
	}
	c := raft.NewCost(costLeader, sim.Time(p.Scenario.WarmUp))
	return &scenario.Analysis{
		Observers: []sim.Observer{c},
		Finish:    func(sim.View, *scenario.Outcome) (*scenario.Report, error) { return form.report(c), nil },
	}, nil
}

// expect returns the closed-form values for one point. The formula for messages without heartbeats is in the scenario
// file.
func expect(_ *sweep.Sweep, _ sweepspec.Point, at *scenario.Scenario) ([]sweepspec.Expectation, error) {
	form, err := costOf(at)
	if err != nil {
		return nil, err
	}
	return []sweepspec.Expectation{
		{Measure: costMessages, Expected: form.messages, Source: "2(n-1)/(1-e^(-ah))"},
		{Measure: commitName, Expected: form.commit, Source: "the leader's round trip to its majority"},
		{Measure: meter.MedianName, Expected: form.client, Source: "commit latency plus the client's round trip to the leader"},
	}, nil
}

// costForm holds the expected values for a run.
type costForm struct {
	messages       float64 // per entry, including heartbeats
	commit, client float64 // ms; client is the first client's latency
}

// costOf returns the closed-form values for a scenario, or an error that names what they do not cover.
func costOf(s *scenario.Scenario) (costForm, error) {
	params, ok := s.Params.(*raft.Params)
	if !ok || s.Clients == nil {
		return costForm{}, fmt.Errorf("protocol is %q, want raft, with clients", s.Protocol)
	}
	n, w := &s.Network, &s.Clients.Workload
	errs := scenario.Refuse(s, "the closed forms use only the latency matrix",
		"network.timing", "network.jitter", "network.loss", "network.bursts", "network.duplicate", "network.reorder",
		"network.corrupt", "network.bandwidth", "disk.latency", "clocks.drift", "clocks.walk", "clients.hedge", "clients.tokens",
		"params.bug")
	errs = append(errs, scenario.Refuse(s, "the closed forms assume majorities", "params.election-quorum", "params.commit-quorum")...)
	errs = append(errs, scenario.Refuse(s, "the closed forms treat all servers alike", "params.learners", "leader", "witnesses")...)
	switch {
	case n.Matrix == "":
		errs = append(errs, errors.New("network.matrix is not set, want one: the latencies are computed from it"))
	case params.MaxBatch != 1:
		errs = append(errs, fmt.Errorf("params.max-batch is %d, want 1: the closed forms assume no batching", params.MaxBatch))
	case s.Clients.Count != 1 || w.Loop != "open" || w.Rate == nil || (w.Arrivals != "" && w.Arrivals != "poisson") || w.Mix == nil || w.Mix.Get > 0:
		errs = append(errs, errors.New("the closed forms need exactly one open-loop client that writes with Poisson arrivals"))
	case !s.Clients.Sticky:
		errs = append(errs, errors.New("clients.sticky is false, want true: a client that tries another server first waits longer"))
	case s.NodeCount() < 2:
		errs = append(errs, errors.New("nodes is 1, want 2 or more"))
	}
	if err := errors.Join(errs...); err != nil {
		return costForm{}, err
	}
	trip, err := studies.RoundTrips(s)
	if err != nil {
		return costForm{}, err
	}
	majority := consensus.MajorityTrip(s.NodeCount(), int(costLeader), trip)
	form := costForm{commit: meter.Milliseconds(majority)}
	form.client = meter.Milliseconds(majority + trip(s.NodeCount(), int(costLeader)))
	form.messages = float64(2*(s.NodeCount()-1)) / -math.Expm1(-float64(*w.Rate)*params.Heartbeat.Seconds())
	return form, nil
}

// report compares the measured cost with the closed forms.
func (form costForm) report(c *raft.Cost) *scenario.Report {
	entries, messages, bytes := c.Sum()
	m := result.PlainMeasure(costMessages, "messages", result.Ratio(messages, entries), entries)
	m.Expected = form.messages
	commit := exactMean(commitName, c.Commits)
	commit.Expected = form.commit
	longest := time.Duration(0)
	if len(c.Commits) > 0 {
		longest = slices.Max(c.Commits)
	}
	return &scenario.Report{
		Measures: []result.Measure{m, result.PlainMeasure(costBytes, "bytes", result.Ratio(bytes, entries), entries), commit},
		Verdicts: []result.Verdict{result.VerdictBy("node 0 leads alone", c.Others == 0 && entries > 0, "%d entries from this leader, %d messages from other leaders", entries, c.Others)},
		Picture:  trace.Options{From: max(0, c.Begun-sim.Time(10*time.Millisecond)), To: c.Begun.Add(longest + 10*time.Millisecond)},
	}
}

// exactMean returns the mean of times that should all be equal, with their minimum and maximum as the interval.
func exactMean(name string, times []time.Duration) result.Measure {
	m := result.PlainMeasure(name, "ms", math.NaN(), len(times))
	if len(times) == 0 {
		return m
	}
	sum := time.Duration(0)
	for _, t := range times {
		sum += t
	}
	m.Value = meter.Milliseconds(sum) / float64(len(times))
	m.Low, m.High = meter.Milliseconds(slices.Min(times)), meter.Milliseconds(slices.Max(times))
	return m
}
