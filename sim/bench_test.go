//go:build unix

package sim_test

import (
	"fmt"
	"math/bits"
	"runtime"
	"syscall"
	"testing"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// There are three workloads. W1 (hold) keeps N timers pending; each timer that fires arms another at now + Exp. In W2
// (PHOLD), each of N nodes starts by sending one message to a random peer with latency Exp. On each receipt, a node
// updates its state, samples a peer and a latency, and sends three words. W3 (timer reset) is W2 plus a per-node
// timeout of U[10,20) mean latencies, which every receipt re-arms.
//
// Each benchmark also runs the same workload in a lean loop and reports the ratio of the engine's time to the lean
// loop's. The lean loop is just a tournament tree, an array and a switch: it has no crashes, partitions, digest, keyed
// draws or records. The keyed loop is the lean loop with keyed draws. A draw then depends on the node that makes it, so
// it can no longer be computed ahead of the queue. The keyed loop is thus the minimum cost of a simulation whose runs
// are stable under edits.

const mean = 1_000_000 // the mean latency in ns

// exponential samples Exp(mean) with the ziggurat method. Both the engine and the lean loops use it.
func exponential(r *sim.Rand) time.Duration { return time.Duration(delays.Sample(r)) }

var delays = dist.Exponential{Mean: mean}

// expNetwork delivers after an exponential delay. It drops nothing, but checks for loss as a realistic model would.
type expNetwork struct{ loss float64 }

func (n *expNetwork) Route(dst []sim.Copy, _ *sim.Packet, r *sim.Rand) []sim.Copy {
	if n.loss > 0 && r.Bool(n.loss) {
		return append(dst, sim.Copy{Cause: sim.Loss})
	}
	return append(dst, sim.Copy{Delay: exponential(r)})
}

type boxed struct{ a, from, sum uint64 }

// phold is the process of W2 and W3.
type phold struct {
	sum   uint64
	timer sim.Timer
	wait  bool // W3
	box   bool
}

func (p *phold) Init(env *sim.Env) {
	if p.wait {
		p.timer = env.After(timeout(env.Rand()), nil)
	}
	p.send(env, 0)
}

func timeout(r *sim.Rand) time.Duration {
	hi, _ := bits.Mul64(r.Uint64(), 10*mean)
	return time.Duration(10*mean + hi)
}

func (p *phold) send(env *sim.Env, a uint64) {
	n := env.Nodes()
	hi, _ := bits.Mul64(env.Rand().Uint64(), uint64(n-1))
	to := sim.NodeID(hi)
	if to >= env.ID() {
		to++
	}
	if p.box {
		env.Send(to, boxed{a, uint64(env.ID()), p.sum})
	} else {
		env.SendWords(to, sim.Words{a, uint64(env.ID()), p.sum})
	}
}

func (p *phold) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	p.receive(env, m.(boxed).a, m.(boxed).sum)
}
func (p *phold) ReceiveWords(env *sim.Env, _ sim.NodeID, m sim.Words) { p.receive(env, m.A, m.C) }

func (p *phold) receive(env *sim.Env, a, sum uint64) {
	p.sum += a ^ sum
	if p.wait {
		env.Reset(p.timer, timeout(env.Rand()))
	}
	p.send(env, a+1)
}

func (p *phold) Timeout(env *sim.Env, _ any) { p.timer = env.After(timeout(env.Rand()), nil) }

// hold is the process of W1: one node, N timers.
type hold struct{ n int }

func (p *hold) Init(env *sim.Env) {
	for range p.n {
		env.After(exponential(env.Rand()), nil)
	}
}
func (p *hold) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (p *hold) Timeout(env *sim.Env, _ any)               { env.After(exponential(env.Rand()), nil) }

// lean is the baseline: it runs the same workloads on a bare tournament tree.
type lean struct {
	keys  []leanKey
	size  int
	seq   uint64
	now   uint64
	r     sim.Rand
	slots []leanSlot
	nodes []leanNode
	keyed bool
	links []uint32 // keyed, with few nodes: messages sent per link
}

type leanKey struct{ time, rank uint64 }

type leanSlot struct {
	to, from uint32
	a, sum   uint64
}

