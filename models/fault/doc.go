// Package fault generates faults to inject: crashes and restarts, crashes in the middle of a handler, pauses,
// partitions, clock steps and more. A fault either has a fixed time or is sampled from distributions of the time to
// failure and the time to repair.
//
// [CrashAt], [PauseAt], [PartitionAt] and [RandomCrashes] describe the common faults, and [Inject] puts them into a run:
//
//	config.Faults = fault.Inject(
//		fault.PauseAt(10*time.Second, 5*time.Second, 1),
//		fault.RandomCrashes(time.Minute, 5*time.Second),
//	)
//
// A [Model] is a set of fault generators, each of which implements [Law]. From a seed, the model generates a [Plan],
// which lists every fault of the run in advance. A plan can be printed, parsed and edited, and removing one line does
// not change the others.
//
//	model := fault.Model{
//		Laws: []fault.Law{
//			fault.Renewal{Up: dist.Exponential{Mean: sim.Minute}, Down: dist.Exponential{Mean: 5 * sim.Second}}, // crashes
//			fault.Partitions{Up: dist.Exponential{Mean: 30 * sim.Second}, Down: dist.Uniform{Lo: sim.Second, Hi: 4 * sim.Second}},
//			fault.Once{At: 2 * sim.Second, For: time.Second, Action: sim.Pause{Node: 0}},
//		},
//		Until:  5 * sim.Minute,     // all faults are healed by this time
//		Budget: fault.Budget{F: 2}, // a majority of five stays healthy
//	}
//	plan, err := model.Draw(seed, 5)
//	config.Faults = []sim.Fault{plan.Schedule()}
//
// A Model is also a sim.Fault, which generates its plan from the run's seed. All times are true time. Write
// them with a unit: a generator whose mean time is less than a microsecond is refused.
//
// An [Agenda] describes faults as scenario files do, by the name of their kind, and generates a plan from them. [Forms]
// lists the kinds and the keys that each accepts.
//
// # Generators
//
// [Renewal] makes nodes alternate between healthy and faulty, optionally queueing for repair crews. [Partitions] splits
// the nodes in a random [Shape]. [Flapping] repeatedly makes and heals one cut. [WallSteps] steps wall clocks. [Once]
// injects one fault at a fixed time. [Mix] also picks the kind of fault at random. [Trace] replays [Intervals], which
// come from a CSV file ([ParseIntervals]) or from a plan ([Plan.Intervals]). To write your own generator, implement
// [Law].
//
// [Every] staggers a generator so that it hits each node once per period. [Cast] makes a generator target whichever
// node has a role, such as the leader. The plan then contains a [ByRole] such as "20s crash leader for 10s", and [Hits]
// records which node was hit.
//
// Four generators model correlated failures. [Tree] fails whole domains, such as regions, zones, racks and hosts.
// [Shocks] models common causes shared by groups of nodes (see [BetaFactor]). [Batches] fails random groups, and
// [Rolling] models maintenance.
//
// [Kinds] lists the faults of a single node. It can crash, pause, be partitioned, omit messages, be slow, have a
// drifting clock, or be Byzantine. Its disk can be slow, full, lost or stale, or can lose or tear writes. A [Degree]
// sets the severity. [Bursts] degrades the network, and [ClockSteps] and [Rots] inject instantaneous faults.
//
// A node that runs a real program (sim.Supervised) can also be killed, terminated or upgraded. A crash is then a power
// failure.
//
// # Failure models
//
// The table runs from the most benign failure model to the most severe. For each model, the tests have one protocol
// that it breaks and one that it does not. The Byzantine tests are in protocols/generals.
//
//	fail-stop         a node stops, and others can detect it        sim.Config.FailStop     Schlichting and Schneider 1983
//	fail-silent       a node stops, and others are not told         stop                    Cristian 1991 (halting crash)
//	fail-restart      a node restarts with its durable state        crash and recover       Cristian 1991 (partial amnesia)
//	disk lost or old  a node restarts with an empty or stale disk   disk-lost, disk-old     Cristian 1991 (amnesia)
//	send omission     messages are not sent                         omit-send, mute         Hadzilacos and Toueg 1994
//	receive omission  arriving messages are not received            omit-receive, deafen    Hadzilacos and Toueg 1994
//	timing            a node is late, or its clock is wrong         slow, pause, drift,     Cristian 1991
//	                                                                sim.StepWall
//	response          a node responds to requests with errors       errors                  Cristian 1991
//	network           messages are lost, delayed or partitioned     Bursts, Partitions
//	storage           writes are slow, blocked, lost or torn;       disk-slow, disk-full,
//	                  stored data is corrupted                      lose-writes,
//	                                                                tear-writes, sim.Rot
//	Byzantine         a node sends arbitrary messages               lie                     Lamport, Shostak and Pease 1982
//	correlated        several nodes fail from one cause             Tree, Shocks, Batches   Marshall and Olkin 1967
//
// # The fault budget
//
// A [Budget] limits a model to F faulty nodes at once. A node counts once, however many faults it has, and [AnyTrouble]
// defines which faults count. An outage that would exceed the budget is skipped. [Plan.Within] applies a budget to an
// edited plan, in which a node whose recovery was deleted stays down. [Excused] returns the periods in which a plan has
// more than F faulty nodes, when a service that tolerates F failures is allowed to be down.
//
// # Independence
//
// Each generator has random streams keyed by its name. Within a generator, each node has separate streams for times to
// failure and times to repair. Adding or removing a node or a generator, or changing a repair distribution, therefore
// leaves all other samples unchanged. The exceptions inherently involve several nodes: the sides of a partition, the
// targets of a Mix or a batch, the order of turns under Every, the wait for a repair crew, and the Budget.
//
// Outages may overlap. A node is down while any crash is active, and otherwise paused while any pause is active. A
// [ByRole] or [AimedCrash] follows that rule only in [Agenda.Schedule], since a plan does not know its node. Each cut has its own name,
// and any number of cuts can be active at once.
//
// # Byzantine faults
//
// A node is Byzantine while a sim.Lie is active on it. In a plan, "lie n2 by twofaced as l1" starts a lie and "heal l1"
// ends it, and the [Lying] generator produces such entries. A sim.Liar then rewrites the node's messages, separately
// for each recipient.
//
// [Liars] returns the standard liars by name: silence, equivocation, corruption, replay and delay. [Chain] and [AnyOf]
// combine liars, and [Lies] adapts a function. A message defines its own falsified form by implementing [Falsifiable].
// No liar can forge the sender. A lying node counts against the budget.
//
// # Assumptions
//
// Failures are independent of what the nodes do. Times to failure elapse in true time, even while a node is paused or
// partitioned. Repairs start immediately unless there are crews, and crews also spend time on outages that a Budget has
// skipped. Common causes are independent of each other and of the nodes' own failures. Any dist.Dist can be used,
// including Weibull and gamma distributions.
//
// # Not modeled
//
// Load-dependent failures, failures that spread between nodes, and crews with priorities or travel time are not
// modeled. Nor is aging across repairs: a repaired node is as good as new.
//
// # Files
//
//	agenda*      faults as scenario files describe them, their validation, and warnings about them
//	model*       how the outages of several generators become one plan
//	generator*   the sources of outages, and their random streams
//	plan*        the list of a run's faults, and its text form
//	kind*        the kinds of faults, with their keys and severities
//	budget*      the limit on simultaneous faults
//	target*      faults that pick their node during the run
//	byzantine*   the liars, which rewrite a node's messages
//	downtime*    the periods in which nodes are down, from a plan or a CSV file
//	validate.go  the checks that generators and plans share
//
// # References
//
//   - D. R. Cox, Renewal Theory, Methuen 1962 (alternating renewal processes: chapter 7).
//   - A. W. Marshall, I. Olkin, A Multivariate Exponential Distribution, JASA 62, 1967 (shocks).
//   - B. Schroeder, G. Gibson, A large-scale study of failures in high-performance computing systems, DSN 2006
//     (batches).
//   - A. Groce et al., Swarm Testing, ISSTA 2012.
//   - F. Cristian, Understanding fault-tolerant distributed systems, CACM 34(2), 1991 (failure classes).
//   - V. Hadzilacos, S. Toueg, A Modular Approach to Fault-Tolerant Broadcasts and Related Problems, Cornell TR
//     94-1425, 1994 (omission).
//   - R. Schlichting, F. Schneider, Fail-Stop Processors, ACM TOCS 1(3), 1983.
//   - L. Lamport, R. Shostak, M. Pease, The Byzantine Generals Problem, ACM TOPLAS 4(3), 1982.
package fault
