// Package stress finds what breaks first in a system of services. It tries each service dead, one of its instances
// dead, each service slow, and the load rising, and ranks the outcomes by the share of bad operations.
//
//	t, err := stress.New(s, stress.Options{})
//	records, err := batch.Run(ctx, dir, t.Task(), batch.Options{})
//	r, err := t.Results(records, "lightcone run out/baseline.yaml")
//
// New derives a baseline scenario with a steady load and no faults, and runs it once to choose the latency objective,
// the length of the faults and the load steps. Each Case is that baseline with a few overrides, so it can be repeated
// with the run command. All cases use the same seeds, and are compared seed by seed.
//
// An imported scenario marks what its traces did not show (package assumed). A finding that depends on such an
// assumption states it as a condition. Probes repeat a fault with another answer, which ranks the open questions. A
// number of workers that is only a placeholder becomes unlimited, so that no result follows from it.
//
// The package injects one fault at a time. It does not try combinations, partitions or zone failures.
package stress
