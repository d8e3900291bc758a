package published

import (
	"lightcone/internal/testkit/published/kafka"
	"lightcone/internal/testkit/published/paxos"
	"lightcone/internal/testkit/published/vr"
	"lightcone/sim"
)

// Bug is one published bug. Its configs set only Nodes, New and Properties, so the caller chooses the faults and the
// length of a run.
type Bug struct {
	Name string

	// Broken has the bug. The protocol's other bugs are fixed, as far as its parameters allow.
	Broken sim.Config
	// Fixed has the published fix, and no other known bug.
	Fixed sim.Config
	// Slower is Broken with its timeout doubled. This false fix changes the timing and keeps the bug.
	Slower sim.Config
}

// Bugs returns the six bugs.
func Bugs() []Bug {
	return []Bug{
		paxosBug("paxos"),
		vrBug("vr-transfer", func(p *vr.Params) { p.FixTransfer = false }),
		vrBug("vr-recovery", func(p *vr.Params) { p.FixRecovery = false }),
		// KIP-101's own fix still has the bug of KIP-279, so Fixed truncates as in KIP-279.
		kafkaBug("kip-101", 3, func(p *kafka.Params) { p.Truncate = kafka.HighWatermark }),
		kafkaBug("kip-279", 3, func(p *kafka.Params) { p.Truncate = kafka.KIP101 }),
		// This bug has been observed with four brokers, but not with three.
		kafkaBug("kafka-7128", 4, func(p *kafka.Params) { p.JoinGuard = false }),
	}
}

func paxosBug(name string) Bug {
	const nodes = 5 // three acceptors and two proposers
	config := func(p paxos.Params) sim.Config {
		return sim.Config{Nodes: nodes, New: p.New(nodes), Properties: p.Properties(nodes)}
	}

	broken := paxos.Defaults()
	fixed := broken
	fixed.Fix = true
	slower := broken
	slower.Retry *= 2
	return Bug{Name: name, Broken: config(broken), Fixed: config(fixed), Slower: config(slower)}
}

// vrBug returns the bug that revert brings back into the fully fixed protocol.
func vrBug(name string, revert func(*vr.Params)) Bug {
	config := func(p vr.Params) sim.Config {
		return sim.Config{Nodes: 3, New: p.New, Properties: vr.Properties()}
	}

	fixed := vr.Defaults()
	fixed.FixTransfer = true
	fixed.FixRecovery = true
	broken := fixed
	revert(&broken)
	slower := broken
	slower.Patience *= 2
	return Bug{Name: name, Broken: config(broken), Fixed: config(fixed), Slower: config(slower)}
}

// kafkaBug returns the bug that revert brings back into the fully fixed protocol.
func kafkaBug(name string, brokers int, revert func(*kafka.Params)) Bug {
	nodes := brokers + 1 // node 0 is the controller
	config := func(p kafka.Params) sim.Config {
		return sim.Config{Nodes: nodes, New: p.New, Properties: kafka.Properties()}
	}

	fixed := kafka.Defaults()
	fixed.Truncate = kafka.KIP279
	fixed.JoinGuard = true
	broken := fixed
	revert(&broken)
	slower := broken
	slower.Session *= 2
	return Bug{Name: name, Broken: config(broken), Fixed: config(fixed), Slower: config(slower)}
}
