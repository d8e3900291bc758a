package main

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// load returns the importable packages of a tree. It checks the types from the source, which takes a tenth as long as compiling.
func load(dir string) (*apidiff.Module, error) {
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.LoadAllSyntax&^packages.NeedTypesInfo | packages.NeedModule}, "./...")
	if err != nil {
		return nil, err
	}
	if packages.PrintErrors(loaded) > 0 || len(loaded) == 0 {
		return nil, fmt.Errorf("the packages in %s do not build", dir)
	}
	m := &apidiff.Module{Path: loaded[0].Module.Path}
	for _, p := range loaded {
		if !slices.Contains(strings.Split(p.PkgPath, "/"), "internal") {
			m.Packages = append(m.Packages, p.Types)
		}
	}
	return m, nil
}

// breaks reports the incompatible changes that match none of the patterns.
func breaks(baseline, current *apidiff.Module, patterns []string) error {
	accepted, err := regexp.Compile(strings.Join(append([]string{"^$"}, patterns...), "|"))
	if err != nil {
		return fmt.Errorf("%s: %w", rulesFile, err)
	}
	for _, change := range apidiff.ModuleChanges(baseline, current).Changes {
		if !change.Compatible && !accepted.MatchString(change.Message) && !isInternalMove(change.Message) {
			err = errors.Join(err, errors.New(change.Message))
		}
	}
	return err
}

// internalFolder matches the path of an internal package up to its name.
var internalFolder = regexp.MustCompile(`(\w+/)+internal/(\w+/)*`)

// isInternalMove reports whether the only change in a report is the folder of an internal package. No program can name the
// types of such a package, so none depends on its folder.
func isInternalMove(report string) bool {
	withoutFolders := internalFolder.ReplaceAllString(report, "internal/")
	_, change, _ := strings.Cut(withoutFolders, ": changed from ")
	before, after, isChange := strings.Cut(change, " to ")
	return isChange && before == after && withoutFolders != report
}
