package nested

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/mod/module"
)

// vendorCopy is the nested module's directory for vendored modules. Patterns such as ./... skip it.
const vendorCopy = "_vendor"

// ownVendored matches a replace directive for a vendored copy, from which the user has removed the mark of a pin.
var ownVendored = regexp.MustCompile(`(?m)=> \./` + vendorCopy + `/\S+\s*$`)

// copyVendored copies a vendor directory into the nested module, and returns pins to the copies. Versions would not do,
// since vendored code may be patched or private. Nor would the originals, which have no go.mod.
func copyVendored(vendor, nested string) (pins []Pin, err error) {
	list, err := os.ReadFile(filepath.Join(vendor, "modules.txt"))
	if err != nil {
		return nil, err
	}
	root := filepath.Join(nested, vendorCopy)
	if goMod, _ := os.ReadFile(filepath.Join(nested, "go.mod")); ownVendored.Match(goMod) {
		return nil, fmt.Errorf("%s is replaced by each update, but your own replace directive points into it; move that copy elsewhere", root)
	}
	if err := errors.Join(os.RemoveAll(root), os.CopyFS(root, os.DirFS(vendor))); err != nil {
		return nil, err
	}

	// Each section is "# PATH VERSION [=> REPLACEMENT]", then "## [explicit;] [go VERSION]", then the packages.
	for _, section := range strings.Split("\n"+string(list), "\n# ")[1:] {
		words := strings.Fields(section)
		if len(words) < 2 || words[1] == "=>" || len(strings.Split(strings.TrimSpace(section), "\n")) == 1 {
			continue // it only records a replace directive
		}
		name := words[0]
		if err := module.CheckImportPath(name); err != nil {
			return nil, fmt.Errorf("%s: %w; run go mod vendor", vendor, err)
		}
		goMod := "module " + name + "\n"
		if _, rest, ok := strings.Cut(section, " go "); ok { // the language version decides what loop variables mean
			version, _, _ := strings.Cut(rest, "\n")
			goMod += "\ngo " + version + "\n"
		}
		dir := filepath.Join(root, filepath.FromSlash(name))
		if err := errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(filepath.Join(dir, "go.mod"), []byte(goMod), 0o644)); err != nil {
			return nil, err
		}
		pins = append(pins, Pin{Path: name, Target: module.Version{Path: "./" + path.Join(vendorCopy, name)}, Require: words[1]})
	}
	return pins, nil
}
