//go:build js

// Protocols is the web page's engine for all built-in protocols except etcd's Raft. It is built with the tag noetcd.
package main

import (
	"slices"

	"lightcone/internal/services"
	"lightcone/internal/web/engine"
	"lightcone/protocols"
	"lightcone/protocols/classics"
	"lightcone/protocols/declare"
)

func main() {
	all := slices.DeleteFunc(protocols.Catalog(), func(p declare.Protocol) bool { return p.Name == "" })
	for _, family := range classics.Families() {
		all = append(all, family.Protocols...)
	}
	engine.Main(services.Beside(all)...)
}
