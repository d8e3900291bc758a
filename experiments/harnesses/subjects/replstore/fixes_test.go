package replstore_test

import (
	"flag"
	"fmt"
	"log"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"lightcone/experiments/harnesses/subjects/replstore"
	"lightcone/internal/testkit/tier"
)

// fixSeeds is the number of seeds in each hunt and in each step of confirming a fix.
const fixSeeds = 500

var editFlag = flag.String("edit", "", "apply this edit, which fixes no bug, in TestCluster")

// edits change the runs of the store, and leave every bug in.
var edits = map[string]func(*replstore.Config){
	"longer-timeout":    func(c *replstore.Config) { c.Election += c.Election / 5 },
	"slower-sends":      beforeSending(func() { time.Sleep(time.Millisecond) }),
	"logging-goroutine": beforeSending(func() { go log.Print("sending a request") }),
}

func beforeSending(f func()) func(*replstore.Config) {
	return func(c *replstore.Config) {
		c.SetHook(func(point string) {
			if point == "sending" {
				f()
			}
		})
	}
}

func editNames() []string { return slices.Sorted(maps.Keys(edits)) }

func selectedEdit(t *testing.T) func(*replstore.Config) {
	if *editFlag == "" {
		return func(*replstore.Config) {}
	}
	if edits[*editFlag] == nil {
		t.Fatalf("-edit is %q, want one of %v", *editFlag, editNames())
	}
	return edits[*editFlag]
}

var (
	reproFlag = regexp.MustCompile(`-sim\.repro=\S+`)
	verdict   = regexp.MustCompile(`(not found again|still failing|undecided)[:,] .*`)
)

// TestOnlyFixesAreConfirmed hunts each planted bug. It replays the first repro without the bug, and with each edit.
func TestOnlyFixesAreConfirmed(t *testing.T) {
	tier.OnlyFull(t, "hunts ten bugs, and replays each four times")
	var tried, confirmed int
	for _, bug := range replstore.Bugs() {
		t.Run(string(bug), func(t *testing.T) {
			tried++
			withBug := "-bug=" + string(bug)
			report, _ := runCluster(t, "hunt", withBug, "-sim.hunt=1h")
			if !reproFlag.MatchString(report) {
				const longer = 6
				report, _ = runCluster(t, "longer-hunt", withBug, "-sim.hunt=1h", fmt.Sprint("-sim.runs=", fixSeeds*longer))
			}
			repro := reproFlag.FindString(report)
			if repro == "" {
				t.Skip("the hunt has not found the bug, so its fix counts as not confirmed")
			}
			report, passed := runCluster(t, "fix", repro)
			if strings.Contains(report, "too rare") { // the limit on runs is only there to save time
				_, passed = runCluster(t, "fix-without-limit", repro, "-sim.runs=")
			}
			if passed {
				confirmed++
			}
			for _, edit := range editNames() {
				// Minimizing would only add to the time.
				report, passed := runCluster(t, edit, repro, withBug, "-edit="+edit, "-sim.survey")
				if passed || !verdict.MatchString(report) {
					t.Errorf("%s is not rejected:\n%s", edit, report)
				}
			}
		})
	}
	t.Logf("%d of %d fixes are confirmed", confirmed, tried)
	if 10*confirmed < 9*tried {
		t.Error("want at least 9 in 10")
	}
}

// runCluster runs TestCluster in a new process, and logs its CPU time and its verdict. With -artifacts, its output is kept.
func runCluster(t *testing.T, name string, flags ...string) (output string, passed bool) {
	t.Helper()
	common := []string{"-test.run=^TestCluster$", "-test.artifacts", "-test.outputdir=" + t.ArtifactDir(), fmt.Sprint("-sim.runs=", fixSeeds)}
	cmd := exec.Command(os.Args[0], append(common, flags...)...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(t.ArtifactDir(), name+".txt"), out, 0o644); err != nil {
		t.Fatal(err)
	}
	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	t.Logf("%-17s %5.1f CPU s  %s", name, cpu.Seconds(), verdict.Find(out))
	return string(out), err == nil
}
