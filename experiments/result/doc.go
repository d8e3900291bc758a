// Package result defines metrics, verdicts and result files, and saves them.
//
// A [Measure] is a metric with its confidence interval and, optionally, the value that a formula predicts; [Agree]
// compares the two. A [Verdict] is the result of one check. [Save] writes a directory of files atomically, with a
// [Manifest] that lists them and a [Summary] for other programs.
//
// Metric names that several packages use are constants, such as [ByTimeName].
package result
