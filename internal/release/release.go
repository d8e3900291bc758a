// Package release holds the version of lightcone, for the packages that record it in files.
package release

// Version is the version of lightcone.
const Version = "0.9.0"
