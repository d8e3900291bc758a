package restage

import (
	"cmp"
	"context"
	"math"
	"slices"

	"lightcone/internal/search"
	"lightcone/internal/search/adversary"
	"lightcone/internal/search/pool"
	"lightcone/sim"
)

// restager holds the state of minimizing one failure.
type restager struct {
	Stage
	ctx     context.Context
	symptom string
	limits  search.Limits

	first, best search.Run
	// current is the run that candidates start from. It has as many faults as the best, but may be a little longer, since another
	// run of the same size may have more slack.
	current search.Run

	moves      []sim.Action // the faults that new scripts use; they outlast the runs that had them
	winner     *script      // the last script whose run has become the best, or nil
	servers    int          // the number of servers that those two are for
	candidates int          // so far; each has its own random stream

	runs   int
	events uint64
	err    error // once set, no further run starts
}

// forRestage identifies the random streams of the candidates.
const forRestage = 0x68

// A candidate is a run that may replace the best.
type candidate struct {
	trial     search.Trial     // after the run of a script, it has the faults that the script has applied
	script    *script          // nil for an edit
	model     *adversary.Model // for the script
	isSimpler bool             // its settings are simpler than those of the best run

	fails  bool
	events uint64
	err    error
}

// FaultsOf returns the number of faults and message faults of a run.
func FaultsOf(r search.Run) int {
	s := search.SizeOf(r.Outcome)
	return s.Faults + s.MessageFaults
}

// patience returns for how many events the search goes on without progress. Each further fault makes it likelier that a run with
// fewer exists. With a fault or two, it only looks briefly for a shorter run.
func (r *restager) patience() uint64 {
	const (
		runsForLength = 200
		forLength     = 100_000
		forThree      = 400_000
		mostDoublings = 8
	)
	if faults := FaultsOf(r.best); faults >= 3 {
		return forThree << min(faults-3, mostDoublings)
	}
	return min(runsForLength*(r.best.Outcome.Events+r.Setup), forLength)
}

// search tries candidates until the best run is small enough, until some events are spent, or until it has long found nothing
// better.
func (r *restager) search(events uint64, isSmallEnough func() bool) {
	last := r.events + events
	improved := r.events
	isDone := func() bool {
		return r.err != nil || r.events >= last || r.events-improved >= r.Effort*r.patience() || isSmallEnough()
	}
	progress := r.best // small gains add up
	r.current = r.best
	for !isDone() {
		ref := r.watch(r.current)
		if ref == nil {
			return
		}
		start := r.candidates
		try := func(i int) candidate { return r.try(ref, start+i) }
		for c := range pool.InOrder(r.Workers, pool.UpTo(math.MaxInt32), try) {
			r.candidates++
			r.count(c.events)
			r.err = c.err
			isTaken := c.fails && r.consider(c)
			if isTaken && (c.isSimpler || isWithin(r.best, progress, progress.Outcome.Events*3/4)) {
				progress = r.best
				improved = r.events
			}
			if isTaken || isDone() {
				break
			}
		}
	}
	if FaultsOf(r.best) > someFaults {
		return
	}
	if tidier := r.tidy(r.best); tidier.Outcome != r.best.Outcome && r.isKept(tidier) {
		r.best = tidier
	}
}

// resize adapts the moves and the winning script to a number of servers, which simpler settings may have changed.
func (r *restager) resize(servers int) {
	z := resizing{from: r.servers, to: servers}
	r.servers = servers
	r.moves = z.faults(r.moves)
	r.winner = z.script(r.winner)
}

func (r *restager) count(events uint64) {
	r.runs++
	r.events += events + r.Setup
	r.Progress.CountRun()
}

// try makes the run of the i-th candidate. It is called on a worker.
func (r *restager) try(ref *reference, i int) candidate {
	if err := r.ctx.Err(); err != nil {
		return candidate{err: err}
	}
	rand := sim.NewRand(ref.Trial.Seed, sim.ForStudy, forRestage, uint64(i))
	c := ref.candidate(&rand)
	if ref.longest > 0 {
		c.trial.Until = min(c.trial.Until, ref.longest)
	}
	t := c.trial
	t.MaxEvents = ref.room()
	var played *performance
	if c.script != nil {
		played = newPerformance(c.script, c.model)
		t.Director = played
	}
	o, err := r.Screen.Run(r.ctx, t)
	if err != nil {
		return candidate{err: err}
	}
	if played != nil {
		c.trial.Faults = played.applied
		c.trial.Until = cmp.Or(played.ended, t.Until)
	}
	c.fails = o.Shows(r.symptom)
	c.events = o.Events
	return c
}

