// Package kvhttp is a small key-value service over HTTP, with a write-ahead log, a client that retries, and leases that
// let clients cache what they read. It is ordinary Go and imports only the standard library. Its tests run it under
// simulated faults.
package kvhttp
