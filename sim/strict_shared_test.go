package sim_test

import (
	"maps"
	"os"
	"os/exec"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// keeper is a process whose state is in Held, where strict mode can see it. Its behavior is in its plot.
type keeper struct {
	*plot
	Held    any
	Ballast [][]int
}

// plot says what the keepers do. n0 sends first, and every node acts once, at 10 units after its number.
type plot struct {
	send    func(h *keeper, env *sim.Env)
	receive func(h *keeper, env *sim.Env, m sim.Message) // by default, the receiver keeps the message
	act     map[sim.NodeID]func(h *keeper, env *sim.Env)
	clone   func(held any) any

	ballast int // the number of further slices that n0 shares with n1, which use up the budget for audits
	common  any // all nodes reach it
}

type ballast struct{ Rows [][]int }

type turn struct{}

func (h *keeper) Init(env *sim.Env) {
	if env.Incarnation() > 0 {
		h.Held, _ = env.Recall("held")
		return
	}
	env.After(time.Duration(10+env.ID())*unit, turn{})
	if env.ID() != 0 {
		return
	}
	for i := range h.ballast {
		h.Ballast = append(h.Ballast, []int{i})
	}
	env.Send(1, ballast{h.Ballast})
	h.send(h, env)
}

func (h *keeper) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	if b, ok := m.(ballast); ok {
		h.Ballast = b.Rows
	} else if h.receive != nil {
		h.receive(h, env, m)
	} else {
		h.Held = m
	}
}

func (h *keeper) Timeout(env *sim.Env, tag any) {
	if act := h.act[env.ID()]; act != nil && tag == (turn{}) {
		act(h, env)
	}
}

func (h *keeper) Clone() sim.Process {
	clone := *h
	clone.Held = h.clone(h.Held)
	return &clone
}

func (p plot) config(faults ...sim.At) sim.Config {
	return sim.Config{
		Nodes: 3, Strict: true, Network: sim.ConstantDelay(unit), Faults: []sim.Fault{sim.Schedule(faults)},
		New: func(sim.NodeID) sim.Process { return &keeper{plot: &p} },
	}
}

type actsOf = map[sim.NodeID]func(*keeper, *sim.Env)

func sendsTable(h *keeper, env *sim.Env) {
	h.Held = map[string]int{"x": 1}
	env.Send(1, h.Held)
}

func givesTableAway(_ *keeper, env *sim.Env) { env.Send(1, map[string]int{"x": 1}) }
func changesTable(h *keeper, _ *sim.Env)     { h.Held.(map[string]int)["x"]++ }
func changesFirst(h *keeper, _ *sim.Env)     { h.Held.([]int)[0]++ }

func sendsLog(h *keeper, env *sim.Env) {
	h.Held = append(make([]int, 0, 8), 1, 2, 3, 4)
	env.Send(1, h.Held)
}

func appends(entry int) func(*keeper, *sim.Env) {
	return func(h *keeper, _ *sim.Env) { h.Held = append(h.Held.([]int), entry) }
}

type attempt struct {
	sum   [4]byte
	tries int
}

func sendsAttemptAndKeepsSum(h *keeper, env *sim.Env) {
	m := &attempt{}
	h.Held = m.sum[:]
	env.Send(1, m)
}

type blob struct{ data []byte }

// inSmallAndLargeRuns runs a test with an audit after every step, and with a budget that allows almost none.
func inSmallAndLargeRuns(t *testing.T, name string, p plot, test func(*testing.T, plot)) {
	t.Run(name, func(t *testing.T) { test(t, p) })
	large := p
	large.ballast = 1000
	t.Run(name+" in a large run", func(t *testing.T) { test(t, large) })
}

