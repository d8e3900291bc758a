//go:build js

// Raft is the engine that the web page loads first.
package main

import (
	"lightcone/experiments/page"
	"lightcone/protocols/raft"
)

func main() { page.Main(raft.Protocol()) }
