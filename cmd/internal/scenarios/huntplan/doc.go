// Package huntplan splits a hunt among machines, with the shards of package batch. A [Plan] divides the seeds into
// blocks, and each block is one job of the batch. The blocks are fixed when the plan is made, so the merged result does
// not depend on the number of shards.
//
// The subject of a hunt is a scenario, or a Go test that uses package clustertest. A test runs in a binary of its own,
// which is driven through package huntshard.
package huntplan
