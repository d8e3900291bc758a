package retest

import (
	"context"
	"fmt"
	"os"
	"strings"

	"lightcone/internal/host/build"
	"lightcone/internal/search/harness"
)

// rebuild builds the code of the running test with the patch. It returns an error if it would build other code.
func rebuild(ctx context.Context) (*build.Binary, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	r := build.Request{Kind: build.Handlers, Dir: harness.PackageDir, Slow: announceBuild}
	if r.Flags, err = CoverFlags(); err != nil {
		return nil, err
	}
	if command, isFresh := goTest(self); isFresh {
		err = follow(&r, command)
	} else {
		err = build.CheckKeptTest(ctx, r, self)
	}
	if err != nil {
		return nil, err
	}
	if testFlag("fuzz") != "" {
		r.Flags = append(r.Flags, build.FuzzFlag)
	}
	return build.RunningTest(ctx, r)
}

func announceBuild() {
	fmt.Fprintln(os.Stderr, "simtest: building this test with a seeded runtime; the first build takes about a minute, and later ones are cached")
}

// Follow gives a request the flags that change the code, if a go test command has just built the running test.
func Follow(r *build.Request) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	if command, isFresh := goTest(self); isFresh {
		return follow(r, command)
	}
	return nil
}

// follow gives a request the flags of a go test command that change the code, and that the build information lacks.
func follow(r *build.Request, command process) error {
	if command.dir == "" {
		if flags := command.buildFlags("overlay", "modfile"); flags != nil {
			return fmt.Errorf("the rebuild cannot keep all flags on this system; move them to GOFLAGS, with absolute paths:\n    GOFLAGS=%s go test",
				harness.ShellWord(strings.Join(flags, " ")))
		}
		return nil
	}
	// The build information has only the last -ldflags, and none with -trimpath.
	r.Flags = append(r.Flags, command.buildFlags("overlay", "modfile", "mod", "toolexec", "ldflags")...)
	r.Dir = command.workingDir() // relative paths start there, also those in GOFLAGS and inside an overlay
	r.Package = []string{harness.PackageDir}
	return nil
}

// debuggerError says how to debug the patched binary. A debugger loses its breakpoints when the process is replaced.
func debuggerError(binary string) error {
	command := append([]string{"dlv", "exec", binary, "--wd", harness.PackageDir, "--"}, harness.ArgumentsWith()...)
	for i, word := range command {
		command[i] = harness.ShellWord(word)
	}
	return fmt.Errorf("a debugger cannot follow the test into its rebuilt binary; debug that binary instead:\n    %s", strings.Join(command, " "))
}
