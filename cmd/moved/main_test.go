package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/simtest/long"
)

const released = `package experiments

import "io"

const Version = "1"
const Most = 7
const Red Colour = 1

var Known map[string]Fault

type Colour uint8
type Fault struct{ Node int }
type Failure struct{ At, For int }
type Failed = Failure
type Plan struct {
	Seed   uint64
	Faults []Fault
	Told   func(o *Outcome)
}
type Outcome struct {
	*Plan
	Total int
	out   io.Writer
}
type Study interface {
	Name() string
	Analyse(p *Plan) error
}
type Check interface {
	Name() string
	hidden()
}
type Number interface{ ~int | ~int64 }
type List[T Number] []T

func (p Plan) Execute(times int) (o *Outcome, err error) { return nil, nil }
func (p Plan) Size() int                                 { return 0 }
func (p *Plan) Without(lines ...string)                  {}
func (l List[T]) First() T                               { return l[0] }

func Read(data []byte, sets ...string) (*Plan, error) { return nil, nil }
func Sum[T Number](l List[T]) T                       { return 0 }
func Draw(c chan<- Colour, to [2]interface{ Name() string }) struct{ X, Y int } { panic(0) }
`

// aliases and rooms are a later version of the package, in which every declaration has moved, some were renamed, and
// some were added.
const aliases = `package experiments

import "lightcone/experiments/rooms"

const Version = "2"
const Most = rooms.Most
const Red = rooms.Red

var Known map[string]rooms.Fault

type Colour = rooms.Colour
type Fault = rooms.Fault
type Failure = rooms.Broken
type Failed = rooms.Broken
type Plan = rooms.Plan
type Outcome = rooms.Outcome
type Study = rooms.Study
type Check = rooms.Check
type Number = rooms.Number
type List[T Number] = rooms.List[T]

func Read(b []byte, set ...string) (*rooms.Plan, error) { return nil, nil }
func Sum[E rooms.Number](l rooms.List[E]) E { return 0 }
func Draw(c chan<- rooms.Colour, to [2]interface{ Name() string }) struct{ X, Y int } { panic(0) }
func More() {}
`

const rooms = `package rooms

const Most = 7
const Red Colour = 1

type Colour uint8
type Fault struct{ Node int }
type Broken struct{ At, For int }
type Plan struct {
	Faults []Fault
	Seed   uint64
	Told   func(*Outcome)
	More   string
}
type Outcome struct {
	*Plan
	Total int
	Seed  uint64
}
type Study interface {
	Analyse(*Plan) error
	Name() string
}
type Check interface {
	Name() string
	More()
	hidden()
}
type Number interface{ ~int64 | ~int }
type List[T Number] []T

func (p Plan) Execute(n int) (*Outcome, error) { return nil, nil }
func (p Plan) Size() int { return 0 }
func (p Plan) Without(...string) {}
func (l List[T]) First() T { return l[0] }
`

// tree writes a module with the files, and returns its folder.
func tree(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		file := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
		require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module lightcone\n\ngo 1.26\n"), 0o644))
	return dir
}

const path = "lightcone/experiments"

func moved(trees ...string) (code int, out, errs string) { return movedOf(trees, path) }

func movedOf(trees []string, paths ...string) (code int, out, errs string) {
	var o, e bytes.Buffer
	code = run(append(trees, paths...), &o, &e)
	return code, o.String(), e.String()
}

func TestWhatMovedIsTheSame(t *testing.T) {
	old := tree(t, map[string]string{"experiments/a.go": released})
	code, out, errs := moved(old, tree(t, map[string]string{"experiments/a.go": aliases, "experiments/rooms/a.go": rooms}))
	require.Empty(t, errs)
	require.Empty(t, out)
	require.Zero(t, code)
}

