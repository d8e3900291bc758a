// Package availability evaluates a block diagram or a fault tree, and writes a report.
//
// Read the system with OpenDiagram, or with OpenTree for an Open-PSA fault tree, and evaluate it with a Query. The
// Report has the availability, the failures per year, the cut sets and the importance of each component. These are
// exact; Query.Simulate adds simulated values for comparison.
//
// Package reliability has the mathematics. To measure the availability of a running protocol, use the availability
// section of a scenario.
package availability
