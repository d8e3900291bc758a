//go:build linux

package tests

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
)

const goTest = "go test -vet=off "

func TestGoTestCacheSeesAChangedProgram(t *testing.T) {
	p := newProject(t, "changed-program")
	p.run(0, goTest+".")
	require.Contains(t, p.run(0, goTest+"."), "(cached)")
	p.apply("_broken")
	require.Contains(t, p.run(1, goTest+"."), "the value is lost")

	// The go command does not check files outside the test's module.
	p.apply(".")
	p.makeModule("e2e")
	p.write("e2e/db_test.go", strings.Replace(p.read("db_test.go"), "./cmd/db", "../cmd/db", 1))
	p.run(0, "cd e2e && "+goTest+".")
	p.apply("_broken")
	require.Contains(t, p.run(1, "cd e2e && "+goTest+"."), "the value is lost")
}

// onWorker returns the variable that makes a script run at the start of the n-th worker, in the worker's process.
func (p *project) onWorker(n int, script string) string {
	counter := filepath.Join(p.t.TempDir(), "count")
	wrapper := fmt.Sprintf(`case $1 in *.test)
	echo $$ >>%[1]s
	if [ "$(sed -n %[2]dp %[1]s)" = $$ ]; then %[3]s; fi
esac
exec "$@"`, counter, n, script)
	write(p.t, counter+".sh", wrapper)
	return fmt.Sprintf("LIGHTCONE_EXEC='sh %s.sh' ", counter)
}

func TestHuntResumesOnlyWithTheSameProgram(t *testing.T) {
	p := newProject(t, "changed-program")
	p.run(0, goTest+"-c -o hunt.test")
	const hunt = "GOMAXPROCS=1 ./hunt.test -sim.hunt=1h -sim.runs=40"
	interrupt := func() { require.Contains(t, p.run(1, p.onWorker(20, "kill -INT $PPID")+hunt), "was interrupted") }
	interrupt()
	require.Contains(t, p.run(0, hunt), "resuming after")

	interrupt()
	p.apply("_broken")
	require.Regexp(t, `(?s)hunt again: the code of the program ./cmd/db.*the value is lost`, p.run(1, hunt))

	interrupt()
	p.apply(".")
	require.Contains(t, p.run(0, hunt), "starting the interrupted hunt again")

	// A worker that the machine kills is neither a failure nor nondeterminism.
	p.run(0, p.onWorker(3, "kill -KILL $$")+hunt)
}

func TestShardsRunOnlyThePlannedCode(t *testing.T) {
	for name, c := range map[string]struct {
		plan  string
		merge int // the exit code after the code has changed
	}{
		"hunt":    {plan: "db.yaml --hunt --runs 102", merge: 2},
		"Go test": {plan: ". --hunt --run Value --runs 34", merge: 2},
		"sweep":   {plan: "db.yaml --seeds 4"}, // its merge runs nothing
	} {
		t.Run(name, func(t *testing.T) {
			p := newProject(t, "changed-program")
			plan := "lightcone plan --out p " + c.plan
			p.run(0, plan)
			p.run(0, "lightcone run p --shard 0/2")
			p.apply("_broken")
			require.Regexp(t, "the code of .* has changed", p.run(2, "lightcone run p --shard 1/2"))
			require.Contains(t, p.run(2, plan), "code of")
			p.apply(".")
			p.run(0, "lightcone run p --shard 1/2")
			p.run(0, "lightcone merge p")
			p.apply("_broken")
			p.run(2, "lightcone run p --shard 0/2") // although it has nothing left to run
			p.run(c.merge, "lightcone merge p --out again")
		})
	}
}

func TestSweepIsNotReusedForAChangedProgram(t *testing.T) {
	p := newProject(t, "changed-program")
	p.run(0, "lightcone sweep db.yaml --seeds 4")
	p.apply("_broken")
	require.Contains(t, p.run(2, "lightcone sweep db.yaml --seeds 4 --out out/db"), "code of db")
	require.Contains(t, p.run(1, "lightcone sweep db.yaml --seeds 4"), "these results go to out/db-")
	p.run(1, "lightcone sweep db.yaml --seeds 4 --fresh")
}

func TestRunsThatLoseDifferentDataHaveDifferentDigests(t *testing.T) {
	p := newProject(t, "changed-program")
	p.apply("_broken")
	require.NotContains(t, p.run(1, "lightcone hunt db.yaml --set start.spread=0s --runs 30 --keep-going"), "give the same run")

	p.replace("cmd/db/main.go", `log.Fatal("the value is lost")`, `log.Printf("read %q", data)`)
	logs := map[string]string{} // by digest
	for seed := range 8 {
		digest := group(t, `digest +(\w+)`, p.run(0, fmt.Sprint("lightcone run db.yaml --set start.spread=0s -v --out o --seed ", seed)))
		read := p.run(0, "grep -so 'read .*' o/db.log; rm -r o")
		if earlier, seen := logs[digest]; seen {
			require.Equal(t, earlier, read)
		}
		logs[digest] = read
	}
	require.Greater(t, len(logs), 1)
}

func TestReplaySaysThatTheProgramHasChanged(t *testing.T) {
	p := newProject(t, "changed-program")
	p.apply("_broken")
	p.run(1, "lightcone hunt db.yaml --out found")
	require.Regexp(t, `"program": "db",\s+"hash": "\w+",\s+"go": "go1\.`, p.read("found/repro.json"))
	p.run(1, "lightcone replay found/repro.json")
	p.apply(".")
	require.Contains(t, p.run(4, "lightcone replay found/repro.json --budget 1ns"), "the code of db has changed")
}

