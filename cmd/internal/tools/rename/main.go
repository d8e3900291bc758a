// Command rename changes the module path of this repository from lightcone to the path under which it will be published.
// Run it in the root of a git checkout, then commit the result and tag it:
//
//	go run ./cmd/internal/tools/rename example.org/team/lightcone
package main

import (
	"bytes"
	"errors"
	"fmt"
	"go/format"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: go run ./cmd/internal/tools/rename MODULE-PATH")
		os.Exit(2)
	}
	if err := rename(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "rename:", err)
		os.Exit(1)
	}
}

func rename(to string) error {
	if err := module.CheckPath(to); err != nil {
		return fmt.Errorf("%w; want a path such as example.org/team/lightcone", err)
	}
	mod, err := os.ReadFile("go.mod")
	if err != nil {
		return fmt.Errorf("%w; run this in the root of the repository", err)
	}
	from := modfile.ModulePath(mod)
	tracked, err := exec.Command("git", "ls-files", "-z", "*.go", "*.go.txt", "*.py", "*.md", "*/go.mod", "Makefile").Output()
	if err != nil {
		return fmt.Errorf("git ls-files: %w; run this in a git checkout", err)
	}
	// All files are rewritten in memory first, so that an error leaves the checkout as it was.
	changed := map[string][]byte{"go.mod": bytes.Replace(mod, []byte("module "+from), []byte("module "+to), 1)}
	for name := range strings.SplitSeq(strings.TrimSuffix(string(tracked), "\x00"), "\x00") {
		old, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		text := rewrite(old, from, to)
		if filepath.Base(name) == "go.mod" { // a nested module names this one in its own path, a require and a replace
			text = regexp.MustCompile(`(?m)^(module |require |replace |\t)`+regexp.QuoteMeta(from)+`\b`).ReplaceAll(old, []byte("${1}"+to))
		}
		if bytes.Equal(text, old) {
			continue
		}
		if filepath.Ext(name) == ".go" {
			if text, err = format.Source(text); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
		changed[name] = text
	}
	for name, text := range changed {
		err = errors.Join(err, os.WriteFile(name, text, 0o644))
	}
	if err == nil {
		fmt.Printf("The module is now %s: %d files changed. Commit them and tag a version, then run\n  go install %[1]s/cmd/lightcone@TAG\n", to, len(changed))
	}
	return err
}

// rewrite replaces the module path in the import paths that a text mentions. It leaves other uses of the name alone, such as the
// command's name and the keys of file formats.
func rewrite(text []byte, from, to string) []byte {
	paths := regexp.MustCompile(`(?m)(^|[^\w./-])` + regexp.QuoteMeta(from) + `(/(?:(?:sim|protocols|models|cmd|experiments|notebooks|internal)\b|\.\.\.))`)
	return paths.ReplaceAll(text, []byte("${1}"+to+"${2}"))
}