func TestStrictModeFailsAChangeToSharedMemory(t *testing.T) {
	for name, c := range map[string]struct {
		plot
		faults sim.Schedule
		want   string
	}{
		"the sender changes a map": {
			plot: plot{send: sendsTable, act: actsOf{0: changesTable}},
			want: "message n0->n1#2 (map[string]int) was changed after it was sent, while n0 and n1 shared",
		},
		"the receiver changes a slice": {plot: plot{send: sendsLog, act: actsOf{1: changesFirst}}, want: "n0 and n1"},
		"both append":                  {plot: plot{send: sendsLog, act: actsOf{0: appends(5), 1: appends(6)}}, want: "n0 and n1"},
		"both append the same entry":   {plot: plot{send: sendsLog, act: actsOf{0: appends(5), 1: appends(5)}}, want: "n0 and n1"},
		"the receiver changes the field that the sender keeps": {want: "n0 and n1", plot: plot{
			send: sendsAttemptAndKeepsSum,
			act:  actsOf{1: func(h *keeper, _ *sim.Env) { h.Held.(*attempt).sum[0]++ }},
		}},
		"the receiver keeps it in a map": {want: "n0 and n1", plot: plot{
			send:    sendsLog,
			receive: func(h *keeper, _ *sim.Env, m sim.Message) { h.Held = map[string]any{"log": m} },
			act:     actsOf{0: changesFirst},
		}},
		"one of two receivers changes it": {
			plot: plot{send: func(_ *keeper, env *sim.Env) { env.Broadcast([]int{1}) }, act: actsOf{2: changesFirst}},
			want: "n1 and n2",
		},
		"the receiver keeps one element": {want: "n0 and n1", plot: plot{
			send:    sendsLog,
			receive: func(h *keeper, _ *sim.Env, m sim.Message) { h.Held = &m.([]int)[2] },
			act:     actsOf{0: func(h *keeper, _ *sim.Env) { h.Held.([]int)[2]++ }},
		}},
		"the receiver makes a shallow copy": {want: "n0 and n1", plot: plot{
			send: func(h *keeper, env *sim.Env) {
				h.Held = []blob{{[]byte("a")}}
				env.Send(1, h.Held)
			},
			receive: func(h *keeper, _ *sim.Env, m sim.Message) { h.Held = slices.Clone(m.([]blob)) },
			act:     actsOf{0: func(h *keeper, _ *sim.Env) { h.Held.([]blob)[0].data[0]++ }},
		}},
		"the receiver keeps it in a timer": {want: "n0 and n1", plot: plot{
			send:    sendsTable,
			receive: func(_ *keeper, env *sim.Env, m sim.Message) { env.After(100*unit, m) },
			act:     actsOf{0: changesTable},
		}, faults: sim.Schedule{{Time: at(50), Action: sim.Crash{Node: 2}}}},
		"the sender sends it again": {want: "n0 and n1", plot: plot{send: sendsTable, act: actsOf{0: func(h *keeper, env *sim.Env) {
			changesTable(h, env)
			env.Send(1, h.Held)
		}}}},
		"the sender crashes later": {
			plot:   plot{send: sendsTable, act: actsOf{0: changesTable}},
			faults: sim.Schedule{{Time: at(20), Action: sim.Crash{Node: 0}}},
			want:   "n0 and n1",
		},
		"the receiver crashes later": {
			plot:   plot{send: sendsTable, act: actsOf{0: changesTable}},
			faults: sim.Schedule{{Time: at(20), Action: sim.Crash{Node: 1}}},
			want:   "n0 and n1",
		},
		"the receiver has recalled it": {
			plot: plot{
				send:    sendsTable,
				receive: func(_ *keeper, env *sim.Env, m sim.Message) { env.Persist("held", m) },
				act:     actsOf{0: changesTable},
			},
			faults: sim.Schedule{{Time: at(3), Action: sim.Crash{Node: 1}}, {Time: at(5), Action: sim.Recover{Node: 1}}},
			want:   "n0 and n1",
		},
	} {
		inSmallAndLargeRuns(t, name, c.plot, func(t *testing.T, p plot) {
			cfg := p.config(c.faults...)
			r := run(t, cfg)
			require.Equal(t, sim.Panicked, r.Verdict)
			require.ErrorContains(t, r.Err, c.want)
			require.Equal(t, r.Err, run(t, cfg).Err)

			cfg.Strict = false
			require.NoError(t, run(t, cfg).Err)
		})
	}
}

