package tests

import (
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// modulePrefix is derived from an import path, so that it follows a change of the module path.
var modulePrefix = strings.TrimSuffix("lightcone/sim", "sim")

// layers orders the whole module, lowest first. A package may import its own layer and those before it.
//
// "dir/..." stands for a folder and all below it. So does "dir/*", but its subfolders must not import each other. The most specific
// entry for a package applies.
var layers = []string{
	// Pure mathematics, which knows nothing of the engine.
	"internal/input/amount internal/stats models/reliability",

	// The engine, and small parts that everything shares.
	"sim",
	"internal/text/... internal/files/... internal/release internal/stats/fnv1a internal/draw/svg/... internal/setup/... internal/testkit/...",
	"sim/brief sim/measure internal/input/actions internal/input/notation internal/search/pool internal/search/hunted internal/search/shrink",
	"internal/exercise/given",

	// The checks of a run, the protocols, and the models of their surroundings, which a protocol must not see.
	"sim/check/... sim/live/... sim/property sim/trace",
	"sim/explore internal/search/abstract internal/search/untimed internal/search/typenames internal/search/harness/captured",
	"protocols/declare internal/exercise/...",
	"protocols/consensus protocols/kv protocols/traffic protocols/internal/...",
	"protocols/*",
	"protocols/abd protocols/clocks protocols/mutex protocols internal/testkit/epaxos", // these are built from other protocols
	"models/... internal/input/sheet internal/input/withunit internal/stats/...",
	"internal/setup/faultkind",

	// The search for failures. simtest.Main rebuilds a test, but simulates no kernel.
	"internal/search/... internal/host internal/host/launch internal/host/patch internal/host/build internal/host/retest",
	"sim/simtest internal/search/huntoptions protocols/kv/kvtest internal/testkit/consensustest internal/testkit/declaretest",
	"internal/host/...",
	"sim/clustertest internal/mutate",

	// Scenarios: what they are read with, what they report, and the systems that they can run.
	"internal/draw/... internal/sweep/batch internal/sweep/runs internal/sweep/effect internal/sweep/parquet",
	"internal/input/... internal/analysis/... internal/setup/defaults internal/release/origin internal/studies/accepted",
	"internal/availability/rare internal/availability/renewal",
	"experiments/result internal/input/sweepspec internal/draw/runreport",
	"experiments/scenario/... internal/testkit/schematest",
	"internal/services/... internal/realcode internal/realcode/*",

	// The questions that the commands ask, and all that is built on them.
	"internal/sweep/... internal/hunt/... internal/availability/...",
	"internal/deployment internal/services/stress",
	"experiments/hunttest experiments/studies internal/studies/... internal/testkit/scenariotest",
	"internal/web/... notebooks/... internal/exercise/course",
	"experiments/...",

	// The command.
	"cmd/internal/cli/... cmd/internal/scenarios/...",
	"cmd/internal/commands/*",
	"cmd/command cmd/engines",
	"cmd/...",
}

// place returns the index of a package's layer, or -1. If an entry "dir/*" applies, it also returns the package's subfolder of dir.
func place(pkg string) (layer int, subfolder string) {
	find := func(entry string) int {
		return slices.IndexFunc(layers, func(l string) bool { return slices.Contains(strings.Fields(l), entry) })
	}
	name := strings.TrimPrefix(pkg, modulePrefix)
	if i := find(name); i >= 0 {
		return i, ""
	}
	for dir := name; dir != "."; dir = path.Dir(dir) {
		if i := find(dir + "/..."); i >= 0 {
			return i, ""
		}
		if i := find(path.Dir(dir) + "/*"); i >= 0 {
			return i, dir
		}
	}
	return -1, ""
}

// forbidden reports whether a package must not depend on another.
func forbidden(from, to string) bool {
	fromLayer, fromFolder := place(from)
	toLayer, toFolder := place(to)
	return toLayer > fromLayer || toLayer == fromLayer && toFolder != fromFolder
}

func TestImportGraph(t *testing.T) {
	for from, deps := range imports(t) {
		if layer, _ := place(from); layer < 0 {
			t.Errorf("%s is in no layer: move it into a group, or add it to layers and to CONTRIBUTING.md", from)
			continue
		}
		for _, to := range deps {
			if strings.HasPrefix(to, modulePrefix) && forbidden(from, to) {
				t.Errorf("%s depends on %s, want no such edge", from, to)
			}
		}
	}
}

// A side product can be skipped, frozen or removed as one folder, since the core never imports it.
func TestOnlyTheCommandAndTheCatalogImportSideProducts(t *testing.T) {
	sideProduct := regexp.MustCompile(`^internal/(services|realcode)(/|$)`)
	user := regexp.MustCompile(`^cmd/|^experiments$|^internal/testkit/`)
	require.NoError(t, sources())
	out, err := exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "lightcone/...").Output()
	require.NoError(t, err)
	allowed := 0
	for line := range strings.Lines(strings.ReplaceAll(string(out), modulePrefix, "")) {
		packages := strings.Fields(line)
		from := packages[0]
		for _, to := range packages[1:] {
			product := strings.TrimSuffix(sideProduct.FindString(to), "/")
			switch {
			case product == "" || strings.HasPrefix(from, product):
			case user.MatchString(from):
				allowed++
			default:
				t.Errorf("%s imports %s, which only the command, the catalog and test helpers may import", from, to)
			}
		}
	}
	require.Positive(t, allowed)
}

