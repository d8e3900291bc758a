// Package sim is a deterministic discrete-event simulator for distributed protocols. Nodes run state machines, exchange
// messages over an unreliable network, read their own clocks, crash and restart. A seed determines a run exactly, on
// every machine.
//
// # Writing a protocol
//
// A protocol is a [Process] with three handlers: Init runs at every start, Receive runs for each message, and Timeout runs
// for each timer. A handler acts through its [Env]:
//
//   - [Env.Send] and [Env.Broadcast] send a message, which is any value that nobody changes afterward.
//   - [Env.After] sets a timer, and [Env.Now] reads the node's own clock.
//   - [Env.Persist] writes a value to the disk, [Recall] reads it back, and [Env.Keys] lists what is there. A crash loses all
//     other state.
//   - [Env.Rand] gives random numbers.
//
// State what must hold as a [Property], which reads all nodes through a [View]. Put the process and the properties into a
// [Config]. Then pass the Config to simtest.Hunt, which searches for faults that violate a property, or run it once with [New].
//
// Write times with their units, as in 60 * sim.Second. Packages network, clock and fault in the folder models have the
// timing models, drifting clocks and faults for a Config.
//
// # A minimal example
//
// One node sends a greeting and the other replies:
//
//	type greeter struct{}
//
//	func (greeter) Init(env *sim.Env) {
//		if env.ID() == 0 {
//			env.Send(1, "hello")
//		}
//	}
//	func (greeter) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
//		env.Notef("%v from %v at %v", m, from, env.Now())
//		if m == "hello" {
//			env.Send(from, "hello yourself")
//		}
//	}
//	func (greeter) Timeout(*sim.Env, any) {}
//
//	func main() {
//		w, err := sim.New(sim.Config{Seed: 1, Nodes: 2, New: func(sim.NodeID) sim.Process { return greeter{} }})
//		if err != nil {
//			log.Fatal(err)
//		}
//		result := w.Run()
//		fmt.Println(result.Verdict, "after", result.Now) // pass after 2ms
//	}
//
// The package examples run this protocol, observe it and inject faults into it. Next, read protocols/pingpong, a
// small protocol with retries that serves as a template; world_loop.go, which has the event loop; and
// protocols/lamport, which implements Lamport's logical clocks.
//
// # The model
//
// A [World] is a set of nodes and a queue of events, ordered by time and then by the order in which they were
// scheduled. The world executes one event at a time. Each event's handler runs to completion, in zero simulated time,
// before the next event.
//
// These ten types make up the model:
//
//   - [World] is one run. New creates it from a Config, Run executes it, and Result reports the outcome.
//   - [Process] is the code of one node: Init, Receive and Timeout. A factory creates a new process at startup and at
//     every restart.
//   - [Env] is a handler's only access to the world: its node ID, clock, timers, random numbers, Send, Persist and
//     Note. A handler's effects form one atomic step, except that an injected crash can interrupt it after any effect.
//   - [Message] is any immutable value that nodes send to each other.
//   - [Clock] maps true time to one node's hardware clock. A process never sees true time, and its timers run on its
//     own clock.
//   - [Network] decides whether each message is delivered, when, and how many times.
//   - [Fault] is a source of injected faults: crashes, pauses, partitions and clock steps.
//   - [Event] records one thing that happened.
//   - [Observer] receives every event but cannot change the run. Traces, statistics and diagrams are observers.
//   - [Property] is an assertion about the whole world that is checked after every step: an invariant (Always), a
//     coverage goal (Sometimes) or a liveness property (Eventually).
//
// # Determinism
//
// A run is a function of its Config. The same Config gives the same events in the same order with the same random
// choices, and therefore the same digest (Result.Digest), on any machine with any number of cores. A failing seed is
// thus a complete bug report, and two runs that differ in one setting can be compared fairly. To keep runs
// deterministic, processes and models must follow these rules:
//
//   - Do not use goroutines, channels, locks, time.Now or global random numbers. The seed does not control them. To use
//     several cores, run several worlds at once.
//   - Do not iterate over a map if the order can influence an effect; iterate over sorted keys instead. Do not sort in
//     a way that leaves the order of ties unspecified.
//   - Do not modify a message or a persisted value after handing it over, and do not keep an Env after its handler
//     returns. Strict mode (Config.Strict) detects both mistakes, so enable it in tests.
//   - Keep state in the process or in durable storage, never in package variables or in variables that the factory
//     captures. A crash must lose the state and a fork must copy it.
//   - Make floating-point rounding explicit. On some platforms the compiler fuses a multiplication with a later
//     addition, so write float64(x*y). Use the logarithm and similar functions from models/dist, not from math.
//
// All randomness is keyed: a random number is a hash of the seed, its purpose, its owner, and the number of earlier
// draws by that owner (see [Rand]). The random choices for the k-th message from a to b (see [MessageName]) are the
// same in every run with that seed, regardless of other messages, nodes and faults. An edit to a run, such as dropping
// one more message (Config.Drop), therefore changes only what depends on that edit.
//
// # Crashes and storage
//
// A crash discards the process, its timers and the messages that it has received but not handled. Messages that it has
// already sent are still delivered. A persisted value survives once it is durable, which takes the latency of the
// [Disk]. A node's writes become durable in order. But a crash loses, keeps or tears each write that is still in flight
// on its own, so it can keep a later write and lose an earlier one.
//
// Messages sent after a Persist in the same handler wait until the write is durable, so a node cannot announce a
// promise before recording it. Messages sent before the Persist do not wait. Nor do the messages of a later handler that
// writes nothing, although that handler sees the new state. After [Env.Barrier], a handler's messages wait for all of the
// node's earlier writes.
//
// [CrashDuring] injects a crash after the k-th effect of a handler, which exposes many bugs. A pause stops a node as a
// crash does, but loses nothing.
//
// # Computation
//
// By default, computation takes no time. Config.Processor gives nodes a [Processor], which spends time on each received
// message, timer, sent message and byte, and on the work that a handler declares with [Env.Charge]. Events then wait
// in a queue, and a node can saturate. [View.Usage] reports how busy a node was. The fault [Slow] multiplies the costs.
//
// # Failures
//
// A run ends early when an invariant is violated, a handler panics, a process breaks one of the rules, or a limit is
// reached. The [Error] says which of these happened, and includes the seed, digest, event, time, node and the command
// that replays the run. Reaching a limit is never reported as success.
//
// # Fork
//
// World.Fork copies a world between two events. Both copies then behave identically until one of them is changed.
// Processes must implement [Cloner] to support it. Model checking, time travel and what-if analysis are built on Fork.
//
// # Which types you need
//
// The author of a protocol needs [Process], [Env], [NodeID], [Message], [Local], [Timer], [Rand], [Property], [View], [Time],
// [Config] and [World]. All other types serve one of these users:
//
//   - A protocol with more needs. Optional methods of a process: [Cloner], [StatusReporter], [Monitor], [Operable], [Reconfigurable],
//     [GroupMember], [Layered], [Versioned], [Observable], [Wrapper], [Reseeder], [WordReceiver] and [Supervised]. Of a message: [Typed] and
//     [Sizer]. Values that a handler gets: [Torn], [Down] and [Words]. Straight-line code: [Line]. Properties: [Mode] and
//     [Memory]. The web page: [Inspector], [InspectOnly], [State], [Field], [Log] and [LogEntry].
//   - A test that injects faults of its own choice. A [Schedule] lists an [Action] for each time, in an [At]. Nodes:
//     [Crash], [CrashDuring], [Recover], [Pause], [Resume], [Slow], [Lie], [Ask] and [FailRequests]. The network: [Cut],
//     [Disturb], [Block], [Hold], [OmitSends], [OmitReceives] and [Heal]. Clocks: [Drift], [StepClock], [ResetClock] and
//     [StepWall].
//     Disks: [SlowDisk], [FullDisk], [LoseWrites], [TearWrites], [LoseDisk], [Backup], [OldDisk] and [Rot]. Real code:
//     [Kill], [Terminate], [Upgrade] and [Failpoints]. [Reseed] changes the random choices.
//   - Code that configures a run and reads its outcome: [Limits], [FailStop], [Naming], [MessageName], [Result],
//     [Verdict], [PropertyResult], [Error], [Stats], [Usage] and [Stored].
//   - A model of the environment; the folder models has many. Networks: [Network], [Packet], [Copy] and [ConstantDelay].
//     Clocks: [Clock], [WallClock] and [PerfectClock]. Disks: [Disk], [SyncingDisk], [SyncMode], [WriteFate] and
//     [LatentDisk]. Processors: [Processor], [Job] and [FixedCosts]. Byzantine nodes: [Liar], [Silencer] and [Told]. A
//     model with state is also a [NetworkCloner], [ClockCloner], [DiskCloner], [LiarCloner] or [FaultCloner].
//   - A new source or kind of faults: [Fault], [Trigger], [RoleSeeker], [Control], [Condition], [Undoer], [Picked],
//     [Classifier], [FaultClass], [ActionKind] and [ActionFormat].
//   - A tool that records or measures runs: [Observer], [ObserverFunc], [Chooser], [StepObserver], [Event], [Kind],
//     [Cause], [Charged], [Impairment] and [ImpairmentType].
//   - A model checker, or a test of one handler: [Solo], [Handled], [Effect], [Choices], [Chosen], [Stage], [Reads],
//     [Steering], [Pending], [Fingerprinter] and [ProcessPrint].
//
// # What is not modeled
//
// There is no concurrency within a node, so a [Processor] has one core. Messages are values, not bytes; a model that
// needs their size calls [SizeOf]. Disks have no capacity, and are full only while a [FullDisk] is active.
//
// Events are executed sequentially. There is no parallel simulation with lookahead (Chandy and Misra) or rollback
// (Jefferson), because worlds are small and many of them can run in parallel.
//
// # References
//
//   - L. Lamport, Time, Clocks, and the Ordering of Events in a Distributed System, CACM 21(7), 1978: processes,
//     events, happened-before.
//   - N. Lynch, Distributed Algorithms, 1996: I/O automata, timing and failure models.
//   - K. M. Chandy, J. Misra, Distributed Simulation, IEEE TSE 5(5), 1979; D. Jefferson, Virtual Time, ACM TOPLAS 7(3),
//     1985: parallel simulation, which is not used here.
//   - G. Steele, D. Lea, C. Flood, Fast Splittable Pseudorandom Number Generators, OOPSLA 2014: the hash that Rand
//     uses.
//   - R. Ahuja, K. Mehlhorn, J. Orlin, R. Tarjan, Faster Algorithms for the Shortest Path Problem, JACM 37(2), 1990:
//     the radix heap that large worlds use.
package sim
