package build

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
)

// This file builds programs with the assertions of the Antithesis SDK turned on.

const (
	sdkModule     = "github.com/antithesishq/antithesis-sdk-go"
	sdkAssert     = sdkModule + "/assert"
	sdkEnableTag  = "enable_antithesis_sdk" // for the versions named -default-no-op
	sdkDisableTag = "no_antithesis_sdk"     // for the others
)

// sdkNeedsCgo matches the versions that cannot be turned on without cgo: those up to v0.4.3.
var sdkNeedsCgo = regexp.MustCompile(`^v0\.([0-3]\.|4\.[0-3]\b)`)

// SDK describes a program's use of the Antithesis SDK.
type SDK struct {
	Version string // empty if the program does not use it
	Enabled bool
	// Expected has the assertions that some run should reach. The SDK reports one only when it is executed.
	Expected []Assertion
}

// Assertion is a call to the SDK.
type Assertion struct {
	Message string
	Place   string // such as store.go:12
}

// findSDK returns how a program's packages use the SDK, and the build tag that it needs, or "".
func (b *builder) findSDK(packages []listedPackage) (sdk SDK, tag string) {
	i := slices.IndexFunc(packages, func(p listedPackage) bool { return p.Module.Path == sdkModule })
	if i < 0 || !b.Assertions || slices.Contains(b.flags.tags, sdkDisableTag) {
		return sdk, ""
	}
	sdk.Version = packages[i].Module.Version
	if sdkNeedsCgo.MatchString(sdk.Version) && packages[i].Module.Replace == nil {
		return sdk, sdkDisableTag
	}
	sdk.Enabled = true
	for _, p := range packages {
		if p.Module.Path != sdkModule && slices.Contains(p.Imports, sdkAssert) {
			for _, name := range p.GoFiles {
				sdk.Expected = append(sdk.Expected, expectedAssertions(filepath.Join(p.Dir, name))...)
			}
		}
	}
	return sdk, sdkEnableTag
}

// mustBeReached matches the functions of the SDK whose assertions say nothing unless a run reaches them.
var mustBeReached = regexp.MustCompile(`^(Reachable|Sometimes\w*|Always(Some|Greater\w+|Less\w+)?)$`)

// expectedAssertions returns the assertions in a file that must be reached, and whose messages are string literals.
func expectedAssertions(path string) (found []Assertion) {
	text, _ := os.ReadFile(path) // the build reports what is wrong with the file
	if !bytes.Contains(text, []byte(sdkAssert)) {
		return nil
	}
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, path, text, parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	name := "assert"
	for _, spec := range file.Imports {
		if spec.Path.Value == strconv.Quote(sdkAssert) && spec.Name != nil {
			name = spec.Name.Name
		}
	}
	for n := range ast.Preorder(file) {
		if message, ok := expectedMessage(n, name); ok {
			place := fmt.Sprint(filepath.Base(path), ":", positions.Position(n.Pos()).Line)
			found = append(found, Assertion{Message: message, Place: place})
		}
	}
	return found
}

// expectedMessage returns the message of a call to an assertion that must be reached. pkg is the name of the SDK's import.
func expectedMessage(n ast.Node, pkg string) (string, bool) {
	call, ok := n.(*ast.CallExpr)
	if !ok || len(call.Args) < 2 {
		return "", false
	}
	function, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || fmt.Sprint(function.X) != pkg || !mustBeReached.MatchString(function.Sel.Name) {
		return "", false
	}
	literal, ok := call.Args[len(call.Args)-2].(*ast.BasicLit) // only the details follow the message
	if !ok {
		return "", false
	}
	message, err := strconv.Unquote(literal.Value)
	return message, err == nil
}
