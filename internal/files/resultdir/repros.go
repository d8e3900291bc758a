package resultdir

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/internal/files/atomicfile"
)

// repro is a file that can confirm the fix of a failure.
type repro struct {
	File
	failure string
}

func (r repro) wasKept() bool { return strings.HasPrefix(r.Name, "earlier-") }

// keepRepros copies the repros of the folder old to the folder fresh as earlier-N.json, unless fresh has their failures.
func keepRepros(old, fresh string) (hasKept bool, err error) {
	have := reprosIn(fresh)
	m, _ := readManifest(fresh)
	// Those that were kept before go first, so that a later repro of the same failure does not displace them.
	candidates := reprosIn(old)
	first := max(slices.IndexFunc(candidates, repro.wasKept), 0)
	kept := 0
	for _, r := range slices.Concat(candidates[first:], candidates[:first]) {
		// A run saves twice: before and after it is minimized. Its own repro of the same failure must not displace
		// the hunt's, which the first save has kept, and which has better rates.
		replaces := func(other repro) bool {
			isOfRun := other.Name == "minimized.json"
			return bytes.Equal(other.Data, r.Data) || other.failure == r.failure && !(r.wasKept() && isOfRun)
		}
		if slices.ContainsFunc(have, replaces) {
			continue
		}
		kept++
		r.Name = fmt.Sprintf("earlier-%d.json", kept)
		if err := writeFile(fresh, r.File); err != nil {
			return false, err
		}
		have = append(have, r)
		m.Files = append(m.Files, entry{r.Name, len(r.Data), checksum(r.Data)})
	}
	if kept == 0 {
		return false, nil
	}
	return true, relist(fresh, m.Files)
}

// relist replaces the list of files in a folder's manifest.
func relist(dir string, files []entry) error {
	name := filepath.Join(dir, ManifestName)
	var fields map[string]json.RawMessage
	data, err := os.ReadFile(name)
	if err := errors.Join(err, json.Unmarshal(data, &fields)); err != nil {
		return err
	}
	fields["files"], _ = json.Marshal(files) // texts and numbers cannot fail
	data, _ = json.MarshalIndent(fields, "", "  ")
	return errors.Join(atomicfile.Write(name, append(data, '\n'), 0o644), atomicfile.SyncDir(dir))
}

// reprosIn returns the repros in a folder that a hunt has made, or that have been minimized.
func reprosIn(dir string) (list []repro) {
	m, _ := readManifest(dir)
	for _, e := range m.Files {
		if filepath.Ext(e.Name) != ".json" {
			continue
		}
		data, _ := os.ReadFile(filepath.Join(dir, e.Name)) // the user may have deleted it
		if failure := failureOf(data); failure != "" {
			list = append(list, repro{File{e.Name, data}, failure})
		}
	}
	return list
}

// failureOf returns a text that tells the failure of a repro from others, or "" for any other file.
func failureOf(data []byte) string {
	if !bytes.Contains(data, []byte(`"recurrence"`)) {
		return ""
	}
	var repro struct {
		Scenario string
		Hunt     struct {
			Set        []string
			Recurrence struct {
				Failure, Needs string
				With, Without  []string
			}
		}
	}
	if json.Unmarshal(data, &repro) != nil || repro.Hunt.Recurrence.Failure == "" {
		return ""
	}
	return fmt.Sprintf("%q", repro)
}
