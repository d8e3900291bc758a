package tests

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var link = regexp.MustCompile(`\]\(([^)#\s]*)(?:#([^)\s]+))?\)`)

// anchors returns the anchors of a page's headings, as GitHub makes them.
func anchors(t *testing.T, page string) (list []string) {
	text, err := os.ReadFile(page)
	require.NoError(t, err)
	for _, m := range regexp.MustCompile(`(?m)^#+ (.*)$`).FindAllStringSubmatch(string(text), -1) {
		list = append(list, strings.ReplaceAll(regexp.MustCompile(`[^\w -]`).ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
	}
	return list
}

// TestLinks checks that every link resolves.
func TestLinks(t *testing.T) {
	pages := 0
	require.NoError(t, filepath.WalkDir(repository, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && path != repository && (strings.HasPrefix(d.Name(), ".") || d.Name() == "out" || d.Name() == "bin" || d.Name() == "testdata") {
			return filepath.SkipDir
		}
		if filepath.Ext(path) != ".md" {
			return nil
		}
		pages++
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		prose := fence.ReplaceAllString(string(text), "") // brackets in code are not links
		for _, m := range link.FindAllStringSubmatch(prose, -1) {
			if strings.Contains(m[1], "://") {
				continue
			}
			target := path
			if m[1] != "" {
				target = filepath.Join(filepath.Dir(path), m[1])
			}
			require.FileExists(t, resolved(t, target), "%s refers to it", path)
			if m[2] != "" {
				require.Contains(t, anchors(t, target), m[2], "%s refers to a heading of %s", path, target)
			}
		}
		return nil
	}))
	require.Greater(t, pages, 5)
}

// A page or a section of details is where special cases gather that belong beside their code.
func TestManualHasNoPageOfDetails(t *testing.T) {
	for _, page := range manualPages(t) {
		require.NotContains(t, filepath.Base(page), "-details")
		require.NotContains(t, anchors(t, page), "details", page)
	}
}

// Users cannot import an internal package, and its files move without notice.
func TestManualDoesNotReferToInternalFolders(t *testing.T) {
	ours := regexp.MustCompile(`\S*\binternal/\S*`)
	for _, page := range append(manualPages(t), glob(t, "../../README.md", "../../notebooks/*.md")...) {
		text, err := os.ReadFile(page)
		require.NoError(t, err)
		require.Empty(t, ours.FindAllString(string(text), -1), page)
	}
}

// resolved returns a file's path or, for a folder, the path of its first entry.
func resolved(t *testing.T, name string) string {
	t.Helper()
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		entries, err := os.ReadDir(name)
		require.NoError(t, err)
		require.NotEmpty(t, entries)
		return filepath.Join(name, entries[0].Name())
	}
	return name
}

func TestIndexListsEveryPage(t *testing.T) {
	index, _ := readme(t, "docs/README.md")
	for _, page := range manualPages(t) {
		if name := strings.TrimPrefix(filepath.ToSlash(page), "../../docs/"); name != "README.md" {
			require.Contains(t, index, "]("+name+")")
		}
	}
}
