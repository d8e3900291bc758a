package deployment

import (
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// routes is an observer that counts where the clients send their puts. Readers take the latency of a store without a leader
// for that of the closest server, but clients leave a server that fails them.
type routes struct {
	*point
	puts [][]int // by the site of the client, and then by server
}

// watchRoutes adds the observer to a plan without a fault. It returns nil if the routes would surprise nobody.
func (r *runner) watchRoutes(plan *scenario.Plan) *routes {
	if r.Kind != NoFault || !r.calm.Clients.Closest || r.calm.Declaration().LeadingRole() != "" {
		return nil
	}
	w := &routes{point: r.point}
	for range r.clientSites() {
		w.puts = append(w.puts, make([]int, len(r.layout.Servers)))
	}
	plan.Config.Observers = append(plan.Config.Observers, w)
	return w
}

// Wants selects sends.
func (*routes) Wants(k sim.Kind) bool { return k == sim.Send }

// Observe counts an attempt at a put.
func (w *routes) Observe(e *sim.Event) {
	request, isRequest := e.Value.(kv.Request)
	if isRequest && request.Op.Kind.Writes() && int(e.From) >= len(w.layout.Servers) {
		site := slices.Index(w.clientSites(), w.layout.SiteOf(int(e.From)))
		w.puts[site][e.To]++
	}
}

// detours returns a sentence for each site whose clients send a large share of their puts past their closest server.
func (p *point) detours(trials []*trial) (sentences []string) {
	const largeShare = 0.25
	if trials[0].Puts == nil {
		return nil
	}
	for i, site := range p.clientSites() {
		all := 0
		farther := make([]int, len(p.layout.Servers))
		for _, t := range trials {
			for server, puts := range t.Puts[i] {
				all += puts
				if !p.isClosest(site, server) {
					farther[server] += puts
				}
			}
		}
		most := slices.Max(farther)
		if share := float64(most) / float64(all); share > largeShare {
			server := slices.Index(farther, most)
			sentences = append(sentences, fmt.Sprintf("%s of the puts from %s go to %v in %s, and not to the closest server",
				percentage(share), site, sim.NodeID(server), p.layout.SiteOf(server)))
		}
	}
	return sentences
}

// isClosest reports whether no replica is closer to a site than the given server.
func (p *point) isClosest(site string, server int) bool {
	distance := func(node int) time.Duration {
		roundTrip, _ := p.calm.Matrix().RTT(site, p.layout.SiteOf(node)) // validation has checked the sites
		return roundTrip
	}
	for other := range p.layout.Servers {
		if !p.isHelper(other) && distance(other) < distance(server) {
			return false
		}
	}
	return true
}
