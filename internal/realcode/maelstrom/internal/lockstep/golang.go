package lockstep

import (
	"context"
	"errors"
	"fmt"
	"go/ast"
	gobuild "go/build"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/internal/host/build"
)

// openGo builds a Go program with a runtime that speaks the lockstep protocol. path is a file, a folder or a binary.
func openGo(path string, args []string) (Program, error) {
	source, err := goSource(path)
	if err != nil {
		return nil, err
	}
	binary, err := buildGo(source)
	if err != nil && len(source.Files) > 0 && strings.Contains(err.Error(), "undefined") {
		if more := otherGoFiles(source); len(more) > 0 {
			source.Files = append(source.Files, more...)
			binary, err = buildGo(source)
		}
	}
	if e, ok := errors.AsType[*build.UnsupportedError](err); ok {
		return nil, &unavailable{"Lockstep rebuilds a Go program, but " + e.Why + "."}
	} else if err != nil {
		return nil, fmt.Errorf("cannot build the Go program in %s:\n%w", source.Dir, err)
	}
	argv := append([]string{binary.Path}, args...)
	return command{runtime: Go, argv: argv, env: []string{"GOMAXPROCS=1", "TZ=UTC"}, code: binary.Code}, nil
}

func buildGo(source build.Node) (*build.Binary, error) {
	r := source.Request()
	r.Slow = func() {
		fmt.Fprintf(os.Stderr, "lightcone: compiling %s for virtual time; the first build also compiles Go's standard library, which can take a minute\n", source.Dir)
	}
	return build.Build(context.Background(), r)
}

func goSource(path string) (build.Node, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return goFolder(path)
	}
	if filepath.Ext(path) == ".go" {
		return build.Node{Dir: filepath.Dir(path), Files: []string{filepath.Base(path)}}, nil
	}
	return sourceOfBinary(path)
}

// goFolder returns the program in a folder. Outside a module, the go command needs the names of the files.
func goFolder(dir string) (build.Node, error) {
	pkg, err := gobuild.ImportDir(dir, 0)
	if _, ok := errors.AsType[*gobuild.NoGoError](err); ok {
		return build.Node{}, fmt.Errorf("%s is a folder without Go files; name the program itself", dir)
	}
	for parent := dir; !exists(filepath.Join(parent, "go.mod")); parent = filepath.Dir(parent) {
		if parent == filepath.Dir(parent) {
			return build.Node{Dir: dir, Files: slices.Concat(pkg.GoFiles, pkg.CgoFiles)}, nil
		}
	}
	return build.Node{Dir: dir}, nil
}

// otherGoFiles returns the other files in a program's folder that may belong to it: those without a func main.
func otherGoFiles(p build.Node) []string {
	pkg, _ := gobuild.ImportDir(p.Dir, 0) // the compiler reports what is wrong with the files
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
