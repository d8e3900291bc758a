package build

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
)

// Code identifies what a binary was built from. It does not depend on where the source is.
type Code struct {
	Hash string `json:"hash"` // of the files, the versions of downloaded modules, and the settings
	Go   string `json:"go"`   // the version of the toolchain
}

// Inputs is what went into a binary.
type Inputs struct {
	Code Code
	// Files has the absolute paths of the source files and embedded files, in order. It leaves out the standard library and
	// downloaded modules, which their versions identify.
	Files    []string
	Settings []string // as name=value
	SDK      SDK
	// HasPins says that a build for [Handlers] has compared its dependencies with those of an enclosing module.
	HasPins bool

	// stamps covers Files, and the other paths whose change could select different files: folders, go.mod files, and the
	// files that build constraints exclude.
	stamps map[string]stamp
}

// stamp changes whenever a file is written. A missing file has the zero stamp.
type stamp struct{ size, modified int64 }

// stampOf also tells Go's test cache that the running test depends on the file, as any call to os.Stat does.
func stampOf(path string) stamp {
	info, err := os.Stat(path)
	if err != nil {
		return stamp{}
	}
	return stamp{size: info.Size(), modified: info.ModTime().UnixNano()}
}

// Watched returns every file and folder whose change could change the binary.
func (in *Inputs) Watched() []string { return slices.Sorted(maps.Keys(in.stamps)) }

// Touched reports whether any watched path has been written since it was read.
func (in *Inputs) Touched() bool {
	for path, before := range in.stamps {
		if stampOf(path) != before {
			return true
		}
	}
	return false
}

// sameFiles reports whether two readings found the same code, with no write between them. An edit that was undone counts.
func (in *Inputs) sameFiles(other *Inputs) bool {
	written := func(path string) bool { return in.stamps[path] != other.stamps[path] }
	return in.Code == other.Code && !slices.ContainsFunc(in.Files, written)
}

func (in *Inputs) watch(path string) {
	if _, known := in.stamps[path]; !known && filepath.IsAbs(path) && path != os.DevNull {
		in.stamps[path] = stampOf(path)
	}
}

// listedPackage holds the fields that are requested from go list.
type listedPackage struct {
	ImportPath, Dir, DefaultGODEBUG string
	Standard                        bool
	Module                          listedModule

	GoFiles, CgoFiles, CFiles, CXXFiles, MFiles, HFiles, FFiles, SFiles, SysoFiles []string
	EmbedFiles, IgnoredGoFiles, Imports                                            []string
}

// files returns the names of the files that a build reads.
func (p *listedPackage) files() []string {
	return slices.Concat(p.GoFiles, p.CgoFiles, p.CFiles, p.CXXFiles, p.MFiles, p.HFiles, p.FFiles, p.SFiles, p.SysoFiles, p.EmbedFiles)
}

type listedModule struct {
	Path, Version, Dir, GoMod, GoVersion string
	Main                                 bool
	Replace                              *listedModule
}

// list returns a command that lists the package and its dependencies. It leaves their errors for the build to report.
func (b *builder) list(ctx context.Context, format string) *exec.Cmd {
	args := []string{"list", "-e", "-deps", format, fmt.Sprint("-test=", b.Kind.isTest())}
	flags := slices.DeleteFunc(b.selection(), func(f string) bool { return f == FuzzFlag }) // only go test has it
	return b.tools.Go(ctx, slices.Concat(args, flags, b.Package)...)
}

func (b *builder) listPackages(ctx context.Context) ([]listedPackage, error) {
	return decodePackages(b.list(ctx, listFormat()))
}

// listFormat returns the flag with which go list prints a listedPackage.
func listFormat() string {
	var fields []string
	for f := range reflect.TypeFor[listedPackage]().Fields() {
		fields = append(fields, f.Name)
	}
	return "-json=" + strings.Join(fields, ",")
}

func decodePackages(list *exec.Cmd) ([]listedPackage, error) {
	out, err := Output(list)
	if err != nil {
		return nil, err
	}
	var packages []listedPackage
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var p listedPackage
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("cannot read the output of go list: %w", err)
		}
		packages = append(packages, p)
	}
	return packages, nil
}

// readInputs lists and hashes what a build would read.
func (b *builder) readInputs(ctx context.Context) (*Inputs, error) {
	in := &Inputs{Settings: b.settings(), stamps: map[string]stamp{}}
	if !b.tools.inCache() {
		in.watch(b.tools.settings["GOMOD"])
		in.watch(b.tools.settings["GOWORK"])
	}
	in.watch(b.flags.overlayFile)
	packages, err := b.listPackages(ctx)
	if err != nil {
		return nil, err
	}
	sdk, tag := b.findSDK(packages)
	if tag != "" && b.sdkTag == "" { // the tag selects other files
		b.sdkTag = tag
		return b.readInputs(ctx)
	}
	in.SDK = sdk
	if b.Kind == Handlers {
		if in.HasPins, err = b.checkPins(ctx, packages); err != nil {
			return nil, err
		}
	}
	parts := map[string]string{} // the hash or the version of each input, by a name that is the same on every machine
	for _, p := range packages {
		switch module := cmp.Or(p.Module.Replace, &p.Module); {
		case p.Standard:
		case b.tools.inModuleCache(p.Dir):
			parts[p.ImportPath] = module.Path + "@" + module.Version + " " + p.DefaultGODEBUG
		default:
			parts[p.ImportPath] = module.GoVersion + " " + p.DefaultGODEBUG
			in.watch(module.GoMod)
			b.readPackage(&p, in, parts)
		}
	}
	slices.Sort(in.Files)
	in.Files = slices.Compact(in.Files)
	in.Code = Code{Hash: shortHash(parts, in.Settings), Go: b.tools.version()} // package fmt prints a map in order
	return in, nil
}

// readPackage adds the files of a package to the inputs, and their hashes to parts.
func (b *builder) readPackage(p *listedPackage, in *Inputs, parts map[string]string) {
	in.watch(p.Dir)
	for _, name := range p.IgnoredGoFiles {
		in.watch(filepath.Join(p.Dir, name))
	}
	for _, name := range p.files() {
		if filepath.IsAbs(name) { // the go command has generated it, as the main file of a test
			continue
		}
		for dir := filepath.Dir(name); dir != "."; dir = filepath.Dir(dir) { // a new file there may be embedded too
			in.watch(filepath.Join(p.Dir, dir))
		}
		path := filepath.Join(p.Dir, name)
		path = cmp.Or(b.flags.overlay[path], path)
		in.watch(path)
		in.Files = append(in.Files, path)
		data, _ := os.ReadFile(path) // the build reports a file that cannot be read
		parts[p.ImportPath+" "+name] = fmt.Sprintf("%x", sha256.Sum256(data))
	}
}

func (b *builder) settings() []string {
	list := []string{
		"-tags=" + strings.Join(slices.Sorted(slices.Values(b.flags.tags)), ","),
		"-ldflags=" + strings.Join(b.flags.linker, " "),
		"assertions=" + b.sdkTag,
		fmt.Sprint("-race=", b.flags.race && b.Kind.isTest()),
	}
	for _, name := range codeSettings {
		list = append(list, name+"="+b.tools.settings[name])
	}
	return list
}
