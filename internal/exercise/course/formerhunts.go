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

// lastLenientVersion is the last version in which a test could pass although nothing checked its runs, or nothing happened in them.
const lastLenientVersion = "0.13.0"

// A wrapper is a function through which the arguments of some calls of package simtest are passed.
type wrapper struct {
	name    string
	calls   []string // the functions of package simtest
	imports string   // added to the package clause, so that no line moves; MODULE is the path of lightcone
	source  string
}

var (
	formerOptions = wrapper{
		name:    "withFormerDefaults",
		calls:   []string{"Hunt"},
		imports: `; import (formersim "MODULE/sim"; formersimtest "MODULE/sim/simtest")`,
		source:  formerOptionsSource,
	}
	formerVerdicts = wrapper{
		name:    "withFormerVerdicts",
		calls:   []string{"Hunt", "Run"},
		imports: `; import verdictsim "MODULE/sim"`,
		source:  formerVerdictsSource,
	}
)

// formerVerdictsSource declares the function formerVerdicts. Package simtest knows its observer by the method KeepsFormerVerdicts.
const formerVerdictsSource = `
// withFormerVerdicts lets the tests of this course pass by the rules of the version that first packed it.
func withFormerVerdicts[T, O any](t T, cfg verdictsim.Config, o O) (T, verdictsim.Config, O) {
	cfg.Observers = append([]verdictsim.Observer{formerVerdictsMark{}}, cfg.Observers...)
	return t, cfg, o
}

type formerVerdictsMark struct{}

func (formerVerdictsMark) Observe(*verdictsim.Event) {}
func (formerVerdictsMark) KeepsFormerVerdicts()      {}
`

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
// hand-in would lose points for faults that its lab never had, or for a test that has since become undecided.
func (l Labs) KeepingHunts() Labs {
	version := strings.TrimSpace(l[defaultsFile])
	if version == "" || version == release.Version {
		return l
	}
	if release.IsBefore(version, widerHuntsVersion) {
		l = l.wrapped(formerOptions)
	}
	if !release.IsBefore(lastLenientVersion, version) {
		l = l.wrapped(formerVerdicts)
	}
	return l
}

// wrapped returns the labs with a wrapper around the arguments of its calls.
func (l Labs) wrapped(w wrapper) Labs {
	kept := maps.Clone(l)
	hasFunction := map[string]bool{} // by folder and package
	for _, name := range slices.Sorted(maps.Keys(l)) {
		if !inGoModule(name) || !isCompiled(name) || strings.Contains(l[name], w.name) {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, l[name], 0)
		if err != nil { // the build reports it
			continue
		}
		simtest, module := importOfSimtest(file)
		calls := callsIn(file, simtest, w.calls)
		text := l[name]
		for _, call := range slices.Backward(calls) {
			start := call.Lparen - file.FileStart
			end := call.Rparen - file.FileStart
			text = text[:start] + "(" + w.name + text[start:end] + ")" + text[end:]
		}
		if pkg := path.Join(path.Dir(name), file.Name.Name); len(calls) > 0 && !hasFunction[pkg] {
			hasFunction[pkg] = true
			clauseEnd := file.Name.End() - file.FileStart
			text = text[:clauseEnd] + strings.ReplaceAll(w.imports, "MODULE", module) + text[clauseEnd:] + w.source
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
		case spec.Name != nil && spec.Name.Name == "formersimtest": // formerOptions has added it
		case spec.Name != nil:
			return spec.Name.Name, module
		default:
			return "simtest", module
		}
	}
	return "", ""
}

// callsIn returns the calls of some functions of package simtest, in the order of the text.
func callsIn(file *ast.File, simtest string, functions []string) (calls []*ast.CallExpr) {
	for node := range ast.Preorder(file) {
		call, ok := node.(*ast.CallExpr)
		if !ok || !slices.Contains(functions, nameIn(simtest, call.Fun)) {
			continue
		}
		if len(call.Args) == 3 || len(call.Args) == 1 { // a single argument is a call with three results, such as a wrapper
			calls = append(calls, call)
		}
	}
	return calls
}

// nameIn returns the name of a function of package simtest, in a file that knows the package by the given name. It returns
// "" for any other expression.
func nameIn(simtest string, function ast.Expr) string {
	switch e := function.(type) {
	case *ast.Ident:
		if simtest == "." {
			return e.Name
		}
	case *ast.SelectorExpr:
		if pkg, ok := e.X.(*ast.Ident); ok && pkg.Name == simtest {
			return e.Sel.Name
		}
	}
	return ""
}