// consider takes a candidate that has failed, if it is no larger than the best run once it has lost its idle faults.
func (r *restager) consider(c candidate) bool {
	run, ok := r.confirm(c.trial)
	if !ok {
		return false
	}
	run = r.prune(run)
	events := r.best.Outcome.Events
	isNew := c.isSimpler || run.Outcome.Digest != r.current.Outcome.Digest
	if !isNew || !isWithin(run, r.best, events+events/4) || !r.isKept(run) {
		return false
	}
	r.current = run
	if c.script != nil {
		r.resize(c.model.Servers)
		r.winner = c.script
	}
	if c.isSimpler || isWithin(run, r.best, events-1) {
		r.best = run
		if r.limits.Progress != nil {
			r.limits.Progress(r.runs, r.result())
		}
	}
	return true
}

// isWithin reports whether a run has fewer faults than another, or else as many and at most some events.
func isWithin(run, other search.Run, events uint64) bool {
	return FaultsOf(run) < FaultsOf(other) || FaultsOf(run) == FaultsOf(other) && run.Outcome.Events <= events
}

// confirm runs a trial in the usual way, and reports whether it fails and is legal. The result lacks what follows the failure.
func (r *restager) confirm(t search.Trial) (search.Run, bool) {
	if r.err != nil {
		return search.Run{}, false
	}
	t.MaxEvents = search.Room(r.best.Outcome.Events)
	var o *search.Outcome
	if o, r.err = r.System.Run(r.ctx, t); r.err != nil {
		return search.Run{}, false
	}
	r.count(o.Events)
	t.MaxEvents = 0
	if o.CutShort {
		t.Until = o.End + 1
		t.Faults = search.Before(t.Faults, t.Until)
		t.Branches = search.Before(t.Branches, t.Until)
	}
	run := search.Run{Trial: t, Outcome: o}
	return run, o.Shows(r.symptom) && (r.limits.Admits == nil || r.limits.Admits(run))
}

// prune removes each outage and message fault without which a run still fails.
func (r *restager) prune(run search.Run) search.Run {
	for _, f := range slices.Backward(run.Outcome.MessageFaults) {
		t := run.Trial
		t.MessageFaults = slices.DeleteFunc(slices.Clone(t.MessageFaults), func(name sim.MessageName) bool { return name == f.Name })
		if smaller, ok := r.confirm(t); ok && FaultsOf(smaller) < FaultsOf(run) {
			run = smaller
		}
	}
	for i := len(search.Outages(run.Trial.Faults)) - 1; i >= 0; i-- {
		outages := search.Outages(run.Trial.Faults)
		if i >= len(outages) { // the last removal has made the run fail sooner
			continue
		}
		t := run.Trial
		t.Faults = search.Merge(slices.Delete(outages, i, i+1)...)
		if smaller, ok := r.confirm(t); ok && FaultsOf(smaller) <= FaultsOf(run) {
			run = smaller
		}
	}
	return run
}

// tidy replaces each fault of links with one that a summary tells more plainly, if the run then still fails.
func (r *restager) tidy(run search.Run) search.Run {
	model := r.Model(run.Trial)
	amongServers := func(a sim.Action) (sim.Action, bool) { return withoutClients(a, model.Servers) }
	partition := func(a sim.Action) (sim.Action, bool) { return asCut(a) }
	for _, plainer := range []func(sim.Action) (sim.Action, bool){amongServers, partition} {
		for i := 0; i < len(run.Trial.Faults); i++ {
			fault, ok := plainer(run.Trial.Faults[i].Action)
			if !ok || !model.MayInject(fault) {
				continue
			}
			t := run.Trial
			t.Faults = slices.Clone(t.Faults)
			t.Faults[i].Action = fault
			if tidier, ok := r.confirm(t); ok && isWithin(tidier, run, run.Outcome.Events*9/8) {
				run = tidier
			}
		}
	}
	return run
}

// isKept reports whether a run has the failure that Limits.Keep describes.
func (r *restager) isKept(run search.Run) (ok bool) {
	if r.limits.Keep == nil || r.err != nil {
		return r.err == nil
	}
	ok, r.err = r.Recurs(r.ctx, r.limits.Keep, run)
	return ok && r.err == nil
}
