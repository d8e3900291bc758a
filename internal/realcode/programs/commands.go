package programs

import (
	"cmp"
	"errors"
	gobuild "go/build"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"lightcone/internal/files/repopath"
	"lightcone/internal/host/build"
	hosted "lightcone/internal/host/program"
	"lightcone/internal/input/document"
)

// maxFileSize limits a file that is copied to a node, in bytes.
const maxFileSize = 16 << 20

var versionName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,39}$`)

// findFolder returns the absolute path of a folder that exists.
func findFolder(name string) (string, error) {
	info, err := os.Stat(name)
	if err != nil {
		return "", err
	}
	if !info.IsDir() {
		return "", fs.ErrNotExist
	}
	return filepath.Abs(name)
}

// isRelease reports whether a package is named as MODULE/PATH@VERSION.
func isRelease(pkg string) bool {
	return strings.Contains(pkg, "@") && !gobuild.IsLocalImport(pkg) && !filepath.IsAbs(pkg) && !repopath.Is(pkg)
}

// needsFolder reports whether a program uses anything from the scenario's folder. If not, its repro works anywhere.
func (p *entry) needsFolder() bool {
	needs := !isRelease(p.Package)
	for _, v := range p.Versions {
		needs = needs || v.Package != "" && !isRelease(v.Package)
	}
	for _, keys := range p.allNodeKeys() {
		needs = needs || slices.ContainsFunc(keys.Init, func(s step) bool { return s.Package != "" && !isRelease(s.Package) })
	}
	for _, f := range p.Files {
		needs = needs || f.from != ""
	}
	return needs
}

// locate makes a program's Dir absolute, and reports whether it exists.
func (c *composer) locate(p *entry) bool {
	if !p.needsFolder() && p.Dir == "" {
		p.Dir = "."
		return true
	}
	name := cmp.Or(p.Dir, ".")
	dir, err := c.s.Locate(strings.TrimPrefix(p.path, "$.")+".dir", name, findFolder)
	if err != nil {
		c.missingFolder(p.path+".dir", name, "a folder")
		return false
	}
	p.Dir = dir
	return true
}

func (c *composer) missingFolder(at, name, want string) {
	if repopath.Is(name) {
		want += "; run this command inside the repository that has it"
	}
	c.bad(at, strconv.Quote(name)+", which is not a folder", want)
}

// resolve returns a package as build.Source names it. at is its path in the document.
func (c *composer) resolve(p *entry, pkg, at string) string {
	if pkg == "" || isRelease(pkg) {
		return pkg
	}
	folder, err := findFolder(p.inFolder(pkg))
	switch {
	case err == nil:
		return folder
	case strings.HasSuffix(pkg, ".go") || gobuild.IsLocalImport(pkg) || filepath.IsAbs(pkg) || repopath.Is(pkg):
		c.missingFolder(at, pkg, "the folder of a main package, relative to the scenario")
	case strings.HasPrefix(pkg, "-") || strings.Contains(pkg, "..."):
		c.bad(at, "", "one main package, such as ./cmd/db")
	}
	return pkg // an import path
}

// inFolder returns the real path of a name that a program uses.
func (p *entry) inFolder(name string) string {
	if repopath.Is(name) || filepath.IsAbs(name) {
		return repopath.Resolve(name, p.Dir)
	}
	return filepath.Join(p.Dir, name)
}

// setCommands gives a program's nodes the command of each version.
func (c *composer) setCommands(p *entry) {
	source := build.Source{Dir: p.Dir, Tags: p.Tags, LDFlags: p.LDFlags}
	source.Assertions = c.options.Assertions.SDK == nil || *c.options.Assertions.SDK
	source.Package = c.resolve(p, p.Package, p.path+".package")
	for _, n := range p.nodes {
		c.setInitialCommands(n, source)
	}
	for _, name := range slices.Sorted(maps.Keys(p.Versions)) {
		switch {
		case name == initial:
			c.badKey(p.path+".versions", name, "a version called initial", "another name: initial is the program as it starts")
		case !versionName.MatchString(name):
			c.badKey(p.path+".versions", name, "the name "+strconv.Quote(document.Shorten(name, 60)),
				"a name of up to 40 letters, digits, dots, underscores and hyphens, such as v2")
		default:
			c.addVersion(p, name, source)
		}
	}
}

// setInitialCommands gives a node its steps, and the command that it starts with.
func (c *composer) setInitialCommands(n *node, source build.Source) {
	main := command{source: source}
	var steps layer
	for _, keys := range n.layers() {
		main.env = c.environment(main.env, keys.Env, n, keys.path)
		if keys.Args != nil {
			main.args = c.arguments(keys.Args, n, keys.path)
		}
		if keys.Init != nil {
			steps = keys
		}
	}
	n.commands = map[string]command{initial: main}
	for i, s := range steps.Init {
		at := document.Element(steps.path+".init", i)
		cmd := command{source: source, args: c.arguments(s.Args, n, at), env: main.env}
		if s.Package != "" {
			cmd.source.Package = c.resolve(n.program, s.Package, at+".package")
		}
		n.steps = append(n.steps, cmd)
	}
}

// addVersion gives a program's nodes the command of a version. source is that of the initial version.
func (c *composer) addVersion(p *entry, name string, source build.Source) {
	v := p.Versions[name]
	at := document.Member(p.path+".versions", name)
	if v.Package != "" {
		source.Package = c.resolve(p, v.Package, at+".package")
	}
	if v.Tags != nil {
		source.Tags = *v.Tags
	}
	if v.LDFlags != nil {
		source.LDFlags = *v.LDFlags
	}
	for _, n := range p.nodes {
		cmd := n.commands[initial]
		cmd.source = source
		cmd.env = c.environment(cmd.env, v.Env, n, at)
		if v.Args != nil {
			cmd.args = c.arguments(v.Args, n, at)
		}
		n.commands[name] = cmd
	}
}

// arguments returns a node's arguments. at is the path of the mapping that has them.
func (c *composer) arguments(args []text, n *node, at string) []string {
	var list []string
	for i, arg := range args {
		list = append(list, c.expand(string(arg), n, document.Element(at+".args", i)))
	}
	return list
}

// environment returns a copy of base in which the given variables are set. at is the path of the mapping that has them.
func (c *composer) environment(base []string, env map[string]text, n *node, at string) []string {
	list := slices.Clone(base)
	for _, name := range slices.Sorted(maps.Keys(env)) {
		path := document.Member(at+".env", name)
		if name == "" || strings.Contains(name, "=") {
			c.bad(path, "the variable "+strconv.Quote(document.Shorten(name, 60)), "NAME: value, with a name that has no =")
		}
		list = slices.DeleteFunc(list, func(other string) bool { return strings.HasPrefix(other, name+"=") })
		list = append(list, name+"="+c.expand(string(env[name]), n, path))
	}
	return list
}

// setFiles gives a node its initial files.
func (c *composer) setFiles(n *node) {
	p := n.program
	for _, name := range slices.Sorted(maps.Keys(p.Files)) {
		at := document.Member(p.path+".files", name)
		target := c.expand(name, n, at)
		got := "the path " + strconv.Quote(document.Shorten(name, 60))
		namesFolder := strings.HasSuffix(target, "/")
		if !path.IsAbs(target) {
			target = path.Join("/data", target)
		}
		target = path.Clean(target)
		if namesFolder || target == "/" || target == "/data" {
			c.bad(at, got, "the path of a file, such as /etc/db.conf")
		}
		for _, other := range n.files {
			if strings.HasPrefix(other.Path+"/", target+"/") || strings.HasPrefix(target, other.Path+"/") {
				c.bad(at, got+", which collides with "+other.Path, "a different path")
			}
		}
		n.files = append(n.files, hosted.File{Path: target, Data: c.contents(p.Files[name], n, at)})
	}
}

// contents returns the data of a node's file. Placeholders are replaced in a copied file too, unless it is binary.
func (c *composer) contents(f file, n *node, at string) []byte {
	if f.from == "" {
		return []byte(c.expand(string(f.contents), n, at))
	}
	at += ".from"
	from := c.expand(f.from, n, at)
	data, err := readFile(n.program.inFolder(from))
	if err != nil {
		c.bad(at, strconv.Quote(from)+", "+err.Error(), "a file of at most 16 MiB, relative to the scenario")
	}
	if !utf8.Valid(data) {
		return data
	}
	return []byte(c.expand(string(data), n, at))
}

// readFile reads a file to copy. The error is a clause that can follow the file's name.
func readFile(name string) ([]byte, error) {
	info, err := os.Stat(name)
	switch {
	case err != nil:
		return nil, errors.New("which was not found")
	case !info.Mode().IsRegular():
		return nil, errors.New("which is not a regular file")
	case info.Size() > maxFileSize:
		return nil, errors.New("which is too large")
	}
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, errors.New("which cannot be read")
	}
	return data, nil
}
