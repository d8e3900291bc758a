package detector

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"lightcone/internal/setup/periodic"
	"lightcone/sim"
)

// SwimConfig configures the failure detector of SWIM (Das, Gupta and Motivala 2002, section 3.1). In every period a
// node probes one other, and asks helpers to probe it if there is no reply. Each node's message load is independent of
// the number of nodes.
type SwimConfig struct {
	Period  time.Duration // T': a node that has not replied by the end of the period is suspected
	Timeout time.Duration // time into the period at which helpers are asked; less than Period
	Helpers int           // k: the number of helpers
	// RoundRobin probes the other nodes in turn, reshuffling for every pass, instead of picking one at random each
	// time. With n other nodes, every node then notices a crash within 2n-1 periods (section 4.3).
	RoundRobin bool

	phase periodic.Phase // of the periods; only Params sets it
}

// Validate reports every problem with the configuration.
func (c SwimConfig) Validate() error {
	var errs []error
	bad := func(format string, args ...any) {
		errs = append(errs, fmt.Errorf("detector: SwimConfig."+format, args...))
	}
	if c.Period <= 0 || c.Period > longest {
		bad("Period is %v, want more than 0s and at most %v", c.Period, longest)
	}
	if c.Timeout <= 0 || c.Timeout >= c.Period {
		bad("Timeout is %v, want more than 0s and less than Period, which is %v", c.Timeout, c.Period)
	}
	if c.Helpers < 0 {
		bad("Helpers is %d, want 0 or more", c.Helpers)
	}
	return errors.Join(errs...)
}

// Properties returns the liveness property that some probe is eventually answered.
func (c SwimConfig) Properties() []sim.Property {
	return []sim.Property{{Name: "a question is answered", Mode: sim.Eventually, Check: func(v sim.View) error {
		for id := range sim.NodeID(v.Nodes()) {
			if p, ok := v.Process(id).(*Swim); ok && p.counts.Received > 0 {
				return nil
			}
		}
		return silence(v, "never received an ack")
	}}}
}

// FirstDetection returns the mean number of periods until some node probes a crashed node, in a group of the given size
// where each of the others probes one of members-1 at random. It tends to e/(e-1) = 1.582 (section 3.1).
func FirstDetection(members int) float64 {
	missed := 1.0
	for range members - 1 {
		missed = float64(missed * (1 - 1/float64(members-1)))
	}
	return 1 / (1 - missed)
}

// FalseAlarm returns the probability that a running node fails to answer within a period, over links that lose each
// message with probability loss and deliver the rest in time. The direct probe needs two messages, and each helper
// needs four (section 3.1).
func (c SwimConfig) FalseAlarm(loss float64) float64 {
	way := 1 - loss
	there := float64(way * way)
	alarm := 1 - there
	for range c.Helpers {
		alarm = float64(alarm * (1 - float64(there*there)))
	}
	return alarm
}

// Swim is a node of the SWIM detector. It reports only its own findings; there is no gossip.
type Swim struct {
	cfg     SwimConfig
	seq     int64 // period number; each incarnation starts from a higher base
	target  sim.NodeID
	waiting bool // the target has not replied yet
	order   []sim.NodeID
	place   int
	suspect []bool
	counts  SwimCounts `summary:"-"`
}

// SwimCounts holds a node's counters since it last started.
type SwimCounts struct {
	Periods    int // completed periods
	Unanswered int // periods without a reply
	Received   int // replies that arrived in time
}

// SWIM's messages, in addition to Query and Answer.
type (
	// Help asks a helper to probe Target.
	Help struct {
		Target sim.NodeID
		Seq    int64
	}
	// QueryFor is a helper's probe on behalf of For.
	QueryFor struct {
		For sim.NodeID
		Seq int64
	}
	// AnswerFor is the reply to a QueryFor.
	AnswerFor struct {
		For sim.NodeID
		Seq int64
	}
	// Helped forwards that reply to the node that asked for help.
	Helped struct {
		Target sim.NodeID
		Seq    int64
	}
)

// Timer tags.
type (
	firstProbe struct{}
	period     struct{}
	direct     struct{ seq int64 }
)

