package sim

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
)

// A message is not copied, so its receiver may keep memory that its sender still has. A later change then reaches the other
// node without any message. Strict mode therefore goes on watching the memory of a delivered message. An audit hashes that
// memory again, and fails the run if an element has changed while two nodes held it. Memory that only one node holds may
// change freely.
//
// An audit after every step would take quadratic time. The run therefore earns a budget with its events and deliveries, and
// audits as often as that allows. A small run is audited after every step, and every run at its end.

// deliveredMemory is the memory that strict mode watches after its delivery. Addresses only identify that memory, and never
// affect the outcome.
type deliveredMemory struct {
	pieces map[address]*piece // by their type and start, without a length

	hasRun bool   // a handler has run since the last audit
	runner NodeID // the node of all those handlers, or Nobody if there were several

	recorded uint64 // the work of recording the pieces, which adds to the budget
	spent    uint64 // the work of all audits
	pruneAt  uint64 // the value of recorded at which the pieces are pruned again
}

// A piece is what one pointer, slice or map of a delivered message refers to, without the further memory that it leads to.
// A piece is never modified, so forks can share it.
type piece struct {
	reference reflect.Value
	hashes    []uint64 // of each element; a map, or the target of a pointer, is one element

	message     MessageName
	messageType reflect.Type
	delivery    uint64 // counts the deliveries of the run
}

// Work is counted in the units of memoryScanner.count, and an event counts as one unit.
const (
	initialBudget = 1024
	budgetDivisor = 4  // audits may add a quarter to the work of the events and deliveries
	overdraft     = 32 // how many times the budget an audit may use if the evidence is about to be lost
	fewPieces     = 32 // up to this number, hashing the pieces is cheaper than pruning them

	// garbageRatio is how many times the size of all nodes' memory may be recorded between two prunings. Pruning reads all of that
	// memory, and would otherwise double the cost of strict mode for Raft.
	garbageRatio = 4
)

// auditBudget returns how much work the audits may have done by now.
func (w *World) auditBudget() uint64 {
	return initialBudget + (w.totals.handlers+w.strict.delivered.recorded)/budgetDivisor
}

// needsPruning reports whether many of the pieces may be garbage. Their recording has then paid for an audit.
func (d *deliveredMemory) needsPruning() bool {
	return len(d.pieces) > fewPieces && d.recorded >= d.pruneAt
}

// watchDelivered records the memory of a message that is about to be handled.
func (w *World) watchDelivered(name MessageName, m Message) {
	d := &w.strict.delivered
	s := w.strict.memoryScanner()
	workBefore := s.work
	var pieces []*piece
	s.scanMessage(m, func(reference reflect.Value, hashes []uint64) {
		pieces = append(pieces, &piece{reference, hashes, name, reflect.TypeOf(m), w.totals.stats.Delivered})
	})
	d.recorded += s.work - workBefore

	if slices.ContainsFunc(pieces, d.differsFromRecorded) { // the new hashes are about to replace the old ones
		w.auditUrgently()
	}
	if d.pieces == nil {
		d.pieces = map[address]*piece{}
	}
	for _, p := range pieces {
		old := d.pieces[startOf(p.reference)]
		if old == nil || len(p.hashes) >= len(old.hashes) || d.differsFromRecorded(p) {
			d.pieces[startOf(p.reference)] = p
		}
	}
}

// differsFromRecorded reports whether the memory of a new piece was delivered before, with other contents.
func (d *deliveredMemory) differsFromRecorded(p *piece) bool {
	old := d.pieces[startOf(p.reference)]
	if old == nil {
		return false
	}
	common := min(len(old.hashes), len(p.hashes))
	return !slices.Equal(old.hashes[:common], p.hashes[:common])
}

// auditAfterHandler is called in strict mode when a handler of the node has returned.
func (w *World) auditAfterHandler(id NodeID) {
	d := &w.strict.delivered
	if len(d.pieces) == 0 {
		return
	}
	if !d.hasRun {
		d.runner = id
	} else if d.runner != id {
		d.runner = Nobody
	}
	d.hasRun = true
	isDue := d.spent <= w.auditBudget() || d.needsPruning()
	if isDue && w.status.err == nil {
		w.failOn(w.audit())
	}
}

// auditUrgently is called before a crash or a delivery destroys the evidence of a change.
func (w *World) auditUrgently() {
	if d := &w.strict.delivered; d.hasRun && w.status.err == nil && d.spent <= overdraft*w.auditBudget() {
		w.failOn(w.audit())
	}
}

// auditAtEnd makes the last audit of a run, whatever it costs. Its failure outranks a limit, but no earlier failure.
func (w *World) auditAtEnd() {
	// A hunt asks for the result many times before the end, and must not pay for an audit each time.
	isOver := w.status.closed || w.cfg.Until > 0 && w.now == w.cfg.Until
	hasFailed := w.status.err != nil && w.status.err.Verdict >= Violation
	if !isOver || hasFailed || w.status.running {
		return
	}
	if change := w.audit(); change != nil {
		w.status.err = w.newError(Panicked, change.String(), change.by)
	}
}

