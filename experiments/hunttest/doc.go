// Package hunttest runs scenarios under go test: what `lightcone hunt` does with protocols of one's own, in their tests.
//
//	func TestLock(t *testing.T) {
//		hunttest.Run(t, "scenario.yaml", lock.Protocol())  // seeds 1 to 20: nothing falls
//		hunttest.Bugs(t, "scenario.yaml", lock.Protocol()) // but with each planted bug, what should fall
//		hunttest.Swarm(t, "scenario.yaml", 500, lock.Protocol()) // nor in 500 runs with drawn settings
//	}
//
// Seeds, flags, and what a failure prints and keeps are those of package simtest. The command has the same seeds: one that fails
// here fails in `hunt`, and the other way round.
package hunttest
