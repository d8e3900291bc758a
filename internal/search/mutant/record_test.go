package mutant

import (
	"math"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// labeled is a process that ends a run with a label.
type labeled struct {
	sim.Process
	Label string
}

func TestRecordIsReadAsWritten(t *testing.T) {
	written := &record{Digests: []uint64{math.MaxUint64, 1<<53 + 1}, Acting: []byte{0, 0xff}, Endings: endings{}}
	written.Endings.add([]sim.Process{&labeled{Label: "\xff"}, &labeled{Label: "\xfe"}, &labeled{Label: "<\x00é"}})
	require.Len(t, written.Endings["labeled.Label"].Values, 3)

	file := filepath.Join(t.TempDir(), "record")
	require.NoError(t, written.write(file))
	read, err := readRecord(file)
	require.NoError(t, err)
	require.Equal(t, written, read)
}
