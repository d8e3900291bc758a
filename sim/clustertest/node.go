package clustertest

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/program"
	"lightcone/sim"
	"lightcone/sim/check"
)

// The functions in this file are for the goroutines of nodes.

// onHost runs f on the goroutine that drives the simulation.
func onHost(name string, f func(s *simulation, c kernel.Caller) uintptr) uintptr {
	if kernel.Patched == nil || kernel.Patched.Current() == 0 {
		panic("clustertest: " + name + " was called outside a node; call it from a node's main function or its goroutines")
	}
	return kernel.OnHost(func(c kernel.Caller) uintptr { return f(current, c) })
}

// Addr returns the IP address of the named node, for programs that cannot use host names. The first node has 10.0.0.1,
// the second 10.0.0.2, and so on. Addr panics if there is no such node.
func Addr(name string) netip.Addr {
	id := sim.NodeID(onHost("Addr", func(s *simulation, _ kernel.Caller) uintptr { return uintptr(slices.Index(s.names, name)) }))
	if id < 0 {
		panic(fmt.Sprintf("clustertest: Addr: no node is named %q", name))
	}
	return kernel.Address(id)
}

// Now returns true time, which no node's own clock need show. It is for checks, such as the times of a check.Call.
func Now() sim.Time {
	return sim.Time(onHost("Now", func(_ *simulation, c kernel.Caller) uintptr { return uintptr(c.Now()) }))
}

// report passes a report to the simulation, which may be in the parent process.
func report(name string, r program.Report) {
	onHost(name, func(s *simulation, c kernel.Caller) uintptr {
		r := r // the caller must not see a write by the host
		r.Goroutine = cmp.Or(r.Goroutine, c.Goroutine())
		if s.job.Node != nil {
			c.Tell(r)
		} else {
			s.reports.Apply(c, r)
		}
		return 0
	})
}

// Note writes a short text on the calling node's lane of the diagram.
func Note(format string, args ...any) {
	report("Note", program.Report{Kind: program.Note, Text: fmt.Sprintf(format, args...)})
}

// SetRole reports the calling node's role, such as "leader", and a short status, such as "term 3". The diagram shows
// both, and faults can target the role (see fault.ByRole).
func SetRole(role, status string) {
	report("SetRole", program.Report{Kind: program.Role, Name: role, Text: status})
}

// Fail ends the run with a violation of the named invariant. The name identifies the failure while its faults are
// minimized, so put varying details in the message. Fail does not return.
func Fail(invariant, format string, args ...any) {
	report("Fail", program.Report{Kind: program.Violation, Name: invariant, Text: fmt.Sprintf(format, args...)})
}

// Within calls f, and ends the run with a liveness failure if f has not returned after d on the node's clock. The report
// shows where the call is blocked. Choose a d that is longer than any pause or partition that f may wait for.
func Within(d time.Duration, name string, f func()) {
	caller := onHost("Within", func(_ *simulation, c kernel.Caller) uintptr { return uintptr(c.Goroutine()) })
	defer time.AfterFunc(d, func() {
		late := &host.Failure{Verdict: sim.Liveness, Symptom: name + " did not return", Detail: fmt.Sprint("still blocked after ", d), Blocked: true}
		onHost("Within", func(s *simulation, c kernel.Caller) uintptr {
			s.failFrom(c, late, uint64(caller))
			return 0
		})
	}).Stop()
	f()
}

// Operation is a request in the history that [Cluster.CheckHistory] checks. Its outcome is unknown unless OK or Failed is
// called, which is right for a timeout or a broken connection.
type Operation struct{ id int }

// Invoke records that the calling node is about to send a request. Each node is one client in the history.
func Invoke(op check.Op) Operation {
	return Operation{int(onHost("Invoke", func(s *simulation, c kernel.Caller) uintptr {
		if s.job.Node == nil {
			return uintptr(s.reports.Invoke(c, op))
		}
		s.invoked++
		c.Tell(invocation{s.invoked, op})
		return uintptr(s.invoked)
	}))}
}

// OK records that the operation took effect and returned a result.
func (o Operation) OK(result check.Result) { o.complete(check.OK, result) }

// Failed records that the operation has not taken effect and never will.
func (o Operation) Failed() { o.complete(check.Failed, check.Result{}) }

func (o Operation) complete(outcome check.Outcome, result check.Result) {
	onHost("Operation."+outcome.String(), func(s *simulation, c kernel.Caller) uintptr {
		if s.job.Node == nil {
			s.reports.Complete(c, o.id, outcome, result)
		} else {
			c.Tell(completion{o.id, outcome, result})
		}
		return 0
	})
}
