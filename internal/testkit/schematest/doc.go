// Package schematest checks this module's JSON schemas, and their verdicts on documents, against an independent
// implementation.
//
// Most programs need not import this package.
package schematest
