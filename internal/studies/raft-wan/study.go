// Package raftwan is a study of what Raft's clients in five regions experience during partitions and crashes.
package raftwan

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/stats"
	"lightcone/internal/studies"
	"lightcone/protocols/consensus"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
	"lightcone/sim/trace"
)

// New returns the study. It checks every operation against a lower bound: one round trip from the client to the leader,
// plus one round trip from the leader to the nearest majority.
func New(d studies.Declared) scenario.Study {
	return answering{studies.Sweep{
		Declared: d,
		Trial:    watch(func(*studies.Report, []measure.Reign) {}), Alone: watch(draw),
	}}
}

// watch returns an analysis that measures a run and then calls more.
func watch(more func(*studies.Report, []measure.Reign)) func(p *scenario.Plan) (*scenario.Analysis, error) {
	return func(p *scenario.Plan) (*scenario.Analysis, error) {
		if p.Scenario.Clients == nil || p.Scenario.Network.Matrix == "" {
			return nil, errors.New("clients or network.matrix is missing, want both: the study compares latencies with the matrix")
		}
		bound, err := fastestAnswers(p.Scenario)
		if err != nil {
			return nil, err
		}
		w := measure.NewReignWatch("leader")
		return &scenario.Analysis{Observers: []sim.Observer{w}, Finish: func(v sim.View, o *scenario.Outcome) (*scenario.Report, error) {
			reigns := w.Settle(v.Now())
			fastest, sooner := closest(o.History, bound)
			r := &studies.Report{Plan: p, Own: o}
			r.Measure(leaderMetrics(reigns, sim.Time(p.Scenario.WarmUp), v.Now())...)
			r.Measure(studies.WholeRun(p, fastest)...)
			r.Check("no answer before a majority can have heard", sooner == 0,
				"%d of %d operations completed faster than a round trip to a leader plus a round trip from there to a majority", sooner, fastest.N)
			more(r, reigns)
			return r.Done()
		}}, nil
	}
}

// leaderMetrics measures the part of the reigns that follows the warm-up.
func leaderMetrics(reigns []measure.Reign, warmUp, end sim.Time) []result.Measure {
	elected := 0
	var measured []measure.Reign // timed from the end of the warm-up
	for _, r := range reigns {
		if r.From >= warmUp {
			elected++
		}
		if r.To > warmUp {
			measured = append(measured, measure.Reign{Node: r.Node, From: max(0, r.From-warmUp), To: r.To - warmUp})
		}
	}
	length := max(0, end-warmUp)
	none, several := measure.Overlap(measured, length)
	return []result.Measure{
		result.PlainMeasure("leaders elected", "elections", float64(elected), 1),
		result.PlainMeasure("time without a leader", "of the time", float64(none)/float64(length), 1),
		result.PlainMeasure("time with a deposed leader beside the new one", "of the time", float64(several)/float64(length), 1),
	}
}

// draw adds the diagram, the timeline and its table to the report.
func draw(r *studies.Report, reigns []measure.Reign) {
	p, o := r.Plan, r.Own
	r.Picture = electionUnderPartition(p, reigns)
	timelineTable(r, reigns)
	sides, side := continents(p)
	diagram := &runreport.Timeline{
		Title: "Raft operations in five regions", Caption: fmt.Sprintf("seed %d; each point is an operation, plotted at the time of its call", p.Seed),
		End: o.Result.Now, History: o.History, Groups: sides, Group: side, Servers: p.Lanes[:p.Scenario.NodeCount()], Role: "leader", Reigns: reigns, Faults: p.Happened(),
	}
	r.Add(fallback.Or("timeline", func() ([]result.File, error) { return diagram.Files("timeline") }), nil)
}

