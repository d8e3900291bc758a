// Command dist builds the release archives of lightcone, and a file with their checksums. Run it in the root of a git checkout:
//
//	go run ./cmd/internal/tools/dist -o bin/dist [-targets linux/amd64,darwin/arm64]
//
// Each archive holds one directory with a README, the command, the compiled web page (page) and the source (source). With
// these, the commands page and serve need no Go, and the command new needs no checkout.
package main

import (
	"crypto/sha256"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
)

const allTargets = "linux/amd64,linux/arm64,darwin/amd64,darwin/arm64,windows/amd64,windows/arm64"

// readme tells whoever has unpacked an archive how to start.
//
//go:embed archive.txt
var readme []byte

func main() {
	out := flag.String("o", "bin/dist", "the directory for the archives")
	targets := flag.String("targets", allTargets, "the platforms, separated by commas")
	flag.Parse()
	if err := build(*out, strings.Split(*targets, ",")); err != nil {
		fmt.Fprintln(os.Stderr, "dist:", err)
		os.Exit(1)
	}
}

// file is the content of a file in an archive.
type file struct {
	data []byte
	mode fs.FileMode
}

func build(out string, targets []string) error {
	for _, target := range targets {
		if !slices.Contains(strings.Split(allTargets, ","), target) {
			return fmt.Errorf("-targets has %q, want some of %s", target, allTargets)
		}
	}
	temp, err := os.MkdirTemp("", "lightcone-dist-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	shared, err := sharedFiles(temp)
	if err = errors.Join(err, os.MkdirAll(out, 0o755)); err != nil {
		return err
	}
	var sums strings.Builder
	for _, target := range targets {
		name, data, err := archiveFor(target, shared, temp)
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(out, name), data, 0o644); err != nil {
			return err
		}
		fmt.Fprintf(&sums, "%x  %s\n", sha256.Sum256(data), name)
		fmt.Printf("%s  %.0f MB\n", filepath.Join(out, name), float64(len(data))/1e6)
	}
	return os.WriteFile(filepath.Join(out, "SHA256SUMS"), []byte(sums.String()), 0o644)
}

// sharedFiles returns the files that are the same for all platforms: the README, the source and the page.
func sharedFiles(temp string) (map[string]file, error) {
	files := map[string]file{"README.md": {readme, 0o644}}
	tracked, err := output(nil, "git", "ls-files", "-z")
	if err != nil {
		return nil, err
	}
	for name := range strings.SplitSeq(strings.TrimSuffix(tracked, "\x00"), "\x00") {
		if files["source/"+name], err = read(name); err != nil {
			return nil, err
		}
	}
	page := filepath.Join(temp, "page")
	if _, err := output(nil, "go", "run", "./cmd/lightcone", "page", page); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(page)
	for _, e := range entries {
		if files["page/"+e.Name()], err = read(filepath.Join(page, e.Name())); err != nil {
			break
		}
	}
	return files, err
}

// archiveFor compiles the command for a platform, and returns the name and the content of its archive.
func archiveFor(target string, shared map[string]file, temp string) (string, []byte, error) {
	goos, goarch, _ := strings.Cut(target, "/")
	program, ending, pack := "lightcone", ".tar.gz", packTar
	if goos == "windows" {
		program, ending, pack = "lightcone.exe", ".zip", packZip
	}
	built := filepath.Join(temp, program)
	env := []string{"GOOS=" + goos, "GOARCH=" + goarch, "CGO_ENABLED=0"}
	if _, err := output(env, "go", "build", "-trimpath", "-ldflags=-s -w", "-o", built, "./cmd/lightcone"); err != nil {
		return "", nil, err
	}
	code, err := os.ReadFile(built)
	if err != nil {
		return "", nil, err
	}
	files := maps.Clone(shared)
	files[program] = file{code, 0o755}
	root := fmt.Sprintf("lightcone-%s-%s-%s", scenario.Version, goos, goarch)
	data, err := pack(root, files)
	return root + ending, data, err
}

func read(name string) (file, error) {
	info, err := os.Stat(name)
	if err != nil {
		return file{}, err
	}
	f := file{mode: 0o644}
	if info.Mode()&0o100 != 0 {
		f.mode = 0o755
	}
	f.data, err = os.ReadFile(name)
	return f, err
}

// output runs a program with additional environment variables, and returns what it prints.
func output(env []string, name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Env, cmd.Stderr = append(os.Environ(), env...), os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w", name, strings.Join(args, " "), err)
	}
	return string(out), nil
}
