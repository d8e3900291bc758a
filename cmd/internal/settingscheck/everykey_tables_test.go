package settingscheck

import (
	"regexp"
	"slices"
	"strings"
)

// An exemption says why keys may do nothing in their rig, and get no note. Its pattern matches the rig's label and the key.
type exemption struct{ pattern, reason string }

// exemptions is only for keys that can act. A key that the other settings rule out needs a note, as from declare.IgnoredIf.
var exemptions = []exemption{
	{"* params.max-batch", "needs more entries in flight than the batch holds"},
	{"* params.max-message", "needs larger messages"},
	{"* params.snapshot-chunk", "needs a large snapshot"},
	{"* params.empty-probes", "needs a silent backup, and bytes that cost"},
	{"* params.steady-streaming", "needs replies that are slower than a ping"},
	{"* params.catch-up-rounds", "needs a new server"},
	{"* params.check-quorum", "needs a leader that is cut off for an election timeout"},
	{"* params.blocking-sync", "needs a slow disk"},
	{"* params.follower-reads", "needs a read at a follower"},
	{"* params.strict", "needs too few backups"},
	{"kafka params.min.insync.replicas", "it sets strict, which needs too few backups"},
	{"* params.promote-stale", "needs the loss of every current server"},
	{"* params.drift-bound", "needs a lease that runs out"},
	{"* params.bug", "a planted bug needs a hunt"},
	{"primary-backup params.standbys", "needs more backups than standbys"},
	{"abd params.home", "needs a retry"},
	{"contention params.cap", "needs a backoff that reaches it"},
	{"detector params.stable-from", "it moves the start of a check that passes"},
	{"overload params.good", "needs an outage"},
	{"services params.refusal", "needs a crash"},
	{"paxos params.backoff", "needs two proposers in conflict"},
	{"ben-or params.coin", "the example's seed tosses the same values"},
	{"chord params.bits", "the example gives the ids"},
	{"services services.*endpoint*", "the example has no endpoints"},
	{"services services.api.calls.to", "the example has only one service to call"},
	{"services services.*", "needs errors, crashes, overload or several instances"},
	{"services clients.retry.*", "needs errors, or several instances at the entry"},
	{"services clients*endpoint", "the example has no endpoints"},
	{"raft clients.retry*", "needs a failed attempt"},
	{"raft clients.near", "needs a failure of the closest server"},
	{"raft clients.repeat", "clients with tokens retry anyway"},
	{"raft clients.reads-without-session", "needs a client that cannot open its session"},
	{"raft clients.rotate", "needs another seed"},
	{"raft clients.tolerates-loss", "needs a closest server, and a lost message"},
	{"raft network.timing.*", "needs delays or losses before GST"},
	{"raft timers", "needs a slow network"},
	{"raft regions", "only names places, without a matrix"},
	{"raft domains*", "only names places, without rates"},
	{"raft budget*", "needs random faults"},
	{"raft processor.exceptions.timer", "no timer of that node fires"},
	{"raft availability.probes", "needs an outage"},
	{"heal faults.name", "the example has nothing to heal"},
	{"partition faults.shapes", "with three nodes, halves and one are the same"},
	{"* params.local-share", "the example has too few events"},
	{"* params.execution.lanes", "only names lanes"},
}

// untriedKeys has the keys that no single run of a built-in scenario can show, by the reason.
var untriedKeys = map[string]string{
	"for sweeps and hunts":          "vary seeds metrics baseline plot expect goals full swarm measure",
	"needs an external program":     "maelstrom programs start assertions scheduler disk.file-system",
	"for the reader, or for stress": "name about caveat not-modeled aliases trace",
}

// repeatedTypes has the keys whose own keys are tried elsewhere, since they have the same type.
var repeatedTypes = []string{"services.*.endpoints", "*.at-once", "*.one-of", "services.api.job.checkpoint"}

// These make a run busy, for keys that matter only under load or faults.
var (
	busyStore = []string{"clients.rate=300/s", "clients.workload.keys=2", "network.loss=3%", "disk.latency=8ms", "clocks.offset=-50ms..50ms",
		"faults=[{kind: crash, up: 900ms, down: 400ms}, {kind: partition, up: 1s, down: 400ms}]"}
	busyServices = []string{"services.db.instances=3", "services.db.errors=30%", "services.db.time=exponential(mean=25ms)",
		"services.api.workers=20", "clients.workload.rate=120/s", "faults=[{kind: crash, service: db, up: 700ms, down: 300ms}]"}
	busyOther = []string{"network.loss=10%", "faults=[{kind: crash, up: 150ms, down: 50ms}]", "duration=2s"}
)

var twoSites = rig{"--sites", "a=2,b=1", "--rtt", "10ms"}

func briefly(subject string) rig { return rig{subject, "--duration", "3s"} }

var (
	forServices = regexp.MustCompile(`^(services|clients\.(to|endpoint|entries|cancel|surges|retry\.(avoid|reselect|rate-limit))\b)`)
	forSites    = regexp.MustCompile(`^(rtt|failures|clients\.(regions|near|closest))`)
)

