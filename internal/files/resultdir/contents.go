package resultdir

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
)

// ManifestName is the file that marks a folder as results.
const ManifestName = "manifest.json"

// Kind tells apart results that must not replace each other. Its values are for error messages.
type Kind string

// The kinds of results.
const (
	Run          Kind = "a run or a hunt"
	Sweep        Kind = "a sweep"
	Stress       Kind = "a stress test"
	Tolerates    Kind = "a table of tolerated faults"
	Exploration  Kind = "an exploration"
	Histories    Kind = "a check of histories"
	Availability Kind = "a block diagram"
	Page         Kind = "a web page"
)

// manifest has the fields that all manifests share, and those that identify a sweep.
type manifest struct {
	Format   string
	Version  string
	Scenario string
	Key      string
	About    []string
	Files    []entry
}

type entry struct {
	Name   string `json:"name"`
	Bytes  int    `json:"bytes"`
	SHA256 string `json:"sha256"`
}

func checksum(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }

// readManifest returns the manifest of a folder and the kind of its results, which is "" if it has none.
func readManifest(dir string) (m manifest, kind Kind) {
	data, err := os.ReadFile(filepath.Join(dir, ManifestName))
	if err != nil || json.Unmarshal(data, &m) != nil {
		return manifest{}, ""
	}
	switch m.Format {
	case "lightcone sweep 1":
		return m, Sweep
	case "lightcone stress 1":
		return m, Stress
	case "lightcone tolerates 1":
		return m, Tolerates
	case "lightcone results 1":
		return m, m.kindByFiles(dir)
	}
	return manifest{}, ""
}

// kindByFiles tells apart the results whose manifests have the format of a run. No released version records their kind.
func (m manifest) kindByFiles(dir string) Kind {
	lists := func(name string) bool {
		return slices.ContainsFunc(m.Files, func(e entry) bool { return e.Name == name })
	}
	switch {
	case lists("repro.json") && !isExploration(dir):
		return Run
	case lists("scenario.yaml"):
		return Exploration
	case lists("diagram.rbd"):
		return Availability
	case lists("index.html"):
		return Page
	case m.Scenario == "check":
		return Histories
	}
	return Run
}

// isExploration reports whether a folder with a repro is that of a model checker. The user may have moved the repro away.
func isExploration(dir string) bool {
	if repro, err := os.ReadFile(filepath.Join(dir, "repro.json")); err == nil {
		return bytes.Contains(repro, []byte(`"lightcone steps 1"`))
	}
	var summary struct{ Exhaustive *bool }
	data, _ := os.ReadFile(filepath.Join(dir, "summary.json"))
	return json.Unmarshal(data, &summary) == nil && summary.Exhaustive != nil
}

// Contents describes what a folder holds. The zero value describes a folder that is empty or missing.
type Contents struct {
	Kind       Kind
	Key        string   // identifies the runs of a sweep
	About      []string // describes the key
	Version    string   // of lightcone
	IsWhole    bool     // no file of the manifest is missing
	HasSummary bool     // summary.json is as it was written

	fingerprint string // a hash of all files
	unlisted    string // a file or folder that the manifest lacks
	edited      string // a file whose checksum differs from that in the manifest
}

// inspect compares the files in a folder with its manifest.
func inspect(dir string) (Contents, error) {
	m, kind := readManifest(dir)
	isListed := map[string]bool{".": true, ManifestName: kind != ""}
	for _, f := range m.Files {
		for name := f.Name; !isListed[name]; name = path.Dir(name) { // with its folders
			isListed[name] = true
		}
	}
	c := Contents{Kind: kind, Key: m.Key, About: m.About, Version: m.Version, IsWhole: kind != ""}
	sums := map[string]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if !isListed[name] {
			c.unlisted = name
			return fs.SkipAll
		}
		if err != nil || e.IsDir() {
			return err
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		sums[name] = checksum(data)
		return err
	})
	for _, f := range m.Files {
		sum, exists := sums[f.Name]
		if !exists {
			c.IsWhole = false
		} else if f.SHA256 != "" && sum != f.SHA256 {
			c.edited = f.Name
		} else if f.Name == "summary.json" {
			c.HasSummary = true
		}
	}
	if kind != "" {
		c.fingerprint = checksum(fmt.Append(nil, sums)) // fmt sorts the keys
	}
	return c, err
}
