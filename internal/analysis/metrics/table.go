// Package metrics decides which metrics lead. A run, a sweep and a comparison all take the start of the list that [Order] returns,
// for their tables, sentences, notes and plots.
//
// The table has the metrics that any protocol can have. A protocol names its own in declare.Protocol.Leading.
//
// [Vocabulary] has the names that goals share across commands, and [Resolve] looks one up.
//
// # Which latency leads
//
// If reads take 2 ms and writes take 60 ms, a combined figure describes neither, so they lead separately if their medians clearly
// differ. A service that sheds load seems to get faster, because its latency includes its quick errors. The latency of the
// successes therefore leads if that of all operations is more than 10 % lower at some point. It leaves out timeouts and could
// hide them, so it does not lead if, at any point, the latency of all operations is only a lower bound, or that of the successes
// is more than 10 % lower.
package metrics

import (
	"slices"
	"strings"

	"lightcone/internal/analysis/meter"
	"lightcone/internal/stats/quorumloss"
	"lightcone/protocols/declare"
)

// The names that packages result and findings export.
const (
	ByTime         = quorumloss.ByTime
	ByProbes       = quorumloss.ByProbes
	ByRequest      = quorumloss.ByRequest
	ByOperation    = quorumloss.ByOperation
	Unavailability = quorumloss.Unavailability
	Nines          = quorumloss.Nines
	Outages        = quorumloss.Outages
	Longest        = quorumloss.Longest
	MTTF           = quorumloss.MTTF
	MTTR           = quorumloss.MTTR
	Excused        = "excused downtime"
	NodesDown      = "mean nodes down"
	Bottleneck     = "bottleneck utilization"
	ClockError     = "max clock error"
	SyncedError    = "max clock error once synchronized"
	SyncedSkew     = "max clock skew once synchronized"
	Throughput     = "throughput"
	Recovery       = "time to recover"
	Headroom       = "headroom"
)

// The names of the latencies of one kind of operation.
const (
	ReadMedian  = "read latency, median"
	WriteMedian = "write latency, median"
	ReadTail    = "read latency, 99th percentile"
	WriteTail   = "write latency, 99th percentile"
)

// AtSite returns the name of a metric for the clients of one site. Its id starts with the site and a dot.
func AtSite(site, name string) string { return site + ": " + name }

// SiteOf returns the site whose clients a metric is about, or "" if it is about all of them.
func SiteOf(name string) string {
	if !isAtSite(name, ReadMedian, WriteMedian, ReadTail, WriteTail) {
		return ""
	}
	site, _, _ := strings.Cut(name, ": ")
	return site
}

// isAtSite reports whether a name is the result of AtSite for one of some metrics.
func isAtSite(name string, metrics ...string) bool {
	_, metric, hasSite := strings.Cut(name, ": ")
	return hasSite && slices.Contains(metrics, metric)
}

// Facts is a set of facts about a scenario, or about any point of a sweep.
type Facts uint

// The facts.
const (
	Any                Facts = 1 << iota // true of every scenario
	Store                                // it has a protocol with clients
	System                               // it has services or programs
	HasFaults                            // whether or not they strike
	MayBeDown                            // faults, the network or a limited capacity can stop the service
	FaultsRecur                          // so its outages are a sample
	HasDiagram                           // a block diagram says when the service works
	LimitedSpeed                         // of a processor, a disk or a link; otherwise the throughput only repeats the load
	ClosedLoop                           // its clients wait for each response, so the latency decides the throughput
	Compared                             // it is a comparison of protocols or of a few cases
	BackupReads                          // its clients read from backups
	OurDuration                          // its text has no duration that the user wrote
	ComparedUnderFault                   // it is Compared, and HasFaults
)

// topics is a set of the questions that a sweep can ask by varying a setting.
type topics uint

const (
	load topics = 1 << iota
	delay
	loss
	clocks
	faults
	quorums
)

// Roles is a set of the purposes of a metric.
type Roles uint

// The roles.
const (
	OfClients Roles = 1 << iota // it describes what clients get from the service
	Tracked                     // a run must follow the service's outages to compute it
	Spotless                    // it shows nothing but success until there is an outage
	Tally                       // it counts activity, and says nothing about the outcome
	ofClocks                    // it describes the clocks, and follows the metrics of the protocol
	optional                    // only some protocols measure it
	detail                      // it leads only under its facts or if it is named, however much it changes
	essential                   // if it leads, it is shown however little room there is
)

