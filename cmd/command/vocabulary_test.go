package command

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
)

// answerTo runs a command line with goals, and returns their answer.
func answerTo(t *testing.T, line string, goals ...string) goal.Answer {
	t.Helper()
	args := append(strings.Fields(line), "--json")
	for _, g := range goals {
		args = append(args, "--goal", g)
	}
	code, out, errs := lightcone(t, args...)
	var printed struct{ Goal goal.Answer }
	require.NoError(t, json.Unmarshal([]byte(out), &printed), errs)
	require.Equal(t, printed.Goal.ExitCode, code)
	return printed.Goal
}

// Three servers are each down for 5s in 165s. Two are down together for 0.27 % of the time, or 24 hours a year, and
// failovers add less than that. A request takes one or two round trips of 2ms.
func TestEveryNameHasOneMeaningInAllCommands(t *testing.T) {
	long.Only(t, "it simulates hours of failures")
	inEmptyDir(t)
	const store = " raft --failures server=5s/160s --set clients.rate=3/s"
	lines := map[string]string{
		metrics.InSweep:        "sweep" + store + " --duration 15m --seeds 20",
		metrics.InStress:       "stress" + store + " --seeds 5",
		metrics.InAvailability: "availability kofn(2,3*node(mttf=160s,mttr=5s)) --mission 1min",
	}
	bounds := map[string]struct{ met, missed string }{
		metrics.ByTimeID:         {">97%", ">99.9%"},
		metrics.UnavailabilityID: {"<3%", "<0.1%"},
		metrics.NinesID:          {">1.5", ">3"},
		metrics.YearlyDowntimeID: {"<260h", "<9h"},
		metrics.ByOperationsID:   {">90%", ">99.99%"},
		metrics.PerFailureID:     {"<30s", ""},
		metrics.LongestID:        {"<30s", "<50ms"},
		metrics.RecoveryPointID:  {"<1s", ""},
		metrics.WritesLostID:     {"<=0", ""},
		metrics.StaleReadsID:     {"<0.00001%", ""},
		metrics.ReadMedianID:     {"<8ms", "<1ms"},
		metrics.WriteMedianID:    {"<8ms", "<1ms"},
		metrics.SurvivesID:       {"=server", "=site"},
		metrics.FailuresID:       {"<1/min", "<1/h"},
		metrics.MeanUpTimeID:     {">1min", ">1h"},
		metrics.MeanDownTimeID:   {"<3s", "<2s"},
		metrics.FirstFailureID:   {">1min", ">1h"},
		metrics.ReliabilityID:    {">90%", ">99%"},
	}
	for command, line := range lines {
		t.Run(command, func(t *testing.T) {
			var goals []string
			var want []goal.Judgment
			for _, q := range metrics.Vocabulary {
				require.Contains(t, bounds, q.ID)
				b := bounds[q.ID]
				for _, name := range q.Names() {
					if !q.IsIn(command) {
						code, _, errs := lightcone(t, append(strings.Fields(line), "--goal", name+b.met)...)
						assert.Equal(t, exitUsage, code, name)
						assert.Contains(t, strings.Join(strings.Fields(errs), " "), q.Elsewhere())
						continue
					}
					if q.ID == metrics.PerFailureID { // Raft lacks it; see TestGoalNamesWithOneMeaning
						continue
					}
					goals = append(goals, name+b.met)
					want = append(want, goal.Met)
					if b.missed != "" {
						goals = append(goals, name+b.missed)
						want = append(want, goal.Missed)
					}
				}
			}
			for i, f := range answerTo(t, line, goals...).Points[0].Findings {
				assert.Equal(t, want[i], f.Judgment, "%s: %+v", goals[i], f)
			}
		})
	}
}

func TestManualListsTheVocabulary(t *testing.T) {
	page := goalFile(t, "../../docs/reference/goals.md")
	for _, q := range metrics.Vocabulary {
		for _, name := range q.Names() {
			assert.Regexp(t, "(?m)^\\|[^|]*`"+name+"[`=]", page)
		}
	}
}

