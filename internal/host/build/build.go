package build

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"lightcone/internal/host/patch"
)

// Kind says what a binary is for.
type Kind uint8

// The kinds of binary.
const (
	Program  Kind = iota // a main package that runs as one node of a cluster
	Lockstep             // a main package that runs as a Maelstrom node, with GOMAXPROCS=1
	Test                 // a package's tests, simulated as one process
	Worker               // a package's tests, which simulate clusters with package clustertest
	Handlers             // a package's tests, which call simtest.Main
)

func (k Kind) isTest() bool { return k == Test || k == Worker || k == Handlers }

// Request describes a build.
type Request struct {
	Kind Kind
	Dir  string // in which the go command runs
	// Package is an import path, a folder or a list of files, as the go command takes them. The import path of a Program may
	// have a version, as in example.com/db/cmd/db@v1.2.3.
	Package    []string
	Name       string   // of the binary
	Flags      []string // of the go command, each as one word; they override GOFLAGS
	Env        []string // for the go command
	Debug      bool     // compile without optimizations, for a debugger
	Assertions bool     // turn on the Antithesis SDK, if the code uses it
	Slow       func()   // called once if the build takes more than a few seconds; may be nil
}

// Binary is the result of a build. Its file stays as it is for as long as this process runs.
type Binary struct {
	Path string
	Hash string // of the file, which also depends on the platform and on where the source is
	*Inputs

	tools *Toolchain // that has built it
}

// slowBuild is the time after which Request.Slow is called.
const slowBuild = 3 * time.Second

// attempts is how often a build starts if its files keep changing.
const attempts = 3

// Build builds a binary. It changes no file of the module.
func Build(ctx context.Context, r Request) (*Binary, error) {
	if r.Slow != nil {
		defer time.AfterFunc(slowBuild, r.Slow).Stop()
	}
	b, err := newBuilder(ctx, r)
	if err != nil {
		return nil, err
	}
	for range attempts {
		binary, err := b.attempt(ctx)
		if !errors.Is(err, errEdited) {
			return binary, err
		}
	}
	return nil, errEdited
}

var errEdited = errors.New("the source keeps changing during the build; try again when it has settled")

// builder holds the state of one call to Build.
type builder struct {
	Request
	tools  *Toolchain
	flags  flags
	sdkTag string // see findSDK
}

func newBuilder(ctx context.Context, r Request) (*builder, error) {
	tools, err := FindToolchain(r.Kind, r.Dir, r.Env)
	if err != nil {
		return nil, err
	}
	b := &builder{Request: r, tools: tools}
	if b.flags, err = readFlags(tools, r.Flags); err != nil {
		return nil, err
	}
	if path, version, released := strings.Cut(r.Package[0], "@"); released && r.Kind == Program && !strings.HasPrefix(path, ".") {
		b.Package = []string{path}
		b.tools, err = tools.forRelease(ctx, path, version)
	}
	return b, err
}

// attempt builds the binary once. It returns errEdited if the compiler may have read other contents than were hashed.
func (b *builder) attempt(ctx context.Context) (*Binary, error) {
	inputs, err := b.readInputs(ctx)
	if err != nil {
		return nil, b.explain(ctx, err)
	}
	work, err := newStage()
	if err != nil {
		return nil, err
	}
	defer work.discard()
	name := cmp.Or(b.Name, "program")
	family := "binary-" + shortHash(b.Kind, b.tools.dir, b.Package, name, b.Debug, b.tools.settings["GOARCH"], inputs.Settings) + "-"
	built := filepath.Join(work.dir, name)
	if earlier := newestEntry(family); earlier != "" {
		// The go command leaves a binary alone if it is up to date, and otherwise replaces the link.
		_ = os.Link(filepath.Join(earlier, name), built)
	}
	if err := b.compile(ctx, built); err != nil {
		return nil, err
	}
	if inputs.Touched() { // perhaps only by a file that is no input, in a folder that is
		again, err := b.readInputs(ctx)
		if err != nil || !again.sameFiles(inputs) {
			return nil, errEdited
		}
		inputs = again
	}
	data, err := os.ReadFile(built)
	if err != nil {
		return nil, err
	}
	if err := b.verify(data); err != nil {
		return nil, err
	}
	cacheInHugePages(built, len(data))
	hash := fmt.Sprintf("%.16x", sha256.Sum256(data))
	folder, err := work.install(family+hash, family)
	return &Binary{Path: filepath.Join(folder, name), Hash: hash, Inputs: inputs, tools: b.tools}, err
}

// compile runs the go command.
func (b *builder) compile(ctx context.Context, binary string) error {
	index := binary + ".overlay.json"
	if err := b.writeOverlay(index); err != nil {
		return err
	}
	args, err := b.arguments(ctx, binary, index)
	if err != nil {
		return err
	}
	_, err = Output(b.tools.Go(ctx, args...))
	return b.explain(ctx, err)
}

// explain adds the likely cause to an error of the go command, which may be nil.
func (b *builder) explain(ctx context.Context, err error) error {
	if err == nil || b.Kind.isTest() {
		return err
	}
	problem := coverNoise.ReplaceAllString(err.Error(), "")
	switch user := b.cgoPackage(ctx); {
	case user == "":
		return errors.New(problem)
	case b.Kind == Lockstep:
		return unsupported("it uses cgo (in %s)", user)
	default:
		return unsupported("%s\nThe package in %s uses cgo, which cannot be simulated and is turned off. "+
			"Select a pure Go alternative, for example with tags.", problem, user)
	}
}

// coverNoise matches what the cover tool, which is the first to read a program, adds to a syntax error.
var coverNoise = regexp.MustCompile(`(?m)^# \[.*\bcover -pkgcfg .*\]\n|^[\d/]+ [\d:]+ cover: .*?\.go: `)

// cgoPackage returns the folder of a package of the program that uses cgo, or "". The standard library does not need cgo.
func (b *builder) cgoPackage(ctx context.Context) string {
	list := b.list(ctx, "-f={{if and .CgoFiles (not .Standard)}}{{.Dir}}{{end}}")
	list.Env = append(list.Env, "CGO_ENABLED=1")
	out, _ := list.Output() // the build's own error says more
	dir, _, _ := strings.Cut(string(out), "\n")
	return dir
}

// verify checks that the go command has produced a binary that runs in the simulation.
func (b *builder) verify(binary []byte) error {
	if bytes.HasPrefix(binary, []byte("!<arch>")) {
		return errors.New("it is not a main package; name the folder or the file that has func main")
	}
	if b.Kind == Program && !bytes.Contains(binary, []byte(patch.GuestSymbol)) { // the program would run for real
		return errors.New("the go command has left the simulator out of the binary; use an official Go release")
	}
	return nil
}

// UnsupportedError means that code cannot be built with the patch here, although it may be correct.
type UnsupportedError struct {
	Why string
}

func (e *UnsupportedError) Error() string { return e.Why }

func unsupported(format string, args ...any) error {
	return &UnsupportedError{Why: fmt.Sprintf(format, args...)}
}

// shortHash returns a hash of plain values.
func shortHash(values ...any) string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendf(nil, "%#v", values)))
}

// HashFiles returns a hash of embedded files, for the name of a [Folder].
func HashFiles(files fs.FS) string {
	contents := map[string]string{}
	fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, _ error) error {
		data, _ := fs.ReadFile(files, name) // only a folder cannot be read
		contents[name] = string(data)
		return nil
	})
	return shortHash(contents)
}
