package programs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/host/workload"
	"lightcone/internal/search"
	"lightcone/sim"
	"lightcone/sim/check"
)

// This file checks the requests that the built-in client makes after the faults have ended.

// finalReads holds what the first node of a workload has last seen of each key.
type finalReads struct {
	*workload.Config
	reader  *node
	since   sim.Time                    // when the reader sent its last put, after which nothing is written
	keys    []string                    // from the oldest to the newest
	written map[string]bool             // the keys that certainly have had a value
	last    map[copyOf]*check.Operation // the last final read that has ended
	stalled map[string]int              // by server: the failed reads of written keys since it last served a key that was still due
}

// copyOf names a key on one server.
type copyOf struct{ key, server string }

func (e evidence) finalReadsOf(p *entry) finalReads {
	f := finalReads{Config: p.builtIn, reader: p.nodes[0], since: sim.Never}
	f.last = map[copyOf]*check.Operation{}
	f.stalled = map[string]int{}
	f.keys = f.AllKeys()
	lastKey := f.LastKey()
	f.written = map[string]bool{lastKey: true} // the reads begin only once a server has taken it
	for i := range e.History {
		op := &e.History[i]
		if op.Outcome == check.OK && (op.Op.Kind.Writes() || op.Result.Found) {
			f.written[op.Op.Key] = true
		}
		switch {
		case op.Client != f.reader.id:
		case op.Op.Kind == check.Put && op.Op.Key == lastKey:
			f.since = op.Invoke
		case f.since != sim.Never && op.Outcome != check.Unknown:
			f.add(op, e.Servers[i])
		}
	}
	return f
}

func (f finalReads) add(read *check.Operation, server string) {
	at := copyOf{read.Op.Key, server}
	wasDue := f.last[at] == nil || f.last[at].Outcome != check.OK
	switch {
	case read.Outcome == check.OK && wasDue:
		f.stalled[server] = 0
	case read.Outcome != check.OK && f.written[at.key]:
		f.stalled[server]++
	}
	f.last[at] = read
}

// readsOf returns the last reads of a key that have succeeded, and those that have failed, in the order of the servers.
func (f finalReads) readsOf(key string) (succeeded, failed []*check.Operation) {
	for _, server := range f.Servers {
		switch op := f.last[copyOf{key, server}]; {
		case op == nil:
		case op.Outcome == check.OK:
			succeeded = append(succeeded, op)
		default:
			failed = append(failed, op)
		}
	}
	return succeeded, failed
}

// isRead reports whether a key has been read through all servers that must serve it.
func (e evidence) isRead(f finalReads, key string) bool {
	succeeded, failed := f.readsOf(key)
	if f.LeaderOnly && len(succeeded) > 0 {
		failed = slices.DeleteFunc(failed, func(op *check.Operation) bool { return !e.hasResponse(op) })
		return len(succeeded)+len(failed) == len(f.Servers)
	}
	return len(succeeded) == len(f.Servers)
}

// unread returns the written keys that have not been read.
func (e evidence) unread(f finalReads) []string {
	return slices.DeleteFunc(slices.Clone(f.keys), func(key string) bool { return !f.written[key] || e.isRead(f, key) })
}

// hasResponse reports whether an operation has failed with a response, and not for lack of one.
func (e evidence) hasResponse(op *check.Operation) bool {
	return strings.HasPrefix(e.Errors[op.ID].Message, workload.Responded)
}

// problemOf describes a failed read in the words of the client's log.
func (e evidence) problemOf(op *check.Operation) string {
	return fmt.Sprintf("get %s through %s: %s", op.Op.Key, e.Servers[op.ID], e.Errors[op.ID].Message)
}

// hasHealed reports whether the final reads had a cluster without faults.
func (e evidence) hasHealed() bool {
	faulty := e.faulty()
	if len(faulty) > 0 && faulty[len(faulty)-1].To > sim.Time(e.workloadEnd) {
		return false
	}
	// A server may use the grace period of SIGTERM well beyond the end of that fault.
	return e.LastStop <= (sim.Time(e.workloadEnd)+e.end())/2
}

const notHealed = "a fault was still in effect during the final reads"

