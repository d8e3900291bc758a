package scenario_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/mutants"
	"lightcone/models/network"
	"lightcone/protocols"
)

var stores = sync.OnceValue(func() *scenario.Catalog {
	c, err := scenario.NewCatalog(protocols.Catalog(), nil)
	if err != nil {
		panic(err)
	}
	return c
})

func readSites(text string, sets ...string) (*scenario.Scenario, error) {
	return stores().Read("s.yaml", []byte(text), sets...)
}

const (
	// raftIn is followed by the value of sites, on line 2.
	raftIn = "protocol: raft\nsites: "
	// fiveServers has n0 and n1 in east, n2 and n3 in central and n4 in west. The clients n5 to n7 are in that order too.
	fiveServers = raftIn + "{east: {a: 1, b: 1}, central: 2, west: 1}\nrtt: 30ms\n"
)

func TestSitesExpand(t *testing.T) {
	for _, c := range []struct {
		name, text string
		want       map[string]string // by path; "" if the key must be absent
	}{
		{"counts", raftIn + "{east: 2, west: 1}", map[string]string{
			"nodes":           "3",
			"regions":         "[east, east, west]",
			"domains.places":  "[east/1, east/2, west/1]",
			"clients.count":   "2",
			"clients.regions": "[east, west]",
			"clients.closest": "true",
			"sites":           "",
		}},
		{"a list", raftIn + "[a, b, c]", map[string]string{"regions": "[a, b, c]"}},
		{"zones", raftIn + "{sea: {a: 2, b: 1}, sfo: 1}", map[string]string{"domains.places": "[sea/a, sea/a, sea/b, sfo/1]"}},
		{"learners", raftIn + "{a: 1 + 2 learners, b: learner, c: 2}", map[string]string{"nodes": "6", "params.learners": "[1, 2, 3]"}},
		{"a site with only a witness has no clients", raftIn + "{a: 1, b: 1, c: witness}", map[string]string{
			"witnesses":       "[2]",
			"clients.regions": "[a, b]",
		}},
		{"a site with only clients", raftIn + "{a: 3, edge: 0}", map[string]string{"regions": "[a, a, a]", "clients.regions": "[a, edge]"}},
		{"a name that looks like a value", raftIn + `{"null": 2, "true": 1}`, map[string]string{"regions": `["null", "null", "true"]`}},
		{"the witness is the view service", "protocol: primary-backup\nsites: {a: 1, b: 1, c: witness}", map[string]string{
			"regions":   "[c, a, b]",
			"witnesses": "",
		}},
		{"the view service without a witness", "protocol: primary-backup\nsites: {a: 1, b: 1}", map[string]string{"regions": "[a, a, b]"}},
		{"naive failover has no view service", "protocol: primary-backup\nsites: [a, b]\nparams: {failover: naive}", map[string]string{"regions": "[a, b]"}},
		{"majorities", "protocol: quorum\nsites: {a: 3, b: 3}", map[string]string{"params.replicas": "6", "params.read": "4", "params.write": "4"}},
		{"given replicas", "protocol: quorum\nsites: {a: 3, b: 3}\nparams: {replicas: 3, read: 1}", map[string]string{"params.read": "1", "params.write": "2"}},
		{"one site of clients", fiveServers + "clients: west", map[string]string{"clients.count": "1", "clients.regions": "[west]"}},
		{"two clients in a site", fiveServers + "clients: [west, west, east]", map[string]string{"clients.count": "3", "clients.regions": "[west, west, east]"}},
		{"a number of clients", fiveServers + "clients: 6", map[string]string{"clients.count": "6", "clients.regions": "[east, central, west]"}},
		{"no clients", fiveServers + "clients: []\nduration: 1s", map[string]string{"clients": ""}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, err := readSites(c.text, "rtt=30ms")
			require.NoError(t, err)
			for path, want := range c.want {
				got := ""
				if v := s.Document().Given(path); v != nil {
					got = v.Typable()
				}
				assert.Equal(t, want, got, path)
			}
		})
	}
}

