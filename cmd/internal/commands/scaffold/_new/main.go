// Command mine is the lightcone command with this module's protocol added. Try go run . hunt.
package main

import (
	"example.org/mine/lock"

	"lightcone/cmd/command"
)

func main() { command.Main(lock.Protocol()) }
