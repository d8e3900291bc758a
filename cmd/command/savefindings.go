package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"

	"lightcone/experiments/result"
)

// printThenSave prints findings before it saves them, so that a full disk loses only files. A reader that has gone away, as
// in lightcone hunt | head, must not cost the files either.
func printThenSave(print, save func() error) error {
	broken := make(chan os.Signal, 1)
	signal.Notify(broken, syscall.SIGPIPE)
	defer signal.Stop(broken)
	return errors.Join(print(), save())
}

// saveKeepingRepros is like Save. The directory may hold the repros of an earlier hunt, which confirm the fixes of their
// failures. Those whose failures the new files lack are kept, under new names.
func (c *command) saveKeepingRepros(dir string, files []result.File) error {
	var failures []string
	for _, f := range files {
		failures = append(failures, failureOfRepro(f))
	}
	var kept []result.File
	entries, _ := os.ReadDir(dir) // Save reports a directory that it cannot read
	for _, e := range entries {
		if filepath.Ext(e.Name()) != ".json" {
			continue
		}
		data, _ := os.ReadFile(filepath.Join(dir, e.Name()))
		failure := failureOfRepro(result.File{Name: e.Name(), Data: data})
		if failure != "" && !slices.Contains(failures, failure) {
			failures = append(failures, failure)
			kept = append(kept, result.File{Name: fmt.Sprintf("earlier-%d.json", len(kept)+1), Data: data})
		}
	}
	if len(kept) == 0 {
		return c.Save(dir, files)
	}
	files, err := result.Extend(files, kept)
	if err == nil {
		err = c.Save(dir, files)
	}
	if err == nil {
		c.Note("%s had the repros of other failures, which are now in %s", dir, filepath.Join(dir, "earlier-N.json"))
	}
	return err
}

// failureOfRepro returns a text that tells the failure of a hunt's repro from others, or "" for any other file.
func failureOfRepro(f result.File) string {
	if filepath.Ext(f.Name) != ".json" || !bytes.Contains(f.Data, []byte(`"recurrence"`)) {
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
	if json.Unmarshal(f.Data, &repro) != nil || repro.Hunt.Recurrence.Failure == "" {
		return ""
	}
	return fmt.Sprintf("%q", repro)
}
