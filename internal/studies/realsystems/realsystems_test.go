package realsystems_test

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/gonum/stat"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// A row is a fault of a real system, which was tried several times.
type row struct{ system, fault, how string }

func (r row) String() string { return r.system + " " + r.fault + " " + r.how }

// A trial is what one fault did, to real or to simulated servers.
type trial struct {
	staysDown bool
	seconds   float64 // the outage or, if the service stays down, the time until it began
}

// systems has the scenario and the overrides for each measured system.
var systems = map[string][]string{
	"patroni-async-2": {"patroni"},
	"patroni-sync-2":  {"patroni", "params.replication=sync"},
	"patroni-sync-3":  {"patroni", "params.replication=sync", "nodes=3 replicas"},
	"sentinel":        {"redis-sentinel"},
}

// victims has the targets of each fault. The capitals stand for witnesses, which are nodes 0 to 2.
var victims = map[string]string{
	"primary":          "primary",
	"standby":          "backup",
	"site":             "primary, FOLLOWER",
	"site-leader":      "primary, views",
	"etcd-one":         "ANY",
	"sentinel-one":     "ANY",
	"etcd-majority":    "ANY, NEXT",
	"majority":         "ANY, NEXT",
	"majority+primary": "ANY, NEXT, primary",
}

// TestScenariosAgreeWithRealServers reads the trials from testdata, or from the directory LIGHTCONE_TRIALS.
func TestScenariosAgreeWithRealServers(t *testing.T) {
	long.Only(t, "simulates each fault many times")
	measured := readTrials(t, cmp.Or(os.Getenv("LIGHTCONE_TRIALS"), "testdata"))
	require.GreaterOrEqual(t, len(measured), 17)
	byName := func(a, b row) int { return cmp.Compare(a.String(), b.String()) }
	for _, r := range slices.SortedFunc(maps.Keys(measured), byName) {
		t.Run(r.String(), func(t *testing.T) {
			var simulated []trial
			for seed := range uint64(tier.Size(0, 20, 100)) {
				simulated = append(simulated, simulate(t, r, seed+1))
			}
			for _, other := range slices.Concat(measured[r], simulated) {
				require.Equal(t, measured[r][0].staysDown, other.staysDown, "whether the service stays down")
			}

			want, wantError := meanOf(measured[r])
			got, gotError := meanOf(simulated)
			t.Logf("%v: %d trials, stays down %v, real %.1f ± %.1f s, simulated %.1f s", r, len(measured[r]), simulated[0].staysDown, want, wantError, got)
			const pause = 1 // in seconds; the real client writes five times a second, so it always sees some gap
			switch {
			case r.fault == "standby" && r.how == "kill": // its peers see its connections close, which the model leaves out
			case got == 0:
				require.Less(t, want, float64(pause))
			default:
				require.InDelta(t, want, got, 0.15*want+2*math.Hypot(wantError, gotError))
			}
		})
	}
}

func meanOf(trials []trial) (mean, standardError float64) {
	var seconds []float64
	for _, one := range trials {
		seconds = append(seconds, one.seconds)
	}
	if len(seconds) == 1 {
		return seconds[0], 0
	}
	mean, deviation := stat.MeanStdDev(seconds, nil)
	return mean, stat.StdErr(deviation, float64(len(seconds)))
}

const faultAt = time.Minute

func crash(t *testing.T, r row, targets string, seed uint64) *scenario.Outcome {
	sets := slices.Concat(systems[r.system][1:], []string{
		"clients=null",
		"availability={}",
		"duration=3m",
		fmt.Sprintf("faults=[{kind: crash, nodes: [%s], at: %v}]", targets, faultAt),
	})
	s, _, err := experiments.Catalog().Open(systems[r.system][0], sets...)
	require.NoError(t, err)
	plan, err := s.Plan(seed)
	require.NoError(t, err)
	o, err := plan.Execute(scenario.Execution{Lean: true})
	require.NoError(t, err)
	return o
}

func simulate(t *testing.T, r row, seed uint64) trial {
	targets := strings.NewReplacer("ANY", fmt.Sprint(seed%3), "NEXT", fmt.Sprint((seed+1)%3)).Replace(victims[r.fault])
	if strings.Contains(targets, "FOLLOWER") {
		leader, _ := sim.Subject(crash(t, r, "views", seed).Plan.Happened()[0].Action)
		targets = strings.ReplaceAll(targets, "FOLLOWER", fmt.Sprint(int(leader+1)%3))
	}
	o := crash(t, r, targets, seed)
	afterFault := measure.Span{From: sim.Time(faultAt), To: o.Result.Now}
	down := o.Served.DownIn(afterFault)
	if o.Outages().EndsInOutage() {
		return trial{staysDown: true, seconds: (afterFault.Length() - down).Seconds()}
	}
	return trial{seconds: down.Seconds()}
}

func readTrials(t *testing.T, dir string) map[row][]trial {
	trials := map[row][]trial{}
	for _, name := range []string{"patroni.csv", "sentinel.csv"} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		require.NoError(t, err)
		lines, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
		require.NoError(t, err)
		for _, line := range lines[1:] {
			field := func(column string) string { return line[slices.Index(lines[0], column)] }
			r := row{field("system"), field("fault"), field("how")}
			if r.fault == "site" && strings.Contains(field("note"), "etcd's leader") {
				r.fault = "site-leader"
			}
			staysDown := field("still_down") == "1"
			column := "longest_gap_s"
			if staysDown {
				column = "gap_began_s"
			}
			seconds, err := strconv.ParseFloat(field(column), 64)
			require.NoError(t, err)
			trials[r] = append(trials[r], trial{staysDown, seconds})
		}
	}
	return trials
}
