package kv

import (
	"errors"
	"fmt"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
	"lightcone/sim/check"
)

const (
	// enoughLeft is how many operations a client's workload must have left when the faults end. Fewer might all fail while
	// the servers recover.
	enoughLeft = 45
	// enoughOfOneKind is how many successes end the wait for a client that has only read, or only written.
	enoughOfOneKind = 10
)

var (
	errFaultsGoOn   = errors.New("the faults have not ended")
	errNoOperations = errors.New("the clients' workload was nearly over when the faults ended, so progress cannot be checked; " +
		"give the workload more operations, or no limit")
)

// progressCheck checks Clients.Progress in one run.
type progressCheck struct {
	firstClient sim.NodeID
	clients     []clientProgress
	checked     *hunted.Goal // some client had enough operations left; nil before the first check

	// These describe the latest check that has looked at the clients.
	faultsEnded bool
	result      error
}

// clientProgress follows the operations that one incarnation of a client begins after the faults.
type clientProgress struct {
	client        *Client
	read          int             // how many of the client's notes have been seen
	isExcused     bool            // its workload had too few operations left
	pending       map[uint64]Kind // by the operation's ID
	reads, writes outcomes
	stuck         *stuckClient // see stuckAt
}

// outcomes counts the operations of one kind.
type outcomes struct{ begun, succeeded int }

func (p *progressCheck) check(v sim.View) error {
	faultsEnded := v.FaultsEnded()
	touched := v.Touched()
	isServerStep := touched != sim.Nobody && touched < p.firstClient
	switch {
	case p.checked == nil:
		p.checked = hunted.Of(v).Goal(errNoOperations.Error())
	case isServerStep && faultsEnded == p.faultsEnded: // most steps, and they change no client
		return p.result
	}
	p.faultsEnded = faultsEnded
	p.result = p.checkClients(v)
	return p.result
}

func (p *progressCheck) checkClients(v sim.View) error {
	if !p.faultsEnded {
		for i := range p.clients {
			p.clients[i].begin(p.clientAt(v, i))
		}
		return errFaultsGoOn
	}

	var first error
	isChecked := false
	for i := range p.clients {
		c := &p.clients[i]
		if current := p.clientAt(v, i); current != c.client {
			c.begin(current)
		}
		if c.client == nil || c.isExcused {
			continue
		}
		isChecked = true
		c.readNotes()
		if first == nil {
			first = c.missing()
		}
	}
	p.checked.Reached = p.checked.Reached || isChecked
	if !isChecked && hunted.Of(v).Phase == hunted.NoHunt { // a hunt has other runs, and reports the goal if none reaches it
		return errNoOperations
	}
	return first
}

// clientAt returns the i-th client, or nil if it is down.
func (p *progressCheck) clientAt(v sim.View, i int) *Client {
	c, _ := v.Process(p.firstClient + sim.NodeID(i)).(*Client)
	return c
}

// begin discards what a client has done so far. c is nil if the client is down.
func (p *clientProgress) begin(c *Client) {
	if c != nil && c == p.client && p.read == len(c.notes) && p.pending == nil {
		return // the step was that of another node
	}
	*p = clientProgress{client: c}
	if c != nil {
		p.read = len(c.notes)
		p.isExcused = !c.hasOperationsLeft(enoughLeft)
	}
}

// hasOperationsLeft reports whether the workload has at least n operations that the client has not issued.
func (c *Client) hasOperationsLeft(n uint64) bool {
	asks := c.asks // a copy, so that the run does not change
	_, ok := c.cfg.Workload.Next(c.Position()+n-1, &asks)
	return ok
}

func (p *clientProgress) readNotes() {
	for ; p.read < len(p.client.notes); p.read++ {
		switch note := p.client.notes[p.read].(type) {
		case Invoked:
			if p.pending == nil {
				p.pending = map[uint64]Kind{}
			}
			p.pending[note.ID] = note.Op.Kind
			p.outcomesOf(note.Op.Kind).begun++
		case Returned:
			kind, isNew := p.pending[note.ID]
			delete(p.pending, note.ID)
			if isNew && note.Outcome == check.OK {
				p.outcomesOf(kind).succeeded++
			}
		}
	}
}

func (p *clientProgress) outcomesOf(kind Kind) *outcomes {
	if kind.Writes() {
		return &p.writes
	}
	return &p.reads
}

// missing returns an error that names the kind of operation which the client has yet to complete, or nil.
func (p *clientProgress) missing() error {
	onlyReads := p.writes.begun == 0 && p.reads.succeeded >= enoughOfOneKind
	onlyWrites := p.reads.begun == 0 && p.writes.succeeded >= enoughOfOneKind
	switch {
	case onlyReads || onlyWrites:
		return nil
	case p.writes.succeeded == 0 && (p.writes.begun > 0 || p.reads.succeeded > 0):
		return p.stuckAt("write")
	case p.reads.succeeded == 0:
		return p.stuckAt("read")
	}
	return nil
}

// stuckAt returns the same error for as long as it applies, since every step asks for it.
func (p *clientProgress) stuckAt(operation string) error {
	if p.stuck == nil || p.stuck.operation != operation {
		p.stuck = &stuckClient{p.client.self, operation}
	}
	return p.stuck
}

// stuckClient describes a client without progress. It is formatted only if the run ends that way.
type stuckClient struct {
	node      sim.NodeID
	operation string
}

func (s stuckClient) Error() string {
	return fmt.Sprintf("client %v has completed no %s since the faults ended", s.node, s.operation)
}
