module example.org/replication

go 1.26.0

require lightcone v0.0.0

require github.com/anishathalye/porcupine v1.3.1 // indirect

replace lightcone => ../..
