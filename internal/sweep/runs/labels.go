package runs

import (
	"cmp"
	"slices"
	"strings"
)

// labels maps the released names of metrics or checks to the plain names that people see. Result files and repros keep the released
// name, and both are accepted as input.
type labels map[string]string

func (l labels) of(name string) string { return cmp.Or(l[name], name) }

// splitService splits the name of a service's metric, "db: arrivals", into the service and the rest. Other names have no service.
func splitService(name string) (service, metric string) {
	if i := strings.LastIndex(name, ": "); i > 0 {
		return name[:i], name[i+2:]
	}
	return "", name
}

// MetricLabel returns the label under which a metric is printed. For most metrics that is the name itself.
func MetricLabel(name string) string {
	if text, ok := metricLabels[name]; ok {
		return text
	}
	if property, ok := strings.CutPrefix(name, "time until "); ok {
		return "time until " + CheckLabel(property)
	}
	if service, metric := splitService(name); service != "" {
		return service + ": " + cmp.Or(metricLabels[": "+metric], metricLabels.of(metric))
	}
	if family, member, ok := strings.Cut(name, ", "); ok {
		if text, ok := metricLabels[family+","]; ok {
			return text + ", " + member
		}
	}
	return name
}

// CheckLabel returns the label under which a property or another check is printed. For most checks that is the name itself.
func CheckLabel(name string) string { return checkLabels.of(name) }

// CheckLabels returns the label of each check.
func CheckLabels(names []string) []string {
	texts := make([]string, len(names))
	for i, name := range names {
		texts[i] = CheckLabel(name)
	}
	return texts
}

// CheckNamed returns the element of names that ref refers to by name or by label, or ref itself if there is none.
func CheckNamed(ref string, names []string) string {
	if slices.Contains(names, ref) {
		return ref
	}
	for _, name := range names {
		if ref == CheckLabel(name) || ref == formerCheckLabels.of(name) {
			return name
		}
	}
	return ref
}

// formerMetricLabels lists released labels that were easy to misread. They are still accepted as input.
var formerMetricLabels = labels{
	"mistake recurrence": "mistake recurrence time",
	"good period":        "good period duration",

	"pairs ordered by Lamport clocks that are concurrent": "concurrent pairs ordered by Lamport clocks",
	"fastest operation, beside its bound":                 "fastest operation's margin over its bound",
}

// formerMetricLabel is like MetricLabel, but uses the former label of the metric, or of a check that it is named after.
func formerMetricLabel(name string) string {
	if label, ok := formerMetricLabels[name]; ok {
		return label
	}
	if property, ok := strings.CutPrefix(name, "time until "); ok && formerCheckLabels[property] != "" {
		return "time until " + formerCheckLabels[property]
	}
	return MetricLabel(name)
}

// formerCheckLabels lists labels that are accepted as input, but that CheckLabel does not return. Most were released, and
// promised more than their checks do.
var formerCheckLabels = labels{
	// A user's check may have this name too, so only the simulator's own verdict carries the label.
	"record": "trace integrity",

	"views follow each other": "each new primary comes from the previous view", // untrue with promote-stale

	"who knows goes on knowing":               "no node forgets the rumor",
	"every node that is up hears":             "every live node is informed",
	"stamps follow happened-before":           "timestamps respect happened-before",
	"nobody knows the future":                 "vector clocks count only past events",
	"l is a wall reading":                     "hybrid time never exceeds all wall clocks",
	"the living do not block":                 "live sites never block",
	"nobody is suspected before the deadline": "no suspicion before the deadline",
}

