// Command moved checks that a program written against the packages of one source tree still builds with another tree,
// in which names may have become aliases for declarations in other packages:
//
//	go run ./cmd/moved OLDDIR NEWDIR lightcone/experiments lightcone/protocols
//
// It prints what was removed or changed and then exits with status 1. Status 2 means that a tree could not be read. New
// names, fields and methods are compatible. So are changes that break only unkeyed struct literals, as in Go's own
// compatibility promise. For packages whose declarations have not moved, golang.org/x/exp/cmd/apidiff does the same
// job.
package main

import (
	"errors"
	"fmt"
	"go/types"
	"io"
	"os"

	"golang.org/x/tools/go/packages"
)

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

func run(args []string, out, errs io.Writer) int {
	if len(args) < 3 {
		fmt.Fprintf(errs, "moved: got %d arguments, want at least 3: the directories of the old and the new tree, then packages\n", len(args))
		return 2
	}
	was, wasErr := load(args[0], args[2:])
	is, isErr := load(args[1], args[2:])
	if err := errors.Join(wasErr, isErr); err != nil {
		fmt.Fprintln(errs, err)
		return 2
	}
	var lines []string
	now := correspondence(was, is)
	for i, p := range was {
		for _, c := range changes(describe(p, nil), describe(is[i], now)) {
			lines = append(lines, p.Path()+": "+c)
		}
	}
	for _, l := range lines {
		fmt.Fprintln(out, l)
	}
	if len(lines) > 0 {
		return 1
	}
	return 0
}

// load loads the packages with the given paths from the tree at dir, in the same order.
func load(dir string, paths []string) ([]*types.Package, error) {
	mode := packages.LoadAllSyntax &^ packages.NeedTypesInfo // reading the source is much faster than compiling an old tree
	pkgs, err := packages.Load(&packages.Config{Mode: mode, Dir: dir}, paths...)
	if err != nil {
		return nil, fmt.Errorf("moved: %s: %w", dir, err)
	}
	var wrong []error
	found := map[string]*types.Package{}
	for _, p := range pkgs {
		for _, e := range p.Errors {
			wrong = append(wrong, fmt.Errorf("moved: %s: %w", dir, e))
		}
		found[p.PkgPath] = p.Types
	}
	if len(wrong) > 0 {
		return nil, errors.Join(wrong...)
	}
	list := make([]*types.Package, len(paths))
	for i, path := range paths {
		list[i] = found[path]
		if list[i] == nil {
			return nil, fmt.Errorf("moved: %s: got no package %s, want one", dir, path)
		}
	}
	return list, nil
}
