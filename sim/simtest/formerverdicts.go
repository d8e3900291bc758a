package simtest

import (
	"slices"

	"lightcone/sim"
)

// formerCourse is an observer that the grader adds to the tests of a course which was packed by version 0.13 or earlier. Such a
// test cannot import an internal package, so a method identifies the observer.
type formerCourse interface{ KeepsFormerVerdicts() }

// withoutCourseMark removes that observer from a configuration, and reports whether there was one.
func withoutCourseMark(cfg sim.Config) (_ sim.Config, isFormerCourse bool) {
	isMark := func(o sim.Observer) bool {
		_, ok := o.(formerCourse)
		return ok
	}
	if !slices.ContainsFunc(cfg.Observers, isMark) {
		return cfg, false
	}
	cfg.Observers = slices.DeleteFunc(slices.Clone(cfg.Observers), isMark)
	return cfg, true
}
