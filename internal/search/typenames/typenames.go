// Package typenames names types that some packages must recognize, but cannot import.
package typenames

// KV is the import path of package kv.
const KV = "lightcone/protocols/kv"

// Txn is the import path of package txn.
const Txn = "lightcone/sim/check/txn"

// The notes of a client of package kv, as a trace names them. A test of that package keeps them current.
const (
	Invoked  = "kv.Invoked"
	Returned = "kv.Returned"
)

// ProtobufInternals is the package of the caches in a protobuf message. They change when it is printed or encoded, and lead
// to every descriptor. The engine, which imports nothing of this module, has its own copy of this name.
const ProtobufInternals = "google.golang.org/protobuf/internal/impl"
