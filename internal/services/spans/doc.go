// Package spans reads exports of distributed traces, and writes the spans of a simulated system.
//
//	set, err := spans.Load([]string{"traces.json.gz"}, os.Stdin)
//
// It reads OTLP JSON and JSON Lines (also as Tempo and Jaeger's v3 API write them), Jaeger JSON, Zipkin v2 JSON, and
// the console output of the OpenTelemetry SDKs for Go and Python. It recognizes a format by its keys, and ignores keys
// that it does not know and values of the wrong type. The input is streamed: each span is reduced to the 72 bytes of a
// [Span] as soon as it has been read, so memory does not depend on the number of attributes or on the size of a
// document. [MaxSpans], [MaxBytes], [MaxValue] and [MaxNesting] are the limits.
//
// Damaged lines of JSON Lines are skipped and counted. After the last file, [Set.Identify] tells apart the services,
// databases, hosts and queues that share a name.
//
// # Why not the formats' own packages
//
// Their size would be acceptable, but they do not read the files that people have. The sizes are what each adds to a
// stripped linux/amd64 program that already uses encoding/json.
//
//	collector/pdata v1.73.0  0.83 MB, 7 modules  needs a whole document in memory; rejects Tempo's base64 ids
//	jaeger-idl v0.14.0       1.54 MB, 2 modules  has the protobuf model only, and rejects the JSON of the UI and the API
//	zipkin-go v0.4.3         0.27 MB, 1 module   rejects one of the ten files in Zipkin's own zipkin-lens/testdata
//
// The JSON itself is tokenized by jsontext, which is also the basis of the standard library's encoding/json/v2.
//
// # References
//
//   - OpenTelemetry, OTLP Specification (JSON Protobuf Encoding), and Semantic Conventions for services, HTTP,
//     gRPC, databases and messaging.
//   - OpenZipkin, zipkin2-api.yaml.
package spans