// rigsFor returns the rig for a key outside params and faults, and the same rig under load and faults.
func rigsFor(path string) (calm, busy rig) {
	calm = briefly("raft")
	switch {
	case forServices.MatchString(path):
		calm = rig{"services", "--duration", "2s"}
		return calm, calm.with(busyServices...)
	case strings.HasPrefix(path, "clocks"): // Raft reads no wall clock
		calm = briefly("quorum")
	case forSites.MatchString(path):
		calm = slices.Concat(calm, twoSites)
	}
	return calm, calm.with(busyStore...)
}

// prerequisites returns the overrides without which a key would be refused. A refusal passes the check, and shows nothing.
func prerequisites(path string) (overrides []string) {
	for group, value := range sorted(keyGroups) { // a group sorts before the groups inside it
		if strings.HasPrefix(path, group+".") || strings.HasPrefix(path, group+"[") {
			overrides = append(overrides, group+"="+value)
		}
	}
	for pattern, needs := range sorted(keyNeeds) {
		if matches(pattern, path) {
			overrides = append(overrides, needs...)
		}
	}
	return overrides
}

// keyGroups has the value that a mapping starts from, since its keys need each other.
var keyGroups = map[string]string{
	"network.timing":                         "{model: partially-synchronous, delta: 10ms, gst: 2s}",
	"network.timing.starved":                 "{share: 0.5, for: 200ms}",
	"network.timing.reversed":                "{share: 0.5, for: 200ms}",
	"network.bursts":                         "{loss: 0.1, length: 3}",
	"network.reorder":                        "{share: 0.5, by: 20ms}",
	"network.corrupt":                        "{share: 0.1}",
	"clocks.walk":                            "{every: 100ms, step: -1%..1%, max: 2%}",
	"clocks.steps":                           "[{at: 1500ms, by: 1s}]",
	"clocks.sync":                            "{method: cristian, every: 200ms}",
	"processor.exceptions":                   "[{nodes: [1], receive: 3ms}]",
	"clients.retry":                          "{policy: exponential, base: 5ms}",
	"clients.retry.budget":                   "{tokens: 2, ratio: 0.1}",
	"clients.retry.rate-limit":               "{rate: 1/s}",
	"clients.workload.bursts":                "{on: 200ms, off: 200ms}",
	"clients.requests":                       "[{at: 1500ms, to: 0, operation: put, key: k0, value: a}]",
	"clients.workload.mix":                   "{get: 3, put: 1}",
	"clients.entries":                        "[{to: api}, {to: db}]",
	"clients.surges":                         "[{at: 1s, for: 1s, factor: 2}]",
	"domains":                                "{levels: [{name: zone}], spread: [2]}",
	"domains.levels":                         "[{name: zone, up: 1s, down: 200ms}]",
	"budget":                                 "{f: 1}",
	"availability":                           "{probes: 20/s}",
	"failures.site":                          "{mttr: 200ms, mtbf: 1s}",
	"failures.zone":                          "{mttr: 200ms, mtbf: 1s}",
	"failures.server":                        "{mttr: 200ms, mtbf: 1s}",
	"params.execution":                       "{events: [a b, c d, e f]}",
	"params.load.script":                     "[{node: 0, at: 1ms}]",
	"services.db.rate-limit":                 "{rate: 20/s}",
	"services.db.health":                     "{every: 100ms}",
	"services.db.outliers":                   "{consecutive: 2}",
	"services.db.scale":                      "{max: 4, every: 200ms, target: 0.1}",
	"services.api.cache":                     "{ttl: 300ms}",
	"services.api.messages":                  "{visibility: 100ms}",
	"services.api.job":                       "{steps: 3, every: 2}",
	"services.api.job.checkpoint":            "{to: db}",
	"services.api.replica":                   "{of: db}",
	"services.api.calls[0].breaker":          "{window: 4, open: 200ms}",
	"services.api.calls[0].retry":            "{policy: exponential, base: 2ms, attempts: 3}",
	"services.api.calls[0].retry.budget":     "{tokens: 2, ratio: 0.1}",
	"services.api.calls[0].retry.rate-limit": "{rate: 1/s}",
}

