// Package comparison reads results directories and finds their significant differences.
//
// [ReadResults] reads what a run or a sweep wrote, and verifies every file against the manifest. [Compare] then lists
// the settings, metrics and verdicts that differ. Both results must be from single runs, or both from sweeps.
//
// Runs with the same seed are compared in pairs. A difference counts only if it is significant after a correction for
// multiple comparisons ([Compared.Differs]). [Results.Plot] draws further plots of a sweep without running it again.
package comparison