func TestFaultsNameSites(t *testing.T) {
	for short, long := range map[string]string{
		"crash: east":                          "kind: crash, zone: east",
		"crash: east.b":                        "kind: crash, zone: east.b",
		"crash: [west, east.a, 0]":             "kind: crash, nodes: [4, 0]",
		"partition: west":                      "kind: partition, from: [4, 7], to: [0, 1, 2, 3, 5, 6]",
		"isolate: west":                        "kind: partition, from: [4, 7], to: [0, 1, 2, 3, 5, 6]",
		"partition: east.a":                    "kind: partition, from: [0], to: [1, 2, 3, 4, 5, 6, 7]",
		"partition: [east, west]":              "kind: partition, from: [0, 1, 5], to: [4, 7]",
		"partition: [[east], [central, west]]": "kind: partition, from: [0, 1, 5], to: [2, 3, 6, 4, 7]",
	} {
		t.Run(short, func(t *testing.T) {
			assert.Equal(t, faultOf(t, fiveServers, long), faultOf(t, fiveServers, short))
		})
	}
}

func TestLoneServerIsCutOffFromItsClients(t *testing.T) {
	const lone = raftIn + "{east: 1, edge: 0}\nrtt: 2ms\n" // the clients are n1 in east and n2 in edge
	assert.Equal(t, faultOf(t, lone, "kind: partition, from: [leader], to: [1, 2]"), faultOf(t, lone, "partition: leader"))
	assert.Equal(t, faultOf(t, lone, "kind: partition, from: [0, 1], to: [2]"), faultOf(t, lone, "partition: east"))
}

// faultOf returns the expansion of a fault with some keys.
func faultOf(t *testing.T, text, keys string) any {
	s, err := readSites(text + "faults: [{" + keys + ", at: 2s}]")
	require.NoError(t, err)
	return s.Document().Get("faults").Plain()
}

func TestRoundTripsExpand(t *testing.T) {
	const ms = time.Millisecond
	measured, err := network.AWS().RTT("us-east-1", "eu-west-1")
	require.NoError(t, err)
	for _, c := range []struct {
		name, keys string
		want       map[string]time.Duration // by two sites
	}{
		{"one for all", "[a, b, c]\nrtt: 30ms", map[string]time.Duration{"a b": 30 * ms, "c b": 30 * ms, "a a": ms}},
		{"pairs", "[a, b, c]\nrtt: {b-a: 10ms, c: 0.2ms, default: 50ms}", map[string]time.Duration{"a b": 10 * ms, "b a": 10 * ms, "a c": 50 * ms, "c c": ms / 5, "b b": ms}},
		{"none in a file of an earlier version", "[a, b]\ndefaults: 0.13.0", map[string]time.Duration{"a b": 2 * ms}},
		{"hyphens", "[dc-1, dc-2, dc]\nrtt: {dc-1-dc-2: 7ms, dc-dc-1: 8ms, dc-2-dc: 9ms, dc-2: 3ms}",
			map[string]time.Duration{"dc-1 dc-2": 7 * ms, "dc dc-1": 8 * ms, "dc dc-2": 9 * ms, "dc-2 dc-2": 3 * ms}},
		{"AWS", "[us-east-1, eu-west-1]", map[string]time.Duration{"us-east-1 eu-west-1": measured}},
		{"AWS with a pair replaced", "[us-east-1, eu-west-1, us-west-2]\nrtt: {us-east-1-us-west-2: 5ms}",
			map[string]time.Duration{"us-east-1 eu-west-1": measured, "us-east-1 us-west-2": 5 * ms}},
		{"AWS with a value for all", "[us-east-1, eu-west-1]\nrtt: 9ms", map[string]time.Duration{"us-east-1 eu-west-1": 9 * ms}},
		{"clients in another AWS region", "{us-east-1: 3}\nclients: [eu-west-1]", map[string]time.Duration{"us-east-1 eu-west-1": measured}},
		{"only varied", "[a, b]\nnetwork: {loss: 1%}\nvary: {rtt: [11ms, 22ms]}", map[string]time.Duration{"a b": 11 * ms}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, err := readSites(raftIn + c.keys)
			require.NoError(t, err)
			for pair, want := range c.want {
				from, to, _ := strings.Cut(pair, " ")
				got, err := s.Matrix().RTT(from, to)
				require.NoError(t, err)
				assert.Equal(t, want, got, pair)
			}
		})
	}
}

