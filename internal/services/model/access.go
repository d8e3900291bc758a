package services

// accessCounts has the outcomes of the users' reads and of their writes. Their Latency holds only the errors.
type accessCounts struct{ reads, writes EntryCounts }

func accessOf(f flags) Access {
	if f&isWrite != 0 {
		return Writes
	}
	return Reads
}

func (a *accessCounts) of(f flags) *EntryCounts {
	if accessOf(f) == Writes {
		return &a.writes
	}
	return &a.reads
}

// finished returns a copy for Record.ByAccess, whose latencies include the successes.
func (a *accessCounts) finished() map[Access]*EntryCounts {
	copyOf := func(c *EntryCounts) *EntryCounts {
		copied := &EntryCounts{}
		copied.add(&c.UserCounts)
		copied.Latency.Merge(&c.Good)
		copied.Waiting.Merge(&c.Waiting)
		return copied
	}
	return map[Access]*EntryCounts{Reads: copyOf(&a.reads), Writes: copyOf(&a.writes)}
}
