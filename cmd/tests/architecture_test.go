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

// in reports whether a package is in a folder of the module, or below it.
func in(pkg, dir string) bool { return strings.HasPrefix(pkg+"/", modulePrefix+dir+"/") }

// forbidden lists the edges that the import graph must not have: no package under From may depend on one under To.
func forbidden(from, to string) bool {
	switch {
	case from == to:
		return false
	case in(to, "internal/text/prose"), in(to, "internal/text/quote"), in(to, "internal/text/readable"), in(to, "internal/text/mismatch"), in(to, "internal/draw/svg"): // they import only the standard library
		return from == "lightcone/sim" || in(from, "models/reliability")
	case in(to, "internal/stats"), in(to, "internal/fnv1a"): // pure mathematics, with only the standard library
		return from == "lightcone/sim"
	case in(to, "internal/actions") && in(from, "models") && !in(from, "models/reliability"):
		return false // plans and traces share one parser
	case (in(to, "internal/search/hunted") || in(to, "internal/setup")) && in(from, "protocols"): // they import only the engine
		return false
	case in(to, "sim/simtest/long"), in(to, "internal/testkit/tier"):
		return !in(from, "internal/testkit/tier") && !in(from, "notebooks/solutions/internal/labtest") // used only by tests
	case from == "lightcone/sim":
		return true
	case hostLayer(to) >= 0 && (in(from, "sim/simtest") || in(from, "protocols/consensus/consensustest") || in(from, "protocols/kv/kvtest")):
		// simtest.Main rebuilds a test, but simulates no kernel.
		return !slices.Contains([]string{"host", "launch", "patch", "build", "retest"}, path.Base(to))
	case hostLayer(to) >= 0 && !in(from, "experiments") && !in(from, "cmd") && !in(from, "notebooks"):
		return hostLayer(to) >= hostLayer(from)
	case in(from, "internal/search/adversary/declared") && to == "lightcone/protocols/declare":
		return false // it joins the two descriptions of assumptions
	case in(from, "internal/analysis"):
		return false // see internalFolders
	case in(to, "internal/analysis"):
		return !in(from, "experiments") && !in(from, "cmd")
	case in(from, commands) && in(to, commands):
		return commandOf(from) != commandOf(to)
	case in(to, commands):
		return !in(from, "cmd") || in(from, "cmd/internal/cli") || in(from, "cmd/internal/scenarios")
	case in(to, "cmd/internal/tools"):
		return !in(from, "cmd/internal/tools")
	case in(from, "sim"), in(from, "internal"):
		return !in(to, "sim") && !in(to, "internal")
	case in(from, "models/reliability"):
		return to != "lightcone/internal/input/amount" // pure mathematics, with only the table of units
	case in(from, "models"):
		return !in(to, "models") && !in(to, "sim")
	case from == "lightcone/protocols":
		return !in(to, "protocols") && !in(to, "sim") && !in(to, "internal/exercise/given") // through the logical clocks and Raft
	case from == "lightcone/protocols/declare":
		return !in(to, "sim") // packages that every protocol imports must stay small
	case in(from, "protocols/classics") && in(to, "protocols/classics"):
		return false // a protocol may be built from another
	case in(from, "protocols"):
		of := strings.TrimPrefix(to, "lightcone/protocols/")
		return !in(to, "sim") && !in(to, "internal") && !slices.Contains(leaves, of) && !slices.Contains(parts[path.Base(from)], of)
	case in(from, "experiments"):
		above := floorOf(to) > floorOf(from) || floorOf(to) == floorOf(from) && !beside(from)
		return in(to, "cmd") || in(to, "experiments") && above
	}
	return false
}

// commands holds the commands that have a folder each. They share only what is in cmd/internal/cli and cmd/internal/scenarios.
const commands = "cmd/internal/commands"

// commandOf returns the name of the command to which a package in commands belongs.
func commandOf(pkg string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(pkg, modulePrefix+commands+"/"), "/")
	return name
}

// internalFolders lists every folder of internal, with the other folders that its packages may import directly. Each group's
// package comment says the same.
var internalFolders = map[string]string{
	"actions":  "sim",
	"analysis": "sim models experiments/runs protocols/declare protocols/kv protocols/meter internal/setup internal/text",
	"draw":     "sim internal/search/pool internal/text",
	"exercise": "sim internal/draw internal/text",
	"files":    "internal/text",
	"fnv1a":    "",
	"gotest":   "sim internal/draw internal/files internal/host internal/release internal/search internal/text",
	"host":     "sim internal/actions internal/search internal/text",
	"release":  "",
	"search":   "sim protocols/declare internal/files internal/fnv1a internal/stats internal/text",
	"setup":    "sim",
	"stats":    "",
	"testkit":  "sim",
	"text":     "sim",
}

func TestInternalFoldersImportOnlyWhatTheyMay(t *testing.T) {
	require.NoError(t, sources())
	out, err := exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "lightcone/internal/...").Output()
	require.NoError(t, err)
	require.NotEmpty(t, out)
	for line := range strings.Lines(string(out)) {
		paths := strings.Fields(line)
		from := paths[0]
		folder, _, _ := strings.Cut(strings.TrimPrefix(from, modulePrefix+"internal/"), "/")
		others, isListed := internalFolders[folder]
		require.True(t, isListed, "put %s into a group, or add its folder to internalFolders and to CONTRIBUTING.md", from)
		allowed := append(strings.Fields(others), "internal/"+folder)
		for _, to := range paths[1:] {
			isAllowed := slices.ContainsFunc(allowed, func(dir string) bool { return in(to, dir) })
			if strings.HasPrefix(to, modulePrefix) && !isAllowed {
				t.Errorf("%s imports %s, want only %v", from, to, allowed)
			}
		}
	}
}

