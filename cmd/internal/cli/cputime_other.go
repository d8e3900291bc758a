//go:build !unix

package cli

import "time"

// CPUTime returns 0, since CPU time is not available on this platform.
func CPUTime() time.Duration { return 0 }
