package command

import (
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/exercise/course"
	"lightcone/notebooks"
)

// notebooks/test_grading.py tests the grading itself, which needs Python.

func TestLabGradeReportsAllBadArguments(t *testing.T) {
	inEmptyDir(t)
	code, _, errs := lightcone(t, "lab", "grade", "absent", "--seeds", "9..3", "--timeout", "0s", "--memory", "1", "--workers", "-1", "--lab", "99", "--match", "ada")
	require.Equal(t, exitUsage, code)
	for _, want := range []string{"absent: ", `--seeds is "9..3"`, "--timeout is 0s", "--memory is 1,", "--workers is -1", `--lab is "99"`, `--match is "ada"`} {
		require.Contains(t, errs, want)
	}
	code, _, errs = lightcone(t, "lab", "mark")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "want new, pack or grade")
}

func TestLabGradeNeedsPython(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("grading needs Linux or macOS")
	}
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("ada.ipynb", nil, 0o644))
	t.Setenv("PATH", t.TempDir())
	code, _, errs := lightcone(t, "lab", "grade", "ada.ipynb")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "python3 is not on the PATH")
}

func TestLabPackReportsAllBadArguments(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("class.csv", []byte("ada\nada\n"), 0o644))
	code, _, errs := lightcone(t, "lab", "pack", "course", "--lab", "0,election", "--roster", "class.csv", "--course", "class.csv",
		"--linux-command", "class.csv", "--lightcone", ".")
	require.Equal(t, exitUsage, code)
	for _, want := range []string{`--lab is "0"`, "class.csv:2: ", "--course: class.csv is damaged", "--linux-command is", "need lightcone's source"} {
		require.Contains(t, errs, want)
	}
	require.NoDirExists(t, "course")
}

func TestLabPackRefusesALateClassList(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("class.csv", []byte("ada\n"), 0o644))
	code, _, errs := lightcone(t, "lab", "pack", "first", "--lab", "1", "--no-gradescope")
	require.Equal(t, exitPass, code, errs)
	code, _, errs = lightcone(t, "lab", "pack", "later", "--lab", "1", "--course", "first/teacher/course.json", "--roster", "class.csv")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "would change every student's parameters")
}

func TestTheStudentFolderHasNoAnswers(t *testing.T) {
	inEmptyDir(t)
	code, _, errs := lightcone(t, "lab", "pack", "course", "--lab", "01,election", "--no-gradescope")
	require.Equal(t, exitPass, code, errs)
	for _, name := range []string{"student/notebooks/01-the-missing-reply.ipynb", "student/notebooks/election/election.go",
		"student/simulator/sim/world.go", "teacher/notebooks/solutions/lab01.py", "teacher/notebooks/solutions/election/election.go"} {
		require.FileExists(t, "course/"+name)
	}
	require.NoError(t, fs.WalkDir(os.DirFS("course/student"), ".", func(name string, _ fs.DirEntry, err error) error {
		require.NotRegexp(t, `solution|^notebooks/(checks|grading|02-)|protocols/raft|replication`, name)
		return err
	}))
}

func TestTheStudentFolderHasNoKey(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("class.csv", []byte("name,login\nGrace Hopper,ghopper\n"), 0o644))
	code, _, errs := lightcone(t, "lab", "pack", "c", "--lab", "9", "--no-gradescope", "--secret", "open sesame", "--roster", "class.csv")
	require.Equal(t, exitPass, code, errs)
	taught, err := course.Read("c/teacher/course.json")
	require.NoError(t, err)
	require.NoError(t, filepath.WalkDir("c/student", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(name)
		require.NotRegexp(t, "(?i)open sesame|hopper|"+taught.Key, string(data), name)
		return err
	}))
	code, _, errs = lightcone(t, "lab", "pack", "x", "--course", "c/student/notebooks/course.json", "--lab", "9")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "is from a student folder")
	require.NoDirExists(t, "x")
}

func TestTheEmbeddedGraderHasNoSolutions(t *testing.T) {
	for _, name := range []string{"grading/__init__.py", "grading/__main__.py", "checks/__init__.py", "checks/lab01.py"} {
		_, err := fs.Stat(notebooks.Grader, name)
		require.NoError(t, err)
	}
	require.NoError(t, fs.WalkDir(notebooks.Grader, ".", func(name string, _ fs.DirEntry, err error) error {
		require.NotContains(t, name, "solution")
		return err
	}))
}

// The grader checks answers with --data-only, so the flag must not change the data.
func TestRunDataOnly(t *testing.T) {
	inEmptyDir(t)
	for _, args := range [][]string{{"--out", "all"}, {"--out", "data", "--data-only"}} {
		code, _, errs := lightcone(t, append([]string{"run", "small.yaml"}, args...)...)
		require.Equal(t, exitPass, code, errs)
	}
	all, err := os.ReadFile("all/trace.jsonl")
	require.NoError(t, err)
	data, err := os.ReadFile("data/trace.jsonl")
	require.NoError(t, err)
	require.Equal(t, string(all), string(data))
	for _, name := range []string{"trace.svg", "trace.html", "report.html", "report.md"} {
		require.FileExists(t, "all/"+name)
		require.NoFileExists(t, "data/"+name)
	}
}
