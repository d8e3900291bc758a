package validation

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/studies/classics"
	papers "lightcone/protocols/classics"
	"lightcone/protocols/classics/kit"
)

// The page compares the classics by their declarations and by freshly measured counts.
func TestPage(t *testing.T) {
	catalog, err := classics.Catalog(nil, nil)
	require.NoError(t, err)
	terms := "\n## What each guarantees\n\n| | paper | guarantees | timing | failures | diagrams |\n|---|---|---|---|---|---|\n"
	costs := "\n## What each costs\n\nThe counts are from runs without faults, at one of the sizes in each `counts.yaml`. Delays are the length of the longest chain of messages. The last column is the length of the process's source file.\n\n" +
		"| | for | at | messages | counted | delays | counted | lines |\n|---|---|---|---|--:|---|--:|--:|\n"
	var sizes []int
	family := ""
	for _, c := range classics.All() {
		if c.Family != family {
			family = c.Family
			terms += "| **" + family + "** | | | | | |\n"
		}
		terms += fmt.Sprintf("| [%s](%s/doc.go) | %s | %s | %s | %s | %s |\n", c.Name, c.Folder, c.Terms.Source, c.Terms.Guarantees, c.Terms.Timing, c.Terms.Failures, diagrams(t, c))
		source, err := fs.ReadFile(papers.Sources(), c.Folder+"/"+c.Folder+".go")
		require.NoError(t, err)
		sizes = append(sizes, bytes.Count(source, []byte("\n")))
		counts, err := Counts(catalog, c)
		require.NoError(t, err)
		require.True(t, (&Result{Counts: counts}).Passed(), "%s: %v", c.Name, counts)
		unit, _ := catalog.Study(c.Name + "-counts")
		head, lines := fmt.Sprintf("[%s](%s/%[2]s.go) | %s", c.Name, c.Folder, strings.TrimPrefix(unit.About(), "Message counts for ")), fmt.Sprint(sizes[len(sizes)-1])
		for _, row := range costRows(counts) {
			costs += fmt.Sprintf("| %s | %s | %s |\n", head, row, lines)
			head, lines = "|", ""
		}
	}
	slices.Sort(sizes)
	require.Less(t, sizes[len(sizes)/2], 150)

	const mark = "<!-- from here on: written by make figures -->\n"
	page, err := os.ReadFile(folders + "README.md")
	require.NoError(t, err)
	written, _, _ := strings.Cut(string(page), mark)
	committed(t, "README.md", fmt.Appendf(nil, "%s%s%s%s\nThe median is %d lines.\n", written, mark, terms, costs, sizes[len(sizes)/2]))
}

func diagrams(t *testing.T, c classics.Classic) string {
	files, err := filepath.Glob(folders + c.Folder + "/*.svg")
	require.NoError(t, err)
	links := []string{fmt.Sprintf("[the run](%s/picture.svg)", c.Folder)}
	for _, file := range files {
		if name := path.Base(filepath.ToSlash(file)); name != "picture.svg" {
			links = append(links, fmt.Sprintf("[%s](%s/%s)", strings.TrimSuffix(name, ".svg"), c.Folder, name))
		}
	}
	return strings.Join(links, ", ")
}

// costRows returns a row for each message count formula, evaluated for seven nodes or else at its last point.
func costRows(counts []Count) (rows []string) {
	var chosen []Count
	for _, n := range counts {
		switch i := slices.IndexFunc(chosen, func(c Count) bool { return c.Formula == n.Formula }); {
		case n.Measure != kit.Messages:
		case i < 0:
			chosen = append(chosen, n)
		case !strings.Contains(chosen[i].At, "nodes=7"):
			chosen[i] = n
		}
	}
	cells := func(n Count) string {
		if computed := fmt.Sprint(n.Computed); computed != n.Formula {
			n.Formula = "`" + strings.ReplaceAll(n.Formula, "nodes", "n") + "` = " + computed
		}
		return fmt.Sprint(n.Formula, " | ", n.Counted)
	}
	for _, n := range chosen {
		delays := "|"
		if i := slices.IndexFunc(counts, func(d Count) bool { return d.At == n.At && d.Measure == kit.Delays }); i >= 0 {
			delays = cells(counts[i])
		}
		rows = append(rows, strings.ReplaceAll(strings.ReplaceAll(n.At, "nodes", "n")+" | "+cells(n)+" | "+delays, "params.", ""))
	}
	return rows
}

func TestWhatIsOffDoesNotPass(t *testing.T) {
	catalog, err := classics.Catalog(nil, nil)
	require.NoError(t, err)
	ring, err := classics.Named("ring")
	require.NoError(t, err)
	for _, want := range []bool{true, false} {
		r, err := Of(catalog, ring[0], 2)
		require.NoError(t, err)
		require.Equal(t, want, r.Passed())
		ring[0].Bugs[0].Property = "all know the leader"
	}
	require.False(t, (&Result{Counts: []Count{{Computed: 92, Counted: 91}}}).Passed())
}
