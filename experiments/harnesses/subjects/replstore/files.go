package replstore

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"log"
	"os"
	"path/filepath"
)

// ErrCorrupt means that a replica's files are damaged or contradict each other.
var ErrCorrupt = errors.New("replstore: corrupt data")

// must ends the process after a disk error, since the contents of the files are then unknown.
func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// encode returns a line with a checksum and a value in JSON.
func encode(value any) []byte {
	body, err := json.Marshal(value)
	if err != nil {
		panic(err) // the package's own types always have an encoding
	}
	return frame(body)
}

func frame(body []byte) []byte { return fmt.Appendf(nil, "%08x %s\n", crc32.ChecksumIEEE(body), body) }

// unframe returns the JSON in a line, and reports whether the line is intact.
func unframe(line []byte) (body []byte, ok bool) {
	_, body, _ = bytes.Cut(bytes.TrimSuffix(line, []byte("\n")), []byte(" "))
	return body, bytes.Equal(line, frame(body))
}

// decode reverses encode, and reports whether the line is intact.
func decode(line []byte, value any) bool {
	body, ok := unframe(line)
	return ok && json.Unmarshal(body, value) == nil
}

// replaceFile replaces a file atomically. The change is durable only after a sync of the directory.
func replaceFile(path string, data []byte) error {
	file, err := os.Create(path + ".tmp")
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), path)
}

// syncParent makes a file's name durable.
func syncParent(path string) error {
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