func TestSitesOfOneCaseStayOutOfTheOthers(t *testing.T) {
	s, err := readSites("protocol: raft\nnodes: 5\nclients: 3\nvary: {setup: {cases: {plain: {clients: 2}, spread: {sites: [a, b, c], rtt: 30ms}}}}")
	require.NoError(t, err)
	plain, err := s.At(s.Vary.Point(0))
	require.NoError(t, err)
	assert.Equal(t, 5, plain.NodeCount())
	assert.Empty(t, plain.Network.Matrix)
	spread, err := s.At(s.Vary.Point(1))
	require.NoError(t, err)
	assert.Equal(t, []string{"a", "b", "c"}, spread.Regions)
}

func TestExpandedMatrixIsABlockOfLines(t *testing.T) {
	text, err := stores().Rewritten(nil, "s.yaml", raftIn+"[a, b]\nrtt: 30ms\n", nil, true)
	require.NoError(t, err)
	assert.Contains(t, text, "  matrix: |\n    from,to,ms\n    a,a,1\n    a,b,30\n    b,b,1\n")
	_, err = readSites(text)
	assert.NoError(t, err)
}

// A wantedProblem is the text at which a problem must point, and a part of its message.
type wantedProblem struct{ at, says string }

// numberedSites returns a list of sites.
func numberedSites(count int) string {
	var names []string
	for i := range count {
		names = append(names, fmt.Sprint("s", i))
	}
	return "[" + strings.Join(names, ", ") + "]"
}

