package clocks

import (
	"math"
	"slices"
	"sort"
	"time"

	"lightcone/protocols/traffic"
	"lightcone/sim"
)

// Slowest is the upper bound on message delay that a Watch assumes when it computes the probability that a message is
// inverted (see [Message]).
const Slowest = 2 * time.Second

// Watch is an observer that compares the four clocks with true time and the true causal order. It keeps every stamped
// event with its true causal past, and every message. Happened-before is defined by the stamped events and the messages
// that carry stamps; clock synchronization messages are not part of it.
type Watch struct {
	below   func(from, to sim.NodeID, d time.Duration) float64
	lanes   [][]stamped // the events of each node, in order
	past    [][]int32   // the causal past of each node's next event
	sent    []*Message
	sends   map[uint64]*Message // keyed by the ID of the Send event
	arrived []*Message          // by node: the message whose receipt it will note next, or nil
	ahead   []time.Duration     // how far each wall clock is ahead of true time, as last seen
	least   time.Duration       // the minimum and maximum of ahead at any event
	most    time.Duration
}

// NewWatch returns an observer for the given number of nodes, for sim.Config.Observers. below gives each link's delay
// distribution: the probability that a message takes less than d.
func NewWatch(nodes int, below func(from, to sim.NodeID, d time.Duration) float64) *Watch {
	w := &Watch{below: below, sends: map[uint64]*Message{}, ahead: make([]time.Duration, nodes), arrived: make([]*Message, nodes)}
	w.lanes, w.past = make([][]stamped, nodes), make([][]int32, nodes)
	for i := range w.past {
		w.past[i] = make([]int32, nodes)
	}
	return w
}

// stamped is one event of a node, with its four clock readings, its true time and its true causal past.
type stamped struct {
	Stamp
	at   sim.Time
	past []int32 // number of each node's events in the causal past, including this event
}

// Message is a message that carried a stamp. If it is inverted, sorting by wall time puts its receipt before its send.
type Message struct {
	From, To       sim.NodeID
	Sent           sim.Time
	Send, Received uint64  // event IDs; Received is 0 if the message never arrived
	Chance         float64 // probability of being inverted, given the clocks' behavior

	stamps [2]Stamp // stamps of the send and the receipt
	past   []int32  // causal past of the send

	// These fields accumulate Chance. The field known is the probability of being inverted with a delay below upTo.
	// With a longer delay, the message is inverted if the delay is below lead.
	known      float64
	upTo, lead time.Duration
}

// Backwards returns how far wall time ran backward from the send to the receipt. The message is inverted if this is
// above 0.
func (m *Message) Backwards() time.Duration { return m.stamps[0].Wall.Sub(m.stamps[1].Wall) }

// Observe implements sim.Observer.
func (w *Watch) Observe(e *sim.Event) {
	if e.Node >= 0 {
		w.ahead[e.Node] = time.Duration(e.Wall) - time.Duration(e.Time)
	}
	switch e.Kind {
	case sim.WallStepped:
		w.stepped(e)
	case sim.Send:
		if m, ok := e.Value.(traffic.Message[Stamp]); ok {
			w.leaves(e, m.Stamp)
		}
	case sim.Deliver:
		if m := w.sends[e.Link]; m != nil && m.Received == 0 {
			m.Received, w.arrived[e.Node] = e.ID, m
			for l, n := range m.past {
				w.past[e.Node][l] = max(w.past[e.Node][l], n)
			}
		}
	case sim.Note:
		if s, ok := e.Value.(Stamp); ok {
			w.happened(e, s)
		}
	}
}

// leaves records a message that is being sent. The send counts as the sender's next event in the causal history.
func (w *Watch) leaves(e *sim.Event, s Stamp) {
	past := slices.Clone(w.past[e.From])
	past[e.From]++
	m := &Message{From: e.From, To: e.To, Sent: e.Time, Send: e.ID, past: past, lead: w.ahead[e.From] - w.ahead[e.To], stamps: [2]Stamp{s}}
	w.sends[e.ID], w.sent = m, append(w.sent, m)
}

// happened records an event. If a message was just delivered, the event is its receipt.
func (w *Watch) happened(e *sim.Event, s Stamp) {
	past := w.past[e.Node]
	past[e.Node]++
	w.lanes[e.Node] = append(w.lanes[e.Node], stamped{s, e.Time, slices.Clone(past)})
	if m := w.arrived[e.Node]; m != nil {
		m.stamps[1], w.arrived[e.Node] = s, nil
	}
	w.least, w.most = min(w.least, w.ahead[e.Node]), max(w.most, w.ahead[e.Node])
}

