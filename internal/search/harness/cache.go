package harness

import "os"

// PreventCaching keeps go test from reusing the result of this process. The go command caches nothing without a whole log of
// the files that a test has used.
func PreventCaching() {
	log := testFlag("test.testlogfile")
	if log == "" || os.Remove(log) == nil {
		return
	}
	// Windows cannot remove an open file. A log that ends in zeros instead of a newline counts as incomplete.
	const beyondItsEnd = 1 << 24
	_ = os.Truncate(log, beyondItsEnd) // it fails if an earlier call has removed the log
}
