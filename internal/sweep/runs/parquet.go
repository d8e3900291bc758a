package runs

import (
	"errors"
	"io"
)

// parquet is the function passed to WritesParquet. It is written only during package initialization, so it needs no
// lock.
var parquet func(t *Table, w io.Writer) error

// WritesParquet registers the implementation of WriteParquet. Package table calls it when it is imported.
func WritesParquet(by func(t *Table, w io.Writer) error) { parquet = by }

// WriteParquet writes the same columns as WriteCSV, with types: labels and verdicts are strings, numbers are doubles,
// and seeds and event counts are unsigned integers. The failed check and the metric values are null when absent. The
// file is uncompressed, so the same table gives the same bytes on every platform.
func (t *Table) WriteParquet(w io.Writer) error {
	if err := t.Check(); err != nil {
		return err
	}
	if parquet == nil {
		return errors.New("table: this program cannot write Parquet; import lightcone/internal/sweep/parquet")
	}
	return parquet(t, w)
}
