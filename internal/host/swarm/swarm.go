// Package swarm says how a hunt varies the machine that real code runs on: its scheduler and its file system. Go tests and
// scenarios share it, so that both search the same schedules and disks.
package swarm

import (
	"time"

	"lightcone/internal/host/schedule"
)

// PlainShare is the number of seeds among which one keeps the default scheduler.
const PlainShare = 8

// longestDelay limits each delay of a goroutine. Longer delays would make the timeouts of a correct cluster expire.
const longestDelay = 10 * time.Millisecond

// Scheduler returns the strategy of a seed, and the length to which its delays must be cut.
func Scheduler(seed uint64) (schedule.Strategy, time.Duration) {
	strategy := schedule.Portfolio(seed)
	return strategy, min(max(strategy.LongestStall, strategy.LongestDelay), longestDelay)
}

// FileSystems returns the file-system models that a hunt picks from, each entry with the same probability.
func FileSystems() []string { return []string{"ordered", "ordered", "writeback", "posix"} }
