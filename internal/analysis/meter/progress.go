package meter

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Progress checks a protocol's liveness guarantee (declare.Progress): the service must work once enough nodes have been
// working and connected for a stated time. If the service still cannot serve, or responds to no client, the run ends
// with a violation:
//
//	simtest.Run(t, cfg, simtest.Options{Vary: func(_ uint64, cfg *sim.Config) {
//		meter.NewProgress(in, servers).Attach(cfg)
//	}})
//
// Stalls last a long time, so Progress polls only periodically and when a fault occurs.
type Progress struct {
	// GoesOn keeps the run going after a violation, so that Verdict can report when the service recovered.
	GoesOn bool
	// From is the end of faults that the check may not recognize, such as blocked types of messages.
	From sim.Time

	in      declare.Instance
	servers int
	cfg     sim.Config
	last    uint64 // ID of the latest event
	watched
}

// watched is the state for one run.
type watched struct {
	steady     *measure.Steady
	next       sim.Time
	lastWorked sim.Time // the last time that the service worked or was not required to
	ceased     sim.Time // since when no server has been able to serve; sim.Never while some server can
	judged     bool     // the service was required to work at some point
	asking
	stall
	overload
}

// NewProgress returns a progress check for an instance whose servers are nodes 0 to servers-1. It returns nil if the
// instance makes no progress guarantee.
func NewProgress(in declare.Instance, servers int) *Progress {
	if in.Progress == nil || in.Serving == nil {
		return nil
	}
	p := &Progress{in: in, servers: servers}
	p.begin()
	return p
}

func (p *Progress) begin() {
	p.watched = watched{steady: measure.NewSteady(p.servers), ceased: sim.Never, stall: stall{again: sim.Never}}
}

// ProgressName is the name of the property through which a Progress inspects the world.
const ProgressName = "the service makes progress"

// Attach makes p check each world created from cfg, one at a time. Apart from observers and properties, cfg must be
// complete. Attach does nothing if p is nil.
func (p *Progress) Attach(cfg *sim.Config) {
	if p == nil {
		return
	}
	p.cfg = *cfg
	cfg.Observers = append(slices.Clip(cfg.Observers), p)
	cfg.Properties = append(slices.Clip(cfg.Properties), sim.Property{Name: ProgressName, Fresh: func() func(sim.View) error {
		first, fork := true, false
		return func(v sim.View) error {
			if first {
				first, fork = false, v.Events() > 1
			}
			if fork || !p.steady.Look(v) && v.Now() < p.next { // nearly always
				return nil
			}
			return p.poll(v)
		}
	}})
}

// Wants selects faults, and node starts, which separate one run from the next.
func (p *Progress) Wants(k sim.Kind) bool { return k == sim.Init || p.steady.Wants(k) }

// Observe records a fault.
func (p *Progress) Observe(e *sim.Event) {
	if e.ID < p.last {
		p.begin()
	}
	p.last = e.ID
	if e.Kind != sim.Init {
		p.steady.Observe(e)
	}
}

// polls is the number of times that the service is polled within the duration declare.Progress.Settles.
const polls = 16

// period returns the time between two polls.
func (p *Progress) period() time.Duration { return p.in.Progress.Settles / polls }

// poll records the state after a step.
func (p *Progress) poll(v sim.View) error {
	if p.again != sim.Never {
		return nil
	}
	now := v.Now()
	serves := p.in.Serving(v) || p.someDiskFull(v)
	switch {
	case serves:
		p.ceased = sim.Never
	case p.ceased == sim.Never:
		p.ceased = now
	}
	if now < p.next {
		return nil
	}
	p.next = now.Add(p.period())
	if p.cfg.Processor != nil {
		p.watchProcessors(v, p.servers, p.hears())
	}
	answered := p.ask(v)
	if p.violatedAt > 0 {
		if answered || serves && !p.unheard {
			p.again = now
		}
		return nil
	}
	return p.checkStall(v, answered, serves)
}

// someDiskFull reports whether a working server has a full disk. The servers cannot notice that and react until they
// write, so only unanswered requests show a stall.
func (p *Progress) someDiskFull(v sim.View) bool {
	return slices.ContainsFunc(p.working(v), v.DiskFull)
}

