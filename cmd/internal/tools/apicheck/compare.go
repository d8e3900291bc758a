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

// needNotImport marks the comment of a package that is importable only because it was released that way.
const needNotImport = "Most programs need not import this package."

// api is the importable packages of a source tree.
type api struct {
	apidiff.Module
	closed []string // the folders of the packages with needNotImport
}

// load checks the types of a tree from its source, which takes a tenth as long as compiling it.
func load(dir string) (*api, error) {
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.LoadAllSyntax&^packages.NeedTypesInfo | packages.NeedModule}, "./...")
	if err != nil {
		return nil, err
	}
	if packages.PrintErrors(loaded) > 0 || len(loaded) == 0 {
		return nil, fmt.Errorf("the packages in %s do not build", dir)
	}
	a := &api{Module: apidiff.Module{Path: loaded[0].Module.Path}}
	for _, p := range loaded {
		folder := strings.TrimPrefix(p.PkgPath, a.Path+"/")
		if slices.Contains(strings.Split(folder, "/"), "internal") {
			continue
		}
		a.Packages = append(a.Packages, p.Types)
		for _, file := range p.Syntax {
			if strings.Contains(file.Doc.Text(), needNotImport) {
				a.closed = append(a.closed, folder)
			}
		}
	}
	return a, nil
}

// difference is what has changed since a release.
type difference struct {
	incompatible []string // the reports of apidiff
	added        []string // names such as "sim.Config.Seed"
}

func compare(released, current *api) (d difference) {
	for _, change := range apidiff.ModuleChanges(&released.Module, &current.Module).Changes {
		if !change.Compatible {
			d.incompatible = append(d.incompatible, change.Message)
		} else if name, isAdded := strings.CutSuffix(change.Message, ": added"); isAdded {
			d.added = append(d.added, strings.NewReplacer("./", "", "(*", "", ")", "").Replace(name))
		}
	}
	// A type with an alias in another package is reported for both.
	slices.Sort(d.added)
	d.added = slices.Compact(d.added)
	return d
}

// breaks reports the incompatible changes that no rule accepts.
func (r rules) breaks(old release, d difference) error {
	patterns := slices.Concat([]string{"^$"}, r.Accepted, old.Accepted)
	for _, folder := range old.Moved {
		patterns = append(patterns, `^\./`+folder+`\.[^:]+: changed from `)
	}
	accepted, err := regexp.Compile(strings.Join(patterns, "|"))
	if err != nil {
		return fmt.Errorf("%s: %w", rulesFile, err)
	}
	for _, report := range d.incompatible {
		if !accepted.MatchString(report) && !isInternalMove(report) {
			err = errors.Join(err, errors.New(report))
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

// unlisted reports the new exports of closed packages that the rules do not list, and the entries that are not new.
func (r rules) unlisted(d difference, current *api) (err error) {
	for _, name := range d.added {
		folder, _, _ := strings.Cut(name, ".")
		if slices.Contains(current.closed, folder) && !slices.Contains(r.Added, name) {
			err = errors.Join(err, fmt.Errorf("%s is a new export that users do not need; move it under internal, or list it in %s", name, rulesFile))
		}
	}
	for _, name := range r.Added {
		if !slices.Contains(d.added, name) {
			err = errors.Join(err, fmt.Errorf("%s is not a new export; remove it from %s", name, rulesFile))
		}
	}
	return err
}
