// Package services simulates a system of services that call each other. It models queues and workers, timeouts,
// retries, circuit breakers, load balancers, caches, message queues, shards and jobs.
//
// A [System] describes the services, a [Model] creates worlds from it, and [Books] collects the [Record] of a run. The
// package example uses all four.
//
// Every instance is a node, and every request and response is a message, so networks, clocks, disks and faults affect a
// system as they do any protocol. At the instance that serves it, a request is a task (task.go). A task runs steps
// (step.go), a step makes calls (call.go), and a call makes attempts (attempt.go). Load balancing is done by the
// callers, using membership and load information from each service's controller (controller.go).
//
// Crashes are fail-stop unless a service is Silent: callers learn of a crash after System.Refusal, even across a
// partition. A request is served even if its caller has given up, unless the caller cancels it (cancel.go), or its
// deadline was propagated and expires before it gets a worker.
//
// Not modeled: workers that share a processor, memory, connections and their setup, payload sizes, moving keys
// between shards, and store failover (see packages primarybackup and raft).
package services
