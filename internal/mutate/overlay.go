package mutate

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/search/mutant"
)

// selector is the file that a mutated package gains. It cannot import package mutant, which is internal, so the two share
// the control through a flag. A package and its external tests share it in the same way.
const selector = `package %[1]s

import (
	_cmp "cmp"
	_flag "flag"
	_os "os"
	_strconv "strconv"
)

type _control = struct {
	Active    int
	Fuel      int
	InHandler bool
	Marks     []byte
}

type _controlFlag struct{ control *_control }

func (_controlFlag) String() string   { return "" }
func (_controlFlag) Set(string) error { return nil }
func (f _controlFlag) Get() any       { return f.control }

var _mutants = func() *_control {
	if f := _flag.Lookup(%[2]q); f != nil {
		return f.Value.(_flag.Getter).Get().(*_control)
	}
	c := &_control{Active: %[4]d}
	if active, err := _strconv.Atoi(_os.Getenv(%[3]q)); err == nil {
		c.Active = active
	}
	_flag.Var(_controlFlag{c}, %[2]q, "")
	return c
}()

func _step() {
	if _mutants.Fuel == 1 {
		panic(%[5]q)
	}
	if _mutants.Fuel > 0 {
		_mutants.Fuel--
	}
}

func _acts(i int, differs bool) bool {
	if marks := _mutants.Marks; marks != nil {
		marks[i] |= %[6]d
		if differs {
			marks[i] |= %[7]d
		}
		if _mutants.InHandler {
			marks[i] |= %[8]d
		}
	}
	return differs && _mutants.Active == i
}

func _assume[B ~bool](i int, value bool, b B) B { return B(bool(b) != _acts(i, bool(b) != value)) }

func _less[T _cmp.Ordered](i int, a, b T) bool    { return (a < b) != _acts(i, a == b) }
func _atMost[T _cmp.Ordered](i int, a, b T) bool  { return (a <= b) != _acts(i, a == b) }
func _greater[T _cmp.Ordered](i int, a, b T) bool { return (a > b) != _acts(i, a == b) }
func _atLeast[T _cmp.Ordered](i int, a, b T) bool { return (a >= b) != _acts(i, a == b) }
`

// WriteOverlay writes mutated copies of some files into a scratch folder, and returns the file for go test's -overlay. The
// number of a mutant, as in [mutant.ActiveVariable], is its index.
func WriteOverlay(sources []*Source, mutants []*Mutant, scratch string) (string, error) {
	texts := map[string]string{}
	for _, s := range sources {
		texts[s.name] = s.mutated(mutants)
		pkg := s.tree.Name.Name
		name := "lightcone_mutants.go"
		if strings.HasSuffix(pkg, "_test") {
			name = "lightcone_mutants_test.go"
		}
		texts[filepath.Join(filepath.Dir(s.name), name)] = fmt.Sprintf(selector, pkg,
			mutant.ControlFlag, mutant.ActiveVariable, mutant.None, mutant.OutOfFuel, mutant.Ran, mutant.Acts, mutant.RanInHandler)
	}
	replace := map[string]string{}
	var errs []error
	for name, text := range texts {
		replace[name] = filepath.Join(scratch, filepath.Base(name))
		errs = append(errs, os.WriteFile(replace[name], []byte(text), 0o600))
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	overlay := filepath.Join(scratch, "overlay.json")
	return overlay, errors.Join(errors.Join(errs...), err, os.WriteFile(overlay, list, 0o600))
}

// edit replaces some bytes of a file, usually none.
type edit struct {
	offset, length int
	text           string
	order          int // among those at one offset
}

// mutated returns the text of a file with all of its mutants.
func (s *Source) mutated(mutants []*Mutant) string {
	var edits []edit
	for _, offset := range s.loops {
		edits = append(edits, edit{offset: offset, text: " _step();", order: math.MinInt})
	}
	for i, m := range mutants {
		if m.File != s.name {
			continue
		}
		// Mutants nest. The one around the longer code opens first and closes last. In a tie, a comparison is inside, since its
		// call takes two operands.
		size := 2*(m.end-m.Offset)*len(mutants) + i
		if m.operator == 0 {
			size += len(mutants)
		} else {
			length := 1 + strings.Count(s.text[m.operator+1:m.operator+2], "=")
			edits = append(edits, edit{offset: m.operator, length: length, text: ",", order: math.MaxInt})
		}
		edits = append(edits,
			edit{offset: m.Offset, text: strings.ReplaceAll(m.before, "#", strconv.Itoa(i)), order: -size},
			edit{offset: m.end, text: m.after, order: size})
	}
	slices.SortFunc(edits, func(a, b edit) int { return cmp.Or(cmp.Compare(a.offset, b.offset), cmp.Compare(a.order, b.order)) })

	var text strings.Builder
	copied := 0
	for _, e := range edits {
		text.WriteString(s.text[copied:e.offset])
		text.WriteString(e.text)
		copied = e.offset + e.length
	}
	return text.String() + s.text[copied:]
}
