package course

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/release"
)

// widerHuntsVersion is the first version in which a hunt has the everyday faults without being asked for them.
const widerHuntsVersion = "0.13.0"

const formerOptions = "withFormerDefaults"

// formerOptionsSource declares the function formerOptions.
const formerOptionsSource = `
// withFormerDefaults keeps the hunts of this course as they were when it was first packed.
func withFormerDefaults(o simtest.HuntOptions) simtest.HuntOptions {
	o.NoPauses = o.Also&simtest.Pauses == 0
	o.NoSlowWrites = o.Also&simtest.SlowWrites == 0
	o.NoWallSteps = o.Also&simtest.WallSteps == 0
	o.NoClientCrashes = !o.CrashClients
	o.NoReboots = true
	return o
}
`

// KeepingHunts returns an instructor's labs with the hunts of the version that first packed their course. Otherwise a
// hand-in would lose points for faults that its lab never had.
func (l Labs) KeepingHunts() Labs {
	version := strings.TrimSpace(l[defaultsFile])
	if version == "" || !release.IsBefore(version, widerHuntsVersion) {
		return l
	}
	kept := maps.Clone(l)
	hasFunction := map[string]bool{} // by folder and package
	for _, name := range slices.Sorted(maps.Keys(l)) {
		if !inGoModule(name) || !isCompiled(name) || strings.Contains(l[name], formerOptions) {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, l[name], 0)
		if err != nil { // the build reports it
			continue
		}
		simtest := nameOfSimtest(file)
		options := huntOptionsIn(file, simtest)
		text := l[name]
		for _, o := range slices.Backward(options) {
			start := o.Pos() - file.FileStart
			end := o.End() - file.FileStart
			text = text[:start] + formerOptions + "(" + text[start:end] + ")" + text[end:]
		}
		if pkg := path.Join(path.Dir(name), file.Name.Name); len(options) > 0 && !hasFunction[pkg] {
			hasFunction[pkg] = true
			text += strings.ReplaceAll(formerOptionsSource, "simtest.", qualifier(simtest))
		}
		kept[name] = text
	}
	return kept
}

// nameOfSimtest returns the name by which a file knows package simtest, or "" if it does not import it.
func nameOfSimtest(file *ast.File) string {
	for _, spec := range file.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value)
		switch {
		case !strings.HasSuffix(imported, "/sim/simtest"):
		case spec.Name != nil:
			return spec.Name.Name
		default:
			return "simtest"
		}
	}
	return ""
}

// huntOptionsIn returns the last argument of each call of simtest.Hunt, in the order of the text.
func huntOptionsIn(file *ast.File, simtest string) (options []ast.Expr) {
	for node := range ast.Preorder(file) {
		if call, ok := node.(*ast.CallExpr); ok && len(call.Args) == 3 && namesHunt(call.Fun, simtest) {
			options = append(options, call.Args[2])
		}
	}
	return options
}

// namesHunt reports whether an expression is simtest.Hunt, in a file that knows the package by the given name.
func namesHunt(function ast.Expr, simtest string) bool {
	switch e := function.(type) {
	case *ast.Ident:
		return simtest == "." && e.Name == "Hunt"
	case *ast.SelectorExpr:
		pkg, ok := e.X.(*ast.Ident)
		return ok && pkg.Name == simtest && e.Sel.Name == "Hunt"
	}
	return false
}

// qualifier returns what stands before the names of a package that is imported by the given name.
func qualifier(name string) string {
	if name == "." {
		return ""
	}
	return name + "."
}
