// Package page implements the commands page and serve, which build and serve the web page.
package page

import "lightcone/cmd/internal/cli"

// command is one invocation.
type command struct{ *cli.Env }
