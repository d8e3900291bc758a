// Package input groups the packages that parse what a user wrote: YAML documents, grids of settings, formulas, spreadsheets,
// numbers with units, and the actions of faults. What a scenario's keys mean belongs in experiments/scenario.
package input
