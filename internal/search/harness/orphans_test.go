package harness

import (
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

func TestOnlyACaseThatShouldHaveRunIsAnOrphan(t *testing.T) {
	MovePackage(t, t.TempDir())
	setFlag(t, "test.run", "")
	setFlag(t, "test.skip", "TestA/left_out")
	files := keepFor(t, "TestA/run", "TestA/left_out", "TestA/skipped/inner", "TestA/no_call", "TestA/old")
	MarkRun(files[0])
	const output = `--- PASS: TestA (0.00s)
    --- PASS: TestA/no_call (0.00s)
    --- PASS: TestA/older (0.00s)
    --- SKIP: TestA/skipped (0.00s)`
	_, cases := keptByTest()
	problems := orphanedCases(cases["TestA"], func(test string) fate { return fateIn(output, test) })
	require.Len(t, problems, 2)
	require.ErrorContains(t, problems[0], "TestA/no_call no longer makes its call")
	require.ErrorContains(t, problems[1], "the package has no TestA/old")
	require.Equal(t, excused, fateIn("exec format error", "TestA/old"))
}

func TestReproOfAScenarioIsAnOrphanUnlessASkippedTestMayRunIt(t *testing.T) {
	MovePackage(t, t.TempDir())
	const folder = "testdata/repros"
	for _, name := range []string{"run", "present", "named", "gone"} {
		write(t, folder+"/"+name+".json", `{"scenario": "`+name+`"}`)
	}
	MarkRun(filepath.Join(folder, "run.json"))
	write(t, "testdata/present.yaml", "")
	write(t, "a_test.go", `package a; const file = "../named.yaml"`)
	nameOf := func(file string) string { return strings.TrimSuffix(filepath.Base(file), ".yaml") }
	require.Len(t, orphanedRepros(folder, nameOf, false), 3)

	problems := orphanedRepros(folder, nameOf, true)
	require.Len(t, problems, 1)
	require.ErrorContains(t, problems[0], "gone.json")

	write(t, "b_test.go", `package a; const own = "testdata/repros/*.json"`)
	require.Empty(t, orphanedRepros(folder, nameOf, false), "the tests read the folder themselves")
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