// fastestAnswers returns the lowest possible latency for each client.
func fastestAnswers(s *scenario.Scenario) ([]time.Duration, error) {
	trip, err := studies.RoundTrips(s)
	errs := scenario.Refuse(s, "the lower bounds count every server as a voter", "params.learners")
	errs = append(errs, scenario.Refuse(s, "the lower bounds assume majorities", "params.election-quorum", "params.commit-quorum")...)
	if err := errors.Join(append(errs, err)...); err != nil {
		return nil, err
	}
	servers := s.NodeCount()
	bounds := make([]time.Duration, s.Clients.Count)
	for c := range bounds {
		bounds[c] = sim.Never.Sub(0)
		for leader := range servers {
			bounds[c] = min(bounds[c], trip(servers+c, leader)+consensus.MajorityTrip(servers, leader, trip))
		}
	}
	return bounds, nil
}

// closest returns how close the operations come to their lower bound, and how many are below it.
func closest(h check.History, bounds []time.Duration) (m result.Measure, sooner int) {
	m = result.PlainMeasure("fastest operation, beside its bound", "ms", 0, 0)
	servers := -1
	for i := range h {
		if servers < 0 || h[i].Client < servers {
			servers = h[i].Client
		}
	}
	least := time.Duration(1<<63 - 1)
	for i := range h {
		o := &h[i]
		if o.Outcome != check.OK {
			continue
		}
		m.N++
		bound := bounds[(o.Client-servers)%len(bounds)]
		over := o.Return.Sub(o.Invoke) - bound
		if over < 0 {
			sooner++
		}
		if over < least {
			least = over
			m.Value, m.Expected = meter.Milliseconds(o.Return.Sub(o.Invoke)), meter.Milliseconds(bound)
		}
	}
	return m, sooner
}

// electionUnderPartition selects the part of the run around the first election during a partition, or around the last
// election if there was none.
func electionUnderPartition(p *scenario.Plan, reigns []measure.Reign) trace.Options {
	if len(reigns) == 0 {
		return trace.Options{To: sim.Time(2 * time.Second)}
	}
	l := &runreport.Timeline{End: p.Config.Until, Faults: p.Happened()}
	at := reigns[len(reigns)-1].From
	for _, r := range reigns {
		t := runreport.Seconds(r.From)
		if slices.ContainsFunc(l.Bands(), func(b figure.Band) bool { return b.From < t && t < b.To }) {
			at = r.From
			break
		}
	}
	const before, after = sim.Time(450 * time.Millisecond), sim.Time(120 * time.Millisecond)
	return trace.Options{From: max(0, at-before), To: at + after}
}

// continents groups the clients by the first part of their region's name.
func continents(p *scenario.Plan) (names []string, of func(*check.Operation) int) {
	places := p.Scenario.Places()
	var short []string
	for _, place := range places[p.Scenario.NodeCount():] {
		first, _, _ := strings.Cut(place, "-")
		if !slices.Contains(short, first) {
			short = append(short, first)
		}
	}
	for _, s := range short {
		names = append(names, "clients in "+s)
	}
	return names, func(o *check.Operation) int {
		first, _, _ := strings.Cut(places[o.Client%len(places)], "-")
		return slices.Index(short, first)
	}
}

// timelineTable writes timeline.csv, with one row per second.
func timelineTable(r *studies.Report, reigns []measure.Reign) {
	t, h := r.Table("timeline.csv", "second", "asked", "ok", "median_ms", "leaders"), r.Own.History
	i := 0
	for at := sim.Time(0); at < r.Own.Result.Now; at += sim.Time(time.Second) {
		next := at + sim.Time(time.Second)
		asked := 0
		var latencies []time.Duration
		for ; i < len(h) && h[i].Invoke < next; i++ {
			asked++
			if h[i].Outcome == check.OK {
				latencies = append(latencies, h[i].Return.Sub(h[i].Invoke))
			}
		}
		slices.Sort(latencies)
		var leaders []string
		for _, reign := range reigns {
			if reign.From < next && reign.To > at {
				leaders = append(leaders, scenario.LaneOf(r.Plan, int(reign.Node)))
			}
		}
		t.Row(int(at/sim.Time(time.Second)), asked, len(latencies), median(latencies), strings.Join(leaders, " + "))
	}
}

// median returns the median of sorted times in milliseconds, or NaN if there are none.
func median(sorted []time.Duration) float64 {
	if len(sorted) == 0 {
		return math.NaN()
	}
	return meter.Milliseconds(stats.UpperQuantile(sorted, 0.5))
}
