package hunt

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/swarm"
	"lightcone/internal/release/origin"
	"lightcone/internal/search"
	"lightcone/internal/search/triage"
	"lightcone/sim"
)

var errForgotten = fmt.Errorf("experiments: only the first %d failures of a swarm hunt with each symptom can be run again", maxTrials)

// Hunted is the result of a hunt.
type Hunted struct {
	Scenario    *scenario.Scenario
	First, Last uint64              // the seeds that were run
	Runs        map[sim.Verdict]int // the number of runs with each verdict
	Checks      []Tally             // in the order in which a run reports them
	Failures    []Failure           // in seed order
	Events      uint64              // handlers and faults executed, in all runs
	VirtualTime sim.Time            // in all runs, unless that exceeds 292 years; Summary has no such limit
	Quiet       int                 // runs in which no fault was injected and no message was lost
	Silent      int                 // runs in which clients sent requests and got no response
	Known       int                 // runs with only known failures, which are in neither Runs nor Failures
	Distinct    int                 // runs with different digests
	Novelty     *Novelty            // nil unless settings were sampled
	Shortfalls

	// Test describes a hunt under go test. The zero value stands for the command.
	Test Test
	// IsTimed says that a time has ended the hunt, and not a number of runs.
	IsTimed bool

	reserved result.Tallied
	notes    []string
	digests  map[uint64]bool
	clean    int                 // distinct, independently sampled runs that passed
	checked  map[string]int      // by check: those passing runs in which it had something to check
	mild     int                 // those passing runs that stayed within the swarm.Mild level of stress
	limited  string              // describes the first swarm run that reached a limit
	drawn    map[uint64][]string // the sampled settings of each failure, by seed

	moreSeconds   float64  // the virtual time of the runs that do not fit into VirtualTime
	unfinished    []uint64 // the seeds that had an error, or were stuck or abandoned, which are not in Runs
	whyUnfinished string   // of the first such seed

	firstVerdict sim.Verdict // the worst verdict of the first failing run

	failures failures
	origin   origin.Hunt // without the fields of a single failure
}

// Tally counts the verdicts of one check over all runs.
type Tally struct {
	Name string
	Runs map[sim.Verdict]int
}

// Total returns the number of runs that had the check.
func (t Tally) Total() (runs int) {
	for _, n := range t.Runs {
		runs += n
	}
	return runs
}

// Failure is a failing seed and its leading failure that is not known. See [Hunted.AllOf] for the others.
type Failure struct {
	Seed  uint64
	First result.Verdict
}

func (d *Hunted) add(r ran, matched *triage.Run) {
	d.Last = r.seed
	repeated := d.digests[r.digest]
	d.digests[r.digest] = true
	d.Distinct = len(d.digests)
	d.Events += r.events
	if r.now <= math.MaxInt64-d.VirtualTime {
		d.VirtualTime += r.now
	} else {
		d.moreSeconds += float64(r.now) / 1e9
	}
	if r.quiet {
		d.Quiet++
	}
	if r.silent {
		d.Silent++
	}
	d.Shortfalls.count(r)
	d.reserved.Add(r.reserved)
	for i, v := range r.verdicts {
		if isFurtherFailure := i > 0 && v.Cause != "" && v.Name == r.verdicts[i-1].Name; !isFurtherFailure {
			d.tally(v)
		}
	}
	d.classify(r, matched)
	worst := r.worst()
	if worst == sim.Pass && r.from == 0 && !r.silent && !repeated {
		d.clean++
		for _, v := range r.verdicts {
			if scenario.HadToJudge(v.Name, v.Verdict.String()) {
				d.checked[v.Name]++
			}
		}
		if r.trial != nil && settingsOf(*r.trial).Strain() == swarm.Mild {
			d.mild++
		}
	}
	if worst == sim.LimitReached && r.trial != nil && d.limited == "" {
		d.limited = fmt.Sprintf("seed %d, with %s", r.trial.Seed, strings.Join(settingsOf(*r.trial).Set(), "  "))
	}
}

func (d *Hunted) addUnfinished(seed uint64, why string) {
	d.Last = max(d.Last, seed)
	d.unfinished = append(d.unfinished, seed)
	d.whyUnfinished = cmp.Or(d.whyUnfinished, why)
}

