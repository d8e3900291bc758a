//go:build js

// Package engines runs protocols in the web page.
package engines

import (
	"lightcone/internal/web/engine"
	"lightcone/protocols/declare"
)

// Main takes the place of command.Main in a browser.
func Main(protocols ...declare.Protocol) { engine.Main(protocols...) }
