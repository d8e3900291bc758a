// Package promtext reads a classic histogram of durations from the Prometheus text format or from OpenMetrics.
//
//	h, err := promtext.Read(text, promtext.Query{Metric: "http_request_duration_seconds", Labels: map[string][]string{"route": {"/cart"}}})
//
// Only the lines of the chosen metric must be well formed. Native histograms and summaries are refused with advice.
//
// The usual parser, github.com/prometheus/common/expfmt, is not used. Every program that reads scenarios links this
// package, including those for the browser, and expfmt would add the protobuf runtime to them.
package promtext
