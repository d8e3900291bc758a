package sim_test

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// dropAll is a fault that screens out every action.
type dropAll struct {
	sim.Schedule
	seen []sim.Action
}

func (*dropAll) Excuses(sim.NodeID) bool { return false }

func (*dropAll) LastStep() sim.Time { return sim.Never }

func (*dropAll) IsScreening() bool { return true }

func (d *dropAll) ScreenAction(_ *sim.Control, a sim.Action) bool {
	d.seen = append(d.seen, a)
	return true
}

func TestEveryKindOfFaultIsScreened(t *testing.T) {
	for _, kind := range sim.ActionKinds() {
		if _, reseeds := kind.Zero.(sim.Reseed); reseeds {
			continue
		}
		screen := &dropAll{}
		w := newWorld(t, sim.Config{Nodes: 2, New: cast(), Faults: []sim.Fault{screen}})
		require.NoError(t, w.RunUntil(0))
		before := w.Digest()
		require.NoError(t, w.Act(kind.Zero))
		require.Equal(t, []sim.Action{kind.Zero}, screen.seen)
		require.Equal(t, before, w.Digest(), "%T", kind.Zero)
	}
}

// The implementers are private types of packages that import sim, so this test compares the source of the two sides.
func TestHooksMatchTheirImplementers(t *testing.T) {
	implementer := regexp.MustCompile(`(?m)^ +- (\*?)([\w/]+)\.(\w+)$`)
	hooks := 0
	for _, decl := range parseFile(t, "hooks.go").Decls {
		group, ok := decl.(*ast.GenDecl)
		if !ok || group.Tok != token.TYPE {
			continue
		}
		hooks++
		hook := group.Specs[0].(*ast.TypeSpec).Name.Name
		listed := implementer.FindAllStringSubmatch(group.Doc.Text(), -1)
		assert.NotEmpty(t, listed, "hooks.go lists no implementer of %s", hook)
		for _, match := range listed {
			checkImplements(t, sourceType{dir: match[2], name: match[3], isPointer: match[1] == "*"}, sourceType{dir: "sim", name: hook})
		}
	}
	require.NotZero(t, hooks)
}

// In the other direction, types of the engine satisfy interfaces of packages that it cannot import.
func TestEngineTypesMatchTheInterfacesOfOtherPackages(t *testing.T) {
	checkImplements(t, sourceType{dir: "sim", name: "rehearsal"}, sourceType{dir: "internal/search/timeline", name: "rehearsal"})
	checkImplements(t, sourceType{dir: "sim", name: "Lie"}, sourceType{dir: "models/fault", name: "Troubler"})
}

func TestNotesOfTransactionsMatchTheInterfacesOfTheSummary(t *testing.T) {
	for note, iface := range map[string]string{"txnName": "txnNote", "accessed": "accessNote", "ended": "endNote"} {
		checkImplements(t, sourceType{dir: "sim/check/txn", name: note}, sourceType{dir: "internal/search/timeline", name: iface})
	}
}

// sourceType names a type in a folder of the module.
type sourceType struct {
	dir, name string
	isPointer bool
}

func checkImplements(t *testing.T, concrete, iface sourceType) {
	t.Helper()
	have := concrete.methods(t)
	want := iface.methods(t)
	assert.NotEmpty(t, want, "%s declares no interface %s", iface.dir, iface.name)
	for name, signature := range want {
		assert.Equal(t, signature, have[name], "%s.%s needs the method %s of %s.%s", concrete.dir, concrete.name, name, iface.dir, iface.name)
	}
}

// methods returns the signatures of the methods that the type declares, by name. It leaves out those of embedded types.
func (s sourceType) methods(t *testing.T) map[string]string {
	methods := map[string]string{}
	for _, file := range parseFilesThatMention(t, filepath.Join("..", s.dir), s.name) {
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if receiver := typesOf(n.Recv); receiver == s.name || s.isPointer && receiver == "*"+s.name {
					methods[n.Name.Name] = signature(n.Type)
				}
				return false
			case *ast.TypeSpec:
				if iface, ok := n.Type.(*ast.InterfaceType); ok && n.Name.Name == s.name {
					for _, m := range iface.Methods.List {
						methods[m.Names[0].Name] = signature(m.Type.(*ast.FuncType))
					}
				}
			}
			return true
		})
	}
	return methods
}

// signature prints a function's type without the names of its parameters, as package sim would write it.
func signature(f *ast.FuncType) string {
	return strings.ReplaceAll("("+typesOf(f.Params)+") "+typesOf(f.Results), "sim.", "")
}

// typesOf prints the type of each parameter in a list, which may be nil.
func typesOf(list *ast.FieldList) string {
	if list == nil {
		return ""
	}
	var all []string
	for _, field := range list.List {
		for range max(len(field.Names), 1) {
			all = append(all, types.ExprString(field.Type))
		}
	}
	return strings.Join(all, ", ")
}

// parseFilesThatMention parses the files of a package, except its tests, that contain a word.
func parseFilesThatMention(t *testing.T, dir, word string) (files []*ast.File) {
	names, err := filepath.Glob(filepath.Join(dir, "*.go"))
	require.NoError(t, err)
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		if bytes.Contains(text, []byte(word)) {
			files = append(files, parseFile(t, name))
		}
	}
	return files
}

func parseFile(t *testing.T, name string) *ast.File {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments|parser.SkipObjectResolution)
	require.NoError(t, err)
	return file
}
