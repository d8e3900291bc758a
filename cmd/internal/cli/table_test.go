package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFittedTableKeepsEveryWordWithinTheWidth(t *testing.T) {
	for columns := 1; columns <= 12; columns++ {
		var table Table
		var words []string
		for row := range 4 {
			cells := make([]string, columns)
			for column := range cells {
				for n := range 1 + (row*5+column*3)%7 {
					word := fmt.Sprintf("µ%d.%d.%d", row, column, n)
					words = append(words, word)
					cells[column] = strings.TrimSpace(cells[column] + " " + word)
				}
			}
			table.Row(cells...)
		}
		for _, width := range []int{40, 80, 120} {
			table.MayTranspose = columns%2 == 0
			lines := table.Fitted(width)
			for _, line := range lines {
				require.LessOrEqual(t, len([]rune(line)), width)
			}
			require.Subset(t, strings.Fields(strings.Join(lines, " ")), words)
		}
	}
}

func TestWideTableIsTransposedOrSplit(t *testing.T) {
	table := Table{Rows: [][]string{{"n", "reads", "writes"}, {"3", "99 %", "98 %"}}}
	require.Equal(t, []string{"  n  reads  writes", "  3  99 %   98 %"}, table.Fitted(18))
	require.Equal(t, []string{"  n  reads", "  3  99 %", "", "  n  writes", "  3  98 %"}, table.Fitted(17))
	table.MayTranspose = true
	require.Equal(t, []string{"  n       3", "  reads   99 %", "  writes  98 %"}, table.Fitted(17))
}

func TestWidthFollowsColumns(t *testing.T) {
	for columns, want := range map[string]int{"": 100, "80": 80, "wide": 100, "-1": 100, "3": 40} {
		t.Setenv("COLUMNS", columns)
		require.Equal(t, want, (&Env{Out: &strings.Builder{}}).Width(), columns)
	}
}

func TestWideCharactersTakeTwoColumns(t *testing.T) {
	var table Table
	table.Row("site", "lisbon")
	table.Row("東京都", "1 µs")
	require.Equal(t, []string{"  site    lisbon", "  東京都  1 µs"}, table.Fitted(80))
}
