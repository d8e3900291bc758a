package command

import (
	"encoding/json"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/limit"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// inputLine splits a command line at its spaces. A word that ends in .yaml or .csv names a file of testdata/figures, and _ stands
// for a space inside a word that has braces.
func inputLine(t *testing.T, line string) []string {
	args := strings.Fields(line)
	for i, arg := range args {
		if strings.HasSuffix(arg, ".yaml") || strings.HasSuffix(arg, ".csv") {
			args[i] = filepath.Join("testdata", "figures", arg)
		}
		if strings.Contains(arg, "{") {
			args[i] = strings.ReplaceAll(arg, "_", " ")
		}
	}
	if args[0] == "check" {
		return args
	}
	return append(args, "-o", filepath.Join(t.TempDir(), "out"))
}

func TestAimedGoalsGetTheirVerdicts(t *testing.T) {
	long.Only(t, "each command takes seconds")
	const windowed = " --set clients=null --set availability.window=3s"
	for line, want := range map[string]int{
		// The leader can be in any site.
		"stress primary-backup --sites a=1,b=1,c=witness --rtt 10ms --clients b --set params.replication=async --seeds 3 --goal rpo<2s": exitFailed,
		"stress raft --sites a=1,b=1,c=1 --rtt 10ms --clients b,c --set params.reads=local --seeds 3 --goal stale_reads<1%":             exitFailed,
		"stress raft --sites a=2,b=1 --rtt 10ms --set params.reads=local --seeds 3 --goal stale_reads<=0":                               exitFailed,
		"stress raft --sites a=1,b=1,c=1 --rtt 10ms --seeds 3 --goal stale_reads<=0":                                                    exitPass,
		// No run is long enough to show what drift does.
		"stress quorum --drift -50ppm..50ppm --seeds 5 --goal lost_writes<=0":    exitUndecided,
		"sweep quorum --drift -50ppm..50ppm --duration 5s --goal stale_reads<=0": exitUndecided,
		"sweep quorum --duration 5s --goal stale_reads<=0":                       exitPass,
		// Each site is down for 48 minutes a year.
		"stress quorum --sites a=3,b=3 --rtt 20ms --set params.read=local-quorum --set params.write=local-quorum --set clients.near=true " +
			"--failures server=4h/30d --seeds 3 --goal downtime_per_year<45m": exitFailed,
		"sweep raft --set params.reads=local --set faults=[{partition:_leader,_mtbf:_1d,_mttr:_10m}] --seeds 5 --goal stale_reads<=0": exitUndecided,
		// The site alone costs 3.36 h a year, and pairs of servers add 1.79 h.
		"sweep raft --sites a=3 --failures server=4h/20d,site=7d/50y --duration 1y --seeds 61..65 --goal downtime_per_year<5h" + windowed:   exitFailed,
		"sweep raft --sites a=3 --failures server=4h/20d,site=7d/50y --duration 1y --seeds 61..65 --goal downtime_per_year<5.3h" + windowed: exitPass,
		// In the long run, it is 97.67 %. The first two days are better, since all servers start up.
		"sweep raft --failures server=1d/10d --duration 2d --seeds 50 --goal availability>98%" + windowed: exitFailed,
		"sweep raft --failures server=1h/30d --seeds 5 --goal availability>99.9%":                         exitPass,
		// A failover of 0.175 s every 30 s is 51 h a year.
		"sweep raft --set faults=[{crash:_leader,_at:_40s,_every:_30s,_for:_5s}] --goal downtime_per_year<40h":          exitFailed,
		"sweep raft --set faults=[{crash:_leader,_at:_40s,_every:_30s,_for:_5s}] --goal downtime_per_year<65h":          exitPass,
		"sweep raft --sites a=2,b=1 --rtt 40ms --leader a --clients a --crash 1@40s --seeds 5 --goal put<10ms":          exitUndecided,
		"sweep primary-backup --failures server=1m/10m --duration 10m --set clients=null --seeds 10 --goal downtime<5m": exitFailed,
		// The starter stops one of the two nodes after 5.5 s.
		"sweep detector --nodes 2 --loss 10% --set params.interval=1s --set params.timeout=1.5s --duration 1h --goal mistakes<1/h": exitFailed,
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			code, out, errs := lightcone(t, inputLine(t, line)...)
			require.Equal(t, want, code, out+errs)
		})
	}
}