func TestGoalIsMetOnlyIfTheRunsCouldMissIt(t *testing.T) {
	long.Only(t, "each sweep draws its plots")
	const (
		brief     = " --duration 10s --seeds 5"
		async     = "sweep primary-backup --set params.replication=async --set params.reads=local" + brief
		sites     = " --sites a=1,b=1,c=witness --rtt 20ms"
		etcd      = "sweep raft --sites a=1,b=1,c=1 --rtt 20ms --leader a --set params.pre-vote=true --set params.check-quorum=true" + brief
		recurring = "sweep primary-backup --failures server=1s/2m --duration 2m --seeds 10"
	)
	for _, c := range []struct {
		name, line, goals string
		want              goal.Judgment
		words             string
	}{
		{"recurring faults", recurring, "downtime<5m", goal.Missed, "h a year"},
		{"per year", recurring, "downtime_per_year<5m", goal.Missed, "h a year"},
		{"by time", "sweep raft --loss 30% --crash leader --duration 30s --seeds 10", "availability>50%", goal.Met,
			`by time is .* Availability by operations is 7\d(\.\d)? %`},
		{"aliases of metrics that are not listed", "sweep raft --sites eu-1=2,b=1 --rtt 20ms --crash 2 --metric operations" + brief,
			"eu-1.put<1s rto<30s rpo<1s lost_writes<=0", goal.Met, "median write latency from eu-1"},
		{"rpo and rto", "stress raft --sites a=1,b=1,c=1 --rtt 20ms", "rpo<1s rto<30s", goal.Met, "per failure"},
		{"timeouts", "sweep abd --loss 25%" + brief, "put<50ms", goal.Missed, ""},

		{"few reads", "sweep quorum" + brief, "stale_reads<0.001%", goal.Undecided, "too rare"},
		{"enough reads", "sweep quorum" + brief, "stale_reads<10% stale_reads<=0", goal.Met, ""},
		{"linearizable", "sweep raft" + brief, "stale_reads<0.001%", goal.Met, ""},
		{"stale", async + sites + " --partition a@5s", "stale_reads<=0", goal.Missed, ""},

		{"still losing", async + sites + " --partition a@5s", "lost_writes<1000", goal.Undecided, "still growing"},
		{"has lost too many", async + sites + " --partition a@5s", "lost_writes<10", goal.Missed, "per run"},
		{"no longer losing", async + sites + " --partition a@3s+3s", "lost_writes<1000 rpo<5s", goal.Met, ""},
		{"no client at the stale primary", async + sites + " --clients b --partition a@5s", "lost_writes<50", goal.Met, ""},
		{"fault within the lag", async + " --set params.lag=60s --crash leader", "rpo<30s", goal.Undecided, "replication lag"},
		{"lease outlasts the run", async + sites + " --set params.lease=30s --crash c@5s", "rto<1s", goal.Undecided, "leases expire"},
		{"site without its leader", etcd + " --partition a/b@4s", "rto<1s", goal.Undecided, "the clients in b"},
		{"site that is cut off", etcd + " --partition b@4s", "rto<1s", goal.Met, ""},
		{"still failing", "sweep raft --crash 0,1" + brief, "operations_failed<1000", goal.Undecided, "still growing"},
		{"rate of failures", "sweep raft --loss 40%" + brief, "operations_failed<100/s", goal.Met, ""},
		{"rate in a lasting outage", "sweep raft --crash 0,1" + brief, "operations_failed<100/s", goal.Undecided, "down at the end"},
		{"no longer failing", "sweep raft --crash 0,1@2s+3s" + brief, "operations_failed<1000 operations_unknown<1000", goal.Met, ""},

		{"not counted", "sweep quorum --set params.versions=vector --crash 1" + brief, "lost_writes<=0", goal.Undecided, "not counted"},
		{"none discarded", "sweep quorum --crash 1" + brief, "lost_writes<=0 rpo<1s", goal.Met, ""},
		{"discarded", "sweep quorum --set clocks.offset=-1s..1s" + brief, "lost_writes<=0", goal.Missed, "per run"},
		{"span of the discarded", "sweep quorum --set clocks.offset=-1s..1s" + brief, "rpo<1s", goal.Undecided, "their span"},
		{"skew below the delays", "sweep quorum --set clocks.offset=-1us..1us" + brief, "lost_writes<=0", goal.Met, ""},
		{"dead", "sweep raft --crash 0,1" + brief, "rpo<1s", goal.Undecided, "unknown"},
		{"no lag", async + " --set params.lag=0s --crash leader", "rpo<1s", goal.Undecided, "hides"},
		{"no fault", async, "lost_writes<=0", goal.Undecided, "only a fault"},
		{"no replica lags", "sweep quorum --set params.read=one --set params.write=one" + brief, "stale_reads<5%", goal.Undecided, "hides"},
		{"synchronous", "sweep primary-backup --crash leader" + brief, "lost_writes<=0 rpo<1s", goal.Met, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			inEmptyDir(t)
			a := answerTo(t, c.line, strings.Fields(c.goals)...)
			assert.Equal(t, c.want, a.Judgment, a.Line)
			assert.Regexp(t, c.words, a.Line)
		})
	}
}

