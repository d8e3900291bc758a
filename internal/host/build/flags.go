package build

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/host/patch"
)

// Flags returns the flags of the go command for build tags and linker flags. An empty value gets no flag, so that GOFLAGS
// applies.
func Flags(tags, ldflags string) []string {
	var list []string
	if tags != "" {
		list = append(list, "-tags="+tags)
	}
	if ldflags != "" {
		list = append(list, "-ldflags="+ldflags)
	}
	return list
}

// flags holds the user's values of the flags that the patch needs too. The go command would let one value replace the
// other, so they are merged here. It reads all other flags by itself.
type flags struct {
	tags        []string
	linker      []string          // each value of -ldflags, in order, since one may apply only to some packages
	overlay     map[string]string // the files that replace others, by absolute paths
	overlayFile string            // absolute, or ""
	race        bool
}

// flagWord matches a word of GOFLAGS, which may be quoted as a whole.
var flagWord = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

// readFlags reads GOFLAGS, and then the flags of a request.
func readFlags(t *Toolchain, requested []string) (f flags, err error) {
	var words []string
	for _, m := range flagWord.FindAllStringSubmatch(t.settings["GOFLAGS"], -1) {
		words = append(words, m[1]+m[2]+m[3])
	}
	for _, word := range append(words, requested...) {
		switch name, value, _ := strings.Cut(strings.TrimLeft(word, "-"), "="); name {
		case "tags":
			f.tags = strings.Fields(strings.ReplaceAll(value, ",", " "))
		case "ldflags":
			f.linker = append(f.linker, strings.TrimSpace(value))
		case "overlay":
			f.overlayFile = absolute(t.dir, value)
		case "race":
			f.race = value != "false"
		}
	}
	f.overlay, err = readOverlay(t.dir, f.overlayFile)
	return f, err
}

// linkerFlags returns the -ldflags that give the linker the needed flags, and then the user's.
func (f flags) linkerFlags(needed string) []string {
	list := []string{"-ldflags=" + needed}
	for _, value := range f.linker {
		if pattern, rest, found := strings.Cut(value, "="); found && !strings.HasPrefix(value, "-") {
			list = append(list, "-ldflags="+pattern+"="+needed+" "+rest)
		} else {
			list = append(list, "-ldflags="+needed+" "+value)
		}
	}
	return list
}

// selection returns the flags that decide which files are compiled.
func (b *builder) selection() []string {
	tags := b.flags.tags
	if b.Kind == Handlers {
		tags = append([]string{patch.HandlersTag}, tags...)
		return append(slices.Clone(b.Flags), "-tags="+strings.Join(tags, ","), "-buildvcs=false")
	}
	if b.Kind != Lockstep {
		tags = append([]string{patch.Tag, "netgo", "osusergo"}, tags...)
	}
	if b.sdkTag != "" {
		tags = append(tags, b.sdkTag)
	}
	list := append(slices.Clone(b.Flags), "-tags="+strings.Join(tags, ","), "-buildvcs=false")
	if !slices.ContainsFunc(b.Flags, func(flag string) bool { return strings.HasPrefix(flag, "-covermode=") }) {
		list = append(list, "-cover=false")
	}
	if !b.Kind.isTest() {
		list = append(list, "-race=false")
	}
	return list
}

// arguments returns the arguments of the go command that builds a binary with an overlay.
func (b *builder) arguments(ctx context.Context, binary, overlay string) ([]string, error) {
	args := []string{"build"}
	if b.Kind.isTest() {
		args = []string{"test", "-c", "-vet=off"}
	}
	args = append(args, b.selection()...)
	args = append(args, "-o="+binary, "-overlay="+overlay)
	if b.Kind == Handlers { // this patch needs nothing of the compiler or the linker
		return append(args, b.Package...), nil
	}
	args = append(args, "-trimpath=false") // the runtime tells the standard library from the program by their paths

	linker, err := b.Kind.patch().LinkerFlags(func() ([]string, error) { return b.listStandard(ctx, overlay) })
	if err != nil {
		return nil, err
	}
	compiler := ""
	switch {
	case b.Debug:
		compiler = "-N -l"
	case b.Kind == Lockstep:
		compiler = "-dwarf=false"
		linker += " -s"
	default: // perf needs the symbols, but no DWARF
		compiler = "-dwarf=false"
		linker += " -w"
	}
	args = append(args, b.flags.linkerFlags(linker)...)
	args = append(args, patch.CompilerFlags(compiler)...)
	if b.Kind != Lockstep {
		args = append(args, patch.AssemblerFlags)
	}
	if b.Kind == Program {
		args = append(args, patch.ProgramFlags(b.Package[0])...)
	}
	return append(args, b.Package...), nil
}

// listStandard returns the import paths of the standard library, with those that an overlay adds to it.
func (b *builder) listStandard(ctx context.Context, overlay string) ([]string, error) {
	// With an overlay the go command opens every file of the library, so the cache keeps the list.
	const name = "packages"
	key := shortHash(b.Kind.patch().Hash(), b.tools.Root, b.tools.settings, b.selection(), b.flags.overlay)
	folder, err := Folder("standard-"+key, func(dir string) error {
		args := slices.Concat([]string{"list", "-e", "-find"}, b.selection(), []string{"-overlay=" + overlay, "std"})
		out, err := Output(b.tools.Go(ctx, args...))
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(dir, name), out, 0o644)
	})
	if err != nil {
		return nil, err
	}
	list, err := os.ReadFile(filepath.Join(folder, name))
	return strings.Fields(string(list)), err
}

// TestSelection returns the flags that make go list select the files that a [Test] with the given flags is built from.
func (t *Toolchain) TestSelection(requested []string) ([]string, error) {
	f, err := readFlags(t, requested)
	b := &builder{Request: Request{Kind: Test, Flags: requested}, flags: f}
	return b.selection(), err
}
