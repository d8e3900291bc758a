// Package jsonfile reads the JSON files that lightcone has saved, and that a user may have edited since.
package jsonfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"unicode/utf8"
)

// MaxSize is the size of the largest file, in bytes.
const MaxSize = 64 << 20

// Read returns the text of a file, without a byte order mark. It does not read a larger file than MaxSize to its end.
func Read(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, MaxSize+1))
	switch {
	case err != nil:
		return nil, err
	case len(data) > MaxSize:
		return nil, fmt.Errorf("the file is too large, want JSON of at most %d MiB", MaxSize>>20)
	case !utf8.Valid(data) || bytes.IndexByte(data[:min(len(data), 2)], 0) >= 0: // UTF-16 has a NUL in its first character
		return nil, errors.New("the file is not UTF-8 text; save it as UTF-8")
	}
	return bytes.TrimPrefix(data, []byte("\ufeff")), nil
}

// Decode is like json.Unmarshal, but refuses unknown fields, and its errors name the line. It leaves v as it is if the
// syntax is invalid, and otherwise sets the fields that it can.
func Decode(data []byte, v any) error {
	var whole json.RawMessage
	if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(data, &whole)); ok {
		return fmt.Errorf("%s: invalid JSON: %w; correct the file, or save it again", place(data, syntax.Offset), syntax)
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	err := d.Decode(v)
	if err == nil {
		return nil
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && wrong.Field != "" {
		return fmt.Errorf("%s: %s is a JSON %s, want a value of type %v", place(data, wrong.Offset), wrong.Field, wrong.Value, wrong.Type)
	}
	// Package json has no type for this error.
	if name, ok := bytes.CutPrefix([]byte(err.Error()), []byte("json: unknown field ")); ok {
		if i := bytes.Index(data, name); i >= 0 {
			return fmt.Errorf("%s: unknown field %s; correct its name, or remove it", place(data, int64(i+1)), name)
		}
	}
	return fmt.Errorf("invalid JSON: %w", err)
}

// place names the line and the column of the last of the bytes that were read.
func place(data []byte, read int64) string {
	before := data[:max(min(read, int64(len(data)))-1, 0)]
	line := 1 + bytes.Count(before, []byte("\n"))
	column := 1 + utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:])
	return fmt.Sprintf("line %d, column %d", line, column)
}
