package harness

import (
	"testing"
	"time"
)

// processStart is a little earlier than the time from which go test measures its timeout.
var processStart = time.Now()

// Timeout returns the value of go test -timeout, or 0 if there is no limit.
func Timeout() time.Duration {
	timeout, _ := time.ParseDuration(testFlag("test.timeout")) // outside a test, the flag is missing
	return max(timeout, 0)
}

// noDeadline is the time left for a test without a timeout.
const noDeadline = 100 * 365 * 24 * time.Hour

// inBubble reports whether the caller runs under testing/synctest, whose clock starts in the year 2000.
func inBubble() bool { return time.Now().Year() < processStart.Year()-1 }

// TimeLeft returns the time until go test -timeout kills the process.
func TimeLeft(t testing.TB) time.Duration {
	if inBubble() { // t.Deadline would panic, and the real time is unknown
		return noDeadline
	}
	if own, ok := t.(interface{ Deadline() (time.Time, bool) }); ok {
		if deadline, ok := own.Deadline(); ok {
			return time.Until(deadline)
		}
	} else if timeout := Timeout(); timeout > 0 { // a wrapper that embeds testing.TB hides the method
		return timeout - time.Since(processStart)
	}
	return noDeadline
}
