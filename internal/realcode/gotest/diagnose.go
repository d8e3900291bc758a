package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"lightcone/internal/host/schedule"
	"lightcone/internal/search"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// This file ranks a failure by what it needs.

// diagnosis says what one group of failures needs.
type diagnosis struct {
	*group
	class   class
	needs   string   // continues the test's line in the summary; may be empty
	cause   string   // equal for the failures of a package that share an entry
	failure *outcome // before its schedule was shrunk
	report  string

	// These are nil if the schedule was not shrunk. If that was tried, err says why.
	shrinker *shrinker
	shrunk   *explanation
	err      error
}

// maxAlike is the number of subtests that are shrunk if they fail on one line. Further ones take the best diagnosis of those.
const maxAlike = 12

// diagnose ranks the failures of all tests. If the context has a deadline, they share the time.
func (s *session) diagnose(ctx context.Context) {
	var failed []*record
	for _, p := range s.packages {
		for _, r := range p.sorted() {
			if r.hasFailed() {
				failed = append(failed, r)
			}
		}
	}
	for i, r := range failed {
		s.progress.Set("shrinking the failure of %s (%d of %d)", r.name, i+1, len(failed))
		own, cancel := share(ctx, 2/float64(len(failed)-i+2)) // most need far less than an equal share
		s.diagnoseTest(own, r)
		cancel()
	}
}

// maxExplained is the number of a test's failures that get details.
const maxExplained = 8

func (s *session) diagnoseTest(ctx context.Context, r *record) {
	groups := r.groups()
	all := s.diagnoseAlways(ctx, r, groups)
	for i, g := range groups {
		explains := func(d *diagnosis) bool {
			return d.bug == g.bug && (d.class == flaky || d.class == alwaysFails || d.class == needsEarlier)
		}
		if slices.ContainsFunc(all, explains) {
			continue
		}
		// One bug may trip dozens of assertions.
		twin := slices.IndexFunc(all, func(d *diagnosis) bool { return d.hasRunsOf(g) })
		if len(all) >= maxExplained && twin >= 0 {
			all = append(all, all[twin].copyFor(g))
			continue
		}
		own, cancel := share(ctx, 2/float64(len(groups)-i+1))
		all = append(all, s.diagnoseGroup(own, r, g))
		cancel()
	}
	// Within a class, the order stays that of the groups, in which safety comes before liveness.
	position := func(d *diagnosis) int {
		if d.class == alwaysFails { // the test is not flaky, whatever else it has
			return -1
		}
		return int(d.class)
	}
	slices.SortStableFunc(all, func(a, b *diagnosis) int { return cmp.Compare(position(a), position(b)) })
	r.diagnoses = all
}

// diagnoseAlways ranks the groups that make a test fail with every seed.
func (s *session) diagnoseAlways(ctx context.Context, r *record, groups []*group) (all []*diagnosis) {
	if !r.failsWithEverySeed() {
		return nil
	}
	t := r.failing()
	groups = filter(groups, func(g *group) bool { return g.tally == t })
	if constant := filter(groups, func(g *group) bool { return r.isEverySeed(t, g.seeds) }); len(constant) > 0 {
		groups = constant // the others are flaky
	}
	earlier := s.neededTests(ctx, r)
	for _, g := range groups {
		d := &diagnosis{group: g, class: alwaysFails, failure: g.candidates[0], cause: g.candidates[0].signature()}
		if earlier != "" {
			d.class = needsEarlier
			d.needs = "fails on its own, and passes " + earlier
			d.cause = d.needs
		}
		all = append(all, d)
	}
	return all
}

func (s *session) diagnoseGroup(ctx context.Context, r *record, g *group) *diagnosis {
	if g.tally == &r.ordered {
		return s.diagnoseOrder(ctx, r, g)
	}
	failure := g.candidates[0]
	if alike := r.diagnosedAlike(failure); len(alike) >= maxAlike {
		return slices.MinFunc(alike, compareDiagnoses).copyFor(g)
	}
	candidates := g.candidates
	if narrowed := s.narrow(ctx, r, g, failure); narrowed != failure {
		candidates = append([]*outcome{narrowed}, candidates...)
	}
	return s.rankBest(ctx, r.p, g, candidates)
}

