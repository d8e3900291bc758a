package sim

import (
	"embed"
	"io/fs"
)

// The patterns leave out the tests, so that editing a test does not rebuild every package.
//
//go:embed *[^t].go *[^s]t.go
var source embed.FS

// Source returns the Go files of this package. The command lightcone test compiles them into other modules' tests,
// without adding a dependency to those modules. Programs have no need to call it.
func Source() fs.FS { return source }
