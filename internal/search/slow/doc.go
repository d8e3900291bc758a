// Package slow keeps one slow run from stalling a hunt, under go test and in the command.
//
// A run is slow if its steps take many times as long as those of the hunt's other runs. Its length does not matter. An
// ordinary run only counts its steps. Once a run has proved slow, a [Watch] starts it again and times each handler and
// property, so that a [Report] can name the one that takes the time. If the run is still slow when its time limit ends, the
// Watch abandons it, and the hunt goes on with the next seed.
//
// Real time never changes a run that finishes. An abandoned run has no verdict, so its hunt must not pass.
//
// A run can be stopped only between two steps. Package supervise reports a handler that never returns.
package slow
