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

// forUsers lists the importable packages other than protocols. Each is shown by the manual, or imported by a generated module.
var forUsers = expand(map[string]string{
	"cmd":         "command", // and engines, which builds only for a browser
	"experiments": ". hunttest result scenario studies",
	"models":      "clock dist fault network reliability workload",
	"sim":         ". brief check check/bank check/jepsen check/txn clustertest explore live measure property simtest trace",
	// A copy of a classic imports the parts that it is built from.
	"protocols": ". classics classics/broadcast classics/commit classics/crdt classics/kit classics/synod consensus declare kv/kvtest traffic",
	// The labs are copied into students' modules.
	"notebooks": ". checks/judge checks/judge/raftlog checks/judge/wire solutions/election solutions/once solutions/replication solutions/threads",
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
		require.NotEmpty(t, packageComment(t, pkg))
		if !slices.Contains(forUsers, pkg) && !isProtocol(pkg) {
			t.Errorf("%s is a new importable package: move it under internal or, if the manual shows it, add it to forUsers", pkg)
		}
	}
	require.Subset(t, found, forUsers, "a listed package is gone")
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
