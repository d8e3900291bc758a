// Package hunt looks for runs in which a scenario fails, makes the failing run small, and says why it fails.
//
// Begin with Hunt, which runs a scenario over seeds on all cores and adds the runs up in the order of the seeds, so that what
// it says (Hunted) does not depend on the machine. As a Swarm it draws settings too, and goes on from states that few runs have
// reached. A Shrinker leaves out all that a failure does not need, and explains the rest; Shrink leaves out faults alone.
//
// A run is branched by making it again, with a sim.Reseed at the moment. A Fork would be faster, but has neither the clients' history
// nor what properties remember, and wants processes that can be cloned.
//
// A BugHunt does the same for the planted bugs of protocols: each must be caught by the check that is there for it, and a
// protocol without a bug by none.
package hunt
