// Package cli owns the terminal for all commands: tables, wrapping, color, progress, interrupts, saving results and exit codes.
// It also stops a run that would exhaust the memory, since the progress line and that estimate watch a run together.
//
// Each command gets an [Env]. The commands that call no other have a package each under cmd/internal/commands. The rest, such as
// run, sweep and hunt, are in cmd/command, which also lists them all. This package imports no command.
package cli
