package raft

import "lightcone/sim"

// recoverFromDisk rebuilds the server from its durable state: the latest checkpoint, and the records that follow it
// (§3.8).
func (p *Process) recoverFromDisk(env *sim.Env) {
	d := &p.disk
	c := latestCheckpoint(env)
	hasCheckpoint := c.Generation > 0
	if !hasCheckpoint {
		c = p.cfg.firstCheckpoint(p.id)
	}
	p.term = c.Term
	p.vote = c.Vote
	d.snapshot = c.Snapshot
	p.log = newLog(c.Offset, c.OffsetTerm, c.Entries)
	d.generation = c.Generation
	d.number = c.Number
	incarnation := c.Incarnation
	// Each checkpoint starts a generation of records, with its own bank of storage keys. Records that were written while
	// the checkpoint was in flight are still in the previous generation's bank. They may hold acknowledged entries
	// (TestOneServerAndItsDisk).
	if hasCheckpoint {
		p.replayRecords(env, c.Generation-1, c.Slot, &incarnation)
	}
	const firstSlot = 0
	d.slot = p.replayRecords(env, c.Generation, firstSlot, &incarnation)
	// Everything that was read back is durable.
	d.durable = p.log.last()
	d.term = p.term
	d.vote = p.vote
	p.restoreSnapshot(c.Base)
}

// latestCheckpoint returns the newer of the two checkpoints on disk, or the zero value if there is none. Checkpoints
// alternate between two keys, so that one survives a torn write.
func latestCheckpoint(env *sim.Env) (latest checkpoint) {
	for generation := range uint64(2) {
		v, _ := env.Recall(checkpointKey(generation))
		if c, ok := v.(checkpoint); ok && c.Generation > latest.Generation {
			latest = c
		}
	}
	return latest
}

// replayRecords applies the write-ahead records that were written under one checkpoint generation, starting at the
// storage position slot, as long as their sequence numbers are consecutive. It returns the next slot. *incarnation is
// the incarnation that wrote the last record applied, and replayRecords updates it.
func (p *Process) replayRecords(env *sim.Env, generation uint64, slot int, incarnation *int) int {
	d := &p.disk
	var ahead [readAhead]record // the records are read in batches, which is faster
	for n := 0; ; n++ {
		if n%readAhead == 0 {
			recallRecords(env, generation, slot, &ahead)
		}
		r := &ahead[n%readAhead]
		isNext := r.Generation == generation && r.Number == d.number+1
		// A crash can lose a record but keep the one after it. The next incarnation fills the gap, and then the
		// leftover has the right number but belongs to another history (TestOneServerAndItsDisk).
		isLeftover := int(r.Incarnation) < *incarnation
		if !isNext || isLeftover {
			return slot
		}
		d.number = r.Number
		*incarnation = int(r.Incarnation)
		p.term = r.Term
		p.vote = r.Vote
		if changesLog := r.From > 0; changesLog {
			p.log.truncate(r.From)
			p.log.append(r.Entries...)
		}
		slot++
	}
}

// readAhead is how many records a recovery reads at once.
const readAhead = 16

// recallRecords reads the records starting at slot. A missing or torn record is read as the zero record, whose number
// ends the replay. Old records are scattered in memory, and a tight loop lets their cache misses overlap.
func recallRecords(env *sim.Env, generation uint64, slot int, records *[readAhead]record) {
	var values [readAhead]any
	for i := range values {
		values[i], _ = env.Recall(recordKey(generation, slot+i))
	}
	for i, v := range values {
		records[i], _ = v.(record)
	}
}
