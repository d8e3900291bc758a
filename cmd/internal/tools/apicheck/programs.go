package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing/fstest"

	"golang.org/x/mod/modfile"
	"golang.org/x/tools/go/packages"
)

// userModule is the module path in the imports of the starters.
const userModule = "example.org/mine"

// copied lists the packages that users get as their own code: those below root that have a matching file. Each keeps its path
// from root, since the starters import their packages by it.
var copied = []struct{ root, match string }{
	{"cmd/internal/commands/scaffold", "_new*/main.go"},
	{"cmd/internal/commands/scaffold/_new", "*/declare.go"},
	{"cmd/internal/commands/scaffold/_newstore", "*/declare.go"},
	{"cmd/internal/commands/scaffold/nested", "_adapter/library_test.go"},
	{"experiments", "examples/*/doc.go"},
	{"protocols", "classics/*/declare.go"},
}

var (
	goBlock       = regexp.MustCompile("(?s)```go\n(.*?)```")
	packageClause = regexp.MustCompile(`(?m)^package (\w+)$`)

	undefinedName = regexp.MustCompile(`^undefined: (?:(\w+)\.)?\w+$`)
)

// checkPrograms puts the programs of a released tree into a user's module, and checks their types against the current tree.
func checkPrograms(released, current string) error {
	tree := os.DirFS(released)
	files := fstest.MapFS{}
	if err := errors.Join(addCopies(files, tree), addExamples(files, tree), addModule(files, current)); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "programs")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := os.CopyFS(dir, files); err != nil {
		return err
	}
	loaded, err := packages.Load(&packages.Config{Dir: dir, Tests: true, Mode: packages.LoadAllSyntax &^ packages.NeedTypesInfo}, "./...")
	if err != nil {
		return err
	}
	if len(loaded) == 0 {
		return errors.New("the latest release has no programs")
	}
	for p := range packages.Postorder(loaded) {
		for _, problem := range p.Errors {
			isExample := strings.HasPrefix(p.PkgPath, userModule+"/docs/")
			if !isExample || !isLeftToReader(p, problem) {
				err = errors.Join(err, problem)
			}
		}
	}
	return err
}

// isLeftToReader reports whether an error of an example is about a name that the reader defines, in the example's package or in
// another of the reader's own.
func isLeftToReader(p *packages.Package, problem packages.Error) bool {
	match := undefinedName.FindStringSubmatch(problem.Msg)
	if match == nil {
		return false
	}
	qualifier := match[1]
	return qualifier == "" || p.Imports[userModule+"/"+qualifier] != nil
}

func addCopies(files fstest.MapFS, tree fs.FS) error {
	for _, c := range copied {
		matches, _ := fs.Glob(tree, path.Join(c.root, c.match)) // the patterns are valid
		for _, match := range matches {
			names, _ := fs.Glob(tree, path.Join(path.Dir(match), "*.go"))
			for _, name := range names {
				isOurTest := strings.HasSuffix(name, "_test.go") && !strings.Contains(name, "/scaffold/")
				if isOurTest { // users get no copy of it
					continue
				}
				data, err := fs.ReadFile(tree, name)
				if err != nil {
					return err
				}
				// The go command skips a folder whose name begins with an underscore.
				files[strings.TrimLeft(strings.TrimPrefix(name, c.root), "/_")] = &fstest.MapFile{Data: data}
			}
		}
	}
	return nil
}

// addExamples adds the manual's Go files that import lightcone. The files of one page with one package name are a package.
func addExamples(files fstest.MapFS, tree fs.FS) error {
	// The patterns are valid.
	top, _ := fs.Glob(tree, "docs/*.md")
	nested, _ := fs.Glob(tree, "docs/*/*.md")
	for _, page := range slices.Concat(top, nested, []string{"README.md"}) {
		text, err := fs.ReadFile(tree, page)
		if err != nil {
			return err
		}
		for i, block := range goBlock.FindAllStringSubmatch(string(text), -1) {
			code := block[1]
			if clause := packageClause.FindStringSubmatch(code); clause != nil && strings.Contains(code, "/sim") {
				name := fmt.Sprintf("%s/%s/block%d.go", strings.TrimSuffix(page, ".md"), clause[1], i+1)
				files[name] = &fstest.MapFile{Data: []byte(code)}
			}
		}
	}
	return nil
}

// addModule adds a go.mod and a go.sum that require the module in a folder, and all that it requires.
func addModule(files fstest.MapFS, dir string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	text, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	if err != nil {
		return err
	}
	mod, err := modfile.Parse("go.mod", text, nil)
	if err != nil {
		return err
	}
	own := mod.Module.Mod.Path
	if err := errors.Join(mod.AddModuleStmt(userModule), mod.AddRequire(own, "v0.0.0"), mod.AddReplace(own, "", dir, "")); err != nil {
		return err
	}
	sums, err := os.ReadFile(filepath.Join(dir, "go.sum"))
	files["go.mod"] = &fstest.MapFile{Data: modfile.Format(mod.Syntax)}
	files["go.sum"] = &fstest.MapFile{Data: sums}
	return err
}
