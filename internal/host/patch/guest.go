package patch

import (
	"io/fs"
	"path"
	"reflect"
	"regexp"
	"strings"

	"lightcone/internal/host"
	"lightcone/sim"
)

// guestFolder is where the simulator's packages appear in the standard library. As part of it, they are no dependency of
// the program's module.
const guestFolder = "internal/lightcone"

// GuestSymbol is in every binary that has package guest.
const GuestSymbol = guestFolder + "/guest.Prepare"

func (p Patch) hasGuest() bool { return p.name == Process.name }

// modulePath is the path of this module, which a fork may have changed.
var modulePath = path.Dir(reflect.TypeFor[sim.World]().PkgPath())

// ownImport matches the import of package sim or of one of the host's packages.
var ownImport = regexp.MustCompile(`"` + regexp.QuoteMeta(modulePath) + `/(sim|internal/host(/\w+)?)"`)

// guestFiles returns package guest and its dependencies, by their paths below GOROOT/src.
func guestFiles() (map[string]string, error) {
	files := map[string]string{}
	add := func(from fs.FS, pattern, folder string) error {
		names, err := fs.Glob(from, pattern)
		if err != nil {
			return err
		}
		for _, name := range names {
			if strings.HasSuffix(name, "_test.go") || name == "source.go" {
				continue
			}
			src, err := fs.ReadFile(from, name)
			if err != nil {
				return err
			}
			files[path.Join(guestFolder, folder, name)] = ownImport.ReplaceAllStringFunc(string(src), movedImport)
		}
		return nil
	}
	if err := add(sim.Source(), "*.go", "sim"); err != nil {
		return nil, err
	}
	if err := add(host.Source, "*.go", "host"); err != nil {
		return nil, err
	}
	return files, add(host.Source, "*/*.go", "")
}

// movedImport returns the new path of an import. Both are quoted.
func movedImport(quoted string) string { return `"` + guestFolder + "/" + path.Base(quoted) }
