package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestRewrite(t *testing.T) {
	// OLD stands for the module path, so that renaming this repository leaves the test intact.
	for _, text := range []string{`import "OLD/sim"`, "go doc OLD/sim/check", `"OLD/sim.(*World)."`, "OLD/...", "`OLD/cmd/detvet`"} {
		if got, want := string(rewrite([]byte(text), "OLD", "x.org/new")), strings.Replace(text, "OLD", "x.org/new", 1); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	for _, text := range []string{"OLD run", `{"OLD":1}`, "./cmd/OLD/main.go", "../OLD/sim", "OLD/simulated"} {
		if got := string(rewrite([]byte(text), "OLD", "x.org/new")); got != text {
			t.Errorf("got %s, want %s unchanged", got, text)
		}
	}
}

func TestRewriteKnowsEveryFolderOfPackages(t *testing.T) {
	const root = "../../../../"
	files, err := filepath.Glob(root + "*/*/*.go")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no packages: %v", err)
	}
	for _, file := range files {
		pkg := strings.TrimPrefix(filepath.ToSlash(filepath.Dir(file)), root)
		if got := string(rewrite([]byte("OLD/"+pkg), "OLD", "new")); got != "new/"+pkg {
			t.Errorf("got %s, want new/%s", got, pkg)
		}
	}
}