// Users link these packages into their tests, so they must bring no other module along.
func TestEngineIsStandardLibrary(t *testing.T) {
	graph := imports(t)
	for _, from := range []string{"lightcone/sim", "lightcone/sim/trace", "lightcone/sim/simtest"} {
		for _, to := range graph[from] {
			if first, _, _ := strings.Cut(to, "/"); strings.Contains(first, ".") {
				t.Errorf("%s depends on %s, want the standard library only", from, to)
			}
		}
	}
	for _, to := range graph["lightcone/sim"] {
		require.False(t, strings.HasPrefix(to, modulePrefix), "the engine depends on %s", to)
	}
}

// The first go test of a module compiles all that simtest imports. Each of these packages would add a second or more to that.
func TestSimtestAvoidsCostlyImports(t *testing.T) {
	graph := imports(t)
	for _, costly := range []string{"debug/buildinfo", "encoding/gob", "go/build", "log/slog", "net/url"} {
		require.NotContains(t, graph["lightcone/sim/simtest"], costly)
	}
}

// heavy lists the packages that a program must not link just to read and run a scenario, for example in a browser:
// plots, fonts, PDF and images, Parquet, the formula language, templates, networking and big numbers.
var heavy = regexp.MustCompile(`gonum\.org/v1/plot|/x/image|go-fonts|go-latex|fpdf|freetype|sbinet/gg|svgo|parquet|arrow|expr-lang|santhosh-tekuri|^image/|^(text|html)/template$|^net/http$|^math/big$`)

func TestReadingAndRunningIsLight(t *testing.T) {
	deps := func(pkg string) (found []string) {
		list := exec.Command("go", "list", "-deps", pkg)
		list.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
		out, err := list.Output()
		require.NoError(t, err)
		for _, dep := range strings.Fields(string(out)) {
			if heavy.MatchString(dep) {
				found = append(found, dep)
			}
		}
		return found
	}
	require.NoError(t, sources())
	require.Empty(t, deps("lightcone/experiments/scenario"))
	for _, pkg := range []string{"draw/figure", "sweep/parquet", "input/formula", "testkit/schematest"} {
		require.NotEmpty(t, deps("lightcone/internal/"+pkg), "what is looked for is found")
	}
}

func TestTheForbiddenEdgesAreForbidden(t *testing.T) {
	for _, e := range [][2]string{
		{"lightcone/sim", "lightcone/models/dist"},
		{"lightcone/sim", "lightcone/sim/trace"},
		{"lightcone/sim/simtest", "lightcone/internal/host/kernel"},
		{"lightcone/internal/host/program", "lightcone/sim/clustertest"},
		{"lightcone/sim/trace", "lightcone/models/dist"},
		{"lightcone/protocols/lamport", "lightcone/models/clock"},
		{"lightcone/models/reliability", "lightcone/sim"},
		{"lightcone/models/reliability", "lightcone/models/dist"},
		{"lightcone/protocols/lamport", "lightcone/protocols/vector"},
		{"lightcone/protocols/raft", "lightcone/protocols/quorum"},
		{"lightcone/protocols/raft", "lightcone/protocols"},
		{"lightcone/protocols/declare", "lightcone/protocols/kv"},
		{"lightcone/protocols/raft", "lightcone/internal/analysis/outage"},
		{"lightcone/sim/trace", "lightcone/internal/analysis/caveats"},
		{"lightcone/cmd/internal/commands/stress", "lightcone/cmd/internal/commands/list"},
		{"lightcone/experiments", "lightcone/cmd/command"},
		{"lightcone/experiments/scenario", "lightcone/internal/sweep"},
		{"lightcone/internal/realcode/programs", "lightcone/internal/realcode/maelstrom"},
		{"lightcone/internal/input/document", "lightcone/experiments"},
		{"lightcone/experiments/scenario", "lightcone/internal/studies/raft-cost"},
	} {
		require.True(t, forbidden(e[0], e[1]), "%s -> %s", e[0], e[1])
	}
	require.False(t, forbidden("lightcone/protocols/lamport", "lightcone/protocols/traffic"))
	require.False(t, forbidden("lightcone/protocols/clocks", "lightcone/protocols/vector"))
	require.False(t, forbidden("lightcone/experiments", "lightcone/protocols/lamport"))
	require.False(t, forbidden("lightcone/internal/sweep", "lightcone/experiments/scenario"))
	require.False(t, forbidden("lightcone/internal/studies/detector-rows", "lightcone/internal/studies/detectors"))
}

// A program whose catalog names only one protocol links no other protocol.
func TestACatalogOfOneLinksOne(t *testing.T) {
	graph := imports(t)
	linked := map[string]bool{}
	for _, root := range []string{"lightcone/experiments/scenario", "lightcone/protocols/raft"} {
		for _, to := range graph[root] {
			linked[to] = true
		}
	}
	require.True(t, linked["lightcone/protocols/declare"])
	for to := range linked {
		if strings.HasPrefix(to, "lightcone/protocols") && forbidden("lightcone/protocols/raft", to) {
			t.Errorf("a scenario of Raft links %s, want no other protocol", to)
		}
	}
}

var listing = sync.OnceValues(func() ([]byte, error) {
	return exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Deps " "}}`, "lightcone/...").Output()
})

// imports returns the dependencies of each package in the module.
func imports(t *testing.T) map[string][]string {
	t.Helper()
	require.NoError(t, sources())
	out, err := listing()
	require.NoError(t, err)
	graph := map[string][]string{}
	for line := range strings.Lines(string(out)) {
		f := strings.Fields(line)
		graph[f[0]] = f[1:]
	}
	require.Contains(t, graph, "lightcone/sim")
	return graph
}
