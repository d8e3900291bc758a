package simtest

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"lightcone/internal/search"
	"lightcone/internal/search/adversary"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/harness"
	"lightcone/sim"
)

// This file checks liveness while a minority stays faulty, and carries failures from weaker failure models to stronger ones.

// maxFaulty returns how many servers may omit messages or lie.
func (s *survey) maxFaulty() int { return cmp.Or(s.options.MaxFaulty, 1) }

// maxCutOff returns how many servers a partition may cut off for good, in all groups together.
func (s *survey) maxCutOff() int {
	total := 0
	for _, size := range s.minorities() {
		total += size
	}
	return min(cmp.Or(s.options.MaxDown, total), total)
}

// minority returns how many servers may keep a fault other than a crash.
func (s *survey) minority(kind kinds.Kind) int {
	if kind == kinds.Partitions {
		return s.maxCutOff()
	}
	return s.maxFaulty()
}

// keepFaulty makes a model keep some number of servers faulty.
func keepFaulty(m *adversary.Model, servers int) {
	m.Also |= adversary.LastingFaults
	m.Minority = servers
}

// tryLasting fills in the cell Lasting of a row.
func (s *survey) tryLasting(kind kinds.Kind) error {
	row := &s.table.Rows[kind]
	switch {
	case kind == kinds.CrashStop, row.Liveness.Verdict != cellOK:
		row.Lasting = row.Liveness // those crashes last anyway, and to stay live is more than to recover
		return nil
	case kind == kinds.Partitions && (s.servers() < 2 || s.mayFail() == 0):
		row.Lasting = ToleranceCell{Verdict: cellNotApplicable, Reason: "no node may stay cut off"}
		return nil
	}
	o := s.options
	o.assumed = s.modelOf(kinds.List{kind})
	keepFaulty(o.assumed, s.minority(kind))

	r := s.newRowHunt(kind)
	if hasMode(s.cfg.Properties, sim.Eventually) { // otherwise no fault ever ends
		r.required = adversary.LastingFaults
	}
	if row.Safety.Verdict != cellOK {
		r.Safety = row.Safety
	}
	for r.Liveness.isOpen() {
		if err := r.huntOnce(s.cfg, o); err != nil {
			return err
		}
	}
	row.Lasting = r.Liveness
	if r.Safety.fails() {
		row.Safety = r.Safety
	}
	if r.Liveness.fails() && attemptOf(r.Liveness.run.Outcome).lasting == nil { // the row's first hunt has missed this run
		row.Liveness = r.Liveness
	}
	return nil
}

// A column selects a cell of a row.
type column int

const (
	safetyColumn column = iota
	livenessColumn
	lastingColumn
	columnCount
)

func (r *ToleranceRow) cell(c column) *ToleranceCell {
	return [columnCount]*ToleranceCell{&r.Safety, &r.Liveness, &r.Lasting}[c]
}

// An inversion is a cell that has not failed, although that of a weaker failure model has.
type inversion struct {
	weaker, stronger kinds.Kind
	column           column
}

// inversions yields the inversions of the table, the weakest first. The caller may remove them on the way.
func (s *survey) inversions(yield func(inversion) bool) {
	for _, stronger := range kinds.Tolerated() {
		for weaker := stronger.Row().Includes; weaker != kinds.None; weaker = weaker.Row().Includes {
			for c := range columnCount {
				if v := (inversion{weaker, stronger, c}); s.isInverted(v) && !yield(v) {
					return
				}
			}
		}
	}
}

func (s *survey) isInverted(v inversion) bool {
	failed := s.table.Rows[v.weaker].cell(v.column)
	verdict := s.table.Rows[v.stronger].cell(v.column).Verdict
	if !failed.fails() || verdict != cellOK && verdict != cellUndecided {
		return false
	}
	// A protocol that blocks while a node stays down may still recover from omissions that end.
	blocks := v.weaker == kinds.CrashStop && attemptOf(failed.run.Outcome).res.Verdict == sim.Liveness
	if blocks && v.column == livenessColumn {
		return false
	}
	faulty := faultyNodes(failed.run.Outcome.Faults)
	if slices.ContainsFunc(faulty, func(id sim.NodeID) bool { return int(id) >= s.servers() }) { // the stronger faults spare clients
		return false
	}
	return len(faulty) <= s.minority(v.stronger)
}

