package cli_test

import (
	"lightcone/cmd/command"
	"lightcone/cmd/internal/cli"
)

// Only an external test can import the command, which imports this package.
func init() { cli.Run = command.Run }
