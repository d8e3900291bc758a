//go:build linux

package tests

import (
	"encoding/xml"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// confirmations returns the commands of a report that confirm a fix.
func confirmations(report string) (commands []string) {
	for _, m := range regexp.MustCompile(`confirm a fix: (.*)`).FindAllStringSubmatch(report, -1) {
		commands = append(commands, m[1])
	}
	return commands
}

func TestFlakyBugsOfOneTestAreFixedOneByOne(t *testing.T) {
	const stock, receipt = "the stock is", "no receipt was sent"
	bugs := []struct{ flag, trace, message string }{
		{"oversells", "sold an item that was gone", stock},
		{"dropsPaid", "put back a paid item", stock},
		{"sendsLate", receipt, receipt},
	}
	p := newProject(t, "three-bugs")
	source := p.read("shop_test.go")
	out := p.run(1, "lightcone test --runs 300 --write-known known.txt")
	require.Contains(t, p.run(0, "lightcone test --runs 100 --seed 1000 --known known.txt"), "1 with known failures")

	// A repro belongs to the bug whose trace its shrunk run has, with its message.
	repros := map[string][]string{}
	for _, command := range confirmations(out) {
		file := strings.TrimPrefix(command, "lightcone test --repro ")
		log := p.run(0, "cat "+strings.TrimSuffix(file, ".json")+".log")
		failure := group(t, `"failure": "(.*)"`, p.run(0, "cat "+file))
		for _, b := range bugs {
			if strings.Contains(log, b.trace) && strings.Contains(failure, b.message) {
				repros[b.flag] = append(repros[b.flag], command)
			}
		}
	}
	for i, b := range bugs {
		require.NotEmpty(t, repros[b.flag], b.flag)
		require.LessOrEqual(t, len(repros[b.flag]), 2, b.flag)

		p.write("shop_test.go", strings.Replace(source, b.flag+" = true", b.flag+" = false", 1))
		verdict := p.run(0, repros[b.flag][0]+" --runs 200")
		require.Contains(t, verdict, "\nnot found again: ", b.flag)
		for _, other := range bugs {
			if other != b {
				require.Regexp(t, "a different failure, .*"+other.message, verdict, b.flag)
			}
		}
		next := bugs[(i+1)%len(bugs)]
		require.Contains(t, p.run(1, repros[next.flag][0]+" --shrink 0"), "\nstill failing", next.flag)
	}
}

func TestFlakyReportNamesEachFailure(t *testing.T) {
	p := newProject(t, "second-failure-dropped")
	out := p.run(1, "unset GITHUB_WORKSPACE; lightcone test --runs 60 --write-known known.txt --github --junit junit.xml")
	events := p.run(1, "lightcone test --runs 60 --shrink 0 -json")
	var junit struct {
		Failure string `xml:"testsuite>testcase>failure"`
	}
	require.NoError(t, xml.Unmarshal([]byte(p.read("junit.xml")), &junit))
	summary, _, _ := strings.Cut(out, "\n---")
	for line, message := range map[string]string{"25": "the worker of TestFirst is still there", "35": "the counter is not updated yet"} {
		for _, report := range []string{summary, events, junit.Failure, p.read("known.txt")} {
			require.Contains(t, report, message)
		}
		require.Regexp(t, `\n::error file=x_test.go,line=`+line+`,.*`+message, out)
	}
}

func TestFlakyRunHasSeveralFailures(t *testing.T) {
	p := newProject(t, "several-failures")
	const test = "lightcone test --runs 6 --shrink 0 --out found -skip Surprises"
	out := p.run(1, test+" -v --write-known known.txt")
	require.Regexp(t, `TestPanics: fails in 2 ways`, out)
	require.Regexp(t, `failure: x_test.go: the list is empty: `, p.read("known.txt"))
	require.NotContains(t, p.read("known.txt"), "reading its first item")
	require.Regexp(t, `failure: exit: log.Fatal.*; the disk is full\n`, p.read("known.txt"))
	require.Regexp(t, `failure: exit: log.Fatal.*; the port is taken\n`, p.read("known.txt"))

	// No repro replaces another, although they share a seed.
	commands := confirmations(out)
	require.Len(t, commands, 5)
	files, err := filepath.Glob(filepath.Join(p.dir, "found", "*", "*", "*.json"))
	require.NoError(t, err)
	require.Len(t, files, len(commands))

	p.replace("x_test.go", "package x", "package x\n\n// This shifts every line.")
	p.run(0, test+" --known known.txt")
	p.replace("x_test.go", "hangs = false", "hangs = true")
	require.Regexp(t, `TestHangs: fails in all 6 seeds\n(?s:.*)deadlock`, p.run(1, test+" --known known.txt"))
	require.Regexp(t, `1\. x_test.go:\d+: the sum is wrong\n.*\n +2\. deadlock`, p.run(1, test+" -run Hangs"))
}

func TestFlakyFailureWhileMeasuringIsReported(t *testing.T) {
	p := newProject(t, "several-failures")
	out := p.run(1, "lightcone test -run Surprises --runs 3")
	command := group(t, `also found, in a variation of seed \d+: x_test.go:\d+: the rare failure\n +confirm a fix: (.*)`, out)
	require.Regexp(t, `so is the failure.\s+--- FAIL: TestSurprises\s+x_test.go:\d+: the rare failure`, p.run(1, command+" --shrink 0"))
}

func TestFlakyKnownFailureHidesNoRegression(t *testing.T) {
	p := newProject(t, "known-hides-regression")
	const test = "lightcone test --shrink 0 --out found "
	p.replace("x.go", "n * 3", "n * 2")
	p.run(1, test+"--runs 100 --write-known known.txt")
	p.run(0, test+"--known known.txt")
	p.run(0, test+"--known without-rate.txt")

	p.replace("x.go", "n * 2", "n * 3")
	require.Regexp(t, `fails in all 20 seeds\n(?s:.*)x_test.go:15: want 4, got 6`, p.run(1, test+"--known known.txt"))

	p.replace("x.go", "n * 3", "n * 2")
	p.replace("x.go", "c.n.Add(1)", "")
	out := p.run(1, "rm -r found; "+test+"--known known.txt -p 1 2>/dev/null")
	require.Contains(t, out, "fails in all 20 seeds")
	require.Contains(t, out, "counts as new")
	require.Equal(t, out, p.run(1, "rm -r found; "+test+"--known known.txt -p 4 2>/dev/null"))
	require.Contains(t, p.run(1, test+"--known known.txt -json"), `"Action":"fail","Package":"example.com/store","Test":"TestCounters"`)
}

func TestFlakyKnownFailureMayHaveAnyBytes(t *testing.T) {
	p := newProject(t, "known-nul")
	p.run(1, "lightcone test --shrink 0 --write-known known.txt")
	require.NotContains(t, p.read("known.txt"), "\x00")
	p.run(0, "lightcone test --known known.txt")
}

func TestFlakyVerdictSaysThatAFailureNeedsMore(t *testing.T) {
	p := newProject(t, "confirm-weaker")
	confirm := confirmations(p.run(1, "lightcone test"))[0]
	p.replace("x_test.go", "pause = 0", "pause = 20")
	out := p.run(1, confirm)
	require.Regexp(t, `still failing.*; it now needs a delay of (19|20)[.\d]*ms instead of none, and its class is long-delay\n`, out)

	p.replace("x_test.go", "pause = 20", "pause = 1")
	require.NotEqual(t, confirmations(out), confirmations(p.run(1, confirm+" --shrink 0")), "one repro has replaced another")
}

func TestFlakyConfirmationEndsWithItsCounts(t *testing.T) {
	p := newProject(t, "confirm-progress")
	p.replace("x_test.go", "20<<20", "1<<20")
	confirm := confirmations(p.run(1, "lightcone test --runs 200 --shrink 0"))[0]
	p.replace("x_test.go", "fixed = false", "fixed = true")
	require.Regexp(t, `undecided: (?s:.*)raise --hunt or --budget`, p.run(4, confirm+" --hunt 1ms"))
	p.run(4, confirm+" --budget 1ms")

	// The first line of progress is the cue for the interrupt.
	p.replace("x_test.go", "sha256.Sum256", "for range 50 { sha256.Sum256")
	p.replace("x_test.go", "// some real work", "}")
	out := p.runWithProgress(4, "mkfifo progress; "+confirm+` -p 1 2>progress & exec <progress; grep -m 1 'of .* runs' && kill $! && wait $!`)
	require.Regexp(t, `trying .*: \d+ of \d+ runs\n`, out)
	require.Regexp(t, `undecided: failed .* now, but `, out)
}

func TestFlakyOrderNeedsNoRepetition(t *testing.T) {
	p := newProject(t, "leftover-worker")
	out := p.run(1, "lightcone test")
	require.Regexp(t, `\n  TestSecond: .*after TestFirst`, out)
	require.NotContains(t, out, "-count=2")
	seed := group(t, `TestSecond fails with seed (\d+) and --order `, out)
	p.run(1, "lightcone test --shrink 0 --seed "+seed+" --order "+group(t, ` and --order (\S+)`, out))
}

func TestFlakyLongScheduleGetsASecondAttempt(t *testing.T) {
	p := newProject(t, "long-schedule")
	// One seed in eight needs no second attempt.
	var out string
	for _, seed := range []string{"1", "2", "3", "4", "5"} {
		if out = p.run(1, "lightcone test -run BadLuck --scheduler uniform --shrink 400 --seed "+seed); !strings.Contains(out, "in 1 run\n") {
			break
		}
	}
	require.Regexp(t, `switches → 0, in \d+ runs\n +this run has other random choices than the seed`, out)
	require.Contains(t, out, "depends on the program's random numbers")
	require.Regexp(t, `Minimized: no switches`, p.run(1, confirmations(out)[0]))

	out = p.run(1, "lightcone test -run LateRace --scheduler uniform --runs 60 --no-orders --shrink 100")
	remaining := group(t, `(\d+) switches remain`, out)
	require.Regexp(t, `was delayed .*race_test.go:\d+.*; this is only the last of the `+remaining+` switches\n`, out)
	require.NotContains(t, out, "other random choices")
}
