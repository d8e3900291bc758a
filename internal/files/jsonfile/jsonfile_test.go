package jsonfile

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestErrorsNameThePlace(t *testing.T) {
	for text, want := range map[string]string{
		"{\n\"seeds\": [,1]}":     "line 2, column 11: invalid JSON: invalid character ','",
		"{\n\"seeds\": [1":        "line 2, column 11: invalid JSON: unexpected end",
		"{}\n{}":                  "line 2, column 1: invalid JSON",
		"":                        "line 1, column 1: invalid JSON",
		"{\n\n\"seeds\": [\"\"]}": "line 3, column 12: seeds is a JSON string, want a value of type int",
		"{\n \"sedes\": []}":      `line 2, column 2: unknown field "sedes"`,
	} {
		var v struct {
			Seeds []int `json:"seeds"`
		}
		require.ErrorContains(t, Decode([]byte(text), &v), want)
	}
}

func TestReadRefusesWhatIsNotText(t *testing.T) {
	file := filepath.Join(t.TempDir(), "a.json")
	for _, utf16 := range []string{"\xff\xfe{\x00}\x00", "{\x00}\x00", "\x00{\x00}"} {
		require.NoError(t, os.WriteFile(file, []byte(utf16), 0o644))
		_, err := Read(file)
		require.ErrorContains(t, err, "save it as UTF-8")
	}
	require.NoError(t, os.Truncate(file, MaxSize+1))
	_, err := Read(file)
	require.ErrorContains(t, err, "too large")
}
