//go:build linux

package reproductions

import (
	"flag"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// A release is one version of a server's main package.
type release struct {
	path    string
	version string
	binary  string // empty until it is built, unless a flag names one
}

var (
	natsRelease = release{path: "github.com/nats-io/nats-server/v2", version: "v2.15.3"}
	etcdRelease = release{path: "go.etcd.io/etcd/server/v3", version: "v3.7.5"}

	// buildDir outlives each test, so that a release is built once.
	buildDir string
)

func TestMain(m *testing.M) {
	flag.StringVar(&natsRelease.binary, "nats-server", "", "test this binary instead of "+natsRelease.version)
	flag.StringVar(&etcdRelease.binary, "etcd", "", "test this binary instead of "+etcdRelease.version)

	var err error
	buildDir, err = os.MkdirTemp("", "reproductions")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(buildDir)
	m.Run()
}

// build returns the release's binary. It builds in a module that requires only the release,
// because go install refuses a go.mod with replace directives, such as etcd's.
func (r *release) build(t *testing.T) string {
	t.Helper()
	if r.binary != "" {
		return r.binary
	}
	dir, err := os.MkdirTemp(buildDir, "release")
	check(t, err)
	runGo(t, dir, "mod", "init", "release")
	runGo(t, dir, "get", r.path+"@"+r.version)
	runGo(t, dir, "build", "-o", "server", r.path)
	r.binary = filepath.Join(dir, "server")
	return r.binary
}

func runGo(t *testing.T, dir string, args ...string) {
	t.Helper()
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off")
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", cmd, err, output)
	}
}
