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

// formerImports is added to the package clause, so that no line moves. MODULE is the path of lightcone.
const formerImports = `; import (formersim "MODULE/sim"; formersimtest "MODULE/sim/simtest")`

// formerOptionsSource declares the function formerOptions. An option such as NoPauses would also drop the lab's own faults of
// that kind, so it is not set if the lab may have any.
const formerOptionsSource = `
// withFormerDefaults keeps the hunts of this course as they were when it was first packed.
func withFormerDefaults[T any](t T, cfg formersim.Config, o formersimtest.HuntOptions) (T, formersim.Config, formersimtest.HuntOptions) {
	o.NoPauses = o.Also&formersimtest.Pauses == 0
	o.NoSlowWrites = o.Also&formersimtest.SlowWrites == 0
	o.NoWallSteps = o.Also&formersimtest.WallSteps == 0
	o.NoClientCrashes = !o.CrashClients
	o.NoReboots = true
	for _, fault := range cfg.Faults {
		schedule, isSchedule := fault.(formersim.Schedule)
		if !isSchedule {
			o.NoPauses = false
			o.NoSlowWrites = false
			o.NoWallSteps = false
		}
		for _, at := range schedule {
			switch at.Action.(type) {
			case formersim.Pause:
				o.NoPauses = false
			case formersim.SlowDisk, formersim.FullDisk:
				o.NoSlowWrites = false
			case formersim.StepWall:
				o.NoWallSteps = false
			}
		}
	}
	var required []formersim.Property
	for _, p := range cfg.Properties {
		if p.Mode != formersim.Sometimes || p.Ends { // a hunt did not have to reach the others
			required = append(required, p)
		}
	}
	cfg.Properties = required
	return t, cfg, o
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
		simtest, module := importOfSimtest(file)
		hunts := huntsIn(file, simtest)
		text := l[name]
		for _, call := range slices.Backward(hunts) {
			start := call.Lparen - file.FileStart
			end := call.Rparen - file.FileStart
			text = text[:start] + "(" + formerOptions + text[start:end] + ")" + text[end:]
		}
		if pkg := path.Join(path.Dir(name), file.Name.Name); len(hunts) > 0 && !hasFunction[pkg] {
			hasFunction[pkg] = true
			clauseEnd := file.Name.End() - file.FileStart
			text = text[:clauseEnd] + strings.ReplaceAll(formerImports, "MODULE", module) + text[clauseEnd:] + formerOptionsSource
		}
		kept[name] = text
	}
	return kept
}

// importOfSimtest returns the name by which a file knows package simtest, and the path of its module. Both are "" if the file
// does not import it.
func importOfSimtest(file *ast.File) (name, module string) {
	for _, spec := range file.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value)
		switch module, isSimtest := strings.CutSuffix(imported, "/sim/simtest"); {
		case !isSimtest:
		case spec.Name != nil:
			return spec.Name.Name, module
		default:
			return "simtest", module
		}
	}
	return "", ""
}

// huntsIn returns the calls of simtest.Hunt, in the order of the text.
func huntsIn(file *ast.File, simtest string) (calls []*ast.CallExpr) {
	for node := range ast.Preorder(file) {
		if call, ok := node.(*ast.CallExpr); ok && len(call.Args) == 3 && namesHunt(call.Fun, simtest) {
			calls = append(calls, call)
		}
	}
	return calls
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