// carryOver makes the cells fail whose faults can imitate the failure of another cell.
func (s *survey) carryOver() error {
	for v := range s.inversions {
		if err := s.imitate(v); err != nil {
			return fmt.Errorf("%v: %w", v.stronger, err)
		}
	}
	// To the others, a node that stays cut off looks like one that stays down.
	if v := (inversion{kinds.CrashStop, kinds.Partitions, lastingColumn}); s.isInverted(v) {
		if err := s.imitate(v); err != nil {
			return fmt.Errorf("%v: %w", v.stronger, err)
		}
	}
	for i := range s.table.Rows {
		if row := &s.table.Rows[i]; row.Liveness.fails() && !row.Lasting.isOpen() {
			row.Lasting = worse(row.Lasting, row.Liveness)
		}
	}
	return nil
}

// imitate repeats a minimized failure in a stronger failure model, and records the run if it fails too.
func (s *survey) imitate(v inversion) error {
	failed := s.table.Rows[v.weaker].cell(v.column).run
	faults := failed.Outcome.Faults
	style := *failed.Trial.Settings.(*styled)
	o := s.options
	o.assumed = s.modelOf(kinds.List{kinds.CrashStop, kinds.Omissions, v.stronger})
	if v.column == lastingColumn {
		keepFaulty(o.assumed, s.minority(v.stronger))
		style.Minority = faultyNodes(faults)
		style.Groups = s.profile.Groups()
	}

	r := s.newRowHunt(v.stronger)
	r.fill(ToleranceCell{Verdict: cellNotApplicable})
	result := r.cell(min(v.column, livenessColumn)) // a single hunt has only one cell for liveness
	*result = ToleranceCell{}
	cfg := r.forOpenCells(s.cfg)
	cfg.Liars = map[string]sim.Liar{silentLiar: benignLiar{isSilent: true}, omittingLiar: benignLiar{}}
	h, err := newHunt(noTest{name: r.Fault}, cfg, o, harness.Request{})
	if err != nil {
		return err
	}
	style.model = h.hunter.model

	t := failed.Trial
	t.Settings = &style
	t.Edited = true
	for _, imitation := range s.imitations(v, faults) {
		t.Faults = imitation.faults
		t.Until = max(failed.Outcome.End, lastTime(t.Faults)+1)
		outcome, err := described{h.swarm}.Run(context.Background(), t)
		if err != nil {
			return err
		}
		if outcome.Untested || !r.isConclusive(attemptOf(outcome).res.Verdict) {
			continue
		}
		cell := s.table.Rows[v.stronger].cell(v.column)
		found := &driver.Finding{Seed: t.Seed, Run: search.Run{Trial: t, Outcome: outcome}}
		err = r.recordFinding(h, found, cell.Runs+1)
		*cell = *result
		cell.Summary += imitation.remark
		return err
	}
	return nil
}

// noteInversions explains the failures that could not be carried over.
func (s *survey) noteInversions() {
	for v := range s.inversions {
		property := s.table.Rows[v.weaker].cell(v.column).Property
		note := fmt.Sprintf("The run that violates %q under %v was not reproduced under %v; "+
			"the property may excuse a faulty node only there.",
			property, v.weaker, v.stronger)
		if !slices.Contains(s.table.Notes, note) {
			s.table.Notes = append(s.table.Notes, note)
		}
	}
}

// faultyNode returns the node that an action crashes or makes omit messages.
func faultyNode(a sim.Action) (sim.NodeID, bool) {
	switch a.(type) {
	case sim.Crash, sim.CrashDuring, sim.OmitSends, sim.OmitReceives:
		return sim.Subject(a)
	}
	return sim.Nobody, false
}