func TestStrictModeFailsASmallRunAtTheChange(t *testing.T) {
	changesAndDrops := func(h *keeper, env *sim.Env) {
		changesTable(h, env)
		h.Held = nil
	}
	var err *sim.Error
	require.ErrorAs(t, run(t, plot{send: sendsTable, act: actsOf{0: changesAndDrops}}.config()).Err, &err)
	require.Equal(t, sim.NodeID(0), err.Node)
	require.Equal(t, at(10), err.Time)
}

func TestStrictModePassesAChangeThatNoOtherNodeSees(t *testing.T) {
	recorder := &struct{ sent []any }{}
	locked := &struct {
		sync.Mutex
		sent any
	}{}
	for name, c := range map[string]struct {
		plot
		faults sim.Schedule
	}{
		"the receiver alone holds it": {plot: plot{send: givesTableAway, act: actsOf{1: changesTable}}},
		"the receiver has copied it": {plot: plot{
			send:    sendsTable,
			receive: func(h *keeper, _ *sim.Env, m sim.Message) { h.Held = maps.Clone(m.(map[string]int)) },
			act:     actsOf{0: changesTable, 1: changesTable},
		}},
		"the sender appends":   {plot: plot{send: sendsLog, act: actsOf{0: func(h *keeper, _ *sim.Env) { h.Held = append(h.Held.([]int), 5) }}}},
		"the receiver appends": {plot: plot{send: sendsLog, act: actsOf{1: appends(5)}}},
		"the sender appends and sends the log": {plot: plot{send: sendsLog, act: actsOf{0: func(h *keeper, env *sim.Env) {
			appends(5)(h, env)
			env.Send(1, h.Held)
		}}}},
		"the sender appends and sends the entry": {plot: plot{
			send:    sendsLog,
			receive: func(h *keeper, _ *sim.Env, m sim.Message) { h.Held = []any{h.Held, m} },
			act: actsOf{0: func(h *keeper, env *sim.Env) {
				appends(5)(h, env)
				env.Send(1, h.Held.([]int)[4:])
			}},
		}},
		"the sender keeps another field": {plot: plot{
			send: sendsAttemptAndKeepsSum,
			act:  actsOf{1: func(h *keeper, _ *sim.Env) { h.Held.(*attempt).tries++ }},
		}},
		"the receiver keeps other elements": {plot: plot{
			send:    sendsLog,
			receive: func(h *keeper, _ *sim.Env, m sim.Message) { h.Held = m.([]int)[1:] },
			act:     actsOf{0: changesFirst},
		}},
		"each node changes it and passes it on": {plot: plot{
			send: givesTableAway,
			receive: func(_ *keeper, env *sim.Env, m sim.Message) {
				table := m.(map[string]int)
				table["x"]++
				if table["x"] < 100 {
					env.Send((env.ID()+1)%3, table)
				}
			},
		}},
		"it is changed before it is shared": {plot: plot{
			send: func(_ *keeper, env *sim.Env) { env.Send(1, []int{1, 2, 3}) },
			act: actsOf{1: func(h *keeper, env *sim.Env) {
				h.Held.([]int)[1]++
				env.Send(2, h.Held.([]int)[1:])
			}},
		}},
		"the receiver has crashed": {
			plot:   plot{send: sendsTable, act: actsOf{0: changesTable}},
			faults: sim.Schedule{{Time: at(5), Action: sim.Crash{Node: 1}}},
		},
		"the sender has crashed": {
			plot:   plot{send: sendsTable, act: actsOf{1: changesTable}},
			faults: sim.Schedule{{Time: at(5), Action: sim.Crash{Node: 0}}},
		},
		"a common recorder has it": {plot: plot{common: recorder, act: actsOf{1: changesFirst}, send: func(_ *keeper, env *sim.Env) {
			list := []int{1}
			recorder.sent = append(recorder.sent, list)
			env.Send(1, list)
		}}},
		"it is behind a lock": {plot: plot{act: actsOf{1: changesFirst}, send: func(h *keeper, env *sim.Env) {
			h.Held = locked
			locked.sent = []int{1}
			env.Send(1, locked.sent)
		}}},
	} {
		inSmallAndLargeRuns(t, name, c.plot, func(t *testing.T, p plot) {
			cfg := p.config(c.faults...)
			strict := run(t, cfg)
			require.NoError(t, strict.Err)

			cfg.Strict = false
			require.Equal(t, run(t, cfg).Digest, strict.Digest)
		})
	}
}

