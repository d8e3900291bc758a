package table_test

import (
	"bytes"
	"fmt"

	"lightcone/experiments/table"
)

// This example writes a table as Parquet. Parquet files begin with PAR1.
func Example() {
	t := &table.Table{
		Points:   [][]int{{}},
		Measures: []table.Measure{{Name: "latency", Unit: "ms"}},
		Rows:     []table.Row{{Seed: 1, Verdict: "pass", Digest: "0123456789abcdef", Values: []float64{12}}},
	}
	var file bytes.Buffer
	if err := t.WriteParquet(&file); err != nil {
		fmt.Println(err)
		return
	}
	fmt.Printf("%s\n", file.Next(4))
	// Output: PAR1
}
