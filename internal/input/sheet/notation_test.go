package sheet_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/sheet"
)

// lastColumn reads the column x of a table whose rows are separated by |.
func lastColumn(text string, parse func(*sheet.Table, sheet.Cell) (string, *sheet.Problem)) (string, error) {
	t, err := sheet.Read(strings.ReplaceAll(text, "|", "\n"), sheet.Column{Name: "a"}, sheet.Column{Name: "x"})
	if err != nil {
		return "", err
	}
	var cells []string
	for _, r := range t.Rows {
		cell, p := parse(t, r.Cells[1])
		if p != nil {
			return "", p
		}
		cells = append(cells, cell)
	}
	return strings.Join(cells, "|"), nil
}

func TestTheColumnDecidesWhatAMarkMeans(t *testing.T) {
	for text, want := range map[string]string{
		"a;x|;600|;1.200":                   "600|1200",
		"a;x|600;1.200|1.500;2.500":         "1200|2500",
		"a;x|31.01.2026;1.200":              "1200",
		"a;x|;1.200|;1.200.000":             "1200|1200000",
		"a;x|;1.200|;0.5":                   "1.200|0.5",
		"a;x|;1.200|;5000":                  "1.200|5000",
		"a;x|;1.200s|;600ms":                "1.200s|600ms",
		"a;x|0.5;1.200|0.7;7,5":             "1200|7.5",
		"a;x|0,5;1.200":                     "1200",
		"a;x|;1 200,125|;1'200|;1\u00a0200": "1200.125|1200|1200",
		`a,x|,600|,"1,234"|,"12,34,567"`:    "600|1234|1234567",
		`a,x|,600|,"1,234"`:                 "600|1234",
		"a,x|,1.200|,2.500":                 "1.200|2.500",
		"a,x|,223|,1.234":                   "223|1.234",
		"a,x|10.0.0.1,1.500":                "1.500",
	} {
		got, err := lastColumn(text, (*sheet.Table).Plain)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for text, want := range map[string]string{
		"a;x|;1.200|;1.800":        `line 2, column 2: got "1.200", which could be 1.2 or 1200, want an unambiguous number`,
		"a;x|120;1.200":            "could be 1.2 or 1200",
		"a,x|,600|,1.200":          "could be 1.2 or 1200",
		"a\tx|y\t600|y\t1,200":     "could be 1.2 or 1200",
		`a,x|,"1,200"`:             "could be 1.2 or 1200",
		"a,x|,1.200|,0.5|,\"0,5\"": "could be 1.2 or 1200",
		"a;x|;1.2.3":               "groups of three digits",
		"a;x|;12,5.0":              "groups of three digits",
	} {
		_, err := lastColumn(text, (*sheet.Table).Plain)
		require.ErrorContains(t, err, want, text)
	}
}

func TestTheColumnDecidesTheOrderOfDayAndMonth(t *testing.T) {
	start, _ := sheet.ParseMoment("2026-01-01")
	date := func(t *sheet.Table, c sheet.Cell) (string, *sheet.Problem) {
		d, p := t.When(sheet.Row{Cells: []sheet.Cell{c}}, 0, sheet.Zero{At: start, Known: true})
		return start.Add(d).Format("2006-01-02 15:04"), p
	}
	for text, want := range map[string]string{
		"a;x|;01/02/2026|;13/02/2026":        "2026-02-01 00:00|2026-02-13 00:00",
		"a;x|;01/02/2026|;01/13/2026":        "2026-01-02 00:00|2026-01-13 00:00",
		"a;x|;01-02-2026 9:30|;28-02-2026":   "2026-02-01 09:30|2026-02-28 00:00",
		"a;x|13/02/2026;01/02/2026":          "2026-02-01 00:00",
		"a;x|;05/05/2026":                    "2026-05-05 00:00",
		"a;x|;1/13/26 9:30 PM":               "2026-01-13 21:30",
		"a;x|;1/13/2026, 12:05:00\u202fam":   "2026-01-13 00:05",
		"a;x|;01.02.26 10:00":                "2026-02-01 10:00",
		"a;x|;5-Jan-26|;Feb 3, 2026 4:05 PM": "2026-01-05 00:00|2026-02-03 16:05",
	} {
		got, err := lastColumn(text, date)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for text, want := range map[string]string{
		"a;x|;01/02/2026|;02/02/2026": "day and month are ambiguous, want a date such as 2026-01-31",
		"a;x|;13/01/2026|;01/13/2026": "disagree on the order of day and month",
		"a;x|;25/03/26":               "could be 2026-03-25 or 2025-03-26",
		"a;x|;31/02/2026":             "a day that does not exist",
		"a;x|;13/02/2026 25:00":       "time of day is not valid",
	} {
		_, err := lastColumn(text, date)
		require.ErrorContains(t, err, want, text)
	}
}
