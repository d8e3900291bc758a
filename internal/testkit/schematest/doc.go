// Package schematest checks this module's JSON schemas, and their verdicts on documents, against an independent
// implementation.
package schematest
