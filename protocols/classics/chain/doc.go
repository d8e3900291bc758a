// Package chain implements the storage service of R. van Renesse and F. Schneider, Chain replication for supporting
// high throughput and availability, OSDI 2004.
//
// Model: the last node is the master, and the others are servers in a chain. An update enters at the head and is
// answered by the tail, which also answers queries. A server keeps each forwarded update until the tail's
// acknowledgment comes back. The master removes a failed server. Then its successor becomes head, or its predecessor
// becomes tail, or its predecessor resends the updates that it kept.
//
// Assumptions: servers are fail-stop, and the master and at least one server stay up. Links are reliable and FIFO. The
// master relies on heartbeats, so servers must not pause, and a message must take less than half the heartbeat interval.
//
// Guarantees: the client history is linearizable as long as one server is left. The paper's Update Propagation
// Invariant and Inprocess Requests Invariant are checked at every step. With t servers, an update takes t messages from
// the head to the client.
//
// Differences from the paper: every server executes an update, whereas the paper's head forwards its result. A new
// successor gets all of Sent and skips duplicates, whereas the paper first asks for its last sequence number. Clients
// find the head and tail through redirects, and sticky clients remember both. The chain is never extended: a server that
// recovers stays out, and redirects clients to the master.
package chain
