package deployment

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/setup/failures"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/models/reliability"
)

const usualRates = "failures={server: 1h/90d, zone: 4h/2y, site: 8h/5y}"

func starter(t *testing.T, protocol string, sets ...string) *scenario.Scenario {
	t.Helper()
	s, _, err := experiments.Catalog().StartersFirst().Open(protocol, sets...)
	require.NoError(t, err)
	return s
}

// downtimeOf runs only the paths of a scenario, and none of its cases.
func downtimeOf(t *testing.T, s *scenario.Scenario, seeds int) *Downtime {
	t.Helper()
	p, err := newPoint(s)
	require.NoError(t, err)
	e, err := newEnumeration(p, seeds)
	require.NoError(t, err)
	records := make(batch.Records, len(e.paths))
	for i, path := range e.paths {
		for replication := range e.runsOf(path) {
			record, err := pathRunner{enumeration: e, path: path, firstSeed: 1}.run(replication)
			require.NoError(t, err)
			records[i] = append(records[i], record)
		}
	}
	d, err := e.downtime(records, []*Row{{Survives: Yes, Outage: &Estimate{}}}, "lightcone sweep "+s.Protocol)
	require.NoError(t, err)
	return d
}

// The expected values were derived by enumerating all states of the components, and that of primary-backup by hand, to second
// order.
func TestDowntimeOfKnownLayouts(t *testing.T) {
	for i, c := range []struct {
		protocol, sites string
		unavailability  float64
	}{
		{"raft", "{a: 1, b: 1, c: 1}", 2.287e-6},
		{"raft", "{a: 3}", 1.840e-4},
		{"raft", "{a: 2, b: 2, c: 1}", 8.601e-7},
		{"quorum", "{a: 2, b: 2, c: 1}", 8.601e-7},
		{"raft", "[a, b, c, d, e]", 6.65e-9},
		{"primary-backup", "{a: 2, b: 2, c: witness}", 2.67e-6},
	} {
		t.Run(c.protocol+" "+c.sites, func(t *testing.T) {
			if i > 1 {
				long.Only(t, "five servers take a few seconds")
			}
			d := downtimeOf(t, starter(t, c.protocol, "sites="+c.sites, "rtt=20ms", usualRates), 1)
			want := c.unavailability * secondsPerYear
			require.Empty(t, d.Doubt)
			require.InDelta(t, want, d.TooFewServers.Mean, max(0.02*want, d.NotRun))
			if c.protocol == "primary-backup" {
				require.Nil(t, d.Formula)
			} else {
				require.InEpsilon(t, want, *d.Formula, 0.002)
			}
		})
	}
}

func TestDowntimeWithoutSites(t *testing.T) {
	const mtbf, mttr = 30 * 24 * 3600.0, 4 * 3600.0
	s := starter(t, "raft", "failures={server: {mtbf: 30d, mttr: 4h}}")
	d := downtimeOf(t, s, 30)
	q := mttr / (mtbf + mttr)
	twoOfThree := func(q float64) float64 { return (3*q*q*(1-q) + q*q*q) * secondsPerYear }
	require.InEpsilon(t, twoOfThree(q), *d.Formula, 1e-6)
	require.InEpsilon(t, twoOfThree(q), d.TooFewServers.Mean+d.NotRun, 1e-6, "three failures take all servers")
	require.InEpsilon(t, twoOfThree(2*mttr/(mtbf+2*mttr)), d.Doubled.High, 0.01)
	require.InEpsilon(t, mttr/2, d.TooFewServers.Mean/d.LongOutages, 0.01, "either repair ends the outage")

	// The leader fails at the rate of one server. The earlier of two timeouts in [a, 2a] comes at 4a/3, and the last heartbeat
	// was half an interval before the crash.
	const election, heartbeat = 0.150, 0.050
	require.InEpsilon(t, secondsPerYear/mtbf*(4*election/3-heartbeat/2), d.Failovers.Mean, 0.25)
	require.Equal(t, "two servers together", d.Causes[0].Name)
}

func TestCommonFailuresGetASweepInstead(t *testing.T) {
	for _, rates := range []string{"{server: 1m/10m}", "{server: 1s/1d}"} {
		d := downtimeOf(t, starter(t, "raft", "failures="+rates), 1)
		require.NotEmpty(t, d.Doubt, rates)
		require.Contains(t, d.Sweep, "lightcone sweep raft --set")
		require.NotContains(t, d.sentence(), "%")
	}
}

func TestAvailabilityIsNeverRoundedUp(t *testing.T) {
	justBelowFourNines := &Downtime{Total: Estimate{Mean: 1.00002e-4 * secondsPerYear}}
	require.Equal(t, "99.989 %", justBelowFourNines.percentUpRoundedDown())
}

// exactMajority sums the probabilities of all states of the components in which fewer than a majority of the servers are up.
func exactMajority(components []failures.Component, servers int, down serverSet) float64 {
	up := servers
	for node := range servers {
		if down.has(node) {
			up--
		}
	}
	switch {
	case 2*up <= servers:
		return 1
	case len(components) == 0:
		return 0
	}
	c := components[0]
	q := float64(c.MTTR) / float64(c.MTTF+c.MTTR)
	return q*exactMajority(components[1:], servers, down|setOf(c.Servers)) + (1-q)*exactMajority(components[1:], servers, down)
}

