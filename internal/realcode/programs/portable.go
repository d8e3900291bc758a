package programs

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/files/repopath"
	"lightcone/internal/input/document"
)

// portable returns the text of the scenario with a dir for each program, so that a copy in another folder finds its packages.
func (x *section) portable(source string) string {
	for _, p := range x.programs {
		if filepath.IsAbs(p.Dir) { // otherwise the program needs no folder
			source = withDir(source, p.name, repopath.Of(p.Dir))
		}
	}
	return source
}

// withDir sets the dir of a program in the text of a scenario, and keeps its comments and layout. It returns the text
// unchanged if it cannot be edited in place, as when the program comes from an override.
func withDir(source, program, dir string) string {
	keys := programIn(source, program)
	if keys == nil || len(keys.Keys) == 0 {
		return source
	}
	value := strconv.Quote(dir)
	var candidates []string
	if old := keys.Get("dir"); old != nil {
		for _, spelling := range []string{strconv.Quote(old.Raw), "'" + old.Raw + "'", old.Raw} {
			candidates = append(candidates, replaceAt(source, old.Line, old.Column, spelling, value))
		}
	} else {
		first := keys.Keys[0]
		inBlock := "\n" + strings.Repeat(" ", first.Column-1)
		for _, separator := range []string{", ", inBlock} {
			candidates = append(candidates, replaceAt(source, first.Line, first.Column, "", "dir: "+value+separator))
		}
	}
	// The parser does not say in which style a value is written, but it can tell which edit fits.
	for _, edited := range candidates {
		if after := programIn(edited, program); after != nil && hasDir(after, dir) && keepsKeys(keys, after) {
			return edited
		}
	}
	return source
}

func hasDir(program *document.Value, dir string) bool {
	v := program.Get("dir")
	return v != nil && v.Raw == dir
}

func keepsKeys(before, after *document.Value) bool {
	return !slices.ContainsFunc(before.Keys, func(k *document.Key) bool { return after.Key(k.Name) == nil })
}

// programIn returns the keys of a program in the text of a scenario, or nil.
func programIn(source, program string) *document.Value {
	root, problems := document.Parse("", []byte(source))
	if root == nil || len(problems) > 0 || root.Get("programs") == nil {
		return nil
	}
	return root.Get("programs").Get(program)
}

// replaceAt replaces old if the text has it at a line and column, which count from 1.
func replaceAt(text string, line, column int, old, replacement string) string {
	lines := strings.Split(text, "\n")
	characters := []rune(lines[line-1])
	start := min(column-1, len(characters))
	if rest, ok := strings.CutPrefix(string(characters[start:]), old); ok {
		lines[line-1] = string(characters[:start]) + replacement + rest
	}
	return strings.Join(lines, "\n")
}
