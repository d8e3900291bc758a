package schedule

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// Limited returns the strategy with no stall or delay longer than longest. If that is 0, it has none.
func (s Strategy) Limited(longest time.Duration) Strategy {
	s.LongestStall = min(s.LongestStall, longest)
	s.LongestDelay = min(s.LongestDelay, longest)
	if longest < ShortDelay {
		s.DelayedStep = 0
	}
	if longest == 0 {
		s.StallEvery = 0
		s.Slow = 0
	}
	return s
}

// Validate reports every field of a stored strategy that a scheduler could not use. The errors call the strategy name.
func (s Strategy) Validate(name string) error {
	var errs []error
	if !slices.Contains([]Order{InOrder, Uniform, PCT, POS}, s.Order) {
		errs = append(errs, fmt.Errorf("%s.order is %q, want %s, %s or %s", name, s.Order, Uniform, PCT, POS))
	}
	const maxCount = 1_000_000_000
	const maxTime = int64(365 * 24 * time.Hour)
	for _, field := range []struct {
		key         string
		value, most int64
	}{
		{"switch-every", int64(s.SwitchEvery), maxCount},
		{"changes", int64(s.Changes), maxCount},
		{"stall-every", int64(s.StallEvery), maxCount},
		{"longest-stall", int64(s.LongestStall), maxTime},
		{"slow", int64(s.Slow), maxCount},
		{"delays", int64(s.Delays), maxCount},
		{"delayed-step", int64(s.DelayedStep), maxCount},
		{"longest-delay", int64(s.LongestDelay), maxTime},
	} {
		if field.value < 0 || field.value > field.most {
			errs = append(errs, fmt.Errorf("%s.%s is %d, want 0 to %d", name, field.key, field.value, field.most))
		}
	}
	return errors.Join(errs...)
}