func TestRandomRatesAgreeWithTheExactDiagram(t *testing.T) {
	for number := range tier.Size(1, 5, 100) {
		r := rand.New(rand.NewPCG(uint64(number), uint64(tier.Offset())))
		sample := func(shortest, longest time.Duration) time.Duration {
			return time.Duration(float64(shortest) * math.Pow(float64(longest)/float64(shortest), r.Float64())).Round(time.Minute)
		}
		const day = 24 * time.Hour
		rates := map[string]failures.Component{}
		var texts []string
		for _, level := range []string{"server", "zone", "site"} {
			rates[level] = failures.Component{MTTR: sample(10*time.Minute, 12*time.Hour), MTTF: sample(60*day, 3650*day)}
			texts = append(texts, fmt.Sprintf("%s: %v/%v", level, rates[level].MTTR, rates[level].MTTF))
		}
		// The components are built here, and not read from the scenario.
		var components []failures.Component
		add := func(level string, servers ...int) {
			c := rates[level]
			c.Servers = servers
			components = append(components, c)
		}
		var sites []string
		servers := 0
		for site := range 1 + r.IntN(tier.Size(2, 3, 3)) {
			var zones []string
			var inSite []int
			for zone := range 1 + r.IntN(2) {
				var inZone []int
				for range 1 + r.IntN(4)/3 {
					add("server", servers)
					inZone = append(inZone, servers)
					servers++
				}
				add("zone", inZone...)
				inSite = append(inSite, inZone...)
				zones = append(zones, fmt.Sprintf("z%d: %d", zone, len(inZone)))
			}
			add("site", inSite...)
			sites = append(sites, fmt.Sprintf("s%d: {%s}", site, strings.Join(zones, ", ")))
		}
		protocol := []string{"raft", "quorum", "abd", "etcdraft"}[number%4]
		sets := []string{"sites={" + strings.Join(sites, ", ") + "}", "rtt=10ms", "failures={" + strings.Join(texts, ", ") + "}"}

		t.Run(fmt.Sprint(number), func(t *testing.T) {
			t.Parallel()
			d := downtimeOf(t, starter(t, protocol, sets...), 1)
			want := exactMajority(components, servers, 0) * secondsPerYear
			require.InDelta(t, want, d.TooFewServers.Mean, max(0.02*want, d.NotRun*1.000001), "%s %q", protocol, sets)
			if d.Formula != nil {
				require.InEpsilon(t, want, *d.Formula, 1e-6)
			}
			t.Logf("%s: off by %.2f %%", protocol, 100*(d.TooFewServers.Mean/want-1))
		})
	}
}

func TestDowntimeAgreesWithPlainRuns(t *testing.T) {
	tier.OnlyFull(t, "it simulates a day of each store")
	const rates = "failures={server: 10s/10m, site: 15s/40m}"
	for name, sets := range map[string][]string{
		"raft":                     {"sites={a: 1, b: 1, c: 1}"},
		"raft with a leader":       {"sites={a: 1, b: 1, c: 1}", "leader=a"},
		"etcdraft":                 {"sites={a: 1, b: 1, c: 1}", "params.tick=25ms"},
		"quorum":                   {"sites={a: 1, b: 1, c: 1}"},
		"abd":                      {"sites={a: 1, b: 1, c: 1}"},
		"primary-backup":           {"sites={a: 1, b: 1, c: witness}"},
		"primary-backup semi-sync": {"sites={a: 2, b: 1+witness}", "params.replication=semi-sync"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			protocol, _, _ := strings.Cut(name, " ")
			s := starter(t, protocol, append(sets, "rtt=10ms", rates)...)
			d := downtimeOf(t, s, 60)
			require.Empty(t, d.Doubt)

			plain, err := s.With("clients=null", "checks=[]", "duration=2h")
			require.NoError(t, err)
			var downtimes []float64
			for seed := range uint64(30) {
				p, err := plain.Plan(uint64(tier.Offset()) + seed)
				require.NoError(t, err)
				o, err := p.Execute(scenario.Execution{Lean: true})
				require.NoError(t, err)
				downtimes = append(downtimes, o.Served.Unavailability()*secondsPerYear)
			}
			sampled := reliability.Student(downtimes, 0.999)
			t.Logf("enumerated %.0f (%.0f..%.0f), sampled %.0f (%.0f..%.0f) s a year", d.Total.Mean, d.Total.Low, d.Total.High, sampled.Value, sampled.Low, sampled.High)
			require.LessOrEqual(t, d.Total.Low, sampled.High)
			require.GreaterOrEqual(t, d.Total.High, sampled.Low)
		})
	}
}

// Each server is elected equally often, so a leader lasts (1 + 365 + 365)/3 days on average.
func TestLeaderSettlesWhereFailuresAreRare(t *testing.T) {
	d := downtimeOf(t, starter(t, "raft", `faults=[{kind: crash, node: 0, up: "exponential(1d)", down: "exponential(1m)"},
		{kind: crash, nodes: [1, 2], up: "exponential(365d)", down: "exponential(1m)"}]`), 4)
	require.InEpsilon(t, 365/((1+365+365)/3.), d.failoversPerYear, 0.02)

	flaky := []failures.Component{{Servers: []int{0}, MTTF: time.Hour}}
	require.InDeltaSlice(t, []float64{0, 0.5, 0.5}, tenures([]int{0, 1, 2}, flaky), 1e-12)
}
