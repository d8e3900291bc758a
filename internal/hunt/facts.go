package hunt

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/search"
	"lightcone/internal/sweep/runs"
	"lightcone/sim"
	"lightcone/sim/check"
)

// observe prepares the run of a protocol so that its facts include its notes and its lost writes. Programs have logs instead.
func (d *detail) observe(p *scenario.Plan) {
	if !p.Scenario.IsExternal() {
		d.observed = search.Facts{}
		p.Config.Observers = append(p.Config.Observers, search.FactObserver(d.observed))
	}
}

// facts describes the run of a trial, so that failing runs can be compared with passing ones.
func (d *detail) facts(t search.Trial) search.Facts {
	o := d.Outcome
	facts := search.Facts{}
	maps.Copy(facts, d.observed)
	if t.Settings != nil {
		for _, set := range settingsOf(t).BesidePlan() {
			facts.Add(search.Setting, set)
		}
	}
	facts.AddFaults(happened(o))
	addMessageFaults(facts, t, o)
	for _, loss := range lossesOf(o) {
		for _, effect := range effectsOf(loss) {
			facts.Add(search.Effect, effect)
		}
	}
	for _, f := range o.Files {
		if strings.HasSuffix(f.Name, ".log") {
			addLog(facts, f.Data, o.Account.Peers)
		}
	}
	addMilestones(facts, o)
	return facts
}

// happened returns the faults that were injected before a run ended.
func happened(o *scenario.Outcome) sim.Schedule {
	return search.Before(o.Plan.Happened().Schedule(), o.Result.Now+1)
}

func addMessageFaults(facts search.Facts, t search.Trial, o *scenario.Outcome) {
	if o.Result.Stats.Dropped[sim.Loss] > 0 {
		facts.Add(search.Fault, "lost message")
	}
	if o.Result.Stats.Duplicated > 0 {
		facts.Add(search.Fault, "duplicated message")
	}
	allRemoved := t.Edited && t.MessageFaults != nil && len(t.MessageFaults) == 0
	if hasMessageFaults(o.Plan.Scenario) && !allRemoved {
		facts.AddClass(search.NetworkFaults)
	}
}

func hasMessageFaults(s *scenario.Scenario) bool {
	n := &s.Network
	return n.LosesMessages() || n.Duplicate != nil || n.Corrupt != nil || n.Reorder != nil
}

// lossesOf returns what failpoints and power failures did in a run of programs.
func lossesOf(o *scenario.Outcome) []search.Loss {
	if statistics, ok := o.Account.Books.(interface{ Losses() []search.Loss }); ok {
		return statistics.Losses()
	}
	return nil
}

// effectsOf returns the effect of a loss. If that ends with a detail, such as ", tearing a write", the part before the
// detail is an effect too.
func effectsOf(loss search.Loss) []string {
	general, _, _ := strings.Cut(loss.Effect, ", ")
	return []string{loss.Effect, general}
}

// addLog adds the lines that a program has logged, without its reports of operations and the simulator's own lines.
func addLog(facts search.Facts, log []byte, peers search.Peers) {
	for line := range bytes.Lines(log) {
		_, text, _ := bytes.Cut(line, []byte("s ")) // the time
		isStackFrame := bytes.HasPrefix(text, []byte("    ")) || bytes.HasPrefix(text, []byte("\t"))
		isOwn := bytes.HasPrefix(text, []byte("failpoint: ")) || bytes.Contains(text, []byte(`"lightcone":`))
		if !isStackFrame && !isOwn {
			facts.Add(search.Logged, peers.Mask(search.LogMessage(line)))
		}
	}
}

// addMilestones adds what shows that a run has exercised the system.
func addMilestones(facts search.Facts, o *scenario.Outcome) {
	var succeeded []check.Kind
	var latestStart sim.Time
	for i := range o.History {
		op := &o.History[i]
		if op.Outcome != check.OK {
			continue
		}
		latestStart = max(latestStart, op.Invoke)
		if !slices.Contains(succeeded, op.Op.Kind) {
			succeeded = append(succeeded, op.Op.Kind)
			facts.Add(search.Milestone, fmt.Sprint("a successful ", op.Op.Kind))
		}
	}
	if faults := happened(o); len(faults) > 0 && latestStart > faults[0].Time {
		facts.Add(search.Milestone, "a successful operation after a fault")
	}
	for _, p := range o.Result.Properties {
		if p.Mode == sim.Sometimes && p.Verdict == sim.Pass {
			facts.Add(search.Milestone, runs.CheckLabel(p.Name))
		}
	}
	for _, v := range o.Verdicts {
		if v.Verdict == sim.Pass && strings.HasPrefix(v.Name, `assertion "`) {
			facts.Add(search.Milestone, v.Name)
		}
	}
}

// messageOf returns a failed check's message in one line.
func messageOf(v result.Verdict) string {
	lines := strings.Split(v.Detail, "\n")
	if v.Name != "programs" || v.Symptom == "" || len(lines) == 1 {
		return lines[0]
	}
	// The first line of a program's failure has only the symptom. Its detail may follow, and then its stack and its log.
	if detail := lines[1]; !strings.HasPrefix(detail, " ") && !strings.HasSuffix(detail, ".log:") {
		place, _, _ := strings.Cut(lines[0], ": ")
		return place + ": " + detail
	}
	if slices.ContainsFunc(lines, func(line string) bool { return strings.HasSuffix(line, ".log:") }) {
		place, _, _ := strings.Cut(lines[0], ": ")
		return place + ", after it logged: " + search.LogMessage([]byte(lines[len(lines)-1]))
	}
	return lines[0]
}

// lossesThatMatter returns the few losses of a run that the evidence points to, with the failpoints that caused them. Without
// any, it returns the last ones that destroyed data, or else the last ones.
func lossesThatMatter(losses []search.Loss, evidence []search.Clue) (lines []string) {
	const limit = 4
	var chosen []search.Loss
	choose := func(limit int, fits func(search.Loss) bool) {
		for _, loss := range slices.Backward(losses) {
			if len(chosen) < limit && fits(loss) {
				chosen = append(chosen, loss)
			}
		}
	}
	for _, clue := range evidence {
		choose(len(chosen)+1, func(loss search.Loss) bool { return slices.ContainsFunc(effectsOf(loss), clue.Describes) })
	}
	if chosen == nil {
		choose(limit, func(loss search.Loss) bool { return !loss.AtFailpoint })
	}
	if chosen == nil {
		choose(limit, func(loss search.Loss) bool { return loss.AtFailpoint })
	}
	for _, loss := range losses {
		explains := func(other search.Loss) bool { return other == loss || loss.AtFailpoint && other.Moment == loss.Moment }
		if slices.ContainsFunc(chosen, explains) {
			lines = append(lines, loss.String())
		}
	}
	return lines
}
