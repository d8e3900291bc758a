package untimed

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"lightcone/sim"
)

// ErrNotRepeatable reports that the same inputs left a process in two different states.
var ErrNotRepeatable = errors.New("the run is not repeatable")

// nodeRunner runs the handlers of one node.
type nodeRunner struct {
	solo *sim.Solo
	live *local // the state of the solo's process; nil if the process must be rebuilt before its next input

	unstarted              *local
	start, crash, complete *input
}

// history is the inputs of a process since its start.
type history struct {
	before  *history // nil for the start
	input   *input
	choices sim.Choices
	from    *local  // the state before the input
	loans   []*loan // that the process can still reach after the input
}

// run is one execution of a handler.
type run struct {
	hasBlindSpot bool // sim.Handled.BlindSpots has named one, which a raw draw need not repeat

	to      *local
	effects []effect
	choices sim.Choices
	changed bool // the process has a new sim.Versioned.Version
	failed  bool // the handler panicked

	prints []sim.ProcessPrint // see executeWithPrints

	chosen sim.Chosen
	timers []time.Duration
}

// key returns a hash of what the handler did, apart from the lengths of its timers.
func (r *run) key() uint64 {
	if r.failed {
		return 0
	}
	h := r.to.hash
	for _, e := range r.effects {
		h = hash(h, e.hash())
	}
	for _, print := range r.prints {
		h = hash(h, print.Hash)
	}
	return h
}

// handlerWork is the cost of a handler with its hashes, and repeatWork that of a handler in a rebuild.
const (
	handlerWork = 30
	repeatWork  = 3
)

// run passes an input to a node in the state l.
func (t *table) run(l *local, in *input, c sim.Choices) *run {
	n := &t.nodes[l.node]
	var version uint64
	if in.do != Start {
		t.rebuild(l)
		version = versionOf(n.solo.Process())
	}
	n.live = nil
	due := t.dueTimers(l)
	step := &history{input: in, choices: c, from: l}
	if in.do != Start {
		step.before = l.history
	}
	handled, prints := t.executeWithPrints(step)
	t.work += handlerWork

	r := &run{choices: c, chosen: handled.Chosen, timers: slices.Clone(handled.Timers), failed: handled.Err != nil}
	r.prints = prints
	if r.chosen.Large+r.chosen.Raw == 0 { // the salt had no effect
		r.choices.Salt = 0
	}
	r.hasBlindSpot = len(handled.BlindSpots) > 0
	for _, what := range handled.BlindSpots {
		t.noteBlindSpot("%s %s", t.handlerName(in), what)
	}
	if handled.ReadClock {
		t.noteBlindSpot("%s reads a clock, which stood still", t.handlerName(in))
	}
	if r.failed {
		return r
	}
	if in.value != nil && t.prints.Of(in.value) != in.valueHash {
		t.fail(fmt.Errorf("%w: %s changes its argument, but messages and tags are immutable", ErrNotRepeatable, t.handlerName(in)))
	}
	_, isLayered := unwrapped(n.solo.Process()).(sim.Layered) // no version stands for both of its layers
	r.changed = in.do == Start || isLayered || versionOf(n.solo.Process()) != version
	raw, beforeBarrier := withoutBarriers(handled.Effects)
	for i, e := range raw {
		added := t.effect(l.node, e)
		added.afterBarrier = i >= beforeBarrier
		r.effects = append(r.effects, added)
	}
	step.loans = t.checkLoans(step, raw, r.effects)
	t.finish(r, step, due)
	return r
}

// finish sets the state of the node after a run. due is the result of dueTimers before the run.
func (t *table) finish(r *run, step *history, due []uint64) {
	l := step.from
	n := &t.nodes[l.node]
	print := n.solo.Print()
	if print.CopiesRand {
		t.noteBlindSpot("%s keeps a copy of Env.Rand, whose choices were not varied; call Env.Rand for each choice", t.processName(l.node))
	}

	next, _ := t.affected(l, step.input, r.effects)
	next.process = n.solo.Process()
	next.processHash = print.Hash
	next.timers = t.timersOf(l.node)
	if len(next.own) > 0 {
		next.later.timers = t.deferredTimers(&next, due)
	}
	if print.Whole {
		next.identity = print.Hash + t.sharing(&next, step)
	} else { // only the same inputs are sure to give the same state
		next.identity = hash(print.Hash, l.identity, l.disk.hash, step.input.hash, t.prints.Of(r.choices))
		addName(&t.opaque, t.processName(l.node))
	}
	next.history = step
	next.observed = next.identity
	if p, ok := unwrapped(next.process).(sim.Observable); ok {
		next.observed = t.prints.Of(p.Observed())
	}

	r.to = t.intern(next)
	if r.to.history == step { // the state is new, and keeps the process
		t.bytes += valueBytes * int64(print.Values)
	} else if slices.Equal(step.loans, r.to.history.loans) { // other loans would refer to another process's memory
		n.live = r.to
	}
}

