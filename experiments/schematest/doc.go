// Package schematest holds the schemas of this program, and what they say of documents, against an independent implementation.
package schematest