// row describes a metric.
type row struct {
	name    string
	is      Nature
	leads   Facts  // any of these makes it lead
	answers topics // it comes first if one of these is varied
	roles   Roles

	successes     string // the same statistic of the successful operations
	reads, writes string // the same statistic of each kind of operation
}

// table lists the general metrics, the most important first.
var table = []row{
	// Availability by time is essential only with faults; see isEssential.
	{name: ByTime, is: served, leads: MayBeDown | HasDiagram | System, answers: faults, roles: OfClients | Tracked | Spotless},
	{name: meter.AvailabilityName, is: served, leads: Any, answers: loss, roles: OfClients | Spotless | essential,
		reads: meter.ReadsName, writes: meter.WritesName},
	{name: declare.WritesLost, is: Nature{Kind: Damage}, leads: HasFaults, answers: faults, roles: essential | optional},
	{name: meter.StaleName, is: Nature{Kind: Damage, Form: BadShare}, leads: Store, answers: clocks | quorums, roles: OfClients | essential | optional},
	{name: meter.OwnWritesName, is: Nature{Kind: Damage, Form: BadShare}, leads: BackupReads, roles: OfClients | essential | optional | detail},
	{name: meter.RetriedName, roles: OfClients | essential | detail},
	{name: Throughput, is: capacity, leads: LimitedSpeed | ClosedLoop | System, answers: load},
	{name: meter.MedianName, is: median, leads: Any, answers: load | delay | quorums, roles: OfClients | essential,
		successes: meter.OKMedianName, reads: ReadMedian, writes: WriteMedian},
	{name: meter.TailName, is: percentile(0.99), leads: Any, answers: delay | loss, roles: OfClients,
		successes: meter.OKTailName, reads: ReadTail, writes: WriteTail},
	{name: Bottleneck, is: capacity, leads: Any, answers: load},
	{name: Recovery, is: outageLength, leads: Any, answers: faults},
	{name: Headroom, is: capacity, leads: Any},
	{name: MTTF, is: Nature{Kind: Survival}, leads: FaultsRecur | HasDiagram, roles: OfClients | Tracked},
	{name: MTTR, is: outageLength, leads: FaultsRecur | HasDiagram, roles: OfClients | Tracked},
	{name: Longest, is: outageLength, leads: Compared, answers: faults, roles: OfClients | Tracked | Spotless},
	// A store without an outage can still make its clients wait for a timeout.
	{name: meter.MaximumName, is: Nature{Kind: Latency, Form: RunsMaximum, Below: 1}, leads: ComparedUnderFault, roles: OfClients | detail},
	{name: meter.MessagesName, leads: Compared, roles: OfClients},
	{name: meter.ServedName, is: served, leads: System, roles: OfClients | Spotless | detail},
	{name: Outages, is: Nature{Kind: Survival}, leads: System, roles: OfClients | Tracked | Spotless},
	{name: meter.AskedName, leads: System, roles: OfClients | Tally | detail},

	{name: "time to synchronize the clocks", leads: Any, answers: clocks, roles: ofClocks},
	{name: "time to skew limit", leads: Any, answers: clocks, roles: ofClocks},
	{name: "messages that the wall clock inverts", leads: Any, answers: clocks, roles: ofClocks},
	{name: SyncedSkew, is: maximum, leads: Any, answers: clocks, roles: ofClocks},
	{name: "max clock skew", is: maximum, leads: Any, answers: clocks, roles: ofClocks},
	{name: "max clock skew after a round", is: maximum, leads: Any, roles: ofClocks},
	{name: "bound on clock skew after a round", leads: Any, roles: ofClocks},
	{name: "clock messages per round", leads: Any, roles: ofClocks},
	{name: "max Cristian bound", is: maximum, leads: Any, roles: ofClocks},
	{name: "round trip of max Cristian bound", leads: Any, roles: ofClocks},
	{name: "final clock skew", leads: Any, roles: ofClocks},
	{name: SyncedError, is: maximum, leads: Any, roles: ofClocks},
	{name: ClockError, is: maximum, leads: Any, roles: ofClocks},
	{name: "mean clock skew", leads: Any, roles: ofClocks},

	{name: meter.ReadsName, is: served, roles: OfClients | Spotless | detail},
	{name: meter.WritesName, is: served, roles: OfClients | Spotless | detail},
	{name: ReadMedian, is: median, roles: OfClients | detail},
	{name: WriteMedian, is: median, roles: OfClients | detail},
	{name: ReadTail, is: percentile(0.99), roles: OfClients | detail},
	{name: WriteTail, is: percentile(0.99), roles: OfClients | detail},
	{name: meter.MeanName, is: meanLatency, roles: OfClients | detail},
	{name: meter.P95Name, is: percentile(0.95), roles: OfClients | detail},
	{name: meter.P999Name, is: percentile(0.999), roles: OfClients | detail},
	{name: meter.ErrorRateName, is: unserved, roles: OfClients | detail},
	{name: meter.EndedName, roles: OfClients | detail},
	{name: ByRequest, is: served, roles: OfClients | Tracked | Spotless | detail},
	{name: Nines, is: Nature{Kind: OutageTime, Form: InNines}, roles: OfClients | Tracked | detail},
	{name: Unavailability, is: unserved, roles: OfClients | Tracked | Spotless | detail},
	{name: ByProbes, is: served, roles: OfClients | Tracked | Spotless | detail},
	{name: Excused, roles: OfClients | detail},
	{name: ByOperation, is: served, roles: OfClients | Tracked | detail},
	{name: meter.OKName, roles: OfClients | Tally | detail},
	{name: meter.FailedName, roles: OfClients | Tally | detail},
	{name: meter.UnknownName, roles: OfClients | Tally | detail},
	{name: meter.UnderWayName, roles: OfClients | Tally | detail},
	{name: meter.AttemptsPerName, roles: OfClients},
	{name: meter.BetweenName, roles: OfClients | detail},
	{name: meter.OKMeanName, is: meanLatency, roles: OfClients | detail},
	{name: meter.OKMedianName, is: median, roles: OfClients | detail},
	{name: meter.OKP95Name, is: percentile(0.95), roles: OfClients | detail},
	{name: meter.OKTailName, is: percentile(0.99), roles: OfClients | detail},
	{name: meter.OKP999Name, is: percentile(0.999), roles: OfClients | detail},
	{name: NodesDown, roles: Tally | detail},
	{name: "downtime by quorum", is: unserved, roles: detail},
	{name: "downtime by correlation", is: unserved, roles: detail},
	{name: "downtime by partition", is: unserved, roles: detail},
	{name: "downtime by failover", is: unserved, roles: detail},
	{name: "downtime by restart and catch-up", is: unserved, roles: detail},
	{name: "downtime by impaired leader", is: unserved, roles: detail},
	{name: "downtime by stall", is: unserved, roles: detail},
}

