package etcdraft

import "lightcone/sim"

// In etcd's server, one goroutine ticks raft, sends its messages and syncs the log (server/etcdserver/raft.go). While a sync
// is in flight, the server therefore sends no heartbeats and no responses. Config.BlockingSync models that.

// backlog holds what has waited for a sync.
type backlog struct {
	messages []arrival
	hasTick  bool // a ticker keeps only one missed tick
}

type arrival struct {
	from    sim.NodeID
	message sim.Message
}

// maxPostponed bounds the backlog of a disk that hangs for good. Further messages are lost.
const maxPostponed = 4096

func (p *Process) isBlocked() bool { return p.cfg.BlockingSync && len(p.disk.syncs) > 0 }

// postpones adds a message from another node to the backlog if the server is blocked, and reports whether it is.
func (p *Process) postpones(from sim.NodeID, m sim.Message) bool {
	if !p.isBlocked() || from == p.id {
		return false
	}
	if len(p.backlog.messages) < maxPostponed {
		p.backlog.messages = append(p.backlog.messages, arrival{from, m})
	}
	return true
}

// catchUp handles the backlog once the sync has ended. Its writes share the next sync.
func (p *Process) catchUp(env *sim.Env) {
	if p.isBlocked() {
		return
	}
	waited := p.backlog
	p.backlog = backlog{}
	for _, a := range waited.messages {
		p.dispatch(env, a.from, a.message)
		p.drain(env)
	}
	if waited.hasTick {
		p.raft.Tick()
		p.drain(env)
	}
}