func TestEachPlantedChangeIsFound(t *testing.T) {
	now := aliases + "// in rooms:\n" + rooms
	var want []string
	for _, p := range []struct{ from, to, found string }{ // the fields that Outcome gets from its embedded Plan change too
		{"func (p Plan) Size() int { return 0 }", "", "Plan.Size: was func() int, now gone\nOutcome.Size: was func() int, now gone"},
		{"(p Plan) Execute", "(p *Plan) Execute", "Plan.Execute: was func(int) (*Outcome, error), now gone"},
		{"Without(...string)", "Without([]string)", "(*Plan).Without: was func(...string), now func([]string)\nOutcome.Without: was func(...string), now func([]string)"},
		{"Faults []Fault", "Faults []*Fault", "Plan{Faults}: was []Fault, now []*Fault\nOutcome.Faults: was []Fault, now []*Fault"},
		{"Total int", "Sum int", "Outcome{Total}: was int, now gone"},
		{"Fault struct{ Node int }", "Fault struct{ Node int; of []int }", "Fault == Fault: was comparable, now not comparable"},
		{"(b []byte, set ...string)", "(b []byte, strict bool, set ...string)", "Read: was func([]uint8, ...string) (*Plan, error), now func([]uint8, bool, ...string) (*Plan, error)"},
		{"	Analyse(*Plan) error", "	Analyse(*Plan) error\n	About() string", "all of Study: was Analyse, Name, now About, Analyse, Name"},
		{"const Most = 7", "const Most = 8", "Most: was const untyped int 7, now const untyped int 8"},
		{"type Colour uint8", "type Colour uint16", "Colour: was type uint8, now type uint16"},
		{"type Failed = rooms.Broken", "type Failed struct{ At, For int }", "Failed: was type = Failure, now type struct"},
		{"~int64 | ~int ", "~int ", "all of Number: was ~int|~int64, now ~int"},
	} {
		require.Equal(t, 1, strings.Count(now, p.from), p.from)
		now = strings.Replace(now, p.from, p.to, 1)
		for _, line := range strings.Split(p.found, "\n") {
			want = append(want, path+": "+line)
		}
	}
	first, second, _ := strings.Cut(now, "// in rooms:\n")
	old := tree(t, map[string]string{"experiments/a.go": released})
	code, out, errs := moved(old, tree(t, map[string]string{"experiments/a.go": first, "experiments/rooms/a.go": second}))
	require.Empty(t, errs)
	require.ElementsMatch(t, want, strings.Split(strings.TrimSpace(out), "\n"))
	require.Equal(t, 1, code)
}

// A moved type is still the same type when another package's API refers to it. A different type is a change.
func TestWhatOnePackageHasOfAnother(t *testing.T) {
	const fate = "package experiments\n\nimport %q\n\ntype Fate struct{ Bug %s }\n"
	old := tree(t, map[string]string{
		"protocols/a.go":   "package protocols\n\ntype Bug struct{ Name string }\n",
		"experiments/a.go": fmt.Sprintf(fate, "lightcone/protocols", "protocols.Bug"),
	})
	for bug, want := range map[string]string{
		"declare.Bug":   "",
		"declare.Other": path + ": Fate{Bug}: was lightcone/protocols.Bug, now lightcone/declare.Other\n",
	} {
		_, out, errs := movedOf([]string{old, tree(t, map[string]string{
			"declare/a.go":     "package declare\n\ntype Bug struct{ Name string }\ntype Other struct{ Name string }\n",
			"protocols/a.go":   "package protocols\n\nimport \"lightcone/declare\"\n\ntype Bug = declare.Bug\n",
			"experiments/a.go": fmt.Sprintf(fate, "lightcone/declare", bug),
		})}, path, "lightcone/protocols")
		require.Empty(t, errs)
		require.Equal(t, want, out)
	}
}

func TestATreeThatCannotBeReadIsNoPass(t *testing.T) {
	long.Only(t, "starts go ten times")
	whole := tree(t, map[string]string{"experiments/a.go": released})
	broken := tree(t, map[string]string{"experiments/a.go": "package experiments\n\nvar A = b\n"})
	for _, args := range [][]string{{whole}, {whole, broken}, {broken, whole}, {whole, t.TempDir()}, {whole, filepath.Join(whole, "none")}} {
		code, out, errs := moved(args...)
		require.Equal(t, 2, code, "%v: %s", args, errs)
		require.Empty(t, out)
		require.Contains(t, errs, "moved: ")
	}
	_, _, errs := moved(whole, broken)
	require.Contains(t, errs, "a.go:3:9: undefined: b")
}
