package build

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
)

// FuzzFlag makes the go command instrument a test for fuzzing. With -c, the pattern does not matter.
const FuzzFlag = "-fuzz=."

// CheckKeptTest returns an error unless the source in r.Dir still gives the running binary, which go test -c has written
// to a file. r.Flags has the coverage flags.
func CheckKeptTest(ctx context.Context, r Request, file string) error {
	self, ok := debug.ReadBuildInfo()
	if !ok {
		return errNoBuildInfo
	}
	r.Package = []string{"."}
	b, err := newBuilder(ctx, r.like(self))
	if err != nil {
		return err
	}
	isCurrent := b.reproduces
	if slices.ContainsFunc(r.Flags, func(f string) bool { return strings.HasPrefix(f, "-coverpkg=") }) {
		isCurrent = b.predates // the binary depends on how the patterns were spelled, and where
	}
	switch current, err := isCurrent(ctx, file); {
	case err != nil:
		return fmt.Errorf("cannot rebuild %s; run it in its package's directory: %w", file, err)
	case !current:
		return fmt.Errorf("%s must rebuild itself, but the source in %s gives a different binary\n"+
			"    to test that source, run: go test\n"+
			"    to test this binary, run it where it was built, with unchanged source, and with flags such as -overlay in GOFLAGS", file, r.Dir)
	}
	return nil
}

// reproduces reports whether a build without the patch gives a binary with the same contents as a file.
func (b *builder) reproduces(ctx context.Context, file string) (bool, error) {
	kept, err := os.ReadFile(file)
	if err != nil {
		return false, err
	}
	work, err := newStage()
	if err != nil {
		return false, err
	}
	defer work.discard()
	rebuilt := filepath.Join(work.dir, filepath.Base(file))
	if err := os.WriteFile(rebuilt, kept, 0o755); err != nil { // the go command links nothing if this copy is up to date
		return false, err
	}
	args := slices.Concat([]string{"test", "-c", "-vet=off", "-o=" + rebuilt}, b.Flags, outputFlags(kept))
	cmd := b.tools.Go(ctx, args...)
	cmd.Env = append(cmd.Env, "GOROOT="+b.tools.settings["GOROOT"]) // a binary has this path, and not that of overlayableRoot
	if _, err := Output(cmd); err != nil {
		return false, err
	}
	current, err := os.ReadFile(rebuilt)
	return bytes.Equal(kept, current), err
}

// outputFlags returns the flags of the running binary that change its bytes, but that the patched build does not need.
func outputFlags(binary []byte) (flags []string) {
	// Only instrumented code links this function. Its name must not be a constant, which every binary would contain.
	if bytes.Contains(binary, fmt.Append(nil, "libfuzzerTraceCmp", 8)) {
		flags = append(flags, FuzzFlag)
	}
	self, _ := debug.ReadBuildInfo()
	for _, s := range self.Settings {
		switch {
		case s.Key == "vcs":
			flags = append(flags, "-buildvcs=true")
		case s.Key == "-asan", s.Key == "-msan", s.Key == "-pgo", s.Key == "-buildmode" && s.Value != "exe":
			flags = append(flags, s.Key+"="+s.Value)
		}
	}
	return flags
}

// predates reports whether all source files were written before a file.
func (b *builder) predates(ctx context.Context, file string) (bool, error) {
	inputs, err := b.readInputs(ctx)
	if err != nil {
		return false, err
	}
	built := stampOf(file).modified
	isNewer := func(source string) bool { return inputs.stamps[source].modified > built }
	return !slices.ContainsFunc(inputs.Files, isNewer), nil
}
