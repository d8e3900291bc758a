package generals

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"lightcone/sim"
)

// Behaviour is a script for the traitors in one run: what they say instead of each message that they would send if they
// were loyal. It implements sim.Liar.
//
// With oral messages, each is replaced by retreat, attack or silence. This covers every possible behavior: a loyal
// general sends messages along the same paths whatever it hears, only the first timely message on a path counts, and
// any traitor's strategy produces some such list in a given run. With signatures, a message may also be replaced by
// both orders. An order is validly signed only as far as the traitors' keys allow; anything that a loyal general would
// have had to sign again is forged.
type Behaviour struct {
	Says []Words // one for each message of Config.LiesOf, in that order
	cfg  Config
	lies []sim.MessageName
	out  []sim.NodeID // the traitors
}

// Words is what a traitor says instead of one message.
type Words uint8

const (
	Nothing Words = iota
	SayRetreat
	SayAttack
	Both // only with signatures: the receiver of oral messages would ignore the second
)

var wordsText = [...]string{"nothing", "retreat", "attack", "both"}

func (w Words) String() string {
	if int(w) < len(wordsText) {
		return wordsText[w]
	}
	return fmt.Sprintf("words(%d)", uint8(w))
}

// choices returns the number of possible replacements for a message.
func (c Config) choices() int {
	if c.Signed {
		return 4
	}
	return 3
}

// LiesOf returns the messages that the traitors may replace, which is all that they would send.
//
// In SM, a lieutenant forwards an order when it first hears it. A traitorous commander may issue two orders, so each
// traitorous lieutenant has up to two messages for each other lieutenant. With a loyal commander there is one order and
// one message.
func (c Config) LiesOf(liars ...sim.NodeID) []sim.MessageName {
	var names []sim.MessageName
	for _, from := range liars {
		count := 1
		if from != commander {
			count = c.relays(slices.Contains(liars, commander))
		}
		for to := commander; int(to) < c.Generals; to++ {
			if to == from || to == commander {
				continue
			}
			for k := range uint64(count) {
				names = append(names, sim.MessageName{From: from, To: to, K: k + 1})
			}
		}
	}
	return names
}

// relays returns how many messages a lieutenant sends to each other lieutenant.
func (c Config) relays(lyingCommander bool) int {
	switch {
	case c.M == 0 || c.Generals < 3:
		return 0
	case !c.Signed:
		return OralMessagesOf(c.Generals, c.M, false) / (c.Generals - 2)
	case lyingCommander:
		return 2
	}
	return 1
}

// Sets returns all possible sets of traitors of the given size.
func (c Config) Sets(liars int) [][]sim.NodeID { return sets(c.Generals, liars) }

func sets(n, k int) [][]sim.NodeID {
	if k == 0 {
		return [][]sim.NodeID{nil}
	}
	var list [][]sim.NodeID
	for last := k - 1; last < n; last++ {
		for _, rest := range sets(last, k-1) {
			list = append(list, append(slices.Clone(rest), sim.NodeID(last)))
		}
	}
	return list
}

// Behaviours returns the number of behaviors that the traitors have, within the precision of a float64.
func (c Config) Behaviours(liars ...sim.NodeID) float64 {
	count := 1.0
	for range c.LiesOf(liars...) {
		count = float64(count * float64(c.choices()))
	}
	return count
}

// Behaviour returns the behavior in which the traitors stay silent, for the caller to fill in.
func (c Config) Behaviour(liars ...sim.NodeID) *Behaviour {
	lies := c.LiesOf(liars...)
	return &Behaviour{Says: make([]Words, len(lies)), cfg: c, lies: lies, out: slices.Clone(liars)}
}

// All yields every behavior of the traitors once. It reuses the same *Behaviour.
func (c Config) All(liars ...sim.NodeID) iter.Seq[*Behaviour] {
	return func(yield func(*Behaviour) bool) {
		b, choices := c.Behaviour(liars...), Words(c.choices())
		for {
			if !yield(b) {
				return
			}
			i := 0
			for i < len(b.Says) && b.Says[i] == choices-1 {
				b.Says[i] = 0
				i++
			}
			if i == len(b.Says) {
				return
			}
			b.Says[i]++
		}
	}
}

// Every yields every behavior of every set of traitors of the given size, under each of the orders.
func (c Config) Every(liars int, orders ...Order) iter.Seq[*Behaviour] {
	return func(yield func(*Behaviour) bool) {
		for _, who := range c.Sets(liars) {
			for _, c.Order = range orders {
				for b := range c.All(who...) {
					if !yield(b) {
						return
					}
				}
			}
		}
	}
}

