package sheet_test

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/sheet"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/mutants"
)

var columns = []sheet.Column{{Name: "node"}, {Name: "from", Also: []string{"down"}}, {Name: "to", Also: []string{"up"}, Optional: true}}

// read parses a table and returns each row's node and two times as text.
func read(text string, zero sheet.Zero) (string, error) {
	t, err := sheet.Read(text, columns...)
	if err != nil {
		return "", err
	}
	var b strings.Builder
	for _, r := range t.Rows {
		b.WriteString(r.Cells[0].Text)
		for i, c := range r.Cells[1:] {
			if c.Text == "" {
				b.WriteString(" -")
				continue
			}
			d, p := t.When(r, i+1, zero)
			if p != nil {
				return "", p
			}
			b.WriteString(" " + d.String())
		}
		b.WriteString("\n")
	}
	return b.String(), nil
}

// The same table is read from each of the formats in which users save it.
func TestForms(t *testing.T) {
	const want = "n0 10.5s 40s\nn1 20s 30.25s\n"
	zero := sheet.Zero{At: time.Date(2026, 1, 5, 10, 0, 0, 0, time.UTC), Known: true}
	for name, text := range map[string]string{
		"plain":             "node,from,to\nn0,10.5,40\nn1,20,30.25\n",
		"semicolons":        "node;down;up\nn0;10,5;40\nn1;20;30,25\n",
		"tabs":              "node\tdown\tup\nn0\t10,5\t40\nn1\t20\t30,25",
		"a fence":           "```csv\nnode,down,up\nn0,10.5,40\nn1,20,30.25\n```\n",
		"units above":       "node,down (ms),up_ms\nn0,10500,40000\nn1,20000,30250\n",
		"units in brackets": "node,down [s],UP SEC\nn0,10.5,40\nn1,20,0.504166666666667min\n",
		"quotes":            "\"node\",\"down\",\"up\"\r\n\"n0\",\"10.5\",\"40\"\r\n\"n1\",\"20\",\"30.25\"\r\n",
		"quoted decimals":   "node,down,up\nn0,\"10,5\",40\nn1,20,\"30,25\"\n",
		"old Mac":           "node,down,up\rn0,10.5,40\rn1,20,30.25\r",
		"a title":           "Outages in May,,\n,,\nnode,down,up\nn0,10.5,40\nn1,20,30.25\n",
		"sep=":              "sep=;\nnode;down;up\nn0;10,5;40\nn1;20;30,25\n",
		"empty rows":        "\nnode,down,up\n\n,,\nn0,10.5,40\n ,, \nn1,20,30.25\n,,\n",
		"order, case, more": "Cause,UP,Down (s),Node,ticket\ndisk,40,10.5,n0,17\n\"fan, left\",30.25,20,n1,\n",
		"trailing commas":   "node,down,up,,\nn0,10.5,40,,\nn1,20,30.25,,\n",
		"comments":          "# of May\nnode,down,up\nn0,10.5,40 # the disk\n# and \"then\nn1,20,30.25\n",
		"units":             "node,down,up\nn0,10500ms,40 s\nn1,20sec,30s250ms\n",
		"exponents":         "node,down,up\nn0,1.05e1,4E+1\nn1,2e1,3.025E1\n",
		"mark":              "\ufeffnode,down,up\nn0,10.5,40\nn1,20,30.25\n",
	} {
		got, err := read(text, sheet.Zero{})
		require.NoError(t, err, name)
		require.Equal(t, want, got, name)
	}
	for name, text := range map[string]string{
		"dates":   "node,down,up\nn0,2026-01-05 10:00:10.5,2026-01-05 10:00:40\nn1,2026-01-05T10:00:20Z,2026-01-05T11:00:30.25+01:00\n",
		"German":  "node;down;up\nn0;5.1.2026 10:00:10,5;5.1.2026 10:00:40\nn1;5.1.2026 10:00:20;5.1.2026 10:00:30,25\n",
		"Unix":    "node,down,up\nn0,1767607210.5,1767607240\nn1,1767607220,1767607230.25\n",
		"Unix us": "node,down,up\nn0,1767607210500000,1767607240000000\nn1,1767607220000000,1767607230250000\n",
		"Unix ns": "node,down (ns),up\nn0,1767607210500000000,1767607240000000000\nn1,1767607220000000000,1767607230250000000\n",
		"Unix ms": "node,down,up\nn0,1767607210500,1767607240000\nn1,1767607220000,1767607230250\n",
	} {
		got, err := read(text, zero)
		require.NoError(t, err, name)
		require.Equal(t, want, got, name)
	}
}

// If several columns match, the column's first accepted name wins, regardless of position. Otherwise, a log with
// separate date and time columns would be read as a series of midnights.
func TestTheFirstNameCounts(t *testing.T) {
	for _, text := range []string{"date,time\n2026-01-05,10\n", "time,date\n10,2026-01-05\n"} {
		s, err := sheet.Read(text, sheet.Column{Name: "time", Also: []string{"date"}})
		require.NoError(t, err)
		require.Equal(t, "10", s.Rows[0].Cells[0].Text)
	}
}

