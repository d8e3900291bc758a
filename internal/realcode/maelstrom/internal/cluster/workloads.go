package cluster

import (
	"slices"
)

// Workloads returns all workloads.
func Workloads() []*Workload {
	return []*Workload{echo(), uniqueIDs(), set("broadcast", "broadcast", "message", "messages"), set("g-set", "add", "element", "value"),
		counter("g-counter", 0), counter("pn-counter", -5), linKV(), kafka(), listAppend(), rwRegister()}
}

// WorkloadNames returns the names of the Workloads.
func WorkloadNames() (names []string) {
	for _, w := range Workloads() {
		names = append(names, w.Name)
	}
	return names
}

// FindWorkload returns the workload with a name, or nil.
func FindWorkload(name string) *Workload {
	if i := slices.Index(WorkloadNames(), name); i >= 0 {
		return Workloads()[i]
	}
	return nil
}
