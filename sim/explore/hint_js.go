package explore

import "lightcone/sim"

// hintFor returns "", since a web page has no source to read, and no room for a parser.
func hintFor(sim.Property) string { return "" }
