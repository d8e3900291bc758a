package patch

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"strings"
)

// edit is one change to files of the standard library.
type edit struct {
	files   string // paths below GOROOT/src, separated by spaces
	version string // the only Go release that needs the edit; empty means all
	target  string // what the edit looks for
	places  []int  // how often target must occur in each file; nil means once
	apply   func(src string) (changed string, places int, err error)
}

// times states how many places an edit must match in each of its files, if that is not one. A new Go release can then
// neither add nor remove a place unnoticed.
func (e edit) times(places ...int) edit {
	e.places = places
	return e
}

// placesIn returns how many places the edit must match in its i-th file.
func (e edit) placesIn(i int) int {
	if e.places == nil {
		return 1
	}
	return e.places[i]
}

// on restricts an edit to one Go release.
func (e edit) on(version string) edit {
	e.version = version
	return e
}

// first inserts a statement at the start of a function. A method is named Type.Method.
func first(file, function, statement string) edit {
	return edit{files: file, target: function, apply: func(src string) (string, int, error) {
		from, _, err := body(src, function)
		return src[:from] + " " + statement + ";" + src[from:], 1, err
	}}
}

// last appends a statement to a function that has no return statement. It costs less than a deferred call.
func last(file, function, statement string) edit {
	return edit{files: file, target: function, apply: func(src string) (string, int, error) {
		from, to, err := body(src, function)
		if err == nil && strings.Contains(src[from:to], "return") {
			err = errors.New(function + " may return early")
		}
		return src[:to] + statement + "; " + src[to:], 1, err
	}}
}

// field adds a field to the end of a struct type.
func field(file, name, declaration string) edit {
	return edit{files: file, target: name, apply: func(src string) (string, int, error) {
		_, to, err := body(src, name)
		return src[:to] + declaration + " " + src[to:], 1, err
	}}
}

// replace replaces old in a function, or in the whole file if function is empty. In the replacement, $0 stands for old.
func replace(file, function, old, replacement string) edit {
	return edit{files: file, target: old, apply: func(src string) (_ string, _ int, err error) {
		from, to := 0, len(src)
		if function != "" {
			if from, to, err = body(src, function); err != nil {
				return "", 0, err
			}
		}
		scope := src[from:to]
		changed := strings.ReplaceAll(scope, old, strings.ReplaceAll(replacement, "$0", old))
		return src[:from] + changed + src[to:], strings.Count(scope, old), nil
	}}
}

// rewrite replaces the matches of a regular expression, as regexp.Regexp.ReplaceAllString does.
func rewrite(files, pattern, replacement string) edit {
	return edit{files: files, target: pattern, apply: func(src string) (string, int, error) {
		re := regexp.MustCompile(pattern)
		return re.ReplaceAllString(src, replacement), len(re.FindAllStringIndex(src, -1)), nil
	}}
}

// declare appends a declaration to a file.
func declare(file, declaration string) edit {
	return edit{files: file, apply: func(src string) (string, int, error) { return src + "\n" + declaration + "\n", 1, nil }}
}

// body returns the offsets of the text between the braces of a function or struct type.
func body(src, name string) (from, to int, err error) {
	f, err := parser.ParseFile(token.NewFileSet(), "", src, parser.SkipObjectResolution)
	if err != nil {
		return 0, 0, err
	}
	between := func(opening, closing token.Pos) (int, int, error) {
		return int(opening-f.FileStart) + 1, int(closing - f.FileStart), nil
	}
	for n := range ast.Preorder(f) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Body != nil && functionName(n) == name {
				return between(n.Body.Lbrace, n.Body.Rbrace)
			}
		case *ast.TypeSpec:
			if s, ok := n.Type.(*ast.StructType); ok && n.Name.Name == name {
				return between(s.Fields.Opening, s.Fields.Closing)
			}
		}
	}
	return 0, 0, errors.New(name + " not found")
}

// functionName returns a function's name, or Type.Method for a method with a pointer receiver.
func functionName(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	if pointer, ok := f.Recv.List[0].Type.(*ast.StarExpr); ok {
		return fmt.Sprintf("%v.%s", pointer.X, f.Name.Name)
	}
	return ""
}

var packageClause = regexp.MustCompile(`(?m)^package \w+`)

// importRuntime adds the import of package runtime to a file whose edits need it.
func importRuntime(src string) string {
	if !strings.Contains(src, "runtime.Sim") || strings.Contains(src, "\t\"runtime\"\n") {
		return src
	}
	end := packageClause.FindStringIndex(src)[1]
	return src[:end] + `; import "runtime"` + src[end:]
}
