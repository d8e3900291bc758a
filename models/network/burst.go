package network

import (
	"time"

	"lightcone/sim"
)

// GilbertElliott loses copies in bursts. Each link has its own Markov chain with a good and a bad state, and the loss
// probability depends on the state. This is Gilbert's channel (1960) if LossGood is 0, and Elliott's (1963) otherwise.
// By default LossBad is also 1, which gives the "simple Gilbert model".
//
// The chain is specified by measurable quantities: the long-run loss rate, and the mean length of a bad period in
// packets (Burst), in time (BurstTime), or both. Accordingly, the chain advances with each packet, with time, or with
// both, and the long-run loss rate is Loss in every case. With LossGood 0 and LossBad 1, a bad period is a run of
// consecutive losses, and Burst is its mean length.
//
//	bad    = (Loss - LossGood) / (LossBad - LossGood)   probability of the bad state
//	b -> g = 1 / Burst                                  per packet
//	g -> b = bad / (1 - bad) / Burst
//
// Links are independent. If the chain advances only with time, a link's timeline does not even depend on its own
// traffic.
type GilbertElliott struct {
	Inner     sim.Network   // nil delivers instantly
	Loss      float64       // the fraction of copies lost; at least LossGood and less than LossBad
	Burst     float64       // mean bad period in packets, at least 1 and at least bad/(1-bad); 0 means packets do not advance the chain
	BurstTime time.Duration // mean bad period in time; 0 means time does not advance the chain
	LossGood  float64       // probability of loss in the good state
	LossBad   float64       // probability of loss in the bad state; 0 means 1

	links links[onOff]
}

// lossBad applies the default.
func (n *GilbertElliott) lossBad() float64 {
	if n.LossBad == 0 {
		return 1
	}
	return n.LossBad
}

// bad returns the stationary probability of the bad state.
func (n *GilbertElliott) bad() float64 { return (n.Loss - n.LossGood) / (n.lossBad() - n.LossGood) }

// Route loses some of the copies from Inner.
func (n *GilbertElliott) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	first := len(dst)
	dst = route(n.Inner, dst, p, r)
	distribution := onOffParams{n.bad(), n.BurstTime}
	s, fresh := n.links.at(p.From, p.To)
	if fresh {
		s.begin(distribution, p)
	}
	s.followReseed(distribution, p)
	s.advance(p.Now, distribution)
	for i := first; i < len(dst); i++ {
		if n.loses(s, r) && dst[i].Cause == sim.Delivered {
			lost(&dst[i])
		}
		n.step(s, p.Now, distribution, r)
	}
	return dst
}

func (n *GilbertElliott) loses(s *onOff, r *sim.Rand) bool {
	if s.bad {
		return r.Bool(n.lossBad())
	}
	return r.Bool(n.LossGood)
}

// step advances the chain by one packet. It uses the packet's own random stream, and low values lead to the bad state
// from either state. Two runs that differ in one message therefore converge again soon after it.
func (n *GilbertElliott) step(s *onOff, now sim.Time, distribution onOffParams, r *sim.Rand) {
	if n.Burst == 0 {
		return
	}
	next := distribution.share / (1 - distribution.share) / n.Burst
	if s.bad {
		next = 1 - 1/n.Burst
	}
	if r.Bool(next) != s.bad {
		s.flip(now, distribution)
	}
}

// CloneNetwork clones the state of the links, and Inner.
func (n *GilbertElliott) CloneNetwork() sim.Network {
	c := *n
	c.Inner, c.links = clone(n.Inner), n.links.clone()
	return &c
}

// Validate checks that the parameters describe a valid chain.
func (n *GilbertElliott) Validate() error {
	p := problems{model: "GilbertElliott"}
	p.probability("LossGood", n.LossGood)
	p.probability("LossBad", n.LossBad)
	bad := n.bad()
	if !(n.Loss >= n.LossGood && n.Loss < n.lossBad()) {
		p.add("Loss", n.Loss, "at least LossGood and less than LossBad (0 means 1)")
	} else if n.Burst != 0 && !(n.Burst >= max(1, bad/(1-bad))) {
		p.add("Burst", n.Burst, "at least 1 and at least bad/(1-bad), where bad is the probability of the bad state")
	}
	if n.BurstTime < 0 || n.BurstTime > century {
		p.add("BurstTime", n.BurstTime, "0 to 100 years")
	}
	if n.Burst == 0 && n.BurstTime == 0 {
		p.add("Burst", 0, "a mean burst length, either in packets (Burst) or in time (BurstTime)")
	}
	return p.join(n.Inner)
}
