package deployment

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"time"

	"lightcone/experiments/batch"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/protocols/declare"
	"lightcone/protocols/meter"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// trial is the record of one run.
type trial struct {
	Digest  string
	Watched time.Duration // the time after the fault
	Clients []served      // by site, in the order of point.clientSites

	Outage    float64 // seconds without service after the fault
	IsDown    bool    // the service was down at the end
	Unsettled bool    // it was down for a part of the measured period
	Cause     string  // why the service is down, if that is known
	Evidence  string
	Leader    string // the site of the leader at the end

	LostWrites   float64
	StaleReads   float64 // as a share of the reads
	Violated     string  // the first check that failed
	Stopped      bool    // the run reached a limit
	Warnings     []string
	Explanation  string // of the violation, such as an assumption that the run has left
	InferredLoss string // the note on lost writes of a store that does not count them
	HiddenRisk   string // the warning that the run did not do the damage which the parameters allow
}

// served is what the clients of one site got in the measured period.
type served struct{ Gets, Puts operations }

// operations describes the reads or the writes of some clients.
type operations struct {
	Started, Succeeded int
	Latencies          []time.Duration // of the first successes
}

// mostLatencies limits the size of a record. The seeds together have enough for a median.
const mostLatencies = 100

// Task returns the runs of the test: for each deployment, a point for each case and then for each path of its failures.
func (t *Test) Task() batch.Task {
	key := sha256.New()
	fmt.Fprintln(key, scenario.Version, t.FirstSeed, t.Seeds)
	var runs []int
	var runners []func(replication int) ([]byte, error)
	for _, p := range t.points {
		fmt.Fprintln(key, p.calm.Source(), p.calm.Set(), p.calm.Files(), p.pace)
		for _, c := range p.cases {
			fmt.Fprintln(key, c.Name, c.Servers)
			r := &runner{point: p, Case: c, firstSeed: t.FirstSeed, watch: t.Watch}
			runs = append(runs, t.seedsOf(c))
			runners = append(runners, r.record)
		}
		if p.failures == nil {
			continue
		}
		for _, path := range p.failures.paths {
			runs = append(runs, p.failures.runsOf(path))
			runners = append(runners, pathRunner{p.failures, path, t.FirstSeed, t.Watch}.run)
		}
	}
	return batch.Task{
		Key:    fmt.Sprintf("%x", key.Sum(nil)),
		Points: len(runners),
		Need:   func(point int, _ [][]byte) int { return runs[point] },
		Run:    func(j batch.Job) ([]byte, error) { return runners[j.Point](j.Replication) },
	}
}

// seedsOf returns the number of runs of a case. Those with several servers are there for their verdicts, which need few.
func (t *Test) seedsOf(c Case) int {
	const few = 4
	if c.Scope == Several {
		return min(t.Seeds, few)
	}
	return t.Seeds
}

// A runner runs one case.
type runner struct {
	*point
	Case
	firstSeed uint64
	watch     scenario.Watch
}

func (r *runner) record(replication int) ([]byte, error) {
	t, err := r.runUntilSettled(r.firstSeed + uint64(replication))
	if err != nil {
		return nil, err
	}
	return json.Marshal(t)
}

// runUntilSettled repeats a run with more time after the fault until its outcome is clear. A slow failover is then not taken
// for a lasting outage, and the usual run stays short.
func (r *runner) runUntilSettled(seed uint64) (*trial, error) {
	for watched := r.pace.watched; ; watched *= 3 {
		t, err := r.run(seed, watched)
		if err != nil || r.isClear(t) || watched >= r.pace.longest {
			return t, err
		}
	}
}

// isClear reports whether a longer run would show the same.
func (r *runner) isClear(t *trial) bool {
	if t.Violated != "" || t.Stopped || t.IsDown && t.Cause != "" {
		return true
	}
	const nearlyAll = 0.9
	outside, inside := r.sides(r.Case, t.Clients)
	return !t.Unsettled && (leastShare(outside) >= nearlyAll || inside != nil && leastShare(inside) >= nearlyAll && mostShare(outside) == 0)
}

