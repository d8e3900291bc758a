package quorum

import (
	"slices"
	"time"

	"lightcone/sim"
)

// offered is the number of hints that probe whether a server is back. It is also the smallest window of a replay.
const offered = 16

// replay is one pass, in key order, over the hints for a server that has more of them than an offer holds. The server's
// acknowledgments drive the pass. A hint that is lost, or stored behind the pass, waits for the next one. The zero
// replay sends nothing.
type replay struct {
	last     string        // the last key sent
	window   int           // how many hints may be in flight
	inFlight []sentHint    // in the order sent, without those of the offer
	fastest  time.Duration // the shortest round trip of a hint, taken as that of an idle link; 0 if unknown
	heard    sim.Local     // when the latest acknowledgment arrived
}

// sentHint is a hint that awaits its acknowledgment.
type sentHint struct {
	key string
	at  sim.Local
}

// offerHints offers each server its first hints, unless the server is already receiving them.
func (p *Dynamo) offerHints(env *sim.Env) {
	for to := range sim.NodeID(p.servers) {
		r := &p.replays[to]
		if len(r.inFlight) > 0 && env.Now().Sub(r.heard) < p.cfg.Timeout {
			continue
		}
		*r = replay{}
		hints := p.pages[p.hintPage(to)].entries
		if len(hints) > offered {
			hints = hints[:offered]
			*r = replay{last: hints[offered-1].Key, window: offered}
		}
		for _, e := range hints {
			env.Send(to, Handoff(e))
		}
	}
	env.After(p.cfg.HintEvery, offer{})
}

// continueReplay sends a server as many hints as the window allows, now that the server has acknowledged a key.
func (p *Dynamo) continueReplay(env *sim.Env, to sim.NodeID, key string) {
	r := &p.replays[to]
	if r.window == 0 {
		return
	}
	// Requests share the link. If they queued for as long as HandOff, the replay would itself cause hints.
	r.acknowledge(key, env.Now(), p.cfg.HandOff/4)

	hints := &p.pages[p.hintPage(to)]
	next, found := hints.index(r.last)
	if found {
		next++
	}
	for _, e := range hints.entries[next:] {
		if len(r.inFlight) >= r.window {
			break
		}
		r.last = e.Key
		r.inFlight = append(r.inFlight, sentHint{e.Key, env.Now()})
		env.Send(to, Handoff(e))
	}
}

// acknowledge frees a hint's place in the window. The window grows if the hint queued for no longer than the target,
// and shrinks otherwise, as in delay-based congestion control for background traffic (LEDBAT, RFC 6817).
func (r *replay) acknowledge(key string, now sim.Local, target time.Duration) {
	r.heard = now
	i := slices.IndexFunc(r.inFlight, func(h sentHint) bool { return h.key == key })
	if i < 0 {
		return // an offer may have been repeated, so its round trip is unknown
	}
	roundTrip := now.Sub(r.inFlight[i].at)
	r.inFlight = slices.Delete(r.inFlight, i, i+1)
	if r.fastest == 0 || roundTrip < r.fastest {
		r.fastest = roundTrip
	}
	if roundTrip-r.fastest <= target {
		r.window++
	} else {
		r.window = max(r.window-1, offered)
	}
}
