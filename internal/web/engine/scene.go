package engine

import (
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/text/faultwords"
	"lightcone/internal/web/engine/internal/causes"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Scene holds what the page shows next to the diagram, for the recorded part of a run.
type Scene struct {
	From, To sim.Time // the period that it covers
	States   *states
	Lines    []line // the narration
	Requests []request

	SendsMessages, SetsTimers bool // anywhere in the run; the page hides the controls that could have no effect

	events  []sentence
	changes []sim.Time // see narrator.changes
}

// maxSteps is the number of steps after which a scene ends early. Only a trace without messages covers that many.
const maxSteps = 30_000

// sceneRecorder watches a run and builds its scene. The narrator needs the outcome of the run, for example to call a read stale,
// so the recorder collects cues, and the narrator follows them afterward.
type sceneRecorder struct {
	states   *states
	servers  int
	majority int

	from, cutOff sim.Time // the scene's start, and the time at which it reached maxSteps
	steps        int
	cues         []cue
	told         int // the number of cues at the end of the last step

	roles, badges []string    // by server
	summaries     []string    // by node
	reach         []int       // see reachIn; nil if a fault may have changed it
	lastSender    sim.NodeID  // of the last message that was delivered
	omissions     []*omission // the active omission faults
	liedAt        []sim.Time  // by node: when it was first seen to have lied, or sim.Never
	impairments   impairments
	lostClocks    lostClocks
	handler       uint64 // the ID of the latest delivery, timeout or start
	overwrites    []overwrite
}

// cue is something that the narrator must be told.
type cue struct {
	give     func(*narrator)
	fromStep bool // it comes from inspecting the nodes, and matters only within the scene
}

// omission is a fault that makes a node lose messages.
type omission struct {
	node  sim.NodeID
	name  string
	sends bool // it affects the messages that the node sends, and not those that it receives
	lost  int
}

func newSceneRecorder(p *scenario.Plan) *sceneRecorder {
	servers := p.Scenario.NodeCount()
	return &sceneRecorder{
		states:    newStates(p.Config.Nodes),
		servers:   servers,
		majority:  majorityOf(p),
		cutOff:    sim.Never,
		roles:     make([]string, servers),
		badges:    make([]string, servers),
		summaries: make([]string, p.Config.Nodes),
		liedAt:    slices.Repeat([]sim.Time{sim.Never}, p.Config.Nodes),
	}
}

// skipTo discards the scene so far, and starts it again at a later time.
func (r *sceneRecorder) skipTo(from sim.Time) {
	r.from = from
	r.cutOff = sim.Never
	r.steps = 0
	r.cues = slices.DeleteFunc(r.cues, func(c cue) bool { return c.fromStep })
	r.overwrites = nil
	clear(r.summaries)
	r.states.skipTo(from)
}

func (r *sceneRecorder) cue(give func(*narrator)) { r.cues = append(r.cues, cue{give: give}) }

func (r *sceneRecorder) observe(e *sim.Event) {
	if e.Time > r.cutOff {
		return
	}
	r.states.followTimer(e, r.from)
	if e.Kind == sim.Init || e.Kind >= sim.Crashed {
		r.reach = nil
	}
	if e.Kind >= sim.Crashed {
		r.faulted(e)
	}
	if e.Kind == sim.Drop {
		r.dropped(e)
	}
	if e.Kind == sim.Deliver {
		r.lastSender = e.From
	}
	if e.Kind == sim.Deliver || e.Kind == sim.Timeout || e.Kind == sim.Init {
		r.handler = e.ID
	}
	if r.isNews(e) {
		kept := *e
		kept.From = r.lastSender // a successful operation returns in the handler of its response
		r.cue(func(n *narrator) { n.observe(&kept) })
	}
}

// isNews reports whether the narrator needs an event, apart from the faults that it hears of anyway.
func (r *sceneRecorder) isNews(e *sim.Event) bool {
	isServer := e.Node >= 0 && int(e.Node) < r.servers
	switch e.Kind {
	case sim.Timeout, sim.Note:
		switch e.Value.(type) {
		case kv.ScriptTimer, kv.Invoked, kv.Returned:
			return true
		}
	case sim.Crashed:
		r.summaries[e.Node] = ""
		if isServer {
			r.roles[e.Node] = ""
		}
		return true
	case sim.BadgeSet:
		if !isServer {
			return false
		}
		changed := r.roles[e.Node] != e.Role
		r.roles[e.Node] = e.Role
		r.badges[e.Node] = e.Text
		return changed || e.Time >= r.from // a status text may change at every step
	}
	return false
}

// faulted cues a fault or a repair. An omission fault that loses only one message is told as the loss of that message instead.
func (r *sceneRecorder) faulted(e *sim.Event) {
	at, told := e.Time, toldFault{e.Kind, e.Node, faultClause(e)}
	if ending := r.impairments.follow(faultwords.Teller{Past: true}, e.Node, e.Impairment, e.Action); ending != "" {
		told.clause = ending
	}
	if told.clause == "" {
		return
	}
	fault := r.omissionOf(e)
	r.cue(func(n *narrator) {
		if fault == nil || fault.lost != 1 {
			n.faulted(at, told)
		}
	})
}

// omissionOf returns the omission fault that an event starts or ends, or nil.
func (r *sceneRecorder) omissionOf(e *sim.Event) *omission {
	if e.Impairment == nil || e.Impairment.Type != sim.Omitting {
		return nil
	}
	if e.Impairment.Starts() {
		_, sends := e.Action().(sim.OmitSends)
		o := &omission{node: e.Node, name: e.Impairment.Name, sends: sends}
		r.omissions = append(r.omissions, o)
		return o
	}
	for i, o := range r.omissions {
		if o.node == e.Node && o.name == e.Impairment.Name {
			r.omissions = slices.Delete(r.omissions, i, i+1)
			return o
		}
	}
	return nil
}

// dropped cues the loss of a message that a fault or the scenario has singled out.
func (r *sceneRecorder) dropped(e *sim.Event) {
	var first *omission // the fault whose first loss this is
	for _, o := range r.omissions {
		if e.Cause == sim.Omission && (o.sends && o.node == e.From || !o.sends && o.node == e.To) {
			o.lost++
			if o.lost == 1 {
				first = o
			}
		}
	}
	if first == nil && e.Cause != sim.Edited {
		return
	}
	at, told := e.Time, toldFault{e.Kind, e.From, fmt.Sprintf("%v's message to %v is lost", e.From, e.To)}
	r.cue(func(n *narrator) {
		if first == nil || first.lost == 1 {
			n.faulted(at, told)
		}
	})
}

// step inspects the nodes that the last step may have changed.
func (r *sceneRecorder) step(v sim.View) {
	now := v.Now()
	if r.steps == maxSteps {
		r.cutOff = min(r.cutOff, now)
		return
	}
	first, last := v.Touched(), v.Touched()
	if first == sim.Nobody || r.steps == 0 {
		first, last = 0, sim.NodeID(v.Nodes()-1)
	}
	if r.steps == 0 {
		badges := slices.Clone(r.badges)
		r.cues = append(r.cues, cue{func(n *narrator) { copy(n.badges, badges) }, true})
		r.told = 0
	}
	r.steps++
	for id := first; id <= last; id++ {
		summary, replaced := r.states.inspect(v, id)
		r.lostClocks.inspect(v, id)
		if len(replaced) > 0 {
			r.overwrites = append(r.overwrites, overwrite{now, r.handler, overwriteCaption(id, replaced, r.states.Cells)})
		}
		if v.Lied(id) {
			r.liedAt[id] = min(r.liedAt[id], now)
			summary = "" // what a traitor decides does not count
		}
		if summary != r.summaries[id] || len(replaced) > 0 {
			r.summaries[id] = summary
			r.cues = append(r.cues, cue{func(n *narrator) { n.inspected(now, id, summary, replaced, r.states.Cells) }, true})
		}
	}
	if len(r.cues) > r.told {
		reach := r.reachIn(v)
		r.cues = append(r.cues, cue{func(n *narrator) { n.tell(now, reach) }, true})
		r.told = len(r.cues)
	}
}

// reachIn returns for each server how many servers it reaches, including itself, or 0 if it is down or paused. That matters only
// to a protocol with majorities.
func (r *sceneRecorder) reachIn(v sim.View) []int {
	if r.reach == nil && r.majority > 0 {
		r.reach = make([]int, r.servers)
		for id := range sim.NodeID(r.servers) {
			if v.Works(id) {
				r.reach[id] = v.Reached(id, r.servers)
			}
		}
	}
	return r.reach
}

// sceneOf narrates the recorded part of a finished run, which is also the part that its trace holds.
func (r *sceneRecorder) sceneOf(o *scenario.Outcome, found findings) *Scene {
	n := newNarrator(o.Plan)
	n.majority = r.majority
	n.history = o.History
	n.stale = found.stale
	n.forged = found.forged
	n.causes = found.causes
	n.watch = found.watch
	if at, clause, ok := found.watch.FirstElection(); ok {
		n.needless = sentence{at: at, text: clause}
	}
	n.buggy = causes.HasPlantedBug(o.Plan.Scenario)
	n.harmed = len(found.stale) > 0 || o.Overall() == sim.Violation
	if clients := o.Plan.Scenario.Clients; clients != nil {
		n.script = clients.Script
	}
	for _, c := range r.cues {
		c.give(&n)
	}
	nameTraitors(n.lines, r.liedAt)
	s := &Scene{From: r.from, To: min(r.cutOff, o.Result.Now), States: r.states, Lines: n.lines, Requests: n.requests, events: n.events, changes: n.changes}
	s.SendsMessages = o.Result.Stats.Sent > 0
	s.SetsTimers = o.Result.Stats.Timeouts > 0 || len(r.states.Timers) > 0
	if whole := o.Trace.Whole(); len(whole) > 0 && o.Trace.Header.LeftAfter > 0 {
		s.To = min(s.To, whole[len(whole)-1].Time)
	}
	for i := range s.Requests {
		if q := &s.Requests[i]; q.Result == "" {
			q.End = o.Result.Now
		}
	}
	return s
}

// majorityOf returns the number of servers that a decision needs, or 0 if some servers have no vote or an operator's
// command may change the membership. It also returns 0 if the quorums are not majorities.
func majorityOf(p *scenario.Plan) int {
	if !p.Instance.QuorumSizes.AreMajorities(p.Scenario.NodeCount()) {
		return 0
	}
	if len(p.Instance.Learners) > 0 || slices.ContainsFunc(p.Scenario.Faults, func(f scenario.Fault) bool { return f.Kind == "ask" }) {
		return 0
	}
	return p.Instance.Majority
}

// following returns the time at which the user's action has had its effect. For a request that is its end. For a fault it is
// the most interesting event before the next fault or request.
func (s *Scene) following(act sim.Time, isRequest bool) (at sim.Time, ok bool) {
	if isRequest {
		nearest := sim.Never // the client's clock may be slightly off
		for _, r := range s.Requests {
			if off := max(r.At-act, act-r.At); off <= nearest {
				at, nearest = r.End, off
			}
		}
		return at, nearest != sim.Never
	}
	best, ok := sequel(s.events, act)
	return best.at, ok
}

// settled returns the time of the last change of a role after an action, but before a limit and the next fault or request. If there is
// none, it returns the time of the narration's conclusion, or else that of the action.
func (s *Scene) settled(act, limit sim.Time) sim.Time {
	nextFault := sim.Never
	for _, e := range s.events {
		if e.at > act && e.interest == routine {
			nextFault = min(nextFault, e.at)
		}
	}
	at := act
	for _, t := range s.changes {
		if t > act && t < min(limit, nextFault) {
			at = t
		}
	}
	if at == act {
		return s.conclusion(act, nextFault)
	}
	return at
}

// conclusion returns the time of the last line between two times, such as the one with the nodes' decisions. A narration with
// many lines has no conclusion, and its next line is taken instead. Without any line, the result is from.
func (s *Scene) conclusion(from, to sim.Time) sim.Time {
	const linesPerNode = 2
	var times []sim.Time
	for _, l := range s.Lines {
		if l.At > from && l.At < to {
			times = append(times, l.At)
		}
	}
	switch {
	case len(times) == 0:
		return from
	case len(times) > linesPerNode*len(s.States.Nodes):
		return times[0]
	}
	return times[len(times)-1]
}

// highlight returns the most interesting line's period. Among equally interesting lines it picks the one that lasts longest.
func (s *Scene) highlight() (from, to sim.Time, best interest) {
	for i, l := range s.Lines {
		end := s.To
		if i+1 < len(s.Lines) {
			end = s.Lines[i+1].At
		}
		if end > l.At && (l.interest > best || l.interest == best && end-l.At > to-from) {
			from, to, best = l.At, end, l.interest
		}
	}
	return from, to, best
}

// beforeAction leaves room for an action, which happens at the microsecond after the cursor.
const beforeAction = sim.Time(2 * time.Microsecond)

// until returns the last time at which the narration is the same as at the given time, and stays so until an action.
func (s *Scene) until(at sim.Time) sim.Time {
	for _, l := range s.Lines {
		if l.At > at {
			return l.At - beforeAction
		}
	}
	return max(at, s.To-1)
}
