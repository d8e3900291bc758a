// Package maelstrom runs scenarios with a maelstrom section, which test a program written for Jepsen's Maelstrom
// (https://github.com/jepsen-io/maelstrom) in virtual time. docs/howto/run-maelstrom-nodes.md is the manual.
//
//	nodes: 5
//	duration: 20s
//	maelstrom: {bin: ./node.py, workload: broadcast, rate: 10}
//
// [Test] turns Maelstrom's command-line options into such a scenario. Package internal/cluster simulates the test, and
// package internal/lockstep runs the programs.
package maelstrom
