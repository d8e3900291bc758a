// Package riak is one key of Riak KV, with a version vector and siblings, on three replicas with anti-entropy.
//
// # The bug
//
// A replica treats an object that it cannot read as missing. If it then coordinates a write, it counts its events from one
// again, under its old name. The other replicas seem to have seen that event, so they discard the write, and anti-entropy
// removes it from the coordinator too. With Params.Fix, a replica without an object takes a new epoch, which is part of its name.
//
// # Assumptions
//
// Messages may be lost, duplicated, delayed and reordered. Replicas may crash and restart, and one of them may lose its object
// or find it corrupted. No write replaces another, so each must remain as a sibling. The node's incarnation stands for the
// durable counter from which Riak takes its epochs. Reads, deletions and handoff are not modeled.
//
// # References
//
//   - basho/riak_kv issue 679, Possible data loss on corruption of coordinating node replica, 2013.
//   - basho/riak_kv pull request 1094, Fix dataloss bug caused by reusing causal histories, 2015.
package riak
