module lightcone/experiments/harnesses/etcd-raft

go 1.26.0

require (
	github.com/coreos/etcd v3.2.0+incompatible
	lightcone v0.0.0
)

require (
	github.com/anishathalye/porcupine v1.3.1 // indirect
	github.com/golang/protobuf v1.5.4 // indirect
	golang.org/x/net v0.65.0 // indirect
	google.golang.org/protobuf v1.36.12 // indirect
)

replace lightcone => ../../..