// copyFor returns the same diagnosis for a group that is not worth shrinking.
func (d *diagnosis) copyFor(g *group) *diagnosis {
	return &diagnosis{group: g, class: d.class, needs: d.needs, cause: d.cause, failure: g.candidates[0]}
}

// rankBest shrinks a few failures of a group, and returns the diagnosis that needs least.
func (s *session) rankBest(ctx context.Context, p *pkg, g *group, candidates []*outcome) (best *diagnosis) {
	for _, candidate := range candidates {
		if d := s.rank(ctx, p, g, candidate); best == nil || compareDiagnoses(d, best) < 0 {
			best = d
		}
		if best.class.leads() {
			break
		}
	}
	return best
}

// ways returns the leading diagnosis of each bug of a test. The same bug has another one if it occurs in another kind of process.
func (r *record) ways() (ways []*diagnosis) {
	for _, d := range r.diagnoses {
		if !slices.ContainsFunc(ways, func(other *diagnosis) bool { return other.bug == d.bug }) {
			ways = append(ways, d)
		}
	}
	return ways
}

// diagnosedAlike returns the diagnoses of the other subtests of a test's top-level test that have a failure's symptom.
func (r *record) diagnosedAlike(failure *outcome) (alike []*diagnosis) {
	for _, other := range r.p.families[r.top()] {
		for _, d := range other.diagnoses {
			if d.shrunk != nil && d.failure.symptom == failure.symptom && d.tally != &other.ordered {
				alike = append(alike, d)
			}
		}
	}
	return alike
}

func compareDiagnoses(a, b *diagnosis) int {
	return cmp.Or(cmp.Compare(a.class, b.class), cmp.Compare(a.delay(), b.delay()))
}

// best returns the failure with the shortest schedule so far.
func (d *diagnosis) best() *outcome {
	if d.shrunk == nil {
		return d.failure
	}
	return d.shrunk.outcome
}

// delay returns the sum of the delays that the shrunk schedule has.
func (d *diagnosis) delay() time.Duration {
	if d.shrunk == nil {
		return math.MaxInt64
	}
	return delayOf(d.shrinker.Best)
}

func delayOf(script schedule.Decisions) (sum time.Duration) {
	for _, decision := range script {
		sum += decision.Delay
	}
	return sum
}

// rank shrinks one failure, and takes its class from what is left.
func (s *session) rank(ctx context.Context, p *pkg, g *group, failure *outcome) *diagnosis {
	d := &diagnosis{group: g, failure: failure, cause: failure.signature()}
	s.shrink(ctx, p, d)
	ctx, cancel := s.withTimeLimit(ctx, shrinkingTime)
	defer cancel()
	k := d.shrinker
	x := d.shrunk
	switch {
	case failure.symptom == raceSymptom: // no timing makes a data race harmless
	case x == nil:
		if failure.in.LongestDelay > 0 || failure.in.ShortReads > 0 || d.err != nil {
			d.class = unshrunk
		}
	case x.after > maxHolds:
		d.class = unshrunk
		d.needs = fmt.Sprintf("%d switches remain", x.after)
		if d.delay() > 0 {
			d.needs += fmt.Sprintf(", with delays of %v in all", briefly(d.delay()))
		}
	case d.delay() > schedule.ShortDelay && !k.outlastsOnlyWork(ctx):
		d.class = needsLongDelay
		d.needs = "needs " + x.delays(d.delay())
		d.cause = fmt.Sprintf("%s %.1g", x.cause(), d.delay().Seconds())
	case x.in.ShortReads > 0 && k.passesWith(ctx, withoutShortReads):
		d.class = needsShortRead
		d.needs = "needs " + shortRead
	default:
		s.rankLeading(ctx, d)
	}
	return d
}

