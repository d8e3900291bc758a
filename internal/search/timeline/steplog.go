package timeline

import (
	"strconv"
	"strings"
	"unicode"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// StepLog is an observer that logs every event of one run, and after each handler the variables that it has changed.
type StepLog struct {
	Seed     uint64
	Describe func(*sim.Event) string
	Logf     func(format string, args ...any)

	states  map[sim.NodeID]variable
	running []sim.Event // the handlers since the last step
}

// Observe implements sim.Observer.
func (l *StepLog) Observe(e *sim.Event) {
	l.log(e, l.Describe(e))
	if e.Kind.Handler() {
		l.running = append(l.running, *e)
	}
}

// Stepped implements sim.StepObserver.
func (l *StepLog) Stepped(v sim.View) {
	if l.states == nil {
		l.states = map[sim.NodeID]variable{}
	}
	for _, e := range l.running {
		if !v.Up(e.Node) {
			continue
		}
		state := snapshotOf(v.Process(e.Node))
		if earlier, isKnown := l.states[e.Node]; isKnown {
			if changes := state.changesFrom(earlier); changes != nil {
				l.log(&e, e.Node.String()+" changes "+strings.Join(prose.Strings(changes, change.String), ", "))
			}
		}
		l.states[e.Node] = state
	}
	l.running = l.running[:0]
}

// log escapes what a String method may have left raw, so that the output stays text.
func (l *StepLog) log(e *sim.Event, text string) {
	var line strings.Builder
	for _, r := range text {
		if unicode.IsControl(r) {
			line.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		} else {
			line.WriteRune(r)
		}
	}
	l.Logf("seed %d  %6d  %12v  %s", l.Seed, e.ID, e.Time, line.String())
}
