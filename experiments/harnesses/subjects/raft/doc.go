// Package raft tests github.com/hashicorp/raft, unmodified, under simulated faults. It contains only tests; README.md
// describes the harness and what it has found.
package raft