// verdicts counts the seeds by verdict, for both Verdict and Summary.
func (d *Hunted) verdicts() map[sim.Verdict]int {
	counts := map[sim.Verdict]int{}
	for v, n := range d.Runs {
		if v < sim.Undecided && d.Silent == d.Total() { // no client got a response in any run
			v = sim.Undecided
		}
		counts[v] += n
	}
	if n := len(d.unfinished); n > 0 {
		counts[sim.Undecided] += n
	}
	return counts
}

// classify counts a run as known, or by its worst verdict that is not known.
func (d *Hunted) classify(r ran, matched *triage.Run) {
	fresh := d.failures.add(r, matched)
	switch {
	case len(matched.Failures) == 0:
		d.Runs[r.worst()]++
		return
	case len(fresh) == 0:
		d.Known++
		return
	}
	worst := (&ran{verdicts: fresh}).worst()
	d.Runs[worst]++
	d.firstVerdict = cmp.Or(d.firstVerdict, worst)
	d.Failures = append(d.Failures, Failure{r.seed, fresh[0]})
	if r.trial != nil {
		d.drawn[r.seed] = settingsOf(*r.trial).Set()
	}
}

// AllOf returns all failures of a failing run that are not known, starting with f.First.
func (d *Hunted) AllOf(f Failure) []result.Verdict {
	if run := d.failures.runs[f.Seed]; run != nil {
		return run.verdicts
	}
	return []result.Verdict{f.First}
}

// disqualify replaces the verdict of the first failing run with v, which says that the run is not repeatable.
func (d *Hunted) disqualify(v result.Verdict) {
	d.Runs[d.firstVerdict]--
	if d.Runs[d.firstVerdict] == 0 {
		delete(d.Runs, d.firstVerdict)
	}
	d.Runs[v.Verdict]++
	d.tally(v)
	d.Failures[0].First = v
	if run := d.failures.runs[d.Failures[0].Seed]; run != nil {
		run.verdicts[0] = v
		d.failures.Failures()[0] = search.Failure{Seed: d.Failures[0].Seed, Symptom: symptomOf(v)}
	}
}

// Nondeterministic returns the first failure whose reruns differed, if there is one.
func (d *Hunted) Nondeterministic() (Failure, bool) {
	for _, f := range d.Failures {
		if f.First.Name == CheckDeterminism && f.First.Verdict == sim.Nondeterminism {
			return f, true
		}
	}
	return Failure{}, false
}

func (d *Hunted) tally(v result.Verdict) {
	i := slices.IndexFunc(d.Checks, func(t Tally) bool { return t.Name == v.Name })
	if i < 0 {
		i = len(d.Checks)
		d.Checks = append(d.Checks, Tally{v.Name, map[sim.Verdict]int{}})
	}
	d.Checks[i].Runs[v.Verdict]++
}

// Total returns the number of runs.
func (d *Hunted) Total() int {
	n := d.Known
	for _, count := range d.Runs {
		n += count
	}
	return n
}

// Notes returns caveats on the verdicts, as sentences without a final period.
func (d *Hunted) Notes() []string {
	var notes []string
	if len(d.unfinished) > 0 {
		note := fmt.Sprintf("seed %d did not finish, and is undecided", d.unfinished[0])
		if len(d.unfinished) > 1 {
			note += " (also " + strings.Trim(fmt.Sprint(d.unfinished[1:]), "[]") + ")"
		}
		notes = append(notes, note+": "+strings.TrimSuffix(d.whyUnfinished, "."))
	}
	if total := d.Total(); 10*d.Distinct < 9*total && !d.repeatsOneRun() {
		notes = append(notes, fmt.Sprintf("only %d of the %d runs are distinct: the others have the digest of an earlier run", d.Distinct, total))
	}
	if d.Silent > 0 && d.Novelty != nil && d.Scenario.IsExternal() { // without a swarm, the runs have their own notes
		notes = append(notes, fmt.Sprintf("%d of the runs had no successful operation, and do not count toward the bound", d.Silent))
	}
	if len(d.Failures) == 0 && d.Quiet == d.Total() && !d.missedAllFaults() {
		notes = append(notes, "no fault was injected and no message was lost in any run, so only the fault-free case was tested (set faults or network.loss)")
	}
	if omitted := d.omissions(); len(d.Failures) == 0 && omitted != nil {
		notes = append(notes, "not tested: "+strings.Join(omitted, "; "))
	}
	if n := d.Runs[sim.LimitReached]; n > 0 && d.Novelty != nil {
		notes = append(notes, fmt.Sprintf("%d of the runs reached a limit and were checked only up to there, because of a message storm or a large simulation (limits.events). The first is %s", n, d.limited))
	}
	return slices.Concat(notes, d.notes, d.reserved.Notes(d.Total()), d.Scenario.Reservations())
}

