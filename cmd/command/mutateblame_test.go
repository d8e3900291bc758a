package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// verdictsOf returns the verdict on each change, and what has caught it.
func verdictsOf(t *testing.T, args ...string) map[string]string {
	t.Helper()
	a, _ := mutated(t, exitPass, args...)
	verdicts := map[string]string{}
	for _, m := range a.Mutants {
		verdicts[strings.ReplaceAll(m.Change, ", member.View{}", "")] = m.Verdict + " " + m.CaughtBy
	}
	return verdicts
}

func TestMutateIgnoresWhatIsNoMutant(t *testing.T) {
	inMutateModule(t)
	want := verdictsOf(t, "./samples/bank")
	require.Equal(t, "caught TestUnit", want["skip n.Balance += amount"])
	write := func(t *testing.T, name, text string) {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
	}
	otherTest := func(t *testing.T, body string) {
		write(t, "copy/a_test.go", "package bank\n\nimport (\n\t\"os\"\n\t\"testing\"\n)\n\nfunc TestFile(t *testing.T) {\n"+body+"\n}\n")
	}
	for name, prepare := range map[string]func(t *testing.T) (flags []string){
		"a test that passes once": func(t *testing.T) []string {
			otherTest(t, `if os.Mkdir("left", 0o755) != nil { t.Fail() }`)
			return nil
		},
		"a test that crashes from its fourth run on": func(t *testing.T) []string {
			otherTest(t, `runs, _ := os.ReadFile("runs"); os.WriteFile("runs", append(runs, 1), 0o644); if len(runs) >= 3 { os.Exit(3) }`)
			return nil
		},
		"output without a newline": func(t *testing.T) []string {
			edit(t, "copy/unit_test.go", "var n Node", `print("."); var n Node`)
			otherTest(t, `os.Stdout.WriteString("--- FAIL: TestFile\n.")`)
			return nil
		},
		"stored tags": func(t *testing.T) []string {
			edit(t, "copy/unit_test.go", "package bank", "//go:build slow\n\npackage bank")
			settings := filepath.Join(t.TempDir(), "env")
			write(t, settings, "GOFLAGS=-buildvcs=false -tags=slow\n")
			t.Setenv("GOENV", settings)
			t.Setenv("GOFLAGS", "")
			return nil
		},
		"given tags": func(t *testing.T) []string {
			edit(t, "copy/unit_test.go", "package bank", "//go:build slow\n\npackage bank")
			edit(t, "copy/hunt_test.go", "package bank", "//go:build sim\n\npackage bank")
			code, _, errs := lightcone(t, "mutate", "./copy")
			require.Equal(t, exitUsage, code)
			require.Contains(t, errs, "--tags")
			return []string{"--tags", "sim,slow"}
		},
		"a pattern with a subtest": func(*testing.T) []string { return []string{"--run", "TestHunt|TestUnit/x"} },
		"a view of its own": func(t *testing.T) []string {
			module, _ := shell(t, ".", "go list -m")
			imports := "package bank\n\nimport \"" + strings.TrimSpace(module) + "/copy/member\""
			write(t, "copy/member/member.go", "package member\n\ntype View struct{}\n")
			for _, file := range []string{"bank.go", "deposit.go", "unit_test.go"} {
				edit(t, "copy/"+file, "package bank", imports)
			}
			edit(t, "copy/deposit.go", "amount int", "amount int, _ member.View")
			edit(t, "copy/bank.go", "n.deposit(m.Amount", "n.deposit(m.Amount, member.View{}")
			edit(t, "copy/unit_test.go", "n.deposit(10", "n.deposit(10, member.View{}")
			return nil
		},
		"cgo": func(t *testing.T) []string {
			if _, err := exec.LookPath("gcc"); err != nil {
				t.Skip("cgo needs a C compiler")
			}
			edit(t, "copy/deposit.go", "package bank", "package bank\n\nimport \"C\"")
			return nil
		},
		"coverage, and an apostrophe": func(t *testing.T) []string {
			t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -cover")
			temp := filepath.Join(t.TempDir(), "o'b")
			require.NoError(t, os.Mkdir(temp, 0o755))
			t.Setenv("TMPDIR", temp)
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.NoError(t, os.RemoveAll("copy"))
			require.NoError(t, os.CopyFS("copy", os.DirFS("samples/bank")))
			require.Equal(t, want, verdictsOf(t, append(prepare(t), "./copy")...))
		})
	}
}

func TestMutateListsEveryUnnoticedChange(t *testing.T) {
	inMutateModule(t)
	a, _ := mutated(t, exitPass, "./samples/bank")
	_, out, _ := lightcone(t, "mutate", "./samples/bank")
	unnoticed := 0
	for _, m := range a.Mutants {
		if m.Verdict == "unnoticed" {
			unnoticed++
			require.Contains(t, out, m.Change)
		}
	}
	require.Greater(t, unnoticed, 1)
}

func TestMutateNeedsItsReports(t *testing.T) {
	inMutateModule(t)
	// The job of a mutant cannot create its file of reports, as on a full disk.
	edit(t, "samples/bank/hunt_test.go", `"fmt"`, `"fmt"; "os"; "strings"`)
	edit(t, "samples/bank/hunt_test.go", "func hunt(t *testing.T) {", `func hunt(t *testing.T) {
	if strings.Contains(os.Getenv("LIGHTCONE_MUTATE"), "\"Stage\":1") {
		os.RemoveAll(os.TempDir())
	}`)
	code, out, errs := lightcone(t, "mutate", "./samples/bank")
	require.Equal(t, exitUsage, code, out)
	require.Contains(t, errs, "could not save")
}

func TestMutateFailsIfAHuntsTestFailsByItself(t *testing.T) {
	inMutateModule(t)
	edit(t, "samples/bank/hunt_test.go", `"fmt"`, `"fmt"; "os"`)
	edit(t, "samples/bank/hunt_test.go", "func hunt(t *testing.T) {", `func hunt(t *testing.T) {
	if err := os.Mkdir("left", 0o755); err != nil {
		t.Fatal(err)
	}`)
	a, _ := mutated(t, exitFailed, "./samples/bank")
	require.Contains(t, a.Failure, "mkdir left")
	require.Empty(t, a.Mutants)
}
