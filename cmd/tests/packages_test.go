package tests

import (
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// needNotImport starts the second paragraph of the comment of a package that is importable, but not meant for users.
const needNotImport = "Most programs need not import this package."

// forUsers lists the packages that users import, other than protocols. Add to it sparingly: once a package is released,
// its path and its exported names must stay.
var forUsers = expand(map[string]string{
	"cmd":         "command",
	"experiments": "hunttest scenario",
	"models":      "clock dist fault network reliability workload",
	"protocols":   "classics declare kv/kvtest",
	"sim":         ". brief check check/bank check/jepsen check/txn clustertest explore measure property simtest trace",
	// The labs are copied into students' modules.
	"notebooks": ". checks/judge checks/judge/raftlog checks/judge/wire solutions/election solutions/once solutions/replication solutions/threads",
})

// releasedOnly lists the packages that are importable only because they were released that way. Do not add to it.
var releasedOnly = expand(map[string]string{
	"cmd": ".",
	"experiments": `. assumed availability batch chart classics cluster comparison document exam explore figure formula
		grid hunt insight maelstrom page programs report result runs scenariotest schematest services site studies swarm
		sweep table topics

		availability-raft backoff-contention byzantine-thresholds cap checkpoint-interval clocks-wan detector-rows
		detectors durability failover gossip-rounds quorum-staleness raft-cost raft-elections raft-wan replicas-and-zones
		retry-storm series-parallel thousand-machines trace-replay`,
	"models": "queueing rare renewal sheet",
	"protocols": `. classics/broadcast classics/commit classics/crdt classics/kit classics/synod consensus
		consensus/consensustest declare/declaretest meter services traffic`,
	"sim": `abstract amount clustertest/conformance clustertest/nodebuild clustertest/programhost clustertest/testcommand
		notation rerun shrink simtest/long spell trace/browsertest trace/svgtest`,
})

// expand joins each folder with each of its words.
func expand(folders map[string]string) (paths []string) {
	for folder, names := range folders {
		for _, name := range strings.Fields(names) {
			paths = append(paths, path.Join(folder, name))
		}
	}
	return paths
}

func TestImportablePackagesAreListed(t *testing.T) {
	found := importable(t)
	for _, pkg := range found {
		_, rest, _ := strings.Cut(packageComment(t, pkg), "\n\n")
		marked := strings.HasPrefix(rest, needNotImport)
		switch {
		case slices.Contains(releasedOnly, pkg):
			if !marked {
				t.Errorf("%s: want %q at the start of the package comment's second paragraph", pkg, needNotImport)
			}
		case slices.Contains(forUsers, pkg), isProtocol(pkg):
			if marked {
				t.Errorf("%s is for users, but its comment says %q", pkg, needNotImport)
			}
		default:
			t.Errorf("%s is a new importable package: move it under an internal folder or, if users need it, add it to forUsers", pkg)
		}
	}
	require.Subset(t, found, slices.Concat(forUsers, releasedOnly), "a listed package is gone")
}

// importable returns the folders of the packages that another module can import.
func importable(t *testing.T) (folders []string) {
	t.Helper()
	require.NoError(t, sources())
	const libraries = `{{if and .GoFiles (ne .Name "main")}}{{.ImportPath}}{{end}}`
	out, err := exec.Command("go", "list", "-find", "-tags", "browser", "-f", libraries, "lightcone/...").Output()
	require.NoError(t, err)
	for _, pkg := range strings.Fields(string(out)) {
		if !strings.Contains(pkg+"/", "/internal/") {
			folders = append(folders, strings.TrimPrefix(pkg, modulePrefix))
		}
	}
	return folders
}

func isProtocol(pkg string) bool {
	_, err := os.Stat(filepath.Join(repository, pkg, "declare.go"))
	return err == nil && strings.HasPrefix(pkg, "protocols/")
}

func packageComment(t *testing.T, pkg string) string {
	t.Helper()
	for _, name := range glob(t, filepath.Join(repository, pkg, "*.go")) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly|parser.ParseComments)
		require.NoError(t, err)
		if text := file.Doc.Text(); strings.HasPrefix(text, "Package ") && !strings.HasSuffix(name, "_test.go") {
			return text
		}
	}
	t.Errorf("%s has no package comment", pkg)
	return ""
}
