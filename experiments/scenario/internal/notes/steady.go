package notes

import (
	"slices"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/stats"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/brief"
	"lightcone/sim/check"
)

// enoughOperations is the least number of operations for a warning on how the clients behave.
const enoughOperations = 20

// Coordinators watches which servers of a store without a leader respond to the clients. It is a sim.Observer and a Source.
type Coordinators struct {
	Servers int
	From    sim.Time // the end of the warm-up
	Fix     string   // the setting that makes the clients use several servers

	responses int
	last      sim.NodeID // the server that responded last
	several   bool
}

// Wants selects sends.
func (c *Coordinators) Wants(k sim.Kind) bool { return k == sim.Send }

// Observe records the sender of a successful response.
func (c *Coordinators) Observe(e *sim.Event) {
	if c.several { // there will be no warning
		return
	}
	reply, ok := e.Value.(kv.Reply)
	if !ok || reply.Status != kv.OK || e.Time < c.From {
		return
	}
	if c.responses > 0 && e.From != c.last {
		c.several = true
	}
	c.last = e.From
	c.responses++
}

// Caveats warns if one server sent all the responses, although another is running.
func (c *Coordinators) Caveats(run Run) []caveats.Note {
	running := 0
	for id := range sim.NodeID(c.Servers) {
		if run.End.Works(id) {
			running++
		}
	}
	if c.several || c.responses < enoughOperations || running < 2 {
		return nil
	}
	return []caveats.Note{caveats.New(caveats.Setup, "one server coordinated every operation").
		More(", so the figures show only its clock, its data and its place; set " + c.Fix)}
}

// SessionsInTail warns if registrations inside operations have raised the 99th percentile of the latency. The clients must
// send tokens and must not preregister.
func (c Clients) SessionsInTail(cfg kv.ClientConfig) []caveats.Note {
	const notable = 1.2 // the ratio of the two percentiles
	var steady, opening []time.Duration
	for i, opens := range c.opensSession(cfg) {
		switch op := &c.History[i]; {
		case op.Outcome != check.OK || op.Invoke < c.From:
		case opens:
			opening = append(opening, c.Waits[i].Length())
		default:
			steady = append(steady, c.Waits[i].Length())
		}
	}
	if len(opening) == 0 || len(steady) < enoughOperations {
		return nil
	}
	slices.Sort(steady)
	measured := slices.Concat(steady, opening)
	// A registration takes about as long as an operation. The rest of a long wait has another cause, such as an outage.
	registration := stats.Quantile(steady, 0.5)
	corrected := slices.Clone(steady)
	for _, latency := range opening {
		corrected = append(corrected, latency-registration)
	}
	slices.Sort(measured)
	slices.Sort(corrected)
	with := stats.Quantile(measured, 0.99)
	without := stats.Quantile(corrected, 0.99)
	if float64(with) <= notable*float64(without) {
		return nil
	}
	return []caveats.Note{caveats.New(caveats.Setup, "the 99th percentile includes opening sessions").
		Detail(", and is %v for the other operations", brief.Time(stats.Quantile(steady, 0.99))).
		More("; set clients.preregister=true with a clients.start, or a longer warm-up").
		About(caveats.LatencyTail)}
}

// opensSession reports for each operation whether it had to open a session. As in kv.Client, an operation takes its client's
// first idle lane, and each lane has its own session.
func (c Clients) opensSession(cfg kv.ClientConfig) []bool {
	lanesOf := map[int]*lanes{}
	opens := make([]bool, len(c.Waits))
	for i, w := range c.Waits {
		op := &c.History[i]
		own := lanesOf[op.Client]
		if own == nil {
			own = newLanes()
			lanesOf[op.Client] = own
		}
		var taken int
		switch {
		case own.earliest() <= op.Invoke:
			taken = own.firstIdleAt(op.Invoke)
		case cfg.Lanes == 0 || own.count() < cfg.Lanes:
			taken = own.add()
		default: // the operation waits for the first lane that becomes idle
			taken = own.firstIdleAt(own.earliest())
		}
		own.occupy(taken, w.Until)
		needsSession := op.Op.Kind != kv.Get || !cfg.ReadsWithoutSession
		if needsSession && !own.hasSession[taken] {
			own.hasSession[taken] = true
			opens[i] = true
		}
	}
	return opens
}
