package harness

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"
)

func write(t *testing.T, name, text string) {
	require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
	require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
}

func keepFor(t *testing.T, tests ...string) (files []string) {
	for _, test := range tests {
		file, err := Kept{Test: test, Seed: 1}.Keep()
		require.NoError(t, err)
		files = append(files, file)
	}
	return files
}

func TestCaseWithoutATestGetsOneThatFails(t *testing.T) {
	MovePackage(t, t.TempDir())
	keepFor(t, "TestOld", "TestNew/part", "TestTagged", "BenchmarkNew")
	watched := func() (names []string) {
		for _, test := range watchKept([]testing.InternalTest{{Name: "TestNew"}}) {
			names = append(names, test.Name)
		}
		return names
	}
	require.Equal(t, []string{"TestNew"}, watched(), "without the source, nothing is known")
	require.NoError(t, RequireOwner("TestNew", "TestOld"))

	write(t, "a_test.go", "package a\n\n/*\nfunc TestOld() {}\n*/\nfunc TestNew() {}\nfunc BenchmarkNew() {}\n")
	write(t, "b_test.go", "//go:build slow\n\npackage a\n\nfunc TestTagged() {}\n")
	write(t, "testdata/kept/settings.json", "{}")
	require.Equal(t, []string{"TestNew", "TestOld"}, watched())
	require.ErrorContains(t, RequireOwner("TestNew", "TestOld/part"), "written for TestOld/part")
	require.NoError(t, RequireOwner("TestNew", "TestNew/other"))

	require.NoError(t, Kept{Test: "TestNew", Seed: 1}.Write("testdata/kept/TestOld-seed-1.json"))
	require.Equal(t, []string{"TestNew"}, watched())
	require.Equal(t, []string{filepath.Join(keptFolder, "TestOld-seed-1.json")}, KeptFiles("TestNew"), "the name of the file does not matter")

	write(t, "testdata/kept/TestOld-seed-1.json", "<<<<<<< HEAD")
	require.Equal(t, []string{"TestNew", damagedOwner}, watched())
}

// recorder is a test that collects its errors.
type recorder struct {
	testing.TB
	errors []string
}

func (*recorder) Name() string                        { return "TestA" }
func (r *recorder) Error(args ...any)                 { r.errors = append(r.errors, fmt.Sprint(args...)) }
func (r *recorder) Errorf(format string, args ...any) { r.Error(fmt.Sprintf(format, args...)) }

func TestOnlyACaseThatShouldHaveRunIsAnOrphan(t *testing.T) {
	MovePackage(t, t.TempDir())
	setFlag(t, "test.run", "")
	setFlag(t, "test.skip", "TestA/left_out")
	files := keepFor(t, "TestA/run", "TestA/left_out", "TestA/slow_one", "TestA/other_call")
	MarkRun(files[0])
	offer("TestA/other_call", Caller{Code: "Run(t, b)"})
	_, cases := keptByTest()
	for body, isExcused := range map[string]bool{
		`t.Run("slow one", func(t *testing.T) { t.Skip() })`:        true,
		`t.Run("slow one", nightly)`:                                true,
		`t.Run(row.name, nightly)`:                                  true,
		`t.Run("slow one", func(t *testing.T) {})`:                  false,
		`t.Run(row.name, func(t *testing.T) {})`:                    false,
		`t.Run("renamed", nightly); clustertest.Run(t, "slow one")`: false,
	} {
		write(t, "a_test.go", "package a\nfunc nightly(t *testing.T) { t.Skip() }\nfunc TestA(t *testing.T) {"+body+"}")
		r := &recorder{TB: t}
		requireRun(r, cases["TestA"], false)
		require.Contains(t, r.errors[0], "TestA/other_call no longer makes its call", body)
		if isExcused {
			require.Len(t, r.errors, 1, body)
		} else {
			require.Len(t, r.errors, 2, body)
			require.Regexp(t, `(?s)TestA/slow_one did not run.*t\.Skip`, r.errors[1], body)
		}
	}
}

