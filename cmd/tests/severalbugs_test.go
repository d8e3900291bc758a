//go:build linux

package tests

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/hunt"
)

// groups hunts without stopping at the first failure, and returns the groups by their identities and in their order.
func (p *project) groups(arguments string) (identities []string, all []hunt.GroupSummary) {
	p.t.Helper()
	p.run(1, "lightcone hunt --keep-going --why=false --json "+arguments+" > summary.json")
	var summary hunt.Summary
	require.NoError(p.t, json.Unmarshal([]byte(p.read("summary.json")), &summary))
	for _, g := range summary.Groups {
		identities = append(identities, g.Failure)
	}
	return identities, summary.Groups
}

const onlyGroup = " --reruns 0 --shrink 0"

func TestEachBugOfAProgramHasAReproThatConfirmsOnlyItsFix(t *testing.T) {
	p := newProject(t, "several-bugs")
	bugs := []string{"torn", "index", "lock"}
	identities, groups := p.groups("ledger.yaml --runs 120")
	require.Len(t, groups, len(bugs), identities)

	var confirmed []string
	for _, g := range groups {
		var fixes []string
		for _, bug := range bugs {
			out := p.run(0, fmt.Sprintf("lightcone replay %s --set programs.db.env.FIXED=%s; echo exit $?", g.Repro, bug))
			require.Regexp(t, `exit [01]\n$`, out)
			if strings.HasSuffix(out, "exit 0\n") {
				fixes = append(fixes, bug)
				require.Contains(t, out, "different failure")
			}
		}
		require.Len(t, fixes, 1, g.Failure)
		confirmed = append(confirmed, fixes...)
	}
	require.ElementsMatch(t, bugs, confirmed)
}

func TestBugsThatShareOnlyAFaultAreConfirmedApart(t *testing.T) {
	p := newProject(t, "several-bugs")
	identities, groups := p.groups("false-link.yaml --runs 60")
	require.Len(t, groups, 2)
	require.Contains(t, identities[0], "stale lock")
	require.Zero(t, groups[1].RelatedTo)

	p.replace("two-bugs/main.go", "fixA = false", "fixA = true")
	require.Regexp(t, `(?s)not found again.*different failure.*half-finished compaction`, p.run(0, "lightcone replay "+groups[0].Repro))
}

func TestKnownLivenessFailureHidesNoLostWrite(t *testing.T) {
	p := newProject(t, "several-bugs")
	const arguments = "liveness-hides-loss.yaml --runs 12" + onlyGroup
	identities, groups := p.groups(arguments)
	require.Equal(t, []string{"violation of linearizable", "liveness of servers-recover: db quit: cannot rejoin"}, identities)

	p.write("known.txt", "failure: liveness of servers-recover\nreason: an entry without a cause\n")
	_, unknown := p.groups(arguments + " --known known.txt")
	require.Len(t, unknown, 1)
	require.Equal(t, groups[0].Seeds, unknown[0].Seeds)
}

func TestServersThatQuitAreGroupedByTheirReasons(t *testing.T) {
	p := newProject(t, "several-bugs")
	const quit = "liveness of servers-recover: db quit: "
	identities, _ := p.groups("one-liveness-group.yaml --runs 10" + onlyGroup)
	require.ElementsMatch(t, []string{quit + "cannot rejoin", quit + "the log file is torn"}, identities)

	const both = " --set programs.db.env.MODE=each --set 'faults=[{kind: kill, node: b, at: 1s, for: 1s}, {kind: kill, node: c, at: 1s, for: 1s}]'"
	identities, _ = p.groups("liveness-hides-loss.yaml --runs 1" + onlyGroup + both)
	require.ElementsMatch(t, []string{quit + "cannot rejoin", quit + "node N has no snapshot"}, identities)
	require.Regexp(t, `b quit at .*"node b has no snapshot"; if that is an error`, p.run(1, "lightcone run liveness-hides-loss.yaml --shrink 0"+both))
}

func TestOneBugOnSeveralNodesHasOneIdentity(t *testing.T) {
	p := newProject(t, "several-bugs")
	p.replace("one-liveness-group.yaml", "MODE: quit", "MODE: fatal")
	p.replace("one-liveness-group.yaml", "node: c,", "nodes: [b, c],")
	const arguments = "one-liveness-group.yaml --runs 8" + onlyGroup
	identities, all := p.groups(arguments)
	require.Len(t, identities, 1)

	released := strings.Replace(identities[0], "node N", "node b", 1)
	p.write("known.txt", "failure: "+released+"\nreason: an entry that names its node\n")
	_, unknown := p.groups(arguments + " --known known.txt")
	require.Less(t, len(unknown[0].Seeds), len(all[0].Seeds))
}

func TestPanicHidesNoLostWrite(t *testing.T) {
	p := newProject(t, "several-bugs")
	identities, _ := p.groups("liveness-hides-loss.yaml --runs 1 --set programs.db.env.MODE=panic" + onlyGroup +
		" --set 'faults=[{kind: kill, node: a, every: 300ms, for: 10ms}, {kind: kill, node: c, at: 3s, for: 10ms}]'")
	require.ElementsMatch(t, []string{"violation of linearizable", "violation of programs: db: panic: cannot rejoin, in main.rejoins"}, identities)
}

func TestClusterThatIsNotReadyShowsAFewShortLines(t *testing.T) {
	p := newProject(t, "several-bugs")
	out := p.run(1, "lightcone run liveness-hides-loss.yaml --shrink 0 --set programs.db.env.MODE=no-leader")
	require.Len(t, regexp.MustCompile(`(?m)s . has no leader: got "none"$`).FindAllString(out, -1), 2, out)
	require.NotContains(t, out, `\x00`)
}