// NewSwim returns a process for a valid configuration.
func NewSwim(c SwimConfig) *Swim { return &Swim{cfg: c} }

// Init begins the first period.
func (p *Swim) Init(env *sim.Env) {
	p.seq = int64(env.Incarnation()) << 32
	p.order = slices.Clone(env.Peers())
	p.place = len(p.order)
	p.suspect = make([]bool, env.Nodes())
	if elapsed := p.cfg.phase.Elapsed(p.cfg.Period, env.Rand()); elapsed > 0 {
		// The rest of a period may be too short for a reply, so it has no probe.
		env.After(p.cfg.Period-elapsed, firstProbe{})
		return
	}
	p.begin(env)
}

// begin probes the next node.
func (p *Swim) begin(env *sim.Env) {
	if len(p.order) == 0 {
		return
	}
	p.seq++
	p.target, p.waiting = p.pick(env.Rand()), true
	env.Send(p.target, Query{env.Incarnation(), p.seq})
	env.After(p.cfg.Timeout, direct{p.seq})
	env.After(p.cfg.Period, period{})
}

func (p *Swim) pick(r *sim.Rand) sim.NodeID {
	if !p.cfg.RoundRobin {
		return p.order[r.IntN(len(p.order))]
	}
	if p.place == len(p.order) {
		r.Shuffle(len(p.order), func(i, j int) { p.order[i], p.order[j] = p.order[j], p.order[i] })
		p.place = 0
	}
	p.place++
	return p.order[p.place-1]
}

// Timeout asks the helpers, or ends the period.
func (p *Swim) Timeout(env *sim.Env, tag any) {
	switch tag := tag.(type) {
	case firstProbe:
		p.begin(env)
	case direct:
		if p.waiting && tag.seq == p.seq {
			p.askForHelp(env)
		}
	case period:
		p.counts.Periods++
		if p.waiting {
			p.counts.Unanswered++
			if !p.suspect[p.target] {
				p.suspect[p.target] = true
				env.Note(Suspected{p.target})
			}
		}
		p.begin(env)
	}
}

// askForHelp asks the configured number of helpers, chosen at random.
func (p *Swim) askForHelp(env *sim.Env) {
	asked := 0
	for _, i := range env.Rand().Perm(len(p.order)) {
		if q := p.order[i]; q != p.target && asked < p.cfg.Helpers {
			env.Send(q, Help{p.target, p.seq})
			asked++
		}
	}
}

// Receive answers probes, relays them as a helper, and handles replies.
func (p *Swim) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Query:
		env.Send(from, Answer{env.Incarnation(), m.Seq, m.Incarnation})
	case Answer:
		p.onAnswer(env, from, m.Seq)
	case Help:
		env.Send(m.Target, QueryFor{from, m.Seq})
	case QueryFor:
		env.Send(from, AnswerFor(m))
	case AnswerFor:
		env.Send(m.For, Helped{from, m.Seq})
	case Helped:
		p.onAnswer(env, m.Target, m.Seq)
	default:
		panic(fmt.Sprintf("detector: message is a %T, want a Query, an Answer or a helper message", m))
	}
}

// onAnswer trusts the node that was probed in this period. Replies from earlier periods are ignored.
func (p *Swim) onAnswer(env *sim.Env, of sim.NodeID, seq int64) {
	if !p.waiting || seq != p.seq || of != p.target {
		return
	}
	p.waiting = false
	p.counts.Received++
	if p.suspect[of] {
		p.suspect[of] = false
		env.Note(Trusted{of})
	}
}

// Suspects reports whether the process suspects q.
func (p *Swim) Suspects(q sim.NodeID) bool { return p.suspect[q] }

// Counts returns the counters since the process started.
func (p *Swim) Counts() SwimCounts { return p.counts }

// Clone returns an independent copy.
func (p *Swim) Clone() sim.Process {
	c := *p
	c.order, c.suspect = slices.Clone(p.order), slices.Clone(p.suspect)
	return &c
}

// Badge shows which nodes the process suspects.
func (p *Swim) Badge() (role, text string) {
	var all []sim.NodeID
	for q, suspected := range p.suspect {
		if suspected {
			all = append(all, sim.NodeID(q))
		}
	}
	return badge(all)
}
