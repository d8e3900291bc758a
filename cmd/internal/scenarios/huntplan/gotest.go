package huntplan

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host/huntshard"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// testBlock is the number of seeds per block of a Go test. Each seed starts a process, so blocks can be short.
const testBlock = 32

// The files that the plan of a Go test keeps in its directory.
const (
	binaryFile = "hunt.test"
	workerFile = "worker.test"
)

// Test is the part of a plan that describes the hunt of a Go test.
type Test struct {
	Package string   `json:"package"` // the import path
	Dir     string   `json:"dir"`     // the package's folder on the machine that made the plan
	Run     string   `json:"run"`     // the pattern of go test -run
	Tags    string   `json:"tags"`
	Race    bool     `json:"race"`
	Args    []string `json:"args,omitempty"` // the test's own flags
	Binary  string   `json:"binary"`         // the hash of binaryFile
	Worker  string   `json:"worker"`         // the hash of workerFile

	Code []huntshard.Code `json:"code,omitempty"`
}

func (t *Test) name() string { return path.Base(t.Package) }

func (t *Test) about() []string {
	lines := []string{
		fmt.Sprintf("tests %q of %s", t.Run, t.Package),
		fmt.Sprintf("tags %q, race %t", t.Tags, t.Race),
		"flags " + quoted(t.Args),
		"test binary " + t.Binary,
		"worker " + t.Worker,
	}
	for _, c := range t.Code {
		lines = append(lines, fmt.Sprintf("code of %q: %s, built with %s", cmp.Or(c.Package, t.Package), c.Hash, c.Go))
	}
	return lines
}

// TestHunt runs and merges the blocks of a Go test's hunt.
type TestHunt struct {
	test *Test
	dir  string // the absolute path of the folder with the binaries
}

// OpenTest checks that the binaries in dir are those of the plan.
func (p *Plan) OpenTest(dir string) (*TestHunt, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	err = errors.Join(
		checkBinary(filepath.Join(dir, binaryFile), p.Test.Binary),
		checkBinary(filepath.Join(dir, workerFile), p.Test.Worker),
	)
	if err != nil {
		return nil, err
	}
	return &TestHunt{test: p.Test, dir: dir}, nil
}

func checkBinary(name, want string) error {
	const fix = "copy the plan's whole directory, or run lightcone plan again"
	hash, err := hashFile(name)
	if err != nil {
		return fmt.Errorf("lightcone: %w; %s", err, fix)
	}
	if hash != want {
		return fmt.Errorf("lightcone: %s is not the binary that was planned; %s", name, fix)
	}
	info, err := os.Stat(name)
	if err == nil && info.Mode()&0o100 == 0 { // archives and CI artifacts drop the mode
		err = os.Chmod(name, info.Mode()|0o111)
	}
	if err != nil {
		return fmt.Errorf("lightcone: %s cannot be made executable: %w", name, err)
	}
	return nil
}

func hashFile(name string) (string, error) {
	data, err := os.ReadFile(name)
	return shortHash(data), err
}

// command returns the test binary, set up to perform one step.
func (h *TestHunt) command(ctx context.Context, r huntshard.Request) *exec.Cmd {
	r.Worker = filepath.Join(h.dir, workerFile)
	r.Code = h.test.Code
	request, _ := json.Marshal(r) // it has only strings and numbers
	args := append([]string{"-test.run=" + h.test.Run, "-test.timeout=0", "-test.v=true"}, h.test.Args...)
	cmd := exec.CommandContext(ctx, filepath.Join(h.dir, binaryFile), args...)
	cmd.Dir = h.dir
	if info, err := os.Stat(h.test.Dir); err == nil && info.IsDir() {
		cmd.Dir = h.test.Dir // as under go test, so that the test finds its testdata
	}
	cmd.Env = append(cmd.Environ(), huntshard.Variable+"="+string(request))
	cmd.WaitDelay = 5 * time.Second // a process that the test started may keep its output open
	return cmd
}

// failed describes a process that failed, with its output.
func failed(what string, err error, output []byte) error {
	return fmt.Errorf("%s: %w\n%s", what, err, bytes.TrimSpace(output))
}

