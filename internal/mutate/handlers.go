package mutate

import (
	"go/ast"
	"reflect"
	"regexp"
	"slices"
	"strconv"

	"lightcone/sim"
)

// displayMethods only show or copy the state.
var displayMethods = []string{"String", "GoString", "Format", "Error", "Badge", "Inspect", "Clone", "Size", "Version"}

func displays(f *ast.FuncDecl) bool {
	return f.Recv != nil && slices.Contains(displayMethods, f.Name.Name)
}

// These match lists of parameters.
var (
	takesEnv  = regexp.MustCompile(`\*(\w+\.)?Env\b|\*\w+\.Line\b`)
	takesView = regexp.MustCompile(`\b(\w+)\.(?:View|Event)\b`)
	takesTest = regexp.MustCompile(`\btesting\.`)
)

// checks reports whether a function is a property, an observer or a test.
func (s *Source) checks(f *ast.FuncType) bool {
	params := s.textOf(f.Params)
	isOfSim := func(match []string) bool { return match[1] == s.nameOfSim() } // a protocol may have views and events of its own
	observes := slices.ContainsFunc(takesView.FindAllStringSubmatch(params, -1), isOfSim)
	return !s.handles(f) && (observes || takesTest.MatchString(params))
}

// nameOfSim returns the name under which the file imports package sim.
func (s *Source) nameOfSim() string {
	path := strconv.Quote(reflect.TypeFor[sim.Event]().PkgPath())
	for _, spec := range s.tree.Imports {
		if spec.Path.Value == path && spec.Name != nil {
			return spec.Name.Name
		}
	}
	return "sim"
}

func (s *Source) handles(f *ast.FuncType) bool { return takesEnv.MatchString(s.textOf(f.Params)) }

// function is a declaration with its file.
type function struct {
	*Source
	*ast.FuncDecl
}

// callGraph has a package's functions and methods by name. It needs no types, and so links a call to all that have its name.
type callGraph map[string][]function

// reach adds to a set the functions that some code may call, directly or not, but none that checks or displays.
func (g callGraph) reach(code ast.Node, set map[*ast.FuncDecl]bool) {
	ast.Inspect(code, func(n ast.Node) bool {
		if name, ok := n.(*ast.Ident); ok {
			for _, f := range g[name.Name] {
				if !set[f.FuncDecl] && !displays(f.FuncDecl) && !f.checks(f.Type) {
					set[f.FuncDecl] = true
					g.reach(f.Body, set)
				}
			}
		}
		return true
	})
}

// handlerMutants returns the mutants of the code that runs in handlers: the functions that take a *sim.Env or a *sim.Line,
// and what they call. A method that nothing in the package calls, such as the Snapshot of a state machine, may belong to that
// code too.
func handlerMutants(sources []*Source) (all []*Mutant) {
	var functions []function
	graph := callGraph{}
	for _, s := range sources {
		for _, decl := range s.tree.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Body != nil {
				functions = append(functions, function{s, f})
				graph[f.Name.Name] = append(graph[f.Name.Name], function{s, f})
			}
		}
	}
	ofHandlers, ofChecks := map[*ast.FuncDecl]bool{}, map[*ast.FuncDecl]bool{}
	for _, f := range functions {
		if f.handles(f.Type) {
			ofHandlers[f.FuncDecl] = true
			graph.reach(f.Body, ofHandlers)
			continue
		}
		if displays(f.FuncDecl) || f.checks(f.Type) {
			ofChecks[f.FuncDecl] = true
			graph.reach(f.Body, ofChecks)
		}
		for _, literal := range f.handlersIn(f.Body) {
			graph.reach(literal.Body, ofHandlers)
		}
	}
	for _, f := range functions {
		switch {
		case ofHandlers[f.FuncDecl]:
			all = append(all, f.mutantsIn(f.Body)...)
		case ofChecks[f.FuncDecl] || f.handlersIn(f.Body) != nil:
			for _, literal := range f.handlersIn(f.Body) {
				all = append(all, f.mutantsIn(literal.Body)...)
			}
		default:
			for _, m := range f.mutantsIn(f.Body) {
				m.isGuessed = true
				all = append(all, m)
			}
		}
	}
	return all
}

// handlersIn returns the outermost function literals that take a *sim.Env or a *sim.Line.
func (s *Source) handlersIn(body *ast.BlockStmt) (found []*ast.FuncLit) {
	ast.Inspect(body, func(n ast.Node) bool {
		literal, ok := n.(*ast.FuncLit)
		if ok && s.handles(literal.Type) {
			found = append(found, literal)
			return false
		}
		return true
	})
	return found
}
