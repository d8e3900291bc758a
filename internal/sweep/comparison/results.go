package comparison

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/runs"
	"lightcone/sim/measure"
)

// Results holds the contents of the results directory of a run or a sweep.
type Results struct {
	Dir      string
	Scenario string
	Version  string
	Seeds    string
	Digest   string
	Set      []string
	Source   string          // the scenario, in YAML
	Run      *result.Summary // nil for a sweep
	Sweep    *runs.Table     // nil for a single run

	olderRuns int // see sweep.Manifest
}

// resultsManifest has the fields of both kinds of manifest.
type resultsManifest struct {
	Format   string                `json:"format"`
	Version  string                `json:"version"`
	Scenario string                `json:"scenario"`
	Seed     uint64                `json:"seed"`
	Seeds    string                `json:"seeds"`
	Set      []string              `json:"set"`
	Digest   string                `json:"digest"`
	Files    []result.ManifestFile `json:"files"`

	OlderRuns int                     `json:"older_runs"`
	Rewritten bool                    `json:"rewritten"`
	Kinds     map[string]measure.Kind `json:"kinds"`
}

// ReadResults reads a directory that run or sweep wrote. It returns an error if dir is not such a directory, or lists
// every file that it needs and that does not match the manifest. Plots, reports and traces may be missing or changed.
func ReadResults(dir string) (*Results, error) {
	m, err := readManifest(dir)
	if err != nil {
		return nil, err
	}
	if err := intact(dir, m.Files); err != nil {
		return nil, err
	}
	r := &Results{Dir: dir, Scenario: m.Scenario, Version: m.Version, Seeds: m.Seeds, Digest: m.Digest, Set: m.Set}
	r.olderRuns = m.OlderRuns
	if m.Rewritten { // a further fault would otherwise count twice
		r.Set = nil
	}
	if m.Format == result.ManifestFormat {
		r.Seeds = fmt.Sprint(m.Seed)
		data, err := os.ReadFile(filepath.Join(dir, "summary.json"))
		if err == nil {
			err = json.Unmarshal(data, &r.Run)
		}
		if err != nil {
			return nil, fmt.Errorf("experiments: %s is not a run's summary: %w", filepath.Join(dir, "summary.json"), err)
		}
	} else {
		name := filepath.Join(dir, "runs.csv")
		data, err := os.ReadFile(name)
		if err != nil {
			return nil, fmt.Errorf("experiments: the runs of a sweep cannot be read: %w", err)
		}
		r.Sweep, err = runs.ReadCSV(name, bytes.NewReader(data))
		if err != nil {
			return nil, err
		}
		for _, metric := range r.Sweep.Measures {
			r.Sweep.Kinds = append(r.Sweep.Kinds, m.Kinds[metric.Name])
		}
		if err := r.readHistograms(m.Files); err != nil {
			return nil, err
		}
	}
	if r.Source, err = readSource(dir, r.Run != nil); err != nil {
		return nil, fmt.Errorf("experiments: the saved scenario cannot be read: %w", err)
	}
	return r, nil
}

// readHistograms adds the samples behind percentiles to the sweep, if the manifest lists them.
func (r *Results) readHistograms(files []result.ManifestFile) error {
	if !slices.ContainsFunc(files, func(f result.ManifestFile) bool { return f.Name == runs.HistogramsFile }) {
		return nil
	}
	name := filepath.Join(r.Dir, runs.HistogramsFile)
	data, err := os.ReadFile(name)
	if err != nil {
		return fmt.Errorf("experiments: the histograms of a sweep cannot be read: %w", err)
	}
	return r.Sweep.ReadHistograms(name, document.Decoded(data))
}

func readManifest(dir string) (m resultsManifest, err error) {
	name := filepath.Join(dir, result.ManifestName)
	data, err := os.ReadFile(name)
	switch info, missing := os.Stat(dir); {
	case errors.Is(err, fs.ErrNotExist), missing == nil && !info.IsDir():
		return m, noResults(dir)
	case err != nil:
		return m, fmt.Errorf("experiments: results %s cannot be read: %w", dir, err)
	}
	if err := json.Unmarshal(data, &m); err != nil {
		return m, fmt.Errorf("experiments: %s is damaged: %w", name, err)
	}
	if m.Format != result.ManifestFormat && m.Format != result.SweepFormat {
		return m, fmt.Errorf("experiments: %s has format %q, want %q or %q, which run and sweep write", name, m.Format, result.ManifestFormat, result.SweepFormat)
	}
	return m, nil
}

// noResults returns the error for a path that is not a results directory.
func noResults(dir string) error {
	const want = "want a results directory written by run or sweep"
	info, err := os.Stat(dir)
	switch {
	case err != nil:
		return fmt.Errorf("experiments: %s does not exist, %s", dir, want)
	case !info.IsDir():
		return fmt.Errorf("experiments: %s is a file, %s", dir, want)
	}
	if _, err := os.Stat(filepath.Join(dir, "journal")); err == nil {
		return fmt.Errorf("experiments: %s holds an unfinished sweep, %s; run the sweep's command again to resume it", dir, want)
	}
	return fmt.Errorf("experiments: %s has no %s, %s", dir, result.ManifestName, want)
}

// needed lists the files from which results are read.
var needed = []string{"repro.json", sweep.StudyFile, "summary.json", "runs.csv", runs.HistogramsFile}

// intact reports every needed file that does not match its manifest entry.
func intact(dir string, files []result.ManifestFile) error {
	var errs []error
	for _, f := range files {
		if f.Name != filepath.Base(f.Name) {
			errs = append(errs, fmt.Errorf("experiments: %s lists %q, want a plain name", filepath.Join(dir, result.ManifestName), f.Name))
			continue
		}
		if !slices.Contains(needed, f.Name) {
			continue
		}
		name := filepath.Join(dir, f.Name)
		size, sum, err := hashFile(name)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			errs = append(errs, fmt.Errorf("experiments: %s is missing, want the file that %s lists", name, result.ManifestName))
		case err != nil:
			errs = append(errs, fmt.Errorf("experiments: %s cannot be read: %w", name, err))
		case size != int64(f.Bytes):
			errs = append(errs, fmt.Errorf("experiments: %s is damaged: it has %d bytes, want %d, as %s says", name, size, f.Bytes, result.ManifestName))
		case sum != f.SHA256:
			errs = append(errs, fmt.Errorf("experiments: %s is damaged: its SHA-256 begins with %.12s, want %.12s, as %s says", name, sum, f.SHA256, result.ManifestName))
		}
	}
	return errors.Join(errs...)
}

func hashFile(name string) (size int64, sum string, err error) {
	f, err := os.Open(name)
	if err != nil {
		return 0, "", err
	}
	defer f.Close()
	h := sha256.New()
	size, err = io.Copy(h, f)
	return size, hex.EncodeToString(h.Sum(nil)), err
}

// readSource returns the scenario to which the overrides of some results apply. The scenario.yaml of a run already has them.
func readSource(dir string, isRun bool) (string, error) {
	if !isRun {
		data, err := os.ReadFile(filepath.Join(dir, sweep.StudyFile))
		return string(data), err
	}
	var repro struct{ Source string }
	data, err := os.ReadFile(filepath.Join(dir, "repro.json"))
	if err == nil {
		err = json.Unmarshal(data, &repro)
	}
	return repro.Source, err
}
