package command

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

func TestComparisonWithAFaultLeadsWithTheOutages(t *testing.T) {
	inEmptyDir(t)
	const short = " --duration 4s --seeds 2"
	read := resultsOf(t, "compare primary-backup quorum raft --crash leader@2s"+short)
	_, result, _ := strings.Cut(read("report.md"), "## Result\n\n")
	sentence, rest, _ := strings.Cut(result, "\n")
	outages := regexp.MustCompile(`^Crash at 2s: the longest outage averages (.+ m?s) with primary-backup and (.+ m?s) with raft` +
		`[^.]*, and there is none with quorum, but its clients' longest wait averages .+ ms\.$`).FindStringSubmatch(sentence)
	require.NotNil(t, outages, sentence)
	require.Regexp(t, `\| longest outage \| `+outages[1]+`[^|]*\| 0 m?s \| `+outages[2], rest, "the table has the same figures")
	require.Less(t, strings.Index(rest, "Linearizability was shown only"), strings.Index(rest, "## Rankings"))

	long.Only(t, "five more comparisons")
	for flags, want := range map[string]string{
		"--crash 0@2s":        `Crash of n0 at 2s: `,
		"--crash follower@2s": `: there is no outage with raft and etcdraft(, but .*? with (raft|etcdraft))?\. [A-Z]`,
		"--crash 0,1@2s":      `averages more than 2\S* s with raft and more than 2\S* s with etcdraft`,
		"--crash leader@1s+1s --partition leader@3s+500ms": `Crash and (partition|isolate) faults: the longest outage`,
	} {
		require.Regexp(t, want, strings.Join(strings.Fields(outputOf(t, "compare raft etcdraft "+flags+short)), " "))
	}
	require.NotContains(t, outputOf(t, "compare raft quorum --crash 0@2s --metric latency_p50"+short), "outage")
}
