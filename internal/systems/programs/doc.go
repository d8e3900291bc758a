// Package programs runs scenarios with a programs section, whose nodes are ordinary Go programs. Each runs in its own
// process, on the simulated kernel. docs/existing-code.md is the manual.
//
// Most programs need not import this package.
//
//	programs:
//	  db: {package: ./cmd/db, nodes: [a, b, c], args: [--name, "{node}"]}
//	  load: {package: ./cmd/load, client: true}
//	duration: 2m
//
// This package reads and checks the section, and turns a run into verdicts, a history and files. Package
// lightcone/internal/host/program runs the programs.
//
// # Nodes
//
// Nodes are numbered from 0: first the servers, in the order written, and then the other nodes. Node 0 has the address 10.0.0.1.
// By default a packet takes 0.5 to 1.5 ms, and a sync 1 to 3 ms. Numbers and booleans in args and env are passed as written.
// A node's process ends when lightcone ends, even if lightcone is killed. Without clients, a run lasts for its duration.
//
// When a node logs a line, it takes the first role whose pattern matches. A node loses its role when it restarts. If a crash
// fault hits during a server's restart-delay, the node stays down until the fault ends.
//
// # Start order
//
// Neither a hunt nor the minimizing of a failure changes the start order. No node waits for itself, and a node that restarts does
// not wait for its dependencies.
//
// An init step must exit with status 0, and its files are then synced. A step runs again only if a fault interrupts it or erases
// the disk.
//
// If the key ready has several conditions, the node is ready once each has been true at some time. A node that has been ready
// counts as ready from then on. A port on the loopback interface does not count. For an HTTP path, an extra node named
// readiness-probe requests the path every 100 ms.
//
// The cluster can be ready without the programs that start only after a client has completed. With start.faults, faults are also
// injected while the cluster starts. They can keep even a correct cluster from starting, so a run whose cluster never becomes
// ready is then undecided instead of failed.
//
// # The built-in client
//
// Keys look like k3, and values are numbers. A body that starts with { or [ is sent as JSON by default. Each client first sends
// the requests in the workload's setup, and repeats them until they succeed.
//
// The client follows the redirects 301, 302, 307 and 308 with the same method and body, and Redis's MOVED, ASK, REDIRECT and TRY.
// If a redirect leads to a host that is not one of the servers, the client omits the workload's Host header.
//
// The outcome of a put is unknown if the response matches the pattern error, even with status 200, or is a null reply from Redis.
// However, GETSET and an unconditional SET ... GET return the key's old value, so their null reply counts as a success.
//
// # Metrics
//
// Operations after the warm-up count toward the client metrics. An operation with no reported outcome counts as abandoned after
// request-timeout. An outage starts with the first request after the last success, and ends with the next success. With
// availability.works, outages depend on the state of the nodes instead.
package programs
