package check

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
)

// BenchmarkReadRecording measures reading 100,000 operations in each format.
func BenchmarkReadRecording(b *testing.B) {
	h := busy(100_000, 10, 1)
	var edn, jsonl, table bytes.Buffer
	require.NoError(b, writeJepsen(&edn, h))
	require.NoError(b, WriteJSONL(&jsonl, h))
	require.NoError(b, writeCSV(&table, h))
	for name, text := range map[string][]byte{"edn": edn.Bytes(), "jsonl": jsonl.Bytes(), "csv": table.Bytes()} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			b.SetBytes(int64(len(text)))
			for b.Loop() {
				_, err := ReadRecording(bytes.NewReader(text))
				require.NoError(b, err)
			}
		})
	}
}