func TestFiguresOfRuns(t *testing.T) {
	long.Only(t, "it makes a dozen runs")
	withheld := math.NaN()
	const localQuorums = "quorum --sites a=3,b=3,c=1 --rtt 20ms --set params.read=local-quorum --set params.write=local-quorum " +
		"--set clients.near=true --duration 10s --set warm-up=1s"
	for _, c := range []struct {
		line, metric string
		least, most  float64
	}{
		{"run pause.yaml --set clients.timeout=5s", "read_availability", 1, 1}, // the pause lasts 3 s
		{"run hour.yaml", "operations", 1100, 1300},                            // ten seconds each at 10, 100 and 10 a second
		{"run float-nodes.yaml", "mean_nodes_down", 0.333, 0.334},              // twice 10 s of 60 s
		{"run shrink-to-one.yaml", "read_availability", 0.99, 1},
		{"run pb-dead-candidate.yaml", "availability_by_time", 0.8, 0.95},                    // down from 1 s until the lease of 3 s has lapsed
		{"run pb-promotion.yaml", "promotions", 0, 0},                                        // only n1 ever serves
		{"run " + localQuorums + " --crash 0,1@4s+2s", "availability_by_time", 0.777, 0.778}, // site a is down for 2 s of the 9 s after the warm-up
		{"run " + localQuorums + " --crash 0,3@4s+2s", "availability_by_time", 1, 1},
		{"run " + localQuorums + " --set params.write=quorum --partition c@4s+2s", "availability_by_time", 1, 1},
		{"run " + localQuorums + " --crash 7@4s+2s", "availability_by_time", 1, 1}, // a client restarts
		{"run kv --sites a=1,b=1 --rtt 20ms --set clients.near=true --duration 4s --crash 1@2s+1ms", "availability_by_time", 1, 1},
		{"run kafka --set disk.latency=20ms --duration 20s", "write_latency_p50", 2, 6}, // four messages of at most 1.5 ms
		{"run kafka --crash 3,4,5@20s+5s --duration 90s", "writes_lost", withheld, withheld},
		{"run kafka --crash 3@20s+5s --duration 90s", "writes_lost", 0, 0},
		{"run cockroachdb --nodes 5 --crash 0,1", "availability_by_time", withheld, withheld},
		{"run raft --nodes 5 --partition 0,1/2,3/4@5s --duration 10s", "availability_by_time", 0.44, 0.45}, // up from the warm-up at 1 s until 5 s
	} {
		t.Run(c.line, func(t *testing.T) {
			t.Parallel()
			_, out, errs := lightcone(t, inputLine(t, c.line+" --json --data-only")...)
			var s result.Summary
			require.NoError(t, json.Unmarshal([]byte(out), &s), errs)
			i := slices.IndexFunc(s.Measures, func(m result.SummaryMeasure) bool { return m.ID == c.metric })
			require.GreaterOrEqual(t, i, 0, out)
			value := s.Measures[i].Value
			if math.IsNaN(c.least) {
				require.Nil(t, value)
				return
			}
			require.NotNil(t, value)
			require.GreaterOrEqual(t, *value, c.least)
			require.LessOrEqual(t, *value, c.most)
		})
	}
}

func TestInputsAreReadRightlyOrRefused(t *testing.T) {
	for _, c := range []struct {
		line string
		code int
		want string
	}{
		{"run serial-dates.yaml", exitUsage, "serial date"},
		{"run regions.yaml", exitUsage, "no round trip"},
		{"run wrapped.yaml", exitUsage, "continues on the next line"},
		{"run empty-item.yaml", exitUsage, "an empty item"},
		{"run kv --network normal(1ms,5ms)", exitUsage, "negative in 42 %"},
		{"run idle --nodes 2 --set faults=[{crash:_0,_mtbf:_3000000h,_mttr:_1d}] --data-only", exitPass, ""},
		{"check timeout-as-maxint.csv", exitPass, ""},
		{"sweep overflow.yaml --seeds 2 --json", exitPass, `"expected": 10000000000000000000`},
	} {
		t.Run(c.line, func(t *testing.T) {
			code, out, errs := lightcone(t, inputLine(t, c.line)...)
			require.Equal(t, c.code, code, out+errs)
			require.Contains(t, out+errs, c.want)
		})
	}
}

