// Package primarybackup implements primary-backup replication. Clients send requests to the primary, which orders them
// in a log, sends them to the backups, and replies. When the primary fails, a backup takes over.
//
// The modes include both what textbooks recommend and what they warn against, so that the two can be compared.
// Replication is synchronous (a write is acknowledged when all backups in the view have it on disk), semi-synchronous
// (some backups) or asynchronous (none). Failover uses a view service, or is naive: a backup that does not hear from
// the primary promotes itself. With fencing, a server rejects any view older than the latest that it knows. A primary
// serves either while it holds a lease or until it is told otherwise. A get goes through the log or is served from the
// store of the primary or of a backup.
//
//	cfg := primarybackup.Config{Servers: 4} // a view service, a primary, two backups: synchronous, fenced
//	world, err := sim.New(sim.Config{
//		Nodes: 5,
//		New: func(id sim.NodeID) sim.Process {
//			if id < 4 {
//				return primarybackup.New(cfg, id)
//			}
//			return kv.NewClient(client)
//		},
//		Properties: cfg.Properties(),
//	})
//
// # Views
//
// A [View] consists of a number, a primary, and the backups that have every acknowledged write. Node 0, the view
// service, writes each view to disk before it takes effect. It creates a new view when the primary asks to drop
// failed backups or add ones that have caught up, and when the primary goes silent, restarts or gives up.
//
// To replace a primary, the view service asks the view's servers to seal it. Each durably promises to take part in no
// view before the new number, and reports where its log ends. The view service waits until the respondents must include
// a server with every acknowledged write: the old primary, or all but Acks-1 of the backups (any one, with synchronous
// replication). The respondent with the longest log then becomes primary, as soon as its backups have that log and the
// old lease has expired. Until then the old view stays in effect. The view service starts again with a higher number if
// a server of the new view goes silent, or if the preparation takes four timeouts, a limit that doubles each time.
//
// While the view service is down, no view changes. It is a single point of failure for failover but not for service: a
// primary continues as long as its backups respond, including any that it has proposed, and its lease, if any, holds.
//
// With several Witnesses, the view service works while a majority of them does. They elect a leader, and a view or a lease
// takes effect only once a majority has confirmed it. A new leader gives the primary a full timeout, and waits out any lease.
// The other witnesses do not forward, so the replicas must reach the leader itself.
//
// With Standbys, a view has at most that many backups, like Patroni's synchronous standbys. The other replicas are spares that
// get the log too. If a backup fails, writes wait until the primary has replaced it with a spare.
//
// # Promoting a stale server
//
// By default the service stays down until enough members of the view return. With Config.PromoteStale, the view service gives
// up on a member that has not pinged for Timeout. If the remaining members are not enough, it seals the spares too, and promotes
// the respondent with the latest log. The writes that this server lacks are lost, in every replication mode, as in Kafka's
// unclean leader election. A server that returns with them follows the new primary, whose first write replaces them. The
// promotion waits for the old lease as usual, and a strict primary still needs its backups.
//
// Synchronous or semi-synchronous replication with Standbys promotes only named standbys, whatever PromoteStale says. So does
// Patroni's synchronous_mode.
//
// # Reads from backups
//
// With [Stale] reads, every replica answers a get at once from its own store, even if it is a spare or is cut off. Only a
// replica that has restarted refuses, until it learns which of its entries are committed. A backup applies an entry when it
// learns that the entry is committed, so even synchronous replication allows stale reads. The primary announces each commit
// at once.
//
// # Replication
//
// The primary sends each entry as it appends it, without waiting for earlier ones to be confirmed. A backup keeps
// entries that arrive out of order, and asks for a gap once it is older than the reordering that the backup has seen.
// The primary resends only the gap. For a server that lacks more than Batch entries, it goes back in the log and sends
// one batch for each confirmation and one more on each tick, so the number of batches in flight grows steadily.
//
// With Params.SteadyStreaming, the default, the stream to a server stops only when that server has been silent
// for Timeout. Otherwise it also pauses at a tick that finds entries unconfirmed and no progress since the last tick.
//
// A server that needs compacted entries gets a snapshot, one chunk per round trip. While a server responds, the primary
// keeps in memory every entry that the server still needs, so one snapshot is enough.
//
// With Config.Lag, an asynchronous primary acknowledges a write at once but sends it only after the lag, so its crash
// loses the writes of that last stretch: rate times Lag on average. No resent entry or snapshot leaves earlier. A
// switchover sends what is held back at once, and so does a server that prepares to lead a new view. The other modes
// ignore the lag.
//
// # Slow backups
//
// The primary drops a backup that is silent for Timeout, or that confirms nothing because its disk has finished no write
// for Timeout. The backup reports such a stall itself, so an idle primary, a lag, a lost entry and a long transfer cause
// no drop. Neither does a backlog, as long as the backup makes progress.
//
// A dropped server is a spare. One with a stalled disk takes no entries until four test writes in a row have each
// finished within Timeout. A spare becomes a backup again once it has caught up and, unless replication is asynchronous,
// its round trip is within Timeout. These times are measured in whole Pings. A disk or a link that stays slow therefore
// interrupts the service once. A primary is not replaced for a stall of its own disk.
//
// # Strict mode
//
// By default a primary drops failed backups and continues, alone if need be. With Config.Strict it refuses writes
// while its view has fewer than Acks backups, and pending writes wait. Replicated reads are refused too, since they go
// through the log. Local and stale reads continue.
//
// # Switchover
//
// On the operation [Transfer], the primary refuses new writes until the successor has its whole log, and then asks for a
// view change. The view service waits for both servers to seal the view, and prefers the successor among the longest logs.
// It need not wait for the old lease. Even asynchronous replication loses no write, unless a server fails meanwhile. A
// primary that has not been replaced within Timeout resumes service.
//
// # Leases
//
// A lease runs on the primary's clock, from when it sent the ping that was answered. The wait for its expiry runs on
// the view service's clock, from when it answered. If both clocks run within Drift of true time, waiting
// Lease*(1+rho)/(1-rho) is enough ([Config.Grant]), and two primaries never serve at once. The lease protects
// operations that need no backup's consent: local reads and asynchronous writes. Synchronous writes are safe without
// it, because the backups that the old primary needs have promised to reject it.
//
// # Guarantees
//
// [Config.Properties] checks in every run that a view has one primary, that logs that agree on an entry agree up to
// that entry, that an acknowledged write is in the log of every later primary (synchronous and semi-synchronous,
// unless stale servers are promoted), that views only advance and are accepted by a majority of the witnesses, and that no
// server holds a lease while a later view has another primary.
// Client histories are linearizable if writes are durable and reads are replicated or leased. Asynchronous replication
// and PromoteStale guarantee clients nothing, since losing the tail of the log undoes writes that they have seen. A
// [Watch] measures that cost, and also the effects of naive failover and unfenced servers.
//
// The check "progress" requires service once the view service and some replicas have been up and connected for 40
// timeouts (or two leases, if longer), while the other servers are down, paused or cut off. The replicas must include
// the primary, or enough backups to replace it; in strict mode there must be more than Acks of them. A spare that kept
// up with the primary for 40 timeouts counts as a backup. With naive failover, or if stale servers are promoted, any replica
// will do. Messages and disk writes may take up to Timeout/2, and with leases up to (Lease-Ping)/2.
//
// # Assumptions
//
// Crash-recovery failures with durable state, lossy links that duplicate and reorder messages, and drifting clocks.
// Safety needs no bound on message delays, although long delays cause needless failovers. Reconfiguration uses only the
// servers that were present at the start.
//
// # Not modeled
//
// Chain replication: all backups hear directly from the primary. A limit on how stale a promoted server may be.
// Witnesses other than the view service. A snapshot is sent in chunks that add up to its size, but its content travels as
// one value in the last chunk.
//
// # References
//
//   - P. Alsberg, J. Day, A Principle for Resilient Sharing of Distributed Resources, ICSE 1976: primary and backups.
//   - N. Budhiraja, K. Marzullo, F. Schneider, S. Toueg, The Primary-Backup Approach, in: S. Mullender (ed.),
//     Distributed Systems, 2nd ed., 1993: the specification (at most one primary; failover time), bounds.
//   - B. Oki, B. Liskov, Viewstamped Replication, PODC 1988: views, and log positions that include the view.
//   - C. Gray, D. Cheriton, Leases, SOSP 1989: sections 2 and 5, the clocks.
//   - R. van Renesse, F. Schneider, Chain Replication for Supporting High Throughput and Availability, OSDI 2004: the
//     master that reconfigures.
//   - W. Lin, M. Yang, L. Zhang, L. Zhou, PacificA: Replication in Log-Based Distributed Storage Systems,
//     MSR-TR-2008-25: the closest design; sections 2.2 to 2.4.
//   - L. Lamport, D. Malkhi, L. Zhou, Vertical Paxos and Primary-Backup Replication, PODC 2009: a new view does not
//     take effect until its primary has the state that it needs.
//   - R. Morris et al., MIT 6.824, lab 2 of 2012 to 2014: the view service, and why it waits for the primary.
//   - M. Kleppmann, How to do distributed locking, 2016: pauses, and fencing tokens.
package primarybackup
