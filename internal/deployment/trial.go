package deployment

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/sweep/batch"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// trial is the record of one run.
type trial struct {
	Seed    uint64
	Digest  string
	Watched time.Duration // the time after the fault
	Clients []served      // by site, in the order of point.clientSites
	Puts    [][]int       // see routes; nil if they were not watched

	Outage    float64 // seconds without service after the fault
	IsDown    bool    // the service was down at the end
	Unsettled bool    // it was down for a part of the measured period
	Cause     string  // why the service is down, if that is known
	Evidence  string
	Leader    string // the site of the leader at the end

	Longest        float64 // the seconds that count as one outage: all of Outage, unless the case has several faults
	LongestAtASite float64 // the seconds of the longest stall of a site that was not cut off, while others were served
	Unanswered     float64 // see outage.Record.LongestUnanswered; in seconds

	Damage damage

	Violated     string // the first check that failed
	OnlyLiveness bool   // no safety check failed
	Stopped      bool   // the run reached a limit
	Warnings     []string
	Notes        []caveats.Note // all of them, for the goals
	Explanation  string         // of the violation, such as an assumption that the run has left
}

// served is what the clients of one site got in the measured period.
type served struct{ Gets, Puts operations }

// operations describes the reads or the writes of some clients.
type operations struct {
	Started, Succeeded int
	// These two describe the first operations, without those that were refused at once.
	Latencies []time.Duration // of the successes
	TimedOut  int
}

// maxLatencies limits the size of a record. The seeds together have enough for a median.
const maxLatencies = 100

// revision changes when a record gains evidence or changes its meaning, so that an interrupted test does not resume with older ones.
const revision = 4

