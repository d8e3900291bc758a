// Package summarytime measures how long a user waits for the failure summary of a bug, under go test and with the command.
// It has only a benchmark, which make bench-summary runs.
//
// Each hunt runs in a child process, since a hunt prints its summary early only for a real test. The benchmark reads the
// child's output as a user would, and ends the child at the summary. It needs Linux for the CPU time of a running process.
package summarytime
