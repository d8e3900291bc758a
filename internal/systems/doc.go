// Package systems groups what a scenario can run in place of a declared protocol: a graph of services, ordinary Go programs,
// and Maelstrom's nodes. Each folder reads its own section of a scenario, and turns a run into verdicts and metrics.
package systems
