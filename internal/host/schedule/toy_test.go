package schedule

import (
	"cmp"
	"slices"
	"time"

	"lightcone/sim"
)

// toy is a machine of scripted goroutines. It drives a Scheduler as the kernel does.
type toy struct {
	s       *Scheduler
	now     sim.Time
	all     []*goroutine // by key, from 1
	ready   []*goroutine // those that the scheduler has not heard of yet
	timers  []timer
	holders map[string][]*goroutine // by lock: its holder, and then its waiters
	values  map[string]int
	trace   []executed
	exited  int
}

type goroutine struct {
	key     uint64
	code    []operation // what is left to do
	points  uint64
	atPoint bool // it has reached the switch point before code[0]
}

type timer struct {
	at sim.Time
	g  *goroutine
}

// executed is an entry of a toy's trace.
type executed struct {
	key, point uint64
	at         sim.Time
}

// operation is what a goroutine does after a switch point.
type operation func(*toy, *goroutine) effect

type effect uint8

const (
	goesOn effect = iota
	blocks
	repeats
	yieldsAndRepeats
	exits
	pauses
)

func step(*toy, *goroutine) effect { return goesOn }

func steps(n int) []operation { return slices.Repeat([]operation{step}, n) }

func do(f func(values map[string]int)) operation {
	return func(m *toy, _ *goroutine) effect {
		f(m.values)
		return goesOn
	}
}

func set(name string, value int) operation {
	return do(func(values map[string]int) { values[name] = value })
}

// pollTime lets a poll outlast a long delay in a few thousand operations.
const pollTime = 100 * time.Microsecond

// poll repeats until a value is not 0.
func poll(name string, meanwhile effect) operation {
	return func(m *toy, _ *goroutine) effect {
		if m.values[name] != 0 {
			return goesOn
		}
		m.now = m.now.Add(pollTime)
		return meanwhile
	}
}

func lock(name string) operation {
	return func(m *toy, g *goroutine) effect {
		m.holders[name] = append(m.holders[name], g)
		if len(m.holders[name]) > 1 {
			return blocks
		}
		return goesOn
	}
}

func unlock(name string) operation {
	return func(m *toy, _ *goroutine) effect {
		m.holders[name] = m.holders[name][1:]
		if waiters := m.holders[name]; len(waiters) > 0 {
			m.ready = append(m.ready, waiters[0])
		}
		return goesOn
	}
}

func sleep(d time.Duration) operation {
	return func(m *toy, g *goroutine) effect {
		m.after(d, g)
		return blocks
	}
}

// start starts the goroutine with a key.
func start(key uint64) operation {
	return func(m *toy, _ *goroutine) effect {
		m.ready = append(m.ready, m.all[key-1])
		return goesOn
	}
}

// program has the code of each goroutine. The first has key 1, and starts the others.
type program [][]operation

// maxOperations ends a run in which a goroutine starves.
const maxOperations = 200_000

// run runs a program until no goroutine can continue.
func (p program) run(cfg Config, seed uint64) *toy {
	m := newToy(p, cfg, seed)
	m.runUntil(sim.Never)
	return m
}

func newToy(p program, cfg Config, seed uint64) *toy {
	m := &toy{s: New(cfg, sim.NewRand(seed)), holders: map[string][]*goroutine{}, values: map[string]int{}}
	for i, code := range p {
		m.all = append(m.all, &goroutine{key: uint64(i + 1), code: code})
	}
	m.ready = []*goroutine{m.all[0]}
	return m
}

func (m *toy) finished() bool { return m.exited == len(m.all) }

func (m *toy) runUntil(end sim.Time) {
	for len(m.trace) < maxOperations {
		for len(m.timers) > 0 && m.timers[0].at <= m.now {
			m.ready = append(m.ready, m.timers[0].g)
			m.timers = m.timers[1:]
		}
		m.collect()
		m.s.Settle(m.now, m.delay)
		if t := m.s.Next(m.now); t != nil {
			m.runTask(t)
		} else if len(m.timers) > 0 && m.timers[0].at <= end {
			m.now = m.timers[0].at
		} else {
			return
		}
	}
}

func (m *toy) after(d time.Duration, g *goroutine) {
	m.timers = append(m.timers, timer{m.now.Add(d), g})
	slices.SortStableFunc(m.timers, func(a, b timer) int { return cmp.Compare(a.at, b.at) })
}

func (m *toy) delay(t *Task, d time.Duration) { m.after(d, m.all[t.Task-1]) }

func (m *toy) collect() {
	for _, g := range m.ready {
		m.s.Wake(m.s.Task(g.key))
	}
	m.ready = nil
}

// runTask runs a goroutine until it stops.
func (m *toy) runTask(t *Task) {
	g := m.all[t.Task-1]
	for {
		points, onWake := m.s.Horizon(t)
		e := m.resume(g, points, onWake)
		m.s.Advance(t, g.points)
		switch e {
		case exits:
			m.s.Exit(t, m.now)
			m.exited++
			return
		case blocks:
			m.s.Block(t, m.now)
			return
		case yieldsAndRepeats:
			m.s.Yield(t, m.now)
			m.ready = append(m.ready, g)
			return
		}
		m.collect()
		verdict, delay := m.s.Pause(t, m.now)
		if verdict == Delayed {
			m.delay(t, delay)
		}
		if verdict != Continues {
			return
		}
	}
}

// resume executes a goroutine's operations until it stops by itself, or pauses as Scheduler.Horizon has asked.
func (m *toy) resume(g *goroutine, points uint64, onWake bool) effect {
	for len(g.code) > 0 {
		if !g.atPoint {
			g.atPoint = true
			g.points++
			points--
			if points == 0 || onWake && len(m.ready) > 0 {
				return pauses
			}
		}
		g.atPoint = false
		m.trace = append(m.trace, executed{g.key, g.points, m.now})
		e := g.code[0](m, g)
		if e == goesOn || e == blocks {
			g.code = g.code[1:]
		}
		if e == blocks || e == yieldsAndRepeats {
			return e
		}
	}
	return exits
}