func TestSiteWithoutServiceIsDowntimeAndIsNamed(t *testing.T) {
	const line = "run quorum --sites a=3,b=3 --rtt 20ms --set params.read=local-quorum --set params.write=local-quorum " +
		"--set clients.near=true --duration 6s --set warm-up=1s --crash a@2s --data-only"
	_, out, errs := lightcone(t, inputLine(t, line)...)
	var s result.Summary
	require.NoError(t, json.Unmarshal([]byte(out), &s), errs)
	i := slices.IndexFunc(s.Measures, func(m result.SummaryMeasure) bool { return m.ID == "availability_by_time" })
	require.InDelta(t, 0.2, *s.Measures[i].Value, 1e-9) // up for one second of five
	require.Contains(t, out, "the clients in a get nothing at the end")
}

func TestHuntSaysThatAParameterHasNoEffect(t *testing.T) {
	for settings, isIgnored := range map[string]bool{
		"params.bug=lease-without-margin": true,
		"params.bug=lease-without-margin --set params.reads=lease --set params.check-quorum=true": false,
		"params.session-expiry=1s --set clients.tokens=false":                                     true,
		"params.session-expiry=1s": false,
	} {
		_, out, errs := lightcone(t, inputLine(t, "hunt raft-hunt --runs 1 --duration 2s --set faults=[] --set budget=null --set "+settings)...)
		require.Contains(t, out, "1 pass", errs)
		require.Equal(t, isIgnored, strings.Contains(out, "has no effect"), "%s\n%s", settings, out)
	}
}

func TestStressIsUndecidedWithoutAnAnswer(t *testing.T) {
	long.Only(t, "each command takes a second")
	code, _, errs := lightcone(t, inputLine(t, "stress far.yaml --seeds 2")...)
	require.Equal(t, exitUndecided, code, errs)

	code, out, _ := lightcone(t, inputLine(t, "stress cockroachdb --sites a=4,b=1 --rtt 2ms --failures server=1h/90d,site=8h/5y --seeds 2 --json")...)
	require.Equal(t, exitUndecided, code)
	require.Contains(t, out, `"total": null`)
}

func TestGoalSolvesForTheLimit(t *testing.T) {
	windowOf := func(diagram, factor, goal string) limit.Window {
		_, out, errs := lightcone(t, "availability", diagram, "--vary", factor, "--goal", goal, "--json")
		var study struct{ Search limit.Result }
		require.NoError(t, json.Unmarshal([]byte(out), &study), errs)
		return study.Search.Series[0].Windows[0]
	}
	require.InDelta(t, math.Pow(0.95, 1./5), windowOf("series(5 * c=0.99)", "c=0.98..0.999", "availability>=95%").From, 2e-5)
	require.InEpsilon(t, 60*(1000/0.999-1000), windowOf("db(mttf=1000h, mttr=2h)", "db.mttr=1min..24h", "availability>=99.9%").To, 0.001)
	require.Equal(t, 5.0, windowOf("parallel(2 * 90%)", "count=1..20", "availability>=99.995%").From)
	// A majority of three at 99 % has 99.97 %, and one of four has 99.94 %.
	require.Equal(t, 3.0, windowOf("majority(3 * 99%)", "count=1..7", "availability>=99.95%").From)
}

// undeclaredRaft is Raft as a user's store with only the required fields.
func undeclaredRaft() declare.Protocol {
	return declare.Store[struct{}]{
		Name:   "mine",
		Offers: []string{"tokens"},
		New: func(struct{}, sim.NodeID) sim.Process {
			p, _ := raft.New(raft.Config{Servers: 3})
			return p
		},
	}.Protocol()
}

func TestPlainStoreHasALeaderAndOutages(t *testing.T) {
	c, err := scenario.NewCatalog([]declare.Protocol{undeclaredRaft()}, nil)
	require.NoError(t, err)
	outagesWith := func(role string) measure.Intervals {
		s, _, err := c.Open("mine", "duration=6s", "faults=[{crash: "+role+", at: 3s}]")
		require.NoError(t, err)
		p, err := s.Plan(1)
		require.NoError(t, err)
		o, err := p.Execute(scenario.Execution{Lean: true})
		require.NoError(t, err)
		return o.Served.Intervals()
	}
	outages := outagesWith("leader")
	require.Len(t, outages, 1)
	require.InDelta(t, 3, outages[0].From.Sub(0).Seconds(), 0.2)
	// An election takes at least 100 ms, and a client notices the crash after its timeout of 500 ms.
	require.InDelta(t, 0.6, outages[0].Length().Seconds(), 0.5)
	require.Empty(t, outagesWith("follower"))
}