// rebuild brings the node's process into the state l.
func (t *table) rebuild(l *local) {
	n := &t.nodes[l.node]
	if n.live == l {
		return
	}
	repeats := t.repeat(l.history, l.history.loans)
	n.solo.Quiet(false)
	if !repeats || n.solo.Print().Hash != l.processHash {
		t.fail(fmt.Errorf("%w: the same inputs left %v (%s) in two different states; a process must be deterministic, and must not change a message or a recalled value",
			ErrNotRepeatable, l.node, t.processName(l.node)))
	}
}

// repeat runs the handlers of a history again, and reports whether they all returned. It points the loans to the
// values that the new process has sent and persisted.
func (t *table) repeat(h *history, loans []*loan) bool {
	if h.before != nil && !t.repeat(h.before, loans) {
		return false
	}
	t.work += repeatWork
	lends := slices.ContainsFunc(loans, func(x *loan) bool { return x.lentIn == h })
	t.nodes[h.input.node].solo.Quiet(!lends)
	handled := t.execute(h)
	effects, _ := withoutBarriers(handled.Effects)
	for _, x := range loans {
		if x.lentIn != h {
			continue
		}
		if x.effect >= len(effects) {
			return false
		}
		x.value = effects[x.effect].Value
	}
	return handled.Err == nil
}

// execute runs the last handler of a history.
func (t *table) execute(h *history) sim.Handled {
	in := h.input
	solo := t.nodes[in.node].solo
	switch in.do {
	case Start:
		return solo.Start(h.from.incarnation+1, h.from.disk.items, h.choices)
	case Timeout:
		timer, _ := FindTimer(solo.Timers(), in.node, in.valueHash, in.rank, &t.prints)
		return solo.Timeout(timer, h.choices)
	}
	return solo.Receive(in.from, in.value, h.choices)
}

// timersOf returns the timers that the node's process has now.
func (t *table) timersOf(id sim.NodeID) (timers []*input) {
	for _, p := range t.nodes[id].solo.Timers() {
		timer := t.input(input{do: Timeout, node: id, value: p.Value})
		for slices.Contains(timers, timer) {
			timer = t.input(input{do: Timeout, node: id, value: p.Value, rank: timer.rank + 1})
		}
		timers = append(timers, timer)
	}
	return timers
}

// FindTimer returns the timer of a node that has a tag with the given hash, after skipping rank such timers.
func FindTimer(pending []sim.Pending, node sim.NodeID, tag uint64, rank int, prints *sim.Fingerprinter) (sim.Pending, bool) {
	for _, p := range pending {
		if p.Kind != sim.Timeout || p.Node != node || prints.Of(p.Value) != tag {
			continue
		}
		if rank == 0 {
			return p, true
		}
		rank--
	}
	return sim.Pending{}, false
}

// versionOf returns the version of a process, or 0 if it has none.
func versionOf(p sim.Process) uint64 {
	if v, ok := unwrapped(p).(sim.Versioned); ok {
		return v.Version()
	}
	return 0
}

func unwrapped(p sim.Process) sim.Process {
	for {
		w, ok := p.(sim.Wrapper)
		if !ok {
			return p
		}
		p = w.Inner()
	}
}

// handlerName names the handler that a node runs for an input, such as raft.Process.Receive(raft.RequestVote).
func (t *table) handlerName(in *input) string {
	process := t.processName(in.node)
	switch in.do {
	case Start:
		return process + ".Init"
	case Timeout:
		return process + ".Timeout(" + TimerKind(in.value) + ")"
	case Crash:
		return "a crash of " + process
	case Complete:
		return "a write of " + process
	}
	return process + ".Receive(" + messageType(in.value) + ")"
}

func (t *table) processName(id sim.NodeID) string {
	return strings.TrimPrefix(fmt.Sprintf("%T", t.nodes[id].solo.Process()), "*")
}

func messageType(m sim.Message) string { return strings.TrimPrefix(fmt.Sprintf("%T", m), "*") }

// TimerKind returns the name by which Model.Timers limits a timer: its tag if that is a string or has a String method, and
// otherwise the name of the tag's type.
func TimerKind(tag any) string {
	switch tag := tag.(type) {
	case nil:
		return "nil"
	case sim.NodeID: // one kind for all peers
		return "NodeID"
	case fmt.Stringer:
		return tag.String()
	}
	if v := reflect.ValueOf(tag); v.Kind() == reflect.String {
		return v.String()
	}
	name := messageType(tag)
	return name[strings.LastIndexByte(name, '.')+1:]
}
