// Package commit defines the atomic commitment problem for two-phase and three-phase commit, with sites, their logs and
// the properties of those logs. Names follow P. Bernstein, V. Hadzilacos and N. Goodman, Concurrency Control and
// Recovery in Database Systems, 1987, chapter 7.
//
// A run is one transaction, coordinated by n0. A site has decided once its decision record is durable.
package commit