// stepped is called when a node's wall clock jumps. For each message that may be in flight to that node, it updates the
// probability that the message appears, by wall clocks, to arrive before it was sent. Delays that would end after the
// jump are compared with the new clock offset.
func (w *Watch) stepped(e *sim.Event) {
	for _, m := range slices.Backward(w.sent) {
		elapsed := e.Time.Sub(m.Sent)
		if elapsed > Slowest {
			return
		}
		if m.To == e.Node {
			m.known += w.between(m, min(m.lead, elapsed))
			m.upTo = elapsed
			m.lead -= time.Duration(e.Step)
		}
	}
}

// between returns the probability that a message's delay is at least m.upTo but less than d.
func (w *Watch) between(m *Message, d time.Duration) float64 {
	return max(0, w.below(m.From, m.To, d)-w.below(m.From, m.To, m.upTo))
}

// Messages returns the messages that arrived by the end of the run, except those sent so late that only fast ones could
// arrive.
func (w *Watch) Messages(end sim.Time) (list []*Message) {
	for _, m := range w.sent {
		if m.Received != 0 && end.Sub(m.Sent) >= Slowest {
			m.Chance = m.known + w.between(m, m.lead)
			list = append(list, m)
		}
	}
	return list
}

// Inversions counts messages and how many of them the wall clocks inverted.
type Inversions struct {
	Messages, Inverted int
	Mean, Variance     float64 // expected mean and variance of Inverted, given the clocks' behavior
}

// Add counts a message.
func (i *Inversions) Add(m *Message) {
	i.Messages++
	if m.Backwards() > 0 {
		i.Inverted++
	}
	i.Mean += m.Chance
	i.Variance += float64(m.Chance * (1 - m.Chance))
}

// Deviation returns how far the count is from its expectation, in standard errors. A difference of up to one message
// counts as 0.
func (i *Inversions) Deviation() float64 {
	d := math.Abs(float64(i.Inverted) - i.Mean)
	if d <= 1 {
		return 0
	}
	return d / max(math.Sqrt(i.Variance), 0.25)
}

// Pairs summarizes how the clocks order pairs of events on different nodes.
type Pairs struct {
	Causal   int // pairs in which one event happened before the other
	Inverted int // causal pairs that the wall clock reverses
	Lamport  int // causal pairs that the Lamport clock reverses or ties
	Hybrid   int // causal pairs that the hybrid clock reverses or ties
	Ordered  int // pairs that the Lamport clock orders
	Wrong    int // events whose vector is not their true causal past
	Events   int
}

// Pairs compares the clocks with the true causal order over all pairs of events.
func (w *Watch) Pairs() Pairs {
	var p Pairs
	for j, lane := range w.lanes {
		for k := range lane {
			b := &lane[k]
			p.Events++
			if !slices.EqualFunc(b.past, b.Vector, func(n int32, v uint64) bool { return uint64(n) == v }) {
				p.Wrong++
			}
			for i := range w.lanes {
				if i != j {
					w.countBefore(&p, w.lanes[i], int(b.past[i]), b)
				}
			}
		}
	}
	return p
}

// countBefore counts the pairs formed by b and each event in another node's lane. The first past events of that lane
// happened before b.
func (w *Watch) countBefore(p *Pairs, lane []stamped, past int, b *stamped) {
	p.Causal += past
	p.Ordered += sort.Search(len(lane), func(k int) bool { return lane[k].Lamport.Time >= b.Lamport.Time })
	// Logical clocks increase along a lane, so if the last event before b is in order, all are.
	for k := past - 1; k >= 0 && lane[k].Lamport.Time >= b.Lamport.Time; k-- {
		p.Lamport++
	}
	for k := past - 1; k >= 0 && !lane[k].HLC.Before(b.HLC); k-- {
		p.Hybrid++
	}
	// A wall clock may jump back, but two events can be inverted only if they are closer in time than the spread of the
	// clock errors.
	for k := past - 1; k >= 0 && b.at.Sub(lane[k].at) <= w.most-w.least; k-- {
		if lane[k].Wall > b.Wall {
			p.Inverted++
		}
	}
}
