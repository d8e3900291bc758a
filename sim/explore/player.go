package explore

import (
	"errors"
	"fmt"
	"time"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// player runs the steps of an untimed run in the engine, where time does not advance. It acts as the world's network and
// disk. A step's Choices are the number of copies of each message that it sends, and the fate of each write that it
// interrupts, in the order in which the engine asks for them.
type player struct {
	*model
	world *sim.World
	notes []sim.Event

	// choose returns the next of the current step's Choices. p is nil for the fate of a write.
	choose  func(p *sim.Packet) int
	tearing bool // the engine will ask again about the same write
}

func (m *model) newPlayer(observers ...sim.Observer) *player {
	p := &player{model: m}
	cfg := m.steered()
	cfg.Properties = m.safetyProperties()
	cfg.Network = p
	cfg.Observers = append([]sim.Observer{p}, observers...)
	if m.writesWait {
		cfg.Disk = p
	}
	p.world = m.newWorld(cfg)
	return p
}

// replayUntimed is replay for the steps of an untimed search.
func (m *model) replayUntimed(steps []Step) (*Run, error) {
	r, err := m.playAll(steps)
	if err == nil && r.Failure == nil && !m.cfg.Strict { // the steps may come from the sample, which is always strict
		return m.strict().playAll(steps)
	}
	return r, err
}

// strict returns a copy of the model in strict mode.
func (m *model) strict() *model {
	strict := *m
	strict.cfg.Strict = true
	return &strict
}

// playAll takes the steps up to the first failure.
func (m *model) playAll(steps []Step) (*Run, error) {
	recorder := &trace.Recorder{Header: trace.Header{Seed: m.cfg.Seed, Nodes: m.cfg.Nodes}}
	p := m.newPlayer(recorder)
	defer p.world.Close()
	r := &Run{isUntimed: true}
	for i := 0; i < len(steps) && r.Failure == nil; i++ {
		choices := steps[i].Choices
		p.choose = func(*sim.Packet) int {
			if len(choices) == 0 {
				return 1
			}
			next := choices[0]
			choices = choices[1:]
			return next
		}
		r.overtakes = append(r.overtakes, p.overtakes(steps[i]))
		var err error
		if r.Failure, err = p.play(steps[i]); err != nil {
			return nil, fmt.Errorf("%w: step %d (%.20q on %v) cannot happen", ErrDiverged, i, steps[i].Do, steps[i].Node)
		}
		r.Steps = append(r.Steps, steps[i])
		r.records = append(r.records, p.world.View().Records())
	}
	r.Digest = p.world.Digest()
	r.Trace = recorder.Trace()
	r.Trace.Header.Digest = fmt.Sprintf("%016x", r.Digest)
	return r, nil
}

var errImpossible = errors.New("explore: the step is not possible")

// play takes one step, and returns the failure that it causes, if any.
func (p *player) play(s Step) (*Failure, error) {
	if !p.allows(s) {
		return nil, errImpossible
	}
	w := p.world
	w.Steer().Dictate(s.Node, s.Random)
	if s.CrashAfter != nil {
		w.Steer().Interrupt(s.Node, *s.CrashAfter)
	}
	noted := len(p.notes)
	var err error
	switch s.Do {
	case Start:
		w.Step()
		err = w.Err()
	case Recover:
		err = w.Act(sim.Recover{Node: s.Node})
	case Crash:
		err = w.Act(sim.Crash{Node: s.Node})
	default:
		err = w.Steer().Take(s.Link, s.Copy, false)
	}

	if failure := failureOf(w); failure != nil {
		return failure, nil
	}
	if err != nil || s.CrashAfter != nil && w.View().Up(s.Node) {
		return nil, errImpossible
	}
	p.dropOwnMessages(s.Node)
	return p.check(noted), nil
}

// failureOf returns what has failed a world's run, or nil.
func failureOf(w *sim.World) *Failure {
	var failed *sim.Error
	switch {
	case !errors.As(w.Err(), &failed):
		return nil
	case failed.Verdict == sim.Violation:
		return firstWith(w, sim.Violation)
	}
	return &Failure{failed.Verdict, runItself, failed.What}
}

// allows reports whether a step can be next.
func (p *player) allows(s Step) bool {
	v := p.world.View()
	started := int(min(v.Events(), uint64(v.Nodes()))) // the first events are the starts
	switch {
	case s.Node < 0 || int(s.Node) >= v.Nodes() || s.CrashAfter != nil && *s.CrashAfter < 0:
		return false
	case started < v.Nodes():
		return s.Do == Start && int(s.Node) == started
	case s.Do == Recover:
		return !v.Up(s.Node)
	}
	return (s.Do == Crash || s.Do == Handle) && v.Up(s.Node)
}

// dropOwnMessages lets a node's messages to itself arrive while the node is down, as they would in a run with time.
func (p *player) dropOwnMessages(id sim.NodeID) {
	if p.world.View().Up(id) {
		return
	}
	for _, e := range p.world.Steer().Pending() {
		if isOwnMessage(e, id) {
			_ = p.world.Steer().Take(e.Link, e.Copy, false) // no handler runs
		}
	}
}

// overtakes reports whether a step comes before a message that its node has sent to itself.
func (p *player) overtakes(s Step) bool {
	for _, e := range p.world.Steer().Pending() {
		if isOwnMessage(e, s.Node) {
			return s.Do == Handle && s.Link != e.Link
		}
	}
	return false
}

func isOwnMessage(e sim.Pending, id sim.NodeID) bool {
	return e.Kind == sim.Deliver && e.From == id && e.Node == id
}

// check runs the judges if there are more notes than before.
func (p *player) check(before int) *Failure {
	for i := 0; i < len(p.Judges) && len(p.notes) > before; i++ {
		if err := p.Judges[i].Check(p.notes); err != nil && !errors.Is(err, ErrUndecided) {
			return &Failure{sim.Violation, p.Judges[i].Name, err.Error()}
		}
	}
	return nil
}

// Wants subscribes to notes if there are judges.
func (p *player) Wants(k sim.Kind) bool { return k == sim.Note && len(p.Judges) > 0 }

// Observe records a note.
func (p *player) Observe(e *sim.Event) {
	if p.Noted == nil || p.Noted(e.Value) {
		p.notes = append(p.notes, *e)
	}
}

// Route keeps the chosen number of copies of a message in flight, until a step delivers them.
func (p *player) Route(dst []sim.Copy, packet *sim.Packet, _ *sim.Rand) []sim.Copy {
	return append(dst, make([]sim.Copy, min(max(p.choose(packet), 0), 1+p.Budget.Duplicates))...)
}

// Latency keeps a write in flight until a step completes it.
func (p *player) Latency(sim.Time, sim.NodeID, string, any, *sim.Rand) time.Duration { return 1 }

// Fate returns the chosen fate of a write. The engine calls it a second time for a torn write, and then draws the length
// of what is left from r.
func (p *player) Fate(_ sim.NodeID, _ string, value any, r *sim.Rand) sim.WriteFate {
	if !p.tearing {
		fate := sim.WriteFate(p.choose(nil))
		p.tearing = fate == sim.WriteTorn
		return fate
	}
	p.tearing = false
	switch v := value.(type) {
	case string:
		*r = streamThatDrawsZero(len(v) + 1)
	case []byte:
		*r = streamThatDrawsZero(len(v) + 1)
	}
	return sim.WriteTorn
}

// streamThatDrawsZero returns a stream whose first IntN(n) is 0. The search leaves nothing of a torn string.
func streamThatDrawsZero(n int) sim.Rand {
	for seed := uint64(0); ; seed++ {
		if r := sim.NewRand(seed); r.IntN(n) == 0 {
			return sim.NewRand(seed)
		}
	}
}
