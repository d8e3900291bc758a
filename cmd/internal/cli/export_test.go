package cli

import (
	"io"

	"lightcone/experiments/scenario"
)

// Run is command.Run, for the tests that follow a monitor's advice or limit a command's memory.
var Run func(catalog *scenario.Catalog, args []string, stdout, stderr io.Writer) int
