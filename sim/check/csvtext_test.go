package check_test

import (
	"bytes"
	"encoding/csv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/check"
)

// WriteCSV writes no cell that a spreadsheet treats as a formula or that pandas treats as missing, and every cell
// round-trips.
func TestCellsStayText(t *testing.T) {
	values := []string{"=1+1", "'=1+1", "''@x", "-budget", "+a", "@home", "NA", "'NA", "null", "NaN", "#N/A", "'quoted'", "-5", "5", "don't"}
	var h check.History
	for i, v := range values {
		at := sim.Time(10 * i)
		h = append(h, check.Operation{ID: 2 * i, Op: check.Op{Kind: check.Put, Key: v, Value: v}, Outcome: check.OK, Invoke: at, Return: at + 1},
			check.Operation{ID: 2*i + 1, Op: check.Op{Kind: check.Get, Key: v}, Result: check.Result{Value: v, Found: true}, Outcome: check.OK, Invoke: at + 2, Return: at + 3})
	}
	var b bytes.Buffer
	require.NoError(t, check.WriteCSV(&b, h))
	rows, err := csv.NewReader(strings.NewReader(b.String())).ReadAll()
	require.NoError(t, err)
	for _, row := range rows[1:] {
		for _, cell := range row {
			require.NotContains(t, []string{"NA", "null", "NaN", "#N/A"}, cell)
			require.True(t, cell == "" || !strings.ContainsRune("=+-@", rune(cell[0])) || cell == "-5", cell)
		}
	}
	r, err := check.ReadRecording(&b)
	require.NoError(t, err)
	back, err := r.History()
	require.NoError(t, err)
	require.Equal(t, h, back)
}

// A JSONL history may contain blank lines, which editors tend to add.
func TestEmptyLinesInJSONL(t *testing.T) {
	h := anything(1, true)
	var b bytes.Buffer
	require.NoError(t, check.WriteJSONL(&b, h))
	back, err := check.ReadJSONL(strings.NewReader(strings.ReplaceAll(b.String(), "\n", "\n \r\n\n") + "\n"))
	require.NoError(t, err)
	require.Equal(t, h, back)
}

// In every format, a history without keys is read as a single register.
func TestOneRegisterInEveryForm(t *testing.T) {
	h := timed(t, "1 w x a 0 10", "2 r x a 20 30")
	for i := range h {
		h[i].Op.Key = ""
	}
	for form, write := range map[string]func(*bytes.Buffer) error{
		"edn": func(b *bytes.Buffer) error { return check.WriteEDN(b, h) }, "csv": func(b *bytes.Buffer) error { return check.WriteCSV(b, h) },
		"jsonl": func(b *bytes.Buffer) error { return check.WriteJSONL(b, h) },
	} {
		var b bytes.Buffer
		require.NoError(t, write(&b))
		r, j := checkText(t, b.String(), check.Question{})
		require.Equal(t, []string{form, "register"}, []string{r.Format, j.Model})
	}
}
