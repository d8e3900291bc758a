//go:build js

// Services is the web page's engine for systems of services.
package main

import (
	"lightcone/experiments/page"
	"lightcone/experiments/services"
)

func main() { page.Main(services.Protocol()) }
