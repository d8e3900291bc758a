package programs

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/host"
	"lightcone/internal/host/build"
	hosted "lightcone/internal/host/program"
	"lightcone/internal/search"
	"lightcone/models/fault"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
	"lightcone/sim/trace"
)

// TimelineFile is the name of the file that merges the logs of all nodes with the faults and the operations.
const TimelineFile = "timeline.txt"

// keepsFiles reports whether a person may read the files of a run.
func keepsFiles(how scenario.Execution) bool { return how.Record && !how.Quick && !how.Lean }

// run drives one run, and turns it into verdicts and files.
type run struct {
	*section
	host   *hosted.Run
	plan   *scenario.Plan
	edited bool
	sdks   map[string]build.SDK
	how    scenario.Execution
	result *hosted.Result // nil until the run has finished
}

var _ scenario.Driver = (*run)(nil)

// Begin implements scenario.Books. The metrics come from the history, which has the times.
func (*run) Begin() {}

// Advance implements scenario.Driver.
func (r *run) Advance(until sim.Time) { r.host.Advance(until) }

// Finish implements scenario.Driver.
func (r *run) Finish(world *sim.Result) (check.History, []kv.Wait) {
	r.result = r.host.Close()
	world.Digest = r.result.Digest
	if r.start.Timeout > 0 {
		r.plan.Faults = after(r.plan.Faults, r.result.ReadyAt)
	}
	// Close reports a failure, with more detail than the property has.
	world.Properties = slices.DeleteFunc(world.Properties, func(p sim.PropertyResult) bool { return p.Name == hosted.Check })
	h := r.result.History
	if len(h) == 0 {
		return nil, nil
	}
	if r.plan.Scenario.Checks == nil {
		r.plan.Instance.Promises = []string{"linearizable"}
	}
	exited := func(id int) bool {
		return r.nodes[id%len(r.nodes)].program.Client && !slices.Contains(r.result.Unfinished, sim.NodeID(id))
	}
	return h, waitsOf(h, r.result.Errors, r.timeout(), world.Now, exited)
}

// after returns the faults without those that were left out because the cluster was not ready, and without their repairs. It
// keeps a repair that may also have ended a later fault.
func after(faults fault.Plan, ready sim.Time) (kept fault.Plan) {
	var leftOut []sim.Action // the repairs of such faults
	for _, e := range faults {
		undoes := func(earlier sim.At) bool { return sim.Undo(earlier.Action) == e.Action }
		switch {
		case e.Time <= ready:
			leftOut = append(leftOut, sim.Undo(e.Action))
		case hosted.IsRepair(e.Action) && slices.Contains(leftOut, e.Action) && !slices.ContainsFunc(kept, undoes) && !kept.PicksTargets():
		default:
			kept = append(kept, e)
		}
	}
	return kept
}

func (r *run) timeout() time.Duration { return time.Duration(r.plan.Scenario.Clients.Timeout) }

// Outages implements scenario.Driver.
func (r *run) Outages(report *measure.Report) {
	firstFault := sim.Never
	if faults := r.plan.Happened(); len(faults) > 0 && faults[0].Time < report.To {
		firstFault = faults[0].Time
	}
	setOutages(report, r.result.History, r.timeout(), firstFault)
}

// Losses gives a hunt the parts of each line of Account.Losses.
func (r *run) Losses() (losses []search.Loss) {
	for _, loss := range r.result.Losses {
		moment := fmt.Sprintf("%v %s", search.Briefly(loss.At), r.nodes[loss.Node].name)
		losses = append(losses, search.Loss{Moment: moment, Effect: loss.Text, AtFailpoint: loss.AtFailpoint})
	}
	return losses
}

// Close implements scenario.Books.
func (r *run) Close(o *scenario.Outcome) error {
	a := &o.Account
	a.Books = r
	a.EventDigest = r.result.EventDigest
	a.Operations = [][]uint64{} // a program chooses its own operations, so minimizing cannot remove any
	for _, loss := range r.Losses() {
		a.Losses = append(a.Losses, loss.String())
	}
	for id, log := range r.result.Logs {
		if len(log) > 0 {
			o.Files = append(o.Files, result.File{Name: r.nodes[id].name + ".log", Data: log})
		}
	}
	if keepsFiles(r.how) {
		o.Files = append(o.Files, result.File{Name: TimelineFile, Data: r.result.Timeline.Text()})
		o.Picture.Logs = r.result.Timeline.ForDiagram()
		text, _ := r.plan.TextOfRun() // saving the files reports the error
		a.Source = r.portable(text)
	}
	o.Picture.Mapping = trace.Compressed // programs are idle most of the time
	a.Choices = r.result.Choices.Ranges()
	a.ChoiceLines = r.result.Choices.Lines()
	a.Servers = r.result.Servers
	a.Peers = r.peers()
	a.BusyLoop = r.busyLoop()
	e := evidence{section: r.section, Result: r.result, o: o}
	switch f := r.result.Failure; {
	case f != nil:
		v := r.verdictOf(f)
		if f.Fatal && f.Verdict == sim.Undecided && r.how.Quick { // further runs of a hunt would end in the same way
			return errors.New("programs: " + v.Detail)
		}
		o.Verdicts = append(o.Verdicts, v)
		a.Slow = f.Fatal
		a.Aborted = f.DependsOnMachine()
		a.Fell = focusOn(f.Node, f.At, r.headline(f))
	case o.Result.Err == nil:
		o.Verdicts = append(o.Verdicts, r.checkStarts())
		if !e.checkReady() {
			break
		}
		a.Idle = r.result.Idle
		e.checkServers()
		if i := slices.IndexFunc(r.programs, func(p *entry) bool { return p.Workload != nil }); i >= 0 {
			final := e.finalReadsOf(r.programs[i])
			e.checkRecovery(final)
			e.checkConvergence(final)
		}
		if !r.edited { // an edited run may be too short or too harsh for the clients
			e.checkClients()
		}
		r.checkFaultTimes(o)
		r.checkSomeFaultActed(o)
	}
	e.checkAssertions(r.sdks)
	e.noteUncheckedWaits()
	return nil
}

