package batch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/search/pool"
)

// work is a batch in progress. One goroutine starts the runs and records their results, and the others execute them.
type work struct {
	grid     *grid
	journal  *journal
	options  Options
	progress Progress

	running []Job    // runs in flight
	broken  []result // runs that returned an error
	lost    error    // the error that stopped the journal
}

// result is the outcome of a run.
type result struct {
	entry
	err error
}

func newWork(g *grid, j *journal, o Options, unreadable int) *work {
	if o.Progress == nil {
		o.Progress = func(Progress) {}
	}
	if o.Failed == nil {
		o.Failed = func([]byte) bool { return false }
	}
	o.Workers = pool.Size(o.Workers)
	w := &work{grid: g, journal: j, options: o}
	w.progress = Progress{Done: g.done, Known: g.known, Resumed: g.done, Unreadable: unreadable}
	for _, p := range g.points {
		for _, record := range p.records {
			if record != nil && o.Failed(record) {
				w.progress.Failed++
			}
		}
	}
	return w
}

// do executes the missing runs.
func (w *work) do(ctx context.Context) error {
	results := make(chan result, w.options.Workers) // results in this buffer are lost if the process is killed
	jobs, stop := pool.Start(w.options.Workers, func(j Job) { results <- w.grid.task.make(j) })
	w.begin()
	w.handOut(ctx, jobs, results)
	stop()
	return w.outcome(ctx)
}

// begin reports the initial progress.
func (w *work) begin() { w.options.Progress(w.progress) }

// outcome returns the reason that the batch is incomplete, or nil.
func (w *work) outcome(ctx context.Context) error {
	var first error
	if len(w.broken) > 0 {
		// Which later runs have begun depends on timing, so the error is that of the run that began first.
		first = slices.MinFunc(w.broken, func(a, b result) int {
			return cmp.Or(cmp.Compare(a.Replication, b.Replication), cmp.Compare(a.Point, b.Point))
		}).err
	}
	switch err := errors.Join(first, w.lost); {
	case err != nil:
		return err
	case w.grid.done < w.grid.known:
		return ctx.Err()
	}
	if err := w.grid.unasked(); err != nil {
		return fmt.Errorf("%s: %w", w.journal.name, err)
	}
	return nil
}

// handOut starts runs and records their results, until none is left or an error occurs.
func (w *work) handOut(ctx context.Context, jobs chan<- Job, results <-chan result) {
	var list []result
	canceled := ctx.Done()
	for {
		if canceled != nil && ctx.Err() != nil {
			canceled = nil
			w.interrupted()
		}
		next, ok := w.grid.next()
		to := jobs
		if !ok || len(w.broken) > 0 || w.lost != nil || canceled == nil && ctx.Err() != nil {
			to = nil
		}
		if to == nil && len(w.running) == 0 {
			return
		}
		select {
		case <-canceled:
		case to <- next:
			w.running = append(w.running, next)
			w.grid.took(next)
		case r := <-results:
			list = append(list[:0], r)
			for len(results) > 0 {
				list = append(list, <-results)
			}
			w.keep(list)
		}
	}
}

// interrupted reports which runs have finished and which are in flight.
func (w *work) interrupted() {
	if w.options.Interrupted == nil {
		return
	}
	var finished []Job
	for _, e := range w.grid.entries() {
		finished = append(finished, e.Job)
	}
	w.options.Interrupted(finished, slices.SortedFunc(slices.Values(w.running), Job.compare))
}

// keep writes finished runs to the journal.
func (w *work) keep(list []result) {
	entries := make([]entry, 0, len(list))
	for _, r := range list {
		w.running = slices.DeleteFunc(w.running, func(j Job) bool { return j == r.Job })
		if r.err == nil {
			entries = append(entries, r.entry)
		} else {
			w.broken = append(w.broken, r)
		}
	}
	if w.lost == nil {
		w.lost = w.journal.append(entries)
	}
	if w.lost != nil {
		return
	}
	for _, e := range entries {
		w.grid.put(e)
		w.progress.Done, w.progress.Known = w.grid.done, w.grid.known
		if w.options.Failed(e.record) {
			w.progress.Failed++
		}
		w.options.Progress(w.progress)
	}
}

// make executes a job.
func (t Task) make(j Job) result {
	record, err := t.Run(j)
	if err == nil && strings.Contains(string(record), "\n") {
		err = fmt.Errorf("record is %q, want one line without its end", excerpt([]rune(string(record)), 0))
	}
	if err != nil {
		return result{entry{j, nil}, fmt.Errorf("%v: %w", j, err)}
	}
	return result{entry{j, append([]byte{}, record...)}, nil}
}
