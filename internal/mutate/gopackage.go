package mutate

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/internal/host/build"
)

// goFlags returns the flags that the go command takes from its settings, with some build tags. The variable GOFLAGS would replace
// those that go env -w has stored, so whoever sets it must begin with these.
func goFlags(ctx context.Context, tags string) (string, error) {
	if _, err := exec.LookPath("go"); err != nil {
		return "", errors.New("the go command is missing; install Go")
	}
	out, err := build.Output(exec.CommandContext(ctx, "go", "env", "GOFLAGS"))
	if err != nil {
		return "", err
	}
	// The cover tool does not see a file that only an overlay has.
	flags := append([]string{strings.TrimSpace(string(out)), "-cover=false"}, build.Flags(strings.Join(strings.Fields(tags), ","), "")...)
	return strings.Join(flags, " "), nil
}

// quotedFlag returns a flag as a word of GOFLAGS, which has quotes but no escapes.
func quotedFlag(flag string) string {
	if strings.Contains(flag, "'") {
		return `"` + flag + `"`
	}
	return "'" + flag + "'"
}

// goPackage is what go list says about a package.
type goPackage struct {
	Dir                       string
	GoFiles, CgoFiles         []string
	TestGoFiles, XTestGoFiles []string
	IgnoredGoFiles            []string // by their build constraints
}

func listPackage(ctx context.Context, pattern, goFlags string) (*goPackage, error) {
	if info, err := os.Stat(pattern); err == nil && !info.IsDir() {
		return nil, fmt.Errorf("%s is a file, want the folder of a Go package, such as ./lock", pattern)
	} else if err == nil && !filepath.IsAbs(pattern) {
		pattern = "./" + filepath.ToSlash(filepath.Clean(pattern)) // go would take a bare name for the standard library's
	}
	cmd := exec.CommandContext(ctx, "go", "list", "-json=Dir,GoFiles,CgoFiles,TestGoFiles,XTestGoFiles,IgnoredGoFiles", "--", pattern)
	cmd.Env = append(cmd.Environ(), "GOFLAGS="+goFlags)
	out, err := build.Output(cmd)
	if err != nil {
		return nil, err
	}
	var p goPackage
	decoder := json.NewDecoder(bytes.NewReader(out))
	if decoder.Decode(&p) != nil || decoder.More() {
		return nil, fmt.Errorf("%s is not a single package; name one, such as ./lock", pattern)
	}
	switch {
	case len(p.TestGoFiles)+len(p.XTestGoFiles) > 0:
		return &p, nil
	case slices.ContainsFunc(p.IgnoredGoFiles, func(name string) bool { return strings.HasSuffix(name, "_test.go") }):
		return nil, fmt.Errorf("build constraints exclude all tests of %s; give their tags with --tags", pattern)
	}
	return nil, fmt.Errorf("%s has no tests; name a package whose tests call %s", pattern, hunts)
}

const hunts = "simtest.Hunt, kvtest.Hunt, hunttest.Run or hunttest.Swarm"

func (p *goPackage) parse() (sources []*Source, _ error) {
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles, p.TestGoFiles, p.XTestGoFiles) {
		s, err := Parse(filepath.Join(p.Dir, name))
		if err != nil {
			return nil, err
		}
		sources = append(sources, s)
	}
	return sources, nil
}
