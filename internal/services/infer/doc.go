// Package infer builds a scenario of services from the spans of distributed traces.
//
//	model, err := infer.Infer(set, infer.Options{Workers: map[string]int{"db": 4}})
//	text := model.YAML()
//
// It works in stages, each of which takes about linear time:
//
//  1. forest.go connects the spans to trees, and merges duplicates. links.go follows span links.
//  2. walk.go turns the trees into requests and the calls that they make. Internal spans become part of their request.
//  3. entries.go decides which requests came from outside, and split.go separates those from unlike inner requests.
//  4. services.go assigns requests to services and endpoints.
//  5. endpoint.go fits each endpoint: its calls (uses.go, steps.go), its own time (owntime.go, fit.go) and its errors.
//     Before that, abandoned.go finds the failures that timeouts and cancellations explain, and rounding.go repairs
//     start times that were rounded to milliseconds.
//  6. rate.go estimates the rate. load.go counts the instances, and looks for signs of queueing.
//  7. settings.go and answers.go apply the options, and mark what neither they nor the traces show.
//
// Timestamps of two hosts are never subtracted: a call is placed by the caller's client span, and only the duration of
// the callee's span is used. The exception is a callee without a client span, which is moved into its parent.
//
// # Not modeled
//
// The model samples each time, call and error independently, so it loses correlations, such as two calls that are both
// made on a cache miss; reach.go warns of that. A request does all its own work before its first call. The calls of one endpoint to another
// are one step, even if other calls came between them. The network has one constant latency.
package infer
