package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/runs"
)

// A Question is a run or a sweep as the user asked for it. Its methods suggest quicker commands, and open each one first, so
// that they suggest none that would be refused. Advice is empty or starts with a new line. A nil question has no advice.
type Question struct {
	*Env
	Arg     string
	Options sweep.Options // a run has only Set
	Seed    uint64        // of a run
	Sweep   *sweep.Sweep  // nil for a run

	CanStress func(*sweep.Sweep) bool // reports whether the command stress takes a sweep as a store
}

// ForRareFaults returns the commands that skip the time between faults, if that is most of a run. eventRate is the number
// of events in a virtual second, or 0 if it is unknown.
func (q *Question) ForRareFaults(p *scenario.Plan, eventRate float64) string {
	const minGain = 10
	s := p.Scenario
	window := windowFor(p)
	simulated := window.Seconds() * float64(len(p.Faults)+1)
	if q == nil || s.IsExternal() || minGain*simulated > time.Duration(s.Duration).Seconds() {
		return ""
	}
	advice := ""
	if len(s.Failures().Components) > 0 {
		advice += suggestion("this computes the downtime per year from the scenario's random crashes", q.stressCommand())
	}
	hasWindow := s.Availability != nil && s.Availability.Window > 0
	if hasWindow || eventRate*simulated > float64(p.Config.Limits.Events) {
		return advice
	}
	sets := []string{"availability.window=" + amount.Short(window)}
	if s.Clients != nil {
		if q.namesOtherMetrics() {
			return advice
		}
		sets = append(sets, "clients=null")
	}
	return advice + suggestion("this simulates only the time around the faults, for availability by time", q.commandWith(q.Options, sets...))
}

// windowFor returns a time in which the service settles after a fault.
func windowFor(p *scenario.Plan) time.Duration {
	const minimum = 10 * time.Second
	if p.Instance.Progress == nil {
		return minimum
	}
	return max(minimum, p.Instance.Progress.Settles.Round(time.Second))
}

// namesOtherMetrics reports whether a sweep asks for metrics that may need clients.
func (q *Question) namesOtherMetrics() bool {
	needsClients := func(ref string) bool {
		isByTime := func(name string) bool { return name != result.ByRequestName && runs.RefersTo(ref, name) }
		return !slices.ContainsFunc(result.OfAvailability, isByTime)
	}
	return q.Sweep != nil && slices.ContainsFunc(q.Sweep.Scenario.NamedMetrics(), needsClients)
}

// fewestSeeds give a confidence interval.
const fewestSeeds = 2

// shortened returns a command that takes a share of the time, and asks the same question. Fewer seeds only widen the confidence
// intervals, so a sweep gives up those first.
func (q *Question) shortened(p *scenario.Plan, share float64) string {
	if q == nil {
		return ""
	}
	fewer := q.Options
	if q.Sweep != nil && q.Sweep.Seeds().Count > fewestSeeds {
		all := float64(q.Sweep.Seeds().Count)
		seeds := int(share * all)
		fewer.Seeds = strconv.Itoa(max(seeds, fewestSeeds))
		if seeds >= fewestSeeds {
			return suggestion("this takes about a minute, with fewer seeds", q.commandWith(fewer))
		}
		share *= all / fewestSeeds
	}
	if advice := q.withShorterRuns(p, fewer, share); advice != "" || fewer.Seeds == q.Options.Seeds {
		return advice
	}
	return suggestion("this is quicker, with fewer seeds", q.commandWith(fewer))
}

// belowLimit returns the command with a share of the duration, for runs that limits.events would stop.
func (q *Question) belowLimit(p *scenario.Plan, share float64) string {
	if q == nil {
		return ""
	}
	return q.withShorterRuns(p, q.Options, share)
}

// withShorterRuns returns the command with some options and a share of the run's duration, or "" if that would change the question.
func (q *Question) withShorterRuns(p *scenario.Plan, o sweep.Options, share float64) string {
	if q.Sweep != nil && slices.ContainsFunc(q.Sweep.Factors, func(f runs.Factor) bool { return f.Name == "duration" }) {
		return ""
	}
	duration := roundDown(SaturatedDuration(share * time.Duration(p.Scenario.Duration).Seconds()))
	set := "duration=" + amount.Short(duration)
	long := q.scenarios(o)
	short := q.scenarios(withSets(o, set))
	if len(short) == 0 || !slices.EqualFunc(long, short, asksTheSame) {
		return ""
	}
	return suggestion("this shorter form takes about a minute or less", q.commandWith(o, set))
}

