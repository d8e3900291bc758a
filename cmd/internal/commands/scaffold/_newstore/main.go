// Command mine is the lightcone command with this module's store added. Try go run . compare store raft --crash leader.
package main

import (
	"example.org/mine/store"

	"lightcone/cmd/command"
)

func main() { command.Main(store.Store.Protocol()) }
