// Package toolarge has the error with which the command ends a run that cannot fit into memory.
package toolarge

// Error is an error of a scenario.Watch. Any other error of a Watch ends a run with a verdict, but Plan.Execute returns
// this one, and neither checks nor measures the little that has run.
type Error struct{ Reason string }

func (e *Error) Error() string { return e.Reason }
