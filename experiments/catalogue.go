package experiments

import (
	"slices"
	"sync"

	"lightcone/experiments/scenario"
	"lightcone/internal/realcode/maelstrom"
	"lightcone/internal/realcode/programs"
	"lightcone/internal/services"
	"lightcone/internal/studies"
	availabilityraft "lightcone/internal/studies/availability-raft"
	backoffcontention "lightcone/internal/studies/backoff-contention"
	byzantinethresholds "lightcone/internal/studies/byzantine-thresholds"
	capstudy "lightcone/internal/studies/cap"
	checkpointinterval "lightcone/internal/studies/checkpoint-interval"
	"lightcone/internal/studies/classics"
	clockswan "lightcone/internal/studies/clocks-wan"
	detectorrows "lightcone/internal/studies/detector-rows"
	"lightcone/internal/studies/detectors"
	"lightcone/internal/studies/durability"
	"lightcone/internal/studies/failover"
	gossiprounds "lightcone/internal/studies/gossip-rounds"
	"lightcone/internal/studies/lessons"
	quorumstaleness "lightcone/internal/studies/quorum-staleness"
	raftcost "lightcone/internal/studies/raft-cost"
	raftelections "lightcone/internal/studies/raft-elections"
	raftwan "lightcone/internal/studies/raft-wan"
	"lightcone/internal/studies/realsystems"
	replicaszones "lightcone/internal/studies/replicas-and-zones"
	retrystorm "lightcone/internal/studies/retry-storm"
	seriesparallel "lightcone/internal/studies/series-parallel"
	thousandmachines "lightcone/internal/studies/thousand-machines"
	tracereplay "lightcone/internal/studies/trace-replay"
	"lightcone/protocols"
	"lightcone/protocols/declare"
)

// listed holds the studies that have Go code, and the YAML-only studies whose description is not in their scenario.
// Related studies are adjacent.
var listed = []struct {
	name, about string
	with        func(studies.Declared) scenario.Study // nil for a YAML-only study
}{
	{"timing-models", "false suspicions versus the timeout in a synchronous, a partially synchronous and an asynchronous network", lessons.TimingModels},
	{"last-write-wins", "stale reads versus clock skew when wall clocks order the writes of a quorum store", lessons.LastWriteWins},
	{"write-quorum", "availability of writes that need W of 5 replicas, compared with the binomial formula", nil},
	{"failover-timeout", "downtime of primary-backup versus the failover timeout", lessons.FailoverTimeout},
	{"election-timeouts", "the window of good election timeouts for Raft in three networks, found by a search", nil},
	{"pingpong-loss", "attempts until a reply when each message is lost with probability p, compared with 1/(1-p)^2", nil},
	{"raft-elections", "time to elect a leader versus the timeout range, with crashed servers and clock drift, compared with a model and a closed form", raftelections.New},
	{"etcd-elections", "time to elect a leader in the built-in Raft and in etcd's, compared with a model", raftelections.New},
	{"raft-cost", "messages, bytes and latency per committed Raft entry, for 3 to 9 servers in one region, one continent and worldwide", raftcost.New},
	{"latency-throughput", "latency versus throughput for Raft with and without batching, primary-backup and a quorum store, compared with the busiest server's cost for a write", lessons.LatencyThroughput},
	{"overloaded-leader", "the load at which a Raft leader misses its heartbeats, and whether the cluster recovers when the load drops", nil},
	{"raft-wan", "latency and errors for Raft clients in five regions during partitions and crashes", raftwan.New},
	{"availability-raft", "availability of 3, 5 and 7 servers by formula, Markov chain, renewal simulation and a run of Raft, and why the results differ", availabilityraft.New},
	{"clock-drift", "when two clocks that tick at 990 and 1,015 per 1,000 are 5 s apart", lessons.ClockDrift},
	{"clocks-wan", "how often wall clocks misorder cause and effect across five regions, and which clocks never do", clockswan.New},
	{"faults", "what every fault looks like in a space-time diagram", nil},
	{"trace-replay", "replays a failure log and reproduces its availability to the nanosecond", tracereplay.New},
	{"byzantine-thresholds", "how many traitors n generals tolerate: n > 3f with oral messages, any n with signatures; exhaustive for n = 3 and 4", byzantinethresholds.New},
	{"failover", "the cost of each failover mode: time with two primaries, lost writes, and time without a primary", failover.New},
	{"quorum-staleness", "stale reads, latency and availability for each R and W, compared with the WARS model and closed forms", quorumstaleness.New},
	{"cap", "one partition under a consistent and an available store: what clients on each side see, and what holds after it heals", capstudy.New},
	{"detectors", "failure detectors: detection time versus false suspicions, compared with the closed form for NFD-S, in three timing models", detectors.New},
	{"detector-rows", "failure detectors whose quality of service has a closed form: NFD-S, a plain timeout, phi-accrual and SWIM", detectorrows.New},
	{"gossip-rounds", "rounds until a rumor reaches every node with push, pull and push-pull, compared with an exact Markov chain", gossiprounds.New},
	{"backoff-contention", "backoff strategies for contended writes to one row: time and calls, compared with Brooker's model (2015)", backoffcontention.New},
	{"retry-storm", "how long an overload lasts after its cause ends: retry budgets, backoff, jitter and server-side defenses", retrystorm.New},
	{"retry-threshold", "the load above which retries sustain an overload forever, compared with a fluid model", retrystorm.Threshold},
	{"series-parallel", "availability of components in series, in parallel and mixed, with and without common causes, exact and simulated", seriesparallel.New},
	{"replicas-and-zones", "availability of a majority of 3 or 5 replicas across 1, 2, 3 or 5 zones, exact and simulated", replicaszones.New},
	{"checkpoint-interval", "completion time of long jobs versus the checkpoint interval, compared with Young, Daly and the exact optimum", checkpointinterval.New},
	{"thousand-machines", "failures per day among a thousand machines that fail at a constant rate, at an age-dependent rate, or in batches", thousandmachines.New},
	{"durability", "data loss during rebuilds, compared with a Markov chain, and random replica placement versus copysets", durability.New},
	{"kv-hunt", "one server under crashes, loss and duplication: does an operation take effect twice, or not at all?", nil},
	{"raft-hunt", "Raft under crashes, partitions, loss, duplication and delayed messages: is any property violated?", nil},
	{"quorum-hunt", "quorum stores under the same faults plus clock steps: is an acknowledged write lost?", nil},
	{"gossip-hunt", "gossip under crashes, loss, duplication and delayed messages: does a node miss the rumor, or invent one?", nil},
	{"services-hunt", "a system of services under crashes and loss: is a request or message lost, or an effect repeated?", nil},
	{"failover-hunt", "primary-backup under crashes, pauses, partitions, loss and clock drift: is any property violated?", nil},
	{"witness-hunt", "primary-backup with three witnesses under the same faults: is any property violated?", nil},
}

