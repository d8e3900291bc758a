package primarybackup

import "lightcone/protocols/declare"

// Bug is an implementation bug that is planted on purpose. The empty Bug plants nothing.
type Bug string

// The planted bugs.
const (
	// NaiveFailover lets backups promote themselves (Failover: Naive), which leads to two primaries and lost writes.
	NaiveFailover Bug = "naive-failover"
	// NoFencing lets servers take part in outdated views (Unfenced). A primary that was replaced while paused or
	// partitioned carries on and overwrites its successor's writes (Kleppmann, How to do distributed locking, 2016).
	NoFencing Bug = "no-fencing"
	// NoLeaseWait installs a new primary before the old one's lease has expired.
	NoLeaseWait Bug = "no-lease-wait"
	// NoDriftMargin waits for exactly the length of the lease, as if clocks did not drift.
	NoDriftMargin Bug = "no-drift-margin"
	// LeaseByTimer ends the lease with a timer. After a pause, requests that arrived before the timer was due are
	// served first.
	LeaseByTimer Bug = "lease-by-timer"
	// UnleasedReads checks the lease for writes, but not for local reads.
	UnleasedReads Bug = "unleased-reads"
	// StalePromotion promotes the first server that responds, whether or not it was in the view.
	StalePromotion Bug = "stale-promotion"
	// EarlyReply acknowledges a write as soon as the primary itself has it, which amounts to asynchronous replication.
	EarlyReply Bug = "early-reply"
	// AckBeforeDurable lets backups acknowledge entries that they have not written yet.
	AckBeforeDurable Bug = "ack-before-durable"
	// NoSessionsInTransfer omits the session table from the state sent to a backup, so a retried operation takes effect
	// again after a failover.
	NoSessionsInTransfer Bug = "no-sessions-in-transfer"
	// NoPreviousCheck lets a backup append any entries that arrive, even if earlier ones are missing.
	NoPreviousCheck Bug = "no-previous-check"
	// ViewNotPersisted keeps the view in the view service's memory only.
	ViewNotPersisted Bug = "view-not-persisted"
	// PromiseNotPersisted lets a server forget its promised view when it restarts.
	PromiseNotPersisted Bug = "promise-not-persisted"
	// ReignAfterRestart lets a restarted primary continue in its old view, although it may have sent entries that it
	// has since lost.
	ReignAfterRestart Bug = "reign-after-restart"

	// LeasesForgotten lets a restarted view service assume that no lease is outstanding. The service grants a long
	// lease, restarts, does not hear from the primary, and installs a successor while the old primary still serves.
	LeasesForgotten Bug = "leases-forgotten"
	// LeaseFromReceipt measures a lease from when the grant arrives, not from when the ping was sent. If the last grant
	// before a partition is delayed, the primary still serves after the view service has waited out the lease.
	LeaseFromReceipt Bug = "lease-from-receipt"
	// ProposedNotAwaited waits only for the old backups once new ones are proposed. The view with a new backup takes
	// effect. The primary, not yet informed, acknowledges a write that this backup lacks and then fails, and the backup
	// is promoted.
	ProposedNotAwaited Bug = "proposed-not-awaited"
	// SwitchoverWithoutCatchUp promotes the successor of a switchover even if its log is behind. With semi-synchronous
	// replication, the writes that only another backup confirmed are lost.
	SwitchoverWithoutCatchUp Bug = "switchover-without-catch-up"
	// LeaseWithoutMajority lets each of several witnesses grant a lease by itself. One that is cut off with the primary extends
	// the lease after the others have replaced that primary.
	LeaseWithoutMajority Bug = "lease-without-majority"
)

// Bugs returns all bugs.
func Bugs() []Bug {
	return []Bug{NaiveFailover, NoFencing, NoLeaseWait, NoDriftMargin, LeaseByTimer, UnleasedReads, StalePromotion, EarlyReply,
		AckBeforeDurable, NoSessionsInTransfer, NoPreviousCheck, ViewNotPersisted, PromiseNotPersisted, ReignAfterRestart,
		LeasesForgotten, LeaseFromReceipt, ProposedNotAwaited, SwitchoverWithoutCatchUp, LeaseWithoutMajority}
}

