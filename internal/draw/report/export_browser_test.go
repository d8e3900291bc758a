//go:build browser

package report

// Test documents, exported for the browser tests.
var (
	PlainDocument   = document
	HostileDocument = hostileDocument
)