func TestCheckFollowsEveryTestThatMayOwnACase(t *testing.T) {
	setFlag(t, "test.short", "false")
	for owner, first := range map[string]string{"TestStore": "TestStore", "Store survives": "TestOther"} {
		MovePackage(t, t.TempDir())
		write(t, "a_test.go", "package a")
		setFlag(t, "test.run", "")
		file := keepFor(t, owner)[0]
		tests := watchKept([]testing.InternalTest{
			{Name: first, F: func(*testing.T) {}},
			{Name: "TestStore", F: func(*testing.T) { MarkRun(file) }},
		})
		require.Len(t, tests, 2)
		for _, test := range tests {
			t.Run(test.Name, test.F)
		}
	}
}

func TestReproOfAScenarioIsAnOrphanUnlessATestThatWasLeftOutNamesIt(t *testing.T) {
	MovePackage(t, t.TempDir())
	const folder = "testdata/repros"
	write(t, folder+"/one.json", `{"scenario": "one"}`)
	write(t, "scenarios/one.yaml", "")
	nameOf := func(file string) string { return strings.TrimSuffix(filepath.Base(file), ".yaml") }
	for source, isExcused := range map[string]bool{
		`func BenchmarkX() {}`:                                                             false,
		`func TestTagged() { t.Skip("", "other") }`:                                        false,
		`func TestRan() { t.Skip(); run("scenarios/one.yaml") }`:                           false,
		`func TestRan() { print("scenarios") }; func TestTagged() {}`:                      false,
		`func TestRan(t T) { t.Run("a", func() { t.Skip(); run("scenarios/one.yaml") }) }`: true,
		`func TestRan() { replay("testdata/repros/*.json") }`:                              true,
		`func TestTagged() { run(file) }; const file = "../one.yaml"`:                      true,
		`func TestTagged() { runAll("scenarios") }`:                                        true,
		`func TestTagged() { runAll("scenarios/*.yaml") }`:                                 true,
	} {
		// Only this test is among the compiled ones.
		write(t, "a_test.go", "package a; "+strings.ReplaceAll(source, "TestRan", t.Name()))
		r := &recorder{TB: t}
		requireReprosRun(r, folder, nameOf, nil)
		require.Equal(t, isExcused, len(r.errors) == 0, source)
	}

	write(t, "a_test.go", "package a; func "+t.Name()+`() { run("scenarios/one.yaml") }`)
	requireReprosRun(t, folder, nameOf, []string{t.Name()})
}

func TestReproOfTheFlagMustBeRunByASelectedTest(t *testing.T) {
	MovePackage(t, t.TempDir())
	write(t, "repro.json", `{"scenario": "renamed"}`)
	*ReproFlag = "repro.json"
	defer func() { *ReproFlag = "" }()
	for _, isOwned := range []bool{false, true} {
		r := &recorder{TB: t}
		owner := func(*testing.T) {
			if isOwned {
				MarkRun("repro.json")
			}
		}
		// -run selects these names whenever it selects this test.
		tests := []testing.InternalTest{{Name: t.Name() + "/first", F: func(*testing.T) {}}, {Name: t.Name() + "/last", F: owner}}
		afterReplay(tests, func(_ testing.TB, file string) { requireReplayed(r, file) })
		for _, test := range tests {
			t.Run("", test.F)
		}
		require.Equal(t, isOwned, len(r.errors) == 0)
	}
}

// The go command does not promise the name of its list, so a new release of Go could silence every check.
func TestCompiledTestsAreFound(t *testing.T) {
	var names []string
	for _, test := range compiledTests() {
		names = append(names, test.Name)
	}
	require.Contains(t, names, t.Name())
	require.Zero(t, unsafe.Sizeof(mainTests), "it would replace a smaller variable of an ordinary program")
}
