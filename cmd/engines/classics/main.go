//go:build js

// Classics is the web page's engine for the classic algorithms.
package main

import (
	"lightcone/experiments/page"
	"lightcone/protocols/classics"
	"lightcone/protocols/declare"
)

func main() {
	var all []declare.Protocol
	for _, f := range classics.Families() {
		all = append(all, f.Protocols...)
	}
	page.Main(all...)
}
