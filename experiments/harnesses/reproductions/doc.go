// Package reproductions shows bugs of NATS and etcd on unmodified server processes, without a simulator.
//
// A test passes if its bug shows and its control, which differs in one condition, does not show the bug.
// The tests send requests and signals. They read the servers' logs and files to time a signal, but never change them.
// They need Linux, and use only 127.0.0.1.
package reproductions
