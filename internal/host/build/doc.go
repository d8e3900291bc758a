// Package build compiles Go code with a patched standard library, and knows what it has compiled.
//
// [Build] returns a binary with the files and settings that went into it. Their hash, the [Code], is the same for every
// checkout of the same source. Repros, plans and resumed hunts record it.
//
// The go command alone decides whether a binary is up to date. The cache only stores its results, each under the hash of
// its own contents, so it cannot return one program in place of another.
package build
