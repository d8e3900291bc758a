package sweep

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/sweep/runs"
	"lightcone/sim/measure"
)

// Task returns the sweep's runs as a task for package batch.
func (s *Sweep) Task() batch.Task {
	t := batch.Task{Key: s.Key(), RunsKey: s.runsKey(), About: s.about(), Points: s.Extent().Points, Run: s.run}
	t.Need = s.need
	t.Sequential = s.Seeds().Count == 0
	if s.search != nil {
		t.Need = s.search.need
		t.Sequential = true
	}
	return t
}

// Describe returns the label of a job's point, and its seed. In a search, the job must have been requested.
func (s *Sweep) Describe(j batch.Job) (label string, seed uint64) {
	if s.search == nil {
		return s.Point(j.Point).Label, s.Seeds().First + uint64(j.Replication)
	}
	r, err := s.search.runOf(j)
	if err != nil {
		return "", 0
	}
	return r.sweep.Point(r.point).Label, r.seed
}

// Key returns a hash that identifies the runs. It covers the scenario with its overrides, data files and programs, and
// scenario.Keyed.
func (s *Sweep) Key() string { return s.keyOf(s.Scenario.Source()) }

// runsKey is like Key, but leaves out the section plot, so that an edit of a plot costs no finished run.
func (s *Sweep) runsKey() string {
	text, err := document.Rewritten(StudyFile, s.Scenario.Source(), []string{"plot=null"})
	if err != nil {
		return ""
	}
	// A plot adds to the metrics that the runs keep. The first run would not reveal one that only other points have.
	kept := slices.Sorted(slices.Values(s.wanted()))
	return s.keyOf(text + "\n" + strings.Join(kept, "\n"))
}

func (s *Sweep) keyOf(source string) string {
	var inputs []any
	for _, in := range s.inputs(source) {
		inputs = append(inputs, in.values...)
	}
	text, err := json.Marshal(inputs)
	if err != nil {
		panic("experiments: " + err.Error())
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:16])
}

// input is something that decides the runs of a sweep.
type input struct {
	line   string // tells a user what differs between two sweeps
	values []any  // go into the key, so released sweeps resume only if these and their order stay
}

func (s *Sweep) inputs(source string) []input {
	s = s.root()
	study := ""
	name := s.Scenario.Name
	if s.Study != nil {
		study = s.Study.Name()
		name += ", run as the built-in study " + study // a copy of a study's file differs in nothing else
	}
	var files []string
	for _, a := range s.dataFiles() {
		files = append(files, a.Name+" "+shortHash(a.Text))
	}
	sets := s.Scenario.Set()
	if s.programs.fromPlan && len(sets) > len(s.plannedSet) {
		sets = append([]string(nil), s.plannedSet...)
	}
	all := []input{
		{"version " + scenario.Version, []any{scenario.Keyed}},
		{"scenario " + name, []any{study, s.Scenario.Name}},
		{"its text " + shortHash(source), []any{source}},
		{"settings " + orNone(strings.Join(sets, " ")), []any{sets}},
		{"files " + orNone(strings.Join(files, ", ")), []any{s.dataFiles()}},
	}
	for _, c := range s.code() {
		all = append(all, input{c.String(), []any{c}})
	}
	return all
}

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// about describes the inputs, and what follows from them.
func (s *Sweep) about() []string {
	s = s.root()
	var lines, varied []string
	for _, in := range s.inputs(s.Scenario.Source()) {
		lines = append(lines, in.line)
	}
	for _, f := range s.Factors {
		varied = append(varied, fmt.Sprintf("%s (%d)", f.Name, len(f.Levels)))
	}
	measures := "all"
	if list := s.wanted(); list != nil {
		measures = strings.Join(list, "; ")
	}
	return append(lines, "varies "+orNone(strings.Join(varied, ", ")), "seeds "+s.Seeds().String(), "measures "+document.Shorten(measures, 500))
}

func orNone(s string) string {
	if s == "" {
		return "none"
	}
	return document.Shorten(s, 500)
}

// Failed reports whether a record from Task belongs to a failed run.
func (s *Sweep) Failed(text []byte) bool {
	if !bytes.Contains(text, []byte(`"failed":`)) { // most runs pass, and parsing is slow
		return false
	}
	r, err := parseRecord(text)
	return err != nil || r.Failed != ""
}

