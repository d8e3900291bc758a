// Package crdt implements state-based replication for the replicated data types, as described by M. Shapiro, N.
// Preguiça, C. Baquero and M. Zawirski in Conflict-free replicated data types, SSS 2011.
//
// Model: a replica updates its own [Payload] without coordination. It sends the payload to all other replicas after
// each update and periodically, and merges the payloads that it receives. The causal history travels with the payload,
// for the properties only.
//
// Assumptions: messages may be lost, duplicated and delayed, and partitions eventually heal. Replicas crash and
// recover; a disk write is either complete or lost. A replica makes random updates only in its first incarnation, and
// resumes a script after a restart. A replica that loses its disk reuses its counters and tags, so a merge can drop its
// next updates.
//
// Guarantees: strong eventual consistency. Replicas that know the same updates have the same value, and every replica
// eventually learns every update. A type that forgets everything would also converge, so each type also has a
// [Specification].
package crdt