// The files in _released were written by lightcone 0.4.0 with _broken applied.
func TestFilesOfRealCodeFromVersion04Open(t *testing.T) {
	p := newProject(t, "changed-program")
	p.write(".git/HEAD", "") // the files name the programs from the root of their repository
	p.apply("_broken")
	p.apply("_released")
	require.Contains(t, p.run(1, "lightcone replay -v repro.json"), "the digest matches")
	require.Contains(t, p.run(4, "lightcone run hunt --shard 1/2 && lightcone merge hunt"), "102 pass") // nothing in it is random
	require.Regexp(t, `(?s)kept case testdata/kept/.*the value is lost`, p.run(1, goTest))
	out := p.run(1, goTest+"-sim.repro=test-repro.json")
	require.Contains(t, out, "the value is lost")
	require.NotContains(t, out, "the run differs")
}

func TestFailureIsTheSameUnderGoTestAndInAScenario(t *testing.T) {
	p := newProject(t, "changed-program")
	p.run(0, goTest+"-c -o db.test")
	for statement, symptom := range map[string]string{
		`panic("block 7 is bad")`: "panic: block N is bad",
		`os.Exit(3)`:              "exit status 3 at main.go:1",
	} {
		p.write("cmd/db/main.go", `package main; import "os"; func main() { os.Getpid(); `+statement+` }`)
		require.Regexp(t, `seed 1: violation\s+`+symptom, p.run(1, "./db.test -sim.seed=1"))
		require.Regexp(t, `"verdict": "violation",\s+"detail": "db at \S+ `+symptom, p.run(1, "lightcone run db.yaml --json"))
	}
}

func TestEditDuringATestDoesNotStayCached(t *testing.T) {
	p := newProject(t, "edit-during-run")
	p.run(0, goTest+"-count=1 -exec 'sh edit-and-undo.sh'")
	require.Contains(t, p.run(1, goTest+"-count=1"), "the index is corrupt")
}

func TestKeepingACaseReplacesNoOther(t *testing.T) {
	p := newProject(t, "keep-overwrites")
	p.run(1, goTest+"-sim.keep")
	p.apply("_first-fixed")
	p.run(1, goTest+"-sim.keep")
	p.run(1, goTest+"-sim.keep -sim.seed=1") // the same case again
	require.Regexp(t, `^.*index.*\n.*leases.*\n$`, p.run(0, "grep -h symptom testdata/kept/* | sort"))
}

func TestTwoModulesShareNoOutputFile(t *testing.T) {
	p := newProject(t, "two-modules")
	repro := func(module string) string {
		p.makeModule(module)
		return group(t, `repro: (\S+)`, p.run(1, "cd "+module+" && "+goTest))
	}
	require.NotEqual(t, repro("orders"), repro("billing"))
}

func TestCommandReadsGoFlags(t *testing.T) {
	p := newProject(t, "goflags-tags")
	p.run(0, "lightcone test")
	require.Contains(t, p.run(1, "GOFLAGS=-tags=integration lightcone test"), "TestIntegration")
	p.run(0, "GOFLAGS=-tags=integration lightcone test -tags other")

	p.write("mode_test.go", `package store; import "testing"; var mode string; func TestMode(t *testing.T) { t.Fatal("mode", mode) }`)
	p.write("settings", "GOFLAGS=-tags=integration '-ldflags=-X example.com/store.mode=strict'\n") // as go env -w writes it
	out := p.run(1, `unset GOFLAGS; GOENV="$PWD/settings" lightcone test`)
	require.Contains(t, out, "TestIntegration")
	require.Contains(t, out, "mode strict")
}

func TestFinalizerExcusesNoFailureOfATestThatCanPass(t *testing.T) {
	p := newProject(t, "parallel-excused")
	require.Regexp(t, `(?s)TestWrite: .*only in parallel with other tests.*the store is read-only`, p.run(1, "lightcone test"))
}

func TestPackageThatRunsNoTestIsNoPass(t *testing.T) {
	p := newProject(t, "testmain-exits")
	require.Contains(t, p.run(4, "lightcone test"), "No test has run")
	p.write("other/other_test.go", `package other; import "testing"; func TestOther(*testing.T) {}`)
	require.Contains(t, p.run(4, "lightcone test ./..."), "TestMain exits before it runs any test")
	p.write("store_test.go", `package store; import "testing"; func TestAll(t *testing.T) { t.SkipNow() }`)
	require.Contains(t, p.run(4, "lightcone test ./..."), "Every test of example.com/store is skipped")
}

func TestCommandChangesNoRealFile(t *testing.T) {
	p := newProject(t, "plain-writes")
	p.makeModule("module")
	out := p.run(1, "cd module && lightcone test")
	require.Equal(t, "original\n", p.read("fixtures/golden.txt"))
	p.run(1, "cd module && "+group(t, `replay: (.*)`, out))
}

func TestDelveStartsWithThePrintedCommand(t *testing.T) {
	tier.OnlyFull(t, "needs Delve, and builds the standard library without optimizations")
	debug := func(p *project, command, function string) {
		p.write("commands", "break "+function+"\ncontinue\nexit\n")
		command = strings.Replace(command, "dlv exec", "dlv exec --allow-non-terminal-interactive", 1)
		p.env = append(p.env, "XDG_CONFIG_HOME="+t.TempDir())
		require.Regexp(t, regexp.QuoteMeta(function)+`\(\) .*hits goroutine`, p.run(0, command+" <commands"))
	}
	p := newProject(t, "debug-path")
	debug(p, group(t, `debug: (.*)`, p.run(1, "lightcone test ./queue --runs 1 --debug --out found")), "queue.TestPop")
	p = newProject(t, "edit-during-run")
	debug(p, group(t, `(cd .* dlv exec .*)`, p.run(1, goTest+"-sim.seed=1 -sim.debug")), "store.serve")
}
