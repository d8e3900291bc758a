//go:build linux

package tests

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestKnownFailureExcusesNoKeptCaseOfAnotherClass(t *testing.T) {
	p := newProject(t, "kept-known-needs")
	p.run(0, "go test -vet=off -ldflags=-w -c -o test")
	p.run(1, "STAGE=crash ./test --sim.runs=200 --sim.write-known=known.txt")
	p.run(1, "STAGE=pause ./test --sim.runs=1000 --sim.keep")
	require.Contains(t, p.run(1, "STAGE=back ./test --sim.known=known.txt"), "still failing")
	p.run(0, "STAGE=crash ./test --sim.known=known.txt")
}

func TestFixWithARareNewBugDoesNotPass(t *testing.T) {
	p := newProject(t, "new-failure-exit")
	const command, test = "go build -ldflags=-w -o store && ./store ", "go test -vet=off . "
	p.run(1, command+"hunt store.yaml -o found")
	repro := group(t, reproFlag, p.run(1, test))
	p.replace("main.go", "fixed = false", "fixed = true")
	for _, line := range []string{command + "replay found/repro.json", test + "--sim.repro=" + repro} {
		require.Regexp(t, `(?s)the old failure is gone.*no write is doubled`, p.run(1, line))
	}
}

func TestQuotedGarbageGivesABugNoNewIdentity(t *testing.T) {
	p := newProject(t, "garbage-identity")
	identities, groups := p.groups("s.yaml --seeds 1..60 --write-known known.txt --shrink 0")
	require.LessOrEqual(t, len(groups), 2, identities)
	p.run(0, "lightcone hunt s.yaml --seeds 61..200 --known known.txt --keep-going --shrink 0 --why=false -o second")

	p.replace("main.go", `"count"`, `"the number of seconds"`)
	p.replace("main.go", "time.Second", "300 * time.Millisecond")
	require.Contains(t, p.run(1, "lightcone replay "+groups[0].Repro), "still failing")
}

// One run takes the whole budget, so the budget ends in that run however fast the machine is.
const (
	shortBudget  = " --budget 10s --workers 1"
	usesUpBudget = "sleep 10"
)

const withoutAnalysis = onlyGroup + " --why=false"

func TestKnownEntryNeverLacksItsClassForLackOfTime(t *testing.T) {
	p := newProject(t, "budget-ends")
	const search = "lightcone hunt s.yaml --write-known known.txt" + withoutAnalysis
	out := p.run(1, p.atLaunch(20, usesUpBudget)+search+shortBudget)
	if strings.Contains(out, "known.txt is unchanged") {
		require.NoFileExists(t, filepath.Join(p.dir, "known.txt"))
		p.run(1, search+" --runs 4")
	}
	require.Contains(t, p.read("known.txt"), "needs: a crash")
	p.run(1, "lightcone hunt s.yaml --runs 4 --known known.txt --set programs.db.env.BUG=pause"+withoutAnalysis)
}

func TestReplayOutOfTimeKeepsTheReproOfANewFailure(t *testing.T) {
	p := newProject(t, "budget-ends")
	p.run(1, "lightcone hunt s.yaml --runs 4 --keep-going -o found"+withoutAnalysis)
	out := p.run(0, p.atLaunch(20, usesUpBudget)+"! lightcone replay found/repro.json --set programs.db.env.BUG=other"+shortBudget)
	require.GreaterOrEqual(t, p.launches(), 20)
	repro := group(t, `(?s)a new safety failure.*?(\S+\.json)`, out)
	require.Contains(t, p.run(0, "! lightcone replay "+repro), "the index is corrupt")
}
