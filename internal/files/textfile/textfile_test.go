package textfile

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEachEncodingGivesTheSameText(t *testing.T) {
	for name, data := range map[string]string{
		"UTF-8":                "cœur\n€",
		"UTF-8 with a mark":    "\xef\xbb\xbfcœur\n€",
		"UTF-16 little-endian": "\xff\xfec\x00\x53\x01u\x00r\x00\n\x00\xac\x20",
		"UTF-16 big-endian":    "\xfe\xff\x00c\x01\x53\x00u\x00r\x00\n\x20\xac",
		"Windows-1252":         "c\x9cur\n\x80",
	} {
		text, err := Decode([]byte(data))
		require.NoError(t, err, name)
		require.Equal(t, "cœur\n€", text, name)
	}
}

func TestOtherBytesAreRefusedWithTheirLine(t *testing.T) {
	for data, want := range map[string]string{
		"PK\x03\x04\x14\x00\xff":    "line 1",
		"a\x00b\x00":                "line 1", // UTF-16 without a mark
		"\xff\xfea\x00\n\x00b":      "line 2", // cut in the middle of a character
		"\xef\xbb\xbfZoë\nZo\xeb\n": "line 2",
		"500µs\n# caf\xe9\n":        "line 2", // UTF-8 and Windows-1252
		"a\nb\n\x81":                "line 3", // not in Windows-1252
	} {
		_, err := Decode([]byte(data))
		require.ErrorContains(t, err, want, "%q", data)
	}
}

func TestReplacementCharacterInUTF8IsText(t *testing.T) {
	text, err := Decode([]byte("a\ufffd"))
	require.NoError(t, err)
	require.Equal(t, "a\ufffd", text)
}
