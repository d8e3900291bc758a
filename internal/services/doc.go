// Package services reads a scenario's services section, which describes a system of services in YAML instead of a
// protocol and its nodes.
//
//	services:
//	  web: {workers: 8, time: 5ms, calls: [{to: db, timeout: 100ms}]}
//	  db: {time: exponential(mean=4ms)}
//	clients: {count: 1, timeout: 1s, workload: {loop: open, rate: 100/s}}
//	faults: [{kind: slow, service: db, factor: 10, at: 10s, for: 5s}]
//	duration: 1m
//
// A catalog that includes [Protocol] can read such scenarios; a program without it links none of this code. The package
// decodes and validates the section, resolves names to nodes, and binds the model in lightcone/internal/services/model.
// Package internal/services/findings analyzes the results. The manual describes the section and lists what is not modeled.
package services