type leanNode struct {
	sum  uint64
	due  uint64
	rank uint64
	n    uint32 // keyed: the number of draws
	sent uint32 // keyed, with many nodes: messages sent
}

func newLean(slots, nodes int, keyed bool) *lean {
	l := &lean{size: 16, r: sim.NewRand(1), slots: make([]leanSlot, slots), nodes: make([]leanNode, nodes), keyed: keyed}
	if nodes <= 1000 {
		l.links = make([]uint32, nodes*nodes)
	}
	for l.size < slots {
		l.size *= 2
	}
	l.keys = make([]leanKey, 2*l.size)
	for i := range l.keys {
		l.keys[i] = leanKey{^uint64(0), ^uint64(0)}
	}
	return l
}

func (l *lean) set(slot uint32, at, rank uint64) {
	k := leanKey{at, rank}
	keys := l.keys
	i := uint32(l.size) + slot
	keys[i] = k
	for i > 1 {
		o := keys[i^1]
		_, b := bits.Sub64(o.rank, k.rank, 0)
		_, b = bits.Sub64(o.time, k.time, b)
		m := -b
		k.time ^= (k.time ^ o.time) & m
		k.rank ^= (k.rank ^ o.rank) & m
		i >>= 1
		keys[i] = k
	}
}

func (l *lean) next(slot uint32) uint64 {
	l.seq++
	return l.seq<<24 | uint64(slot)
}

func (l *lean) startHold() {
	for i := range l.slots {
		l.set(uint32(i), uint64(exponential(&l.r)), l.next(uint32(i)))
	}
}

func (l *lean) hold(events int) {
	for range events {
		k := l.keys[1]
		l.now = k.time
		s := uint32(k.rank & 0xffffff)
		l.set(s, l.now+uint64(exponential(&l.r)), l.next(s))
	}
}

func (l *lean) send(slot, from uint32, a uint64) {
	if l.keyed {
		l.sendKeyed(slot, from, a)
		return
	}
	n := &l.nodes[from]
	hi, _ := bits.Mul64(l.r.Uint64(), uint64(len(l.nodes)-1))
	to := uint32(hi)
	if to >= from {
		to++
	}
	l.slots[slot] = leanSlot{to, from, a, n.sum}
	l.set(slot, l.now+uint64(exponential(&l.r)), l.next(slot))
}

func (l *lean) sendKeyed(slot, from uint32, a uint64) {
	n := &l.nodes[from]
	r := l.stream(from)
	hi, _ := bits.Mul64(r.Uint64(), uint64(len(l.nodes)-1))
	to := uint32(hi)
	if to >= from {
		to++
	}
	l.slots[slot] = leanSlot{to, from, a, n.sum}
	r = l.link(from, to)
	l.set(slot, l.now+uint64(exponential(&r)), l.next(slot))
}

func (l *lean) timeout(node uint32) uint64 {
	if l.keyed {
		l.r = l.stream(node)
	}
	hi, _ := bits.Mul64(l.r.Uint64(), 10*mean)
	return 10*mean + hi
}

// stream returns the random stream for a node's next draw.
func (l *lean) stream(node uint32) sim.Rand {
	n := &l.nodes[node]
	n.n++
	return sim.StreamAt(uint64(node)*0xbb67ae8584caa73b + uint64(n.n)*0x9e3779b97f4a7c15)
}

// link returns the random stream for the next message on a link.
func (l *lean) link(from, to uint32) sim.Rand {
	k := &l.nodes[from].sent
	if l.links != nil {
		k = &l.links[int(from)*len(l.nodes)+int(to)]
	}
	*k++
	return sim.StreamAt(uint64(from)*0x6a09e667f3bcc909 + uint64(to)*0xbb67ae8584caa73b + uint64(*k)*0x3c6ef372fe94f82b)
}

// startPhold starts W2 or W3. The timer slots, one per node, follow the message slots.
func (l *lean) startPhold(wait bool) {
	n := uint32(len(l.nodes))
	for i := range n {
		l.send(i, i, 0)
		if wait {
			l.nodes[i].due, l.nodes[i].rank = l.timeout(i), l.next(n+i)
			l.set(n+i, l.nodes[i].due, l.nodes[i].rank)
		}
	}
}

