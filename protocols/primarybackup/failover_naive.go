package primarybackup

import (
	"slices"
	"time"

	"lightcone/sim"
)

// resetPromotionTimer restarts the timer that detects a silent primary under naive failover. Backups later in the order of
// succession wait longer.
func (p *Replica) resetPromotionTimer(env *sim.Env) {
	if p.cfg.Failover != Naive || p.role != Backup {
		return
	}
	rank := slices.Index(p.view.Backups, p.id)
	if rank < 0 { // a spare comes after all backups
		rank = len(p.view.Backups)
	}
	wait := p.cfg.Timeout * time.Duration(1+rank)
	if !env.Reset(p.silence, wait) {
		p.silence = env.After(wait, silent{})
	}
}

// promoteSelf is naive failover: this backup becomes primary, regardless of the others, as soon as its new view is
// durable. All other servers except the old primary become its backups. It picks a view number that no other server can
// use.
func (p *Replica) promoteSelf(env *sim.Env) {
	if p.role != Backup {
		return
	}
	v := View{Number: p.promised + 1, Primary: p.id, Incarnation: p.incarnation}
	// Each server owns the view numbers that equal its ID modulo Servers. A position identifies an entry only if no two
	// primaries share a view number.
	for int(v.Number)%p.cfg.Servers != int(p.id) {
		v.Number++
	}
	for id := range sim.NodeID(p.cfg.Servers) {
		if id != p.id && id != p.view.Primary {
			v.Backups = append(v.Backups, id)
		}
	}
	p.becomeCandidate(env, v, p.view.Primary)
	p.promise(env, v.Number)
	env.Send(env.ID(), decided{v.Number}) // arrives when the promise is durable
}

// onDecided completes a self-promotion under naive failover, now that the new view is durable.
func (p *Replica) onDecided(env *sim.Env, m decided) {
	if p.role == Candidate && m.number == p.view.Number {
		p.becomePrimary(env)
		p.tickPrimary(env)
	}
}
