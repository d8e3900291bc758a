package kafka

// logKey is where a broker persists its log.
const logKey = "log"

// log is a broker's durable state.
type log struct {
	records []Record // shares memory with messages and with the disk, so records are never overwritten
	hw      int      // the high watermark; at most end()
}

// end returns the log end offset, which the next record will get.
func (l log) end() int { return len(l.records) }

// lastEpoch returns the epoch of the last record, or 0 if the log is empty.
func (l log) lastEpoch() int {
	if l.end() == 0 {
		return 0
	}
	return l.records[l.end()-1].Epoch
}

// endOf returns the latest epoch in the log that is at most epoch, and the offset after that epoch's last record. Both
// are 0 if there is no such epoch.
func (l log) endOf(epoch int) (found, end int) {
	for i := l.end() - 1; i >= 0; i-- {
		if l.records[i].Epoch <= epoch {
			return l.records[i].Epoch, i + 1
		}
	}
	return 0, 0
}
