package sheet

import (
	"bytes"
	"encoding/binary"
	"errors"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"lightcone/internal/input/notation"
)

// Decode converts UTF-8 or UTF-16 data to a string, without any byte-order mark. It detects UTF-16 by the mark or by
// the zero bytes of ASCII letters. It rejects other encodings; for tables, see [DecodeTable].
func Decode(data []byte) (string, error) {
	switch {
	case bytes.HasPrefix(data, []byte{0xef, 0xbb, 0xbf}):
		data = data[3:]
	case bytes.HasPrefix(data, []byte{0xff, 0xfe}):
		return wide(data[2:], binary.LittleEndian)
	case bytes.HasPrefix(data, []byte{0xfe, 0xff}):
		return wide(data[2:], binary.BigEndian)
	case len(data) >= 4 && data[0] != 0 && data[1] == 0 && data[3] == 0:
		return wide(data, binary.LittleEndian)
	case len(data) >= 4 && data[0] == 0 && data[1] != 0 && data[2] == 0:
		return wide(data, binary.BigEndian)
	}
	if !utf8.Valid(data) {
		return "", errNotUnicode
	}
	return string(data), nil
}

var errNotUnicode = errors.New("text that is neither UTF-8 nor UTF-16: save it as UTF-8")

// DecodeTable is like [Decode], but also accepts Windows-1252, in which Excel saves CSV files by default.
func DecodeTable(data []byte) (string, error) {
	text, err := Decode(data)
	if err == errNotUnicode {
		return notation.FromWindows1252(data)
	}
	return text, err
}

func wide(data []byte, order binary.ByteOrder) (string, error) {
	if len(data)%2 != 0 {
		return "", errors.New("UTF-16 that ends in the middle of a character")
	}
	units := make([]uint16, len(data)/2)
	for i := range units {
		units[i] = order.Uint16(data[2*i:])
	}
	text := string(utf16.Decode(units))
	if strings.ContainsRune(text, utf8.RuneError) {
		return "", errors.New("UTF-16 with invalid characters")
	}
	return text, nil
}
