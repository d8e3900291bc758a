package sim_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/models/network"
	"lightcone/sim"
)

type (
	prepareMsg int
	acceptMsg  int
	// envelope is a message whose type is its text.
	envelope string
)

func (e envelope) MessageType() string { return string(e) }

// inbox is a process that ignores what it receives, and can be forked.
type inbox struct{ acts }

func (p *inbox) Clone() sim.Process { return &inbox{} }

// holdRig is a world of three idle nodes, in which a message takes one unit unless the configuration says otherwise.
type holdRig struct {
	*sim.World
	t   *testing.T
	rec *recording
}

func newHoldRig(t *testing.T, cfg sim.Config) holdRig {
	rec := &recording{}
	cfg.Nodes = 3
	cfg.Observers = []sim.Observer{rec}
	if cfg.New == nil {
		cfg.New = func(sim.NodeID) sim.Process { return &inbox{} }
	}
	if cfg.Network == nil {
		cfg.Network = sim.ConstantDelay(unit)
	}
	r := holdRig{newWorld(t, cfg), t, rec}
	r.runTo(0)
	return r
}

func (r holdRig) act(actions ...sim.Action) {
	r.t.Helper()
	for _, a := range actions {
		require.NoError(r.t, r.Act(a))
	}
}

func (r holdRig) send(from, to sim.NodeID, messages ...sim.Message) {
	r.t.Helper()
	for _, m := range messages {
		require.NoError(r.t, r.Inject(from, to, m))
	}
}

// runTo runs until the given number of units, and checks that every message is accounted for.
func (r holdRig) runTo(units int) {
	r.t.Helper()
	require.NoError(r.t, r.RunUntil(at(units)))
	require.NoError(r.t, sim.Audit(r.World))
	ended := len(r.rec.of(sim.Deliver, sim.Drop))
	require.EqualValues(r.t, len(r.rec.of(sim.Send))-ended, r.View().Stats().InFlight)
}

// values returns the messages of the events of one kind, in order.
func (r holdRig) values(k sim.Kind) []any {
	var values []any
	for _, e := range r.rec.of(k) {
		values = append(values, e.Value)
	}
	return values
}

// links returns the links of the events of one kind, such as "01" for n0 to n1.
func (r holdRig) links(k sim.Kind) []string {
	var links []string
	for _, e := range r.rec.of(k) {
		links = append(links, fmt.Sprintf("%d%d", e.From, e.To))
	}
	return links
}

func TestHoldAndBlockSelectLinks(t *testing.T) {
	n0, n1 := []sim.NodeID{0}, []sim.NodeID{1}
	for name, c := range map[string]struct {
		from, to []sim.NodeID
		oneWay   bool
		want     []string
	}{
		"all":       {want: []string{"01", "02", "10", "12", "20", "21"}},
		"two-way":   {from: n0, to: n1, want: []string{"01", "10"}},
		"one-way":   {from: n0, to: n1, oneWay: true, want: []string{"01"}},
		"from node": {from: n0, oneWay: true, want: []string{"01", "02"}},
		"to node":   {to: n1, oneWay: true, want: []string{"01", "21"}},
		"of node":   {from: n0, want: []string{"01", "02", "10", "20"}},
	} {
		for kind, action := range map[sim.Kind]sim.Action{
			sim.Held: sim.Hold{From: c.from, To: c.to, OneWay: c.oneWay},
			sim.Drop: sim.Block{From: c.from, To: c.to, OneWay: c.oneWay},
		} {
			t.Run(name+"/"+kind.String(), func(t *testing.T) {
				r := newHoldRig(t, sim.Config{})
				r.act(action)
				var cannotDeliver []string
				for from := range sim.NodeID(3) {
					for to := range sim.NodeID(3) {
						r.send(from, to, "m")
						if !r.View().Delivers(from, to) {
							cannotDeliver = append(cannotDeliver, fmt.Sprintf("%d%d", from, to))
						}
					}
				}
				r.runTo(5)
				require.Equal(t, c.want, r.links(kind))
				require.Equal(t, c.want, cannotDeliver)
				require.Len(t, r.rec.of(sim.Deliver), 9-len(c.want))
			})
		}
	}
}