// run executes one job. The first run of the first point always goes first, so that metric names are validated early.
func (s *Sweep) run(j batch.Job) ([]byte, error) {
	s.once.Do(func() { s.first, s.refused = s.firstRun() })
	switch {
	case s.refused != nil:
		return nil, s.refused
	case j == batch.Job{}:
		return s.first, nil
	case s.search != nil:
		return s.search.run(j)
	}
	return s.runSeed(j.Point, s.Seeds().First+uint64(j.Replication))
}

// IsRefused reports whether the first run has shown a mistake in the sweep, so that it has made no runs. It must not be called
// during the runs.
func (s *Sweep) IsRefused() bool { return s.refused != nil }

// firstRun executes the first point with the first seed, and validates the metric names.
func (s *Sweep) firstRun() ([]byte, error) {
	if err := s.Build(); err != nil {
		return nil, err
	}
	if _, err := s.expected(0); err != nil { // fail now, not after all runs
		return nil, err
	}
	o, err := s.outcome(0, s.Seeds().First, true)
	if err != nil {
		return nil, err
	}
	if err := s.checkMeasures(o); err != nil {
		return nil, err
	}
	if err := s.checkUnits(o); err != nil {
		return nil, err
	}
	if err := s.checkGoalUnits(o); err != nil {
		return nil, err
	}
	return s.record(0, o)
}

// checkMeasures reports metrics that the scenario names and that no point measures, given the first run. While one is
// lacking, it also runs the first seed at further points.
func (s *Sweep) checkMeasures(first *scenario.Outcome) error {
	have := withMetricsOf(first, nil)
	for _, point := range s.pointsToSearch() {
		if s.missing(have) == nil {
			break
		}
		o, err := s.outcome(point, s.Seeds().First, true)
		if err != nil {
			return err
		}
		have = withMetricsOf(o, have)
	}
	err := s.missing(have)
	if err == nil {
		return nil
	}
	if cause := s.unsupportedPoint(); cause != nil {
		return fmt.Errorf("%v\n%w", err, cause)
	}
	return err
}

// pointsToSearch returns the points that may have a metric which the first lacks: those with another level of one factor, and the
// last. If a factor varies a key that decides which metrics exist, any combination of levels may, so all other points follow.
func (s *Sweep) pointsToSearch() []int {
	last := s.size() - 1
	points := slices.Compact(append(s.levelPoints(), last))
	decidesMetrics := func(o document.Override) bool {
		return slices.Contains([]string{"protocol", "until", "availability", "clients"}, o.Path)
	}
	if slices.ContainsFunc(s.Scenario.Vary, func(f sweepspec.Variable) bool { return slices.ContainsFunc(f.Paths(), decidesMetrics) }) {
		first := slices.Clone(points)
		for point := range last {
			if !slices.Contains(first, point) {
				points = append(points, point)
			}
		}
	}
	return points[1:]
}

// withMetricsOf adds the names of a run's metrics to a list, unless they are already in it.
func withMetricsOf(o *scenario.Outcome, names []string) []string {
	known := map[string]bool{}
	for _, name := range names {
		known[name] = true
	}
	for _, m := range o.Measures {
		if !known[m.Name] {
			names = append(names, m.Name)
		}
	}
	if o.Has(meter.AvailabilityName) && !slices.Contains(names, meter.EndedName) {
		names = append(names, meter.EndedName)
	}
	return names
}