// busyLoop returns a note on the first goroutine that was found to poll, or "".
func (r *run) busyLoop() string {
	if len(r.result.BusyLoops) == 0 {
		return ""
	}
	loop := r.result.BusyLoops[0]
	return fmt.Sprintf("a busy loop makes the run expensive: on %s, %s causes %d %% of the wake-ups",
		r.nodes[loop.Node].name, loop.Goroutine(), loop.Percent)
}

// headline says in one line which node failed, and how.
func (r *run) headline(f *host.Failure) string {
	if f.Node == sim.Nobody {
		return fmt.Sprintf("at %v: %s", search.Briefly(f.At), f.Symptom)
	}
	return fmt.Sprintf("%s at %v: %s", r.nodes[f.Node].name, search.Briefly(f.At), f.Symptom)
}

// verdictOf describes a failure, with its stack and the end of the node's log.
func (r *run) verdictOf(f *host.Failure) result.Verdict {
	lines := []string{r.headline(f)}
	for _, text := range []string{f.Detail, f.Stack} {
		if text != "" {
			lines = append(lines, strings.Trim(text, "\n"))
		}
	}
	if len(f.Log) > 0 && f.Node != sim.Nobody {
		lines = append(lines, "The end of "+r.nodes[f.Node].name+".log:")
		for _, line := range f.Log {
			lines = append(lines, "  "+line)
		}
	}
	v := result.Verdict{Name: checkPrograms, Verdict: f.Verdict, Detail: strings.Join(lines, "\n"), Symptom: f.Symptom}
	v.Cause = f.Cause
	if f.Node == sim.Nobody {
		return v
	}
	program := r.nodes[f.Node].program.name // a server's exit status 1 is not a client's
	v.Symptom = program + ": " + f.Signature()
	if f.Stem != "" {
		v.Stem = program + ": " + f.Stem
	}
	return v
}

// checkStarts returns the verdict on the programs of a run without a failure. It is undecided if the clients exited
// before a server that follows one of them had started. The other checks explain a cluster or a client that is stuck.
func (r *run) checkStarts() result.Verdict {
	v := result.Verdict{Name: checkPrograms}
	if r.edited || r.result.ReadyAt == sim.Never || len(r.result.Unfinished) > 0 {
		return v
	}
	for _, n := range r.nodes {
		if n.program.isServer() && n.needed == hosted.Waiting && !r.result.Started[n.id] {
			v.Verdict = sim.Undecided
			v.Detail = n.name + " had not started when the clients exited; if it is a final check, set once: true"
			break
		}
	}
	return v
}

// checkFaultTimes makes the run undecided if the clients exited before a scheduled fault, or if the
// cluster was not ready for it.
func (r *run) checkFaultTimes(o *scenario.Outcome) {
	if r.edited {
		return
	}
	for i := range r.plan.Scenario.Faults {
		f := &r.plan.Scenario.Faults[i]
		isRepair := f.Kind == "recover" || f.Kind == "resume" || f.Kind == "heal"
		starts := scheduledStarts(f, r.plan.Scenario)
		var detail string
		switch {
		case len(starts) == 0 || isRepair:
			continue
		case r.start.Timeout > 0 && sim.Time(slices.Min(starts)) <= r.result.ReadyAt:
			detail = fmt.Sprintf("faults[%d] (%s) was due at %v, but the cluster was not ready until %v; schedule it later, or set start.faults",
				i, f.Kind, slices.Min(starts), search.Briefly(r.result.ReadyAt))
		case sim.Time(slices.Max(starts)) > o.Result.Now:
			detail = fmt.Sprintf("faults[%d] (%s) was due at %v, but the clients had exited by %v; let them run longer",
				i, f.Kind, slices.Max(starts), search.Briefly(o.Result.Now))
		default:
			continue
		}
		o.Verdicts = append(o.Verdicts, result.Verdict{Name: scenario.CheckFaults, Verdict: sim.Undecided, Detail: detail})
		return
	}
}

// checkSomeFaultActed makes a single run undecided if it had none of the scenario's faults. A sweep or a hunt expects such runs.
func (r *run) checkSomeFaultActed(o *scenario.Outcome) {
	isReported := slices.ContainsFunc(o.Verdicts, func(v result.Verdict) bool { return v.Name == scenario.CheckFaults })
	if r.edited || r.how.Quick || r.how.Sweep != nil || isReported || len(r.plan.Scenario.Faults) == 0 {
		return
	}
	hasHit := slices.ContainsFunc(r.result.Losses, func(l hosted.Loss) bool { return l.AtFailpoint })
	acted := func(e sim.At) bool { return e.Time <= o.Result.Now && hosted.ActsAtOnce(e.Action) }
	if !hasHit && !slices.ContainsFunc(r.plan.Happened(), acted) {
		o.Verdicts = append(o.Verdicts, result.Verdict{Name: scenario.CheckFaults, Verdict: sim.Undecided, Detail: hosted.NoFaultActed})
	}
}
