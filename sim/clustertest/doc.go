// Package clustertest runs ordinary Go programs, unmodified, as the nodes of a simulated cluster.
package clustertest
