// Package resultdir saves a folder of results completely or not at all, and decides which earlier results it may replace.
//
// A folder may be replaced if its manifest lists every file in it, no file has been edited, and the results are of the same
// kind as the new ones. The repros of failures that the new results lack are carried over. See [Rule] for sweeps.
package resultdir
