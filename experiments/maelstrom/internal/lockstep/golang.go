package lockstep

import (
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lightcone/sim/clustertest/nodebuild"
)

// slowBuild is the time after which a build is announced on standard error.
const slowBuild = 3 * time.Second

// openGo builds a Go program with a runtime that speaks the lockstep protocol. path is a file, a folder or a binary.
func openGo(path string, args []string) (Program, error) {
	source, err := goSource(path)
	if err != nil {
		return nil, err
	}
	cache, err := cacheDir()
	if err != nil {
		return nil, err
	}
	cache = filepath.Join(cache, "go")
	if err := os.MkdirAll(cache, 0o700); err != nil {
		return nil, err
	}
	notice := time.AfterFunc(slowBuild, func() {
		fmt.Fprintf(os.Stderr, "lightcone: compiling %s for virtual time; the first build also compiles Go's standard library, which can take a minute\n", source.Dir)
	})
	defer notice.Stop()
	binary, err := nodebuild.Build(source, cache)
	if err != nil && len(source.Files) > 0 && strings.Contains(err.Error(), "undefined") {
		if more := otherGoFiles(source); len(more) > 0 {
			source.Files = append(source.Files, more...)
			binary, err = nodebuild.Build(source, cache)
		}
	}
	if e, ok := errors.AsType[*nodebuild.UnsupportedError](err); ok {
		return nil, &unavailable{e.Why}
	} else if err != nil {
		return nil, err
	}
	return command{runtime: Go, argv: append([]string{binary}, args...), env: []string{"GOMAXPROCS=1", "TZ=UTC"}}, nil
}

func goSource(path string) (nodebuild.Program, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return goFolder(path)
	}
	if filepath.Ext(path) == ".go" {
		return nodebuild.Program{Dir: filepath.Dir(path), Files: []string{filepath.Base(path)}}, nil
	}
	return sourceOfBinary(path)
}

// goFolder returns the program in a folder. Outside a module, the go command needs the names of the files.
func goFolder(dir string) (nodebuild.Program, error) {
	pkg, err := build.ImportDir(dir, 0)
	if _, ok := errors.AsType[*build.NoGoError](err); ok {
		return nodebuild.Program{}, fmt.Errorf("%s is a folder without Go files; name the program itself", dir)
	}
	for parent := dir; !exists(filepath.Join(parent, "go.mod")); parent = filepath.Dir(parent) {
		if parent == filepath.Dir(parent) {
			return nodebuild.Program{Dir: dir, Files: slices.Concat(pkg.GoFiles, pkg.CgoFiles)}, nil
		}
	}
	return nodebuild.Program{Dir: dir}, nil
}

// otherGoFiles returns the other files in a program's folder that may belong to it: those without a func main.
func otherGoFiles(p nodebuild.Program) []string {
	pkg, _ := build.ImportDir(p.Dir, 0) // the compiler reports what is wrong with the files
	return slices.DeleteFunc(pkg.GoFiles, func(name string) bool {
		f, _ := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		return f == nil || f.Name.Name != "main" || slices.Contains(p.Files, name) || slices.ContainsFunc(f.Decls, func(d ast.Decl) bool {
			fn, ok := d.(*ast.FuncDecl)
			return ok && fn.Recv == nil && fn.Name.Name == "main"
		})
	})
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
