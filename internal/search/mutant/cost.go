package mutant

import (
	"fmt"
	"slices"

	"lightcone/sim"
)

// cost is what the answers to clients have taken in some runs.
type cost struct {
	waits    []sim.Time // from a client's request until a server sends it something
	messages int        // between servers
}

func (c *comparison) measure(run *probe, total *cost) {
	asked := map[sim.NodeID]sim.Time{} // for each client that waits, the time of its first request
	for _, a := range run.acts {
		switch {
		case a.kind != sim.Send || a.to == a.node:
		case c.isClient(a.node):
			if _, waits := asked[a.node]; !waits {
				asked[a.node] = a.time
			}
		case !c.isClient(a.to):
			total.messages++
		default:
			if since, waits := asked[a.to]; waits {
				total.waits = append(total.waits, a.time-since)
				delete(asked, a.to)
			}
		}
	}
}

// beyond describes a cost that is clearly higher than the original's, or returns nil. Faults cause a few very long waits, so it
// compares the medians.
func (c cost) beyond(original cost) *Effect {
	const enough, clearly = 100, 1.25
	if min(len(c.waits), len(original.waits)) < enough {
		return nil
	}
	if is, was := c.medianWait(), original.medianWait(); was > 0 && float64(is) >= clearly*float64(was) {
		text := fmt.Sprintf("clients wait %.1f times as long for an answer", float64(is)/float64(was))
		return &Effect{Rank: Costlier, Kind: "wait", Text: text, Strength: 1 - float64(was)/float64(is)}
	}
	if is, was := c.perAnswer(), original.perAnswer(); was > 0 && is >= clearly*was {
		text := fmt.Sprintf("an answer to a client takes %.1f messages between servers instead of %.1f", is, was)
		return &Effect{Rank: Costlier, Kind: "messages", Text: text, Strength: 1 - was/is}
	}
	return nil
}

func (c cost) medianWait() sim.Time { return slices.Sorted(slices.Values(c.waits))[len(c.waits)/2] }

func (c cost) perAnswer() float64 { return float64(c.messages) / float64(len(c.waits)) }
