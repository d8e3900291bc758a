package simtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// searchFolders hold the code that takes a hunt from its seeds to its summary. Their subfolders count too.
var searchFolders = []string{
	"internal/text/progress",
	"internal/search",
	"sim/property",
	"sim/simtest",
}

// clockReaders lists the files of the search that may read the real clock, each with its reason. Real time may only give advice,
// stop a call that hangs, abandon a slow run, and obey -sim.hunt and -timeout. Any other use lets one seed have two verdicts.
var clockReaders = map[string]string{
	"internal/search/harness/deadline.go":             "finds the time until -timeout",
	"internal/search/harness/driver.go":               "makes the contexts that end before -timeout",
	"internal/search/harness/front.go":                "ends repros and kept cases before -timeout",
	"internal/search/harness/supervise/supervisor.go": "starts the watchdog",
	"internal/search/harness/supervise/watchdog.go":   "stops a call that hangs",
	"internal/text/progress/progress.go":              "prints progress at intervals",
	"internal/search/driver/driver.go":                "divides the time until -timeout between minimizing and measuring",
	"internal/search/driver/explain.go":               "divides the time until -timeout among the failures",
	"internal/search/mutant/try.go":                   "stops a mutant whose memory grows without bound",
	"internal/search/recheck.go":                      "ends a confirmation with -sim.hunt",
	"internal/search/recurrence.go":                   "divides the time until -timeout among the steps that measure a rate",
	"internal/search/slow/probe.go":                   "looks at a run once a second",
	"internal/search/slow/watch.go":                   "times a slow run, and abandons it without a verdict",
	"internal/search/status.go":                       "names a seed that is slow",
	"internal/search/run.go":                          "finds a share of the time until a deadline",
	"internal/search/timeline/hang.go":                "stops a call that hangs in a state that never occurred",
	"sim/simtest/found.go":                            "ends a report before -timeout",
	"sim/simtest/kept.go":                             "ends the replay of a new file before -timeout",
	"sim/simtest/huntseeds.go":                        "ends the search with -sim.hunt, or before -timeout",
	"sim/simtest/longruns.go":                         "ends long runs with -sim.hunt",
	"sim/simtest/newprocess.go":                       "ends the replay in a new process before -timeout",
	"sim/simtest/diagram.go":                          "ends the recording of a diagram before -timeout",
	"sim/simtest/storm.go":                            "ends the report of a storm before -timeout",
	"sim/simtest/summary.go":                          "ends the reruns for advice before -timeout",
	"sim/simtest/supervised.go":                       "ends the pilot runs before -timeout",
}

// clockFunctions lists, by import path, the functions that read the clock or wait for it.
var clockFunctions = map[string][]string{
	"time":                              {"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick", "NewTimer", "NewTicker"},
	"context":                           {"WithTimeout", "WithTimeoutCause", "WithDeadline", "WithDeadlineCause"},
	"syscall":                           {"Gettimeofday", "Getrusage", "Time", "Times"},
	"lightcone/internal/search/harness": {"TimeLeft", "WithinTimeout"},
	"lightcone/internal/search":         {"Share"},
}

func TestOnlyListedFilesReadTheClock(t *testing.T) {
	module := os.DirFS("../..")
	var readers []string
	for _, folder := range searchFolders {
		err := fs.WalkDir(module, folder, func(name string, _ fs.DirEntry, err error) error {
			isSource := strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
			if isSource && !strings.Contains(name, "/testdata/") && readsClock(t, module, name) {
				readers = append(readers, name)
			}
			return err
		})
		require.NoError(t, err)
	}
	require.ElementsMatch(t, slices.Sorted(maps.Keys(clockReaders)), readers)
}

// readsClock reports whether a file mentions one of clockFunctions.
func readsClock(t *testing.T, module fs.FS, name string) bool {
	source, err := fs.ReadFile(module, name)
	require.NoError(t, err)
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	require.NoError(t, err)

	imported := map[string][]string{} // by the file's name for each package
	for _, spec := range file.Imports {
		importPath, err := strconv.Unquote(spec.Path.Value)
		require.NoError(t, err)
		local := path.Base(importPath)
		if spec.Name != nil {
			local = spec.Name.Name
		}
		imported[local] = clockFunctions[importPath]
	}
	own := clockFunctions["lightcone/"+path.Dir(name)]
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.SelectorExpr:
			if pkg, ok := node.X.(*ast.Ident); ok && slices.Contains(imported[pkg.Name], node.Sel.Name) {
				return true
			}
		case *ast.Ident:
			if slices.Contains(own, node.Name) {
				return true
			}
		}
	}
	return false
}
