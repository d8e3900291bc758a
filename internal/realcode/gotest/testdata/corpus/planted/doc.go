// Package planted holds twenty concurrency bugs, each of a different kind and each with one test.
//
// The tests nearly always pass under plain go test. Each fails under some legal schedule, with a failed
// assertion, a panic or a hang, and none needs the race detector. A comment that starts with "Bug:" marks each
// bug and gives a schedule that shows it.
package planted