func (r *runner) run(seed uint64, watched time.Duration) (*trial, error) {
	s, err := r.calm.With(r.settings(r.Case, seed, watched)...)
	if err != nil {
		return nil, err
	}
	plan, err := s.Plan(seed)
	if err != nil {
		return nil, err
	}
	end := &ending{role: s.Declaration().LeadingRole(), leader: sim.Nobody}
	o, err := plan.Execute(scenario.Execution{Lean: true, Study: end, Watch: r.watch})
	if err != nil {
		return nil, err
	}
	if err := o.Stopped(); err != nil {
		return nil, err
	}

	faultAt := sim.Time(r.pace.faultAt(seed))
	measured := measure.Span{From: faultAt.Add(watched / 2), To: faultAt.Add(watched)}
	t := &trial{
		Digest:     scenario.Hex(o.Result.Digest),
		Watched:    watched,
		Clients:    r.servedIn(o.History, measured),
		LostWrites: metric(o, declare.WritesLost),
		StaleReads: metric(o, meter.StaleName),
		Stopped:    o.Result.Verdict == sim.LimitReached,
	}
	if len(r.instance.Promises) == 0 && !r.instance.Stale { // it promises nothing, and does not measure what that costs
		t.StaleReads = valueOf(meter.StaleReads(o.History, sim.Time(r.pace.start)))
	}
	if end.leader != sim.Nobody {
		t.Leader = r.layout.SiteOf(int(end.leader))
	}
	if failed := scenario.FirstFailed(o.Verdicts, sim.Liveness); failed.Verdict >= sim.Liveness {
		t.Violated = failed.Name
	}
	r.addOutage(t, o, measured)
	t.addNotes(o, r.Kind == NoFault)
	if t.IsDown && t.Cause == "" { // a store that still serves its reads or its writes may get no warning
		t.Cause = end.cause
		t.Evidence = end.evidence
	}
	return t, nil
}

// metric returns the value of a metric, or 0 if the run has none.
func metric(o *scenario.Outcome, name string) float64 {
	for _, m := range o.Measures {
		if m.Name == name {
			return valueOf(m)
		}
	}
	return 0
}

func valueOf(m declare.Measure) float64 {
	if math.IsNaN(m.Value) {
		return 0
	}
	return m.Value
}

// addNotes records why the service is down. The warnings of a run with a fault would only repeat what its row says.
func (t *trial) addNotes(o *scenario.Outcome, withWarnings bool) {
	for _, note := range o.Summary(nil).ClassifiedNotes {
		switch {
		case note.Class == caveats.Dead && t.Cause == "":
			t.Cause = note.Cause
			t.Evidence = note.Evidence
		case note.Class == caveats.Explanation && t.Violated != "" && t.Explanation == "":
			t.Explanation = note.Text
		case note.Topic == caveats.LostWrites && t.LostWrites == 0: // it was inferred, and is no metric
			t.InferredLoss = note.Text
		case withWarnings && note.Topic == caveats.HiddenRisk:
			t.HiddenRisk = note.Text
		case withWarnings && (note.Class == caveats.Setup || note.Class == caveats.Overload):
			t.Warnings = append(t.Warnings, note.Text)
		}
	}
}

// clientSites returns the sites that have clients. Without sites, all clients are in one that has no name.
func (p *point) clientSites() []string {
	if sites := p.layout.ClientSites(); sites != nil {
		return sites
	}
	return []string{""}
}

// servedIn counts the operations that started in a period.
func (p *point) servedIn(history check.History, period measure.Span) []served {
	sites := p.clientSites()
	all := make([]served, len(sites))
	for _, op := range history {
		if op.Invoke < period.From || op.Invoke >= period.To {
			continue
		}
		site := &all[slices.Index(sites, p.layout.SiteOf(op.Client))]
		kind := &site.Gets
		if op.Op.Kind.Writes() {
			kind = &site.Puts
		}
		kind.Started++
		if op.Outcome != check.OK {
			continue
		}
		kind.Succeeded++
		if len(kind.Latencies) < mostLatencies {
			kind.Latencies = append(kind.Latencies, op.Return.Sub(op.Invoke))
		}
	}
	return all
}

// addOutage records the downtime after the fault.
func (r *runner) addOutage(t *trial, o *scenario.Outcome, measured measure.Span) {
	afterFault := measure.Span{From: sim.Time(r.pace.faultAt(o.Plan.Seed)), To: o.Result.Now}
	if o.Served != nil {
		t.Outage = o.Served.DownIn(afterFault).Seconds()
		t.Unsettled = o.Served.DownIn(measured) > 0
		t.IsDown = slices.ContainsFunc(o.Served.Outages, func(outage measure.Outage) bool { return outage.Open })
	}
	if !r.declaresService() {
		t.Outage = max(t.Outage, r.longestWait(o.History, afterFault.From).Seconds())
	}
}

// declaresService reports whether the store says when it can serve. Otherwise only its clients show an outage.
func (p *point) declaresService() bool {
	return p.instance.Serving != nil || p.instance.ServesAt != nil || p.instance.Covers != nil
}

// longestWait returns the longest time after a fault from the start of a write until any later write succeeded. It returns 0
// if that is within the clients' timeout, as it is without a fault.
func (r *runner) longestWait(history check.History, from sim.Time) (longest time.Duration) {
	nextSuccess := sim.Never
	for _, op := range slices.Backward(history) {
		isCutOff := r.Kind == CutOff && r.Scope == Site && r.layout.SiteOf(op.Client) == r.Target
		if op.Invoke < from || !op.Op.Kind.Writes() || isCutOff {
			continue
		}
		if op.Outcome == check.OK {
			nextSuccess = min(nextSuccess, op.Return)
		}
		if nextSuccess != sim.Never {
			longest = max(longest, nextSuccess.Sub(op.Invoke))
		}
	}
	if longest <= r.pace.timeout {
		return 0
	}
	return longest
}
