package course

import (
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/modfile"
)

// GoSource returns the modules of the given Go labs, and the packages of lightcone that they need, with the names that
// they have in source. A lab that is not in own is read from source.
func GoSource(source fs.FS, labs []string, own Labs) (Files, error) {
	files := Files{}
	if err := files.copy(source, "", "go.mod", "go.sum"); err != nil {
		return nil, err
	}
	module := modfile.ModulePath([]byte(files["go.mod"]))
	for _, lab := range labs {
		if err := files.copyLab(source, lab, own); err != nil {
			return nil, err
		}
	}
	pending := slices.DeleteFunc(slices.Sorted(maps.Keys(files)), func(name string) bool { return !isCompiled(name) })
	inLabs := slices.Clone(pending)
	for seen := map[string]bool{}; len(pending) > 0; pending = pending[1:] {
		name := pending[0]
		parsed, err := parser.ParseFile(token.NewFileSet(), name, files[name], parser.ImportsOnly)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(inLabs, name) { // a lab's folder is already complete
			if err := files.copyEmbedded(source, name); err != nil {
				return nil, err
			}
		}
		for _, spec := range parsed.Imports {
			imported, _ := strconv.Unquote(spec.Path.Value)
			if dir, ok := strings.CutPrefix(imported, module+"/"); ok && !seen[dir] {
				seen[dir] = true
				names, err := files.copyPackage(source, dir)
				if err != nil {
					return nil, fmt.Errorf("%w, which %s imports", err, strings.TrimPrefix(name, "notebooks/"))
				}
				pending = append(pending, names...)
			}
		}
	}
	return files, nil
}

// copyLab copies the module of a Go lab. It needs lightcone's go.sum, which must have been copied.
func (f Files) copyLab(source fs.FS, lab string, own Labs) error {
	dir := "notebooks/" + lab
	if slices.Contains(own.Names(), lab) {
		for name, text := range own {
			if strings.HasPrefix(name, lab+"/") {
				f["notebooks/"+name] = text
			}
		}
	} else if err := f.copyIf(source, dir, isHandedOut); err != nil {
		return err
	}
	if _, ok := f[dir+"/go.mod"]; !ok {
		return fmt.Errorf("%s/go.mod is missing", dir)
	}
	f[dir+"/go.sum"] = f["go.sum"] + f[dir+"/go.sum"]
	return nil
}

// isHandedOut reports whether students get a file of a Go lab's module. An editor's backup could hold the solution.
func isHandedOut(name string) bool {
	return strings.Contains(name, "/testdata/") || slices.Contains([]string{".go", ".mod", ".sum", ".md", ".png", ".svg"}, path.Ext(name))
}

func isCompiled(name string) bool {
	return path.Ext(name) == ".go" && !strings.Contains(name, "/testdata/")
}

var embedded = regexp.MustCompile(`(?m)^//go:embed (.*)`)

// copyEmbedded copies the files that a Go file embeds.
func (f Files) copyEmbedded(source fs.FS, name string) error {
	for _, m := range embedded.FindAllStringSubmatch(f[name], -1) {
		for pattern := range strings.FieldsSeq(m[1]) {
			if err := f.copy(source, "", path.Join(path.Dir(name), pattern)); err != nil {
				return err
			}
		}
	}
	return nil
}

// copyPackage copies a package's Go files, without its tests, and returns their names.
func (f Files) copyPackage(source fs.FS, dir string) (names []string, err error) {
	all, _ := fs.Glob(source, dir+"/*.go")
	for _, name := range all {
		if !strings.HasSuffix(name, "_test.go") {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("there is no package %s", dir)
	}
	return names, f.copy(source, "", names...)
}
