package deployment

import (
	"fmt"
	"slices"

	"lightcone/internal/text/readable"
)

// This file lowers the default load for long timers. A case must outlast them, and its operations are most of its cost.

// lighterLoad returns the override that gives the default clients about as many operations as they have with short timers. It
// returns "" if the timers are short, or if the load may decide a result.
func (p *point) lighterLoad() string {
	const (
		usualRate = 10 // of each short client, per second
		minRate   = 1  // keeps an outage that only the clients show exact to a few seconds
		// usualTimeouts is the length of a case, in timeouts of a client, up to which the usual rate is cheap.
		usualTimeouts = 40
	)
	s := p.calm
	w := s.Clients.Workload
	isDefault := w.Rate != nil && *w.Rate == usualRate && w.Arrivals == ""
	hasQueues := s.Processor != nil || s.Network.Bandwidth != nil || s.Disk.Sync != ""
	share := (usualTimeouts * p.pace.timeout).Seconds() / p.pace.watched.Seconds()
	if !isDefault || hasQueues || !p.declaresService() || share >= 1 {
		return ""
	}
	set := fmt.Sprintf("clients.workload.rate=%v/s", readable.Round(max(usualRate*share, minRate), 2))
	if _, err := s.With(set); err != nil { // the user has given the same rate as clients.rate
		return ""
	}
	return set
}

// needsUsualLoad reports whether the load may decide the outage or the damage of a case.
func (p *point) needsUsualLoad(c Case) bool {
	return p.mayDoDamage(c) || p.loadDelaysFailover() && p.mayChangeLeader(c)
}

// loadDelaysFailover reports whether the followers themselves detect a failed leader. Each write then resets their timers, as a
// heartbeat does. With fewer writes, the timers have already run for longer when the leader fails, and the outage is shorter.
func (p *point) loadDelaysFailover() bool {
	return p.calm.Declaration().LeadingRole() != "" && len(p.instance.Helpers) == 0
}

// mayChangeLeader reports whether a case may elect a new leader. A leader that is cut off from a majority steps down too.
func (p *point) mayChangeLeader(c Case) bool {
	if c.Kind == Lost && p.left(c) < p.votersForProgress() {
		return false
	}
	return c.Kind == CutOff || c.Kind != NoFault && !p.keepsLeader(c)
}

// keepsLeader reports whether a case is known to spare its leader.
func (p *point) keepsLeader(c Case) bool {
	leader := int(p.firstLeader)
	if c.Leader != nil {
		leader = *c.Leader
	}
	return leader >= 0 && c.Scope != Leader && !slices.Contains(c.Servers, leader)
}

// mayDoDamage reports whether a case can lose writes or serve stale reads. Their numbers depend on the rate of writes, so such a
// case keeps the usual load.
func (p *point) mayDoDamage(c Case) bool {
	if p.promisesLinearizability() {
		return false
	}
	return !p.keepsItsWrites(c)
}

// keepsItsWrites reports whether a case leaves the primary in its role, in which its writes are safe.
func (p *point) keepsItsWrites(c Case) bool {
	return p.instance.MeasuresDamage && p.keepsLeader(c) && (c.Kind != CutOff || p.sparesMostHelpers(c))
}

// sparesMostHelpers reports whether a case leaves a majority of several helpers alone, so that its servers cannot elect a primary.
func (p *point) sparesMostHelpers(c Case) bool {
	helpers := p.instance.Helpers
	taken := 0
	for _, h := range helpers {
		if slices.Contains(c.Servers, h.Node) {
			taken++
		}
	}
	return len(helpers) > 1 && 2*taken < len(helpers)
}

const linearizable = "linearizable"

func (p *point) promisesLinearizability() bool {
	return slices.Contains(p.instance.Promises, linearizable)
}
