// Package repopath names a file relative to the root of its repository, as in //cmd/node.py. Such a name stays valid in
// another clone.
package repopath

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const prefix = "//"

// Of returns the portable name of an absolute path. The root is that of the Git repository around the path or, without
// one, the working directory. Of returns the path itself if it has no root.
//
// If the name would not lead back to the path from the working directory, as happens outside the repository, the root
// precedes it: /home/ann/solutions//node.py.
func Of(path string) string {
	root, _ := os.Getwd() // without a working directory, Rel fails below
	folders := ancestors(path)
	if i := slices.IndexFunc(folders, isRepository); i >= 0 {
		root = folders[i]
	}
	rel, err := filepath.Rel(root, path)
	if err != nil || !filepath.IsLocal(rel) {
		return path
	}
	name := prefix + filepath.ToSlash(rel)
	if exists(path) && Resolve(name, ".") != filepath.Clean(path) {
		return root + name
	}
	return name
}

// Is reports whether a name is relative to the root of a repository.
func Is(name string) bool { return strings.HasPrefix(name, prefix) }

// Resolve returns the absolute path of a name from [Of]. It looks in the repositories around the folder near and around
// the working directory, and then in every folder above these two. A name that includes its root is looked up only if
// that root is gone. Resolve returns any other name unchanged, as it does a name that is not found.
func Resolve(name, near string) string {
	origin, rel, ok := strings.Cut(name, prefix)
	moved := filepath.IsAbs(origin) && !exists(origin)
	if !ok || origin != "" && !moved {
		return name
	}
	folders := slices.Concat(ancestors(near), ancestors("."))
	repositories := slices.DeleteFunc(slices.Clone(folders), func(dir string) bool { return !isRepository(dir) })
	if rel == "." { // every folder has that file, so a root without a repository is a module or the working directory
		folders = slices.DeleteFunc(folders, func(dir string) bool { return !exists(filepath.Join(dir, "go.mod")) })
		folders = append(folders, ancestors(".")...)
	}
	for _, root := range slices.Concat(repositories, folders) {
		if path := filepath.Join(root, filepath.FromSlash(rel)); exists(path) {
			return path
		}
	}
	return name
}

// ancestors returns a path and the folders above it, nearest first.
func ancestors(path string) []string {
	path, err := filepath.Abs(path)
	if err != nil {
		return nil
	}
	all := []string{path}
	for parent := filepath.Dir(path); parent != all[len(all)-1]; parent = filepath.Dir(parent) {
		all = append(all, parent)
	}
	return all
}

func isRepository(dir string) bool { return exists(filepath.Join(dir, ".git")) }

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
