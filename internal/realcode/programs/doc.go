// Package programs runs scenarios with a programs section, whose nodes are ordinary Go programs. Each runs in its own
// process, on the simulated kernel. docs/howto/test-a-program.md is the manual, and docs/reference/existing-code.md has the exact rules.
//
//	programs:
//	  db: {package: ./cmd/db, nodes: [a, b, c], args: [--name, "{node}"]}
//	  load: {package: ./cmd/load, client: true}
//	duration: 2m
//
// This package reads and checks the section, and turns a run into verdicts, a history and files. Package
// lightcone/internal/host/program runs the programs.
package programs
