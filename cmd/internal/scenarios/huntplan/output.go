package huntplan

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/files/resultdir"
)

// outputFormat is the value of the format field in the manifest of a Go test's merged hunt.
const outputFormat = "lightcone hunt results 1"

// ReportFile is the file that holds the output of the test.
const ReportFile = "report.txt"

// manifest marks the folder of a merged hunt. Its keys are shared with the manifests of runs and sweeps.
type manifest struct {
	Format   string   `json:"format"`
	Scenario string   `json:"scenario,omitempty"`
	Key      string   `json:"key"`
	About    []string `json:"about"`
	Entries  []string `json:"entries"` // the files and folders that the merge wrote
}

// readManifest returns the manifest of a folder, or the zero manifest if it has none.
func readManifest(dir string) manifest {
	var m manifest
	data, err := os.ReadFile(filepath.Join(dir, result.ManifestName))
	if err != nil || json.Unmarshal(data, &m) != nil {
		return manifest{}
	}
	return m
}

// CheckOutput returns an error if a merge may not write to dir. Unless fresh is set, that includes a folder with other
// results.
func (p *Plan) CheckOutput(dir string, fresh bool) error {
	there := readManifest(dir)
	if p.Test == nil || there.Format != outputFormat {
		rule := resultdir.Rule{Discard: resultdir.DiscardIf(fresh, dir)}
		if _, err := rule.Check(dir); err != nil {
			return err
		}
	}
	// The hunt of a scenario saves one run, and replaces an earlier run of that scenario as lightcone hunt does.
	ownRun := p.Scenario != nil && there.Format == result.ManifestFormat && there.Scenario == p.Scenario.Name
	if fresh || there.Format == "" || there.Key == p.Key || ownRun {
		return nil
	}
	return fmt.Errorf("lightcone: %s holds other results and was left unchanged; "+
		"replace them with --fresh, or choose another directory with --out", dir)
}

// Output is the folder for the merged hunt of a Go test. The test writes its files in place, since its report names them.
type Output struct {
	plan    *Plan
	dir     string
	foreign []string // entries that no merge wrote
}

// PrepareOutput removes earlier results from a folder that passed [Plan.CheckOutput], and marks it as this hunt's.
func (p *Plan) PrepareOutput(dir string) (*Output, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("lightcone: %w", err)
	}
	there := readManifest(dir)
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("lightcone: %w", err)
	}
	o := &Output{plan: p, dir: dir}
	for _, e := range entries {
		if there.Format == outputFormat && !slices.Contains(there.Entries, e.Name()) {
			o.foreign = append(o.foreign, e.Name())
		} else if err := os.RemoveAll(filepath.Join(dir, e.Name())); err != nil {
			return nil, fmt.Errorf("lightcone: %w", err)
		}
	}
	return o, o.SaveManifest()
}

// SaveReport saves the output of the test.
func (o *Output) SaveReport(report []byte) error {
	return result.SaveFile(filepath.Join(o.dir, ReportFile), report)
}

// SaveManifest lists what has been written so far, so that a later merge may replace it.
func (o *Output) SaveManifest() error {
	entries, err := os.ReadDir(o.dir)
	if err != nil {
		return fmt.Errorf("lightcone: %w", err)
	}
	m := manifest{Format: outputFormat, Key: o.plan.Key, About: o.plan.About(), Entries: []string{}}
	for _, e := range entries {
		if e.Name() != result.ManifestName && !slices.Contains(o.foreign, e.Name()) {
			m.Entries = append(m.Entries, e.Name())
		}
	}
	return result.SaveFile(filepath.Join(o.dir, result.ManifestName), result.Indented(m))
}