// Unseen returns the checks that no run reached. The hunt has not tested the situations that they describe.
func (d *Hunted) Unseen() []string {
	var names []string
	for _, t := range d.Checks {
		if t.Runs[sim.Unseen] == t.Total() {
			names = append(names, t.Name)
		}
	}
	return names
}

// Unjudged returns the history checks that had nothing to check in any run. They are the subset of Unseen that are not
// properties.
func (d *Hunted) Unjudged() []string {
	return slices.DeleteFunc(d.Unseen(), func(name string) bool { return scenario.HadToJudge(name, sim.Unseen.String()) })
}

// KnownFailures returns a line for each entry of [Hunt.Known], with the number of runs that it has matched.
func (d *Hunted) KnownFailures() string { return d.failures.matches.Report(d.failures.known) }

// Drawn returns the settings that were sampled for a failing run, as key=value.
func (d *Hunted) Drawn(f Failure) []string { return d.drawn[f.Seed] }

// Worth states the upper bound on the failure rate that a hunt without a failure supports, by the rule of three (Hanley and
// Lippman-Hand, 1983). It counts only independently sampled runs that passed; runs with the same digest count as one.
// It returns "" if there are too few for a bound, or if the hunt is undecided.
func (d *Hunted) Worth() string {
	if d.clean <= 3 || len(d.Failures) > 0 || d.Known > 0 || len(d.unfinished) > 0 || !d.Doubts().Passed() {
		return ""
	}
	worth := fmt.Sprintf("no failure in %d distinct, independent runs: at most %.3g %% of such runs fail (95 %% confidence)", d.clean, 300/float64(d.clean))
	if d.Novelty != nil && !d.Scenario.Pace().Settles {
		worth += fmt.Sprintf("; this holds for the invariants, and liveness was checked in %d of them", d.mild)
	}
	return worth + d.leastChecked()
}

// leastChecked states the bound for the history check that had something to check in the fewest runs, unless those are all
// runs. Unjudged lists the checks without any such run.
func (d *Hunted) leastChecked() string {
	name := ""
	fewest := d.clean
	for _, t := range d.Checks {
		needsOperations := !scenario.HadToJudge(t.Name, sim.Unseen.String()) && t.Name != scenario.CheckProgress
		if n := d.checked[t.Name]; needsOperations && n > 0 && n < fewest {
			name = t.Name
			fewest = n
		}
	}
	switch {
	case name == "":
		return ""
	case fewest <= 3:
		return fmt.Sprintf("; %s was checked in only %d of them, which gives no bound", name, fewest)
	}
	return fmt.Sprintf("; %s was checked in only %d of them, so its bound is %.3g %%", name, fewest, 300/float64(fewest))
}

// Novelty describes the state coverage of a swarm hunt.
type Novelty struct {
	States int `json:"states"` // distinct abstract states reached
	Near   int `json:"near"`   // runs that continued from a rare state of an earlier run
	Lately int `json:"lately"` // the number of recent runs, at most 100
	New    int `json:"new"`    // recent runs that reached a new state

	news [100]bool
}

// add records the i-th run.
func (n *Novelty) add(i, news int, near bool) {
	n.States += news
	if near {
		n.Near++
	}
	n.news[i%len(n.news)] = news > 0
	n.Lately, n.New = min(i+1, len(n.news)), 0
	for _, was := range n.news {
		if was {
			n.New++
		}
	}
}

func (n *Novelty) String() string {
	return fmt.Sprintf("coverage: %d abstract states; %d of the last %d runs reached a new state; %d runs branched from a rare state", n.States, n.New, n.Lately, n.Near)
}
