package gotest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file estimates which files of the repository a test can read while it runs. A test starts in its package's folder,
// and needs some path to get out of it. Every doubt counts as a read.

// reach describes what some code can do with files.
type reach struct {
	opens  bool     // it imports a package that opens files by name
	leaves bool     // it may have a path that leads out of the working directory
	names  []string // the last path element of each of its strings
}

func (r *reach) add(other reach) {
	r.opens = r.opens || other.opens
	r.leaves = r.leaves || other.leaves
	r.names = append(r.names, other.names...)
}

// reads reports whether code that starts in a folder may read a file.
func (r *reach) reads(file, dir string) bool {
	isName := func(name string) bool {
		matches, _ := path.Match(name, filepath.Base(file)) // most strings are not patterns
		return matches || name == filepath.Ext(file)
	}
	return r.opens && (r.leaves || isWithin(file, dir) || slices.ContainsFunc(r.names, isName))
}

// opensFiles matches the packages of the standard library that open a file, given its name.
var opensFiles = regexp.MustCompile(`^(os|syscall|plugin|io/ioutil|path/filepath|archive/zip|crypto/tls|net/http|\w+/template|go|debug)(/|$)`)

// findsFolders matches the functions that return an absolute path, from which code can climb to any folder.
var findsFolders = regexp.MustCompile(`^(Callers?|CallersFrames|FuncForPC|Getwd|Abs|Import|ImportDir)$`)

// parentFolder matches the path element "..", alone or within a flag or a quoted string, but not an ellipsis or a range.
var parentFolder = regexp.MustCompile(`(^|[^.\w])\.\.($|[^.\w])`)

// leadsOut reports whether a text may have a path to another folder of the repository.
func (c *change) leadsOut(text string) bool {
	return parentFolder.MatchString(text) || strings.Contains(text, "../") || strings.Contains(text, c.root)
}

// fileLeadsOut reports whether a file of data may have a path to another folder of the repository.
func (c *change) fileLeadsOut(file string) bool {
	const largest = 1 << 20 // a larger file is hardly a list of paths
	info, err := os.Lstat(file)
	if err != nil || !info.Mode().IsRegular() || info.Size() > largest {
		return false
	}
	data, _ := os.ReadFile(file) // if that fails, a test could not read it either
	return c.leadsOut(string(data))
}

// reachOfSource returns the reach of a Go file.
func (c *change) reachOfSource(file string) reach {
	if r, ok := c.reaches[file]; ok {
		return r
	}
	tree, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
	if err != nil {
		return reach{opens: true, leaves: true}
	}
	var r reach
	ast.Inspect(tree, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.ImportSpec:
			name, _ := strconv.Unquote(node.Path.Value) // the parser has checked it
			imported := c.packages[name]
			isForeign := !imported.Standard && !imported.isEditable() // its source is not examined
			r.opens = r.opens || isForeign || opensFiles.MatchString(name)
			return false
		case *ast.SelectorExpr:
			r.leaves = r.leaves || findsFolders.MatchString(node.Sel.Name)
		case *ast.BasicLit:
			if text, err := strconv.Unquote(node.Value); err == nil && node.Kind == token.STRING {
				r.add(c.reachOfString(text))
			}
		}
		return true
	})
	c.reaches[file] = r
	return r
}

// reachOfString returns the reach of a string, which may be a path, a pattern, or the name of an environment variable.
func (c *change) reachOfString(text string) reach {
	r := reach{leaves: c.leadsOut(text) || c.leadsOut(os.Getenv(text))}
	if name := path.Base(text); strings.Trim(name, "*?") != "" { // a lone wildcard is hardly ever about files
		r.names = []string{name}
	}
	return r
}

// dataLeadsOut reports whether a package has a fixture, or a file next to its source, with a path to another folder.
func (c *change) dataLeadsOut(dir string) (found bool) {
	_ = filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error {
		if err != nil { // a test could not read it either
			return nil
		}
		isHidden := strings.HasPrefix(d.Name(), ".") // such as .git
		if d.IsDir() && file != dir && !c.isFixture(file+"/") && (isHidden || isPackageFolder(file)) {
			return fs.SkipDir
		}
		isData := c.isFixture(file) || !isSource(file) && !isProse.MatchString(file) && !isManifest.MatchString(file)
		if found = isData && c.fileLeadsOut(file); found {
			return fs.SkipAll
		}
		return nil
	})
	return found
}

func isPackageFolder(dir string) bool {
	entries, _ := os.ReadDir(dir)
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return isSource(e.Name()) })
}
