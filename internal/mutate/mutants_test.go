package mutate

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const protocol = `package p

func (n *Node) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if n.up && n.term < 3 {
		n.vote()
	}
	if n.Bug == "twice" && n.up {
		n.planted++
	}
	if n.Bug != "skip" {
		n.correct++
	}
	switch n.Bug {
	case "other":
		n.planted++
	default:
		n.usual++
	}
	if n.broken {
		panic("impossible")
	}
	env.Notef("%v", n.term > 0)
}

func (n *Node) vote()             { n.votes++ }
func (n *Node) Restore([]byte)    { n.restored++ }
func (n *Node) label() (s string) { s = "shown"; return }
func (n *Node) Badge() string     { return n.label() }
func (n *Node) count() (i int)    { i++; return }
func holds(v sim.View) bool       { return v.Process(0).count() > 0 }

func TestP(t *testing.T) {
	setup++
	hook = func(env *sim.Env) { hooked++ }
}
`

func parsed(t *testing.T, text string) *Source {
	name := filepath.Join(t.TempDir(), "p_test.go")
	require.NoError(t, os.WriteFile(name, []byte(text), 0o666))
	s, err := Parse(name)
	require.NoError(t, err)
	return s
}

func TestOnlyHandlersAreMutated(t *testing.T) {
	var changes, guessed []string
	for _, m := range handlerMutants([]*Source{parsed(t, protocol)}) {
		if m.isGuessed {
			guessed = append(guessed, m.Change)
		} else {
			changes = append(changes, m.Change)
		}
	}
	require.ElementsMatch(t, []string{
		"assume true: n.up && n.term < 3", "assume false: n.up && n.term < 3", "assume true: n.up", "assume true: n.term < 3",
		"use <= in n.term < 3", "skip n.vote()", "skip n.correct++", "skip n.usual++", "skip n.votes++", "skip hooked++",
	}, changes)
	require.Equal(t, []string{"skip n.restored++"}, guessed)
}

func TestMutantsNestAndKeepTheirLines(t *testing.T) {
	s := parsed(t, protocol)
	text := s.mutated(handlerMutants([]*Source{s}))
	_, err := parser.ParseFile(token.NewFileSet(), "", text, 0)
	require.NoError(t, err, text)
	require.Equal(t, strings.Count(protocol, "\n"), strings.Count(text, "\n"))
	require.Regexp(t, `_assume\(\d+, true, _less\(\d+, n.term , 3\) == true\)`, text)
}

func TestScriptsAndVariablesNamedLikeLoggersAreMutated(t *testing.T) {
	s := parsed(t, `package p

func (t *Txn) Timeout(env *sim.Env, _ any) {
	t.abort(env)
	log.truncate()
	log.Printf("aborted")
}

func client(l *sim.Line) { l.Send(0, "named") }

func TestP(t *testing.T) {
	sim.Script(client)
	sim.Script(func(l *sim.Line) { l.Send(0, "literal"); t.Errorf("wrong") })
}
`)
	var changes []string
	for _, m := range handlerMutants([]*Source{s}) {
		changes = append(changes, m.Change)
	}
	require.Equal(t, []string{"skip t.abort(env)", "skip log.truncate()", `skip l.Send(0, "named")`, `skip l.Send(0, "literal")`}, changes)
}

func TestMutantsOfNamedBooleansCompile(t *testing.T) {
	s := parsed(t, `package p

type Vote bool

func votes(yes Vote, a, b int) []Vote {
	both := yes && !yes
	return []Vote{both, a < b, yes && a == b, a != b || !(a > 0 && b > 0), yes == (a <= b), a < b == yes}
}
`)
	const helpers = `
func _step()
func _assume[B ~bool](_ int, _ bool, b B) B { return b }
func _less(int, int, int) bool
var _atMost, _greater = _less, _less
`
	text := s.mutated(s.Mutants()) + helpers
	files := token.NewFileSet()
	tree, err := parser.ParseFile(files, "", text, 0)
	require.NoError(t, err, text)
	_, err = new(types.Config).Check("p", files, []*ast.File{tree}, nil)
	require.NoError(t, err, text)
}
