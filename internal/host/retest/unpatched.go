//go:build !lightcone_handlers

package retest

// Patched says whether this binary has the patch Handlers.
const Patched = false

// OnWarning does nothing without the patch.
func OnWarning(func(what string)) {}

// Logged does nothing without the patch.
func Logged([]byte) {}
