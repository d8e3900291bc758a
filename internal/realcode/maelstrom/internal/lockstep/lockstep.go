// Package lockstep runs a program that reads lines from standard input and writes lines to standard output as a
// simulated node, in virtual time.
//
// The host sends the time and the input. The node runs until it is idle, and replies with its output and its next timer.
// docs/reference/maelstrom.md specifies this protocol. Shims add it to unmodified Go, Python and JavaScript programs. Any other
// program runs in real time behind the same interface.
package lockstep

import (
	"fmt"
	"time"

	"lightcone/internal/host"
)

// The limits on a node. The first two apply to each step.
const (
	MaxLineBytes = 16 << 20
	MaxLines     = 100_000
	stderrBytes  = 1 << 20 // kept of a node's standard error, from its end
)

// StepTimeout is the default real time after which a node that has not become idle counts as stuck. Time that
// the node spends waiting for a processor does not count.
const StepTimeout = host.SpinLimit

// Program starts nodes. It is safe for concurrent use.
type Program interface {
	// Start starts one incarnation of a node.
	Start(Options) (Node, error)
	// Runtime returns how the nodes run: Go, Python, JavaScript, Lockstep or RealTime.
	Runtime() Runtime
}

// Options describes one incarnation of a node.
type Options struct {
	Seed    uint64        // determines all of its random choices
	Dir     string        // its working directory
	Timeout time.Duration // 0 means StepTimeout

	// AsKernel2 is for the runs that lightcone 0.12 and earlier have saved. The readings of a clock in one step are equal, and
	// threads do not switch inside print.
	AsKernel2 bool
}

// Node is a running program.
type Node interface {
	// Step advances the node's clocks, gives it input, and runs it until it is idle. An error is a [*host.Failure], and is
	// final. Its symptom has the node as its subject, and its detail gives the likely cause and the fix.
	// The output before the failure is still returned.
	Step(Input) (Output, error)
	// Unfinished returns the start of what the program has written since its last newline.
	Unfinished() []byte
	// Close ends the program and everything that it started, and returns the end of its standard error.
	Close() (stderr []byte)
}

// Input is the start of a step.
type Input struct {
	Now   time.Duration // the monotonic clock, which starts near 0 and never decreases
	Wall  int64         // the wall clock, in nanoseconds since 1970; it may step in either direction
	Lines [][]byte      // for standard input, without newlines
}

// Output is the result of a step.
type Output struct {
	Lines [][]byte      // the complete lines that the node wrote to standard output, without newlines
	Next  time.Duration // the time until its next timer, or NoTimer
}

// NoTimer means that a node has nothing to do until it gets input.
const NoTimer time.Duration = -1

func lineTooLong(start []byte) *host.Failure {
	return &host.Failure{
		Symptom: fmt.Sprintf("wrote a line longer than %d MB, which starts with %.80q", MaxLineBytes>>20, start),
		Detail:  "End each message with a newline, and keep messages smaller.",
	}
}

func tooManyLines(last []byte) *host.Failure {
	return &host.Failure{
		Symptom: fmt.Sprintf("wrote more than %d lines without waiting for anything, the last of them %.200q", MaxLines, last),
		Detail:  "A loop probably sends or retries without sleeping.",
	}
}

func notReading(timeout time.Duration) *host.Failure {
	return &host.Failure{
		Symptom: fmt.Sprintf("has not read its standard input for %v", timeout),
		Detail:  "It is probably in an endless loop, or deadlocked.",
	}
}

func stuck(timeout time.Duration) *host.Failure {
	return host.Spinning.Failure(
		fmt.Sprintf("ran for %v of real time without waiting for input or a timer", timeout),
		"It is probably in an endless loop, or busy-waiting: virtual time advances only while every node is idle.")
}