// checkStall decides whether the service has stalled for too long.
func (p *Progress) checkStall(v sim.View, answered, serves bool) error {
	now, settles := v.Now(), p.in.Progress.Settles
	if answered || serves {
		p.lastWorked = now
	}
	isTooSoon := p.From > 0 && now < p.From.Add(settles)
	if isTooSoon || !p.in.Progress.Enough(v, func(a, b sim.NodeID) bool { return p.steady.For(a, b, now, settles) }) {
		p.lastWorked = now
		p.excuse(now)
		return nil
	}
	p.judged = true
	switch {
	case now.Sub(p.lastWorked) >= settles:
		return p.violate(v, min(p.ceased, now), false)
	case now.Sub(p.owed) >= settles && p.tooManyUnanswered(v):
		return p.violate(v, p.answer, true)
	}
	return nil
}

// stall is an interval in which the service was required to work and did not.
type stall struct {
	violatedAt sim.Time // when the stall became a violation; 0 if it never did
	standing   sim.Time // when the stall began
	again      sim.Time // when the service recovered; sim.Never if it did not in this run
	unheard    bool     // the servers could serve, but clients got no responses
	with       []sim.NodeID
	exemption  string // why the guarantee turned out not to apply
}

func (p *Progress) violate(v sim.View, since sim.Time, unheard bool) error {
	p.violatedAt, p.standing, p.unheard, p.with = v.Now(), since, unheard, p.working(v)
	p.exemption = p.excused()
	if p.GoesOn || p.exemption != "" {
		return nil
	}
	return errors.New(p.account(p.violatedAt, nil))
}

// working returns the servers that are working.
func (p *Progress) working(v sim.View) (ids []sim.NodeID) {
	for id := range sim.NodeID(p.servers) {
		if v.Works(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// Judged reports whether the service was required to work at any point.
func (p *Progress) Judged() bool { return p.judged }

// Stood returns the start time of the stall that violated the guarantee.
func (p *Progress) Stood() sim.Time { return p.standing }

// Verdict reports whether the service kept its guarantee in a finished run. It returns sim.Liveness if not, and
// sim.Unseen if there was nothing to check. The history gives the exact time of the last response; if h is nil, that
// time is approximate.
func (p *Progress) Verdict(end sim.Time, h check.History) (sim.Verdict, string) {
	settles := p.in.Progress.Settles
	switch {
	case p.exemption != "":
		return sim.Unseen, "the progress guarantee does not apply: " + p.exemption
	case p.violatedAt > 0:
		return sim.Liveness, p.account(end, h)
	case !p.judged:
		return sim.Unseen, fmt.Sprintf("there were never enough servers working and connected for %v without interruption", settles)
	case p.waiter != nil && isWaiting(p.waiter) && end.Sub(p.owed) >= settles:
		return sim.Unseen, fmt.Sprintf("no client got a response from about %v to the end of the run at %v, and they retried too rarely to tell why; shorten clients.timeout to make them retry sooner",
			briefly(p.lastAnswer(h, end)), briefly(end))
	}
	return sim.Pass, fmt.Sprintf("the service never stalled for %v while enough servers were working and connected", settles)
}

// account describes how long the service stalled and which servers were up.
func (p *Progress) account(end sim.Time, h check.History) string {
	how, since := "no server could serve", p.standing
	if p.unheard {
		how, since = "no client got a response", p.lastAnswer(h, p.violatedAt)
	}
	until := fmt.Sprintf("the end of the run at %v", briefly(end))
	if p.again != sim.Never {
		until = briefly(p.again).String()
	}
	var up []string
	for _, id := range p.with {
		up = append(up, id.String())
	}
	return fmt.Sprintf("%s from about %v to %s, although enough servers were working and connected for longer than the %v allowed for recovery; at %v, %s were up",
		how, briefly(since), until, p.in.Progress.Settles, briefly(p.violatedAt), strings.Join(up, " "))
}

// lastAnswer returns the time of the last response to any client up to the given time, or 0 if there was none.
func (p *Progress) lastAnswer(h check.History, before sim.Time) (last sim.Time) {
	if h == nil {
		return p.answer
	}
	for i := range h {
		if h[i].Outcome == check.OK && h[i].Return <= before {
			last = max(last, h[i].Return)
		}
	}
	return last
}

// briefly rounds a time to a tenth of a second.
func briefly(t sim.Time) time.Duration { return t.Sub(0).Round(100 * time.Millisecond) }

// clientOf returns the client on node id, if it is up.
func clientOf(v sim.View, id sim.NodeID) (*kv.Client, bool) {
	c, ok := v.Process(id).(*kv.Client)
	return c, ok
}
