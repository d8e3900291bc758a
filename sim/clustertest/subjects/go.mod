module lightcone/sim/clustertest/subjects

go 1.26.0

require lightcone v0.0.0

replace lightcone => ../../..