var invalidSites = []struct {
	name, text string
	want       []wantedProblem
}{
	{"no sites", raftIn + "{}", []wantedProblem{{"{}", "as in {east: 2, west: 1}"}}},
	{"a number", raftIn + "3", []wantedProblem{{"3", "as in {east: 2, west: 1}"}}},
	{"too many sites", raftIn + numberedSites(51), []wantedProblem{{"[s0", "1 to 50 sites"}}},
	{"too many servers", raftIn + "{a: 600, b: 401}", []wantedProblem{{"401", "at most 1000 servers"}}},
	{"no voter", raftIn + "{a: learner, b: witness}", []wantedProblem{{"{a", "neither a learner nor a witness"}}},
	{"counts", raftIn + "{a: -1, b: 1.5, c: [2], d: 2+, e: voter, f: 99999999999}", []wantedProblem{
		{"-1", "2+learner"}, {"1.5", "2+learner"}, {"[2]", "2+learner"}, {"2+,", "2+learner"}, {"voter", "2+learner"}, {"999", "2+learner"},
	}},
	{"named like roles", raftIn + "{Leader: 1, candidate: 1, n2: 1, default: 1}", []wantedProblem{
		{"Leader", "such as Leader-site"}, {"candidate", "such as candidate-site"}, {"n2", "such as n2-site"}, {"default", "such as default-site"},
	}},
	{"names", raftIn + "{sea.a: 1, 1st: 1, new york: 1, b: {x/y: 1}, " + strings.Repeat("z", 41) + ": 1}", []wantedProblem{
		{"sea.a", "zones go inside their site"}, {"1st", "start with a letter"}, {"new york", "letters (a-z, A-Z), digits"}, {"x/y", "letters (a-z, A-Z), digits"}, {"zzz", "up to 40"},
	}},
	{"names that metrics confuse", raftIn + "[us-a, US_A]", []wantedProblem{{"US_A", "each site once"}}},
	{"keys that say the same", raftIn + "[a, b]\nnodes: 7\nregions: [x]\nrtt: 2ms", []wantedProblem{{"7", "both sites and nodes"}, {"[x]", "both sites and regions"}}},
	{"learners twice", raftIn + "{a: 2, b: learner}\nparams: {learners: [0]}\nrtt: 2ms", []wantedProblem{{"[0]", "only one of them"}}},
	{"roles that quorum lacks", "protocol: quorum\nsites: {a: 3, b: learner, c: witness}\nrtt: 2ms", []wantedProblem{
		{"learner", "quorum has no learners"}, {"witness", "quorum has no witnesses"},
	}},

	{"rtt without sites", "protocol: raft\nnodes: 3\nclients: 1\nrtt: 30ms", []wantedProblem{{"30ms", "--sites east=2,west=1"}}},
	{"missing round trips", raftIn + "[a, b, c]\nrtt: {a-b: 5ms}", []wantedProblem{{"{a-b", "no round trip for a-c, b-c, want one for each pair of sites, as in a-c=30ms"}}},
	{"a site outside AWS", raftIn + "[us-east-1, eu-west-1, home]\nnetwork: {loss: 1%}", []wantedProblem{{"[us", "no round trip for us-east-1-home, eu-west-1-home"}}},
	{"durations", raftIn + "[a, b, c]\nrtt: {a-b: 0s, a-c: 2h, b-c: 30}", []wantedProblem{{"0s", "more than 0s"}, {"2h", "at most 1h"}, {"30", "such as 30ms"}}},
	{"unknown pair", raftIn + "[a, b]\nrtt: {a-x: 5ms, default: 6ms}", []wantedProblem{{"a-x", "the sites are a and b"}}},
	{"both directions", raftIn + "[a, b]\nrtt: {a-b: 5ms, b-a: 6ms}", []wantedProblem{{"b-a", "holds in both directions"}}},
	{"ambiguous pair", raftIn + "[a, b, a-b]\nrtt: {default: 6ms, a-b: 5ms}", []wantedProblem{{"a-b: ", "can be read in two ways"}}},
	{"rtt and a latency", fiveServers + "network: {latency: 7ms}", []wantedProblem{{"7ms", "only rtt for the delays"}}},
	{"a pair without valid regions", "protocol: raft\nnodes: 3\nclients: 1\nregions: []\nrtt: {a-b: 5ms}", []wantedProblem{{"[]", "at least 1"}, {"{a-b", "--sites east=2,west=1"}}},

	{"unknown site of clients", fiveServers + "clients: [south]", []wantedProblem{{"south", "west"}}},
	{"unknown target", fiveServers + "faults: [{crash: eats}]", []wantedProblem{{"eats", "east"}}},
	{"target without servers", raftIn + "{a: 3, edge: 0}\nfaults: [{crash: [edge, 0]}]\nrtt: 2ms", []wantedProblem{{"edge, 0", "a place with servers"}}},
	{"partition of the only site", raftIn + "{east: 3}\nfaults: [{partition: east }]", []wantedProblem{{"east }", "a second site"}}},
	{"role and site on one side", fiveServers + "faults: [{partition: [west, leader]}]", []wantedProblem{{"leader", "only sites, zones and numbers"}}},
	{"random fault of two sites", fiveServers + "faults: [{crash: [east, west], mtbf: 9s, mttr: 1s}]", []wantedProblem{{"[east", "one site or zone in each random fault"}}},
	{"target in no domains", raftNodes + "domains: {levels: [{name: zone}], spread: [0]}" + crashOfZone, []wantedProblem{{"0]", "1 to"}}},
	{"target in a huge group", raftNodes + "domains: {levels: [{name: zone}], groups: [3, 99999999]}" + crashOfZone, []wantedProblem{
		{"[3", "add up to all 3 nodes"}, {"999", "1 to"},
	}},
	{"target in misspelled domains", raftNodes + "domains: {levels: [{name: zone}], placess: [a, b, c]}" + crashOfZone, []wantedProblem{{"placess", "places"}}},
	{"target in domains without levels", raftNodes + "domains: {spread: [0]}" + crashOfZone, []wantedProblem{{"{spread", "levels"}}},
	{"target among countless clients", "protocol: raft\nnodes: 3\nclients: 9223372036854775807" + crashOfZone, []wantedProblem{{"922", "at most"}}},
	{"requests of countless clients", `{protocol: raft, nodes: 3, clients: {count: 1000000000000000, trace: "time,operation,key\n1,get,a\n"}}`, []wantedProblem{
		{"1000", "at most"},
	}},

	{"invalid sites and rtt", raftIn + "{leader: 1, b: many}\nrtt: fast\nleader: b\nfaults: [{crash: b}]", []wantedProblem{
		{"leader:", "another name"}, {"many", "a number of servers"}, {"fast", "such as 30ms"},
	}},
	{"every other key", raftIn + "[east, west]\nrtt: {east-wset: 5ms, default: 6ms}\nleader: north\nfaults: [{crash: mars}]", []wantedProblem{
		{"east-wset", "east-west"}, {"north", "east"}, {"mars", "east"},
	}},
}

