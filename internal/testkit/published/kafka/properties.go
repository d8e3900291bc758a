package kafka

import (
	"fmt"

	"lightcone/sim"
)

// Properties returns the invariant that committed records survive. A record is committed once it is below any broker's
// durable high watermark. Later leaders must have the record, and no broker may commit another one at its offset.
func Properties() []sim.Property {
	fresh := func() sim.Memory { return &history{} }
	return []sim.Property{sim.Remembering("committed records survive", fresh)}
}

// history holds every record that any broker has committed.
type history struct {
	committed []committedRecord // indexed by offset
}

type committedRecord struct {
	record Record
	epoch  int // the epoch in which the record was first seen to be committed
}

func (h *history) Check(v sim.View) error {
	checked := v.Shared(h, func() any { return make([]int, v.Nodes()) }).([]int)
	for id := range sim.NodeID(v.Nodes()) {
		b, up := v.Process(id).(*broker)
		saved, ok := v.Durable(id, logKey)
		if !up || !ok || b.partition.Epoch == 0 {
			continue
		}
		if err := h.extend(b, saved.(log), checked[id]); err != nil {
			return err
		}
		checked[id] = saved.(log).hw
		if err := h.checkLeader(b); err != nil {
			return err
		}
	}
	return nil
}

// extend adds the records that b is the first to commit, and returns an error if b commits a conflicting record. The
// records below the offset from have been compared before.
func (h *history) extend(b *broker, durable log, from int) error {
	for offset := from; offset < durable.hw; offset++ {
		record := durable.records[offset]
		if offset == len(h.committed) {
			h.committed = append(h.committed, committedRecord{record: record, epoch: b.partition.Epoch})
		}
		if want := h.committed[offset].record; record != want {
			return fmt.Errorf("logs diverge: %v has %v below its high watermark, but %v was committed", b.id, record, want)
		}
	}
	return nil
}

// checkLeader returns an error if b leads a later epoch without the last committed record. Truncation removes a suffix,
// so the last record is the first to be lost.
func (h *history) checkLeader(b *broker) error {
	if !b.isLeader() || len(h.committed) == 0 {
		return nil
	}
	offset := len(h.committed) - 1
	last := h.committed[offset]
	present := offset < b.log.end() && b.log.records[offset] == last.record
	if last.epoch < b.partition.Epoch && !present {
		return fmt.Errorf("data loss: %v leads epoch %d without committed record %v", b.id, b.partition.Epoch, last.record)
	}
	return nil
}
