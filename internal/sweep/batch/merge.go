package batch

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/internal/text/spell"
)

// Merge reads the shard files in dir. The error lists every problem: shards that are missing, unfinished or damaged,
// shards with a different key or shard count, and runs that are missing or in the wrong shard.
func Merge(dir string, t Task) (Records, error) {
	if err := t.check(); err != nil {
		return nil, err
	}
	list, err := parts(dir)
	if err == nil {
		err = oneDivision(dir, list)
	}
	if err != nil {
		return nil, err
	}
	m := merging{dir: dir, task: t, count: list[0].Count, have: map[int][]entry{}}
	m.read(list)
	m.missing(list)
	g := m.join()
	if err := errors.Join(m.errs...); err != nil {
		return nil, err
	}
	return g.all(), nil
}

// merging is a merge in progress, with the errors found so far.
type merging struct {
	dir   string
	task  Task
	count int
	have  map[int][]entry // the runs of each readable shard
	errs  []error
}

// read reads the shard files.
func (m *merging) read(list []Shard) {
	for _, s := range list {
		part, err := readPart(filepath.Join(m.dir, s.file()), m.task, s)
		if err != nil {
			m.errs = append(m.errs, err)
			continue
		}
		m.have[s.Index] = part
	}
}

// missing reports the missing shards.
func (m *merging) missing(list []Shard) {
	var missing, begun []int
	for i := range m.count {
		s := Shard{i, m.count}
		if slices.Contains(list, s) {
			continue
		}
		missing = append(missing, i)
		if _, err := os.Stat(filepath.Join(m.dir, s.file()+workSuffix)); err == nil {
			begun = append(begun, i)
		}
	}
	if len(missing) == 0 {
		return
	}
	text := fmt.Sprintf("%s lacks parts %s of %d", m.dir, ranges(missing), m.count)
	if len(begun) > 0 {
		text += fmt.Sprintf(" (begun and not finished: %s)", ranges(begun))
	}
	m.errs = append(m.errs, errors.New(text))
}

// join combines the runs. It reports runs that are in the wrong shard, and runs that their shard lacks.
func (m *merging) join() *grid {
	whole := Shard{0, 1}
	empty := newGrid(m.task, whole, nil)
	var all []entry
	for i := range m.count {
		var foreign []Job
		for _, e := range m.have[i] {
			if e.Point < m.task.Points && empty.owner(e.Job, m.count) == i {
				all = append(all, e)
			} else {
				foreign = append(foreign, e.Job)
			}
		}
		if len(foreign) > 0 {
			m.errs = append(m.errs, fmt.Errorf("%s has %d runs that are not its own, the first %v", m.part(i), len(foreign), foreign[0]))
		}
	}
	slices.SortFunc(all, func(a, b entry) int { return a.compare(b.Job) })
	g := newGrid(m.task, whole, all)
	if err := g.unasked(); err != nil {
		m.errs = append(m.errs, fmt.Errorf("%s: %w", m.dir, err))
	}
	lacks := map[int][]Job{}
	for i, p := range g.points {
		for r, record := range p.records {
			if j := (Job{i, r}); record == nil {
				lacks[g.owner(j, m.count)] = append(lacks[g.owner(j, m.count)], j)
			}
		}
	}
	for i := range m.count {
		if _, ok := m.have[i]; ok && len(lacks[i]) > 0 {
			m.errs = append(m.errs, fmt.Errorf("%s lacks %d of its runs, the first %v", m.part(i), len(lacks[i]), lacks[i][0]))
		}
	}
	return g
}

func (m *merging) part(i int) string { return filepath.Join(m.dir, Shard{i, m.count}.file()) }

// oneDivision returns an error unless there is at least one shard and all shards come from splitting the sweep into the
// same number of parts. Shards from different splits would overlap.
func oneDivision(dir string, list []Shard) error {
	by := map[int][]int{}
	var counts []int
	for _, s := range list {
		if by[s.Count] == nil {
			counts = append(counts, s.Count)
		}
		by[s.Count] = append(by[s.Count], s.Index)
	}
	switch len(counts) {
	case 0:
		return fmt.Errorf("%s has no parts, want the shards of one plan, such as part-0-of-2 and part-1-of-2", dir)
	case 1:
		return nil
	}
	slices.Sort(counts)
	var there []string
	for _, count := range counts {
		there = append(there, fmt.Sprintf("%s of %d", ranges(by[count]), count))
	}
	return fmt.Errorf("%s has parts that overlap, %s; keep only the shards of one plan", dir, strings.Join(there, " and "))
}

// ranges formats sorted numbers as ranges, such as "0-2, 5".
func ranges(list []int) string {
	var set spell.Ranges
	for _, n := range list {
		set.Add(uint64(n))
	}
	var parts []string
	for _, r := range set {
		parts = append(parts, r.Text("-"))
	}
	return strings.Join(parts, ", ")
}
