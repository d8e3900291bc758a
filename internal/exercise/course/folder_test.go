package course

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// notebooks/test_own_labs.py tests the verification and the grading of labs, which need Python.

func written(t *testing.T, files Files) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		file := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
		require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	}
	return dir
}

func TestReadFolderReportsAllMistakes(t *testing.T) {
	_, err := ReadFolder(written(t, Files{
		"mine.ipynb": "", "13-a.ipynb": "", "13-b.ipynb": "", "14-a.ipynb": "", "lab14.py": "", "checks/lab14.py": "",
		"My-Lab/go.mod": "", "locks/go.mod": "modul x", "locks/locks.go": "package locks\nfunc {",
	}), "lightcone")
	require.Error(t, err)
	for _, want := range []string{
		"mine.ipynb: the name does not start with a lab's number", "checks/lab13.py is missing", "13-b.ipynb: 13-a.ipynb is also lab 13",
		"lab14.py: checks/lab14.py also holds", `"My-Lab", want lower-case`, "locks/go.mod:1: ", "locks/locks.go:2:",
		"locks/README.md is missing", "locks/locks_test.go is missing", "solutions/locks/locks.go is missing",
	} {
		require.Contains(t, filepath.ToSlash(err.Error()), want)
	}
	_, err = ReadFolder(written(t, Files{"ada.go": ""}), "lightcone")
	require.ErrorIs(t, err, errNoLab)
}

func TestAGoLabLeavesTheInstructorsComputer(t *testing.T) {
	files, err := NewGoLab("locks", "/home/a teacher/source", []byte("module lightcone\ngo 1.26.0\n"))
	require.NoError(t, err)
	leftovers := []string{"locks/locks.go~", "locks/.solved.go", "locks/out/run.svg", "checks/lab01.py", "solutions/__init__.py", "notes.md"}
	for _, name := range leftovers {
		files[name] = ""
	}
	folder, err := ReadFolder(written(t, files), "lightcone")
	require.NoError(t, err)
	require.Equal(t, []string{"locks"}, folder.Labs.Names())
	require.Contains(t, folder.Labs["locks/go.mod"], "replace lightcone => ../..\n")
	require.NotContains(t, folder.Labs["locks/go.mod"], "teacher")
	for _, name := range leftovers {
		require.NotContains(t, folder.Labs, name)
	}
}

func TestCombineRefusesFilesThatWouldChangeOtherLabs(t *testing.T) {
	builtIn := Labs{"scenarios/shop.yaml": "built in", "scenarios/cart.yaml": "built in"}
	_, err := Combine(builtIn, []Folder{
		{Dir: "a", Labs: Labs{"13-a.ipynb": "", "scenarios/shop.yaml": "mine", "scenarios/cart.yaml": "built in", "support/x.py": "a"}},
		{Dir: "b", Labs: Labs{"13-b.ipynb": "", "support/x.py": "b"}},
	})
	require.Error(t, err)
	require.Equal(t, `a/scenarios/shop.yaml: the built-in labs have another file with this name; rename yours
b/13-b.ipynb: a/13-a.ipynb is also lab 13; give one of them another number or name
b/support/x.py: a/support/x.py has the same name and differs; rename one of them`, filepath.ToSlash(err.Error()))
}

func TestAnOwnLabReplacesTheBuiltInOne(t *testing.T) {
	c := New("secret")
	c.Labs = []string{"4"}
	c.Own = Labs{
		"04-mine.ipynb": "{}", "checks/lab04.py": "mine", "solutions/lab04.py": "solved", "support/logo.png": "\x89\xff",
		"20-later.ipynb": "{}", "checks/lab20.py": "not handed out yet",
	}
	files, err := c.Pack(nil, nil)
	require.NoError(t, err)
	require.Equal(t, "mine", files["teacher/notebooks/checks/lab04.py"])
	require.Contains(t, files["student/notebooks/syllabus.md"], "(04-mine.ipynb)")
	for name := range files {
		require.NotRegexp(t, `04-how-long|support/lab04|^student/.*(20-later|checks|solutions)`, name)
	}

	dir := written(t, Files{"teacher.json": files["teacher/course.json"], "student.json": files["student/notebooks/course.json"]})
	teacher, err := Read(filepath.Join(dir, "teacher.json"))
	require.NoError(t, err)
	require.Equal(t, c.Own, teacher.Own)
	student, err := ReadOwn(filepath.Join(dir, "student.json"))
	require.NoError(t, err)
	require.Equal(t, Labs{"checks/lab04.py": "mine", "support/logo.png": "\x89\xff"}, student)
}

func TestTheBuiltInLabsAreAFolderOfLabs(t *testing.T) {
	builtIn, err := BuiltIn()
	require.NoError(t, err)
	folder, err := ReadFolder("../../../notebooks", "lightcone")
	require.NoError(t, err)
	require.Equal(t, folder.Labs.Names(), builtIn.Names())
	require.Subset(t, builtIn.Names(), []string{"1", "12", "election", "replication", "threads"})
}
