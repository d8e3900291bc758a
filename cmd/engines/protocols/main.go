//go:build js

// Protocols is the web page's engine for the built-in protocols other than Raft. It is built with the tag norafts.
package main

import (
	"slices"

	"lightcone/experiments/page"
	"lightcone/protocols"
	"lightcone/protocols/declare"
)

func main() {
	page.Main(slices.DeleteFunc(protocols.Catalog(), func(p declare.Protocol) bool { return p.Name == "" })...)
}
