// Package engine is the engine of the web page, which runs in a web worker and answers JSON requests. Package site builds
// the page.
//
// The engine keeps no state between requests. Each request carries a whole scenario and a seed, so the page can discard
// a worker that takes too long, and always shows exactly what the command would run.
package engine
