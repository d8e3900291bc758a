// Package deployment finds what a store survives, for the command stress.
//
// A [Test] has a point for each layout or setting. Each point has its cases: no fault, the leader lost, each server, zone and
// site lost, and each site cut off. A case is an ordinary scenario with one lasting fault, so lightcone run repeats it.
//
// The protocol runs, and the verdict comes from what the clients got once the failover was over. It therefore holds for any
// store, and includes what a count of majorities misses, such as the only complete copy being in the lost site.
//
// With failure rates, a point also gets its downtime per year. No years are sampled: paths.go runs every sequence of one or
// two failures and their repairs, and chain.go weights each step by its probability.
//
// # Cases
//
// Without sites, each server is crashed in one case and cut off in another. To count the servers that a store can lose, other
// cases crash two to five at once, beginning with the leader. A quorum system names its smallest fatal loss instead, and the cases
// crash those servers, and all but one of them. A protocol that assumes reliable links is not expected to survive a
// cut, so a violation during one does not affect the exit code.
//
// After a fault, a service may keep working until a lease runs out. A case therefore lasts at least four times the protocol's
// longest timeout or lease, and is extended until its outcome is clear. To keep long cases quick, the default clients send fewer
// operations, down to one a second. They keep their full rate in cases that can lose writes or serve stale reads. If the
// followers detect a failed leader themselves, as in Raft, they also keep it in every case that can elect a new leader, since
// each write resets the followers' timers.
//
// The second half of the time after the fault is measured. In a case that is survived, at least half of each site's reads and
// half of its writes succeed, and as often as without the fault, within three standard errors. With message loss, the limit is
// four standard errors, and most runs must also be worse than the worst run without a fault.
//
// # Harm in a further case
//
// An outage is harmless only if it follows a fault, and lasts at most twice as long as the worst failover in any run of a single
// fault. If the followers elect the leader, that failover counts as at least their longest election timeout. For a store without
// failovers, the clients' timeout takes its place.
//
// Each round of the user's periodic fault may cost one failover. With message loss, a case is unstable only with two outages that
// follow no fault, and three times the downtime without a fault.
//
// Even a clean crash can raise a site's latency, so a case is slow only compared with the clean crashes that the deployment
// survives. If the leader stays in its site, only the crashes in which it stays there too are compared.
package deployment
