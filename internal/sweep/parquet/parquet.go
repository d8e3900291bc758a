package parquet

import (
	"io"
	"math"
	"reflect"
	"slices"

	"github.com/parquet-go/parquet-go"

	"lightcone/internal/sweep/runs"
)

// rowGroup is the number of runs per row group, which a reader loads into memory at once.
const rowGroup = 1 << 16

// Write writes the same columns as runs.Table.WriteCSV, with types: labels and verdicts are strings, numbers are doubles,
// and seeds and event counts are unsigned integers. The failed check and the metric values are null when absent. The
// file is uncompressed, so the same table gives the same bytes on every platform.
func Write(t *runs.Table, w io.Writer) error {
	if err := t.Check(); err != nil {
		return err
	}
	columns := t.TypedColumns()
	pageSize := min(parquet.DefaultPageBufferSize, max(1024, 16*len(t.Rows))) // each of thousands of columns has a buffer
	p := parquet.NewWriter(w, schema(columns), parquet.CreatedBy("lightcone", "1", ""), parquet.MaxRowsPerRowGroup(rowGroup), parquet.PageBufferSize(pageSize))
	row := make(parquet.Row, len(columns))
	for i := range t.Rows {
		for c := range columns {
			row[c] = valueOf(&columns[c], &t.Rows[i], c)
		}
		if _, err := p.WriteRows([]parquet.Row{row}); err != nil {
			return err
		}
	}
	return p.Close()
}

// ordered is a schema's root: unlike parquet.Group, it keeps the order of its fields.
type ordered struct {
	parquet.Group
	place map[string]int
}

func (o ordered) Fields() []parquet.Field {
	fields := o.Group.Fields()
	slices.SortFunc(fields, func(a, b parquet.Field) int { return o.place[a.Name()] - o.place[b.Name()] })
	return fields
}

// GoType is required by the interface, but nothing is read into it.
func (o ordered) GoType() reflect.Type { return reflect.TypeFor[struct{}]() }

func schema(columns []runs.TypedColumn) *parquet.Schema {
	root := ordered{parquet.Group{}, map[string]int{}}
	for i, c := range columns {
		node := parquet.String()
		switch {
		case c.Number != nil:
			node = parquet.Leaf(parquet.DoubleType)
		case c.Count != nil:
			node = parquet.Uint(64)
		case c.Few:
			node = parquet.Encoded(node, &parquet.RLEDictionary)
		}
		if c.Gaps {
			node = parquet.Optional(node)
		}
		root.Group[c.Name], root.place[c.Name] = node, i
	}
	return parquet.NewSchema("runs", root)
}

// valueOf returns a run's value in a column. In an optional column, the definition level is 1 for a value and 0 for a
// missing one.
func valueOf(c *runs.TypedColumn, r *runs.Row, place int) parquet.Value {
	var v parquet.Value
	there := true
	switch {
	case c.Number != nil:
		n := c.Number(r)
		v, there = parquet.DoubleValue(n), !math.IsNaN(n)
	case c.Count != nil:
		v = parquet.ValueOf(c.Count(r))
	default:
		s := c.Text(r)
		v, there = parquet.ByteArrayValue([]byte(s)), s != ""
	}
	switch {
	case !c.Gaps:
		return v.Level(0, 0, place)
	case !there:
		return parquet.NullValue().Level(0, 0, place)
	}
	return v.Level(0, 1, place)
}