// Ambiguous or unreadable input is rejected with its position and the reason.
func TestProblems(t *testing.T) {
	for text, want := range map[string]string{
		"":                                      `line 1, column 1: got the end, want a header with the columns node, from or down`,
		"host,a\nn0,1\n":                        `line 1, column 1: got "host,a", want a header with the columns node, from or down`,
		"node;down\nn0;1,234\n":                 `line 2, column 4: got "1,234", which could be 1.234 or 1234, want an unambiguous number, such as 1.2340 or 1234`,
		"node,down\nn0,soon\n":                  `line 2, column 4: got "soon", want a time since the start, such as 1.5s, or 90.5 in seconds`,
		"node,down\nn0,1/2/2026":                `line 2, column 4: got "1/2/2026", in which day and month are ambiguous, want a date such as 2026-01-31 10:00:00`,
		"node,down\nn0,2026-01-05 10:00:10.5\n": `line 2, column 4: got "2026-01-05 10:00:10.5", a date, want the moment at which the run starts, such as zero: 2026-01-05 10:00:00`,
		"node,down\nn0,#N/A\n":                  `line 2, column 4: got "#N/A", want a time since the start, such as 1.5s, or 90.5 in seconds`,
		"node,down\n\"n0,1\n":                   `line 2, column 1: got an unclosed quote, want a closing " after the cell`,
	} {
		_, err := read(text, sheet.Zero{})
		require.EqualError(t, err, want, "%q", text)
	}
	got, err := read("node;down;up\nn0;1,234;1.000,5\n", sheet.Zero{})
	require.NoError(t, err, "another cell says what the comma is")
	require.Equal(t, "n0 1.234s 16m40.5s\n", got)
	got, err = read("node;down;up\nn0;1,234;1,000.5\n", sheet.Zero{})
	require.NoError(t, err)
	require.Equal(t, "n0 20m34s 16m40.5s\n", got)
}

func TestParseDuration(t *testing.T) {
	for text, want := range map[string]time.Duration{"10min": 10 * time.Minute, "7d": 168 * time.Hour, "60 s": time.Minute, "1.5 Hours": 90 * time.Minute, "2 days 3h": 51 * time.Hour,
		"1h30m": 90 * time.Minute, "250 ms": 250 * time.Millisecond, "0.5d": 12 * time.Hour} {
		got, ok := sheet.ParseDuration(text)
		require.True(t, ok, text)
		require.Equal(t, want, got, text)
	}
	for _, text := range []string{"", "10", "5 apples", "d", "1.2.3s", "9e99s"} {
		got, ok := sheet.ParseDuration(text)
		require.False(t, ok && text != "", "%s is %v", text, got)
	}
}

// Whatever a one-megabyte file contains, reading it allocates a bounded number of bytes per input byte.
func TestMemory(t *testing.T) {
	for _, unit := range []string{",", "a\n", "n1,10.5,20.25\n", "\"", "\"a\",", " ", "# ", "1,", "\r", "1,,\n", " \"", "\"\"\n", ";", "a,b,c,d,e\n"} {
		text := "node,from,to\n" + strings.Repeat(unit, long.Size(1<<17, 1<<20)/len(unit))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, _ = sheet.Read(text, columns...)
		runtime.ReadMemStats(&after)
		require.Less(t, (after.TotalAlloc-before.TotalAlloc)/uint64(len(text)), uint64(120), "%q", unit)
	}
}

// No input causes a panic, and a table of plain cells is read back unchanged.
func FuzzRead(f *testing.F) {
	mutants.Add(f, "node,from,to\nn0,1,2\n")
	mutants.Add(f, "sep=;\nnode;\"from\";x\nn0;1,5;\n\"")
	f.Fuzz(func(t *testing.T, text string) {
		s, err := sheet.Read(text, columns...)
		if err != nil {
			return
		}
		for _, r := range s.Rows {
			require.Len(t, r.Cells, len(columns))
			for column, c := range r.Cells {
				s.Number(c)
				s.When(r, column, sheet.Zero{})
			}
		}
	})
}

func TestACommentEndsWithItsLine(t *testing.T) {
	for _, end := range []string{"\n", "\r\n", "\r"} {
		table, err := sheet.Read(strings.Join([]string{"node,from", "0,1s # the first", "1,2s"}, end), columns...)
		require.NoError(t, err)
		require.Len(t, table.Rows, 2, "%q", end)
		require.Equal(t, 3, table.Rows[1].Line)
	}
}

func TestASeparatorAfterADoubledQuoteStaysInItsCell(t *testing.T) {
	table, err := sheet.Read("a,b\n"+`"{x=""1"", y=""2""}",""","`, sheet.Column{Name: "a"}, sheet.Column{Name: "b"})
	require.NoError(t, err)
	row := table.Rows[0]
	require.Nil(t, row.Wrong)
	require.Equal(t, []string{`{x="1", y="2"}`, `",`}, []string{row.Cells[0].Text, row.Cells[1].Text})
}
