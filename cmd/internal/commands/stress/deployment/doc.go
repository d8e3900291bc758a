// Package deployment finds what a store survives, for the command stress.
//
// A [Test] has a point for each layout or setting. Each point has its cases: no fault, the leader lost, each server, zone and
// site lost, and each site cut off. A case is an ordinary scenario with one lasting fault, so lightcone run repeats it.
//
// The protocol runs, and the verdict comes from what the clients got once the failover was over. It therefore holds for any
// store, and includes what a count of majorities misses, such as the only complete copy being in the lost site.
//
// With failure rates, a point also gets its downtime per year. No years are sampled: paths.go runs every sequence of one or
// two failures and their repairs, and chain.go weights each step by its probability.
package deployment
