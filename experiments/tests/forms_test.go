package tests

import (
	"encoding/binary"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/availability"
	"lightcone/internal/files/textfile"
	"lightcone/sim/check"
)

// rows is a table before it is saved in any format: a header row, then the data rows.
type rows [][]string

func (r rows) text(comma string) string {
	var b strings.Builder
	for _, cells := range r {
		b.WriteString(strings.Join(cells, comma) + "\n")
	}
	return b.String()
}

// each returns the table with a change applied to every cell of its body or of its header.
func (r rows) each(header bool, change func(cell string) string) rows {
	var all rows
	for i, cells := range r {
		cells = slices.Clone(cells)
		for j := range cells {
			if i == 0 == header {
				cells[j] = change(cells[j])
			}
		}
		all = append(all, cells)
	}
	return all
}

var figures = regexp.MustCompile(`^[0-9]+(\.[0-9]+)?$`)

// numbers changes the cells that are numbers.
func (r rows) numbers(change func(string) string) rows {
	return r.each(false, func(cell string) string {
		if figures.MatchString(cell) {
			return change(cell)
		}
		return cell
	})
}

func (r rows) backwards() rows {
	var all rows
	for _, cells := range r {
		cells = slices.Clone(cells)
		slices.Reverse(cells)
		all = append(all, cells)
	}
	return all
}

func (r rows) wider() rows {
	var all rows
	for i, cells := range r {
		all = append(all, slices.Concat([]string{fmt.Sprint("ticket", i)}, cells, []string{"\"a, b; c\""}))
	}
	return all
}

// forms lists the formats in which people save a table.
func (r rows) forms() map[string]string {
	quote := func(cell string) string { return `"` + cell + `"` }
	comma := func(s string) string { return strings.Replace(s, ".", ",", 1) }
	plain := r.text(",")
	blank := strings.Repeat(",", len(r[0])-1) + "\n"
	return map[string]string{
		"semicolons": r.text(";"), "tabs": r.text("\t"), "spaces": r.text(", "), "quotes": r.each(true, quote).each(false, quote).text(","),
		"decimal commas": r.numbers(comma).text(";"), "quoted decimal commas": r.numbers(func(s string) string { return quote(comma(s)) }).text(","),
		"capitals": r.each(true, strings.ToUpper).text(","), "other order": r.backwards().text(","), "more columns": r.wider().text(","),
		"title": "Of the week in May\n" + plain, "title with commas": "May" + blank + blank + plain, "sep=": "sep=;\n" + r.text(";"),
		"empty rows": strings.ReplaceAll(plain, "\n", "\n\n") + blank + blank, "trailing commas": strings.ReplaceAll(plain, "\n", ",,\n"),
		"exponents": r.numbers(scientific).text(","),
	}
}

// scientific adds an exponent to a number. It skips integers, which may be names.
func scientific(s string) string {
	if strings.Contains(s, ".") {
		return s + "e0"
	}
	return s
}

// saved lists the ways in which programs encode a text file.
func saved(text string) map[string][]byte {
	wide := func(order binary.AppendByteOrder, s string) (b []byte) {
		for _, u := range utf16.Encode([]rune(s)) {
			b = order.AppendUint16(b, u)
		}
		return b
	}
	return map[string][]byte{
		"as it is": []byte(text), "byte-order mark": []byte("\ufeff" + text), "UTF-16": wide(binary.LittleEndian, "\ufeff"+text), "UTF-16, big-endian": wide(binary.BigEndian, "\ufeff"+text),
		"Windows": []byte(strings.ReplaceAll(text, "\n", "\r\n")), "old Mac": []byte(strings.ReplaceAll(text, "\n", "\r")),
		"no last line end": []byte(strings.TrimSuffix(text, "\n")), "empty lines": []byte(text + "\n\n"),
	}
}

// withFile reads a scenario that has a data file next to it.
func withFile(t *testing.T, text string, data []byte) (*scenario.Scenario, error) {
	t.Helper()
	return experiments.Catalog().ReadIn(fstest.MapFS{"x.csv": {Data: data}}, "a.yaml", []byte(text))
}

// sample is an input and its expected interpretation.
type sample struct {
	table  rows
	text   string // the input, if it is not a table
	read   func(t *testing.T, data []byte) (any, error)
	except []string // formats that the reader's own tests cover
	cause  string   // an error that mentions this is acceptable in place of the result
}