func TestForkIgnoresTheMemoryOfTheOriginal(t *testing.T) {
	clone := func(held any) any {
		table, _ := held.(map[string]int)
		return maps.Clone(table)
	}
	w := newWorld(t, plot{send: sendsTable, act: actsOf{0: changesTable}, clone: clone}.config())
	require.NoError(t, w.RunUntil(at(5)))
	fork, err := w.Fork()
	require.NoError(t, err)
	require.Equal(t, sim.Panicked, w.Run().Verdict)
	require.Equal(t, sim.Pass, fork.Run().Verdict, "its nodes have their own copies")
}

// lockedKeeper is a keeper with a lock and further state.
type lockedKeeper struct {
	sync.Mutex
	keeper
	state any
}

// keeperWrapper points to its inner process.
type keeperWrapper struct{ sim.Process }

func (w *keeperWrapper) Inner() sim.Process { return w.Process }

func TestStrictModeEntersEachNodesOwnProcess(t *testing.T) {
	var all []*lockedKeeper
	for name, newProcess := range map[string]func(*plot) sim.Process{
		"a lock":    func(p *plot) sim.Process { return &lockedKeeper{keeper: keeper{plot: p}} },
		"a wrapper": func(p *plot) sim.Process { return &keeperWrapper{&lockedKeeper{keeper: keeper{plot: p}}} },
		"a list of all nodes": func(p *plot) sim.Process {
			all = append(all, &lockedKeeper{keeper: keeper{plot: p}, state: &all})
			return all[len(all)-1]
		},
	} {
		verdict := func(p plot) sim.Verdict {
			cfg := p.config()
			cfg.New = func(sim.NodeID) sim.Process { return newProcess(&p) }
			return run(t, cfg).Verdict
		}
		require.Equal(t, sim.Panicked, verdict(plot{send: sendsTable, act: actsOf{0: changesTable}}), name)
		require.Equal(t, sim.Pass, verdict(plot{send: givesTableAway, act: actsOf{1: changesTable}}), name)
	}
}

func TestStrictModeDoesNotFollowAPointerToAnotherNode(t *testing.T) {
	verdict := func(p plot) sim.Verdict {
		keepers := []*keeper{{plot: &p}, {plot: &p}, {plot: &p}}
		keepers[2].Held = keepers[1]
		cfg := p.config()
		cfg.New = func(id sim.NodeID) sim.Process { return keepers[id] }
		return run(t, cfg).Verdict
	}
	require.Equal(t, sim.Panicked, verdict(plot{send: sendsTable, act: actsOf{0: changesTable}}))
	require.Equal(t, sim.Pass, verdict(plot{send: givesTableAway, act: actsOf{1: changesTable}}))
}

// A parallel run may write to a map that no message has brought. The audits count every entry that they read, so their work shows
// whether they have iterated that map.
func TestAuditsDoNotReadAMapThatRunsMayShare(t *testing.T) {
	const entries = 5000
	counts := map[int]int{}
	lists := map[int][]int{}
	for i := range entries {
		counts[i] = i
		lists[i] = nil
	}
	type guarded struct {
		mu    *sync.Mutex
		lists map[int][]int
	}
	recorder := &struct{ lists any }{lists}
	crashes := sim.Schedule{{Time: at(5), Action: sim.Crash{Node: 0}}, {Time: at(5), Action: sim.Crash{Node: 2}}}
	changes := actsOf{1: changesTable}
	for name, c := range map[string]struct {
		states [3]any // by node
		act    actsOf
		faults sim.Schedule
	}{
		"nothing changes":            {states: [3]any{1: lists}},
		"it has no references":       {states: [3]any{1: counts}, act: changes},
		"it is next to a lock":       {states: [3]any{1: guarded{&sync.Mutex{}, lists}}, act: changes},
		"all nodes reach it":         {states: [3]any{lists, lists, lists}, act: changes},
		"one node has a longer path": {states: [3]any{recorder, []any{[]any{[]any{recorder}}}}, act: changes},
		"the other nodes are down":   {states: [3]any{lists, lists, lists}, act: changes, faults: crashes},
	} {
		p := plot{send: givesTableAway, act: c.act}
		cfg := p.config(c.faults...)
		cfg.New = func(id sim.NodeID) sim.Process { return &lockedKeeper{keeper: keeper{plot: &p}, state: c.states[id]} }
		w := newWorld(t, cfg)
		require.NoError(t, w.Run().Err, name)
		_, work := w.AuditCost()
		require.Less(t, work, uint64(entries), name)
	}
}