func TestHoldAndBlockSelectTypes(t *testing.T) {
	pointer := new(prepareMsg)
	r := newHoldRig(t, sim.Config{})
	r.act(sim.Hold{Type: "prepareMsg"}, sim.Block{Type: "vote"})
	r.send(0, 1, prepareMsg(1), acceptMsg(2), pointer, envelope("vote"), envelope("ping"))
	r.runTo(5)
	require.Equal(t, []any{prepareMsg(1), pointer}, r.values(sim.Held))
	require.Equal(t, []any{envelope("vote")}, r.values(sim.Drop))
	require.Equal(t, []any{acceptMsg(2), envelope("ping")}, r.values(sim.Deliver))
	require.True(t, r.View().Delivers(0, 1), "other types pass")
	require.Equal(t, []string{"delayed messages", "partial message loss"}, r.View().Degradations())
}

func TestMessageTypeOfUnnamedValues(t *testing.T) {
	require.Equal(t, "[]int", sim.MessageType([]int{1}))
	require.Equal(t, "string", sim.MessageType("m"))
	require.Empty(t, sim.MessageType(nil))
}

func TestHoldSelectsWordsByTheirDecodedType(t *testing.T) {
	sender := acts{receive: func(env *sim.Env, _ sim.NodeID, _ sim.Message) {
		env.SendWords(1, sim.Words{A: 0, B: 7})
		env.SendWords(1, sim.Words{A: 1, B: 8})
	}}
	decode := func(w sim.Words) sim.Message {
		if w.A == 0 {
			return prepareMsg(w.B)
		}
		return acceptMsg(w.B)
	}
	r := newHoldRig(t, sim.Config{New: cast(sender), Words: decode})
	r.act(sim.Hold{Type: "prepareMsg"})
	r.send(2, 0, "go")
	r.runTo(5)
	r.act(sim.Heal{})
	r.runTo(10)
	require.Equal(t, []any{"go", acceptMsg(8), prepareMsg(7)}, r.values(sim.Deliver))
}

func TestHealReleasesItsOwnMessagesInSendOrder(t *testing.T) {
	r := newHoldRig(t, sim.Config{})
	r.send(0, 1, "in flight")
	r.act(sim.Hold{Name: "other", Type: "int"}, sim.Hold{Name: "h"})
	r.send(2, 1, "a")
	r.send(0, 1, "b", 9)
	r.send(1, 0, "c")
	r.runTo(10)
	r.act(sim.Heal{Name: "h"})
	r.runTo(20)
	require.Equal(t, []any{"in flight", "a", "b", "c"}, r.values(sim.Deliver))
	require.Equal(t, []sim.Time{at(1), at(11), at(11), at(11)}, times(r.rec.of(sim.Deliver)))

	send := r.rec.of(sim.Send)[1]
	for _, e := range []sim.Event{r.rec.of(sim.Held)[0], r.rec.of(sim.Released)[0]} {
		require.Equal(t, send.ID, e.Link)
		require.Equal(t, send.Name(), e.Name())
		require.Equal(t, sim.Nobody, e.Node)
		require.Equal(t, "h", e.Text)
	}
}

func TestMessagesAfterTheWindowOvertakeHeldOnes(t *testing.T) {
	r := newHoldRig(t, sim.Config{})
	r.runTo(10)
	r.act(sim.Hold{For: 3 * unit})
	require.True(t, r.View().Delivers(0, 1), "the hold stops catching by itself")
	r.runTo(12)
	r.send(0, 1, "within")
	r.runTo(13)
	r.send(0, 1, "after")
	r.runTo(20)
	require.Equal(t, []any{"after"}, r.values(sim.Deliver), "the end of the window releases nothing")
	r.act(sim.Heal{})
	r.runTo(30)
	require.Equal(t, []any{"after", "within"}, r.values(sim.Deliver))
}

func TestOverlappingHoldsKeepFIFOOrder(t *testing.T) {
	for seed := range uint64(10) {
		for _, heals := range [][]string{{"a", "b"}, {"b", "a"}, {""}} {
			r := newHoldRig(t, sim.Config{Seed: seed, Network: &network.FIFO{Inner: network.LAN()}})
			r.act(sim.Hold{Name: "a"})
			r.send(0, 1, 1, 2)
			r.act(sim.Hold{Name: "b", From: []sim.NodeID{0}})
			r.send(0, 1, 3)
			want := []any{1, 2, 3}
			for _, name := range heals {
				r.act(sim.Heal{Name: name})
				next := len(want) + 1
				r.send(0, 1, next)
				want = append(want, next)
			}
			r.runTo(1000)
			require.Equal(t, want, r.values(sim.Deliver), "seed %d, heals %q", seed, heals)
		}
	}
}