// rankLeading completes the diagnosis of a failure that needs nothing unusual of the machine.
func (s *session) rankLeading(ctx context.Context, d *diagnosis) {
	const calendarsTried = 3
	if d.needs = d.shrinker.calendarNeeds(ctx, s.passingSeeds(d.group, calendarsTried)); d.needs != "" {
		d.class = dependsOnCalendar
		d.cause = d.needs
		return
	}
	x := d.shrunk
	d.cause = x.cause()
	switch {
	case d.delay() > schedule.ShortDelay:
		d.needs = "needs " + x.delays(d.delay()) + ", which outlasts no timer"
	case d.delay() > 0:
		d.needs = "needs " + x.delays(d.delay())
	case len(x.holds) > 0:
		d.needs = "needs a switch " + x.whereAlone(x.mainHold())
	default:
		d.shrinker.elaborate(ctx, x)
		if len(x.needs) > 0 {
			d.needs = "depends on " + prose.And(x.needs)
		}
	}
}

// passingSeeds returns the first few seeds with which a test has not had a group's failure.
func (s *session) passingSeeds(g *group, most int) (seeds []uint64) {
	for n := 0; n < g.runs && len(seeds) < most; n++ {
		if seed := s.FirstSeed + uint64(n); !slices.Contains(g.seeds, seed) {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

// errLost means that the shrunk schedule did not fail when it was traced.
var errLost = errors.New("the shrunk schedule does not fail every time")

// shrink shrinks the schedule of a diagnosis, unless that has been tried or is turned off.
func (s *session) shrink(ctx context.Context, p *pkg, d *diagnosis) {
	if d.shrunk != nil || d.err != nil || s.Shrink == 0 {
		return
	}
	k, err := s.newShrinker(ctx, p, d.target, d.failure)
	if err == nil {
		limit := shrinkingTime
		if s.Runs == 1 {
			limit *= replayFactor
		}
		// A slow test may have no time to shrink fully, but it gets its trace.
		most, cancel := share(ctx, 0.75)
		defer cancel()
		k.reduce(most, limit)
		if d.shrunk = k.explain(ctx); d.shrunk != nil {
			d.shrinker = k
			return
		}
		err = errLost
	}
	if ctx.Err() == nil {
		d.err = err
	}
}

// outlastsOnlyWork reports whether the delays must outlast computation, and no timer or deadline. A faster machine then
// fails with shorter delays. Such a test lacks synchronization, and a longer timeout would not fix it.
func (k *shrinker) outlastsOnlyWork(ctx context.Context) bool {
	shorter := slices.Clone(k.Best)
	for i := range shorter {
		shorter[i].Delay /= 4
	}
	fast := k.job
	fast.Speedup = 8
	return k.tryJob(ctx, fast, shorter) != nil && k.tryJob(ctx, fast, nil) == nil && k.try(ctx, shorter) == nil && ctx.Err() == nil
}

// signature is equal for failures that happen at one place, with one message.
func (o *outcome) signature() string {
	text := o.symptom + " " + o.text()
	switch {
	case o.ended && len(o.in.Goroutines) > 0:
		text += " " + panicPlace(o.in.Goroutines[0])
	case o.ended, o.symptom == failureAt:
		text += " " + o.test // the place is unknown
	}
	return text
}

// mainHold returns the hold with the longest delay, or else the last one. The earlier ones mostly set the scene.
func (x *explanation) mainHold() hold {
	main := x.holds[0]
	for _, h := range x.holds {
		if h.Delay >= main.Delay {
			main = h
		}
	}
	return main
}

// cause is equal for schedules whose main holds are at one line.
func (x *explanation) cause() string {
	if len(x.holds) == 0 {
		return x.signature()
	}
	e := x.trace.Events[x.mainHold().start]
	frame := cmp.Or(x.trace.Sites[e.Site].Frame, x.trace.Goroutines[e.At.Task].Created)
	if frame.File == "" {
		return x.signature()
	}
	return fmt.Sprintln(frame.File, frame.Line)
}

// delays describes the delays of a schedule by their sum, and the place of the longest.
func (x *explanation) delays(sum time.Duration) string {
	text := fmt.Sprint("a delay of ", briefly(sum))
	if len(x.holds) == 0 {
		return text
	}
	longest := x.mainHold()
	if longest.Delay < sum {
		text = fmt.Sprintf("delays of %v in all, the longest", briefly(sum))
	}
	return text + " " + x.whereAlone(longest)
}

func briefly(d time.Duration) sim.Time { return search.Briefly(sim.Time(d)) }
