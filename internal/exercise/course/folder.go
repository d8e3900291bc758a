package course

import (
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
)

// maxFolderBytes limits the files of a folder's labs, since course.json holds them.
const maxFolderBytes = 16 << 20

// errNoLab is the error for a folder in which nothing looks like a lab.
var errNoLab = errors.New("the folder holds no lab, want a notebook such as 20-title.ipynb or a folder with a go.mod; lightcone lab new writes one, and a lab that is already packed needs --course")

// Folder is an instructor's folder with one or more labs.
type Folder struct {
	Dir  string
	Labs Labs
	// Moved has the name in Dir of each file that has another name in Labs.
	Moved map[string]string
}

// path returns the path of one of the labs' files, for messages.
func (f Folder) path(name string) string {
	if original, ok := f.Moved[name]; ok {
		name = original
	}
	return filepath.Join(f.Dir, filepath.FromSlash(name))
}

// ReadFolder reads the labs in a directory, and reports every file that is missing or misnamed. It ignores files that
// belong to no lab. module is the path of lightcone's Go module.
func ReadFolder(dir, module string) (Folder, error) {
	source := os.DirFS(dir)
	f := Folder{Dir: dir, Labs: Labs{}, Moved: map[string]string{}}
	notebooks, _ := fs.Glob(source, "*.ipynb")
	notebooks = slices.DeleteFunc(notebooks, func(name string) bool { return strings.HasPrefix(name, "solved-") || isHidden(name) })
	modules, _ := fs.Glob(source, "*/go.mod")
	if len(notebooks)+len(modules) == 0 {
		if _, err := fs.Stat(source, "go.mod"); err == nil {
			return f, fmt.Errorf("%s is a Go module, want the folder that holds the module and its folder solutions", dir)
		}
		return f, fmt.Errorf("%s: %w", dir, errNoLab)
	}
	var problems []error
	for _, pattern := range []string{"checks/*.py", "solutions/*.py", "scenarios", "support"} {
		problems = append(problems, f.read(source, pattern, isNotPackageMarker))
	}
	for _, name := range notebooks {
		problems = append(problems, f.readNotebookLab(source, name))
	}
	for _, name := range modules {
		problems = append(problems, f.readGoLab(source, path.Dir(name), module))
	}
	// The course selects the defaults, even if the scenarios were copied from the folder of another course.
	delete(f.Labs, defaultsFile)
	// A check without its notebook must not replace the check of a built-in lab.
	f.Labs = f.Labs.only(f.Labs.Names())
	return f, errors.Join(append(problems, f.checkSize())...)
}

// isNotPackageMarker leaves out the __init__.py that some editors add to a folder. The built-in labs have the right one.
func isNotPackageMarker(name string) bool {
	_, rest, _ := strings.Cut(name, "/")
	return rest != "__init__.py"
}

func isHidden(name string) bool { return strings.HasPrefix(name, ".") || name == "__pycache__" }

// read adds the wanted files that match a pattern, or are in a folder that does.
func (f Folder) read(source fs.FS, pattern string, wanted func(name string) bool) error {
	if err := Files(f.Labs).copyIf(source, pattern, wanted); err != nil {
		return fmt.Errorf("%s: %w", f.Dir, err)
	}
	return nil
}

func (f Folder) checkSize() error {
	var total int
	var largest string
	for name, text := range f.Labs {
		total += len(text)
		if len(text) > len(f.Labs[largest]) {
			largest = name
		}
	}
	if total > maxFolderBytes {
		return fmt.Errorf("%s: the labs have more than %d MB; remove or shrink this file, which is the largest", f.path(largest), maxFolderBytes>>20)
	}
	return nil
}

func (f Folder) readNotebookLab(source fs.FS, name string) error {
	lab := labOf(name)
	if lab == "" || lab == "0" {
		return fmt.Errorf("%s: the name does not start with a lab's number from 01 to 99; rename it as in 20-title.ipynb, or move it out of the folder",
			f.path(name))
	}
	if slices.Contains(f.Labs.Names(), lab) {
		return fmt.Errorf("%s: %s is also lab %s; keep one notebook for each number", f.path(name), f.Labs.page(lab), lab)
	}
	text, err := fs.ReadFile(source, name)
	if err != nil {
		return fmt.Errorf("%s: %w", f.Dir, err)
	}
	f.Labs[name] = string(text)

	// A small lab needs no subfolders, so the checks may also be next to the notebook.
	flat := "lab" + name[:2] + ".py"
	checks := "checks/" + flat
	_, isInSubfolder := f.Labs[checks]
	text, err = fs.ReadFile(source, flat)
	switch {
	case err == nil && isInSubfolder:
		return fmt.Errorf("%s: %s also holds the checks of lab %s; keep one of the two", f.path(flat), checks, lab)
	case err == nil:
		f.Labs[checks] = string(text)
		f.Moved[checks] = flat
	case !isInSubfolder:
		return fmt.Errorf("%s is missing; write the checks of %s there", f.path(checks), name)
	}
	return nil
}

