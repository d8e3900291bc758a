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
// change freely. The audit searches the nodes for holders only after a change (strict_search.go).
//
// An audit after every step would take quadratic time. The run therefore earns a budget with its events and deliveries, and
// audits as often as that allows. A small run is audited after every step, and every run at its end.

// deliveredMemory is the memory that strict mode watches after its delivery. Addresses only identify that memory, and never
// affect the outcome.
type deliveredMemory struct {
	pieces map[address]*piece // by their type and start, without a length

	hasRun bool // code that could change a piece has run since the last audit

	recorded uint64 // the work of recording the pieces, which adds to the budget
	spent    uint64 // the work of all audits
	pruneAt  uint64 // the value of recorded at which the old pieces are forgotten
}

// A piece is what one pointer, slice or map of a delivered message refers to, without the further memory that it leads to.
type piece struct {
	reference reflect.Value
	hashes    []uint64 // of each element; see elementsOf

	// Two nodes that append to a slice with spare capacity both write the element after its end.
	watchesSpare bool
	spareHash    uint64 // of that element, at the delivery

	message     MessageName
	messageType reflect.Type
	delivery    uint64 // counts the deliveries of the run
	recordedAt  uint64 // deliveredMemory.recorded after that delivery
}

// spare returns the memory of the element after the end of a slice.
func (p *piece) spare() span { return spanOfElement(p.reference, len(p.hashes)) }

