// Package host and the packages below it run unmodified Go code in a simulated world. This package has what all of them
// share: the description of a [Failure], and the limits on the real machine with their [Watchdog].
//
// # Layers
//
// A package imports only those in later lines, and the engine. The engine imports none of them.
//
//	program           main packages as nodes: their binaries, their commands, their reports and a whole run
//	workload          the built-in client
//	swarm             the schedulers and file systems that a hunt tries
//	minimize          shrinks a schedule of goroutines
//	retest            restarts a test with the small patch of simtest.Main
//	build             compiles code with the patch, identifies the code, and caches the binary
//	patch, guest      the changes to Go's standard library; the simulator's entry point in a patched binary
//	kernel            Linux, as a sim.Process for each node
//	launch            starts real processes; launch/group runs them on the real kernel, for Maelstrom
//	simfs, schedule   the file system; the order of goroutines
//	stack, host       stack traces; this package
//
// They have four users: sim/clustertest, internal/realcode/gotest (the command lightcone test), internal/realcode/programs and
// internal/realcode/maelstrom. Package sim/simtest uses only retest and build.
//
// # The path of a system call
//
// Suppose that a server calls Write on a TCP connection.
//
//  1. build.Build has compiled the server against a patched standard library, and launch.Start has started the binary.
//     One goroutine in that process, called the host, runs the kernel. It lets the server's goroutines run one at a time.
//  2. Package net calls syscall.Syscall. The patch (clusterEdits in patch/patch.go) diverts the call to
//     runtime.SimSyscall (patch/std/runtime_sched.go.txt), which saves the arguments and parks the goroutine. This is a trap.
//  3. The host returns from Runtime.Resume, and process.serve (kernel/process.go) passes the trap to process.syscall
//     (kernel/syscall_linux.go). That looks up the descriptor. A file would lead to package simfs.
//  4. The socket cuts the bytes into segments (kernel/tcp.go), and sends each as a message of the sim.World. If the node
//     has a process of its own, the world is in its parent: kernel/parent.go puts the segments into the reply to the
//     current event, and kernel/child.go, in the parent, sends them.
//  5. Runtime.Answer sets the call's result, and the goroutine continues. The event ends once all goroutines are blocked.
//  6. The world delays or drops each message like any other. Its delivery calls process.Receive on the other node, which
//     wakes the goroutine that waits in Read.
//
// A panic or an exit is also a trap. The kernel then ends the run with a Failure, which program.Describe completes.
//
// The group may import sim, the package actions, and the groups search and text.
package host
