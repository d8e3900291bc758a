package tests

import (
	"bufio"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/mod/module"

	"lightcone/internal/release"
	"lightcone/internal/testkit/tier"
)

// sh runs shell commands in dir with additional environment variables, and stops at the first that fails.
func sh(t *testing.T, dir, line string, env ...string) string {
	t.Helper()
	c := exec.Command("sh", "-ec", line)
	c.Dir, c.Env = dir, append(os.Environ(), env...)
	out, err := c.CombinedOutput()
	require.NoError(t, err, "%s\n%s", line, out)
	return string(out)
}

// cloned returns a fresh clone of the repository, made from a git URL.
func cloned(t *testing.T) string {
	tier.OnlyFull(t, "compiles lightcone from scratch")
	dir := filepath.Join(t.TempDir(), "lightcone")
	run(t, repository, "git", "clone", "--quiet", "file://"+filepath.ToSlash(absolute(t, repository)), dir)
	return dir
}

// requireUsable runs the main job with an installed command, and fetches a simulator from the page that it serves.
func requireUsable(t *testing.T, program string, env ...string) {
	t.Helper()
	work := t.TempDir()
	require.Contains(t, sh(t, work, program+" run raft-wan --seed 7", env...), "pass")
	_, blocks := readme(t, "README.md")
	mainJob, _, _ := strings.Cut(find(t, blocks, "sh", 0).text, "\n")
	digest := regexp.MustCompile(`digest \w{16}`).FindString(find(t, blocks, "text", 0).text)
	require.NotEmpty(t, digest)
	require.Contains(t, sh(t, work, strings.Replace(mainJob, "go run ./cmd/lightcone", program, 1), env...), digest)
	sh(t, work, program+" page site", env...)
	require.FileExists(t, filepath.Join(work, "site", "index.html"))
	requireServes(t, work, program, []string{"serve"}, env...)
}

// requireServes starts a serve command on a free port, and fetches a simulator from it.
func requireServes(t *testing.T, dir, program string, args []string, env ...string) {
	t.Helper()
	serve := exec.CommandContext(t.Context(), program, append(args, "--port", "0")...)
	serve.Dir, serve.Env, serve.Stderr = dir, append(os.Environ(), env...), os.Stderr
	out, err := serve.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, serve.Start())
	t.Cleanup(func() { _ = serve.Wait() }) // the error only says that it was killed
	line, err := bufio.NewReader(out).ReadString('\n')
	require.NoError(t, err)
	response, err := http.Get(regexp.MustCompile(`http://127\.0\.0\.1:\d+/`).FindString(line) + "protocols.wasm.gz")
	require.NoError(t, err)
	defer response.Body.Close()
	size, err := io.Copy(io.Discard, response.Body)
	require.NoError(t, err)
	require.Greater(t, size, int64(1e6))
}

func TestInstallationFromAnArchive(t *testing.T) {
	source, home := cloned(t), t.TempDir()
	sh(t, source, "go run ./cmd/internal/tools/dist -o "+home+" -targets "+runtime.GOOS+"/"+runtime.GOARCH)
	require.NoError(t, os.RemoveAll(source))
	unpack := strings.ReplaceAll(documented(t, install, 0), "linux-amd64", runtime.GOOS+"-"+runtime.GOARCH)
	require.Contains(t, sh(t, home, unpack+"command -v lightcone"), home)
	sh(t, home, "test -s lightcone-*/README.md")
	sh(t, home, "ln -s lightcone-*/lightcone linked")
	program := filepath.Join(home, "linked")
	requireUsable(t, program, "PATH=") // without Go
	sh(t, home, program+" new mine && cd mine && go test ./...")
	for block := range consoleBlocks[teachingTutorial] {
		requirePageCommands(t, program, teachingTutorial, block)
	}
}

// requirePageCommands runs the serve and page commands in one of a page's console blocks.
func requirePageCommands(t *testing.T, program, page string, block int) {
	work := t.TempDir()
	_, blocks := readme(t, page)
	for _, b := range blocks {
		saveFile(t, work, b)
	}
	for line := range strings.Lines(documented(t, page, block)) {
		if args := words(line); args[1] == "serve" {
			requireServes(t, work, program, args[1:])
		} else {
			runLine(t, work, program, line)
		}
	}
	require.FileExists(t, filepath.Join(work, "site", "index.html"))
}

// downloadCache returns the go command's download cache as the URL of a module proxy.
func downloadCache(t *testing.T) string {
	return "file://" + filepath.ToSlash(filepath.Join(strings.TrimSpace(run(t, ".", "go", "env", "GOMODCACHE")), "cache", "download"))
}

func TestInstallationFromAGitURL(t *testing.T) {
	source, home := cloned(t), t.TempDir()
	sh(t, source, documented(t, install, 1), "GOBIN="+home)
	requireUsable(t, filepath.Join(home, "lightcone"))
}

func TestInstallationByVersion(t *testing.T) {
	source, home := cloned(t), t.TempDir()
	published := module.Version{Path: "example.org/team/lightcone", Version: "v" + release.Version}
	sh(t, source, documented(t, contributing, 0))
	serve(t, source, filepath.Join(home, "proxy"), published)
	env := []string{
		"GOBIN=" + home, "GOMODCACHE=" + filepath.Join(home, "modules"), "GOFLAGS=-modcacherw", "GOSUMDB=off",
		"GOPROXY=file://" + filepath.ToSlash(filepath.Join(home, "proxy")) + "," + downloadCache(t),
	}
	sh(t, home, documented(t, contributing, 1), env...)
	require.NoError(t, os.RemoveAll(source))
	requireUsable(t, filepath.Join(home, "lightcone"), env...)
	mod := sh(t, home, "./lightcone new mine >/dev/null && cd mine && go test ./lock >/dev/null && cat go.mod", env...)
	require.Contains(t, mod, published.Path+" "+published.Version)
	require.NotContains(t, mod, "replace")
}

// A new release must update these pages, or their readers install an old version.
func TestManualInstallsTheCurrentVersion(t *testing.T) {
	for _, page := range []string{contributing, "docs/howto/find-flaky-tests.md"} {
		text, _ := readme(t, page)
		named := regexp.MustCompile(`cmd/lightcone@v(\S+)`).FindAllStringSubmatch(text, -1)
		require.NotEmpty(t, named, page)
		for _, match := range named {
			require.Equal(t, release.Version, match[1], page)
		}
	}
}
