package topics

// faultItems describes every kind of fault, in the order of fault.Forms. Each example is an entry of a scenario's faults list.
var faultItems = []entry{
	{"crash", "Crash a node. It loses its memory, keeps its disk, and restarts when the fault ends. With the key 'effect', it crashes in the middle of a handler. With 'reboot', the restart also resets its monotonic clock. With 'stagger', the nodes take turns (a rolling restart). The target 'clients' means a random client.", "{kind: crash, node: 0, at: 1s, for: 2s}"},
	{"recover", "Restart a crashed node.", "{kind: recover, node: 0, at: 3s}"},
	{"stop", "Crash a node permanently (crash-stop).", "{kind: stop, node: 0, at: 1s}"},
	{"pause", "Freeze a node, as a long garbage collection does. It keeps its state and resumes when the fault ends.", "{kind: pause, node: 0, at: 1s, for: 500ms}"},
	{"resume", "Resume a paused node.", "{kind: resume, node: 0, at: 2s}"},
	{"isolate", "Cut a node off from the other nodes, in both directions. Clients still reach a server; use partition to cut them off too.", "{kind: isolate, node: leader, at: 1s, for: 2s}"},
	{"mute", "Drop every message that a node sends to the other nodes. It still receives, and still reaches clients.", "{kind: mute, node: 0, at: 1s, for: 2s}"},
	{"deafen", "Drop every message that the other nodes send to a node. It still sends, and still hears clients.", "{kind: deafen, node: 0, at: 1s, for: 2s}"},
	{"partition", "Split the network into two sides, and block messages between them in one or both directions.", "{kind: partition, nodes: [0, 1], at: 1s, for: 2s}"},
	{"heal", "End the named fault. Without a name, end all ongoing faults except crashes and pauses.", "{kind: heal, at: 3s}"},
	{"omit-send", "Drop each message that a node sends with probability p (send omission).", "{kind: omit-send, node: 0, p: 0.3, at: 1s, for: 2s}"},
	{"omit-receive", "Drop each message that reaches a node with probability p (receive omission).", "{kind: omit-receive, node: 0, p: 0.3, at: 1s, for: 2s}"},
	{"slow", "Slow a node down by a factor (gray failure). It multiplies the costs of a processor.", "{kind: slow, node: 0, factor: 10, work: 1ms, at: 1s, for: 2s}"},
	{"drift", "Make a node's clock run fast, or slow if ppm is negative.", "{kind: drift, node: 0, ppm: 500, at: 1s, for: 2s}"},
	{"clock-step", "Make a node's monotonic clock jump forward.", "{kind: clock-step, node: 0, by: 200ms, at: 1s}"},
	{"wall-step", "Make a node's wall clock jump forward or backward.", "{kind: wall-step, node: 0, by: -2s, at: 1s}"},
	{"disk-slow", "Make a node's disk writes slower by a factor.", "{kind: disk-slow, node: 0, factor: 20, at: 1s, for: 2s}"},
	{"disk-full", "Fill a node's disk. Writes wait until the fault ends.", "{kind: disk-full, node: 0, at: 1s, for: 2s}"},
	{"disk-lost", "Crash a node and erase its disk. It restarts empty.", "{kind: disk-lost, node: 0, at: 1s, for: 2s}"},
	{"disk-old", "Crash a node and restore its disk from the last backup.", "{kind: disk-old, node: 0, at: 2s, for: 1s}"},
	{"backup", "Back up a node's disk, for a later disk-old fault.", "{kind: backup, node: 0, at: 1s}"},
	{"lose-writes", "With probability p, the disk acknowledges a write that the next crash loses.", "{kind: lose-writes, node: 0, p: 0.5, at: 1s, for: 2s}"},
	{"tear-writes", "With probability p, the next crash leaves a write torn.", "{kind: tear-writes, node: 0, p: 0.5, at: 1s, for: 2s}"},
	{"rot", "Corrupt one value on a node's disk (bit rot). If 'undetected' is set, readers accept the value as valid.", "{kind: rot, node: 0, at: 1s}"},
	{"disturb", "Degrade links with extra loss, delay or jitter.", "{kind: disturb, from: [0], loss: 0.2, delay: 50ms, at: 1s, for: 2s}"},
	{"lie", "Make a node Byzantine. The key 'how' selects its behavior.", "{kind: lie, node: 0, how: silent, at: 1s, for: 2s}"},
	{"errors", "Make the instances of a service fail each request with probability p (default: 1), as after a bad deploy. Health checks still pass.", "{kind: errors, service: api, instance: 0, p: 0.5, at: 1s, for: 2s}"},
	{"ask", "Send a node an operator's request, such as a leadership transfer. The protocol defines the operations.", "{kind: ask, node: leader, operation: transfer, at: 1s}"},
	{"kill", "With programs: end a node's process with SIGKILL, and restart it when the fault ends. Unlike a crash, which is a power failure, this loses no written data.", "{kind: kill, node: 0, at: 1s, for: 2s}"},
	{"terminate", "With programs: send SIGTERM, and SIGKILL after 'grace' (default: 10s). The node restarts when the fault has ended and the process has exited.", "{kind: terminate, node: 0, grace: 5s, at: 1s, for: 2s}"},
	{"upgrade", "With programs: terminate a node, and restart it as another version, by default as soon as it has exited. With 'stagger', the nodes take turns (a rolling upgrade).", "{kind: upgrade, nodes: [0, 1, 2], version: v2, at: 1s, stagger: 2s}"},
	{"failpoint", "With programs: while the fault lasts, the node fails in the middle of its work, at a few calls that are picked at random, rare ones first. 'action' says how.", "{kind: failpoint, node: 0, action: crash, at: 1s, for: 5s}"},
}

