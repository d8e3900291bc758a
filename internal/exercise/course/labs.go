package course

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/notebooks"
)

// Labs holds the files of some labs, by their names in a folder such as lightcone's notebooks. The names alone say which
// labs there are:
//
//	13-title.ipynb, checks/lab13.py, solutions/lab13.py, support/lab13.py    the notebook lab "13"
//	locks/*, solutions/locks/locks.go                                        the Go lab "locks"
//
// The labs share all other files, such as the scenarios.
type Labs Files

var (
	notebookName = regexp.MustCompile(`^(?:grading/version1/)?(\d\d)-[^/]*\.ipynb$`)
	moduleName   = regexp.MustCompile(`^(?:checks|solutions|support)/lab(\d\d)\.py$`)
)

// sharedFolders are the folders of notebooks that are not a Go lab.
var sharedFolders = []string{"checks", "grading", "handout", "labkit", "scenarios", "solutions", "support", "testdata"}

// BuiltIn returns lightcone's labs and its grader. A Go lab's module cannot be embedded, so [GoSource] adds it.
func BuiltIn() (Labs, error) {
	files := Files{}
	for _, embedded := range []fs.FS{notebooks.Grader, notebooks.Handout} {
		if err := files.copy(embedded, "", "*"); err != nil {
			return nil, err
		}
	}
	maps.DeleteFunc(files, func(name, _ string) bool { return strings.HasSuffix(name, "_test.go") })
	return Labs(files), nil
}

// labOf returns the lab that a file belongs to, or "" if the labs share the file.
func labOf(name string) string {
	for _, pattern := range []*regexp.Regexp{notebookName, moduleName} {
		if m := pattern.FindStringSubmatch(name); m != nil {
			return strings.TrimPrefix(m[1], "0")
		}
	}
	dir, _, isInFolder := strings.Cut(strings.TrimPrefix(name, "solutions/"), "/")
	if !isInFolder || slices.Contains(sharedFolders, dir) {
		return ""
	}
	return dir
}

// IsGo reports whether a lab is in Go. A notebook lab has a number for its name.
func IsGo(lab string) bool {
	_, err := strconv.Atoi(lab)
	return err != nil
}

// inGoModule reports whether a file is in the module that the students of a Go lab get.
func inGoModule(name string) bool {
	lab := labOf(name)
	return lab != "" && strings.HasPrefix(name, lab+"/")
}

func goSolution(lab string) string { return path.Join("solutions", lab, lab+".go") }

// HasGoSolution reports whether a folder has the solution of a Go lab.
func HasGoSolution(folder, lab string) bool {
	_, err := os.Stat(filepath.Join(folder, filepath.FromSlash(goSolution(lab))))
	return err == nil
}

// Names returns the names of the labs: the notebooks by number, and then the Go labs.
func (l Labs) Names() []string {
	var numbers, words []string
	for _, name := range slices.Sorted(maps.Keys(l)) {
		switch lab := labOf(name); {
		case notebookName.MatchString(name) && path.Dir(name) == ".":
			numbers = append(numbers, lab)
		case lab != "" && name == goSolution(lab):
			words = append(words, lab)
		}
	}
	return append(numbers, words...)
}

// With returns these labs and the later ones. A later lab replaces every file of an earlier lab with the same name.
func (l Labs) With(later Labs) Labs {
	replaced := later.Names()
	all := l.where(func(name string) bool { return !slices.Contains(replaced, labOf(name)) })
	maps.Copy(all, later)
	return all
}

// where returns the files whose names pass a test.
func (l Labs) where(keep func(name string) bool) Labs {
	kept := Labs{}
	for name, text := range l {
		if keep(name) {
			kept[name] = text
		}
	}
	return kept
}

// only returns the files of the given labs, and the shared files.
func (l Labs) only(labs []string) Labs {
	return l.where(func(name string) bool { return labOf(name) == "" || slices.Contains(labs, labOf(name)) })
}

// WithoutSolutions returns the files that may be on the disk while a student's code runs.
func (l Labs) WithoutSolutions() Labs {
	return l.where(func(name string) bool { return !strings.HasPrefix(name, "solutions/") })
}

// Under returns the files with a prefix before their names. It leaves out the Go modules, which need [GoSource].
func (l Labs) Under(prefix string) Files {
	files := Files{}
	for name, text := range l {
		if !inGoModule(name) {
			files[prefix+name] = text
		}
	}
	return files
}

// page returns the file that a student opens to start a lab.
func (l Labs) page(lab string) string {
	var notebook string
	for name := range l {
		if labOf(name) == lab && path.Dir(name) == "." {
			notebook = name
		}
	}
	return cmp.Or(notebook, lab+"/README.md")
}

// MarshalJSON encodes the files as a zip archive in base64. Some files are not text, and a student who opens course.json
// should not see the checks at a glance.
func (l Labs) MarshalJSON() ([]byte, error) {
	archive, err := Files(l).zip()
	if err != nil {
		return nil, err
	}
	return json.Marshal([]byte(archive))
}

// UnmarshalJSON reverses [Labs.MarshalJSON].
func (l *Labs) UnmarshalJSON(data []byte) error {
	var archive []byte
	if err := json.Unmarshal(data, &archive); err != nil {
		return err
	}
	files, err := unzip(archive)
	*l = Labs(files)
	return err
}

// Update adds or replaces all the files in source.
func (l Labs) Update(source fs.FS) error { return Files(l).copy(source, "", ".") }
