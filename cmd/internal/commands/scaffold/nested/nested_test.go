package nested

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"

	"lightcone/internal/testkit/long"
)

// fixture is a directory with a host, a stand-in for lightcone, and a module proxy. The host requires v1.0.0 of a
// dependency, and the stand-in requires v1.2.0.
type fixture struct {
	*testing.T
	root string
}

const hostMod = "module example.org/host/v2\n\ngo 1.22\n\nrequire example.org/dep v1.0.0\n"

func newFixture(t *testing.T) fixture {
	f := fixture{t, t.TempDir()}
	t.Setenv("GOPROXY", "file://"+filepath.ToSlash(f.path("proxy")))
	t.Setenv("GOMODCACHE", f.path("cache"))
	t.Setenv("GOFLAGS", "-modcacherw")
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOWORK", "")
	for _, version := range []string{"v1.0.0", "v1.1.0", "v1.2.0"} {
		f.writeDependency(version)
		var archive bytes.Buffer
		require.NoError(t, zip.CreateFromDir(&archive, module.Version{Path: "example.org/dep", Version: version}, f.path(version)))
		served := "proxy/example.org/dep/@v/" + version
		f.write(served+".zip", archive.String())
		f.write(served+".mod", f.read(version+"/go.mod"))
		f.write(served+".info", `{"Version":"`+version+`"}`)
	}
	f.write("tool/go.mod", "module tool\n\ngo 1.26.0\n\nrequire example.org/dep v1.2.0\n")
	f.write("tool/protocols/kv/kv.go", "package kv\n")
	f.write("repos/host/go.mod", hostMod)
	f.write("repos/host/internal/core/core.go", "package core\n\nimport _ \"example.org/dep\"\n")
	return f
}

func (f fixture) path(name string) string { return filepath.Join(f.root, name) }

func (f fixture) write(name, text string) {
	require.NoError(f, os.MkdirAll(filepath.Dir(f.path(name)), 0o755))
	require.NoError(f, os.WriteFile(f.path(name), []byte(text), 0o644))
}

func (f fixture) read(name string) string {
	text, err := os.ReadFile(f.path(name))
	require.NoError(f, err)
	return string(text)
}

// writeDependency writes a variant of the dependency, whose package comment is the name of its directory.
func (f fixture) writeDependency(dir string) {
	f.write(dir+"/go.mod", "module example.org/dep\n\ngo 1.22\n")
	f.write(dir+"/dep.go", "// "+dir+"\npackage dep\n")
}

func (f fixture) run(dir string, args ...string) string {
	out, err := goCommand(f.path(dir), "", args...)
	require.NoError(f, err)
	return strings.TrimSpace(string(out))
}

func (f fixture) create(dir string) (*Result, error) {
	tool := Pin{Path: "tool", Target: module.Version{Path: f.path("tool")}, Require: "v0.0.0"}
	return Write(Config{Dir: f.path(dir), Lightcone: tool, GoVersion: "1.26.0"})
}

// variant writes the nested module, and returns the variant of the dependency that it builds the host with.
func (f fixture) variant() string {
	before := f.hostFiles()
	_, err := f.create("repos/host/hunt")
	require.NoError(f, err)
	require.Equal(f, before, f.hostFiles())
	f.write("repos/host/hunt/use.go", "package hunt\n\nimport _ \"example.org/host/v2/internal/core\"\nimport _ \"tool/protocols/kv\"\n")
	return f.run("repos/host/hunt", "list", "-deps", "-f", "{{.Doc}}")
}

func (f fixture) hostFiles() map[string]string {
	files := map[string]string{}
	require.NoError(f, fs.WalkDir(os.DirFS(f.root), "repos", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !strings.Contains(name, "/hunt/") {
			files[name] = f.read(name)
		}
		return err
	}))
	return files
}

func TestNestedModuleBuildsTheHostsCode(t *testing.T) {
	long.Only(t, "runs the go command many times")
	for want, prepare := range map[string]func(fixture){
		"v1.0.0": func(fixture) {},
		"v1.1.0": func(f fixture) {
			f.write("repos/host/go.mod", hostMod+"replace example.org/dep v1.0.0 => example.org/dep v1.1.0\n")
		},
		"my fork": func(f fixture) {
			f.writeDependency("my fork")
			f.write("repos/host/go.mod", hostMod+"replace example.org/dep => \"../../my fork\"\n")
		},
		"member": func(f fixture) {
			f.writeDependency("member")
			f.run("repos", "work", "init", "host", "../member")
		},
		"replaced": func(f fixture) {
			f.writeDependency("replaced")
			f.write("repos/go.work", "go 1.22\nuse ./host\nreplace example.org/dep => ../replaced\n")
		},
		"vendored": func(f fixture) {
			f.run("repos/host", "mod", "tidy")
			f.run("repos/host", "mod", "vendor")
			f.write("repos/host/vendor/example.org/dep/dep.go", "// vendored\npackage dep\n")
			f.Setenv("GOPROXY", "off")
		},
		"workspace vendor": func(f fixture) {
			f.run("repos", "work", "init", "host")
			f.run("repos", "work", "vendor")
			f.write("repos/vendor/example.org/dep/dep.go", "// workspace vendor\npackage dep\n")
		},
	} {
		t.Run(want, func(t *testing.T) {
			f := newFixture(t)
			prepare(f)
			require.Equal(t, want, f.variant())
			require.Equal(t, want, f.variant(), "after an update")
		})
	}
}

func TestUpdateFollowsTheHostAndKeepsTheUsersWork(t *testing.T) {
	long.Only(t, "runs the go command many times")
	const goMod, code = "repos/host/hunt/go.mod", "repos/host/hunt/library_test.go"
	f := newFixture(t)
	require.Equal(t, "v1.0.0", f.variant())
	f.write(code, "package hunt // mine\n")
	require.NoError(t, os.Remove(f.path("repos/host/hunt/node_test.go")))

	f.write("repos/host/go.mod", strings.Replace(hostMod, "v1.0.0", "v1.1.0", 1))
	require.Equal(t, "v1.1.0", f.variant())
	require.Equal(t, "package hunt // mine\n", f.read(code))
	require.NoFileExists(t, f.path("repos/host/hunt/node_test.go"))

	f.write(goMod, strings.Replace(f.read(goMod), "v1.1.0 "+pinMark, "v1.0.0", 1))
	require.Equal(t, "v1.0.0", f.variant())

	before := f.read(goMod)
	f.write("tool/go.mod", "module (")
	_, err := f.create("repos/host/hunt")
	require.Error(t, err)
	require.Equal(t, before, f.read(goMod))
}

func TestBadPlacesAreRefused(t *testing.T) {
	f := newFixture(t)
	f.write("broken/go.mod", hostMod+"replace example.org/dep => ../gone\n")
	f.write("other/go.work", "go 1.22\nuse ../repos/host\n")
	f.write("other/unlisted/go.mod", "module unlisted\n")
	for dir, want := range map[string]string{
		"repos/hunt":          "is not inside a Go module",
		"repos/host":          "holds the module example.org/host/v2",
		"repos/host/internal": "holds core",
		"repos/host/go.mod":   "want a new or empty directory",
		"repos/host/my hunt":  "set --module",
		"broken/hunt":         "../gone",
		"other/unlisted/hunt": "go work use",
	} {
		before := f.hostFiles()
		_, err := f.create(dir)
		require.ErrorContains(t, err, want, dir)
		require.Equal(t, before, f.hostFiles())
	}
}
