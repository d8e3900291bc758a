// Package kafka is the replication of one Kafka partition, with three published bugs.
//
// Node 0 stands for the controller and ZooKeeper, and the other nodes are brokers. The controller elects a leader from
// the in-sync replicas (ISR). Followers fetch records from the leader, which makes up its own records. A record is
// committed once the whole ISR has it (acks=all), and the high watermark is the offset below which all records are
// committed. Requests carry the leader epoch, which stands for the connection on which they travel. Unclean elections,
// consumers and log retention are not modeled.
//
// # The bugs
//
// KIP-101: a follower truncates its log to its own high watermark, which lags behind the leader's. If the follower is
// elected before it has fetched again, committed records are lost. With [KIP101], the follower asks the leader where
// to truncate.
//
// KIP-279: after two quick failovers, the leader may have no record of the follower's last epoch. The follower then
// truncates too little, and the logs diverge. With [KIP279], the follower truncates until both share an epoch.
//
// KAFKA-7128: a new leader's high watermark is stale, so a follower that has reached it can join the ISR without all
// committed records. With Params.JoinGuard, the follower must also reach the start of the leader's epoch.
//
// # Assumptions
//
// Messages may be lost, duplicated, delayed and reordered. Any node may crash and restart. Safety does not depend on
// clocks. Writes must be durable at once (a nil sim.Config.Disk), because a leader serves records without waiting for
// its disk. There are at least two brokers.
//
// # References
//
//   - KIP-101, Alter Replication Protocol to use Leader Epoch rather than High Watermark for Truncation.
//   - KIP-279, Fix log divergence between leader and follower after fast leader fail over.
//   - KAFKA-7128, Follower has to catch up to offset within current leader epoch to join ISR,
//     github.com/apache/kafka/pull/5557.
package kafka
