// Package skew measures the wall clocks of a run: their errors, the skew between them, and the messages that they
// misorder.
//
// A clock's error is its reading minus true time. The skew is the highest error minus the lowest. Every node counts,
// including clients and nodes that are down, whose clocks keep running.
//
// Each error is linear in true time until the clock is stepped or changes its rate. A [Watch] reads the clock on both
// sides of each such change, and computes where one clock overtakes another in between. The skew is linear between the
// resulting points, so its maximum, its mean and the time at which it reaches a limit are exact, up to the clocks'
// resolution of one nanosecond.
package skew
