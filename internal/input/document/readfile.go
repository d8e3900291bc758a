package document

import (
	"fmt"
	"io"
	"os"
	"strings"

	"lightcone/internal/files/textfile"
)

// ReadFile reads a text file of at most the given size. It converts the text to UTF-8, without a byte order mark. A
// larger file is an error, and is not read in full.
func ReadFile(name string, most int64) ([]byte, error) {
	if strings.ContainsRune(name, 0) {
		return nil, fmt.Errorf("experiments: file name is %q, want one without zero bytes", Shorten(name, 80))
	}
	info, err := os.Stat(name)
	switch {
	case err != nil:
		return nil, err
	case info.IsDir():
		return nil, fmt.Errorf("experiments: %s is a directory, want a file", name)
	case info.Size() > most:
		return nil, Problems{{File: name, Got: fmt.Sprintf("a file of %d bytes", info.Size()), Want: fmt.Sprintf("at most %d", most)}}
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, most+1))
	if err != nil {
		return nil, err
	}
	return Decoded(data), nil
}

// Decoded converts text as [ReadFile] does.
func Decoded(data []byte) []byte {
	text, err := textfile.Decode(data)
	if err != nil {
		return data // the parser reports the position of the invalid bytes
	}
	if !strings.Contains(text, "\n") { // classic Mac OS line endings
		text = strings.ReplaceAll(text, "\r", "\n")
	}
	return []byte(text)
}
