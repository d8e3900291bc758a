package kvhttp

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
)

// wal is a write-ahead log. Each line holds a checksum and a write in JSON.
type wal struct{ file *os.File }

// openWAL opens or creates the log in dir and calls apply for each record. It discards a tail that a crash has torn.
func openWAL(dir string, apply func(write)) (*wal, error) {
	file, err := os.OpenFile(filepath.Join(dir, "wal"), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(file)
	if err == nil {
		// The last process may have exited before it synced the records or the new file's name.
		err = errors.Join(file.Truncate(replay(data, apply)), file.Sync(), syncDir(dir))
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return &wal{file}, nil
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
