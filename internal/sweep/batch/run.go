package batch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
)

// Run executes a batch, and resumes any earlier call with the same key. dir holds only the journal of finished runs. If
// the context is canceled, the runs in flight finish and are kept, and Run returns the context's error. If the process
// is killed or the disk fills up, only the runs in flight are lost.
func Run(ctx context.Context, dir string, t Task, o Options) (Records, error) {
	g, err := run(ctx, dir, t, Shard{0, 1}, o)
	if err != nil {
		return nil, err
	}
	return g.all(), nil
}

// run executes one shard of a batch.
func run(ctx context.Context, dir string, t Task, s Shard, o Options) (*grid, error) {
	if err := errors.Join(t.check(), s.check()); err != nil {
		return nil, err
	}
	held, err := hold(dir)
	if err != nil {
		return nil, err
	}
	defer held.release()
	j, kept, err := openJournal(dir, t, s)
	if err != nil {
		return nil, err
	}
	g, err := resume(j.name, t, s, kept)
	if err == nil {
		err = newWork(g, j, o, kept.unreadable).do(ctx)
	}
	if err = errors.Join(err, j.close()); err != nil {
		return nil, err
	}
	return g, nil
}

// resume builds a grid from the runs in a journal, after repeating one of them as a check.
func resume(name string, t Task, s Shard, kept runs) (*grid, error) {
	entries, err := ordered(name, kept.entries)
	if err != nil {
		return nil, err
	}
	if len(entries) > 0 {
		if err := again(name, t, entries[0]); err != nil {
			return nil, err
		}
	}
	return newGrid(t, s, entries), nil
}

// again repeats a run, and returns an error if its record differs.
func again(name string, t Task, e entry) error {
	if e.Point >= t.Points {
		return fmt.Errorf("%s has %v, want points up to %d", name, e.Job, t.Points-1)
	}
	var marks struct{ Unrepeatable bool }
	if json.Unmarshal(e.record, &marks) == nil && marks.Unrepeatable {
		return nil
	}
	record, err := t.Run(e.Job)
	if err != nil {
		return fmt.Errorf("%v: %w", e.Job, err)
	}
	if string(record) != string(e.record) {
		return &ChangedError{Name: name, Job: e.Job, Recorded: string(e.record), Got: string(record)}
	}
	return nil
}
