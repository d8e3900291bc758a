package command

import (
	"encoding/json"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/internal/search"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

func firstGroup(t *testing.T, pattern, text string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	require.NotNil(t, match, pattern)
	return match[1]
}

// requirePage checks that a command's output names a page, which names the property and has the whole summary of story.txt. It
// returns the page.
func requirePage(t *testing.T, out, property string) string {
	t.Helper()
	file := firstGroup(t, `\nopen: (\S+)`, out)
	page := textOfFile(t, file)
	require.Contains(t, firstGroup(t, `<h1 id="title">(.*)</h1>`, page), property)

	section := firstGroup(t, `(?s)<section id="summary"[^>]*>(.*?)</section>`, page)
	text := regexp.MustCompile(`<span class="number">\d*|<[^>]*>`).ReplaceAllString(section, "")
	story := regexp.MustCompile(`(?m)^ *> `).ReplaceAllString(textOfFile(t, filepath.Dir(file), "story.txt"), "")
	require.Equal(t, strings.Fields(story), strings.Fields(html.UnescapeString(text)))

	timedLines := regexp.MustCompile(`(?m)^ *[\d.]+[µm]?s  `).FindAllString(story, -1)
	require.NotEmpty(t, timedLines)
	require.GreaterOrEqual(t, strings.Count(section, "data-event="), len(timedLines)/2)
	return page
}

func TestSavedFilesDescribeTheMinimizedRun(t *testing.T) {
	long.Only(t, "it minimizes a failure of Raft")
	inEmptyDir(t)
	out := exits(t, exitFailed, "hunt raft-hunt --seeds 5..16 --set params.bug=local-reads --reruns 1 --out found")
	page := requirePage(t, out, "linearizable")
	report := textOfFile(t, "found/report.md")

	t.Run("no scenario gives another run", func(t *testing.T) {
		require.NoFileExists(t, "found/scenario.yaml")
	})
	t.Run("the report has the run's duration and faults", func(t *testing.T) {
		require.Contains(t, firstGroup(t, `^(.*)`, report), "minimized")
		setup := firstGroup(t, `(?s)## Setup(.*?)\n## `, report)
		var s result.Summary
		require.NoError(t, json.Unmarshal([]byte(textOfFile(t, "found/summary.json")), &s))
		require.Contains(t, setup, search.Briefly(sim.Time(s.VirtualTime*float64(time.Second))).String())
		require.NotContains(t, setup, "30s")
		faults, _ := os.ReadFile("found/faults.txt") // missing if there are none
		require.Equal(t, strings.Count(string(faults), "crash"), strings.Count(setup, "crash"))
		require.Contains(t, report, textOfFile(t, "found/story.txt"))
	})
	t.Run("the client has one name", func(t *testing.T) {
		id := firstGroup(t, `once c(\d+) `, textOfFile(t, "found/witness-linearizable.txt"))
		require.Contains(t, firstGroup(t, `"names":\[("[^\]]*)\]`, page), `"c`+id+`"`)
		for _, name := range []string{"trace.svg", "past.svg", "past.txt"} {
			// The text of a message, such as "register n4", is the protocol's own.
			asNode := regexp.MustCompile(`(?:  |>|from |to |what )n` + id + `\b`)
			require.Empty(t, asNode.FindString(textOfFile(t, "found", name)), name)
		}
	})
	t.Run("no caption is only a file name", func(t *testing.T) {
		figures := regexp.MustCompile(`!\[(.*)\]\((.*\.svg)\)`).FindAllStringSubmatch(report, -1)
		require.Greater(t, len(figures), 2)
		for _, figure := range figures {
			require.NotContains(t, figure[1], figure[2])
		}
	})
}

func TestFailingRunNamesThePageOfItsFailure(t *testing.T) {
	inEmptyDir(t)
	out := exits(t, exitFailed, "run two-phase-commit --crash coordinator --out run")
	requirePage(t, out, "all sites decide after recovery")
	requirePage(t, exits(t, exitFailed, "replay run/minimized.json --out again"), "all sites decide after recovery")

	// Nothing can be removed from this run, so a hunt saves a scenario that gives it.
	exits(t, exitFailed, "hunt run/scenario.yaml --seed 1 --swarm=false --reruns 1 --out found")
	saved := jsonOf[result.Summary](t, exitFailed, "run found/scenario.yaml --shrink 0 --json")
	require.Contains(t, textOfFile(t, "found/repro.json"), saved.Digest)
}

func TestPageHasTheStepsOfARunThatWasNotRecordedToItsEnd(t *testing.T) {
	long.Only(t, "the run must outlast its recording")
	inEmptyDir(t)
	exits(t, exitFailed, "run two-phase-commit --crash coordinator --set duration=500s --out run")
	require.Regexp(t, `"leftAfter":[1-9]`, textOfFile(t, "run/trace.html"))
	require.Regexp(t, `data-event="\d+">.*"when">8m19\.\d+s<`, textOfFile(t, "run/minimized.html"))
}
