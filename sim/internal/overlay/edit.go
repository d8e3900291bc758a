package overlay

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
	apply   func(src string) (string, error)
}

// on restricts an edit to one Go release.
func (e edit) on(version string) edit {
	e.version = version
	return e
}

// first inserts a statement at the start of a function. A method is named Type.Method.
func first(file, function, statement string) edit {
	return edit{files: file, apply: func(src string) (string, error) {
		from, _, err := body(src, function)
		return src[:from] + " " + statement + ";" + src[from:], err
	}}
}

// field adds a field to the end of a struct type.
func field(file, name, declaration string) edit {
	return edit{files: file, apply: func(src string) (string, error) {
		_, to, err := body(src, name)
		return src[:to] + declaration + " " + src[to:], err
	}}
}

// replace replaces all occurrences of old in a function, or in the whole file if function is empty. In the replacement,
// $0 stands for old.
func replace(file, function, old, replacement string) edit {
	return edit{files: file, apply: func(src string) (_ string, err error) {
		from, to := 0, len(src)
		if function != "" {
			if from, to, err = body(src, function); err != nil {
				return "", err
			}
		}
		if !strings.Contains(src[from:to], old) {
			return "", fmt.Errorf("%q not found", old)
		}
		return src[:from] + strings.ReplaceAll(src[from:to], old, strings.ReplaceAll(replacement, "$0", old)) + src[to:], nil
	}}
}

// rewrite replaces all matches of a regular expression, as regexp.Regexp.ReplaceAllString does.
func rewrite(files, pattern, replacement string) edit {
	return edit{files: files, apply: func(src string) (string, error) {
		re := regexp.MustCompile(pattern)
		if !re.MatchString(src) {
			return "", fmt.Errorf("no match for %q", pattern)
		}
		return re.ReplaceAllString(src, replacement), nil
	}}
}

// declare appends a declaration to a file.
func declare(file, declaration string) edit {
	return edit{files: file, apply: func(src string) (string, error) { return src + "\n" + declaration + "\n", nil }}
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
