//go:build linux

package gotest

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host/build"
	"lightcone/internal/testkit/long"
)

// repository is a Git repository with a module. Its parent folder is temporary too.
type repository struct {
	t   *testing.T
	dir string
}

// newRepository commits some files, and what a script adds. Each test file gets a package clause and a test.
func newRepository(t *testing.T, files map[string]string, script string) repository {
	long.Only(t, "runs git and go list")
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	for _, variable := range []string{"AUTHOR_NAME", "AUTHOR_EMAIL", "COMMITTER_NAME", "COMMITTER_EMAIL"} {
		t.Setenv("GIT_"+variable, "a")
	}
	r := repository{t, filepath.Join(t.TempDir(), "m")}
	for name, text := range files {
		if strings.HasSuffix(name, "_test.go") {
			text = "package " + path.Base(path.Dir(name)) + "\nimport \"testing\"\n" + text + "\nfunc TestX(*testing.T) {}\n"
		}
		require.NoError(t, os.MkdirAll(filepath.Join(r.dir, path.Dir(name)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(r.dir, name), []byte(text), 0o644))
	}
	r.run("git init -q -b main; " + script + "\ngit add -A; git commit -qm first")
	return r
}

func (r repository) run(script string) string {
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = r.dir
	out, err := cmd.CombinedOutput()
	require.NoError(r.t, err, "%s\n%s", script, out)
	return strings.TrimSpace(string(out))
}

func (r repository) selected(since string) []*pkg {
	tools, err := build.FindToolchain(build.Test, r.dir, nil)
	require.NoError(r.t, err)
	s := &session{Options: Options{Dir: r.dir, Packages: []string{"./..."}, Since: since}, tools: tools}
	s.packages, err = s.listPackages(r.t.Context())
	require.NoError(r.t, err)
	require.NoError(r.t, s.selectChanged(r.t.Context()))
	return s.packages
}

// check makes each change in turn, and compares the selected packages with a list of their names.
func (r repository) check(cases map[string]string) {
	for change, want := range cases {
		r.run(change)
		var names []string
		for _, p := range r.selected("HEAD") {
			names = append(names, path.Base(p.importPath))
		}
		if got := strings.Join(names, " "); got != want {
			r.t.Errorf("%s selects %q, want %q", change, got, want)
		}
		r.run("git reset -q --hard; git clean -qfd")
	}
}

const manifest = "module m\ngo 1.26\n"

func TestSinceFollowsWhatIsBuilt(t *testing.T) {
	const all = "emb lib tagged user"
	newRepository(t, map[string]string{
		"go.mod":                   manifest + "require n v0.0.0\nreplace n => ./third/n\n",
		"README.md":                "",
		"emb/e.go":                 "package emb\nimport \"embed\"\n//go:embed all:sql *.md\nvar FS embed.FS",
		"emb/e_test.go":            "",
		"emb/a.md":                 "",
		"emb/b.md":                 "",
		"emb/sql/one.md":           "",
		"emb/sql/deep/two.md":      "",
		"lib/l.go":                 "package lib",
		"lib/l_test.go":            "",
		"lib/testdata/in.txt":      "",
		"user/u_test.go":           `import (_ "m/lib"; _ "n")`,
		"tagged/t.go":              "//go:build netgo\n\npackage tagged\nimport _ \"m/emb\"",
		"tagged/t_test.go":         "",
		"third/n/go.mod":           "module n\n",
		"third/n/n.go":             "package n",
		".github/workflows/a.yaml": "",
	}, "").check(map[string]string{
		"true":                                   "",
		"echo >>README.md":                       "",
		"echo >lib/NOTES.md":                     "",
		"git rm -q emb/sql/deep/two.md":          "emb tagged",
		"git mv emb/b.md b.md":                   "emb tagged",
		"echo >emb/sql/three.md":                 "emb tagged",
		"echo >>lib/l.go":                        "lib user",
		"git rm -qr lib":                         "user",
		"echo >>lib/l_test.go":                   "lib",
		"echo >>lib/testdata/in.txt":             "lib user",
		"mkdir testdata; echo >testdata/a.json":  all,
		"echo >>third/n/n.go":                    "user",
		"echo module t >lib/testdata/go.mod":     all,
		"printf 'go 1.26\\nuse .\\n' >go.work":   all,
		"echo >>.github/workflows/a.yaml":        all,
		"echo >lib/schema.sql":                   all,
		"mkdir new; echo package new >new/n.go ": "",
	})
}

func TestSinceFollowsWhatIsRead(t *testing.T) {
	const reads = "import \"os\"\nvar _, _ = os.ReadFile"
	t.Setenv("FIXTURES", "../y")
	const climbers = "caller data env up"
	newRepository(t, map[string]string{
		"go.mod":                 manifest,
		"README.md":              "",
		"y/y.go":                 "package y",
		"y/testdata/in.txt":      "",
		"up/u_test.go":           reads + `("../y/testdata/in.txt")`,
		"env/e_test.go":          reads + `(os.Getenv("FIXTURES"))`,
		"root/r.go":              "package root\nimport \"runtime\"\nvar _, File, _, _ = runtime.Caller(0)",
		"caller/c_test.go":       "import \"m/root\"\n" + reads + "(root.File)",
		"data/d_test.go":         reads + `("testdata/list")`,
		"data/testdata/list":     "../y/y.go",
		"named/n_test.go":        reads + `(os.Args[0] + "/README.md")`,
		"gen/g_test.go":          reads + `("fixtures/" + os.Args[0])`,
		"gen/fixtures/f.go":      "package fixtures",
		"pure/p_test.go":         `var _ = "../y/testdata/in.txt"`,
		"pure/fixtures/other.go": "package fixtures",
	}, "").check(map[string]string{
		"true":                          "",
		"echo >>y/testdata/in.txt":      climbers,
		"git rm -q y/y.go":              climbers,
		"echo >>README.md":              "caller data env named up",
		"echo >>gen/fixtures/f.go":      "caller data env gen up",
		"echo >>pure/fixtures/other.go": climbers,
	})
}

func TestSinceFollowsPathsInData(t *testing.T) {
	const reads = "import \"os\"\nvar _, _ = os.ReadDir"
	newRepository(t, map[string]string{
		"go.mod":                 manifest,
		"json/j_test.go":         reads + `(os.Args[0])`,
		"json/testdata/c.json":   `{"root": ".."}`,
		"flag/f_test.go":         reads + `("-root=.."[6:])`,
		"cfg/c.go":               "package cfg\nimport _ \"embed\"\n//go:embed path.txt\nvar Path string",
		"cfg/path.txt":           "../docs",
		"embedded/e_test.go":     "import \"m/cfg\"\n" + reads + "(cfg.Path)",
		"prose/p_test.go":        reads + `(os.Args[0])`,
		"prose/testdata/out.txt": "wait... for 1..5",
	}, "").check(map[string]string{"mkdir docs; echo >docs/new.md": "embedded flag json"})
}

func TestSinceFollowsLinksAndSubmodules(t *testing.T) {
	newRepository(t, map[string]string{
		"go.mod":            manifest,
		"x/x_test.go":       "",
		"y/y_test.go":       "",
		"y/y.go":            "package y",
		"y/testdata/in.txt": "",
		"../sub/in.txt":     "",
	}, `ln -s ../y/testdata x/testdata
		(cd ../sub; git init -q; git add -A; git commit -qm first)
		git -c protocol.file.allow=always submodule -q add ../sub z/testdata/sub
		git config -f .gitmodules submodule.z/testdata/sub.ignore all`,
	).check(map[string]string{
		"git -C z/testdata/sub checkout -q .; echo >>y/y.go":               "y",
		"git -C z/testdata/sub checkout -q .; echo >>y/testdata/in.txt":    "x y",
		"git -C z/testdata/sub checkout -q .; git rm -q y/testdata/in.txt": "x y",
		"echo >>z/testdata/sub/in.txt":                                     "x y",
	})
}

func TestSinceRunsWhatGitCannotCompare(t *testing.T) {
	newRepository(t, map[string]string{
		"go.mod":              manifest + "require n v0.0.0\nreplace n => ../n\n",
		"../n/go.mod":         "module n\n",
		"../n/n.go":           "package n",
		"outside/o_test.go":   `import _ "n"`,
		".gitignore":          "*.pb.go",
		"generated/g.pb.go":   "package generated",
		"generated/g_test.go": "",
		"plain/p_test.go":     "",
	}, "").check(map[string]string{"true": "generated outside"})
}

func TestSinceLeavesOthersTheirTestsInAMerge(t *testing.T) {
	r := newRepository(t, map[string]string{"go.mod": manifest, "x/x_test.go": ""}, "")
	stale := r.run("git rev-parse HEAD")
	r.run(`add() { echo "package x; func $1() {}" >x/$1_test.go; git add -A; git commit -qm $1; }
		git checkout -qb pr; add TestMine
		git checkout -q main; add TestTheirs
		git checkout -q --detach; git merge -q --no-ff -m merge pr`)
	for _, since := range []string{stale, "HEAD^1"} {
		require.Equal(t, map[string]bool{"TestMine": true}, r.selected(since)[0].changes.edited)
	}
	r.run("git checkout -qb pushed") // after a push to a branch, all its new commits count
	require.Equal(t, map[string]bool{"TestMine": true, "TestTheirs": true}, r.selected(stale)[0].changes.edited)
}