var goLabName = regexp.MustCompile(`^[a-z][a-z0-9]*$`)

// checkGoLabName returns an error unless the name can be that of a lab's folder, file and package.
func checkGoLabName(lab string) error {
	if !goLabName.MatchString(lab) {
		return fmt.Errorf("the name of a Go lab is %q, want lower-case letters and digits, such as locks", lab)
	}
	if token.IsKeyword(lab) || lab == "main" || slices.Contains(sharedFolders, lab) {
		return fmt.Errorf("the name %q is reserved; give the Go lab another name", lab)
	}
	return nil
}

func (f Folder) readGoLab(source fs.FS, lab, module string) error {
	if err := checkGoLabName(lab); err != nil {
		return fmt.Errorf("%s: %w", f.path(lab), err)
	}
	isGoFile := func(name string) bool { return path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go") }
	problems := []error{f.read(source, lab, isHandedOut), f.read(source, "solutions/"+lab, isGoFile)}
	for _, required := range []struct{ name, content string }{
		{lab + "/README.md", "the instructions for students"},
		{lab + "/" + lab + ".go", "the file that students complete and hand in"},
		{lab + "/" + lab + "_test.go", "the lab's tests"},
		{goSolution(lab), "the solution"},
	} {
		if _, ok := f.Labs[required.name]; !ok {
			problems = append(problems, fmt.Errorf("%s is missing; put %s there", f.path(required.name), required.content))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(f.Labs)) {
		if labOf(name) != lab || !isCompiled(name) {
			continue
		}
		if _, err := parser.ParseFile(token.NewFileSet(), f.path(name), f.Labs[name], 0); err != nil {
			problems = append(problems, fmt.Errorf("%w; correct the syntax", err))
		}
	}
	return errors.Join(append(problems, f.relocate(lab+"/go.mod", module))...)
}

// relocate makes a go.mod find lightcone where the built-in labs do, instead of on the instructor's computer.
func (f Folder) relocate(name, module string) error {
	file, err := modfile.Parse(f.path(name), []byte(f.Labs[name]), nil)
	if err != nil {
		return fmt.Errorf("%w; correct the syntax", err)
	}
	if err := file.DropReplace(module, ""); err != nil {
		return err
	}
	if slices.ContainsFunc(file.Require, func(r *modfile.Require) bool { return r.Mod.Path == module }) {
		if err := file.AddReplace(module, "", "../..", ""); err != nil {
			return err
		}
	}
	file.Cleanup()
	f.Labs[name] = string(modfile.Format(file.Syntax))
	return nil
}

// Combine returns the labs of several folders. It is an error if two folders have the same lab, or if a shared file
// would change the labs of another folder or the built-in ones.
func Combine(builtIn Labs, folders []Folder) (Labs, error) {
	var problems []error
	all := Labs{}
	origins := map[string]string{} // paths, by name
	for _, f := range folders {
		var repeated []string
		for _, lab := range f.Labs.Names() {
			if slices.Contains(all.Names(), lab) {
				repeated = append(repeated, lab)
				problems = append(problems, fmt.Errorf("%s: %s is also lab %s; give one of them another number or name",
					f.path(f.Labs.page(lab)), origins[all.page(lab)], lab))
			}
		}
		for _, name := range slices.Sorted(maps.Keys(f.Labs)) {
			text := f.Labs[name]
			if slices.Contains(repeated, labOf(name)) {
				continue
			}
			if other, ok := builtIn[name]; ok && other != text && labOf(name) == "" {
				problems = append(problems, fmt.Errorf("%s: the built-in labs have another file with this name; rename yours", f.path(name)))
			} else if other, ok := all[name]; ok && other != text {
				problems = append(problems, fmt.Errorf("%s: %s has the same name and differs; rename one of them", f.path(name), origins[name]))
			}
			all[name] = text
			origins[name] = f.path(name)
		}
	}
	return all, errors.Join(problems...)
}

// Disturbed returns an error for each shared file of later that would change a lab of l which later does not replace.
// Students may already have handed in that lab. A lab is taken to use a file if it mentions the file's name.
func (l Labs) Disturbed(later Labs) error {
	var problems []error
	for _, shared := range slices.Sorted(maps.Keys(later)) {
		if old, ok := l[shared]; !ok || old == later[shared] || labOf(shared) != "" {
			continue
		}
		stem := strings.TrimSuffix(path.Base(shared), path.Ext(shared))
		for _, name := range slices.Sorted(maps.Keys(l)) {
			if lab := labOf(name); lab != "" && !slices.Contains(later.Names(), lab) && strings.Contains(l[name], stem) {
				problems = append(problems, fmt.Errorf("%s differs from the file that lab %s of the course uses; rename yours, or add the folder of lab %s to --lab", shared, lab, lab))
				break
			}
		}
	}
	return errors.Join(problems...)
}