// Contrary returns a behavior that breaks OM(m) whenever it can be broken. A loyal commander orders an attack, and the
// traitors, who are the highest-numbered generals, report retreat, which wins ties.
func (c Config) Contrary(liars int) *Behaviour {
	c.Order = Attack
	var who []sim.NodeID
	for i := range liars {
		who = append(who, sim.NodeID(c.Generals-1-i))
	}
	b := c.Behaviour(who...)
	for i := range b.Says {
		b.Says[i] = SayRetreat
	}
	return b
}

// Drawn returns a behavior in which each message is replaced independently at random.
func (c Config) Drawn(r *sim.Rand, liars ...sim.NodeID) *Behaviour {
	b := c.Behaviour(liars...)
	for i := range b.Says {
		b.Says[i] = Words(r.IntN(c.choices()))
	}
	return b
}

// Tell implements sim.Liar by following the script.
func (b *Behaviour) Tell(dst []sim.Told, p *sim.Packet, _ *sim.Rand) []sim.Told {
	i := slices.Index(b.lies, p.Name())
	if i < 0 {
		panic(fmt.Sprintf("generals: a traitor sends %v, which is not in its Behaviour", p.Name()))
	}
	says := b.Says[i]
	if says == SayRetreat || says == Both {
		dst = append(dst, sim.Told{Message: b.say(p.Message, Retreat)})
	}
	if says == SayAttack || says == Both {
		dst = append(dst, sim.Told{Message: b.say(p.Message, Attack)})
	}
	return dst
}

// say returns m with its order replaced by o. A signed message is marked as forged if that would need the signature of
// a loyal general.
func (b *Behaviour) say(m sim.Message, o Order) sim.Message {
	switch m := m.(type) {
	case Oral:
		return Oral{m.Path, o}
	case Signed:
		for _, id := range m.chain {
			if !slices.Contains(b.out, id) {
				return m.Forge(o)
			}
		}
		said := KeyOf(m.chain[0]).Order(o)
		for _, id := range m.chain[1:] {
			said = KeyOf(id).Sign(said)
		}
		return said
	}
	panic(fmt.Sprintf("generals: a traitor sends a %T, want an Oral or a Signed", m))
}

// Outcome is the result of a run with traitors.
type Outcome struct {
	IC1, IC2 error // how each condition was violated; nil if it holds
	Sent     int   // messages sent, including those that traitors replaced
}

// Broken reports whether either condition was violated.
func (o Outcome) Broken() bool { return o.IC1 != nil || o.IC2 != nil }

// Tally counts the outcomes of runs.
type Tally struct{ Cases, Broken, IC1, IC2 int }

// Add counts an outcome.
func (t *Tally) Add(o Outcome) {
	t.Cases++
	if o.Broken() {
		t.Broken++
	}
	if o.IC1 != nil {
		t.IC1++
	}
	if o.IC2 != nil {
		t.IC2++
	}
}

// Run runs the generals with this behavior in a new world in which no message is lost or late.
func (b *Behaviour) Run(observers ...sim.Observer) (Outcome, error) {
	const name = "script"
	c := b.cfg
	c.Start, c.Round = 10*time.Millisecond, 30*time.Millisecond
	var faults sim.Schedule
	for _, id := range b.out {
		faults = append(faults, sim.At{Action: sim.Lie{Node: id, How: name}})
	}
	w, err := sim.New(sim.Config{Nodes: c.Generals, New: New(c), Network: spread{}, Observers: observers,
		Liars: map[string]sim.Liar{name: b}, Faults: []sim.Fault{faults}})
	if err != nil {
		return Outcome{}, err
	}
	r := w.Run()
	v, loyal := w.View(), func(id sim.NodeID) bool { return !slices.Contains(b.out, id) }
	return Outcome{IC1: c.ic1(v, loyal), IC2: c.ic2(v, loyal), Sent: int(r.Stats.Sent)}, errors.Join(r.Err, c.decided(v, loyal))
}

// spread gives different generals different delays, so that their messages do not overlap in a diagram.
type spread struct{}

func (spread) Route(dst []sim.Copy, p *sim.Packet, _ *sim.Rand) []sim.Copy {
	return append(dst, sim.Copy{Delay: time.Duration(1+p.From%3) * 8 * time.Millisecond})
}
