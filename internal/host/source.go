package host

import "embed"

// Source holds the packages that are compiled into other modules' binaries. They import only each other, package sim and
// the standard library.
//
//go:embed doc.go failure.go lazy.go limits.go guest/*.go kernel/*.go launch/*.go schedule/*.go simfs/*.go
var Source embed.FS
