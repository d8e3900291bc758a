package services

import (
	"fmt"
	"time"

	"lightcone/sim"
)

// survey is a kind of periodic query by a controller.
type survey uint8

const (
	ofHealth survey = iota
	ofLoad
	ofDemand
	surveys
)

func (s survey) String() string { return [...]string{"health", "load", "demand"}[s] }

// probe is a controller's query. It bypasses the request queue.
type probe struct {
	Of    survey
	Round uint64
}

// status answers a probe. For health, Value is 1 or 0; for load, it is the number of requests at the instance; for
// demand, it is the scaling metric.
type status struct {
	probe
	Value float64
}

// roster tells callers which instances are in service.
type roster struct {
	Version uint64
	Members []sim.NodeID // at least one
	Group   []sim.NodeID // all instances of the group, including those that are out of service
	AllOut  bool         // no instance is healthy, so Members is the whole group
	Passed  []sim.NodeID // for Outliers: the members that have just passed a health check
	Loads   []int32      // by instance; nil without reports
}

// rosterWanted is sent by an instance that lost its list of in-service callees in a crash, to ask the controller for it
// again.
type rosterWanted struct{}

func (rosterWanted) String() string { return "who is in service?" }
func (m probe) String() string      { return m.Of.String() + "?" }
func (m status) String() string     { return fmt.Sprintf("%v %.3g", m.Of, m.Value) }
func (m roster) String() string     { return fmt.Sprintf("%d in service", len(m.Members)) }

// usage is the time integral of busy workers since the controller last asked.
type usage struct {
	from, upTo sim.Local
	sum        float64
}

// measure advances the usage to now.
func (p *instance) measure() {
	u, busy := &p.usage, p.busy
	if p.Scale.Metric == CPU {
		busy = p.working
	}
	u.sum += float64(float64(busy) * float64(p.now-u.upTo))
	u.upTo = p.now
}

func (p *instance) onProbe(from sim.NodeID, m probe) {
	answer := status{probe: m}
	switch asker, _ := p.model.at(from); {
	case asker != p.service: // the controller of a service for which this instance holds work
		for i := range p.pools {
			for _, lane := range p.pools[i].held {
				if p.pools[i].to == asker {
					answer.Value += float64(lane.n)
				}
			}
		}
	case m.Of == ofHealth:
		if p.Health.Waiting == 0 || !p.waitsLonger(p.Health.Waiting) {
			answer.Value = 1
		}
	case m.Of == ofLoad || p.Scale.Metric == Backlog:
		answer.Value = float64(p.queue.n + p.busy)
	default:
		answer.Value = p.usage.sum / float64(max(p.now-p.usage.from, 1)) / float64(p.Workers)
		p.usage = usage{from: p.now, upTo: p.now}
	}
	p.env.Send(from, answer)
}

func (p *instance) waitsLonger(than time.Duration) bool {
	for w := range p.queue.all() {
		if p.now.Sub(w.came) > than {
			return true
		}
	}
	return false
}
