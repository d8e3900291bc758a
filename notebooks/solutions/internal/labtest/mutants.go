package labtest

import (
	"bufio"
	"go/ast"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
	"lightcone/notebooks/checks/judge"
	"lightcone/notebooks/solutions/internal/mutate"
)

// harmlessFile lists the mutants that keep full marks, one on each line. Lines that start with # give the reasons.
const harmlessFile = "testdata/harmless.txt"

// CheckMutants grades the mutants of the solution's gaps, and checks that exactly the harmless ones keep full marks. Below
// the full tier, it grades a sample.
func CheckMutants(t *testing.T, lab judge.Lab) {
	m := Copy(t, lab)
	combined, names, err := mutate.All(Read(t, lab.File), gaps(t, lab), m.importer(t))
	require.NoError(t, err)
	m.Write(t, lab.File, combined)
	m.Write(t, "switch.go", "package "+lab.Name+mutate.Switch)
	m.Shell(t, 0, "go test -c -o lab.test")
	require.Empty(t, m.firstLoss(t, ""), "the solution itself")

	harmless := harmlessMutants(t)
	for _, name := range harmless {
		if !slices.Contains(names, name) {
			t.Errorf("%s lists a mutant that does not exist: %s", harmlessFile, name)
		}
	}
	graded, survivors := 0, 0
	for i, name := range names {
		if i%tier.Size(25, 25, 1) != 0 {
			continue
		}
		graded++
		loss := m.firstLoss(t, name)
		if loss == "" {
			survivors++
		}
		switch listed := slices.Contains(harmless, name); {
		case loss == "" && !listed:
			t.Errorf("keeps full marks: %s", name)
		case loss != "" && listed:
			t.Errorf("is listed as harmless, but loses points: %s\n%s", name, loss)
		case loss != "":
			t.Logf("%s\n%s", name, loss)
		}
	}
	t.Logf("%d of %d mutants keep full marks", survivors, graded)
}

// gaps returns the names of the functions that students write.
func gaps(t *testing.T, lab judge.Lab) (names []string) {
	handout := Handout(t, lab, lab.File)
	for _, d := range parse(t, handout).Decls {
		if f, ok := d.(*ast.FuncDecl); ok && strings.Contains(handout[f.Pos()-1:f.End()-1], "// GAP") {
			names = append(names, f.Name.Name)
		}
	}
	require.NotEmpty(t, names)
	return names
}

func harmlessMutants(t *testing.T) []string {
	return slices.DeleteFunc(strings.Split(Read(t, harmlessFile), "\n"), func(line string) bool {
		return line == "" || strings.HasPrefix(line, "#")
	})
}

// importer reads the compiled packages that the module imports.
func (m Module) importer(t *testing.T) types.Importer {
	return importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(strings.TrimSpace(m.Shell(t, 0, "go list -export -f '{{.Export}}' "+path)))
	})
}

// firstLoss returns the first failure of the compiled tests with a mutant or with none, or "" if every stage passes.
func (m Module) firstLoss(t *testing.T, mutant string, flags ...string) string {
	// The first stage is the cheapest, and the last has the most checks.
	stages := slices.Clone(m.lab.Stages)
	slices.Reverse(stages[1:])
	for _, s := range stages {
		if failure := m.firstFailure(t, mutant, s.Test, flags); failure != "" {
			return failure
		}
	}
	return ""
}

// firstFailure runs one stage. It stops at the first failing seed, since minimizing would take most of the time.
func (m Module) firstFailure(t *testing.T, mutant, test string, flags []string) string {
	c := exec.Command(filepath.Join(m.dir, "lab.test"), "-test.run=^"+test+"$", "-sim.stall=2s") // some mutants loop forever
	c.Args = append(c.Args, flags...)
	c.Dir = m.dir
	c.Env = append(os.Environ(), mutate.Variable+"="+mutant, "GOGC=400", "GOMAXPROCS=1", "TMPDIR="+m.dir)
	out, err := c.StdoutPipe()
	require.NoError(t, err)
	c.Stderr = c.Stdout
	require.NoError(t, c.Start())
	var printed []string
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.Contains(lines.Text(), " failed: ") {
			_ = c.Process.Kill() // it may have ended by itself
			_ = c.Wait()
			return lines.Text()
		}
		printed = append(printed, lines.Text())
	}
	if err := c.Wait(); err != nil { // a coverage goal was not reached, or the process crashed
		return strings.Join(append(printed[:min(len(printed), 2)], err.Error()), "\n")
	}
	return ""
}
