package build

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"lightcone/internal/host/patch"
)

// RunningTest builds the running test again, with the same settings. r.Package has the directory of its package, or is
// nil if that is r.Dir. r.Name is ignored.
func RunningTest(ctx context.Context, r Request) (*Binary, error) {
	self, ok := debug.ReadBuildInfo()
	if !ok {
		return nil, errNoBuildInfo
	}
	if r.Package == nil {
		r.Package = []string{"."}
	}
	r.Name = filepath.Base(absolute(r.Dir, r.Package[0])) + ".test"
	if runtime.GOOS == "windows" {
		r.Name += ".exe"
	}
	binary, err := Build(ctx, r.like(self))
	if err != nil {
		return nil, fmt.Errorf("cannot build the test with the simulated runtime: %w", err)
	}
	return binary, sameCode(ctx, self, binary)
}

var errNoBuildInfo = errors.New("the test binary has no build information: build it with go test")

// like returns the request with the settings that a binary has recorded.
func (r Request) like(self *debug.BuildInfo) Request {
	r.Flags = append([]string{"-tags=", "-race=false"}, r.Flags...) // the command line may have overridden GOFLAGS
	for _, s := range self.Settings {
		switch {
		case s.Key == "-tags":
			r.Flags = append(r.Flags, "-tags="+strings.TrimPrefix(s.Value, patch.HandlersTag))
		case s.Key == "-ldflags", s.Key == "-race", r.Kind == Handlers && (s.Key == "-gcflags" || s.Key == "-asmflags" || s.Key == "-trimpath"):
			r.Flags = append(r.Flags, s.Key+"="+s.Value)
		case strings.HasPrefix(s.Key, "GO"), strings.HasPrefix(s.Key, "CGO_"):
			r.Env = append(r.Env, s.Key+"="+s.Value)
		}
	}
	return r
}

// sameCode returns an error if the patched binary has another package or other dependencies than the running one.
func sameCode(ctx context.Context, self *debug.BuildInfo, binary *Binary) error {
	built, err := binary.buildInfo(ctx)
	if err != nil {
		return err
	}
	if built.Path != self.Path && !strings.HasPrefix(self.Path, "command-line-arguments") {
		return fmt.Errorf("the test is %s, but the working directory has %s: run the test in its package's directory", self.Path, built.Path)
	}
	versions := map[string]string{}
	for _, m := range built.Deps {
		versions[m.Path] = versionOf(m)
	}
	for _, m := range self.Deps {
		if v, ok := versions[m.Path]; ok && v != versionOf(m) {
			return fmt.Errorf("the test uses %s %s, but a plain build selects %s: pass flags such as -modfile in GOFLAGS", m.Path, versionOf(m), v)
		}
	}
	return nil
}

// buildInfo asks the go command what a binary has recorded. With package debug/buildinfo, every user of simtest would have to
// compile the readers of all executable formats.
func (b *Binary) buildInfo(ctx context.Context) (*debug.BuildInfo, error) {
	out, err := Output(b.tools.Go(ctx, "version", "-m", "-json", b.Path))
	if err != nil {
		return nil, err
	}
	info := &debug.BuildInfo{}
	return info, json.Unmarshal(out, info)
}

// versionOf includes the release that replaces a module. The path of a directory depends on where the go command runs.
func versionOf(m *debug.Module) string {
	if r := m.Replace; r != nil && strings.HasPrefix(r.Version, "v") {
		return fmt.Sprintf("%s => %s %s", m.Version, r.Path, r.Version)
	}
	return m.Version
}

// Retain keeps a binary of the cache for as long as this process runs. It does nothing for any other file.
func Retain(binary string) {
	if entry := filepath.Dir(binary); filepath.Dir(entry) == cacheDir() {
		_ = withCache(func(string) error { return use(entry) }) // a later use of the binary reports that it is gone
	}
}
