// Package guest simulates a whole test process from the inside, for the command lightcone test. It also lets a program
// run as a child of the process that simulates a cluster; see kernel.ChildVariable.
//
// Package build compiles this package and the kernel into a test binary as part of the standard library. The runtime
// initializes the standard library, and then makes the main goroutine the first goroutine of a node, whose host is
// [serve]. The initialization of all other packages, TestMain and the tests run in that node.
//
// The process reads a [Job] and writes a [Result]. Its standard output has what the node writes to its standard output
// and error, and so the usual output of a test binary.
package guest
