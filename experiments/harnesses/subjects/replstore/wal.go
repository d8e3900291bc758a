package replstore

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"slices"
)

// wal is the write-ahead log. Every change is durable when its method returns.
type wal struct {
	config *Config
	path   string
	file   *os.File // its offset is at the end

	ballot  ballot
	base    position // the last entry that compaction has removed
	entries []entry  // the entries after base
}

// ballot is a replica's current term and its vote in that term.
type ballot struct{ Term, Vote int }

const nobody = -1

// record is a line of the log file. Exactly one field is set.
type record struct {
	Base   *position `json:",omitzero"`
	Ballot *ballot   `json:",omitzero"`
	Entry  *entry    `json:",omitzero"` // replaces any entries from its index on
}

// openWAL opens or creates a log, and discards a tail that a power failure has torn.
func openWAL(path string, config *Config) (*wal, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	w := &wal{config: config, path: path, file: file, ballot: ballot{Vote: nobody}}
	if err := w.recover(); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return w, nil
}

func (w *wal) recover() error {
	data, err := io.ReadAll(w.file)
	if err != nil {
		return err
	}
	intact := 0
	for line := range bytes.Lines(data) {
		var r record
		if !decode(line, &r) {
			break
		}
		if err := w.replay(r); err != nil {
			return err
		}
		intact += len(line)
	}
	if intact < len(data) && w.config.Bug != TornTail {
		if err := w.file.Truncate(int64(intact)); err != nil {
			return err
		}
	}
	// After a failed sync, Linux keeps the pages readable but marks them clean. Only a new write gets them to the disk.
	if _, err := w.file.WriteAt(data[:intact], 0); err != nil {
		return err
	}
	_, err = w.file.Seek(0, io.SeekEnd)
	return errors.Join(err, w.file.Sync(), syncParent(w.path))
}

// replay applies a record to the copy of the log in memory.
func (w *wal) replay(r record) error {
	switch {
	case r.Base != nil:
		w.base = *r.Base
	case r.Ballot != nil:
		w.ballot = *r.Ballot
	case r.Entry.Index <= w.base.Index || r.Entry.Index > w.last().Index+1:
		return fmt.Errorf("%w: entry %d follows entry %d", ErrCorrupt, r.Entry.Index, w.last().Index)
	default:
		w.entries = append(w.entries[:r.Entry.Index-w.base.Index-1], *r.Entry)
	}
	return nil
}

func (w *wal) write(records ...record) {
	var data []byte
	for _, r := range records {
		must(w.replay(r))
		data = append(data, encode(r)...)
	}
	_, err := w.file.Write(data)
	must(err)
	w.config.at("log written")
	err = w.file.Sync()
	if err != nil && w.config.Bug == SyncRetry {
		log.Printf("retrying: %v", err)
		err = w.file.Sync()
	}
	must(err)
}

func (w *wal) setBallot(b ballot) {
	if b != w.ballot {
		w.write(record{Ballot: &b})
	}
}

// append adds consecutive entries, which replace any entries from the first one's index on.
func (w *wal) append(entries ...entry) {
	var records []record
	for _, e := range entries {
		records = append(records, record{Entry: &e})
	}
	w.write(records...)
}

// compact removes the entries up to base. If the log does not have base, the later entries conflict with it and go too.
func (w *wal) compact(base position) {
	var kept []entry
	if w.has(base) {
		kept = w.after(base.Index)
	}
	w.base = base
	w.entries = kept

	data := encode(record{Base: &base})
	data = append(data, encode(record{Ballot: &w.ballot})...)
	for _, e := range kept {
		data = append(data, encode(record{Entry: &e})...)
	}
	must(replaceFile(w.path, data))
	must(syncParent(w.path))
	must(w.file.Close())
	file, err := os.OpenFile(w.path, os.O_WRONLY|os.O_APPEND, 0)
	must(err)
	w.file = file
}

// position returns the position of an index between the base and the last entry.
func (w *wal) position(index int) position {
	if index == w.base.Index {
		return w.base
	}
	return w.entry(index).position
}

func (w *wal) entry(index int) entry { return w.entries[index-w.base.Index-1] }

func (w *wal) last() position { return w.position(w.base.Index + len(w.entries)) }

func (w *wal) has(p position) bool {
	return w.base.Index <= p.Index && p.Index <= w.last().Index && w.position(p.Index) == p
}

// after returns a copy of the entries after an index.
func (w *wal) after(index int) []entry { return slices.Clone(w.entries[index-w.base.Index:]) }
