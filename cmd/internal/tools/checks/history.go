package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"strings"
	"time"
)

const (
	outDir      = "out/checks"
	historyFile = outDir + "/results.jsonl"
)

// result is one run of a check.
type result struct {
	Check   string    `json:"check"`
	Commit  string    `json:"commit"` // see currentCommit
	Began   time.Time `json:"began"`
	Passed  bool      `json:"passed"`
	Seconds float64   `json:"seconds"`
	CPU     float64   `json:"cpu_seconds"`
	Range   int       `json:"range,omitzero"`
}

// history has the latest result of each check.
type history map[string]result

func readHistory() (history, error) {
	h := history{}
	data, err := os.ReadFile(historyFile)
	if errors.Is(err, fs.ErrNotExist) {
		return h, nil
	}
	for line := range bytes.Lines(data) {
		var r result
		if json.Unmarshal(line, &r) == nil { // a line that was cut short only makes its check run again
			h[r.Check] = r
		}
	}
	return h, err
}

func (h history) add(r result) error {
	h[r.Check] = r
	file, err := os.OpenFile(historyFile, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(file).Encode(r), file.Close())
}

// noCommit stands for source that is not in git, or that has changed during a check. Its results are never reused.
const noCommit = "none"

// currentCommit returns the commit of the working tree. If files have changed, it adds a hash of the changes.
func currentCommit() string {
	head, err := git("rev-parse", "--short=12", "HEAD")
	changes, diffErr := git("diff", "HEAD")
	added, addedErr := git("ls-files", "-z", "--others", "--exclude-standard")
	if errors.Join(err, diffErr, addedErr) != nil {
		return noCommit
	}
	for name := range strings.SplitSeq(added, "\x00") {
		content, _ := os.ReadFile(name) // the name of an unreadable file still counts
		changes += name + string(content)
	}
	if changes == "" {
		return head
	}
	return fmt.Sprintf("%s+%.3x", head, sha256.Sum256([]byte(changes)))
}

// commitsSince returns a commit and those that lead from it to the current one.
func commitsSince(first string) ([]string, error) {
	if _, err := git("merge-base", "--is-ancestor", "--", first, "HEAD"); err != nil {
		return nil, fmt.Errorf("SINCE is %q, want an ancestor of the current commit", first)
	}
	later, err := git("rev-list", "--abbrev-commit", "--abbrev=12", "--ancestry-path", first+"..HEAD")
	own, ownErr := git("rev-parse", "--short=12", first+"^{commit}")
	return append(strings.Fields(later), own), errors.Join(err, ownErr)
}

func git(args ...string) (string, error) {
	out, err := exec.Command("git", args...).Output()
	return strings.TrimSpace(string(out)), err
}