// failOn ends the run if there is a change. It must be called during a step.
func (w *World) failOn(change *sharedChange) {
	if change != nil {
		w.attributeErrorsTo(change.by)
		panic(misuse{change.String()})
	}
}

// A sharedChange is a change to the memory of a message that two nodes held.
type sharedChange struct {
	*piece
	nodes [2]NodeID // in ascending order
	by    NodeID    // the node that made the change, or Nobody if that is unknown
}

func (c *sharedChange) String() string {
	return fmt.Sprintf("message %v (%v) was changed after it was sent, while %v and %v shared its memory: messages are immutable",
		c.message, c.messageType, c.nodes[0], c.nodes[1])
}

// compareChanges orders changes by all that their reports show, so that the order of a map cannot choose among them.
func compareChanges(a, b *sharedChange) int {
	return cmp.Or(cmp.Compare(a.delivery, b.delivery), slices.Compare(a.nodes[:], b.nodes[:]))
}

// audit returns the earliest message whose shared memory has changed since the last audit, or nil. It forgets the pieces that
// need no more watching.
func (w *World) audit() *sharedChange {
	d := &w.strict.delivered
	if !d.hasRun {
		return nil
	}
	d.hasRun = false
	s := w.strict.memoryScanner()
	workBefore := s.work
	defer func() { d.spent += s.work - workBefore }()

	var changed []*piece
	for _, p := range d.pieces { //det:ok compareChanges chooses the result
		if !s.isIntact(p) {
			changed = append(changed, p)
		}
	}
	if changed == nil && !d.needsPruning() {
		return nil
	}
	return w.auditHolders(changed)
}

// auditHolders is the part of an audit that searches the memory of all nodes. changed lists the pieces that are not intact.
func (w *World) auditHolders(changed []*piece) *sharedChange {
	d := &w.strict.delivered
	s := w.strict.memoryScanner()
	workBefore := s.work
	held := w.findHoldings()
	size := s.work - workBefore
	var shared []*sharedChange
	for _, p := range changed {
		if change := w.sharedChangeOf(p, held); change != nil {
			shared = append(shared, change)
		}
	}
	if shared != nil {
		return slices.MinFunc(shared, compareChanges)
	}
	for _, p := range changed { // the other elements of a slice may still be shared
		renewed := *p
		renewed.hashes = s.hashElements(p.reference)
		d.pieces[startOf(p.reference)] = &renewed
	}
	d.prune(held)
	for _, p := range d.pieces { //det:ok a sum does not depend on the order
		size += uint64(len(p.hashes)) // the search has skipped the elements that are scalars
	}
	d.pruneAt = d.recorded + garbageRatio*size
	return nil
}

// sharedChangeOf returns the change to a piece's first changed element that two nodes held, or nil.
func (w *World) sharedChangeOf(p *piece, held holdings) *sharedChange {
	d := &w.strict.delivered
	s := w.strict.memoryScanner()
	for i, hash := range s.hashElements(p.reference) {
		if hash == p.hashes[i] {
			continue
		}
		element := spanOfElement(p.reference, i)
		holders := held.holdersOf(element)
		if d.runner != Nobody && len(holders) > 0 && !slices.Contains(holders, d.runner) {
			holders = []NodeID{holders[0], d.runner} // the runner has made the change, and may have dropped the memory since
		}
		if len(holders) == 2 && !d.wasDeliveredAgain(p, element) {
			slices.Sort(holders)
			return &sharedChange{piece: p, nodes: [2]NodeID(holders), by: d.runner}
		}
	}
	return nil
}

// wasDeliveredAgain reports whether a later message has had an element of a piece. The element's only holder may have changed
// it before it sent that message, so only the later piece can show a change that two nodes saw.
func (d *deliveredMemory) wasDeliveredAgain(p *piece, element span) bool {
	d.spent += uint64(len(d.pieces))
	for _, other := range d.pieces { //det:ok the result does not depend on the order
		if other.delivery > p.delivery && spanOf(other.reference).overlaps(element) {
			return true
		}
	}
	return false
}

// prune forgets the pieces that fewer than two nodes hold. Only a further delivery could share them again.
func (d *deliveredMemory) prune(held holdings) {
	maps.DeleteFunc(d.pieces, func(_ address, p *piece) bool { return len(held.holdersOf(spanOf(p.reference))) < 2 })
}

// unshareDelivered gives a fork its own list of pieces, once its processes are cloned. The list leaves out the memory that
// the clones have copied, which is now the original world's to change.
func (w *World) unshareDelivered() {
	d := &w.strict.delivered
	d.pieces = maps.Clone(d.pieces)
	if len(d.pieces) > 0 {
		d.prune(w.findHoldings())
	}
}
