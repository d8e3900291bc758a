package tests

import (
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// manualPages returns the paths of all pages under docs.
func manualPages(t *testing.T) []string {
	pages := glob(t, "../../docs/*.md", "../../docs/*/*.md")
	require.NotEmpty(t, pages)
	return pages
}

// Everyone reads the guide, so a new feature belongs in howto or reference.
func TestGuideIsClosed(t *testing.T) {
	var chapters []string
	for _, page := range glob(t, "../../docs/guide/*") {
		chapters = append(chapters, filepath.Base(page))
	}
	require.Equal(t, []string{
		"1-first-run.md", "2-timing-and-faults.md", "3-write-a-protocol.md", "4-find-bugs.md",
		"5-fix-a-failure.md", "6-measure.md", "7-availability.md", "8-trust-a-result.md",
	}, chapters)
}

// allowedOutsideDocs matches the changelog, and the pages that describe a study, a classic, a lab, an example or a harness.
var allowedOutsideDocs = regexp.MustCompile(`^(CHANGELOG\.md|experiments/(README\.md|(studies|examples|harnesses)/)|protocols/(classics|etcdraft/divergence)/|notebooks/)`)

// A user never needs a file outside docs to learn how lightcone behaves.
func TestManualIsComplete(t *testing.T) {
	for _, name := range glob(t, "../../docs/howto/*.md", "../../docs/reference/*.md") {
		page := strings.TrimPrefix(filepath.ToSlash(name), "../../")
		text, _ := readme(t, page)
		for _, m := range link.FindAllStringSubmatch(fence.ReplaceAllString(text, ""), -1) {
			target := path.Join(path.Dir(page), m[1])
			isOutsidePage := path.Ext(target) == ".md" && !strings.HasPrefix(target, "docs/") && !strings.Contains(m[1], "://")
			if isOutsidePage {
				assert.Regexp(t, allowedOutsideDocs, target, "%s refers to it; move the rule into docs", page)
			}
		}
	}

	withoutLinks := func(page string) string {
		text, _ := readme(t, page)
		return link.ReplaceAllString(text, "]")
	}
	_, section, _ := strings.Cut(withoutLinks("README.md"), "\n## Headline figures\n")
	section, _, _ = strings.Cut(section, "\n## ")
	claims := regexp.MustCompile(`(?m)^\* .*$`).FindAllString(section, -1)
	require.NotEmpty(t, claims)
	evidence := withoutLinks("docs/evidence/README.md")
	for _, claim := range claims {
		assert.Contains(t, evidence, claim)
	}
}