// systems lists the YAML-only studies of services, in teaching order.
var systems = []string{
	"three-tier", "chain", "fan-out", "dead-or-slow", "retry-policies", "burst", "transit-tracker", "training-job", "worker-pool", "map-reduce", "amdahl",
	"queues", "two-choices", "jackson", "cache-hits", "cache-stampede", "cache-or-replica", "daily-load",
}

// Catalog returns the catalog of all built-in protocols and studies.
func Catalog() *scenario.Catalog { return everything() }

// With returns the built-in catalog extended with the given protocols. It returns an error if one of them is invalid,
// for example because its name is taken.
func With(own ...declare.Protocol) (*scenario.Catalog, error) {
	if len(own) == 0 {
		return Catalog(), nil
	}
	return catalogWith(own)
}

func catalogWith(own []declare.Protocol) (*scenario.Catalog, error) {
	c, err := classics.Catalog(withSystems(slices.Concat(own, protocols.Catalog())), builtIn())
	if err != nil {
		return nil, err
	}
	return c.Knowing(realsystems.Except(own)), nil
}

// withSystems adds the entries for the scenario sections that replace a protocol.
func withSystems(list []declare.Protocol) []declare.Protocol {
	return programs.Protocol().AppendTo(maelstrom.Protocol().AppendTo(services.Beside(list)))
}

func init() { scenario.Otherwise(Catalog) }

var everything = sync.OnceValue(func() *scenario.Catalog {
	c, err := catalogWith(nil)
	if err != nil {
		panic("experiments: " + err.Error()) // a test covers this
	}
	return c
})

// builtIn returns the studies in listing order.
func builtIn() (list []scenario.Study) {
	known := map[string]bool{}
	for _, l := range listed {
		known[l.name] = true
		study := studies.Declare(l.name, l.about, studies.Text(l.name))
		if l.with == nil {
			list = append(list, study)
		} else {
			list = append(list, l.with(study))
		}
	}
	for _, name := range systems {
		known[name] = true
		list = append(list, studies.Expecting(declared(name)))
	}
	for _, name := range studies.Names() {
		if !known[name] {
			list = append(list, declared(name))
		}
	}
	return list
}

// declared returns a study whose scenario has its own description.
func declared(name string) studies.Declared {
	text := studies.Text(name)
	return studies.Declare(name, studies.About(text), text)
}
