// Package group runs a program on the real kernel, in a process group that does not outlive this process.
//
// Maelstrom's nodes run this way. Unlike a process on the simulated kernel, such a node can start other processes and
// create real files. A process that leaves its group is neither watched nor killed.
package group
