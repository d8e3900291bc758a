package topics

import (
	"strings"

	"lightcone/internal/sweep/runs"
)

// metricItems returns the built-in metrics. In a name, SERVICE stands for the name of a service, NODE for that of a node, and
// PROPERTY for that of a property.
func metricItems() (list []Item) {
	placeholders := strings.NewReplacer("service.", "SERVICE.", "node.", "NODE.", "_property", "_PROPERTY")
	samples := strings.NewReplacer("SERVICE", "db", "NODE", "n0", "PROPERTY", "a leader is elected")
	for _, g := range metricGroups {
		for _, m := range g.metrics {
			list = append(list, Item{Name: m.name, About: m.about, Example: "metrics: [" + runs.MetricID(samples.Replace(m.name)) + "]",
				ID: placeholders.Replace(runs.MetricID(m.name)), Unit: m.unit, Group: g.name}.labeled(runs.MetricLabel(m.name)))
		}
	}
	return list
}

// The values of Item.Group for the metrics that do not depend on the protocol.
const (
	ClientMetrics       = "Clients"
	ClockMetrics        = "With the section clocks, or clock faults"
	ProcessorMetrics    = "With the section processor"
	AvailabilityMetrics = "With the section availability"
)

// metric is the documentation of one metric, by its released name and unit.
type metric struct{ name, unit, about string }

