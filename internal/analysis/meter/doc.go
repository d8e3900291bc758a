// Package meter measures and checks one run of a protocol, using the protocol's declaration and the clients' history.
//
//	w, err := sim.New(cfg)  // cfg.New makes the instance's processes
//	m := meter.New(in, w)   // before the world starts
//	w.Run()
//	for _, measure := range m.Measures() {
//
// [Progress] is a liveness check that can also be used in go test. [Seen] computes availability and latency as clients
// saw them, and [Traffic] computes the cost of their operations.
package meter
