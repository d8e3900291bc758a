package hunted

// The values of declare.Failures, which documents them. They are here so that the table in package kinds can name them, since
// a hunt may not import a protocol's package.
const (
	Crashes = 1 << iota
	Restarts
	Pauses
	Lies
	DiskDamage
	ClockFaults
	Drift
	Loss
	otherDuplicates
	Reordering
	TooManyFaulty
	WallSteps
	SlowWrites
	ClientCrashes
	Reboots

	// DuplicateRequests is the part of Duplicates that a store without sessions excludes by itself.
	DuplicateRequests
	Duplicates = DuplicateRequests | otherDuplicates
)