// With returns the general metrics that have all of some roles, the most important first.
func With(roles Roles) (names []string) {
	for _, r := range table {
		if r.roles&roles == roles {
			names = append(names, r.name)
		}
	}
	return names
}

// rowOf returns the row of a metric. That of a protocol's own metric has only a name.
func rowOf(name string) (r row, isGeneral bool) {
	if isAtSite(name, ReadMedian, WriteMedian, ReadTail, WriteTail) {
		_, metric, _ := strings.Cut(name, ": ")
		return row{name: name, is: NatureOf(metric), roles: OfClients | detail}, true
	}
	i := slices.IndexFunc(table, func(r row) bool { return r.name == name })
	if i < 0 {
		return row{name: name}, false
	}
	return table[i], true
}

// questions says what a sweep asks by varying a key, or a key below it. The first match counts.
var questions = []struct {
	keys  []string
	topic topics
}{
	{[]string{"processor", "disk.sync", "clients.count", "clients.rate", "clients.workload.rate", "clients.workload.think"}, load},
	{[]string{"network.loss", "network.bursts"}, loss},
	{[]string{"network", "regions", "sites", "rtt", "leader", "disk"}, delay},
	{[]string{"clocks"}, clocks},
	{[]string{"faults", "domains", "budget"}, faults},
	{[]string{"params.read", "params.write"}, quorums},
}
