package meter

import (
	"fmt"
	"slices"
	"time"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// maxLate is the largest share of messages or disk writes that may be late or lost. Above it, a stall is blamed on the
// network or the disks and does not violate the progress guarantee.
const maxLate = 0.25

// hears returns the longest delay between servers that the protocol's timeouts allow for.
func (p *Progress) hears() time.Duration {
	if within := p.in.Progress.Hears; within > 0 {
		return within
	}
	return p.in.Progress.Settles / polls
}

// excused returns the reason why the current stall is not the protocol's fault: the processors, the network or the disks
// are too slow or lossy for the progress guarantee to apply. It returns "" if the guarantee applies.
func (p *Progress) excused() string {
	asked := p.in.Progress.Settles / polls
	within := p.hears()
	for i, at := range p.overloadedAt {
		// The guarantee already does without a server that a fault has paused or slowed, so its queue excuses nothing.
		id := sim.NodeID(i)
		isCountedOn := p.steady.For(id, id, p.violatedAt, p.in.Progress.Settles)
		if at > 0 && p.violatedAt.Sub(at) < p.in.Progress.Settles && isCountedOn {
			return fmt.Sprintf("the processor of %v was overloaded at %v", id, briefly(at))
		}
	}
	if share := p.late(&p.stall, p.with, within); share > maxLate {
		return fmt.Sprintf("%.0f%% of the messages between servers are lost or take longer than %v, which is too slow for the protocol's timeouts", percent(share), within)
	}
	if share := p.unwritten(&p.stall, within); share > maxLate {
		return fmt.Sprintf("%.0f%% of the disk writes take longer than %v, which is too slow for the protocol's timeouts", percent(share), within)
	}
	if share := p.late(&p.stall, p.someClients(100), asked); share > maxLate {
		return fmt.Sprintf("%.0f%% of the messages between clients and servers are lost or take longer than %v", percent(share), asked)
	}
	return ""
}

func percent(share float64) float64 { return float64(100 * share) }

// someClients returns the IDs of the first clients, up to the given number.
func (p *Progress) someClients(most int) (ids []sim.NodeID) {
	for id := p.servers; id < min(p.cfg.Nodes, p.servers+most); id++ {
		ids = append(ids, sim.NodeID(id))
	}
	return ids
}

// samples is the sample size used to estimate how slow the network and the disks were during a stall. The estimate
// queries the network model this many times per pair of nodes, and the disk model this many times per server.
const samples = 50

// moment returns the time of the kth sample. The samples are evenly spaced over the stall.
func (s *stall) moment(k uint64) sim.Time {
	return s.standing + (s.violatedAt-s.standing)*sim.Time(k)/samples
}

// late estimates the share of messages from the given nodes to the working servers that were lost during the stall. If
// within is not 0, messages that took longer than within count too.
func (p *Progress) late(s *stall, nodes []sim.NodeID, within time.Duration) float64 {
	net := p.cfg.Network
	if c, ok := net.(sim.NetworkCloner); ok {
		net = c.CloneNetwork()
	}
	if net == nil {
		return 0
	}
	draw := sim.NewRand(p.cfg.Seed, sim.ForStudy)
	late, all := 0, 0
	for _, from := range nodes {
		for _, to := range s.with {
			for k := range uint64(samples) {
				if from == to {
					continue
				}
				all++
				packet := sim.Packet{Seed: p.cfg.Seed, Now: s.moment(k), From: from, To: to, K: k, Message: kv.Request{}}
				heard := func(c sim.Copy) bool { return c.Cause == sim.Delivered && (within == 0 || c.Delay <= within) }
				if !slices.ContainsFunc(net.Route(nil, &packet, &draw), heard) {
					late++
				}
			}
		}
	}
	return float64(late) / float64(max(all, 1))
}

// unwritten estimates the share of the working servers' disk writes that take longer than within.
func (p *Progress) unwritten(s *stall, within time.Duration) float64 {
	disk := p.cfg.Disk
	if c, ok := disk.(sim.DiskCloner); ok {
		disk = c.CloneDisk()
	}
	if disk == nil || len(s.with) == 0 {
		return 0
	}
	draw := sim.NewRand(p.cfg.Seed, sim.ForStudy)
	late := 0
	for _, id := range s.with {
		for k := range uint64(samples) {
			if disk.Latency(s.moment(k), id, "", nil, &draw) > within {
				late++
			}
		}
	}
	return float64(late) / float64(samples*len(s.with))
}