// bugs lists, for each planted bug, the properties that should catch it, and the settings that expose it to the random
// search of the scenario failover-hunt. Random runs do not reach the write that PromiseNotPersisted loses, which
// has a script in testdata.
func bugs() []declare.Bug {
	const lost = "no acknowledged write is lost"
	bug := func(b Bug, about, property string, set ...string) declare.Bug {
		return declare.Bug{Name: string(b), About: about, Property: property, Scenario: "failover-hunt", Set: set}
	}
	lease := []string{"params.lease=150ms", "params.reads=local"}
	drift := []string{"params.lease=700ms", "params.reads=local", "params.drift-bound=50000", "clocks.drift=uniform(-49000ppm, 49000ppm)"}
	roamingClients := []string{"params.lease=150ms", "params.reads=local", "clients.sticky=false"}
	slowDisk := []string{"nodes=3", "disk.latency=uniform(10ms, 40ms)", "disk.kept=0.1", "faults[0].up=exponential(mean=600ms)", "faults[0].down=exponential(mean=100ms)"}
	return []declare.Bug{
		bug(NaiveFailover, "A backup that does not hear from the primary promotes itself", lost+", stores agree, linearizable"),
		bug(NoFencing, "Servers accept messages from outdated views (Kleppmann, How to do distributed locking, 2016)", "logs agree, stores agree, "+lost+", linearizable"),
		bug(NoLeaseWait, "A new primary does not wait for the old one's lease to expire", "one primary at a time, linearizable", lease...),
		bug(NoDriftMargin, "The wait for a lease to expire ignores clock drift", "one primary at a time, linearizable", drift...),
		bug(LeaseByTimer, "Lease expiry relies on a timer instead of a clock check, so requests that queued during a pause are served before the timer fires", "one primary at a time, linearizable", lease...),
		bug(UnleasedReads, "Local reads are served after the lease has expired", "linearizable", roamingClients...),
		bug(StalePromotion, "The first server that responds is promoted, whether or not it was in the view", "views follow each other, "+lost),
		bug(EarlyReply, "A write is acknowledged when only the primary has it", lost+", linearizable"),
		{Name: string(AckBeforeDurable), Property: lost + ", linearizable", Scenario: "failover-hunt", Set: slowDisk, NeedsSlowDisk: true,
			About: "Backups acknowledge entries that are not durable yet"},
		bug(NoSessionsInTransfer, "The state sent to a backup omits the session table", "stores agree, linearizable"),
		bug(NoPreviousCheck, "A backup appends entries without checking the preceding entry", "logs agree"),
		bug(ViewNotPersisted, "The view service forgets the view when it restarts (as in the first lab of MIT 6.824, 2012)", "views follow each other"),
		{Name: string(PromiseNotPersisted), About: "A restarted server forgets which views it has promised to reject", Property: "views follow each other, " + lost},
		bug(ReignAfterRestart, "A restarted primary continues in its old view, although it may have lost entries", "a view has one primary, logs agree"),
		{Name: string(LeaseWithoutMajority), Property: "one primary at a time, linearizable", Scenario: "witness-hunt",
			About: "One of several witnesses grants a lease without hearing from a majority"},

		// No scenario is tuned to these bugs, and no property was written for them.
		{Name: string(LeasesForgotten), Property: "one primary at a time, linearizable",
			About: "The view service does not wait for the leases that it granted before a restart (Gray and Cheriton, Leases, 1989, section 2)"},
		{Name: string(LeaseFromReceipt), Property: "one primary at a time, linearizable",
			About: "A primary counts its lease from the arrival of the grant (Gray and Cheriton, Leases, 1989, section 3.1)"},
		{Name: string(ProposedNotAwaited), Property: lost + ", linearizable",
			About: "A primary that has proposed a new backup keeps acknowledging writes without it until it hears of the new view (Lin et al., PacificA, 2008, section 2.5)"},
		{Name: string(SwitchoverWithoutCatchUp), Property: lost + ", linearizable",
			About: "A switchover promotes the chosen backup without waiting for it to catch up"},
	}
}