// checkRecovery checks that the final write has succeeded, and that every written key has been read.
func (e evidence) checkRecovery(f finalReads) {
	reader := sim.NodeID(f.reader.id)
	problem := e.obstacleOf(f)
	switch {
	case !slices.Contains(e.Unfinished, reader):
		e.add(result.Verdict{Name: checkRecovery})
	case len(e.unread(f)) == 0:
		e.add(result.Verdict{Name: checkRecovery})
		e.noteUnwritten(f)
	case e.cutShort():
	case !e.hasHealed():
		e.add(result.Verdict{Name: checkRecovery, Verdict: sim.Undecided, Detail: notHealed})
	case problem == "":
		detail := fmt.Sprintf("the final reads were still going on at %v; raise duration, or lower budget.healed or the number of keys", e.end())
		e.add(result.Verdict{Name: checkRecovery, Verdict: sim.Undecided, Detail: detail})
	default:
		detail := fmt.Sprintf("all faults had ended by %v, but the final requests had not succeeded by %v", e.workloadEnd, e.end())
		e.o.Account.Fell = focusOn(reader, e.end(), detail)
		detail += "\nThe last error: " + readable(problem)
		for _, n := range e.nodes {
			if strings.Contains(problem, " through "+n.name+":") {
				detail += e.endOfLog(n, shownLines)
			}
		}
		v := result.Verdict{Name: checkRecovery, Verdict: sim.Liveness, Detail: detail}
		e.addEach(v, e.deadServersOr(cause{text: e.causeOfRequest(problem)}))
	}
}

// obstacleOf returns the error that keeps the final requests from succeeding, or "" if they only lack time.
func (e evidence) obstacleOf(f finalReads) string {
	own := slices.DeleteFunc(slices.Clone(e.History), func(op check.Operation) bool { return op.Client != f.reader.id })
	// The client repeats a put until it succeeds. After a get without a response, it reads a written key until the server
	// responds. Between two successes it may try each server, and its last request may be in flight.
	recent := own[max(len(own)-len(f.Servers)-1, 0):]
	isProgress := func(op check.Operation) bool {
		return op.Outcome == check.OK || op.Op.Kind == check.Get && e.hasResponse(&op)
	}
	if len(recent) > 0 && !slices.ContainsFunc(recent, isProgress) && !f.awaitsControl(recent) {
		return e.LastMessage(sim.NodeID(f.reader.id))
	}
	// After a failure that a key may have caused, it goes on to the other keys, so there may be successes in between.
	const fewestFailures = 3 // fewer may be bad luck
	for _, key := range e.unread(f) {
		_, failed := f.readsOf(key)
		for _, op := range failed {
			if f.stalled[e.Servers[op.ID]] >= fewestFailures {
				return e.problemOf(op)
			}
		}
	}
	return ""
}

// awaitsControl reports whether a series of failed requests ends with the read of an unwritten key, and then that of a written
// key, which is still in flight. Only its result tells whether the key or the server has caused the failure.
func (f finalReads) awaitsControl(failed []check.Operation) bool {
	if len(failed) < 2 {
		return false
	}
	suspect := failed[len(failed)-2]
	control := failed[len(failed)-1]
	readsUnwritten := suspect.Op.Kind == check.Get && !f.written[suspect.Op.Key]
	readsWritten := control.Op.Kind == check.Get && f.written[control.Op.Key]
	return readsUnwritten && readsWritten && control.Outcome == check.Unknown
}

// noteUnwritten adds a note if the reads of a key that was never written have failed.
func (e evidence) noteUnwritten(f finalReads) {
	for _, key := range f.keys {
		_, failed := f.readsOf(key)
		if e.isRead(f, key) || len(failed) == 0 {
			continue
		}
		summary := "reads of keys that were never written count as failed"
		if e.hasResponse(failed[0]) {
			summary += "; set workload.missing to match their response"
		}
		e.o.AddNote(caveats.New(caveats.Ordinary, summary).Detail(": %s", readable(e.problemOf(failed[0]))))
		return
	}
}

// minSettling returns the time after the last write before which a replica that lags proves nothing.
func (f finalReads) minSettling() time.Duration {
	const shortest = 500 * time.Millisecond
	available := sim.Time(f.Duration).Sub(f.since)
	return max(shortest, workload.Settling(available))
}

