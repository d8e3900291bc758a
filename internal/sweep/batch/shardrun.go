package batch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// RunShard executes one shard as Run does, and atomically writes one file in dir for Merge to read. It does not repeat
// a shard that is already complete.
func RunShard(ctx context.Context, dir string, t Task, s Shard, o Options) error {
	if err := errors.Join(t.check(), s.check()); err != nil {
		return err
	}
	name := filepath.Join(dir, s.file())
	work := name + workSuffix
	part, err := readPart(name, t, s)
	if err == nil {
		newWork(newGrid(t, s, part), nil, o, 0).begin()
		return Remove(work)
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	g, err := run(ctx, work, t, s, o)
	if err != nil {
		return err
	}
	if err := writeRuns(name, name+".new", t.header(s), g.entries(), true); err != nil {
		return err
	}
	return Remove(work)
}

// readPart reads a shard file, and returns its runs in order.
func readPart(name string, t Task, s Shard) ([]entry, error) {
	r, err := readRuns(name)
	if err != nil {
		return nil, fileError(name, "read", err)
	}
	if err := r.header.check(name, t, s); err != nil {
		return nil, err
	}
	if !r.ended || r.unreadable > 0 {
		return nil, fmt.Errorf("%s is damaged: lines of it cannot be read; remove it, and make the part again", name)
	}
	return ordered(name, r.entries)
}

// parts lists the shards in a directory, in order.
func parts(dir string) ([]Shard, error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, fileError(dir, "read", err)
	}
	var list []Shard
	for _, f := range files {
		if s, ok := shardOf(f.Name()); ok {
			list = append(list, s)
		}
	}
	slices.SortFunc(list, func(a, b Shard) int { return cmp.Or(cmp.Compare(a.Count, b.Count), cmp.Compare(a.Index, b.Index)) })
	return list, nil
}