// missing reports each reference to a metric that matches either none or several of the available names, which are
// passed as have.
func (s *Sweep) missing(have []string) error {
	var problems document.Problems
	ids := runs.MetricIDs(have)
	need := func(name string, v *document.Value, path string) {
		if name == "" || v == nil || slices.Contains(have, name) {
			return
		}
		var all, meant []string
		for _, metric := range have {
			all = append(all, ids[metric])
			if runs.RefersTo(name, metric) {
				meant = append(meant, ids[metric])
			}
		}
		if strings.Contains(name, " ") { // if the user wrote a name and not an id, suggest names
			for i, metric := range have {
				all[i] = runs.MetricLabel(metric)
			}
		}
		switch {
		case len(meant) == 0:
			problems = append(problems, v.Problem(path, v.String()+", which no run measures", document.OneOf(name, all)))
		case len(meant) > 1:
			problems = append(problems, v.Problem(path, v.String()+", which is ambiguous", document.OneOf(name, meant)))
		}
	}
	doc := s.Scenario.Document()
	for i, name := range s.Scenario.Measure {
		need(name, doc.Get("metrics").Items[i], document.Element("$.metrics", i))
	}
	for i, e := range s.Scenario.Expect {
		need(e.Measure, doc.Get("expect").Items[i].Get("metric"), document.Element("$.expect", i)+".metric")
	}
	for i, p := range s.Scenario.Plot {
		need(p.Y, doc.Get("plot").Items[i].Get("y"), document.Element("$.plot", i)+".y")
		need(p.XMetric, doc.Get("plot").Items[i].Get("x-metric"), document.Element("$.plot", i)+".x-metric")
	}
	for i, g := range s.goals(have) {
		v := *doc.Get("goals").Items[i]
		v.Raw = g.Metric // the message is about the metric alone
		path := document.Element("$.goals", i)
		if want := s.refusal(g); want != "" {
			problems = append(problems, v.Problem(path, v.String(), want))
			continue
		}
		if g.quantity.ID == metrics.PerFailureID && !slices.Contains(have, g.ref) {
			problems = append(problems, v.Problem(path, v.String()+", which only primary-backup measures", "mttr, the mean length of an outage, or rto"))
			continue
		}
		if meant := metrics.Meant(g.ref); meant != g.ref && !slices.ContainsFunc(have, func(name string) bool { return runs.RefersTo(g.ref, name) }) {
			problems = append(problems, v.Problem(path, v.String(), "the name of a metric; did you mean "+meant+"?"))
			continue
		}
		need(g.ref, &v, path)
	}
	if v := doc.Get("seeds"); v != nil {
		need(s.Seeds().Of, v.Get("of"), "$.seeds.of")
	}
	return s.root().options.named(problems.Sorted())
}

// runSeed runs a point with a seed, and returns its record.
func (s *Sweep) runSeed(point int, seed uint64) ([]byte, error) {
	o, err := s.outcome(point, seed, true)
	if err != nil {
		return nil, err
	}
	return s.record(point, o)
}

// trail repeats a run to sample its digest at regular intervals, so that a replay can tell where it diverges.
func (s *Sweep) trail(point int, seed uint64) (*recordTrail, error) {
	o, err := s.outcome(point, seed, false)
	if err != nil {
		return nil, err
	}
	t := o.Trail
	for len(t.Steps) > recordSteps {
		t = t.Coarser()
	}
	return &recordTrail{t.Records, t.Every, t.Text()}, nil
}

// outcome runs a point with a seed.
func (s *Sweep) outcome(point int, seed uint64, lean bool) (*scenario.Outcome, error) {
	at, err := s.cache.get(s, point)
	if err != nil {
		return nil, err
	}
	for _, f := range at.Files() {
		if !slices.Contains(s.dataFiles(), f) { // the key would not cover this run
			return nil, fmt.Errorf("experiments: %s reads %s, which has changed or was not known when the sweep began; "+
				"start again, with at most %d points if only a combination of levels reads it", s.labelOf(point), f.Name, checkedPoints)
		}
	}
	x := scenario.Execution{Lean: lean, Watch: s.root().Watch, Sweep: s.Scenario}
	switch study := s.Study.(type) {
	case WatchedStudy:
		x.Study = watching{study}
	case trialStudy:
		x.Study = onDemand{study, s.Scenario.NamedMetrics()}
	}
	p, err := at.Plan(seed)
	if err != nil {
		return nil, fmt.Errorf("experiments: %s, seed %d: %w", s.labelOf(point), seed, err)
	}
	o, err := p.Execute(x)
	if err == nil {
		err = o.Stopped()
	}
	if err != nil {
		return nil, fmt.Errorf("experiments: %s, seed %d: %w", s.labelOf(point), seed, err)
	}
	s.addDamageMetrics(o)
	return o, nil
}

// watching adapts a WatchedStudy so that only its per-run analysis is used.
type watching struct{ WatchedStudy }