func sampleInputs() map[string]sample {
	return map[string]sample{
		"failure log": {table: rows{{"node", "down", "up"}, {"n0", "10.5", "40"}, {"n1", "20", "30.25"}}, read: func(t *testing.T, data []byte) (any, error) {
			s, err := withFile(t, "protocol: idle\nnodes: 3\nduration: 100s\nfaults: [{kind: crash, trace: x.csv}]\n", data)
			if err != nil {
				return nil, err
			}
			return s.Faults[0].Intervals(), nil
		}},
		"latencies": {table: rows{{"from", "to", "ms"}, {"paris", "tokyo", "223.5"}, {"tokyo", "paris", "231"}}, read: func(t *testing.T, data []byte) (any, error) {
			s, err := withFile(t, "protocol: idle\nregions: [paris, tokyo]\nduration: 9s\nnetwork: {matrix: x.csv}\n", data)
			if err != nil {
				return nil, err
			}
			return s.Matrix(), nil
		}},
		"requests": {table: rows{{"time", "operation", "key"}, {"0.5", "put", "color"}, {"1.25", "get", "color"}}, read: func(t *testing.T, data []byte) (any, error) {
			s, err := withFile(t, "protocol: kv\nnodes: 1\nduration: 9s\nclients: {count: 1, timeout: 1s, trace: x.csv, workload: {}}\n", data)
			if err != nil {
				return nil, err
			}
			return s.Clients.Requests(), nil
		}},
		"history": {table: rows{{"client", "operation", "key", "value", "invoke", "return"}, {"1", "write", "x", "7", "0.5", "0.75"}, {"2", "read", "x", "7", "1.25", "1.5"}},
			read: func(_ *testing.T, data []byte) (any, error) {
				text, _ := textfile.Decode(data) // as the command does
				r, err := check.ReadRecording(strings.NewReader(text))
				if err != nil {
					return nil, err
				}
				return r.History()
			}, cause: "want a number, a duration"},
		"diagram": {text: "# two behind a proxy\ndb = 0.995\nseries(proxy=0.999, parallel(2 * node(mttf=1000h, mttr=2.5h)), db)\n", read: func(t *testing.T, data []byte) (any, error) {
			file := filepath.Join(t.TempDir(), "d.rbd")
			require.NoError(t, os.WriteFile(file, data, 0o644))
			text, err := availability.OpenDiagram(file, nil)
			if err != nil {
				return nil, err
			}
			d, err := text.Parse()
			return fmt.Sprint(d), err
		}},
		"scenario": {text: "protocol: raft # 5 of them\nnodes: 5\nduration: 1.5 hours\nnetwork:\n  loss: 5%\n", read: func(t *testing.T, data []byte) (any, error) {
			file := filepath.Join(t.TempDir(), "s.yaml")
			require.NoError(t, os.WriteFile(file, data, 0o644))
			s, _, err := experiments.Catalog().Open(file)
			if err != nil {
				return nil, err
			}
			return []any{s.Protocol, s.Nodes, s.Duration, *s.Network.Loss}, nil
		}},
	}
}

// TestForms checks that an input means the same in every format.
func TestForms(t *testing.T) {
	list := sampleInputs()
	for _, name := range slices.Sorted(maps.Keys(list)) {
		s := list[name]
		t.Run(name, func(t *testing.T) {
			text := s.text
			if s.table != nil {
				text = s.table.text(",")
			}
			want, err := s.read(t, []byte(text))
			require.NoError(t, err)
			all := saved(text)
			if s.table != nil {
				for form, text := range s.table.forms() {
					all[form] = []byte(text)
				}
			}
			maps.DeleteFunc(all, func(form string, _ []byte) bool { return slices.Contains(s.except, form) })
			for form, data := range all {
				got, err := s.read(t, data)
				if err != nil && s.cause != "" && strings.Contains(err.Error(), s.cause) {
					continue
				}
				require.NoError(t, err, "%s: %q", form, data)
				require.Equal(t, want, got, "%s: %q", form, data)
			}
		})
	}
}

// TestFormsOfTimes checks that dates, Unix seconds and milliseconds mean the same as plain seconds if the start time is
// known.
func TestFormsOfTimes(t *testing.T) {
	zero := time.Date(2026, 1, 5, 10, 0, 0, 0, time.UTC)
	at := func(write func(time.Time) string) rows {
		return rows{{"node", "down", "up"}, {"n0", write(zero.Add(10500 * time.Millisecond)), write(zero.Add(40 * time.Second))}, {"n1", write(zero.Add(20 * time.Second)), write(zero.Add(30250 * time.Millisecond))}}
	}
	const scenario = "protocol: idle\nnodes: 3\nduration: 100s\nfaults: [{kind: crash, trace: x.csv%s}]\n"
	want, err := sampleInputs()["failure log"].read(t, []byte(sampleInputs()["failure log"].table.text(",")))
	require.NoError(t, err)
	for name, write := range map[string]func(time.Time) string{
		"ISO": func(t time.Time) string { return t.Format(time.RFC3339Nano) }, "a spreadsheet's": func(t time.Time) string { return t.Format("2006-01-02 15:04:05.000") },
		"German": func(t time.Time) string { return t.Format("02.01.2006 15:04:05.000") }, "Unix": func(t time.Time) string { return fmt.Sprintf("%.3f", float64(t.UnixMilli())/1e3) },
		"Unix ms": func(t time.Time) string { return fmt.Sprint(t.UnixMilli()) }, "elsewhere": func(u time.Time) string { return u.In(time.FixedZone("", 5*3600)).Format(time.RFC3339Nano) },
	} {
		s, err := withFile(t, fmt.Sprintf(scenario, ", zero: 2026-01-05 10:00:00"), []byte(at(write).text(";")))
		require.NoError(t, err, name)
		require.Equal(t, want, s.Faults[0].Intervals(), name)
		_, err = withFile(t, fmt.Sprintf(scenario, ""), []byte(at(write).text(";")))
		require.ErrorContains(t, err, "zero: 2026-01-05 10:00:00", name)
	}
}
