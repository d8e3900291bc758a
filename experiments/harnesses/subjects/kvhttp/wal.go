package kvhttp

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
)

// wal is a write-ahead log. Each line holds a checksum and a write in JSON.
type wal struct{ file *os.File }

// openWAL opens or creates the log in dir and calls apply for each record. It discards a tail that a crash has torn.
//
// It copies the records to a new file, because the last process may have exited after a failed sync. Linux then keeps the
// records in the page cache but marks them clean, so another sync of the old file would not write them.
func openWAL(dir string, apply func(write)) (*wal, error) {
	path := filepath.Join(dir, "wal")
	data, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	intact := data[:replay(data, apply)]

	file, err := os.Create(path + ".new")
	if err != nil {
		return nil, err
	}
	if err := replace(path, file, intact); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return &wal{file}, nil
}

// replace writes data to a new file, and durably renames that file to path.
func replace(path string, file *os.File, data []byte) error {
	if _, err := file.Write(data); err != nil {
		return err
	}
	if err := file.Sync(); err != nil {
		return err
	}
	if err := os.Rename(file.Name(), path); err != nil {
		return err
	}
	return syncDir(filepath.Dir(path))
}

// replay applies the records up to the first damaged one, and returns their size.
func replay(data []byte, apply func(write)) (size int64) {
	for line := range bytes.Lines(data) {
		var w write
		_, body, _ := bytes.Cut(bytes.TrimSuffix(line, []byte("\n")), []byte(" "))
		if !bytes.Equal(line, frame(body)) || json.Unmarshal(body, &w) != nil {
			break
		}
		apply(w)
		size += int64(len(line))
	}
	return size
}

func frame(body []byte) []byte { return fmt.Appendf(nil, "%08x %s\n", crc32.ChecksumIEEE(body), body) }

// append adds a record, which is durable only after a sync.
func (l *wal) append(w write) error {
	body, err := json.Marshal(w)
	if err == nil {
		_, err = l.file.Write(frame(body))
	}
	return err
}

func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
