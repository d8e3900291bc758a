package etcdraft

import (
	etcd "go.etcd.io/raft/v3"

	"lightcone/sim"
)

// Inspect shows the vote and the log.
func (p *Process) Inspect() sim.State {
	last := p.log.last()
	s := sim.State{Log: &sim.Log{First: p.log.base + 1, Last: last, Commit: min(p.commit, last), Entry: func(i uint64) sim.LogEntry {
		e := p.log.entries[i-p.log.base-1]
		shown := sim.LogEntry{Term: e.GetTerm(), Text: "no-op"}
		if len(e.GetData()) > 0 {
			shown.Text = decode(e.GetData()).Brief()
		}
		return shown
	}}}
	if p.vote != etcd.None {
		s.Fields = []sim.Field{{Name: "voted for", Value: node(p.vote)}}
	}
	return s
}
