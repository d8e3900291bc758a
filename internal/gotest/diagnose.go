package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"lightcone/internal/prose"
	"lightcone/internal/search"
	"lightcone/sim"
)

// This file ranks a failure by what it needs.

// diagnosis says what one symptom of a test needs.
type diagnosis struct {
	class   class
	needs   string   // continues the test's line in the summary; may be empty
	cause   string   // equal for the failures of a package that share an entry
	tally   *tally   // that has counted the symptom
	failure *outcome // before its schedule was shrunk

	// These are nil if the schedule was not shrunk. If that was tried, err says why.
	shrinker *shrinker
	shrunk   *explanation
	err      error
}

// shortDelay is the longest sum of delays that ordinary machines show. It leaves room to outlast a wait of 2 ms.
const shortDelay = 2500 * time.Microsecond

// mostAlike is the number of subtests that are shrunk if they fail on one line. Further ones take the best diagnosis of those.
const mostAlike = 12

// diagnose ranks the failures of all tests. If the context has a deadline, they share the time.
func (s *session) diagnose(ctx context.Context) {
	var failed []*record
	for _, p := range s.packages {
		for _, r := range p.sorted() {
			r.forgetForeignExits()
			if len(r.failing().failures) > 0 {
				failed = append(failed, r)
			}
		}
	}
	for i, r := range failed {
		s.progress.set("shrinking the failure of %s (%d of %d)", r.name, i+1, len(failed))
		own, cancel := share(ctx, 2/float64(len(failed)-i+2)) // most need far less than an equal share
		s.diagnoseTest(own, r)
		cancel()
	}
}

func (s *session) diagnoseTest(ctx context.Context, r *record) {
	var all []*diagnosis
	tallies := r.tallies()
	if r.failsWithEverySeed() {
		all = []*diagnosis{s.diagnoseAlways(ctx, r)}
		tallies = nil
		if all[0].class == needsEarlier { // only there does it get far enough to fail in other ways
			tallies = []*tally{&r.ordered}
		}
	}
	for _, t := range tallies {
		for _, failure := range t.failures {
			explains := func(d *diagnosis) bool {
				return d.failure.symptom == failure.symptom && (d.class == flaky || d.class == needsEarlier)
			}
			if !slices.ContainsFunc(all, explains) {
				all = append(all, s.diagnoseSymptom(ctx, r, t, failure))
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *diagnosis) int { return cmp.Compare(a.class, b.class) })
	r.diagnoses = all
}

// diagnoseAlways ranks a test that fails with every seed.
func (s *session) diagnoseAlways(ctx context.Context, r *record) *diagnosis {
	t := r.failing()
	d := &diagnosis{class: alwaysFails, tally: t, failure: t.failures[0], cause: t.failures[0].signature()}
	if earlier := s.neededTests(ctx, r); earlier != "" {
		d.class = needsEarlier
		d.needs = "fails on its own, and passes " + earlier
		d.cause = d.needs
	}
	return d
}

// diagnoseSymptom shrinks a few failures like the given one, and returns the diagnosis that needs least.
func (s *session) diagnoseSymptom(ctx context.Context, r *record, t *tally, failure *outcome) (best *diagnosis) {
	defer func() { best.tally = t }()
	if t == &r.ordered {
		return s.diagnoseOrder(ctx, r, failure)
	}
	if alike := r.diagnosedAlike(failure); len(alike) >= mostAlike {
		other := slices.MinFunc(alike, compareDiagnoses)
		return &diagnosis{class: other.class, needs: other.needs, cause: other.cause, failure: failure}
	}
	candidates := t.candidates[failure.symptom]
	if narrowed := s.narrow(ctx, r, t, failure); narrowed != failure {
		candidates = append([]*outcome{narrowed}, candidates...)
	}
	for _, candidate := range candidates {
		if d := s.rank(ctx, r, candidate); best == nil || compareDiagnoses(d, best) < 0 {
			best = d
		}
		if best.class.leads() {
			break
		}
	}
	return best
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

// delay returns the sum of the delays that the shrunk schedule has.
func (d *diagnosis) delay() (sum time.Duration) {
	if d.shrunk == nil {
		return math.MaxInt64
	}
	for _, decision := range d.shrinker.Best {
		sum += decision.Delay
	}
	return sum
}

// rank shrinks one failure, and takes its class from what is left.
func (s *session) rank(ctx context.Context, r *record, failure *outcome) *diagnosis {
	d := &diagnosis{failure: failure, cause: failure.signature()}
	s.shrink(ctx, r.p, d)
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
	case x.after > mostHolds:
		d.class = unshrunk
		d.needs = fmt.Sprintf("%d switches remain", x.after)
		if d.delay() > 0 {
			d.needs += fmt.Sprintf(", with delays of %v in all", briefly(d.delay()))
		}
	case d.delay() > shortDelay && !k.outlastsOnlyWork(ctx):
		d.class = needsLongDelay
		d.needs = "needs " + x.delays(d.delay())
		d.cause = fmt.Sprintf("%s %.1g", x.cause(), d.delay().Seconds())
	case x.in.ShortReads > 0 && k.passesWith(ctx, withoutShortReads):
		d.class = needsShortRead
		d.needs = "needs " + shortRead
	default:
		s.rankLeading(ctx, r, d)
	}
	return d
}

// rankLeading completes the diagnosis of a failure that needs nothing unusual of the machine.
func (s *session) rankLeading(ctx context.Context, r *record, d *diagnosis) {
	const calendarsTried = 3
	if d.needs = d.shrinker.calendarNeeds(ctx, s.passingSeeds(r, calendarsTried)); d.needs != "" {
		d.class = dependsOnCalendar
		d.cause = d.needs
		return
	}
	x := d.shrunk
	d.cause = x.cause()
	switch {
	case d.delay() > shortDelay:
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

// passingSeeds returns the first few seeds with which a test has not failed.
func (s *session) passingSeeds(r *record, most int) (seeds []uint64) {
	for n := 0; n < r.seeds() && len(seeds) < most; n++ {
		if seed := s.FirstSeed + uint64(n); !slices.Contains(r.failing().failedSeeds, seed) {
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
	k, err := s.newShrinker(ctx, p, d.failure)
	if err == nil {
		limit := shrinkingTime
		if s.Runs == 1 {
			limit *= replayFactor
		}
		// A slow test may have no time to shrink fully, but it gets its trace.
		most, cancel := share(ctx, 0.75)
		defer cancel()
		for _, step := range []func(context.Context){k.Shrink, k.refine} {
			limited, cancel := s.withTimeLimit(most, limit)
			step(limited)
			cancel()
		}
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
	text := o.symptom + " " + o.identity()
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
