//go:build lightcone_handlers

package retest

import "runtime"

// Patched says whether this binary has the patch Handlers.
const Patched = true

// OnWarning sets the function that is called when a handler on this goroutine does something that no seed controls.
func OnWarning(warn func(what string)) { runtime.SimOnWarning(warn) }

// Logged keeps a log message for the report, in case the running handler goes on to call os.Exit.
func Logged(message []byte) { runtime.SimLogged(message) }