// distributionItems describes every distribution. Each example is valid wherever a scenario takes a random duration.
var distributionItems = []entry{
	{"constant", "Always the same value. You can also write just the duration.", "10ms"},
	{"uniform", "Every value between lo and hi is equally likely.", "uniform(lo=5ms, hi=15ms)"},
	{"exponential", "Memoryless: the time between independent events.", "exponential(mean=10ms)"},
	{"normal", "The bell curve. A negative sample counts as 0 where a duration cannot be negative.", "normal(mean=10ms, sd=2ms)"},
	{"lognormal", "Skewed, with a long tail, like most latencies. sigma is the standard deviation of the logarithm.", "lognormal(median=10ms, sigma=0.5)"},
	{"weibull", "Lifetimes. A shape below 1 models early failures, and a shape above 1 models wear-out.", "weibull(scale=1h, shape=0.7)"},
	{"gamma", "Positive and skewed. A larger shape means less variance; shape 1 is exponential.", "gamma(mean=10ms, shape=2)"},
	{"erlang", "The sum of several equal exponential stages.", "erlang(mean=10ms, stages=3)"},
	{"pareto", "A heavy, power-law tail above min. A smaller alpha means a heavier tail.", "pareto(min=5ms, alpha=2)"},
	{"bernoulli", "1 with probability p, otherwise 0. Multiply by a duration to give it a unit.", "10ms * bernoulli(p=0.1)"},
	{"geometric", "The discrete waiting time until the first success, if each trial succeeds with probability p. Multiply by a duration to give it a unit.", "10ms * geometric(p=0.5)"},
	{"poisson", "The number of independent events in a fixed time. Multiply by a duration to give it a unit.", "1ms * poisson(mean=3)"},
	{"zipf", "A rank k up to n, with probability proportional to 1/k^s. Multiply by a duration to give it a unit.", "1ms * zipf(n=100, s=1)"},
	{"quantiles", "Fitted to measured percentiles, and log-normal between them.", "quantiles(p50=2ms, p99=20ms, max=150ms)"},
	{"empirical", "One of the listed samples, each equally likely.", "empirical(1ms, 2ms, 2ms, 9ms)"},
	{"histogram", "Cumulative counts up to each bound, as in Prometheus, with an optional mean. {prometheus: metrics.txt, metric: NAME} reads one from a file.", "histogram(5ms: 70, 10ms: 99, inf: 100, mean=4ms)"},
	{"mixture", "One of several distributions, chosen by weight.", "mixture(0.9: exponential(1ms), 0.1: pareto(5ms, 2))"},
	{"truncated", "Another distribution, restricted to the range from lo to hi.", "truncated(normal(5ms, 2ms), lo=0ms, hi=10ms)"},
	{"shifted", "Another distribution plus a constant. You can also write it with +.", "shifted(3ms, exponential(mean=1ms))"},
	{"scaled", "Another distribution times a factor. You can also write it with *.", "scaled(2, gamma(mean=10ms, shape=2))"},
}

// entry is the documentation of one fault or distribution.
type entry struct{ name, about, example string }

func items(entries []entry) []Item {
	list := make([]Item, len(entries))
	for i, e := range entries {
		list[i] = Item{Name: e.name, About: e.about, Example: e.example}
	}
	return list
}
