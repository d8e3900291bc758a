package availabilityraft

import (
	"fmt"
	"time"

	"lightcone/internal/availability/rare"
	"lightcone/models/fault"
	"lightcone/models/reliability"
	"lightcone/sim"
)

const drawFailovers = 0x6661696c73 // keys the random stream of the crash times; ASCII for "fails"

// measureFailover repeatedly crashes the leader at a random time between two heartbeats, with all other servers up. It
// measures the length of each outage, which is an input of the Markov chain.
func (c *Comparison) measureFailover(d Replicated, run rare.Run, seed uint64) error {
	r := sim.NewRand(seed, sim.ForStudy, drawFailovers, uint64(d.Nodes))
	var plan fault.Plan
	at := sim.Time(0)
	for range d.Failovers {
		at = at.Add(d.Window + r.Duration(0, time.Second))
		plan = append(plan, sim.At{Time: at, Action: fault.ByRole{Text: "crash leader", For: d.Window}})
		at = at.Add(d.Window)
	}
	run.Plan, run.Until, run.Window = plan, at.Add(d.Window), 0
	res, err := run.Do()
	if err != nil {
		return err
	}
	if n := len(res.Report.Outages); n != d.Failovers {
		return fmt.Errorf("%d leader crashes caused %d outages, want one each: there was no leader, or more than one, within the window of %v", d.Failovers, n, d.Window)
	}
	var seconds reliability.Tally
	for _, o := range res.Report.Outages {
		seconds.Add(o.Length().Seconds())
		c.lengths = append(c.lengths, o.Length())
	}
	half := 4 * seconds.StandardError()
	c.Failover = Way{"failover", seconds.Mean(), seconds.Mean() - half, seconds.Mean() + half}
	return nil
}
