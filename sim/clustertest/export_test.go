//go:build linux

package clustertest

import (
	"slices"
	"testing"

	"lightcone/internal/host/kernel"
	"lightcone/internal/search/harness"
)

// SetWorkerEnvironment adds a variable to the environment of the workers of one test.
func SetWorkerEnvironment(t *testing.T, setting string) {
	if InWorker() { // it repeats the test, but must pass its own environment on to the processes of its nodes
		return
	}
	before := startEnvironment
	t.Cleanup(func() { startEnvironment = before })
	startEnvironment = append(slices.Clip(before), setting)
}

// InWorker reports whether this process is a worker.
func InWorker() bool { return kernel.Patched != nil }

// OwnProcesses gives every node of a cluster a process of its own.
func OwnProcesses(c *Cluster) {
	for i := range c.nodes {
		c.nodes[i].ownProcess = true
	}
}

const RaceEnabled = raceEnabled

// ForgetInterrupt lets hunts start again after one was interrupted, as they would in a new process.
func ForgetInterrupt() { harness.Interrupted.Store(false) }
