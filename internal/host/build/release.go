package build

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

// forRelease returns the toolchain in a module that requires only one version of a package. A build there has the
// dependencies of that release. Unlike go install, this also works if the release's go.mod has replace directives.
func (t *Toolchain) forRelease(ctx context.Context, path, version string) (*Toolchain, error) {
	inModule := *t
	folder, err := Folder("module-"+shortHash(path, version), func(dir string) error {
		// go get raises the Go version to that of the release, which decides the defaults of GODEBUG.
		const manifest = "module release\n\ngo 1.21\n"
		if err := os.WriteFile(filepath.Join(dir, "go.mod"), []byte(manifest), 0o600); err != nil {
			return err
		}
		inModule.dir = dir
		goCommand := func(args ...string) ([]byte, error) { return Output(inModule.Go(ctx, args...)) }
		return getRelease(goCommand, path, version)
	})
	if err != nil {
		return nil, fmt.Errorf("cannot download %s@%s:\n%w", path, version, err)
	}
	inModule.dir = folder
	return &inModule, nil
}

// getRelease adds a release to a module. The release may need the forks that its replace directives name, so those are
// copied. Directives that name a folder are left out, since the folder is not part of the release.
func getRelease(goCommand func(args ...string) ([]byte, error), path, version string) error {
	if _, err := goCommand("get", path+"@"+version); err != nil {
		return err
	}
	file, err := goCommand("list", "-find", "-f", "{{.Module.GoMod}}", path)
	if err != nil {
		return err
	}
	text, err := goCommand("mod", "edit", "-json", string(bytes.TrimSpace(file)))
	if err != nil {
		return err
	}
	flags, err := forkFlags(text)
	if err != nil || len(flags) == 0 {
		return err
	}
	if _, err := goCommand(append([]string{"mod", "edit"}, flags...)...); err != nil {
		return err
	}
	_, err = goCommand("get", path+"@"+version) // for the forks' checksums and requirements
	return err
}

// forkFlags returns the flags of go mod edit that repeat the replacements by other modules in a go.mod, given as JSON.
func forkFlags(manifest []byte) ([]string, error) {
	type module struct{ Path, Version string }
	var parsed struct{ Replace []struct{ Old, New module } }
	if err := json.Unmarshal(manifest, &parsed); err != nil {
		return nil, err
	}
	var flags []string
	for _, r := range parsed.Replace {
		if r.New.Version == "" {
			continue
		}
		old := r.Old.Path
		if r.Old.Version != "" {
			old += "@" + r.Old.Version
		}
		flags = append(flags, fmt.Sprintf("-replace=%s=%s@%s", old, r.New.Path, r.New.Version))
	}
	return flags, nil
}
