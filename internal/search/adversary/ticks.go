package adversary

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"lightcone/internal/stats"
	"lightcone/sim"
)

// A library with a Tick method has one short timer, and counts its timeouts in ticks. Its timers then say nothing about its
// time scale. This file measures the scale instead: how often the servers send, and how long they take to react to silence.

// timeScale replaces the lengths that the timers suggest. The zero timeScale replaces nothing.
type timeScale struct {
	short   time.Duration // such as the heartbeat interval
	long    time.Duration // such as the election timeout
	timeout time.Duration // the mean time until a server reacted to silence, or 0 if none did
}

// The work of learnTicks.
const (
	silenceRuns    = 8
	warmUpSends    = 30     // timeouts that send; by then a leader has usually been elected
	maxSilentSends = 1000   // timeouts that send, until a reaction to silence is given up on
	maxStageEvents = 30_000 // in the warm-up, and in the silence
	stageStride    = 50     // events
)

// minTicks is how often a timer must fire before a reaction, for the reaction to count as timed in ticks.
const minTicks = 3

// countedTimer is the name in Profile.Timers of a timeout that is counted in ticks.
const countedTimer = "the timeout counted in ticks"

// silences is the result of some runs in which all nodes are cut off from each other.
type silences struct {
	countsTicks bool
	awaited     int             // the number of servers whose reactions the next run waits for
	gaps        []time.Duration // see timeoutLog; from before the cut
	quiet       map[string]bool // see timeoutLog
	reactions   []time.Duration // from the cut until a server did something that it otherwise does not do
}

// learnTicks returns the time scale of a protocol that counts ticks, and the zero timeScale for any other. The profile must
// describe the protocol's timers.
func (p *Profile) learnTicks(cfg sim.Config, magnitudes []magnitude) timeScale {
	s := silences{quiet: map[string]bool{}}
	s.awaited = max(len(p.servers)-1, 1) // a leader may never react
	for seed := range uint64(silenceRuns) {
		s.addRun(seeded(cfg, seed), p.model)
		timersShowScale := s.long() <= p.longNear(magnitudes, s.long())*3/2
		if !s.countsTicks || timersShowScale {
			return timeScale{}
		}
		if s.reactions == nil { // further runs would wait in vain too
			break
		}
	}

	scale := timeScale{short: cmp.Or(quantile(s.gaps, 0.5), p.Short), long: s.long()}
	// Latencies follow the short time, and must stay well below every real timeout.
	if s.reactions != nil {
		scale.short = min(scale.short, max(quantile(s.reactions, 0.5), p.Short))
	}
	for name, length := range p.Timers { //det:ok the order does not change a minimum
		if !s.quiet[name] {
			scale.short = min(scale.short, length)
		}
	}
	for _, reaction := range s.reactions {
		scale.timeout += reaction / time.Duration(len(s.reactions))
	}
	return scale
}

// long returns the time that most reactions take, but at least the usual gap between sends.
func (s *silences) long() time.Duration {
	return min(max(quantile(s.gaps, 0.5), quantile(s.reactions, 0.75)), LongestTimer)
}

// addRun runs one seed twice, and cuts all links in one of the two worlds. Whatever only that world does is a reaction to
// the silence. The comparison tells an election from a heartbeat, even if a node sends at every tick.
func (s *silences) addRun(cfg sim.Config, m *Model) {
	connected, usual, err := warmedUp(cfg, m)
	if err != nil {
		return // the runs report it
	}
	defer connected.Close()
	isolated, log, err := warmedUp(cfg, m)
	if err != nil {
		return
	}
	defer isolated.Close()
	s.countsTicks = s.countsTicks || 2*log.sending < log.timeouts
	s.gaps = append(s.gaps, log.gaps...)
	maps.Copy(s.quiet, log.quiet)

	start := isolated.Now()
	isolated.Act(m.silence(log.lastSender))
	lastEvent := connected.View().Events() + maxStageEvents
	var reactions []firstEffect
	runWhile(isolated, func() bool {
		// The connected world gets twice the time, since it may do the same a little later.
		until := isolated.Now().Add(isolated.Now().Sub(start))
		runWhile(connected, func() bool {
			return log.firstBeyond(usual) != nil && connected.Now() < until && connected.View().Events() < lastEvent
		})
		reactions = log.firstBeyond(usual)
		return len(reactions) < s.awaited && log.sending < maxSilentSends
	})
	s.awaited = min(s.awaited, max(len(reactions), 1))
	for _, r := range reactions {
		s.reactions = append(s.reactions, r.at.Sub(start))
		s.countsTicks = s.countsTicks || r.ticks >= minTicks
	}
}

// warmedUp returns a world that has reached its steady state, and a log that has the effects from then on.
func warmedUp(cfg sim.Config, m *Model) (*sim.World, *timeoutLog, error) {
	log := newTimeoutLog(cmp.Or(cfg.Servers, cfg.Nodes))
	cfg.Observers = m.pilotObservers(log)
	w, err := sim.New(cfg)
	if err != nil {
		return nil, nil, err
	}
	runWhile(w, func() bool { return log.sending < warmUpSends })
	log.forgetEffects()
	return w, log, nil
}

// silence returns the action that keeps the servers from hearing from a sender, as far as the model allows that.
func (m *Model) silence(sender sim.NodeID) sim.Action {
	if m.allows(isolate) {
		return step(cutAllLinks)
	}
	return guarded{sim.Crash{Node: sender}, NewGuard(m)}
}

// cutAllLinks makes one cut for each bit of a node's ID, since any two nodes differ in some bit.
func cutAllLinks(c *sim.Control) {
	for bit := 0; 1<<bit < c.Nodes(); bit++ {
		var sides [2][]sim.NodeID
		for id := range sim.NodeID(c.Nodes()) {
			side := id >> bit & 1
			sides[side] = append(sides[side], id)
		}
		c.Cut(sim.Cut{From: sides[0], To: sides[1]})
	}
}

// runWhile runs a world while a condition holds, for at most maxStageEvents.
func runWhile(w *sim.World, condition func() bool) {
	for done := 0; condition() && done < maxStageEvents; done += stageStride {
		if w.Steps(stageStride) == 0 {
			return
		}
	}
}

// quantile sorts some lengths and returns a quantile, or 0 if there are none.
func quantile(lengths []time.Duration, q float64) time.Duration {
	if len(lengths) == 0 {
		return 0
	}
	slices.Sort(lengths)
	return stats.UpperQuantile(lengths, q)
}

// applyScale replaces the lengths that the timers suggest with those of p.scale.
func (p *Profile) applyScale() {
	if !p.isRescaled() {
		return
	}
	p.Short = p.scale.short
	p.Long = p.scale.long
	if p.scale.timeout > 0 {
		p.Timers[countedTimer] = p.scale.timeout
	}
	p.lengths = slices.DeleteFunc(p.lengths, func(d time.Duration) bool { return d <= p.shortPhase() })
	p.lengths = append(p.lengths, p.shortPhase(), p.Long)
	slices.Sort(p.lengths)
}

func (p *Profile) isRescaled() bool { return p.scale.long > 0 }

// shortPhase returns the length of a short phase of faults. A protocol that sends at every tick must not get shorter phases
// just because its ticks are finer.
func (p *Profile) shortPhase() time.Duration {
	if p.isRescaled() {
		return max(p.Short, p.Long/10)
	}
	return max(p.Short, p.leastPhase)
}
