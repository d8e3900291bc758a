package check

import (
	"encoding/csv"
	"io"
	"strconv"

	"lightcone/sim"
)

var ownHeader = []string{"client", "operation", "key", "value", "expect", "result", "found", "swapped", "outcome", "invoke", "return"}

// writeCSV writes a history as a table with one row per operation, in a form that [ReadRecording] reads. Times are in
// ns, and an operation without a reply has an empty return column. A key or value is prefixed with an apostrophe if a
// spreadsheet would treat it as a formula or pandas would treat it as missing.
func writeCSV(out io.Writer, h History) error {
	w := csv.NewWriter(out)
	rows := [][]string{ownHeader}
	for i := range h {
		rows = append(rows, tableRow(&h[i]))
	}
	return w.WriteAll(rows)
}

func tableRow(o *Operation) []string {
	found, swapped, end := "", "", ""
	if o.Outcome == OK && (o.Op.Kind == Get || o.Op.Kind == Delete) {
		found = strconv.FormatBool(o.Result.Found)
	}
	if o.Outcome == OK && o.Op.Kind == CompareAndSwap {
		swapped = strconv.FormatBool(o.Result.Swapped)
	}
	if o.Return != sim.Never {
		end = strconv.FormatInt(int64(o.Return), 10)
	}
	return []string{strconv.Itoa(o.Client), ednNames[o.Op.Kind], csvText(o.Op.Key), csvText(o.Op.Value), csvText(o.Op.Expect), csvText(o.Result.Value), found, swapped,
		o.Outcome.String(), strconv.FormatInt(int64(o.Invoke), 10), end}
}