// An election takes over 100ms, whether or not the protocol says when it can serve.
func TestOutageThatClientsWaitOutMeetsNoShorterBound(t *testing.T) {
	long.Only(t, "each sweep draws its plots")
	inEmptyDir(t)
	mute := raft.Protocol()
	build := mute.Build
	mute.Name = "mute"
	mute.Build = func(params any, nodes int) (declare.Instance, error) {
		in, err := build(params, nodes)
		in.Serving = nil
		in.ServesAt = nil
		return in, err
	}
	const line = "sweep mute --crash leader --duration 10s --seeds 6 --goal "
	assert.Regexp(t, "rto<100ms is (undecided|missed)", withStores(t, line+"rto<100ms", mute))
	assert.Contains(t, withStores(t, line+"rto<5s", mute), "is met")
}

func TestGoalOfAnotherCommandIsRefused(t *testing.T) {
	inEmptyDir(t)
	for line, want := range map[string]string{
		"sweep raft --duration 2s --crash 1 --goal downtime_per_year<5m": "faults that recur",
		"stress raft --goal latency_p99<5ms":                             "lightcone sweep",
		"stress raft --set goals=[survives=given]":                       "goals come from the scenario",
	} {
		code, _, errs := lightcone(t, strings.Fields(line)...)
		assert.Equal(t, exitUsage, code, line)
		assert.Contains(t, strings.Join(strings.Fields(errs), " "), want)
	}
}

// The site east has the majority, and is down for 8h in 5 years, which leaves 99.982 %.
func TestStressTakesTheGoalsAndSeedsOfAFile(t *testing.T) {
	long.Only(t, "it computes the downtime of a deployment")
	inEmptyDir(t)
	const text = `
protocol: raft
sites: {east: 2, west: 1}
rtt: 30ms
failures: {server: 1h/90d, site: 8h/5y}
goals: ['availability>99.99%', survives=site]
seeds: 3
`
	require.NoError(t, os.WriteFile("two.yaml", []byte(text), 0o644))
	a := answerTo(t, "stress two.yaml -o file")
	assert.Equal(t, exitFailed, a.ExitCode)
	assert.Regexp(t, "availability by time is 99.98.* does not survive", a.Line)
	assert.Equal(t, goal.Met, answerTo(t, "stress two.yaml --seeds 2 -o flags", "survives=server").Judgment)
	for dir, seeds := range map[string]int{"file": 3, "flags": 2} {
		assert.Contains(t, goalFile(t, dir, "summary.json"), fmt.Sprintf(`"seeds": %d,`, seeds))
	}
}

// Clients write for 20s to a site that is cut off, and that never returns.
func TestComparisonSaysWhichLostWritesAreCounted(t *testing.T) {
	long.Only(t, "each comparison draws its plots")
	inEmptyDir(t)
	out := withStores(t, "compare quorum raft --sites a=3,b=3 --rtt 40ms --set params.read=local-quorum --set params.write=local-quorum "+
		"--partition a@10s --crash a@30s --seeds 3 --set clients.workload.keys.count=1000")
	assert.Regexp(t, `lost writes [1-9]\d+ \(\S+\) unknown`, out)
	assert.Contains(t, out, "In 3 of 3 runs, at protocol=quorum")
	assert.Contains(t, withStores(t, "compare quorum raft --duration 3s --seeds 3"), "lost writes none seen none seen")
	assert.Contains(t, withStores(t, "compare quorum raft --set params.versions=vector --duration 3s --seeds 3"), "lost writes not counted none seen")
}

func TestComparisonCountsDiscardedWrites(t *testing.T) {
	long.Only(t, "each comparison draws its plots")
	inEmptyDir(t)
	out := withStores(t, "compare quorum abd --set clocks.offset=-100ms..100ms --seeds 5 --duration 20s")
	assert.Regexp(t, `lost writes [1-9][^a-z]*(writes )?[^a-z]*none seen stale reads`, out)
}

func TestStressSaysThatLostWritesAreNotCounted(t *testing.T) {
	long.Only(t, "it stresses two stores")
	inEmptyDir(t)
	assert.Contains(t, withStores(t, "stress quorum --set params.versions=vector --seeds 2"), "not counted")
	assert.NotContains(t, withStores(t, "stress quorum --seeds 2"), "not counted")
}