// metricGroups lists the metrics by the part of a scenario, or the protocols, that report them.
var metricGroups = []struct {
	name    string
	metrics []metric
}{
	{ClientMetrics, []metric{
		{"operations", "operations", "Operations that clients started."},
		{"operations that succeeded", "operations", "Operations that got a successful response."},
		{"operations that failed", "operations", "Operations that ended with an error."},
		{"operations of unknown outcome", "operations", "Operations that the client gave up on, and that may still have taken effect."},
		{"operations under way at the end", "operations", "Operations still pending when the run ended."},
		{"availability", "of operations", "Share of operations that succeeded. Operations pending at the end are followed until they end."},
		{"read availability", "of reads", "Share of reads that succeeded."},
		{"write availability", "of writes", "Share of all operations except reads that succeeded."},
		{"availability, of those that ended", "of operations", "Share of completed operations that succeeded, ignoring pending ones."},
		{"time in which clients were served", "of the time", "Share of time in which clients got responses within their timeout."},
		{"error rate", "of operations", "Share of operations that did not succeed."},
		{"latency, mean", "ms", "Mean time from request to response, retries included."},
		{"latency, median", "ms", "Median latency."},
		{"latency, p95", "ms", "95th percentile of latency."},
		{"latency, 99th percentile", "ms", "99th percentile of latency."},
		{"latency, p99.9", "ms", "99.9th percentile of latency."},
		{"latency, maximum", "ms", "Highest latency."},
		{"latency of good answers, mean", "ms", "Mean latency of successful operations. The other latencies also include the waits of operations that got no response, and the error responses of services."},
		{"latency of good answers, median", "ms", "Median latency of successful operations."},
		{"latency of good answers, p95", "ms", "95th percentile of the latency of successful operations."},
		{"latency of good answers, 99th percentile", "ms", "99th percentile of the latency of successful operations."},
		{"latency of good answers, p99.9", "ms", "99.9th percentile of the latency of successful operations."},
		{"read latency, median", "ms", "Median latency of reads, including those that got no response. With sites, each site also has this and the next three, as in east.read_latency_p50."},
		{"read latency, 99th percentile", "ms", "99th percentile of the latency of reads."},
		{"write latency, median", "ms", "Median latency of all operations except reads."},
		{"write latency, 99th percentile", "ms", "99th percentile of the latency of all operations except reads."},
		{"attempts per operation", "attempts", "Requests sent per operation, retries included."},
		{"operations retried", "of operations", "Share of operations that went on after an attempt timed out or was refused, whatever their outcome. A redirect or a hedge is no retry."},
		{"messages per operation", "messages", "All messages divided by operations."},
		{"messages between servers per operation", "messages", "Server-to-server messages divided by operations."},
		{"stale reads", "of reads", "Share of reads that returned an outdated value."},
		{"reads that miss own writes", "of reads", "Share of reads that missed an acknowledged write of the same client. They count as stale reads too."},
		{"time until PROPERTY", "s", "Time at which the property given in the scenario's 'until' key first became true."},
	}},
	{ClockMetrics, []metric{
		{"max clock skew", "ms", "Largest difference between two wall clocks at the same instant, including their initial offsets."},
		{"max clock skew once synchronized", "ms", "Largest skew after clocks.sync has corrected every clock once."},
		{"mean clock skew", "ms", "Difference between the highest and the lowest wall clock, averaged over time."},
		{"final clock skew", "ms", "Difference between the highest and the lowest wall clock at the end of the run."},
		{"max clock error", "ms", "Largest difference between a wall clock and true time, in either direction."},
		{"max clock error once synchronized", "ms", "Largest error after clocks.sync has corrected every clock once."},
		{"max Cristian bound", "ms", "Largest bound on the error of one exchange of Cristian's method: half its round trip minus the least delay. Drift adds to it."},
		{"round trip of max Cristian bound", "ms", "Round trip of the exchange with that bound."},
		{"max clock skew after a round", "ms", "Largest skew among the clocks of one round of the Berkeley algorithm, once all of them have been adjusted."},
		{"bound on clock skew after a round", "ms", "Largest bound on that skew: the Cristian bounds of the round's two worst readings, plus the drift during the round."},
		{"clock messages per round", "messages", "Queries, replies and adjustments in a round of the Berkeley algorithm: 3(n - 1) for n nodes if none is lost."},
		{"time to synchronize the clocks", "s", "With clocks.sync.slew: time at which every clock had completed a correction."},
		{"time to skew limit", "s", "Time at which the skew first reached clocks.skew-limit."},
		{"messages that the wall clock inverts", "of messages", "Share of delivered messages that, by wall clocks, arrived before they were sent."},
	}},
	{ProcessorMetrics, []metric{
		{"bottleneck utilization", "of the time", "Share of time that the busiest processor was busy. The busiest is chosen anew for each leader."},
		{"bottleneck waiting time", "ms", "Mean time that a message or timer waited for the busiest processor."},
		{"bottleneck throughput", "1/s", "Messages and timers that the busiest processor handled per second."},
		{"queue overflows", "messages", "Messages lost because processor.queue was full."},
		{"NODE: utilization", "of the time", "Share of time that the node's processor was busy. The first 16 processors have these metrics, and processors.csv lists all."},
		{"NODE: waiting time", "ms", "Mean time that a message or timer waited for the node's processor."},
	}},
	{AvailabilityMetrics, []metric{
		{"availability by time", "of the time", "Share of time in which the service could serve requests. A service with faults has this group of metrics without the section, too."},
		{"availability by key and operation", "of the time", "Share of time in which an operation could succeed, averaged over the clients' keys and mix (quorum and abd)."},
		{"availability by probes", "of probes", "Share of randomly timed probes that found the service up. Its confidence interval allows for both the probes and the outages being random."},
		{"availability by requests", "of operations", "Share of client requests that succeeded."},
		{"outages", "outages", "Number of outages."},
		{"mean time to failure", "s", "In a run, uptime divided by the number of outages that began. A sweep with random faults uses survival analysis, and counts from the end of the warm-up."},
		{"mean time to repair", "s", "Mean duration of the outages."},
		{"nines", "nines", "Availability by time as a number of nines: 99.9 % is 3."},
		{"unavailability", "of the time", "One minus availability by time. Unlike availability, it is a useful target for a relative precision."},
		{"longest outage", "s", "Duration of the longest outage."},
		{"excused downtime", "of the downtime", "Share of downtime in which more nodes were faulty than availability.budget allows."},
		{"downtime by quorum", "of the time", "Downtime with fewer than a majority of servers up and able to write."},
		{"downtime by correlation", "of the time", "Downtime caused by losing the majority when several servers failed at the same instant."},
		{"downtime by partition", "of the time", "Downtime with a majority up, but not connected to each other or to a client."},
		{"downtime by failover", "of the time", "Downtime spent detecting a failure and electing a leader."},
		{"downtime by restart and catch-up", "of the time", "Downtime after a repair, before there is a leader again."},
		{"downtime by impaired leader", "of the time", "Downtime without an election: the leader cannot serve, but its followers still hear it, or it resumes before they replace it."},
		{"downtime by stall", "of the time", "Downtime that only the clients' history shows: all reads or all writes went without success for longer than the clients wait, as with a slow disk."},
		{"mean nodes down", "nodes", "Number of servers that have crashed and not restarted, averaged over time. Paused servers count as up. Every run with faults reports it."},
	}},
	{"Services", []metric{
		{"throughput", "1/s", "Successful operations per second. Every protocol with clients also reports it."},
		{"degraded answers", "of operations", "Share of operations answered with a fallback."},
		{"faults", "faults", "Number of faults in the run."},
		{"recovered", "of runs", "Whether the system recovered after the last fault or surge. The overload protocol also reports it."},
		{"time to recover", "s", "Time from the end of the last fault or surge to recovery. The overload protocol also reports it."},
		{"load amplification", "attempts per call", "Extra load caused by retries."},
		{"worst moment", "s", "Start of the time window with the most failed operations."},
		{"capacity", "1/s", "Highest steady load that the system sustains in a load test."},
		{"peak load", "1/s", "Highest offered load in the run. The overload protocol reports it as a multiple of the load before the outage."},
		{"headroom", "times the peak load", "Capacity divided by peak load."},
		{"hold time at the bottleneck", "ms", "How long a request holds a worker at the bottleneck when the load is near capacity."},
	}},
	{"Each service", []metric{
		{"SERVICE: arrivals", "1/s", "Requests that arrive per second."},
		{"SERVICE: throughput", "1/s", "Successful responses per second."},
		{"SERVICE: utilisation", "of workers", "Share of time that the workers are busy."},
		{"SERVICE: queue length", "requests", "Mean number of queued requests."},
		{"SERVICE: longest queue", "requests", "Highest number of queued requests."},
		{"SERVICE: waiting", "ms", "Mean time that a request spends in the queue."},
		{"SERVICE: working", "ms", "Mean time that the service works on a request."},
		{"SERVICE: waiting for others", "ms", "Mean time that a request waits for downstream calls."},
		{"SERVICE: latency, 99th percentile", "ms", "99th percentile of the time that a request spends in the service."},
		{"SERVICE: errors", "of requests", "Share of requests that end with any error."},
		{"SERVICE: errors, error", "of requests", "Share of requests that fail because of the service's configured error rate."},
		{"SERVICE: errors, queue full", "of requests", "Share of requests rejected by a full queue."},
		{"SERVICE: errors, shed", "of requests", "Share of requests dropped by load shedding or a rate limit."},
		{"SERVICE: errors, deadline passed", "of requests", "Share of requests dropped because their propagated deadline passed."},
		{"SERVICE: errors, crashed", "of requests", "Share of requests lost in a crash."},
		{"SERVICE: errors, pre-empted", "of requests", "Share of requests that were preempted."},
		{"SERVICE: errors, a call failed", "of requests", "Share of requests that fail because a downstream call failed."},
		{"SERVICE: work in vain", "of answers", "Share of responses that came after the caller had stopped waiting."},
		{"SERVICE: failed attempts", "of attempts", "Share of attempts to call the service that failed, as its callers saw them."},
		{"SERVICE: failures caused", "operations", "User operations whose failure originated at the service."},
		{"SERVICE: hung calls", "calls", "Calls to the service that hang."},
		{"SERVICE: breakers stuck half-open", "breakers", "Circuit breakers in front of the service that are stuck half-open."},
		{"SERVICE: ejections without a fault", "ejections", "Healthy instances that health checks took out of service."},
		{"SERVICE: instances", "instances", "Mean number of instances in service."},
		{"SERVICE: scaling changes", "changes", "How often the autoscaler changed the number of instances."},
		{"SERVICE: outlier ejections", "ejections", "Ejections by outlier detection, summed over the callers."},
		{"SERVICE: ejections prevented", "ejections", "Ejections that the limit max-ejected did not allow."},
		{"SERVICE: rate limited", "of requests", "Share of requests rejected by the rate limit."},
		{"SERVICE: canceled", "of requests", "Share of requests that ended early because their caller canceled them."},
		{"SERVICE: bottleneck", "of runs", "Whether the service is the bottleneck in the load test."},
		{"SERVICE: final arrivals", "1/s", "Arrival rate at the end of the run."},
		{"SERVICE: final service rate", "1/s", "Rate of served requests at the end of the run."},
		{"SERVICE: final load amplification", "attempts per call", "Extra load from retries at the end of the run."},
		{"SERVICE: final backlog", "requests", "Number of requests that have piled up by the end of the run."},
		{"SERVICE: hit ratio", "of reads", "Share of cache reads that hit."},
		{"SERVICE: backlog", "messages", "Mean number of messages in a message queue."},
		{"SERVICE: deepest backlog", "messages", "Highest number of messages in a message queue."},
		{"SERVICE: message age", "ms", "Mean age of a message queue's messages when they are acknowledged."},
		{"SERVICE: message age, 99th percentile", "ms", "99th percentile of message age."},
		{"SERVICE: redeliveries", "messages", "Repeated deliveries of messages."},
		{"SERVICE: dead letters", "messages", "Messages abandoned after their last allowed delivery."},
		{"SERVICE: messages dropped", "messages", "Messages that a message queue dropped."},
		{"SERVICE: repeated effects", "effects", "Side effects that were applied more than once."},
		{"SERVICE: steps undone", "steps", "Job steps lost by rolling back to a checkpoint."},
		{"SERVICE: restarts", "restarts", "Restarts of a job."},
	}},
	{"raft, etcdraft", []metric{
		{"terms", "terms", "Highest term reached."},
		{"elections stood for", "elections", "Elections that candidates started."},
		{"elections won", "elections", "Elections that produced a leader."},
		{"committed entries", "entries", "Log entries committed."},
		{"entries committed per second", "1/s", "Commit rate (etcdraft only)."},
		{"messages per entry", "messages", "Messages per log entry. For lamport-mutex, messages per entry into the critical section."},
		{"commit latency", "ms", "Mean time from the proposal of a command until the same leader commits it (raft). For commit-wait, the mean time that a transaction takes."},
	}},
	{"primary-backup", []metric{
		{"views", "views", "Highest view number reached."},
		{"promotions", "promotions", "Backups promoted to primary."},
		{"state transfers", "transfers", "Full state transfers to a backup."},
		{"two primaries", "s", "Time in which two nodes acted as primary (split brain)."},
		{"writes acknowledged", "writes", "Writes acknowledged to clients."},
		{"writes acknowledged by a stale primary", "writes", "Writes acknowledged by a primary that had been replaced."},
		{"writes lost", "writes", "Acknowledged writes that the latest primary lacks, or that only servers which never return have stored. quorum has this metric too, and also counts the writes that last-write-wins discarded in favor of an earlier write."},
		{"recovery point", "s", "Longest period of writes that was lost (RPO)."},
		{"takeover", "s", "Mean time from a failure that stops writes until a primary can serve them again."},
		{"downtime", "s", "Mean time from a failure that stops writes until a write is acknowledged again, or until clients go idle after the takeover."},
		{"longest time without a write", "s", "Longest gap between acknowledged writes."},
	}},
	{"quorum", []metric{
		{"replicas repaired", "entries", "Entries fixed by read repair."},
		{"hints kept", "hints", "Writes stored for hinted handoff."},
		{"hints delivered", "hints", "Hints handed to their replica."},
		{"reads with siblings", "reads", "Reads that returned concurrent versions."},
		{"hashes compared", "hashes", "Hashes compared during anti-entropy."},
		{"entries exchanged", "entries", "Entries sent during anti-entropy."},
		{"entries per sync", "entries", "Entries sent per anti-entropy exchange."},
		{"tombstones collected", "tombstones", "Tombstones removed by garbage collection."},
		{"entries that differ", "entries", "Keys on which the running replicas disagree at the end."},
	}},
	{"abd", []metric{
		{"reads answered", "reads", "Reads completed."},
		{"writes answered", "writes", "Writes completed."},
	}},
	{"kv", []metric{
		{"commands", "commands", "Commands that the server handled."},
	}},
	{"overload", []metric{
		{"requests", "requests", "Requests that reached the server."},
		{"requests refused", "requests", "Requests rejected by a full queue."},
		{"requests thrown away", "requests", "Requests dropped after waiting too long."},
		{"utilisation", "of time", "Share of time that the workers are busy."},
		{"queue length", "requests", "Mean number of queued requests."},
		{"wait for service", "ms", "Mean time in the queue of the requests that left it, as the server reports it on its own clock."},
		{"work in vain", "of requests served", "Share of served requests whose work was wasted."},
		{"served before the outage", "of operations", "Share of operations served in time before the outage."},
		{"served during the outage", "of operations", "Share of operations served in time during the outage."},
		{"served after the outage", "of operations", "Share of operations served in time after the outage."},
		{"attempts per operation after the outage", "attempts", "Retry amplification after the outage."},
	}},
	{"detector", []metric{
		{"heartbeats sent", "messages", "Heartbeats sent."},
		{"heartbeats received", "messages", "Heartbeats received."},
		{"questions", "questions", "SWIM probes started."},
		{"questions not answered", "questions", "SWIM probes without a response."},
		{"detection time", "s", "Mean time from a crash to its detection."},
		{"crashes not detected", "pairs", "Crashes that an observer did not detect, counted once for each observer. An undetected crash with no live observer counts once."},
		{"mistakes", "mistakes", "False suspicions."},
		{"mistake recurrence", "s", "Mean time from one false suspicion to the next, for one monitor and one target. With k such pairs, the cluster makes a mistake k times as often."},
		{"mistake duration", "s", "Mean duration of a false suspicion."},
		{"good period", "s", "Mean time from the end of one false suspicion to the start of the next, for one monitor and one target."},
		{"query accuracy", "of time", "Share of time in which a monitor trusts a target that is up (Chen et al.). It leaves out the time in which either is down, and the interval plus timeout after a start, in which no suspicion is possible."},
		{"overall query accuracy", "of time", "Share of a monitor's uptime in which it is right: it trusts a target that is up, or suspects one that is down."},
	}},
	{"gossip", []metric{
		{"rounds until all know", "rounds", "Rounds until every node has the rumor."},
		{"rounds until half know", "rounds", "Rounds until half of the nodes have the rumor."},
		{"messages per node", "messages", "Number of messages divided by the number of nodes."},
		{"rumour told per node", "messages", "Number of messages that carry the rumor, divided by the number of nodes."},
		{"hops", "hops", "Mean number of hops that the rumor took to reach a node."},
		{"residue", "share of nodes", "Share of nodes that never got the rumor."},
	}},
	{"contention", []metric{
		{"completion time", "ms", "Time until every client has completed its write."},
		{"calls", "calls", "Write attempts."},
		{"calls per client", "calls", "Write attempts divided by clients."},
		{"calls in vain", "of calls", "Share of write attempts that did not succeed."},
	}},
	{"checkpoint", []metric{
		{"jobs done", "jobs", "Jobs that finished."},
		{"completion", "h", "Mean time to finish a job."},
	}},
	{"generals", []metric{
		{"loyal lieutenants", "generals", "Lieutenants that are not traitors."},
		{"of one mind", "generals", "Size of the largest group of loyal lieutenants that obey the same order."},
	}},
	{"lamport, vector, hlc, clocks", []metric{
		{"concurrent pairs", "pairs", "Pairs of events of which neither happened before the other. A long run counts them among its first events, at most 100,000, and says so."},
		{"concurrent pairs that the clock orders", "of concurrent pairs", "Share of the concurrent pairs in which one timestamp is less than the other. Node IDs do not break ties."},
		{"concurrent pairs that Lamport clocks order", "of concurrent pairs", "For clocks, the share of the concurrent pairs whose Lamport times differ."},
		{"concurrent pairs that vector clocks order", "of concurrent pairs", "For clocks, the share of the concurrent pairs in which one vector is less than the other. It is 0 unless a node loses its clock in a crash."},
		{"concurrent pairs that hybrid clocks order", "of concurrent pairs", "For clocks, the share of the concurrent pairs whose hybrid timestamps differ."},
		{"concurrent pairs that wall clocks order", "of concurrent pairs", "For clocks, the share of the concurrent pairs whose wall times differ."},
		{"local events", "events", "Events that are neither a send nor a receive."},
		{"messages sent", "events", "Send events."},
		{"messages received", "events", "Receive events."},
	}},
	{"lamport-mutex", []metric{
		{"entries", "entries", "Entries into the critical section."},
	}},
	{"pingpong", []metric{
		{"pings per round", "messages", "Pings sent per completed round, retries included."},
	}},
	{"idle", []metric{
		{"nodes that were up", "nodes", "Nodes that were up at any time during the run."},
	}},
	{"Classic protocols", []metric{
		{"messages", "messages", "Messages between nodes, of the types that the algorithm's analysis counts. Also reported by generals and gossip."},
		{"all messages", "messages", "Messages between nodes, of every type. Reported if 'messages' counts only some types."},
		{"message delays", "delays", "Longest chain of messages in which each was sent on receipt of the previous one."},
		{"rounds", "rounds", "Rounds that floodset, paxos or ben-or needed, or that pingpong completed."},
		{"another round", "of runs", "Whether Paxos needed more than one round."},
		{"wait for the decision", "ms", "Longest time that a site waited for the commit decision."},
		{"sites that commit", "sites", "Sites that committed the transaction."},
		{"joins", "joins", "Joins of a Chord ring that completed."},
		{"failed successors replaced", "successors", "Times that a Chord member replaced a successor that had failed."},
		{"lookups", "lookups", "Chord lookups that completed."},
		{"hops per lookup", "hops", "Mean number of queries that a Chord lookup needed."},
		{"scripted operations refused: node down", "operations", "Scripted operations that were skipped because their node was down."},
		{"scripted operations refused: not possible in that state", "operations", "Scripted operations that the process rejected."},
		{"scripted operations refused: run ended first", "operations", "Scripted operations that were due after the end of the run."},
	}},
}
