// Package cli owns the terminal for all commands: tables, wrapping, color, progress, interrupts, saving results and exit codes.
// It also stops a run that would exhaust the memory, since the progress line and that estimate watch a run together.
//
// The live data of runs may fill half of the memory limit. The other half is reserved for uncollected garbage, and for the
// checks at the end of a run. A run's memory use is predicted only if its clients send requests until it ends. The settings
// until, clients.trace and clients.workload.operations can end the load early, so they rule out a prediction, as does a
// system of services.
//
// Each command gets an [Env]. The commands that call no other have a package each under cmd/internal/commands. The rest, such as
// run, sweep and hunt, are in cmd/command, which also lists them all. This package imports no command.
package cli
