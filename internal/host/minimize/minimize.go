// Package minimize shrinks a schedule of goroutines to the few decisions that a failure needs.
package minimize

import (
	"context"
	"slices"
	"time"

	"lightcone/internal/host/schedule"
	"lightcone/internal/search"
	"lightcone/internal/search/pool"
	"lightcone/sim"
)

// Shrinker reduces the schedule of one failure.
type Shrinker struct {
	// Fails runs a script, and reports whether the failure recurs. Several goroutines call it at once. The script is never nil.
	Fails   func(context.Context, schedule.Decisions) (digest uint64, fails bool)
	Workers int // 0 means one for each core
	Budget  int // the limit on Runs

	Best schedule.Decisions // the shortest script that is known to fail; the caller sets the first
	Runs int
}

// startupCost is the work that takes as long as starting a process. It keeps the search's reruns rare.
const startupCost = 20_000

// symptom is that of every script that fails.
const symptom = "the failure"

// Shrink makes k.Best as short as it can. Removing decisions alone often stops at a chain in which each goroutine waits for
// the next. It therefore alternates with making the waits longer, and with trying a few decisions on their own.
func (k *Shrinker) Shrink(ctx context.Context) {
	recorded := k.Best
	k.takeFirst(ctx, []schedule.Decisions{{}, recorded.Delays()})
	k.Remove(ctx)
	for k.takeFirst(ctx, lengthened(k.Best)) {
		k.Remove(ctx)
	}
	if len(k.Best) > 1 {
		k.takeFirst(ctx, singles(k.Best, recorded))
	}
	if len(k.Best) > 2 {
		k.takeFirst(ctx, pairs(k.Best))
	}
}

func (k *Shrinker) left() int { return k.Budget - k.Runs }

// takeFirst takes the first of the scripts that fails, and reports whether there was one.
func (k *Shrinker) takeFirst(ctx context.Context, scripts []schedule.Decisions) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	scripts = scripts[:max(0, min(len(scripts), k.left()))]
	i := 0
	try := func(script schedule.Decisions) bool {
		_, fails := k.Fails(ctx, script)
		return fails
	}
	for fails := range pool.InOrder(k.Workers, slices.Values(scripts), try) {
		if ctx.Err() != nil {
			break
		}
		k.Runs++
		if fails {
			k.Best = scripts[i]
			cancel()
			return true
		}
		i++
	}
	return false
}

// untilIdle returns a decision by which the goroutine waits for as long as any other can run.
func untilIdle(d schedule.Decision) schedule.Decision {
	return schedule.Decision{At: d.At, Until: schedule.Idle, Time: d.Time}
}

// maxLengthened is the length of a script up to which each of its decisions is changed in turn.
const maxLengthened = 30

// lengthened returns variants of a script in which goroutines wait until all others are blocked.
func lengthened(script schedule.Decisions) (variants []schedule.Decisions) {
	changed := 0
	for i, d := range script {
		if d.Until == schedule.Idle {
			continue
		}
		if d.Delay == 0 {
			changed++
		}
		if len(script) <= maxLengthened {
			one := slices.Clone(script)
			one[i] = untilIdle(d)
			variants = append(variants, one)
		}
	}
	if changed > 1 {
		variants = slices.Insert(variants, 0, allUntilIdle(script))
	}
	return variants
}

// singles returns scripts of one decision each: first those of the best script in several strengths, and then those of
// the original run, from its end.
func singles(best, recorded schedule.Decisions) (scripts []schedule.Decisions) {
	const limit = 300
	for _, d := range best[:min(len(best), maxLengthened)] {
		scripts = append(scripts, schedule.Decisions{untilIdle(d)})
		if d.Delay > 0 {
			longer := d
			longer.Delay *= time.Duration(min(len(best), 8))
			scripts = append(scripts, schedule.Decisions{longer})
		}
	}
	if len(recorded) <= limit {
		for _, d := range slices.Backward(recorded) {
			scripts = append(scripts, schedule.Decisions{untilIdle(d)})
		}
	}
	return scripts
}

// pairs returns each pair of a short script's decisions.
func pairs(best schedule.Decisions) (scripts []schedule.Decisions) {
	if len(best) > maxLengthened/2 {
		return nil
	}
	for i, first := range best {
		for _, second := range best[i+1:] {
			scripts = append(scripts, schedule.Decisions{first, second}, schedule.Decisions{untilIdle(first), untilIdle(second)})
		}
	}
	return scripts
}

// Remove has the search remove decisions from the best script.
func (k *Shrinker) Remove(ctx context.Context) {
	if len(k.Best) == 0 || k.left() <= 0 {
		return
	}
	system := scripted{k, k.Best}
	minimizer := search.Search{System: system, Workers: k.Workers}
	m, err := minimizer.Minimize(ctx, search.Trial{}, symptom, search.Limits{Budget: k.left()})
	if err == nil {
		k.Runs += m.Runs
		k.Best = system.kept(m.Best.Trial.Choices)
	}
}

// scripted is the search.System whose choices are the decisions of a script, by index.
type scripted struct {
	k      *Shrinker
	script schedule.Decisions
}

func (scripted) Traits(search.Trial) search.Traits { return search.Traits{Startup: startupCost} }

func (c scripted) indexes(ranges []search.Choices) (all []uint64) {
	if ranges == nil {
		ranges = []search.Choices{{Last: uint64(len(c.script) - 1)}}
	}
	for _, r := range ranges {
		for i := r.First; i <= r.Last; i++ {
			all = append(all, i)
		}
	}
	return all
}

func (c scripted) kept(ranges []search.Choices) schedule.Decisions {
	script := schedule.Decisions{}
	for _, i := range c.indexes(ranges) {
		script = append(script, c.script[i])
	}
	return script
}

// maxRanges is about the number of ranges into which a script is divided.
const maxRanges = 64

func (c scripted) Run(ctx context.Context, t search.Trial) (*search.Outcome, error) {
	digest, fails := c.k.Fails(ctx, c.kept(t.Choices))
	if !fails {
		return &search.Outcome{}, ctx.Err()
	}
	result := &search.Outcome{Verdict: sim.Violation, Symptom: symptom, Digest: digest}
	indexes := c.indexes(t.Choices)
	size := len(indexes)/maxRanges + 1
	for _, i := range indexes {
		last := len(result.Choices) - 1
		if last < 0 || result.Choices[last].Count == size || result.Choices[last].Last+1 != i {
			result.Choices = append(result.Choices, search.Choices{First: i, At: c.script[i].Time})
			last++
		}
		result.Choices[last].Last = i
		result.Choices[last].Count++
	}
	return result, nil
}
