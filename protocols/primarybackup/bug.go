package primarybackup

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