// metricLabels lists the metrics whose label differs from their name. A name that starts with a colon applies only to a service's
// metric. A name that ends with a comma applies to every metric that starts with it.
var metricLabels = labels{
	// Clients and availability
	"operations under way at the end":   "operations pending at the end",
	"operations that succeeded":         "successful operations",
	"operations that failed":            "failed operations",
	"operations of unknown outcome":     "operations with unknown outcome",
	"availability, of those that ended": "availability of completed operations",
	"time in which clients were served": "uptime seen by clients",
	"latency of good answers,":          "success latency",
	"downtime by impaired leader":       "downtime from an impaired leader",
	"downtime by stall":                 "downtime from stalls",
	"downtime by quorum":                "downtime from quorum loss",
	"downtime by correlation":           "downtime from correlated failures",
	"downtime by partition":             "downtime from partitions",
	"downtime by failover":              "downtime from failovers",
	"downtime by restart and catch-up":  "downtime from restart and catch-up",
	"excused downtime":                  "downtime beyond the fault budget",
	"no failure in the mission":         "mission reliability",
	"first failure":                     "time to first failure",

	// Services
	"degraded answers":            "degraded responses",
	"worst moment":                "time of peak impact",
	"utilisation":                 "utilization",
	"work in vain":                "wasted work",
	": waiting":                   "queueing time",
	": working":                   "service time",
	": waiting for others":        "downstream wait time",
	": longest queue":             "peak queue length",
	": deepest backlog":           "peak backlog",
	": errors":                    "error rate",
	": errors, error":             "errors, random",
	": errors, pre-empted":        "errors, preempted",
	": errors, a call failed":     "errors, downstream failure",
	": errors, deadline passed":   "errors, deadline exceeded",
	": ejections without a fault": "healthy instances ejected",
	": repeated effects":          "duplicate side effects",
	": steps undone":              "steps rolled back",

	// Protocols
	"elections stood for":      "elections started",
	"two primaries":            "time with two primaries",
	"takeover":                 "takeover time",
	"hints kept":               "hints stored",
	"entries per sync":         "entries per anti-entropy exchange",
	"entries that differ":      "divergent entries",
	"reads answered":           "reads completed",
	"writes answered":          "writes completed",
	"requests refused":         "requests rejected",
	"requests thrown away":     "requests expired",
	"wait for service":         "queueing time",
	"served before the outage": "success rate before the outage",
	"served during the outage": "success rate during the outage",
	"served after the outage":  "success rate after the outage",
	"questions not answered":   "unanswered probes",
	"crashes not detected":     "undetected crashes",
	"mistake recurrence":       "mistake recurrence time per pair",
	"query accuracy":           "steady-state query accuracy",
	"good period":              "good period duration per pair",
	"rounds until all know":    "rounds to reach all nodes",
	"rounds until half know":   "rounds to reach half of the nodes",
	"rumour told per node":     "rumor messages per node",
	"calls in vain":            "wasted calls",
	"jobs done":                "jobs completed",
	"of one mind":              "lieutenants that agree",
	"nodes that were up":       "nodes started",
	"another round":            "runs with multiple rounds",
	"wait for the decision":    "decision wait time",
	"sites that commit":        "committed sites",
	"questions":                "probes sent",
	"completion":               "job completion time",

	// Studies
	"undecided first rounds":                                                "split votes in the first round",
	"won by the fastest clock":                                              "elections won by the fastest clock",
	"time with a deposed leader beside the new one":                         "time with both an old and a new leader",
	"fastest operation, beside its bound":                                   "latency of the operation closest to its bound",
	"first detection":                                                       "time to first detection",
	"messages that the wall clock inverts":                                  "messages misordered by wall clocks",
	"causal pairs that the wall clock inverts":                              "causal pairs misordered by wall clocks",
	"causal pairs that Lamport clocks invert":                               "causal pairs misordered by Lamport clocks",
	"causal pairs that hybrid clocks invert":                                "causal pairs misordered by hybrid clocks",
	"vector stamps that are not the causal past":                            "vector timestamps that differ from the causal past",
	"pairs ordered by Lamport clocks that are concurrent":                   "Lamport-ordered pairs that are concurrent",
	"consistent store, answered in the minority during the partition":       "consistent store, minority-side availability during the partition",
	"consistent store, answered in the majority during the partition":       "consistent store, majority-side availability during the partition",
	"available store, answered in the minority during the partition":        "available store, minority-side availability during the partition",
	"available store, answered in the majority during the partition":        "available store, majority-side availability during the partition",
	"consistent store, mean latency while whole":                            "consistent store, mean latency without a partition",
	"available store, mean latency while whole":                             "available store, mean latency without a partition",
	"available store, time after healing until replicas agree":              "available store, convergence time after healing",
	"available store, keys of which a side's acknowledged write was undone": "available store, keys that lost an acknowledged write",
	"interval, Young's":                                                     "Young's interval",
	"interval, Daly's":                                                      "Daly's interval",
	"interval, exact":                                                       "exact optimal interval",
	"events that lose data, chunks anywhere":                                "events that lose data, random placement",
	"events that lose data, chunks on copysets":                             "events that lose data, copysets",
	"chunks lost in an event, anywhere":                                     "chunks lost per event, random placement",
	"chunks lost in an event, on copysets":                                  "chunks lost per event, copysets",
	"3-2 less 5":                                                            "placement 3-2 minus placement 5",
	"shared front":                                                          "shared front end",
	"3 dependent":                                                           "3 in parallel with a common cause",
	"broken,":                                                               "behaviors that break agreement",
	"composite,":                                                            "unavailability with slow failovers",
	"failover,":                                                             "failover time",
	"takeover,":                                                             "takeover time",
	"completion,":                                                           "job completion time",
	"lost within 365 days,":                                                 "data loss within 365 days",
	"failures a day,":                                                       "failures per day",
	"variance over mean of a day,":                                          "variance-to-mean ratio of daily failures",
	"failures of a new cluster's first month,":                              "failures in a new cluster's first month",
}

