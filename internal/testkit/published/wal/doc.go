// Package wal is one server with a write-ahead log, after a recovery bug of etcd 2.3.
//
// # The bug
//
// A record spans two pages, and a crash may tear either page, or keep the second without the first. Recovery accepts a last
// record that is merely short, but takes any other damage for corruption, and refuses to start. With Params.Fix, recovery
// discards a damaged last record, which was never acknowledged.
//
// # Assumptions
//
// Messages may be lost, duplicated, delayed and reordered. The server may crash and restart, and a crash may tear or reorder
// the writes in flight. Durable pages are never corrupted. Replication and the format of etcd's records are not modeled.
//
// # References
//
//   - etcd issue 6378, Possible cluster unavailability, 2016: the file system reorders two appends.
//   - etcd issue 5230, WAL corruption, 2016: a torn write.
package wal