func TestMessageCaughtTwiceKeepsItsPlace(t *testing.T) {
	r := newHoldRig(t, sim.Config{})
	r.act(sim.Hold{Name: "a", Type: "prepareMsg"}, sim.Hold{Name: "b"})
	r.send(0, 1, prepareMsg(1), acceptMsg(2))
	r.act(sim.Heal{Name: "a"}, sim.Heal{Name: "b"})
	r.runTo(5)
	require.Equal(t, []any{prepareMsg(1), acceptMsg(2), prepareMsg(1)}, r.values(sim.Held))
	require.Equal(t, []any{prepareMsg(1), acceptMsg(2)}, r.values(sim.Deliver))
}

func TestReleasedMessageMeetsTheFaultsOfItsRelease(t *testing.T) {
	cut := sim.Cut{Name: "c", From: []sim.NodeID{0}, To: []sim.NodeID{1}}
	for name, c := range map[string]struct {
		whileHeld []sim.Action
		want      sim.Cause
	}{
		"sender is down":     {[]sim.Action{sim.Crash{Node: 0}}, sim.Delivered},
		"receiver restarted": {[]sim.Action{sim.Crash{Node: 1}, sim.Recover{Node: 1}}, sim.Delivered},
		"receiver is down":   {[]sim.Action{sim.Crash{Node: 1}}, sim.Dead},
		"cut":                {[]sim.Action{cut}, sim.Partition},
		"healed cut":         {[]sim.Action{cut, sim.Heal{Name: "c"}}, sim.Delivered},
		"block":              {[]sim.Action{sim.Block{Name: "k"}}, sim.Omission},
		"healed block":       {[]sim.Action{sim.Block{Name: "k"}, sim.Heal{Name: "k"}}, sim.Delivered},
	} {
		t.Run(name, func(t *testing.T) {
			r := newHoldRig(t, sim.Config{})
			r.act(sim.Hold{Name: "h"})
			r.send(0, 1, "m")
			r.act(c.whileHeld...)
			r.runTo(10)
			require.Empty(t, ends(r.rec))
			r.act(sim.Heal{Name: "h"})
			r.runTo(20)
			require.Equal(t, map[sim.MessageName]sim.Cause{{From: 0, To: 1, K: 1}: c.want}, ends(r.rec))
		})
	}
}

func TestForkHasItsOwnHeldMessages(t *testing.T) {
	r := newHoldRig(t, sim.Config{})
	r.act(sim.Hold{})
	r.send(0, 1, "both")
	rec := &recording{}
	fork, err := r.Fork(rec)
	require.NoError(t, err)
	defer fork.Close()
	require.NoError(t, fork.Inject(0, 1, "fork"))
	r.send(0, 1, "original")

	require.NoError(t, fork.Act(sim.Heal{}))
	require.NoError(t, fork.RunUntil(at(5)))
	require.Equal(t, "deliver n1 both; deliver n1 fork", summary(rec.of(sim.Deliver)))
	r.act(sim.Heal{})
	r.runTo(5)
	require.Equal(t, []any{"both", "original"}, r.values(sim.Deliver))
}

func TestStrictModeCatchesAMessageChangedWhileHeld(t *testing.T) {
	r := newHoldRig(t, sim.Config{Strict: true})
	r.act(sim.Hold{})
	changed := []int{2}
	r.send(0, 1, []int{1}, changed)
	r.send(1, 1, "reuses the slot of a held message")
	r.runTo(5)
	changed[0]++
	r.act(sim.Heal{})
	require.ErrorContains(t, r.RunUntil(at(10)), "message n0->n1#2 ([]int) was changed after it was sent")
}

func TestHoldsGiveOneDigestWithAndWithoutObservers(t *testing.T) {
	cfg := sim.Config{
		Seed:    1,
		Nodes:   3,
		New:     func(sim.NodeID) sim.Process { return &pulse{} },
		Network: network.LAN(),
		Until:   at(40),
		Faults: []sim.Fault{sim.Schedule{
			{Time: at(3), Action: sim.Hold{Name: "a", Type: "int", For: 5 * unit}},
			{Time: at(10), Action: sim.Hold{Name: "b", From: []sim.NodeID{0}}},
			{Time: at(12), Action: sim.Block{Name: "k", To: []sim.NodeID{1}, OneWay: true}},
			{Time: at(15), Action: sim.Heal{Name: "a"}},
			{Time: at(20), Action: sim.Heal{}},
		}},
	}
	plain := run(t, cfg)
	rec := &recording{}
	cfg.Observers = []sim.Observer{rec}
	cfg.Strict = true
	observed := run(t, cfg)
	require.NoError(t, observed.Err)
	require.NotEmpty(t, rec.of(sim.Released))
	require.Equal(t, plain.Digest, observed.Digest)
	require.Equal(t, plain.Stats, observed.Stats)
}