func TestStrictModeDoesNotBlameAHandlerForAPropertysChange(t *testing.T) {
	cfg := plot{send: func(_ *keeper, env *sim.Env) { env.Send(1, []int{3, 2, 1}) }}.config()
	cfg.Properties = []sim.Property{{Name: "sorts", Check: func(v sim.View) error {
		if h, isUp := v.Process(1).(*keeper); isUp {
			list, _ := h.Held.([]int)
			slices.Sort(list)
		}
		return nil
	}}}
	require.NoError(t, run(t, cfg).Err)
}

func TestPrintingALocalTimeDoesNotChangeIt(t *testing.T) {
	const isChild = "LIGHTCONE_TEST_FRESH_ZONE"
	if testing.Short() {
		t.Skip("starts a process, which wasm and qemu cannot")
	}
	if os.Getenv(isChild) == "" { // a program loads its zone once, and an earlier test may have done so
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), isChild+"=1")
		output, err := child.CombinedOutput()
		require.NoError(t, err, "%s", output)
		return
	}
	sendsTime := func(h *keeper, env *sim.Env) {
		h.Held = time.Unix(1000, 0)
		env.Send(1, h.Held)
	}
	prints := func(h *keeper, _ *sim.Env) { _ = h.Held.(time.Time).String() }
	require.NoError(t, run(t, plot{send: sendsTime, act: actsOf{1: prints}}.config()).Err)
}

// streamer sends n1 one row in each unit of time. Both nodes keep all rows, or none.
type streamer struct {
	keeps   bool
	spoilAt int // n0 then changes its first row
	sent    int
	rows    [][]int
}

func (s *streamer) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.After(unit, nil)
	}
}

func (s *streamer) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	if s.keeps {
		s.rows = append(s.rows, m.([]int))
	}
}

func (s *streamer) Timeout(env *sim.Env, _ any) {
	s.sent++
	row := []int{s.sent}
	s.Receive(env, 0, row)
	env.Send(1, row)
	if s.sent == s.spoilAt {
		s.rows[0][0] = 0
	}
	env.After(unit, nil)
}

func streaming(t *testing.T, s streamer, rows int) *sim.World {
	var crashes sim.Schedule
	for i := 10; i < rows; i += 10 {
		crashes = append(crashes, sim.At{Time: at(i), Action: sim.Crash{Node: 2}}, sim.At{Time: at(i + 1), Action: sim.Recover{Node: 2}})
	}
	return newWorld(t, sim.Config{
		Nodes: 3, Strict: true, Until: at(rows), Network: sim.ConstantDelay(unit), Faults: []sim.Fault{crashes},
		New: func(sim.NodeID) sim.Process { return new(s) },
	})
}

func TestAuditsOfALongRunTakeLinearTimeAndMemory(t *testing.T) {
	const rows = 1000
	cost := func(s streamer, rows int) (pieces int, work uint64) {
		w := streaming(t, s, rows)
		require.NoError(t, w.Run().Err)
		return w.AuditCost()
	}
	_, short := cost(streamer{keeps: true}, rows)
	_, long := cost(streamer{keeps: true}, 4*rows)
	require.Less(t, long, 6*short, "quadratic work would grow 16 times")

	pieces, _ := cost(streamer{}, 12*rows)
	require.Less(t, pieces, 4*rows, "the old rows are forgotten")

	require.ErrorContains(t, streaming(t, streamer{keeps: true, spoilAt: rows}, rows).Run().Err, "message n0->n1#1 ([]int)")
}
