// Package live runs a sim.Process, unchanged, as a node of a real cluster: with TCP, a file and the machine's clock. It is
// meant for prototypes, demonstrations and courses; docs/howto/run-for-real.md says what production would still need.
//
// [Register] declares the types of the messages and stored values, and [Encodable] lets a hunt find the values that a node
// would refuse. [Run] runs one node. [Dial] lets ordinary Go code, such as an HTTP handler, take the place of a client.
//
// Run hosts a sim.World in which only one node does anything, so timers, barriers and the rule that a message waits for the
// writes before it are the engine's own. The methods of sim.Env mean this:
//
//   - Now and Elapsed read the monotonic clock, which starts at 0 with each call of Run. Wall is the Unix time in nanoseconds,
//     and StepWall shifts it until the next start.
//   - Send delivers a message at most once. The message is lost if a connection fails or a queue is full, and a later one may
//     overtake it. A protocol must therefore not assume reliable or FIFO links.
//   - Persist makes a write durable with the next sync, while the node goes on. Recall never returns a sim.Torn.
//   - Incarnation counts the earlier starts, and is durable before Init runs.
//   - Rand has a new seed at each start, and is not for secrets.
//   - Failed stops the node, since there is no perfect failure detector. Charge does nothing, and Work is a timer.
//   - Lying and RequestFails return false, and sim.OneOf its first value.
package live