// Analyse returns the analysis for one run of a sweep.
func (w watching) Analyse(p *scenario.Plan) (*scenario.Analysis, error) { return w.Watch(p) }

// labelOf returns a point's label, or the scenario's name if nothing is varied.
func (s *Sweep) labelOf(point int) string {
	if label := s.Point(point).Label; label != "" {
		return label
	}
	return s.Scenario.Name
}

// levelsAt returns KEY=VALUE for each factor at a point.
func (s *Sweep) levelsAt(point int) (levels []string) {
	for f, l := range s.Point(point).Levels {
		levels = append(levels, s.Factors[f].Name+"="+s.Factors[f].Levels[l].Label)
	}
	return levels
}

// record encodes the record of a run.
func (s *Sweep) record(point int, o *scenario.Outcome) ([]byte, error) {
	r := record{Revision: recordRevision, Seed: o.Plan.Seed, Verdict: o.InAll().String(), Digest: scenario.Hex(o.Result.Digest), Events: o.Result.Events,
		VirtualTime: float64(o.Result.Now) / 1e9, Values: []recordValue{}, Stuck: whyStuck(o)}
	r.Notes = o.ClassifiedKinds()
	r.Reserved = caveats.Texts(r.Notes)
	r.Random = o.Plan.Scenario.FailsByChance()
	r.Unrepeatable = o.Plan.Scenario.Unrepeatable() != ""
	r.Spared = o.Spared()
	r.Limits = o.Limits()
	if r.Random && o.Served != nil {
		r.Outages = new(o.OutagesSeen())
	}
	r.Lengths = map[string]*measure.Lengths{}
	wanted := s.wanted()
	for _, m := range o.Measures {
		if wanted == nil || runs.AnyRefersTo(wanted, m.Name) {
			v := recorded(m)
			v.Predicted = s.Study != nil && !math.IsNaN(m.Expected) && m.Name != result.ByProbesName
			r.Values = append(r.Values, v)
			if m.Lengths != (measure.Lengths{}) {
				r.Lengths[m.Name] = &m.Lengths
			}
			if m.Samples != "" {
				r.Histograms = runs.AddHistogram(r.Histograms, m.Name, runs.Percentile{Quantile: m.Quantile, Samples: m.Samples})
			}
		}
		if m.Name == meter.AvailabilityName && runs.AnyRefersTo(s.Scenario.NamedMetrics(), meter.EndedName) && !o.Has(meter.EndedName) {
			m.Name = meter.EndedName // no operation was overdue at the end, so the two are equal
			r.Values = append(r.Values, recorded(m))
		}
	}
	// Many retries shape any metric that the user has chosen, so their share is kept too.
	retried := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return m.Name == meter.RetriedName })
	if retried >= 0 && o.Plan.Scenario.Clients.Retry != nil && wanted != nil && !runs.AnyRefersTo(wanted, meter.RetriedName) {
		r.Values = append(r.Values, recorded(o.Measures[retried]))
	}
	isLatency := func(v recordValue) bool { return v.Kind == measure.KindLatency || v.Kind == measure.KindPercentile }
	if slices.ContainsFunc(r.Values, isLatency) {
		r.Startup = startupOf(o)
	}
	if s.isComparison() || len(s.Scenario.Goals) > 0 {
		r.Evidence = evidenceOf(o, r.Notes)
	}
	if s.isComparison() {
		r.Consistency = o.Consistency()
		if r.Seed == s.Seeds().First {
			r.Timeline = timelineOf(o)
			r.Waits = waitsOf(o)
		}
	}
	for _, v := range o.Verdicts {
		if !scenario.HadToJudge(v.Name, v.Verdict.String()) {
			r.Unchecked = append(r.Unchecked, v.Name)
		}
	}
	if i := slices.IndexFunc(o.Verdicts, func(v result.Verdict) bool { return scenario.Failed(v.Verdict) }); i >= 0 {
		r.Failed, r.Detail = o.Verdicts[i].Name, o.Verdicts[i].Detail
		var err error
		r.Trail, err = s.trail(point, r.Seed)
		if err != nil {
			return nil, err
		}
	}
	return json.Marshal(r)
}
