package quorum

import (
	"errors"
	"fmt"
	"time"

	"lightcone/sim/check"
)

// ABDConfig configures a store of atomic registers.
type ABDConfig struct {
	Servers      int           // at most 63; nodes 0 to Servers-1 each replicate every key
	Quorums      System        // nil means Majority(Servers); any two quorums must intersect
	SingleWriter bool          // server 0 coordinates all writes and need not query the last timestamp
	WriteBack    bool          // a read writes its result back to a write quorum before it responds
	Home         bool          // a client's writes are coordinated by server client%Servers instead of by any server
	Resend       time.Duration // interval between resends to servers that have not responded; 0 means never
	Timeout      time.Duration // how long a coordinator waits for a quorum; default 1 s
	Bug          Bug           // empty for none
}

// Validate reports every problem with the configuration.
func (c ABDConfig) Validate() error {
	var errs []error
	bad := func(format string, args ...any) {
		errs = append(errs, fmt.Errorf("quorum: ABDConfig."+format, args...))
	}
	if c.Servers < 1 || c.Servers > maxReplicas {
		bad("Servers is %d, want 1 to %d", c.Servers, maxReplicas)
	} else {
		errs = append(errs, c.validateQuorums())
	}
	if c.Resend < 0 {
		bad("Resend is %v, want 0 or more", c.Resend)
	}
	if c.Timeout < 0 {
		bad("Timeout is %v, want 0 or more", c.Timeout)
	}
	return errors.Join(append(errs, c.Bug.validate("ABDConfig", abdBugs))...)
}

// validateQuorums checks that the quorum system fits the servers and, if that can be decided, that its
// quorums intersect. With a single writer, two write quorums need not intersect.
func (c ABDConfig) validateQuorums() error {
	q := c.withDefaults().Quorums
	if err := q.Validate(); err != nil {
		return err
	}
	if q.Size() != c.Servers {
		return fmt.Errorf("quorum: ABDConfig.Quorums has %d replicas, want Servers, which is %d", q.Size(), c.Servers)
	}
	if !canDecideIntersection(q) {
		return nil
	}
	readWrite, writeWrite := intersects(q)
	if !readWrite || !writeWrite && !c.SingleWriter {
		return fmt.Errorf("quorum: ABDConfig.Quorums is %v, want a system in which any two quorums intersect", q)
	}
	return nil
}

// withDefaults returns the configuration with its zero fields filled in.
func (c ABDConfig) withDefaults() ABDConfig {
	if c.Quorums == nil {
		c.Quorums = Majority(c.Servers)
	}
	if c.Timeout == 0 {
		c.Timeout = defaultTimeout
	}
	return c
}

// ring returns a ring that stores every key on all servers, in node order.
func (c ABDConfig) ring() ring {
	return ring{servers: c.Servers, replicas: c.Servers, ranges: 1, leaves: defaultLeaves}
}

// Promises returns the checks from package check that client histories must pass.
//
// With the write-back, the registers are atomic, which implies every check. Without it, single-writer registers are
// regular: a read that overlaps an unfinished write may return the new value and the next read the old one, but never a
// value older than the last acknowledged write. Multi-writer registers are not even regular: a writer can miss an
// unfinished write that was already read, and its own write may then lose to that one. Unless Home is set, these
// guarantees assume that clients retry a put only after every server that they tried has rejected it.
func (c ABDConfig) Promises() []string {
	switch {
	case c.WriteBack:
		return append(check.WithImplied("linearizable"), "quorum-rule")
	case c.SingleWriter:
		return []string{"quorum-rule", "read-your-writes"}
	}
	return nil
}
