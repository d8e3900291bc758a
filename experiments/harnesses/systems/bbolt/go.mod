module lightcone/experiments/harnesses/systems/bbolt

go 1.26.0

require (
	go.etcd.io/bbolt v1.5.1
	lightcone v0.0.0
)

require (
	github.com/anishathalye/porcupine v1.3.1 // indirect
	golang.org/x/sys v0.49.0 // indirect
)

replace lightcone => ../../../..