// Record is the [Recorder] of the hunt. A record is a JSON array of the lines that the test wrote.
func (h *TestHunt) Record(ctx context.Context, seeds Seeds) ([]byte, error) {
	file, err := tempFile(nil)
	if err != nil {
		return nil, err
	}
	defer os.Remove(file)
	cmd := h.command(ctx, huntshard.Request{Record: file, First: seeds.First, Last: seeds.Last})
	cmd.Env = append(cmd.Env, "GOMAXPROCS=1")
	output, err := cmd.CombinedOutput()
	if err != nil {
		return nil, failed("the test failed outside its simulated runs", err, output)
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if len(data) == 0 {
		return nil, fmt.Errorf("no test called clustertest.Run on this machine\n%s", bytes.TrimSpace(output))
	}
	// Parallel tests write their lines in any order.
	return json.Marshal(slices.Sorted(strings.Lines(string(data))))
}

// CheckPrograms returns an error if the test's programs have other code on this machine than in the plan.
func (h *TestHunt) CheckPrograms(ctx context.Context) error {
	isProgram := func(c huntshard.Code) bool { return c.Package != "" }
	if !slices.ContainsFunc(h.test.Code, isProgram) {
		return nil
	}
	// The test compares its programs before it runs any range of seeds, even an empty one.
	_, err := h.Record(ctx, Seeds{First: 1, Last: 0})
	return err
}

// tempFile writes a temporary file, and returns its absolute path.
func tempFile(data []byte) (string, error) {
	dir, err := filepath.Abs(os.TempDir())
	if err != nil {
		return "", err
	}
	f, err := os.CreateTemp(dir, "lightcone-hunt-")
	if err != nil {
		return "", err
	}
	_, err = f.Write(data)
	if err := errors.Join(err, f.Close()); err != nil {
		return "", errors.Join(err, os.Remove(f.Name()))
	}
	return f.Name(), nil
}

// Merge has the test minimize the failures in the records of all blocks. The test prints its report and its progress, and
// writes the files of the failures to the folder out. An error means that there is no complete report.
func (h *TestHunt) Merge(ctx context.Context, records [][]byte, out string, report, progress io.Writer) (verdict sim.Verdict, err error) {
	var all bytes.Buffer
	calls := 0 // of clustertest.Run, in each block
	for i, record := range records {
		var lines []string
		if err := json.Unmarshal(record, &lines); err != nil {
			return sim.Undecided, fmt.Errorf("lightcone: a record of the shards cannot be read: %w", err)
		}
		if i > 0 && len(lines) != calls {
			return sim.Undecided, fmt.Errorf("lightcone: the tests called clustertest.Run %s for the first block of seeds, and %s for another; %s",
				prose.Count(calls, "time"), prose.Count(len(lines), "time"), sameTests)
		}
		calls = len(lines)
		all.WriteString(strings.Join(lines, ""))
	}
	if out, err = filepath.Abs(out); err != nil {
		return sim.Undecided, err
	}
	file, err := tempFile(all.Bytes())
	if err != nil {
		return sim.Undecided, fmt.Errorf("lightcone: %w", err)
	}
	defer os.Remove(file)
	merged, err := tempFile(nil)
	if err != nil {
		return sim.Undecided, fmt.Errorf("lightcone: %w", err)
	}
	defer os.Remove(merged)
	cmd := h.command(ctx, huntshard.Request{Merge: file, Merged: merged, Out: out})
	cmd.Stdout = report
	cmd.Stderr = progress
	err = cmd.Run()
	const testFailed = 1 // the exit code of package testing; a panic gives 2
	if err != nil && cmd.ProcessState.ExitCode() != testFailed {
		return sim.Undecided, fmt.Errorf("lightcone: the test of %s ended without a report: %w", h.test.Package, err)
	}
	passed := err == nil
	results, err := os.ReadFile(merged)
	if err != nil {
		return sim.Undecided, fmt.Errorf("lightcone: %w", err)
	}
	if refused(results) {
		return sim.Undecided, errors.New("lightcone: the shards have run other code than this machine has")
	}
	verdict = sim.Pass
	if !passed {
		verdict = verdictOfFailedTest(results, all.Bytes())
	}
	if n := bytes.Count(results, []byte("\n")); n != calls && verdict < sim.Liveness {
		// A test that is skipped passes, whatever its shards found.
		return sim.Undecided, fmt.Errorf("lightcone: the tests called clustertest.Run %s in the shards, and %s here; %s",
			prose.Count(calls, "time"), prose.Count(n, "time"), sameTests)
	}
	return verdict, nil
}

// refused reports whether a test has refused to merge its shards.
func refused(results []byte) bool {
	for line := range bytes.Lines(results) {
		var r huntshard.Result
		if json.Unmarshal(line, &r) == nil && r.Refused {
			return true
		}
	}
	return false
}

// verdictOfFailedTest returns the worst verdict in the results of a merge. If none says why the test failed, it failed
// outside its runs, or its binary is too old to give verdicts. The tallies of the shards then still show nondeterminism.
func verdictOfFailedTest(results, tallies []byte) sim.Verdict {
	worst := sim.Pass
	for line := range bytes.Lines(results) {
		var r huntshard.Result
		if json.Unmarshal(line, &r) == nil {
			worst = max(worst, r.Verdict)
		}
	}
	if worst != sim.Pass {
		return worst
	}
	for line := range bytes.Lines(tallies) {
		var tally struct{ Differ any }
		if json.Unmarshal(line, &tally) == nil && tally.Differ != nil {
			return sim.Nondeterminism
		}
	}
	return sim.Violation
}

// sameTests is the fix for tests that are skipped on some machines.
const sameTests = "give every machine the environment and the files that the tests need, so that none is skipped"
