//go:build js

// Etcd is the web page's engine for etcd's Raft.
package main

import (
	"lightcone/internal/web/engine"
	"lightcone/protocols/etcdraft"
)

func main() { engine.Main(etcdraft.Protocol()) }