// Task returns the runs of the test: for each deployment, a point for each case, each further case, and each path of its failures.
func (t *Test) Task() batch.Task {
	key := sha256.New()
	fmt.Fprintln(key, scenario.Version, revision, t.FirstSeed, t.Seeds)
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
		for _, c := range p.further {
			fmt.Fprintln(key, c)
			r := furtherRunner{point: p, furtherCase: c, firstSeed: t.FirstSeed, watch: t.Watch}
			runs = append(runs, r.seeds(t.Seeds)*len(p.variantsOf(c)))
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

// nearlyAll is the share of successes from which a short run is enough.
const nearlyAll = 0.9

// isClear reports whether a longer run would show the same.
func (r *runner) isClear(t *trial) bool {
	if t.Violated != "" || t.Stopped || t.IsDown && t.Cause != "" {
		return true
	}
	outside, inside := r.sides(r.Case, t.Clients)
	servesOnlyInside := inside != nil && minShare(inside) >= nearlyAll && maxShare(outside) == 0
	return servesOnlyInside || !t.Unsettled && minShare(outside) >= nearlyAll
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
	outside := r.trackOutside(plan)
	routes := r.watchRoutes(plan)
	o, err := plan.Execute(scenario.Execution{Lean: true, Watch: r.watch})
	if err != nil {
		return nil, err
	}
	if err := o.Stopped(); err != nil {
		return nil, err
	}

	faultAt := sim.Time(r.pace.faultAt(seed))
	measured := measure.Span{From: faultAt.Add(watched / 2), To: faultAt.Add(watched)}
	t := r.trialOf(o, watched, measured)
	if routes != nil {
		t.Puts = routes.puts
	}
	r.addOutage(t, o, outside, measured)
	t.addNotes(o, r.Kind == NoFault)
	return t, nil
}

// trialOf returns the record of a run, without its outage and its notes.
func (p *point) trialOf(o *scenario.Outcome, watched time.Duration, measured measure.Span) *trial {
	t := &trial{
		Seed:    o.Plan.Seed,
		Digest:  scenario.Hex(o.Result.Digest),
		Watched: watched,
		Clients: p.servedIn(o.History, measured),
		Damage:  p.damageOf(o),
		Stopped: o.Result.Verdict == sim.LimitReached,
	}
	if failed := scenario.FirstFailed(o.Verdicts, sim.Liveness); failed.Verdict >= sim.Liveness {
		t.Violated = failed.Name
		t.OnlyLiveness = !slices.ContainsFunc(o.Verdicts, func(v result.Verdict) bool { return v.Verdict > sim.Liveness })
	}
	return t
}

// addNotes records the notes of a run. The warnings of a run with a fault would only repeat what its row says.
func (t *trial) addNotes(o *scenario.Outcome, isCalm bool) {
	onPurpose := o.Plan.MissedTargets() // the cases hit helpers too, and point.missedTargets covers the user's faults
	// The requests of clients that a fault leaves without service pile up, however light the load is.
	hasStrandedClients := !isCalm && minShare(t.Clients) < mostSucceed
	for _, note := range o.ClassifiedNotes() {
		isTheirBacklog := hasStrandedClients && note.Class == caveats.Overload && note.Topic != caveats.Saturated
		if !slices.Contains(onPurpose, note) && !isTheirBacklog {
			t.Notes = append(t.Notes, note.Generic())
		}
		switch {
		case note.Class == caveats.Explanation && t.Violated != "" && t.Explanation == "":
			t.Explanation = note.Text
		case note.Topic == caveats.LostWrites && t.Damage.RecoveryPoint == nil:
			t.Damage.InferredLoss = note.Text
		case note.Topic == caveats.HiddenRisk:
			t.Damage.HiddenRisk = note
		case isCalm && note.Topic != caveats.NoEffect && (note.Class == caveats.Setup || note.Class == caveats.Overload):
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
		site := &all[slices.Index(sites, p.layout.SiteOfClient(op.Client))]
		kind := &site.Gets
		if op.Op.Kind.Writes() {
			kind = &site.Puts
		}
		kind.Started++
		if op.Outcome == check.OK {
			kind.Succeeded++
		}
		wasRefused := op.Outcome == check.Failed && op.Return.Sub(op.Invoke) < min(p.pace.timeout, p.pace.patience)
		switch {
		case wasRefused || len(kind.Latencies)+kind.TimedOut == maxLatencies:
		case op.Outcome == check.OK:
			kind.Latencies = append(kind.Latencies, op.Return.Sub(op.Invoke))
		default:
			kind.TimedOut++
		}
	}
	return all
}

// trackOutside measures when the servers outside a site that is cut off can serve. A former leader may go on serving inside, so
// the run as a whole need not have an outage. It returns nil if the case or the store cannot have such a leader.
func (r *runner) trackOutside(plan *scenario.Plan) *measure.Track {
	in := plan.Instance
	if !r.cutsOffSomeClients(r.Case) || in.ServesAt == nil || in.Covers != nil || in.Majority > 0 {
		return nil
	}
	servers := len(r.layout.Servers)
	track := &measure.Track{Servers: servers, From: sim.Time(r.pace.faultAt(plan.Seed))}
	track.Serving = func(v sim.View) bool {
		for node := range servers {
			if !slices.Contains(r.Servers, node) && in.ServesAt(v, sim.NodeID(node)) {
				return true
			}
		}
		return false
	}
	attach(track, plan, "outside the cut")
	return track
}

// attach adds a track to a plan. The run has a track of its own, so this one needs some words for its name.
func attach(track *measure.Track, plan *scenario.Plan, words string) {
	property := track.Property()
	property.Name += " " + words
	plan.Config.Properties = append(plan.Config.Properties, property)
	plan.Config.Observers = append(plan.Config.Observers, track)
}

// addOutage records the downtime after the fault, for the clients that must be served, and the state at the end.
func (r *runner) addOutage(t *trial, o *scenario.Outcome, track *measure.Track, measured measure.Span) {
	record := *o.Outages()
	t.IsDown = record.EndsInOutage()
	if track != nil && o.Result.Now > track.From {
		record.Report = track.Report(o.Result.Now)
	}
	afterFault := measure.Span{From: sim.Time(r.pace.faultAt(o.Plan.Seed)), To: o.Result.Now}
	var outside func(client int) bool // nil stands for all clients
	if r.cutsOffSomeClients(r.Case) {
		outside = func(client int) bool { return r.layout.SiteOf(client) != r.Target }
	}
	outage := record.DownFor(outside, afterFault)
	if !record.IsDeclared {
		outage = max(outage, record.LongestWait(afterFault.From, outside))
	}
	t.Outage = outage.Seconds()
	t.Longest = t.Outage
	t.LongestAtASite = record.LongestAtASite(r.layout).Seconds()
	t.Unanswered = o.Outages().LongestUnanswered(r.layout).Seconds()
	t.Unsettled = record.DownFor(outside, measured) > 0
	t.Cause = record.End.Cause.Name
	t.Evidence = record.End.Cause.Detail
	if record.End.Leader != sim.Nobody {
		t.Leader = r.layout.SiteOf(int(record.End.Leader))
	}
}

// declaresService is outage.Record.IsDeclared, for the choices that come before any run.
func (p *point) declaresService() bool {
	return p.instance.Serving != nil || p.instance.ServesAt != nil
}
