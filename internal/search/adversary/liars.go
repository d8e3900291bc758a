package adversary

import "lightcone/sim"

// These have the methods of fault.Falsifiable and network.Corruptible, which are in a higher layer.
type (
	falsifiable interface {
		Falsify(to sim.NodeID, r *sim.Rand) sim.Message
	}
	corruptible interface{ Corrupt(*sim.Rand) sim.Message }
)

func canFalsify(m sim.Message) bool {
	switch m.(type) {
	case falsifiable, corruptible:
		return true
	}
	return false
}

// liars returns the liars of a run, given those of the test.
func (m *Model) liars(own map[string]sim.Liar) map[string]sim.Liar {
	if len(own) > 0 || !m.Also.Has(Lies) {
		return own
	}
	return map[string]sim.Liar{
		"random":    liar{},
		"twofaced":  liar{perReceiver: true},
		"selective": liar{perReceiver: true, perType: true},
	}
}

// liar sends, falsifies or withholds each message at random.
type liar struct {
	perReceiver bool // all messages to one node are treated alike, so that each node hears a consistent story
	perType     bool // that holds only for the messages of one type
}

func (l liar) Tell(dst []sim.Told, p *sim.Packet, r *sim.Rand) []sim.Told {
	choice := r.Float64()
	if l.perReceiver {
		var messageType uint64
		if l.perType {
			messageType = sim.Fingerprint(sim.MessageType(p.Message))
		}
		ofReceiver := sim.NewRand(p.Seed, sim.ForStudy, forLiar, uint64(p.To), messageType)
		choice = ofReceiver.Float64()
	}
	const withheld, falsified = 0.1, 0.45
	message := p.Message
	switch {
	case choice < withheld:
		return dst
	case choice < withheld+falsified:
		message = falsify(p, r)
	}
	if message == nil {
		return dst
	}
	return append(dst, sim.Told{Message: message})
}

func falsify(p *sim.Packet, r *sim.Rand) sim.Message {
	switch m := p.Message.(type) {
	case falsifiable:
		return m.Falsify(p.To, r)
	case corruptible:
		return m.Corrupt(r)
	}
	return p.Message
}