func (l *lean) phold(events int, wait bool) {
	n := uint32(len(l.nodes))
	for events > 0 {
		k := l.keys[1]
		s := uint32(k.rank & 0xffffff)
		if s >= n { // a timer either fires or moves to its postponed deadline
			d := &l.nodes[s-n]
			if d.due == k.time && d.rank == k.rank {
				l.now = k.time
				d.due, d.rank = l.now+l.timeout(s-n), l.next(s)
				events--
			}
			l.set(s, d.due, d.rank)
			continue
		}
		l.now = k.time
		m := l.slots[s]
		d := &l.nodes[m.to]
		d.sum += m.a ^ m.sum
		if wait {
			d.due, d.rank = l.now+l.timeout(m.to), l.next(n+m.to)
		}
		l.send(s, m.to, m.a+1)
		events--
	}
}

func world(b *testing.B, n int, wait, box bool) *sim.World {
	cfg := sim.Config{Seed: 1, Nodes: n, Network: &expNetwork{loss: 1e-12},
		New: func(sim.NodeID) sim.Process { return &phold{wait: wait, box: box} }}
	if n > 1000 {
		cfg.Naming = sim.PerSender
	}
	return mustNew(b, cfg)
}

func mustNew(tb testing.TB, cfg sim.Config) *sim.World {
	tb.Helper()
	w, err := sim.New(cfg)
	if err != nil {
		tb.Fatal(err)
	}
	return w
}

// race times the engine and the two lean loops in alternating slices of one run. It reports ns per event and the ratio
// of the engine's time to each loop's.
func race(b *testing.B, w *sim.World, lean, keyed func(events int)) {
	defer w.Close()
	const slice = 200_000
	ours := func(events int) {
		if w.Steps(uint64(events)) != uint64(events) {
			b.Fatal(w.Err())
		}
	}
	runners := []func(int){ours, lean, keyed}
	for _, run := range runners {
		run(slice)
	}
	b.ReportAllocs()
	spent := make([]time.Duration, len(runners))
	events := 0
	for b.Loop() {
		for i, run := range runners {
			t := cpuTime()
			run(slice)
			spent[i] += cpuTime() - t
		}
		events += slice
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(spent[0])/float64(events), "ns/event")
	b.ReportMetric(float64(spent[1])/float64(events), "lean-ns/event")
	b.ReportMetric(float64(spent[0])/float64(spent[1]), "x-lean")
	b.ReportMetric(float64(spent[0])/float64(spent[2]), "x-keyed")
}

// heap returns the memory in use after a garbage collection.
func heap() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// cpuTime is the processor time that this process has used.
func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

var sizes = []int{5, 100, 10_000, 1_000_000}

func BenchmarkW1(b *testing.B) {
	for _, n := range sizes {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			w := mustNew(b, sim.Config{Seed: 1, Nodes: 1, New: func(sim.NodeID) sim.Process { return &hold{n} }})
			l := newLean(n, 1, false)
			l.startHold()
			race(b, w, l.hold, l.hold) // with one node, there is only one stream
		})
	}
}

func benchmarkPhold(b *testing.B, wait, box bool) {
	for _, n := range sizes {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			slots := n
			if wait {
				slots = 2 * n
			}
			runner := func(keyed bool) func(int) {
				l := newLean(slots, n, keyed)
				l.startPhold(wait)
				return func(events int) { l.phold(events, wait) }
			}
			before := heap()
			w := world(b, n, wait, box)
			w.Steps(uint64(4 * n))
			perNode := float64(heap()-before) / float64(n)
			race(b, w, runner(false), runner(true))
			b.ReportMetric(perNode, "B/node")
		})
	}
}

// W2 and W3 send unboxed Words. W2Boxed and W3Boxed send a struct as a Message, which costs the sender an allocation.
func BenchmarkW2(b *testing.B)      { benchmarkPhold(b, false, false) }
func BenchmarkW2Boxed(b *testing.B) { benchmarkPhold(b, false, true) }
func BenchmarkW3(b *testing.B)      { benchmarkPhold(b, true, false) }
func BenchmarkW3Boxed(b *testing.B) { benchmarkPhold(b, true, true) }