// keyNeeds has the other settings that keys need.
var keyNeeds = map[string][]string{
	"disk.sync":                            {"disk.latency=8ms", "clients.rate=300/s"},
	"services.api.calls[0].parallel":       {"services.api.calls[0].times=3"},
	"services.api.calls[0].need":           {"services.api.calls[0].times=3"},
	"services.api.calls[0].retry.reselect": {"services.api.calls[0].retry.avoid=true"},
	"services.db.queue.target":             {"services.db.queue.order=codel"},
	"services.db.queue.interval":           {"services.db.queue.order=codel"},
	"services.db.reports":                  {"services.db.balancer=least-loaded"},
	"services.db.panic":                    {"services.db.health={every: 100ms}"},
	"services.db.outliers.max":             {"services.db.outliers.base=1ms"},
	"services.api.messages*":               {"services.api.calls[0].timeout=null"},
	"services.api.replica*":                {"services.db.store=true", "services.api.calls=null"},
	"clients.retry.reselect":               {"clients.retry.avoid=true", "clients.retry.attempts=3"},
	"clients.workload.think":               {"clients.workload={loop: closed, think: 50ms}"},
	"clients.workload.bursts.*":            {"clients.workload.arrivals=bursts"},
	"clients.workload.keys.exponent":       {"clients.workload.keys.distribution=zipf"},
	"clients.workload.keys.hot":            {"clients.workload.keys={distribution: hot, hot: 1, share: 0.6}"},
	"clients.workload.keys.share":          {"clients.workload.keys={distribution: hot, hot: 1, share: 0.6}"},
	"clients.column":                       {"clients.trace=\"time,rps,other\\n0,20,5\\n2,50,5\\n\""},
	"clients.load-factor":                  {"clients.trace=\"time,rps,other\\n0,20,5\\n2,50,5\\n\""},
	"clients.speedup":                      {"clients.trace=\"time,rps,other\\n0,20,5\\n2,50,5\\n\""},
	"network.matrix":                       {"regions=[us-east-1]"},
	"network.jitter":                       {"regions=[us-east-1]", "network.matrix=aws"},
	"network.queue":                        {"network.bandwidth=20kB/s"},
	"params.terms":                         {"params.logs=['1', '1', '1']"},
	"params.*-level":                       {"sites={a: 2, b: 1}", "rtt=10ms"},
	"params.stable-from":                   {"params.algorithm=growing", "params.delay-bound=20ms"},
}

// faultNeeds has the changes to a fault's example that a key needs.
var faultNeeds = map[string][]string{
	"every":   {"faults[0].for=1ms"},
	"up":      atRandom,
	"down":    atRandom,
	"shapes":  slices.Concat(atRandom, []string{"faults[0].nodes=null"}),
	"crews":   slices.Concat(atRandom, onTwoNodes),
	"stagger": onTwoNodes,
	"nodes":   onTwoNodes,
}

var (
	atRandom   = []string{"faults[0].for=null", "faults[0].up=300ms", "faults[0].down=200ms"}
	onTwoNodes = []string{"faults[0].node=null", "faults[0].nodes=[0, 1]"}
)

// keyValues has values to try first, by the name of a type or by the last part of a key.
var keyValues = map[string][]string{
	"Probability":    {"0.3", "0.9"},
	"Law":            {"7ms", "300ms"},
	"SignedLaw":      {"-700ms..700ms", "700ms"},
	"SignedDuration": {"700ms"},
	"DriftLaw":       {"5%"},
	"Drift":          {"0.5%"},
	"Frequency":      {"37/s", "3/s"},
	"Rate":           {"20kB/s"},
	"Size":           {"100B"},
	"NodeRef":        {"1", "0"},
	"Preference":     {"2", "1"},
	"Moment":         {"1s"},
	"regions":        {"[us-east-1, eu-west-1]"},
	"matrix":         {"aws"},
	"drop":           {"[n0->n1#1]"},
	"until":          {"an entry is committed"},
	"checks":         {"[monotonic-reads]"},
	"study":          {"raft-cost"},
	"protocol":       {"abd"},
	"sites":          {"{a: 2, b: 1}", "[a, a, b]"},
	"rtt":            {"30ms"},
	"timers":         {"null"},
	"rate":           {"37/s"},
	"works":          {"kofn(1, n0, n1, n2)"},
	"places":         {"[a, b, b]"},
	"zones":          {"[a, b]"},
	"logs":           {"['1 1', '1', '1']"},
	"key":            {"k1"},
	"value":          {"b"},
	"name":           {"z"},
	"read-level":     {"local-one"},
	"write-level":    {"local-one"},
	"to":             {"db", "2", "[2]"},
	"message":        {"AppendEntries"},
	"trace":          {"\"time,rps\\n0,20\\n2,50\\n\"", "\"node,from,to\\n1,1s,2s\\n\""},
	"column":         {"other"},
	"programs":       {"[rx wx, ry wx]", "[rx wx, ry wx, rz]"},
	"events":         {"[a b g, c d, e f]", "100"},
	"messages":       {"[a -> c]"},
	"lanes":          {"[P, Q, R]", "1"},
	"cut":            {"[a, c]"},
	"ids":            {"[1, 9, 17, 25, 33]"},
	"shapes":         {"[one]"},
	"zone":           {"a"},
	"service":        {"db", "7ms"},
	"defaults":       {"0.1.0"},
	"operation":      {"get", "read", "remove-server"},
	"effect":         {"1"},
	"do":             {"+3", "add z", "insert z 0", "send 7 to n1", "5"},
	"start":          {"[4, 0, 2]"},
	"of":             {"stopped", "db"},
}
