package comparison

import (
	"errors"
	"fmt"
	"slices"

	"lightcone/internal/sweep/runs"
)

// Compared describes how two results differ.
type Compared struct {
	First, Second *Results
	Settings      []SettingChange
	// Table holds the differences between metrics. Two single runs are treated as one unnamed point.
	Table *runs.Comparison
	// Checks lists the checks whose verdict changed between two single runs.
	Checks []CheckChange
	// ChecksLeft lists the passing checks that had something to check in only one of the two runs: index 0 for the first
	// run, and 1 for the second.
	ChecksLeft [2][]string
}

// Compare returns how the second results differ from the first, in the given metrics or, if there are none, in all.
// Both results must be from sweeps, or both from single runs.
func Compare(first, second *Results, measures []string) (*Compared, error) {
	c := &Compared{First: first, Second: second}
	var err error
	c.Settings, err = compareSettings(first, second)
	if err != nil {
		return nil, err
	}
	switch {
	case (first.Sweep == nil) != (second.Sweep == nil):
		kinds := map[bool]string{true: "one run", false: "a sweep"}
		return nil, fmt.Errorf("experiments: %s is %s and %s is %s, want two runs or two sweeps", first.Dir, kinds[first.Sweep == nil], second.Dir, kinds[second.Sweep == nil])
	case first.Sweep != nil:
		c.Table, err = compareSweeps(first, second, measures)
	default:
		c.Checks, c.ChecksLeft = compareChecks(first.Run, second.Run)
		c.Table, err = compareRuns(first.Run, second.Run, measures)
	}
	if err != nil {
		return nil, err
	}
	if len(c.Table.Differences) == 0 {
		return nil, fmt.Errorf("experiments: %s and %s have no point and metric in common, want at least one", first.Dir, second.Dir)
	}
	return c, nil
}

// Differs reports whether a metric differs significantly after correction, or a verdict changed.
func (c *Compared) Differs() bool { return c.Table.Differs() || len(c.Checks) > 0 }

func compareSweeps(first, second *Results, measures []string) (*runs.Comparison, error) {
	if len(measures) == 0 {
		return runs.Compare(first.Sweep, second.Sweep)
	}
	a, err := first.only(measures)
	b, err2 := second.only(measures)
	if err := errors.Join(err, err2); err != nil {
		return nil, err
	}
	return runs.Compare(a, b)
}

// only returns a sweep's table reduced to the given metrics.
func (r *Results) only(measures []string) (*runs.Table, error) {
	var which []int
	var errs []error
	for _, name := range measures {
		m, err := r.Sweep.Measure(name)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", r.Dir, err))
			continue
		}
		if !slices.Contains(which, m) {
			which = append(which, m)
		}
	}
	if errs != nil {
		return nil, errors.Join(errs...)
	}
	return r.Sweep.Only(which...), nil
}
