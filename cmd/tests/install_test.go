package tests

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"

	"lightcone/internal/testkit/tier"
)

// This test covers each way to use lightcone from another module that docs/howto/install.md lists. It uses the dependencies
// that the test was built with, and downloads nothing.
func TestREADMEWaysToInstall(t *testing.T) {
	tier.OnlyFull(t, "builds a module")
	require.NoError(t, sources())
	home := t.TempDir()
	source := filepath.Join(home, "lightcone")
	run(t, repository, "git", "clone", "--quiet", ".", source)
	downloaded := "file://" + filepath.ToSlash(strings.TrimSpace(run(t, ".", "go", "env", "GOMODCACHE"))) + "/cache/download"
	proxy := filepath.Join(home, "proxy")
	serve(t, source, proxy, module.Version{Path: "example.org/lightcone", Version: "v0.1.0"})

	page, _ := readme(t, install)
	const runs, passes = "go tool lightcone run pingpong-loss", "pingpong-loss  seed 1  pass"
	here := absolute(t, repository)
	for name, way := range map[string][]string{
		"replace":   {"go mod edit -require lightcone@v0.0.0 -replace lightcone=" + here, "go get -tool lightcone/cmd/lightcone", runs, passes},
		"workspace": {"go mod edit -tool lightcone/cmd/lightcone", "go work init . " + here, runs, passes},
		"served": {"go mod edit -require lightcone@v0.0.0 -replace lightcone=example.org/lightcone@v0.1.0", "go get -tool lightcone/cmd/lightcone", runs,
			"go tool lightcone new ../next && cd ../next && go test ./lock && go list -m lightcone", "=> example.org/lightcone v0.1.0"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(home, name)
			require.NoError(t, os.Mkdir(dir, 0o755))
			said := run(t, dir, "go", "mod", "init", "example.org/mine")
			for _, line := range way[:len(way)-1] {
				if !strings.Contains(line, " && ") {
					require.Contains(t, page, "`"+strings.Replace(line, here, "../lightcone", 1)+"`")
				}
				c := exec.Command("sh", "-c", line)
				c.Dir = dir
				c.Env = append(os.Environ(), "GOFLAGS=-modcacherw", "GONOSUMDB=*", "GONOSUMCHECK=1", "GOSUMDB=off", "GOPROXY=file://"+filepath.ToSlash(proxy)+","+downloaded)
				if name == "served" {
					c.Env = append(c.Env, "GOMODCACHE="+filepath.Join(home, "modules")) // keep the test's modules out of the shared cache
				}
				out, err := c.CombinedOutput()
				require.NoError(t, err, "%s\n%s", line, out)
				said = string(out)
			}
			require.Contains(t, said, way[len(way)-1])
		})
	}
}

// serve writes a module in the layout of a module proxy.
func serve(t *testing.T, source, proxy string, v module.Version) {
	t.Helper()
	dir := filepath.Join(proxy, v.Path, "@v")
	require.NoError(t, os.MkdirAll(dir, 0o755))
	write(t, filepath.Join(dir, "list"), v.Version+"\n")
	write(t, filepath.Join(dir, v.Version+".info"), fmt.Sprintf("{%q: %q}", "Version", v.Version))
	mod, err := os.ReadFile(filepath.Join(source, "go.mod"))
	require.NoError(t, err)
	write(t, filepath.Join(dir, v.Version+".mod"), string(mod))
	f, err := os.Create(filepath.Join(dir, v.Version+".zip"))
	require.NoError(t, err)
	require.NoError(t, zip.CreateFromDir(f, v, source))
	require.NoError(t, f.Close())
}
