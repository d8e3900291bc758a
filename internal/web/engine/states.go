package engine

import (
	"fmt"
	"slices"
	"time"

	"lightcone/internal/input/document"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Limits on what the state view records.
const (
	shownFields  = 8
	shownEntries = 24 // at the end of each log
	shownLogs    = 9
	shownRunes   = 60 // of a value or a log entry
	maxTimers    = 30_000
)

// snapshot is a node's state from a time on.
type snapshot struct {
	At     sim.Time
	Fields [][2]string `json:",omitempty"` // names and values
	Log    *logTail    `json:",omitempty"`

	Followers []follower `json:",omitempty"` // set on a leader that is a replicator
}

// replicator is a process that, as leader, tracks how much of its log each follower has. The names are Raft's.
type replicator interface {
	FollowerIndexes(id sim.NodeID) (next, match uint64, ok bool)
}

// follower holds a node's ID, next index and match index.
type follower [3]uint64

// logTail is the end of a node's log.
type logTail struct {
	First, Commit uint64
	Cells         []int // the entries from First on, as indexes into states.Cells
}

// replacement is a log entry that a node discarded.
type replacement struct {
	At          sim.Time
	Node        sim.NodeID
	Index       uint64
	Cell        int
	committed   bool
	overwritten bool // another entry took its place
}

// timer is a timer that a node set.
type timer struct {
	Node     sim.NodeID
	Name     string
	Set, Due sim.Time
	End      sim.Time // when it fired, was canceled or was lost in a crash
}

// wallTimeField is the name of a field that shows a node's wall clock. A process knows only its last reading, so the page replaces
// the value with the reading at the cursor.
const wallTimeField = "wall time"

// wallReading is a node's wall clock from a time on.
type wallReading struct {
	At   sim.Time
	Wall sim.Local
	Rate float64 // compared with true time
}

// states is the history of the nodes' states, for the page's state view.
type states struct {
	Nodes    [][]snapshot   // by node, in order of time
	Cells    []sim.LogEntry // the distinct log entries
	TermName string
	Replaced []replacement
	Timers   []timer
	Walls    [][]wallReading // by node, in order of time; only for nodes with a wallTimeField

	cells        map[sim.LogEntry]int
	incarnations []int            // by node: the incarnation of its last snapshot
	timers       map[uint64]int   // indexes into Timers, by the ID of the event that set the timer
	newest       []map[string]int // indexes into Timers, by node and name
}

func newStates(nodes int) *states {
	return &states{Nodes: make([][]snapshot, nodes), incarnations: make([]int, nodes), cells: map[sim.LogEntry]int{},
		timers: map[uint64]int{}, newest: make([]map[string]int, nodes), Walls: make([][]wallReading, nodes)}
}

// skipTo forgets all states, and the timers that are due before the given time.
func (s *states) skipTo(from sim.Time) {
	old := *s
	*s = *newStates(len(old.Nodes))
	ids := make([]uint64, len(old.Timers))
	for id, i := range old.timers {
		ids[i] = id
	}
	for i, t := range old.Timers {
		if t.Due >= from {
			s.addTimer(ids[i], t)
		}
	}
}

// inspect records a node's state if it has changed. It returns the node's summary and the log entries that it has just
// discarded.
func (s *states) inspect(v sim.View, id sim.NodeID) (summary string, replaced []replacement) {
	p, ok := v.Process(id).(sim.Inspector)
	if !ok || !v.Up(id) {
		return "", nil
	}
	var before snapshot
	if n := len(s.Nodes[id]); n > 0 {
		before = s.Nodes[id][n-1]
	}
	var known *logTail // a restart may change a log in any way
	if s.incarnations[id] == v.Incarnation(id) {
		known = before.Log
	}
	now, summary := s.snapshotOf(p, known)
	now.At = v.Now()
	if !slices.Equal(now.Fields, before.Fields) || !now.Log.equal(before.Log) || !slices.Equal(now.Followers, before.Followers) {
		s.Nodes[id] = append(s.Nodes[id], now)
		replaced = s.discarded(v.Now(), id, known, now.Log)
		s.Replaced = append(s.Replaced, replaced...)
	}
	s.incarnations[id] = v.Incarnation(id)
	if slices.ContainsFunc(now.Fields, func(f [2]string) bool { return f[0] == wallTimeField }) {
		s.readWall(v, id)
	}
	return summary, replaced
}

func (s *states) readWall(v sim.View, id sim.NodeID) {
	const ahead = sim.Time(time.Millisecond) // over which the rate is measured
	clock := v.WallClock(id)
	wall := clock.Wall(v.Now())
	rate := float64(clock.Wall(v.Now()+ahead)-wall) / float64(ahead)
	s.Walls[id] = append(s.Walls[id], wallReading{v.Now(), wall, rate})
}

// snapshotOf returns a process's state and summary. If the process panics, they report the panic, and the scene goes on.
func (s *states) snapshotOf(p sim.Inspector, known *logTail) (now snapshot, summary string) {
	defer func() {
		if cause := recover(); cause != nil {
			now = snapshot{Fields: [][2]string{{"Inspect", "panicked"}}}
			summary = fmt.Sprint("cannot be shown, because Inspect panicked: ", cause)
		}
	}()
	state := p.Inspect()
	now.Log = s.tail(state.Log, known)
	for _, f := range state.Fields[:min(len(state.Fields), shownFields)] {
		now.Fields = append(now.Fields, [2]string{document.Shorten(f.Name, shownRunes), document.Shorten(fmt.Sprint(f.Value), shownRunes)})
	}
	if leader, ok := p.(replicator); ok {
		for id := range sim.NodeID(min(len(s.Nodes), shownLogs)) {
			if next, match, ok := leader.FollowerIndexes(id); ok {
				now.Followers = append(now.Followers, follower{uint64(id), next, match})
			}
		}
	}
	return now, state.Summary
}

// tail returns the end of a log. known is its end at the last inspection, or nil.
func (s *states) tail(log *sim.Log, known *logTail) *logTail {
	if log == nil {
		return nil
	}
	s.TermName = log.TermName
	end := log.Last + 1 // wraps to 0 for an empty log that starts at index 0
	t := &logTail{First: max(log.First, max(end, shownEntries)-shownEntries), Commit: log.Commit, Cells: []int{}}
	if log.Entry == nil || end <= t.First {
		return t
	}
	t.Cells = make([]int, end-t.First)
	for k := len(t.Cells) - 1; k >= 0; k-- {
		index := t.First + uint64(k)
		t.Cells[k] = s.cellOf(log.Entry(index))
		// Reading a whole tail at every step would take longer than the run. In a long log, an unchanged committed entry is
		// taken to mean that the entries before it are unchanged too.
		if end > shownEntries && known.hasCommitted(index, t.Cells[k]) && known.First <= t.First {
			copy(t.Cells[:k], known.Cells[t.First-known.First:])
			break
		}
	}
	return t
}

func (s *states) cellOf(e sim.LogEntry) int {
	cell, ok := s.cells[e]
	if !ok {
		cell = len(s.Cells)
		s.cells[e] = cell
		s.Cells = append(s.Cells, sim.LogEntry{Term: e.Term, Text: document.Shorten(e.Text, shownRunes)})
	}
	return cell
}

func (t *logTail) hasCommitted(index uint64, cell int) bool {
	return t != nil && index >= t.First && index <= t.Commit && index-t.First < uint64(len(t.Cells)) && t.Cells[index-t.First] == cell
}

func (t *logTail) equal(u *logTail) bool {
	if t == nil || u == nil {
		return t == u
	}
	return t.First == u.First && t.Commit == u.Commit && slices.Equal(t.Cells, u.Cells)
}

// discarded returns the entries of a log that have been removed or now hold another command. Compaction does not count.
func (s *states) discarded(at sim.Time, id sim.NodeID, before, now *logTail) (list []replacement) {
	if before == nil || now == nil {
		return nil
	}
	for k, cell := range before.Cells {
		index, text := before.First+uint64(k), s.Cells[cell].Text
		if text == "" || index < now.First {
			continue
		}
		if i := index - now.First; i >= uint64(len(now.Cells)) || s.Cells[now.Cells[i]].Text != text {
			list = append(list, replacement{at, id, index, cell, index <= before.Commit, i < uint64(len(now.Cells))})
		}
	}
	return list
}

// followTimer tracks the timers of the nodes, except those that are due before the time from. Resetting a timer looks like
// setting a new one, so a timer ends when its node sets another of the same name, unless it later fires or is canceled.
func (s *states) followTimer(e *sim.Event, from sim.Time) {
	switch e.Kind {
	case sim.TimerSet:
		if _, scripted := e.Value.(kv.ScriptTimer); scripted || e.At < from || len(s.Timers) == maxTimers {
			return
		}
		s.addTimer(e.ID, timer{e.Node, timerName(e.Value), e.Time, e.At, e.At})
	case sim.Timeout, sim.TimerStopped:
		if i, ok := s.timers[e.Link]; ok {
			s.Timers[i].End = e.Time
		}
	case sim.Crashed:
		for _, i := range s.newest[e.Node] {
			s.Timers[i].End = min(s.Timers[i].End, e.Time)
		}
	}
}

// addTimer adds a timer, given the ID of the event that set it.
func (s *states) addTimer(id uint64, t timer) {
	if i, ok := s.newest[t.Node][t.Name]; ok {
		s.Timers[i].End = min(s.Timers[i].End, t.Set)
	}
	if s.newest[t.Node] == nil {
		s.newest[t.Node] = map[string]int{}
	}
	s.timers[id] = len(s.Timers)
	s.newest[t.Node][t.Name] = len(s.Timers)
	s.Timers = append(s.Timers, t)
}

// timerName returns the name in a timer's tag, or "" if the tag is not meant for people.
func timerName(tag any) string {
	switch tag.(type) {
	case string, fmt.Stringer:
		return document.Shorten(fmt.Sprint(tag), shownRunes) // Sprint survives a String method that panics
	}
	return ""
}