const (
	raftNodes   = "protocol: raft\nnodes: 3\nclients: 1\n"
	crashOfZone = "\nfaults: [{kind: crash, zone: a, at: 1s}]"
)

func TestInvalidSitesReportEveryProblemInPlace(t *testing.T) {
	for _, c := range invalidSites {
		t.Run(c.name, func(t *testing.T) {
			_, err := readSites(c.text)
			var problems document.Problems
			require.ErrorAs(t, err, &problems)
			require.Len(t, problems, len(c.want), err.Error())
			lines := strings.Split(c.text, "\n")
			for i, p := range problems {
				require.Positive(t, p.Line, p.String())
				rest := lines[p.Line-1][p.Column-1:]
				assert.True(t, strings.HasPrefix(rest, c.want[i].at), "want the problem at %q:\n%s", c.want[i].at, p)
				assert.Contains(t, p.Got+", want "+p.Want, c.want[i].says)
			}
		})
	}
}

func TestSitesAtTheirLimits(t *testing.T) {
	s, err := readSites(raftIn + numberedSites(50) + "\nrtt: 1h")
	require.NoError(t, err)
	assert.Equal(t, 50, s.NodeCount())

	s, err = readSites("protocol: idle\nduration: 1s\nsites: {a: 600, " + strings.Repeat("z", 40) + ": 400}\nrtt: 2ms")
	require.NoError(t, err)
	assert.Equal(t, 1000, s.NodeCount())
}

// The list of the site's nodes is longer than a file may be.
func TestPartitionOfAHugeSiteIsRefused(t *testing.T) {
	long.Only(t, "it parses 1.5 MB of YAML")
	_, err := readSites("protocol: raft\nnodes: 100000\nregions: [a]\nclients: 100000\nfaults: [{partition: a, at: 1s}]")
	require.ErrorContains(t, err, "$.clients.count: got 100000")
}

// FuzzSites checks that no values of the keys that describe a deployment make their expansion panic.
func FuzzSites(f *testing.F) {
	mutants.Add(f, "{east: {a: 2}, west: 1+learner, c: witness}", "{east-west: 5ms, default: 9ms}", "[west, east]", "[east, c]", "partition: [east.a, west]")
	mutants.Add(f, `["null", "true", "y", "e1", "inf"]`, "1ms", `"null"`, `"null"`, `crash: "null"`)
	mutants.Add(f, "[us-east-1, eu-west-1]", "null", "0", "{regions: [us-west-2]}", "isolate: us-east-1")
	mutants.Add(f, "[[], {}, null]", "{}", "[]", "'a, b: ['", "partition: []")
	mutants.Add(f, "{a: 1, b: 0}", "[1ms]", "b", "'\"'", "partition: [a, b, 9]")
	mutants.Add(f, "{a: 1}", "{'': 1ms}", "{}", `"\x01\U0001F600 #"`, "partition: [[], a]")
	f.Fuzz(func(t *testing.T, sites, rtt, leader, clients, fault string) {
		for _, protocol := range []string{"raft", "quorum", "primary-backup"} {
			text := fmt.Sprintf("protocol: %s\nsites: %s\nrtt: %s\nleader: %s\nclients: %s\nfaults: [{%s}]\n", protocol, sites, rtt, leader, clients, fault)
			if _, err := readSites(text); err != nil {
				require.ErrorAs(t, err, new(document.Problems))
			}
		}
	})
}
