// Package kernel runs ordinary Go programs as the nodes of a sim.World.
//
// Each incarnation of a node is a process, which implements sim.Process. Every handler sets the node's clocks, applies
// its input, and then runs the node's goroutines, one at a time and in an order that the seed picks, until all of them
// are blocked. The goroutines reach the kernel by traps: system calls, requests of the network poller, panics and exits.
//
// All of the kernel runs on one goroutine, the host. It needs no locks, and hides no race from the race detector.
//
// A process has sockets, whose packets to other nodes are the world's messages; a file system (package simfs), whose
// syncs are the world's durable writes; and one world timer, which stands for its earliest Go timer or kernel alarm.
//
// A node may run in a child process, which has a kernel of its own for that one node. The child serves all system calls.
// For each event it gets a request with the time and a packet, and replies with its packets, its next timer and the changes
// to its files. The parent repeats those changes, and so holds all state that outlasts a process.
//
// Running goroutines needs the patched runtime of package patch, which the kernel uses through the interface [Runtime].
// A parent whose nodes all run in children does not need it.
package kernel