// checkConvergence checks that the final reads of each key agree, and that they lack no acknowledged write.
func (e evidence) checkConvergence(f finalReads) {
	if !f.Converge {
		return
	}
	var failures []result.Verdict
	early := "" // the first finding whose reads came too early to fail the check
	fail := func(cause, detail string, reads []*check.Operation) {
		read := slices.MinFunc(reads, func(a, b *check.Operation) int { return cmp.Compare(a.Invoke, b.Invoke) })
		settling := read.Invoke.Sub(f.since)
		detail = fmt.Sprintf("%v after the last write, %s", search.Briefly(sim.Time(settling)), detail)
		if settling < f.minSettling() {
			early = cmp.Or(early, detail)
			return
		}
		if slices.ContainsFunc(failures, func(v result.Verdict) bool { return v.Cause == cause }) {
			return
		}
		failures = append(failures, result.Verdict{Name: checkConvergence, Verdict: sim.Violation, Cause: cause, Detail: detail})
		if len(failures) == 1 && e.hasHealed() && e.o.Account.Fell == nil {
			e.o.Account.Fell = focusOn(sim.NodeID(f.reader.id), read.Return, detail)
		}
	}
	puts := map[string][]*check.Operation{}
	for i := range e.History {
		if op := &e.History[i]; op.Op.Kind == check.Put && op.Outcome != check.Failed {
			puts[op.Op.Key] = append(puts[op.Op.Key], op)
		}
	}
	for _, key := range f.keys {
		if !e.isRead(f, key) {
			continue
		}
		reads, _ := f.readsOf(key)
		if r := check.Convergence(nil, check.Options{Replicas: e.replicasOf(reads)}); r.Verdict == check.Holds {
			if loss := e.lossOf(reads[0], puts[key]); loss != "" {
				fail("an acknowledged write is gone", loss, reads)
			}
		} else if !e.cutShort() { // the client reads on until they agree
			fail("the servers differ", "the servers differ in "+r.Witness.Story[0], reads)
		}
	}
	v := result.Verdict{Name: checkConvergence, Verdict: sim.Undecided}
	switch {
	case len(failures) > 0 && e.hasHealed():
		e.o.Verdicts = append(e.o.Verdicts, failures...)
		return
	case e.cutShort():
		return
	case len(failures) > 0:
		v.Detail = notHealed
	case early != "":
		v.Detail = early + "; the run ended before a later read, so raise duration, or lower budget.healed or the number of keys"
	case len(e.unread(f)) > 0:
		v.Detail = "the final reads did not complete"
	default:
		v.Verdict = sim.Pass
	}
	e.add(v)
}

// replicasOf returns what the reads of one key have seen on their servers.
func (e evidence) replicasOf(reads []*check.Operation) (replicas []check.Replica) {
	for _, op := range reads {
		state := map[string]string{}
		if op.Result.Found {
			state[op.Op.Key] = op.Result.Value
		}
		replicas = append(replicas, check.Replica{Name: e.Servers[op.ID], State: state})
	}
	return replicas
}

// lossOf says why a final read cannot be the result of the puts to its key, or returns "". A put may be overwritten by any
// other, except one that had returned before it began. No two puts have the same value.
func (e evidence) lossOf(read *check.Operation, puts []*check.Operation) string {
	state := read.Op.Key + " has no value"
	which := "the"
	writtenBy := sim.Time(-1) // sim.Never if the outcome of that put is unknown
	if read.Result.Found {
		state = fmt.Sprintf("%s is %.60q", read.Op.Key, read.Result.Value)
		i := slices.IndexFunc(puts, func(put *check.Operation) bool { return put.Op.Value == read.Result.Value })
		if i < 0 {
			return state + ", which no put can have written"
		}
		which = "the later"
		writtenBy = puts[i].Return
	}
	for _, put := range slices.Backward(puts) {
		if put.Outcome == check.OK && put.Invoke > writtenBy && put.Return < read.Invoke {
			return fmt.Sprintf("%s, although %s acknowledged %s put of %q at %v", state, e.Servers[put.ID], which, put.Op.Value, search.Briefly(put.Return))
		}
	}
	return ""
}
