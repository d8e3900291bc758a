package adversary

import (
	"cmp"
	"slices"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
)

// storeProfile is what further trial runs show of a protocol with the clients of a store, or with Model.NoDuplicatesOf.
type storeProfile struct {
	canBurst     bool
	servesFrom   sim.Time // by when a client has had a success, in every run without faults that had one
	isLeaderless bool
	notices      []string // see traffic.notices
	replies      []string // see traffic.replies; nil without Model.NoDuplicatesOf
}

// Replies returns the types of messages that may be duplicated in spite of Model.NoDuplicatesOf.
func (p *Profile) Replies() []string { return p.store.replies }

// learnStore sets the profile of the store. It makes runs of its own, since it needs instant writes. calm has a network without faults.
func (p *Profile) learnStore(calm sim.Config, pilots []sim.Config, length uint64) error {
	if !p.HasClients && len(p.model.NoDuplicatesOf) == 0 {
		return nil
	}
	seen := newTraffic(len(p.servers), p.model.NoDuplicatesOf)
	leaderless := 0
	for seed := range uint64(calmRuns) {
		cfg := seeded(calm, seed)
		p.watchTraffic(&cfg, seen)
		r, err := runFor(cfg, nil, 0, length)
		if err != nil {
			return err
		}
		p.store.addClients(r.clients)
		if seen.isLeaderless() {
			leaderless++
		}
		clear(seen.sent)
	}
	p.store.isLeaderless = leaderless > calmRuns/2
	for i, cfg := range pilots {
		seed := uint64(i)
		style := p.BasicStyle(seed)
		style.Disk = Disk{}
		style.crashOnWrite = 0
		cfg = p.underAttack(cfg, &style, seed)
		p.watchTraffic(&cfg, seen)
		if _, err := runFor(cfg, nil, 0, length); err != nil {
			return err
		}
	}
	p.store.notices = seen.notices()
	if len(p.model.NoDuplicatesOf) > 0 {
		p.store.replies = seen.replies()
	}
	return nil
}

// watchTraffic lets an observer see a run in which every message leaves at the end of its handler.
func (p *Profile) watchTraffic(cfg *sim.Config, t *traffic) {
	cfg.Observers = p.model.pilotObservers(t)
	cfg.Disk = nil
	cfg.Processor = nil
}

// addClients adds what the clients show at the end of a run without faults.
func (s *storeProfile) addClients(clients []hunted.Client) {
	var first sim.Time
	for _, c := range clients {
		if at := c.FirstSuccess(); at > 0 {
			first = min(cmp.Or(first, at), at)
		}
	}
	s.servesFrom = max(s.servesFrom, first)
	s.canBurst = s.canBurst || first > 0 && slices.ContainsFunc(clients, hunted.Client.CanBurst)
}