// hostLayers lists the packages that run real code, lowest first. Neither the engine nor a model may import them.
var hostLayers = [][]string{
	{"internal/host", "internal/host/stack", "internal/gotest/sleeps"},
	{"internal/host/simfs", "internal/host/schedule"},
	{"internal/host/launch"},
	{"internal/host/kernel", "internal/host/launch/group"},
	{"internal/host/patch", "internal/host/guest"},
	{"internal/host/build"},
	{"internal/host/minimize", "internal/host/retest", "internal/host/swarm", "internal/host/workload"},
	{"internal/host/program", "internal/host/workload/client"},
	{"internal/gotest", "internal/host/huntshard"},
	{"sim/clustertest", "sim/clustertest/nodebuild", "sim/clustertest/programhost", "sim/clustertest/testcommand"},
}

// hostLayer returns the index of a package in hostLayers, or -1.
func hostLayer(pkg string) int {
	name := strings.TrimPrefix(pkg, modulePrefix)
	return slices.IndexFunc(hostLayers, func(layer []string) bool { return slices.Contains(layer, name) })
}

// leaves are the packages that any protocol may import.
var leaves = []string{"declare", "kv", "traffic", "consensus", "internal/unread", "internal/uptime"}

// parts are the protocols that another protocol is built from.
var parts = map[string][]string{"abd": {"quorum"}, "clocks": {"hlc", "lamport", "vector"}, "mutex": {"lamport"}}

// floors lists the layers of experiments, lowest first. Packages in one layer do not import each other, except for
// studies. A package that is not listed is a study's code, or forwards to it.
var floors = [][]string{
	{"internal/accepted", "internal/defaults", "internal/survival"},
	{"batch", "chart", "report", "runs"},
	{"document/internal/promtext", "internal/effect"},
	{"document", "figure", "table"},
	{"assumed", "formula", "internal/level", "internal/origin", "result", "schematest"},
	{"grid", "insight", "scenario/internal/skew", "scenario/internal/uptime"},
	{"scenario/internal/placement"},
	{"scenario/internal/advice", "scenario/internal/datafile", "scenario/internal/notes", "scenario/internal/render", "scenario/internal/short"},
	{"scenario/internal/hardware"},
	{"scenario"},
	{"maelstrom/internal/lockstep"},
	{"maelstrom/internal/cluster"},
	{"classics", "internal/realsystems", "swarm", "services", "maelstrom", "programs"},
	{"sweep", "hunt", "explore", "availability", "topics", "scenariotest"},
	{"page/internal/overview", "page/internal/roles"},
	{"page/internal/causes"},
	{"comparison", "exam", "page", "studies", "hunttest"},
	{"site"},
	{"study"},
	{"the catalogue"},
}

func floorOf(pkg string) int {
	name := strings.TrimPrefix(strings.TrimPrefix(pkg, "lightcone/experiments"), "/")
	if name == "" {
		name = "the catalogue"
	}
	for i, floor := range floors {
		if slices.Contains(floor, name) {
			return i
		}
	}
	return len(floors) - 2
}

// beside reports whether a package may import others in its layer. A study may build on another study.
func beside(pkg string) bool { return floorOf(pkg) == len(floors)-2 }

func TestImportGraph(t *testing.T) {
	for from, deps := range imports(t) {
		for _, to := range deps {
			if strings.HasPrefix(to, modulePrefix) && forbidden(from, to) {
				t.Errorf("%s depends on %s, want no such edge", from, to)
			}
		}
	}
}

// TestEngineIsStandardLibrary checks that sim, the packages that users link into their tests, and the packages that
// declare protocols depend on no other module. The exceptions are sim/check, which uses porcupine for its diagram, and
// its subpackages and those that check the histories of real programs, which import sim/check.
func TestEngineIsStandardLibrary(t *testing.T) {
	for from, deps := range imports(t) {
		if from != "lightcone/sim" && !strings.HasPrefix(from, "lightcone/sim/") && from != "lightcone/protocols/declare" {
			continue
		}
		for _, to := range deps {
			if (strings.HasPrefix(from, "lightcone/sim/check") || checksHistories(from)) && to == "github.com/anishathalye/porcupine" {
				continue
			}
			if first, _, _ := strings.Cut(to, "/"); strings.Contains(first, ".") {
				t.Errorf("%s depends on %s, want the standard library only", from, to)
			}
		}
	}
}

func checksHistories(pkg string) bool {
	return slices.Contains([]string{"sim/clustertest", "sim/clustertest/programhost"}, strings.TrimPrefix(pkg, modulePrefix))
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
	for _, pkg := range []string{"figure", "table", "formula", "schematest"} {
		require.NotEmpty(t, deps("lightcone/experiments/"+pkg), "what is looked for is found")
	}
}

func TestTheForbiddenEdgesAreForbidden(t *testing.T) {
	for _, e := range [][2]string{
		{"lightcone/sim", "lightcone/models/dist"},
		{"lightcone/sim", "lightcone/sim/trace"},
		{"lightcone/sim/simtest", "lightcone/internal/host/kernel"},
		{"lightcone/internal/host/kernel", "lightcone/internal/host/build"},
		{"lightcone/internal/host/program", "lightcone/sim/clustertest"},
		{"lightcone/sim/trace", "lightcone/models/dist"},
		{"lightcone/protocols/lamport", "lightcone/models/clock"},
		{"lightcone/models/clock", "lightcone/protocols/lamport"},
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
		{"lightcone/internal/hunt", "lightcone/internal/sweep"},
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
		of, ok := strings.CutPrefix(to, "lightcone/protocols")
		if ok && !slices.Contains(append([]string{"meter"}, leaves...), strings.TrimPrefix(of, "/")) {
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