// scenarios returns the scenario of the run with some options, or those of the sweep's first points. It returns nil if they would
// be refused.
func (q *Question) scenarios(o sweep.Options) (list []*scenario.Scenario) {
	if q.Sweep == nil {
		s, _, err := q.Catalog.Open(q.Arg, o.Set...)
		if err != nil {
			return nil
		}
		return []*scenario.Scenario{s}
	}
	w, err := sweep.New(q.Catalog, q.Arg, o)
	if err != nil {
		return nil
	}
	const maxPoints = 100
	for point := range min(w.Scenario.Vary.Size(), maxPoints) {
		at, err := w.At(w.Point(point))
		if err != nil {
			return nil
		}
		list = append(list, at)
	}
	return list
}

// asksTheSame reports whether a scenario still measures the same with a shorter duration. It must keep its warm-up, measure for
// at least as long again, and have time for each fault that happens once.
func asksTheSame(long, short *scenario.Scenario) bool {
	if short.WarmUp != long.WarmUp || short.Duration < 2*short.WarmUp {
		return false
	}
	return slices.EqualFunc(long.Faults, short.Faults, func(before, after scenario.Fault) bool {
		return endOf(before) >= long.Duration || endOf(after) < short.Duration
	})
}

// endOf returns when a fault at a given time ends, or begins if it has no end. It returns 0 for any other fault.
func endOf(f scenario.Fault) document.Duration {
	switch {
	case f.At == nil:
		return 0
	case f.For == nil:
		return *f.At
	}
	return *f.At + *f.For
}

// ForLongSweep returns the advice for rare faults, or else the command with a share of the seeds.
func (q *Question) ForLongSweep(share float64) string {
	if q == nil {
		return ""
	}
	at, err := q.Sweep.At(q.Sweep.Point(0))
	if err != nil {
		return ""
	}
	p, err := at.Plan(q.Sweep.Seeds().First)
	if err != nil {
		return ""
	}
	if advice := q.ForRareFaults(p, 0); advice != "" {
		return advice
	}
	if share >= 1 { // the sweep is large, but not slow
		return ""
	}
	return q.shortened(p, share)
}

// stressCommand returns the command stress for the scenario, or "" if stress would refuse it.
func (q *Question) stressCommand() string {
	isDuration := func(set string) bool { return precedence.Path(set) == "duration" } // stress would warn of it
	o := sweep.Options{Set: slices.DeleteFunc(slices.Clone(q.Options.Set), isDuration), Vary: q.Options.Vary}
	w, err := sweep.New(q.Catalog, q.Arg, o)
	if err != nil || !q.CanStress(w) {
		return ""
	}
	return q.CommandOn("stress", q.Arg) + flagsOf(o)
}

// commandWith returns the user's command with some options and further overrides, or "" if it would be refused.
func (q *Question) commandWith(o sweep.Options, sets ...string) string {
	o = withSets(o, sets...)
	if q.Sweep == nil {
		if _, _, err := q.Catalog.Open(q.Arg, o.Set...); err != nil {
			return ""
		}
		return fmt.Sprintf("%s --seed %d%s", q.CommandOn("run", q.Arg), q.Seed, flagsOf(o))
	}
	w, err := sweep.New(q.Catalog, q.Arg, o)
	if err != nil {
		return ""
	}
	out := filepath.Join("out", w.Scenario.Name+"-"+w.Key()[:6]) // the usual folder belongs to the sweep that is interrupted
	return q.CommandOn("sweep", q.Arg) + flagsOf(o) + " --out " + PathArgument(out)
}

// withSets returns options with further overrides, in place of those that they replace.
func withSets(o sweep.Options, sets ...string) sweep.Options {
	for _, set := range sets {
		key := precedence.Path(set)
		isReplaced := func(old string) bool {
			return precedence.Path(old) == key || precedence.Contains(key, precedence.Path(old))
		}
		o.Set = append(slices.DeleteFunc(slices.Clone(o.Set), isReplaced), set)
	}
	return o
}

// flagsOf returns options as they are typed, each after a space.
func flagsOf(o sweep.Options) string {
	var text strings.Builder
	add := func(flag string, values ...string) {
		for _, value := range values {
			if value != "" {
				fmt.Fprintf(&text, " --%s %s", flag, sweep.ShellQuoted(value))
			}
		}
	}
	add("set", o.Set...)
	add("vary", o.Vary...)
	add("seeds", o.Seeds)
	add("metric", o.Measure...)
	add("goal", o.Goals...)
	if o.Full {
		text.WriteString(" --full")
	}
	return text.String()
}

// suggestion introduces a command, unless it is "".
func suggestion(purpose, command string) string {
	if command == "" {
		return ""
	}
	return "\n" + purpose + ":\n  " + command
}
