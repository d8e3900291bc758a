package site

import (
	"bytes"
	"cmp"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/studies/classics"
	"lightcone/protocols/declare"
	"lightcone/sim/trace"
)

//go:embed web
var web embed.FS

// Site describes the contents of a web page.
type Site struct {
	Catalog   *scenario.Catalog
	Scenarios []*scenario.Scenario // in addition to the catalog's; the page opens with the first
	Tours     []*Tour              // listed on the start page before the built-in tours; a tour replaces a built-in one of the same name
	Source    string               // the directory of lightcone's module
	Compiled  string               // a directory with a page of this version, whose simulators are reused; "" if there is none

	Own     []declare.Protocol // the protocols in Catalog that are not part of lightcone
	Program string             // the import path of the main package that passes Own to command.Main; it must be in the current module

	// Progress is called before Files compiles the simulators, and again as each one is finished. It may be nil.
	Progress func(done, all int)
}

// contents is what the page needs to know before it loads an engine.
type contents struct {
	Version, Program string
	Engines          map[string]string // keyed by protocol, unless its engine is "protocols"
	Scenarios        []entry
	Starters         []starter
	Tours            []*Tour
	Cover            *cover // nil if there is none
	OpensScenario    bool   // without a fragment, the page shows the first scenario instead of the start page
}

type entry struct {
	Group, Name, Source string
	Files               []scenario.Attachment
	About               string
}

// Files builds all the files of the page, including a manifest.
func (s *Site) Files() ([]result.File, error) {
	c, err := s.contents()
	if err != nil {
		return nil, err
	}
	files, err := s.engines()
	if err != nil {
		return nil, err
	}
	var stage, schema, listing bytes.Buffer
	names, err := fs.ReadDir(web, "web")
	for _, f := range names {
		data, bad := web.ReadFile("web/" + f.Name())
		files, err = append(files, result.File{Name: f.Name(), Data: data}), errors.Join(err, bad)
	}
	err = errors.Join(err, trace.WriteStage(&stage), json.Compact(&schema, s.Catalog.Schema()), json.NewEncoder(&listing).Encode(c))
	smallSchema, bad := compressed(schema.Bytes())
	err = errors.Join(err, bad)
	files = append(files, result.File{Name: "stage.html", Data: stage.Bytes()}, result.File{Name: "schema.json.gz", Data: smallSchema},
		result.File{Name: "contents.json", Data: listing.Bytes()})
	m := result.Manifest{Format: result.ManifestFormat, Version: scenario.Version, Scenario: c.Scenarios[0].Name, Set: []string{}, Files: result.Listing(files)}
	return append(files, result.File{Name: result.ManifestName, Data: result.Indented(m)}), err
}

// Compiles reports whether Files has to compile the simulators, which needs Go.
func (s *Site) Compiles() bool { return s.Compiled == "" || len(s.Own) > 0 }

func (s *Site) engines() ([]result.File, error) {
	progress := s.Progress
	if progress == nil {
		progress = func(int, int) {}
	}
	switch {
	case !s.Compiles():
		return precompiled(s.Compiled)
	case len(s.Own) > 0:
		return engines(s.Source, s.Program, progress)
	}
	return engines(s.Source, "", progress)
}

// precompiled reads the simulators of an existing page.
func precompiled(dir string) ([]result.File, error) {
	var c contents
	data, err := os.ReadFile(filepath.Join(dir, "contents.json"))
	if err != nil || json.Unmarshal(data, &c) != nil || c.Version != scenario.Version {
		return nil, fmt.Errorf("site: %s is not a page of version %s; unpack the release archive again", dir, scenario.Version)
	}
	var names []string
	for _, engine := range builtInEngines {
		names = append(names, engine+".wasm.gz")
	}
	var files []result.File
	for _, name := range append(names, "wasm_exec.js") {
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, fmt.Errorf("site: %w; unpack the release archive again", err)
		}
		files = append(files, result.File{Name: name, Data: data})
	}
	return files, nil
}

func (s *Site) contents() (*contents, error) {
	c := &contents{Version: scenario.Version, Program: s.Catalog.Program(), Starters: startersOf(s.Catalog)}
	c.Engines = map[string]string{"etcdraft": "etcd"}
	groups := map[string]string{"raft": "Raft", "etcdraft": "Raft", "services": "Systems of services"} // by protocol
	for _, p := range classics.All() {
		groups[p.Name] = "Classics"
	}
	for _, p := range s.Own {
		c.Engines[p.Name] = "own"
		groups[p.Name] = "Start here"
	}
	for _, own := range s.Scenarios {
		c.Scenarios = append(c.Scenarios, entry{"Start here", own.Name, own.Source(), own.Files(), own.About})
	}
	c.Scenarios = append(c.Scenarios, entry{"Start here", welcomeName, string(welcome), nil, document.About(welcome)})
	for _, study := range slices.Concat(s.Catalog.Studies(), s.Catalog.Unlisted()) {
		one, _, err := s.Catalog.Open(study.Name())
		if err != nil {
			return nil, err
		}
		if group := cmp.Or(groups[one.Protocol], "Protocols"); group != "Classics" || len(one.Vary) == 0 {
			c.Scenarios = append(c.Scenarios, entry{group, study.Name(), one.Source(), one.Files(), one.About})
		}
	}
	c.Tours, c.OpensScenario = withBuiltInTours(s.Catalog, s.Tours), len(s.Scenarios) > 0
	c.Cover = newCover(s.Catalog)
	return c, nil
}
