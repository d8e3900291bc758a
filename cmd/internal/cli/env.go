package cli

import (
	"io"

	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
)

// Env holds the state of one invocation.
type Env struct {
	Catalog    *scenario.Catalog  // the available protocols and studies
	Name       string             // the program's name
	Invocation string             // the command line that starts the program, for use in printed commands
	Own        []declare.Protocol // the protocols passed to Main
	Out, Err   io.Writer
	Code       int // the exit code

	Args     []string          // the command line, without the program
	Protocol string            // the value of --protocol
	typedAs  map[string]string // for a --set or --vary with its value, the flag that the user typed in its place

	EarlierRepros string // the folder of the last save, if that has kept the repros of earlier failures

	width        int           // of the screen; 0 until Width has measured it
	undrawn      []string      // the notes on missing pictures that were printed; a run is saved again once it is minimized
	Interruption *interruption // nil unless the command is interruptible
}
