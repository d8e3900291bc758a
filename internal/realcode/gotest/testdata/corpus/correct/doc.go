// Package correct holds twenty concurrent tests that have no bugs.
//
// Each test passes under every legal schedule, even if any goroutine is delayed for a second at any point. No test
// has a data race or leaves a goroutine blocked forever. A failure in this package is a false alarm.
package correct
