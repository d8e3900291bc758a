package lockstep

import (
	"debug/buildinfo"
	"debug/elf"
	"debug/gosym"
	"debug/macho"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/internal/host/build"
)

// sourceOfBinary returns the source that a binary was built from, unless that is gone or gives another binary.
func sourceOfBinary(path string) (p build.Node, err error) {
	info, err := buildinfo.ReadFile(path)
	if err != nil {
		return p, fmt.Errorf("%s is not a Go file, a folder or a binary built by Go", path)
	}
	const advice = "To run it in lockstep, name the folder with its source instead."
	table, err := lineTable(path)
	if err != nil || table.LookupFunc("main.main") == nil {
		return p, &unavailable{"The binary does not say where its source is. " + advice}
	}
	if strings.HasSuffix(info.Path, ".test") {
		return p, &unavailable{"It is a test binary. " + advice}
	}
	recorded := filepath.Dir(fileOf(table, "main.main"))
	if p.Dir = recorded; !filepath.IsAbs(recorded) {
		if p.Dir = findPackage(info, filepath.Dir(path), "."); p.Dir == "" {
			return p, &unavailable{"The binary was built with -trimpath, and its source is not in the current module. " + advice}
		}
	}
	binary, err := os.Stat(path)
	if err != nil {
		return p, err
	}
	std := filepath.Dir(filepath.Dir(fileOf(table, "runtime.main"))) + "/"
	for _, file := range slices.Sorted(maps.Keys(table.Files)) {
		inMain := filepath.Dir(file) == recorded && filepath.Ext(file) == ".go"
		if inMain {
			file = filepath.Join(p.Dir, filepath.Base(file))
		} else if rest, ok := strings.CutPrefix(file, info.Main.Path+"/"); ok && info.Main.Path != "" { // trimmed
			file = filepath.Join(strings.TrimSuffix(p.Dir, strings.TrimPrefix(info.Path, info.Main.Path)), rest)
		} else if !filepath.IsAbs(file) || strings.HasPrefix(file, std) {
			continue
		}
		switch source, err := os.Stat(file); {
		case err != nil && inMain:
			return p, &unavailable{fmt.Sprintf("Its source file %s is gone. %s", file, advice)}
		case err == nil && source.ModTime().After(binary.ModTime()) && !strings.Contains(file, "@v"): // the module cache never changes
			return p, &unavailable{fmt.Sprintf("Its source file %s is newer than the binary. To run it in lockstep, build it again, or name the folder %s instead.", file, p.Dir)}
		case inMain && info.Path == "command-line-arguments":
			p.Files = append(p.Files, filepath.Base(file))
		}
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "-tags":
			p.Tags = s.Value
		case "-ldflags":
			p.LDFlags = s.Value
		}
	}
	if _, err := exec.LookPath("go"); err != nil {
		return p, nil // the build reports that
	}
	for _, files := range fileLists(p, table) {
		p.Files = files
		if same, err := reproduces(p, path, info); err == nil && same {
			return p, nil
		}
	}
	const why = "Its source in %s does not give the same binary; the source, the Go release or the flags differ. %s"
	return p, &unavailable{fmt.Sprintf(why, p.Dir, advice)}
}

// fileLists returns the lists of files that the command which built a binary may have named. A binary depends on their
// order, which its functions keep, and its line table lacks the files without functions.
func fileLists(p build.Node, table *gosym.Table) [][]string {
	if len(p.Files) == 0 {
		return [][]string{nil}
	}
	var ordered []string
	for _, f := range table.Funcs {
		file, _, _ := table.PCToLine(f.Entry)
		name := filepath.Base(file)
		isDeclared := f.PackageName() == "main" && f.Name != "main.init" // the compiler generates that one
		if isDeclared && slices.Contains(p.Files, name) && !slices.Contains(ordered, name) {
			ordered = append(ordered, name)
		}
	}
	p.Files = ordered
	all := slices.Concat(ordered, otherGoFiles(p))
	return [][]string{ordered, all, slices.Sorted(slices.Values(all))}
}

// findPackage returns the folder of a binary's main package, if it is in the module of one of the given folders.
func findPackage(info *buildinfo.BuildInfo, dirs ...string) string {
	for _, dir := range dirs {
		list := exec.Command("go", "list", "-find", "-f", "{{.Dir}}", "--", info.Path)
		list.Dir = dir
		list.Env = append(list.Environ(), "GOPROXY=off")
		if out, err := list.Output(); err == nil {
			return strings.TrimSpace(string(out))
		}
	}
	return ""
}

// lineTable returns the table that a Go binary keeps for stack traces, even if it is stripped.
func lineTable(path string) (*gosym.Table, error) {
	var section interface{ Data() ([]byte, error) }
	if f, err := elf.Open(path); err == nil {
		defer f.Close()
		if i := slices.IndexFunc(f.Sections, func(s *elf.Section) bool { return strings.HasSuffix(s.Name, ".gopclntab") }); i >= 0 {
			section = f.Sections[i]
		}
	} else if f, err := macho.Open(path); err == nil {
		defer f.Close()
		if s := f.Section("__gopclntab"); s != nil {
			section = s
		}
	}
	if section == nil {
		return nil, errors.New("no line table")
	}
	data, err := section.Data()
	if err != nil {
		return nil, err
	}
	return gosym.NewTable(nil, gosym.NewLineTable(data, 0))
}

// fileOf returns the source file of a function, or "".
func fileOf(table *gosym.Table, function string) (file string) {
	if f := table.LookupFunc(function); f != nil {
		file, _, _ = table.PCToLine(f.Entry)
	}
	return file
}