// checkLabels lists the checks whose label differs from their name. Labels have no commas, so that a YAML list needs no quotes.
var checkLabels = labels{
	// Properties of the protocols
	"all nodes are up":                                 "all nodes are up together at some time",
	"strong completeness":                              "strong completeness for nodes with a live monitor",
	"every round was asked for":                        "every completed round had a ping",
	"all rounds are played":                            "all rounds complete",
	"what is saved is not lost":                        "checkpointed work is never lost",
	"all jobs are done":                                "all jobs complete",
	"no acknowledged write is lost":                    "each primary has every acknowledged write",
	"a write is refused":                               "a write is rejected",
	"nobody learns what was not told":                  "no node invents the rumor",
	"who knows goes on knowing":                        "no node forgets the rumor except in a crash",
	"messages go to others only":                       "no node gossips to itself",
	"everybody knows":                                  "all nodes are informed",
	"half of the nodes know":                           "half of the nodes are informed",
	"every node that is up hears":                      "every live node is informed at some time",
	"stamps follow happened-before":                    "timestamps respect happened-before between restarts",
	"granted in order":                                 "requests are granted in order",
	"two wait at once":                                 "two nodes wait at the same time",
	"nobody knows the future":                          "vector clocks count only past events of nodes that never crashed",
	"l is a wall reading":                              "hybrid time never exceeds all wall clocks before the first crash",
	"nobody is suspected before the deadline":          "no suspicion before the deadline (except with NFD-S)",
	"a question is answered":                           "a probe is answered",
	"the queue keeps its bound":                        "the queue stays within its limit",
	"versions never go backwards":                      "versions never decrease",
	"two writes of a key at once":                      "two writes of a key overlap in time",
	"of two versions one wins":                         "every version conflict has a winner",
	"no two writes have the same stamp":                "write timestamps are unique",
	"a write comes after those acknowledged before it": "timestamps respect real-time write order",
	"what a read returns is on a write quorum":         "every value read is on a write quorum",
	"no read is stale":                                 "no read returns a lower version than an acknowledged write",
	"all loyal generals decide":                        "loyal generals that never crashed decide",
	"views follow each other":                          "only eligible servers become primary",
	"no going back":                                    "terms and commit indexes never decrease",
	"IC2: they obey a loyal commander":                 "IC2: loyal lieutenants obey a loyal commander",

	// Properties of the classics
	"commit only if all voted yes":           "commit requires unanimous yes votes",
	"all decide the same":                    "all decisions agree",
	"all decide, once repaired":              "all sites decide after recovery",
	"the living do not block":                "sites that never crashed do not block",
	"all commit, on both shards":             "every transaction commits on both shards",
	"only what was proposed is learnt":       "only proposed values are learned",
	"all learn the value":                    "all nodes learn the value",
	"a proposer adopts the value of another": "a proposer adopts another proposer's value",
	"all learn all commands":                 "all nodes learn all commands",
	"the honest execute the same":            "honest replicas execute the same requests",
	"clients get true results":               "clients get correct results",
	"all decide":                             "all processes decide",
	"all have their turns":                   "every station gets its turns",
	"all updates are made":                   "all updates complete",
	"a former holder is refused":             "a former holder is fenced off",
	"the highest leads when all is calm":     "the highest live node leads once stable",
	"a lower node stands in":                 "a lower node takes over",
	"only the highest is elected":            "only the highest ID is elected",
	"all know the leader":                    "all nodes learn the leader",
	"a process is beaten":                    "a candidate is eliminated",
	"another's message is delivered":         "a message from another process is delivered",
	"inprocess requests":                     "in-process requests invariant",
	"an inner server is bridged":             "a failed middle server is bypassed",
	"same updates, same value":               "replicas with the same updates agree",
	"all learn of all updates":               "every update reaches every replica",
	"a remove undoes the adds it saw":        "a remove cancels only the adds it observed",
	"edits do what was meant":                "edits preserve their intent",
	"the money adds up":                      "the total balance is conserved",
	"the snapshot is finished":               "the snapshot completes",
	"money is caught under way":              "an in-flight transfer is recorded",
	"announced only when all is over":        "termination is never announced early",
	"the end is announced":                   "termination is announced",
	"a suspicion is unfounded":               "a probing process turns out not to be deadlocked",

	// Checks of the simulator and the studies
	"the time left out is quiet":                      "nothing happens in the skipped time",
	"chain and protocol agree":                        "the Markov chain matches the protocol",
	"renewals agree with the formula":                 "the renewal simulation matches the formula",
	"the formula does not agree with the protocol":    "the formula differs from the protocol",
	"with shocks, the chain does not agree either":    "the Markov chain differs under correlated failures",
	"the composite of validation within 1 %":          "the combined formula matches within 1 %",
	"windows twice as long say the same":              "doubling the simulated windows changes nothing",
	"oral messages: agreement wherever n > 3 liars":   "oral messages: agreement whenever n > 3f",
	"oral messages: broken wherever n <= 3 liars":     "oral messages: disagreement whenever n <= 3f",
	"signatures: agreement at any n":                  "signatures: agreement for any n",
	"signatures: broken with a round less":            "signatures: disagreement with one round fewer",
	"as many behaviours as there are":                 "every traitor behavior was tried",
	"messages as by the formula":                      "message counts match the formula",
	"consistent: nothing is answered in the minority": "consistent: the minority side gets no responses",
	"available: acknowledged writes are undone":       "available: acknowledged writes are lost",
	"completion as in the closed form":                "completion times match the closed form",
	"Young's rule costs next to nothing":              "Young's rule is nearly optimal",
	"inverted as expected":                            "misordered messages match the expected count",
	"links as expected":                               "every link matches its expected count",
	"lamport never inverts":                           "Lamport clocks respect causal order",
	"hybrid never inverts":                            "hybrid clocks respect causal order",
	"vector is exact":                                 "vector clocks capture causal order exactly",
	"figure as expected":                              "the plotted points match the closed form",
	"nfd-s as in the closed form":                     "NFD-S matches the closed form",
	"nfd-e as in the closed form":                     "NFD-E matches the closed form",
	"data are lost as the chain says":                 "data loss matches the Markov chain",
	"events lose data as in the closed forms":         "loss probabilities match the closed forms",
	"copysets lose data seldom":                       "copysets lose data less often",
	"and no less of them on average":                  "copysets lose the same amount on average",
	"naive: a partition makes two primaries":          "naive: a partition causes split brain",
	"stale reads as in the model":                     "stale reads match the model",
	"latencies as in the model":                       "latencies match the model",
	"availability as in the closed form":              "availability matches the closed form",
	"no stale read where R+W>N":                       "no stale reads if R+W>N",
	"which is not linearizability":                    "R+W>N does not give linearizability",
	"node 0 leads alone":                              "node 0 is the only leader",
	"no answer before a majority can have heard":      "no response is faster than a quorum round trip",
	"renewals agree with the exact values":            "renewal simulations match the exact values",
	"worlds agree with the exact values":              "full simulations match the exact values",
	"the diagrams are the counts'":                    "block diagrams match the binomial sums",
	"1-1-1, one a zone, is far better":                "one replica per zone (1-1-1) is far better",
	"1-1-1-1-1, one a zone, is far better":            "one replica per zone (1-1-1-1-1) is far better",
	"the exact values are the formulas'":              "the exact values match the formulas",
	"retries inside an outage are worthless":          "retries during an outage do not help",
	"counts as in the closed forms":                   "counts match the closed forms",
	"at a constant rate days are Poisson's":           "daily failures are Poisson at a constant rate",
	"batches make the bad days":                       "batches cause the worst days",
	"availability is that of the trace":               "availability matches the failure log",
}