func faultyNodes(faults sim.Schedule) (nodes []sim.NodeID) {
	for _, e := range faults {
		if id, ok := faultyNode(e.Action); ok && !slices.Contains(nodes, id) {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// An imitation is the faults of a failing run, in the terms of a stronger failure model.
type imitation struct {
	faults sim.Schedule
	remark string // a line for the summary, or ""
}

// imitations returns the imitations of some faults, in the order in which to try them.
func (s *survey) imitations(v inversion, faults sim.Schedule) []imitation {
	if v.stronger == kinds.Partitions {
		return []imitation{{faults: s.cutOff(faults)}}
	}
	silenced := replaced(faults, func(name string, id sim.NodeID) sim.Action {
		if v.stronger == kinds.Lies {
			return sim.Lie{Name: name, Node: id, How: silentLiar}
		}
		return sim.OmitSends{Name: name, Node: id, P: 1}
	})
	return []imitation{
		{faults: silenced},
		{faults: included(faults, v.stronger), remark: fmt.Sprintf("this run counts because %v include %v\n", v.stronger, v.weaker)},
	}
}

// cutOff returns faults in which a partition cuts off each faulty node. The node first only stops receiving, since a crash
// spares the messages that it has already sent.
func (s *survey) cutOff(faults sim.Schedule) sim.Schedule {
	edited := replaced(faults, func(name string, id sim.NodeID) sim.Action {
		return sim.Cut{Name: name, From: s.nodesExcept(id), To: []sim.NodeID{id}, OneWay: true}
	})
	delivered := lastTime(faults) + sim.Time(s.options.MaxDelay)
	for _, id := range faultyNodes(faults) {
		cut := sim.Cut{Name: "cut-" + id.String(), From: []sim.NodeID{id}, To: s.nodesExcept(id)}
		edited = append(edited, sim.At{Time: delivered, Action: cut})
	}
	return edited
}

func lastTime(faults sim.Schedule) (last sim.Time) {
	for _, e := range faults {
		last = max(last, e.Time)
	}
	return last
}

// replaced returns faults in which one other action replaces the crashes and omissions of each faulty node.
func replaced(faults sim.Schedule, other func(name string, id sim.NodeID) sim.Action) (edited sim.Schedule) {
	var done []sim.NodeID
	for _, e := range faults {
		if id, isFaulty := faultyNode(e.Action); isFaulty {
			if slices.Contains(done, id) {
				continue
			}
			done = append(done, id)
			e.Action = other("silence-"+id.String(), id)
		}
		edited = append(edited, e)
	}
	return edited
}

// nodesExcept returns the other nodes or, with several groups, the others of the same group. No other cut can last.
func (s *survey) nodesExcept(id sim.NodeID) (others []sim.NodeID) {
	for other := range sim.NodeID(s.cfg.Nodes) {
		if other != id {
			others = append(others, other)
		}
	}
	return s.profile.Groups().Fellows(id, others)
}

// included returns the same faults as a run of a stronger model, in which a faulty node may also crash or omit messages. Under
// lies, the properties must know that those nodes are the Byzantine ones.
func included(faults sim.Schedule, in kinds.Kind) (edited sim.Schedule) {
	if in == kinds.Lies {
		for _, id := range faultyNodes(faults) {
			edited = append(edited, sim.At{Action: sim.Lie{Name: "liar-" + id.String(), Node: id, How: omittingLiar}})
		}
	}
	return append(edited, faults...)
}

// The names of the liars that imitate weaker faults.
const (
	silentLiar   = "silent"
	omittingLiar = "omitting"
)

// benignLiar changes no message.
type benignLiar struct{ isSilent bool }

func (l benignLiar) Tell(dst []sim.Told, p *sim.Packet, _ *sim.Rand) []sim.Told {
	if l.isSilent {
		return dst
	}
	return append(dst, sim.Told{Message: p.Message})
}
