package harness

import (
	"flag"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"

	"lightcone/internal/files/outdir"
	"lightcone/internal/text/quote"
)

// ReplayLine returns the command that reruns one seed of this test. The package must come before
// -sim.seed, because go test stops looking for packages at the first unknown flag.
func ReplayLine(t testing.TB, seed uint64) string {
	return ReplayFlags(t, fmt.Sprint("--sim.seed=", seed))
}

// RepeatLine returns the command that runs this test again, with the same flags for the simulator.
func RepeatLine(t testing.TB) string {
	flags := "-count=1"
	flag.Visit(func(f *flag.Flag) {
		if value := f.Value.String(); value != "" && strings.HasPrefix(f.Name, "sim.") || f.Name == "test.short" {
			flags += " " + ShellWord("--"+f.Name+"="+value)
		}
	})
	return ReplayFlags(t, flags)
}

// ReplayFlags is like ReplayLine, with other flags. Give a flag such as --sim.keep two dashes: with one, PowerShell
// splits it at the dot.
func ReplayFlags(t testing.TB, flags string) string {
	// Only this module's own tests have tiers; see package long.
	if tier := flag.Lookup("lightcone.long"); tier != nil && tier.Value.String() == "true" {
		flags += " --" + tier.Name
	}
	if tags := buildTags(); tags != "" { // without them, the package may lack the test
		flags += " " + ShellWord("-tags="+tags)
	}
	return fmt.Sprintf("go test %s %s %s", selection(t.Name()), ShellWord(packagePath()), flags)
}

// selection returns the flags that make go test run only one test or benchmark. The name tells them apart even if the test
// has been wrapped.
func selection(test string) string {
	pattern := quote.Shell(quote.RunPattern(test))
	if strings.HasPrefix(test, "Benchmark") {
		return "-run " + quote.Shell("^$") + " -bench " + pattern + " -benchtime 1x"
	}
	return "-run " + pattern
}

// One of these starts the build tags of a binary that package build has built. That package is in a higher layer.
const (
	kernelTags  = "lightcone_overlay,netgo,osusergo"
	handlersTag = "lightcone_handlers"
)

// HasKernel reports whether the running test was built for the simulated kernel.
func HasKernel() bool { return strings.HasPrefix(allTags(), kernelTags) }

// buildTags returns the user's build tags of the running test, separated by commas.
func buildTags() string {
	tags := strings.TrimPrefix(allTags(), kernelTags)
	tags = strings.TrimPrefix(tags, handlersTag)
	return strings.TrimPrefix(tags, ",")
}

func allTags() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	for _, setting := range info.Settings {
		if setting.Key == "-tags" {
			return setting.Value
		}
	}
	return ""
}

// ShellWord quotes a word for a shell, if it needs that.
func ShellWord(w string) string { return quote.ShellUnlessPlain(w, "_@%+=:,./-") }

// packagePath returns the import path of the package under test. A test cannot know where go test was started, and only that
// path works from every folder of a module or a workspace.
func packagePath() string {
	module := ModuleDir(PackageDir)
	relative, err := filepath.Rel(module, PackageDir)
	if err != nil {
		return "."
	}
	return path.Join(modulePath(module), filepath.ToSlash(relative))
}

var moduleDirective = regexp.MustCompile(`(?m)^\s*module[\s("]+([^\s"]+)`)

// modulePath returns the path of the module in a directory, or "" if it has none.
func modulePath(dir string) string {
	text, _ := os.ReadFile(filepath.Join(dir, "go.mod")) // a missing file has no directive
	if match := moduleDirective.FindSubmatch(text); match != nil {
		return string(match[1])
	}
	return ""
}

// ModuleDir returns the root of the module that holds a directory, or that directory if no module does.
func ModuleDir(start string) string {
	for dir := start; ; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
		if filepath.Dir(dir) == dir {
			return start
		}
	}
}

// OutputDir returns the directory for a failed test's files. It is the artifact directory with go test -artifacts, and
// otherwise a temporary directory that the test's next failure reuses.
func OutputDir(t testing.TB) string {
	if f := flag.Lookup("test.artifacts"); f != nil && f.Value.String() == "true" {
		return t.ArtifactDir()
	}
	return filepath.Join(outdir.For(PackageDir), outdir.Name(t.Name()))
}

// PackageDir is the directory of the package under test, before any test changes the working directory.
var PackageDir, _ = os.Getwd()

// SourceDir has the source of the running test. It is PackageDir, except that MovePackage does not change it.
var SourceDir = PackageDir
