// Package classics adds the algorithms of package protocols/classics, and their scenarios, to a catalog.
package classics

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	papers "lightcone/protocols/classics"
	"lightcone/protocols/declare"
)

// Classic is a protocol with its family and folder. Each of its bugs names the scenario in which to hunt it.
type Classic struct {
	declare.Protocol
	Family, Folder string
}

// All returns the classics, in the order of a course.
func All() (all []Classic) {
	for _, f := range papers.Families() {
		for _, p := range f.Protocols {
			for i := range p.Bugs {
				p.Bugs[i].Scenario = p.Name + "-hunt"
			}
			all = append(all, Classic{p, f.Name, papers.Folder(p)})
		}
	}
	return all
}

// Named returns the classics with the given names or folder names, or all classics if no name is given.
func Named(names ...string) (named []Classic, err error) {
	all := All()
	if len(names) == 0 {
		return all, nil
	}
	var known []string
	for _, c := range all {
		known = append(known, c.Name)
	}
	for _, name := range names {
		if i := slices.IndexFunc(all, func(c Classic) bool { return c.Name == name || c.Folder == name }); i >= 0 {
			named = append(named, all[i])
		} else {
			err = errors.Join(err, fmt.Errorf("classics: classic is %q, want %s", document.Shorten(name, 80), document.OneOf(name, known)))
		}
	}
	return named, err
}

// Catalog is like scenario.NewCatalog, but adds the classics and their scenarios. Those scenarios are not listed among
// the studies. A protocol with the name of a classic replaces that classic.
func Catalog(protocols []declare.Protocol, studies []scenario.Study) (*scenario.Catalog, error) {
	var unlisted []scenario.Study
	for _, c := range All() {
		if slices.ContainsFunc(protocols, func(p declare.Protocol) bool { return p.Name == c.Name }) {
			continue
		}
		protocols = append(slices.Clip(protocols), c.Protocol)
		for _, f := range c.Files() {
			unlisted = append(unlisted, f)
		}
	}
	catalog, err := scenario.NewCatalog(protocols, studies)
	if err != nil {
		return nil, err
	}
	return catalog.Knowing(unlisted), nil
}

// File is a scenario in the folder of a classic, as a scenario.Study.
type File struct {
	Path     string // such as ring/picture.yaml
	protocol string
}

// Files returns the scenarios of a classic.
func (c Classic) Files() (files []File) {
	paths, _ := fs.Glob(papers.Scenarios(), c.Folder+"/*.yaml") // the pattern is valid
	for _, p := range paths {
		files = append(files, File{p, c.Name})
	}
	return files
}

// Name returns the name by which the command runs the scenario.
func (f File) Name() string {
	switch base := strings.TrimSuffix(path.Base(f.Path), ".yaml"); base {
	case "picture":
		return f.protocol
	case "scenario":
		return f.protocol + "-hunt"
	default:
		return f.protocol + "-" + base
	}
}

// About returns the scenario's description.
func (f File) About() string { return document.About(f.Scenario()) }

// Scenario returns the scenario's text.
func (f File) Scenario() []byte {
	text, _ := fs.ReadFile(papers.Scenarios(), f.Path) // it is embedded
	return text
}

// Analyse adds no analysis.
func (File) Analyse(*scenario.Plan) (*scenario.Analysis, error) { return &scenario.Analysis{}, nil }
