package search

import (
	"os"
	"slices"
	"strings"
)

// Technique is a part of a hunt of real code that can be turned off, to measure what it contributes.
type Technique string

// The techniques.
const (
	Variations  Technique = "variations"   // all of the following; programs keep the other faults of their swarm
	Failpoints  Technique = "failpoints"   // of any kind
	LateCrashes Technique = "late-crashes" // the failpoints sim.FailpointLateCrash and sim.FailpointLateKill
	SyncCrashes Technique = "sync-crashes" // the failpoint sim.FailpointCrashInSync, in hunts of programs
	Connections Technique = "connections"  // the failpoints that affect one connection
	Rates       Technique = "rates"        // random faults that come more often than a Go test asks for
	Bursts      Technique = "bursts"       // outages that come in bursts or wait for a window
	Schedulers  Technique = "schedulers"   // the portfolio of scheduling strategies
)

// Techniques returns all techniques.
func Techniques() []Technique {
	return []Technique{Variations, Failpoints, LateCrashes, SyncCrashes, Connections, Rates, Bursts, Schedulers}
}

// WithoutVariable is the environment variable that lists the techniques to turn off, separated by commas. It is only for
// measurements: a seed then gives another run.
const WithoutVariable = "LIGHTCONE_HUNT_WITHOUT"

// The variable is read before any test can change it, and before a worker's environment becomes the simulated one.
var turnedOff = strings.Split(os.Getenv(WithoutVariable), ",")

// On reports whether hunts use the technique.
func (t Technique) On() bool {
	return !slices.Contains(turnedOff, string(t)) && !slices.Contains(turnedOff, string(Variations))
}
