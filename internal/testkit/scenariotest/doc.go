// Package scenariotest reads and runs scenarios in this module's tests.
//
//	o := scenariotest.Executed(t, scenariotest.Planned(t, scenariotest.Served, "duration=5s"))
//	require.Equal(t, sim.Pass, scenariotest.VerdictNamed(t, o, "linearizable").Verdict)
package scenariotest
