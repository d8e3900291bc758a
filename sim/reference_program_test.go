package sim_test

import (
	"time"

	"lightcone/sim"
)

// program is a process whose handlers take random actions. For a given seed, it takes the same actions on the real
// engine and on the reference.
type program struct {
	rand   sim.Rand
	nodes  int
	budget int         // actions left
	timers []sim.Timer // every timer that it has set, including stale ones
	sent   int

	barriers bool // it also calls Barrier
}

func newProgram(seed uint64, nodes int, id sim.NodeID) *program {
	return &program{rand: sim.NewRand(seed, sim.ForStudy, uint64(id)), nodes: nodes, budget: 80, barriers: seed%4 == 3}
}

func (p *program) Init(env *sim.Env)                                    { p.init(env) }
func (p *program) Receive(env *sim.Env, from sim.NodeID, m sim.Message) { p.receive(env, from, m) }
func (p *program) Timeout(env *sim.Env, tag any)                        { p.timeout(env, tag) }

func (p *program) Clone() sim.Process {
	c := *p
	c.timers = append([]sim.Timer(nil), p.timers...)
	return &c
}

func (p *program) init(h host) {
	if v, ok := h.Recall("a"); ok {
		h.Note(v)
	}
	p.timers = append(p.timers, h.After(p.some(4), "tick"))
	p.act(h, 3)
}

func (p *program) receive(h host, from sim.NodeID, m sim.Message) {
	p.act(h, p.rand.IntN(4))
}

func (p *program) timeout(h host, tag any) {
	if tag == "tick" {
		p.timers = append(p.timers, h.After(unit+p.some(6), "tick"))
	}
	p.act(h, p.rand.IntN(3))
}

// some returns a random duration of a few whole units, often zero, so that events coincide.
func (p *program) some(n int) time.Duration { return unit * time.Duration(p.rand.IntN(n)) }

// act takes n random actions.
func (p *program) act(h host, n int) {
	for range n {
		if p.budget--; p.budget < 0 {
			return
		}
		p.actOnce(h)
	}
}

func (p *program) actOnce(h host) {
	to := sim.NodeID(p.rand.IntN(p.nodes))
	p.sent++
	if p.barriers && p.rand.IntN(4) == 0 {
		h.Barrier()
	}
	switch p.rand.IntN(14) {
	case 0, 1, 2:
		h.Send(to, p.sent)
	case 3:
		h.SendWords(to, sim.Words{A: uint64(p.sent), B: 1, C: 2})
	case 4, 5:
		p.timers = append(p.timers, h.After(p.some(12), p.sent))
	case 6, 7:
		h.Note(h.Reset(p.anyTimer(), p.some(12)))
	case 8:
		h.Note(h.Cancel(p.anyTimer()))
	case 9, 12, 13:
		h.Persist([]string{"a", "b"}[p.rand.IntN(2)], p.sent)
	case 10:
		v, ok := h.Recall("a")
		h.Note([]any{v, ok, h.Now(), h.Wall(), h.Incarnation(), h.ID()})
	case 11:
		h.StepWall(p.some(9) - 4*unit)
	}
}

func (p *program) anyTimer() sim.Timer {
	n := min(len(p.timers), 6) // prefer recent timers, since older ones are stale
	if p.rand.IntN(4) == 0 {
		n = len(p.timers)
	}
	return p.timers[len(p.timers)-1-p.rand.IntN(n)]
}

// fates is a network in which a message's outcome depends only on its name, so the engine and the reference see the
// same outcomes.
type fates uint64

func (f fates) Route(dst []sim.Copy, p *sim.Packet, _ *sim.Rand) []sim.Copy {
	return append(dst, f.of(p.From, p.To, p.K)...)
}

func (f fates) of(from, to sim.NodeID, k uint64) []sim.Copy {
	r := sim.NewRand(uint64(f), uint64(from), uint64(to), k)
	some := func() time.Duration { return unit * time.Duration(r.IntN(7)) }
	switch r.IntN(10) {
	case 0:
		return nil
	case 1:
		return []sim.Copy{{Delay: some(), Cause: sim.Overflow}}
	case 2:
		return []sim.Copy{{Delay: some()}, {Delay: some()}}
	case 3:
		return []sim.Copy{{Delay: some(), Cause: sim.Corrupt}, {Delay: some()}, {Delay: some(), Altered: "altered"}}
	}
	return []sim.Copy{{Delay: some()}}
}

// slowDisk takes 0 to 4 units per write, and a crash loses, keeps or tears a write. Both choices depend only on the
// value.
type slowDisk struct{}

func (slowDisk) Latency(_ sim.Time, _ sim.NodeID, _ string, value any, _ *sim.Rand) time.Duration {
	return unit * time.Duration(value.(int)%5)
}

func (slowDisk) Fate(_ sim.NodeID, _ string, value any, _ *sim.Rand) sim.WriteFate {
	return sim.WriteFate(value.(int) % 3)
}

// randomAction returns a random fault or repair.
func randomAction(r *sim.Rand, nodes int) sim.Action {
	id := sim.NodeID(r.IntN(nodes))
	switch r.IntN(11) {
	case 0, 1:
		return sim.Crash{Node: id}
	case 2, 3:
		return sim.Recover{Node: id}
	case 4, 5:
		return sim.Pause{Node: id}
	case 6, 7:
		return sim.Resume{Node: id}
	case 8:
		return sim.CrashDuring{Node: id, After: r.IntN(4)}
	case 9:
		if r.Bool(.5) {
			return sim.Heal{}
		}
		return sim.Cut{Name: "cut", From: []sim.NodeID{id}, To: []sim.NodeID{0, 1}, OneWay: r.Bool(.5)}
	}
	return sim.StepWall{Node: id, By: unit * time.Duration(r.IntN(5)-2)}
}

// randomPlan returns a random schedule of actions that spans about 100 units.
func randomPlan(r *sim.Rand, nodes int) sim.Schedule {
	var plan sim.Schedule
	for t := r.IntN(8); t < 100; t += r.IntN(8) {
		plan = append(plan, sim.At{Time: at(t), Action: randomAction(r, nodes)})
	}
	return plan
}
