module lightcone/experiments/harnesses/etcd-library

go 1.26.0

require (
	go.etcd.io/raft/v3 v3.7.0
	google.golang.org/protobuf v1.36.12
	lightcone v0.0.0
)

replace lightcone => ../../..