// Work is counted in the units of memoryScanner.count, and an event counts as one unit.
const (
	initialBudget = 1024
	budgetDivisor = 4  // audits may add a quarter to the work of the events and deliveries
	overdraft     = 4  // how many times the budget an audit may use if the evidence is about to be lost
	fewPieces     = 32 // up to this number, no piece is forgotten for its age

	// Only a search could tell which pieces are garbage. Age decides instead: each time that pruneInterval has been recorded, an
	// audit forgets the pieces that are older than minLifetime.
	pruneInterval = 1 << 15
	minLifetime   = 1 << 13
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
		p := &piece{reference: reference, hashes: hashes, message: name, messageType: reflect.TypeOf(m), delivery: w.totals.stats.Delivered}
		if reference.Kind() == reflect.Slice && reference.Cap() > reference.Len() {
			p.watchesSpare = true
			p.spareHash = s.hashSpare(reference)
		}
		pieces = append(pieces, p)
	})
	d.recorded += s.work - workBefore

	if slices.ContainsFunc(pieces, d.differsFromRecorded) { // the new hashes are about to replace the old ones
		w.auditUrgently()
	}
	if d.pieces == nil {
		d.pieces = map[address]*piece{}
		d.pruneAt = d.recorded + pruneInterval
	}
	for _, p := range pieces {
		p.recordedAt = d.recorded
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

// auditAfter is called in strict mode when a handler of the node has returned. It is also called with Nobody before a handler,
// which must not be blamed for what a property or an observer has changed since the last one.
func (w *World) auditAfter(id NodeID) {
	d := &w.strict.delivered
	if len(d.pieces) == 0 {
		return
	}
	runner := id
	if d.hasRun {
		runner = Nobody
	}
	d.hasRun = true
	isDue := d.spent <= w.auditBudget() || d.needsPruning()
	if isDue && w.status.err == nil && !w.step.isInInit { // before its Init, a wrapper may have no inner process
		w.failOn(w.audit(runner))
	}
}

// auditBeforeCrash is called before a crash discards the process of a node.
func (w *World) auditBeforeCrash(id NodeID) {
	if !w.cfg.Strict {
		return
	}
	w.auditUrgently()
	if w.strict.crashed == nil {
		w.strict.crashed = map[NodeID]Process{}
	}
	w.strict.crashed[id] = w.nodes[id].proc
}

// auditUrgently is called before a crash or a delivery destroys the evidence of a change.
func (w *World) auditUrgently() {
	if d := &w.strict.delivered; d.hasRun && w.status.err == nil && d.spent <= overdraft*w.auditBudget() {
		w.failOn(w.audit(Nobody))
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
	if change := w.audit(Nobody); change != nil {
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
// need no more watching. runner is the node whose handler is the only code that has run since then, or Nobody.
func (w *World) audit(runner NodeID) *sharedChange {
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
		if !s.isIntact(p) || s.hasGrown(p) {
			changed = append(changed, p)
		}
	}
	if changed != nil {
		if change := w.auditHolders(changed, runner); change != nil {
			return change
		}
	}
	if d.needsPruning() {
		maps.DeleteFunc(d.pieces, func(_ address, p *piece) bool { return d.recorded-p.recordedAt > minLifetime })
		d.pruneAt = d.recorded + pruneInterval
	}
	return nil
}

// auditHolders is the part of an audit that searches the memory of all nodes. changed lists the pieces that are not intact, or
// have grown.
func (w *World) auditHolders(changed []*piece, runner NodeID) *sharedChange {
	d := &w.strict.delivered
	s := w.strict.memoryScanner()
	held := w.findHoldings(d.watchedMemory())
	sent := d.sentMemory()
	var shared []*sharedChange
	for _, p := range changed {
		if p.watchesSpare && sent.isHeld(p.spare()) { // a message has shared the element, and its piece watches it
			p.watchesSpare = false
		}
		if change := cmp.Or(w.sharedChangeOf(p, held, runner), w.sharedGrowthOf(p, held, runner)); change != nil {
			shared = append(shared, change)
		}
	}
	if shared != nil {
		return slices.MinFunc(shared, compareChanges)
	}
	for _, p := range changed { // the other elements of a slice may still be shared
		p.hashes = s.hashElements(p.reference)
	}
	d.prune(held)
	return nil
}

// sentMemory returns the memory of the pieces, as if one node held all of it.
func (d *deliveredMemory) sentMemory() holdings {
	list := make([]holding, 0, len(d.pieces))
	for _, p := range d.pieces { //det:ok newHoldings sorts the list
		list = append(list, holding{span: spanOf(p.reference)})
	}
	return newHoldings(list)
}

// watchedMemory is like sentMemory, and includes the spare elements.
func (d *deliveredMemory) watchedMemory() holdings {
	list := make([]holding, 0, len(d.pieces))
	for _, p := range d.pieces { //det:ok newHoldings sorts the list
		memory := spanOf(p.reference)
		if p.watchesSpare {
			memory.end = p.spare().end
		}
		list = append(list, holding{span: memory})
	}
	return newHoldings(list)
}

// sharedGrowthOf returns the change to the spare element of a piece if two nodes hold that element, or nil. No message has had the
// element, so each node has extended its own slice.
func (w *World) sharedGrowthOf(p *piece, held holdings, runner NodeID) *sharedChange {
	if !w.strict.memoryScanner().hasGrown(p) {
		return nil
	}
	holders := held.holdersOf(p.spare())
	if len(holders) < 2 {
		return nil
	}
	slices.Sort(holders)
	by := runner
	if !slices.Contains(holders, by) {
		by = Nobody
	}
	return &sharedChange{piece: p, nodes: [2]NodeID(holders), by: by}
}

// sharedChangeOf returns the change to a piece's first changed element that two nodes held, or nil.
func (w *World) sharedChangeOf(p *piece, held holdings, runner NodeID) *sharedChange {
	d := &w.strict.delivered
	s := w.strict.memoryScanner()
	for i, hash := range s.hashElements(p.reference) {
		if hash == p.hashes[i] {
			continue
		}
		element := spanOfElement(p.reference, i)
		holders := held.holdersOf(element)
		if runner != Nobody && len(holders) > 0 && !slices.Contains(holders, runner) {
			holders = []NodeID{holders[0], runner} // the runner has made the change, and may have dropped the memory since
		}
		if len(holders) == 2 && !d.wasDeliveredAgain(p, element) {
			slices.Sort(holders)
			return &sharedChange{piece: p, nodes: [2]NodeID(holders), by: runner}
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
	maps.DeleteFunc(d.pieces, func(_ address, p *piece) bool {
		isLatest := p.recordedAt == d.recorded // its receiver may be yet to handle it
		return !isLatest && len(held.holdersOf(spanOf(p.reference))) < 2
	})
}

// unshareDelivered makes a fork forget the pieces. Its processes are clones, so that memory is now the original world's to
// change, possibly in another goroutine.
func (w *World) unshareDelivered() {
	w.strict.delivered.pieces = nil
	w.strict.delivered.hasRun = false
}
