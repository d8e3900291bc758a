package deployment_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/deployment"
	"lightcone/internal/draw/report"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// The tests in this file compare the answers of stress with what its clients get.

const (
	threeSites      = "sites={a: 1, b: 1, c: 1}; rtt=20ms; "
	pairWithWitness = "primary-backup; sites={a: 1, b: 1, c: witness}; rtt=2ms; "
)

// askLine is like ask, for a protocol and settings that are separated by semicolons.
func askLine(t *testing.T, c *scenario.Catalog, line string) *deployment.Results {
	t.Helper()
	long.Only(t, "each question takes up to a second")
	parts := strings.Split(line, "; ")
	return ask(t, c, parts[0], parts[1:]...)
}

func textOf(g *report.Grid) (text string) {
	for _, row := range g.Rows {
		for _, cell := range row {
			text += cell.Text + " | "
		}
	}
	return text
}

func TestGoalsAreMetOnlyOnEvidence(t *testing.T) {
	const (
		eachQuorum = "quorum; sites={x: 3, y: 3}; rtt=80ms; params={read: local-quorum, write: each-quorum}; "
		oneSided   = "quorum; sites={x: 3, y: 3}; rtt=5ms; clients=[x]; params={read: local-quorum, write: local-quorum}; "
		staleRaft  = "raft; " + threeSites + "params.reads=stale; clients.workload.keys.count=1000; "
		leased     = pairWithWitness + "params={replication: async, lag: 500ms, reads: local, lease: 1s}; "
	)
	for line, want := range map[string]goal.Judgment{
		pairWithWitness + "params={replication: semi-sync, reads: local, lease: 10s}; goal survives=site": goal.Missed,
		pairWithWitness + "params={replication: semi-sync}; goal survives=site":                           goal.Met,
		pairWithWitness + "params.replication=async; goal lost_writes<1000":                               goal.Missed,
		pairWithWitness + "params.replication=async; goal rpo<1h":                                         goal.Missed,
		pairWithWitness + "goal lost_writes<=0; goal rpo<1ms":                                             goal.Met,
		leased + "goal lost_writes<1000":                                                                  goal.Met,
		leased + "params.lag=0s; goal lost_writes<1000":                                                   goal.Undecided,
		leased + "goal rpo<5s":                          goal.Met,
		leased + "params.lag=20s; goal lost_writes<150": goal.Missed, // 10 writes a second
		pairWithWitness + "params.replication=async; clients=[b]; leader=a; goal lost_writes<50": goal.Met,

		staleRaft + "goal stale_reads<10%": goal.Undecided, // a third of the clients fall behind
		staleRaft + "goal stale_reads<40%": goal.Met,

		"abd; network.loss=25%; goal put<50ms": goal.Missed,
		"abd; network.loss=1%; goal put<50ms":  goal.Met,

		eachQuorum + "goal stale_reads<0.001%":             goal.Undecided,
		"quorum; goal stale_reads<0.001%":                  goal.Undecided,
		"quorum; goal stale_reads<5%; goal stale_reads<=0": goal.Met,
		oneSided + "goal stale_reads<5%":                   goal.Undecided,

		"raft; " + threeSites + "goal stale_reads<0.00001%; goal lost_writes<=0; goal rpo<1s; goal rto<30s": goal.Met,
		"raft; " + threeSites + "checks=[]; goal stale_reads<0.00001%":                                      goal.Undecided,
		"raft; sites={a: 3}; goal rpo<1s":                                                                   goal.Undecided,
	} {
		t.Run(line, func(t *testing.T) {
			answer := askLine(t, experiments.Catalog(), line).Goal
			require.Equal(t, want, answer.Judgment, answer.Line)
		})
	}
}

func TestLeaseMakesTheViewServiceASinglePointOfFailure(t *testing.T) {
	p := askLine(t, experiments.Catalog(), pairWithWitness+"params={reads: local, lease: 2s}; failures={server: 1h/90d}").Points[0]
	require.InEpsilon(t, 365.0/90*3600, p.Downtime.Total.Mean, 0.01)
	require.Contains(t, caseNamed(t, p, "c cut off").Why, "renew its lease")
}

func TestOutageOfACutIsThatOfTheOtherSites(t *testing.T) {
	for params, bounds := range map[string][2]float64{ // the timeout less up to one ping, and a few messages
		"{replication: async, reads: local, lease: 30s, timeout: 30s, ping: 10s}": {20, 30.1},
		"{replication: async, timeout: 200ms, ping: 50ms}":                        {0.15, 0.22},
	} {
		p := askLine(t, experiments.Catalog(), pairWithWitness+"params="+params).Points[0]
		require.IsIncreasing(t, []float64{bounds[0], caseNamed(t, p, "a cut off").Outage.Mean, bounds[1]})
		require.Zero(t, caseNamed(t, p, "b cut off").Outage.Mean)
	}
}

func TestLongTimersGetALighterLoad(t *testing.T) {
	const lighter = "clients.workload.rate=1/s"
	p := askLine(t, experiments.Catalog(), pairWithWitness+"params={replication: async, timeout: 30s, ping: 10s}").Points[0]
	require.Contains(t, caseNamed(t, p, "b lost").Command, lighter)
	require.NotContains(t, caseNamed(t, p, "primary lost").Command, lighter, "the lost writes depend on the rate")
}

func TestEachDeploymentHasItsOwnTimers(t *testing.T) {
	const sites = "raft; sites={a: 1, b: 1, c: 1}; "
	alone := askLine(t, experiments.Catalog(), sites+"rtt=10ms").Points[0]
	both := askLine(t, experiments.Catalog(), sites+"rtt=10ms; vary rtt=10ms,200ms")
	require.Equal(t, caseNamed(t, alone, "a lost").Digest, caseNamed(t, both.Points[0], "a lost").Digest)
	require.Regexp(t, "election-max 300ms.*election-max 1.5s", textOf(both.Table()))
}

func TestChainHasNoDowntimePerYear(t *testing.T) {
	r := askLine(t, experiments.Catalog(), "chain-replication; failures={server: 1h/90d}; goal availability>99%")
	require.Equal(t, goal.Undecided, r.Goal.Judgment)
	require.Nil(t, r.Points[0].Downtime.Table())
	require.Contains(t, r.Headline, "Survives the loss of any one server.")
}

func TestComparisonSaysWhatEachCanLose(t *testing.T) {
	strict := askLine(t, experiments.Catalog(), pairWithWitness+"vary params.strict=true,false")
	require.Contains(t, textOf(strict.Table()), "| 0 of 2 | until repaired |")

	ring := askLine(t, experiments.Catalog(), "quorum; vary nodes=3,5")
	require.Contains(t, textOf(ring.Table()), "| 1 of 5 |")
	require.Contains(t, strings.Join(ring.FirstReasons(), " "), "N=3")

	abd := askLine(t, experiments.Catalog(), "abd; nodes=5; failures={server: 1h/90d}").Points[0]
	require.Equal(t, 2, abd.AtOnce)
	const down = 1.0 / (90*24 + 1)
	require.InEpsilon(t, 10*down*down*down*365*24*3600, *abd.Downtime.Formula, 0.01)
}

func TestCrashWithoutLagHidesLostWrites(t *testing.T) {
	r := askLine(t, experiments.Catalog(), pairWithWitness+"params={replication: async, lag: 0s}")
	require.Contains(t, strings.Join(r.Notes, " "), "hides a risk")
	require.Empty(t, askLine(t, experiments.Catalog(), pairWithWitness+"params.replication=async").Notes)
}

// loner is a store in which only n0 serves, and the other servers redirect to it.
type loner struct {
	Uncertain float64       `yaml:"uncertain"` // the share of the puts that fail at once
	Lease     time.Duration `yaml:"lease"`     // if not 0, n0 serves only for this long after it has heard from n1

	heard sim.Local
}

func (s *loner) Init(env *sim.Env) { s.Timeout(env, nil) }

func (s *loner) Timeout(env *sim.Env, _ any) {
	if env.ID() == 1 && s.Lease > 0 {
		env.Send(0, "renewal")
		env.After(s.Lease/10, nil)
	}
}

func (s *loner) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch q, isRequest := m.(kv.Request); {
	case !isRequest:
		s.heard = env.Now()
	case env.ID() != 0:
		env.Send(from, kv.Reply{ID: q.ID, Status: kv.NotLeader, Leader: 0})
	case s.Lease > 0 && env.Now().Sub(s.heard) > s.Lease:
	case q.Op.Kind == kv.Get:
		saved, found := env.Recall(q.Op.Key)
		value, _ := saved.(string)
		env.Send(from, kv.Reply{ID: q.ID, Result: kv.Result{Value: value, Found: found}})
	case env.Rand().Bool(s.Uncertain):
		env.Send(from, kv.Reply{ID: q.ID, Status: kv.Uncertain})
	default:
		env.Persist(q.Op.Key, q.Op.Value)
		env.Send(from, kv.Reply{ID: q.ID})
	}
}

func askLoner(t *testing.T, servesAt func(sim.View, sim.NodeID) bool, settings string) *deployment.Results {
	t.Helper()
	store := declare.Store[loner]{Name: "loner", New: func(p loner, _ sim.NodeID) sim.Process { return &p }, ServesAt: servesAt}
	c, err := experiments.With(store.Protocol())
	require.NoError(t, err)
	return askLine(t, c, "loner; "+threeSites+settings)
}

func TestClientsContradictAFalseClaimToServe(t *testing.T) {
	const settings = "failures={server: 1h/90d, site: 8h/5y}; goal availability>99.99%"
	wrong := askLoner(t, func(v sim.View, id sim.NodeID) bool { return v.Reached(id, 3) > 1 }, settings)
	require.Equal(t, goal.Undecided, wrong.Goal.Judgment)
	require.Contains(t, wrong.Goal.Line, "contradict ServesAt")

	right := askLoner(t, func(_ sim.View, id sim.NodeID) bool { return id == 0 }, settings)
	require.InEpsilon(t, (365.0/90+8.0/5)*3600, right.Points[0].Downtime.Total.Mean, 0.01)
}

func TestLeaseOfAnOwnStoreExpiresInItsCase(t *testing.T) {
	p := askLoner(t, nil, "params.lease=10s").Points[0]
	require.Equal(t, deployment.No, caseNamed(t, p, "b lost").Survives)
	require.Equal(t, deployment.Yes, caseNamed(t, p, "c lost").Survives)
}

func TestFailedPutsAreNoOutage(t *testing.T) {
	r := askLoner(t, nil, "params.uncertain=0.2")
	p := r.Points[0]
	require.Zero(t, p.Cases[0].Outage.Mean)
	require.Contains(t, textOf(p.Table()), "% of puts fail")
	require.Contains(t, r.Headline, "without a fault")
	require.Contains(t, strings.Join(r.Notes, " "), "of the puts from c go to n0 in a")
}

// The only replica is down for one hour in 90 days and an hour, whichever server the clients contact first.
func TestClientsThatStayInTheirSiteAddNoDowntimeIfTheyAreReferred(t *testing.T) {
	const line = "kv; sites={a: 1, b: 1}; rtt=20ms; clients={count: 2, rate: 30/s, near: true}; faults=[{crash: all, mtbf: 90d, mttr: 1h}]"
	downtime := askLine(t, experiments.Catalog(), line).Points[0].Downtime
	require.Empty(t, downtime.Doubt)
	require.InEpsilon(t, 365*24*3600.0/(90*24+1), downtime.Total.Mean, 0.01)
}

// The clients of each of the three sites depend on one server, which is down for one hour in 90 days and an hour.
func TestDowntimeCountsEverySiteWhoseClientsAreConfined(t *testing.T) {
	const line = "quorum; " + threeSites + "clients={count: 3, rate: 30/s, near: true}; faults=[{crash: all, mtbf: 90d, mttr: 1h}]"
	downtime := askLine(t, experiments.Catalog(), line).Points[0].Downtime
	require.InEpsilon(t, 3*365*24*3600.0/(90*24+1), downtime.Total.Mean, 0.01)
}

func TestHarmlessFurtherCaseShowsItsOutage(t *testing.T) {
	r := askLine(t, experiments.Catalog(), "etcd; sites={a: 1, b: 1, c: 1}; rtt=30ms")
	withOutage := 0
	for i, cells := range r.FurtherTable(true).Rows {
		row := r.Points[0].Further[i]
		if row.Harm != deployment.NoHarm {
			continue
		}
		var seconds float64
		_, _ = fmt.Sscanf(cells[1].Text, "no harm; %g s of outage", &seconds) // a case without an outage leaves 0
		require.InDelta(t, row.Outage.Mean, seconds, 0.05*row.Outage.Mean, row.Name)
		if seconds > 0 {
			withOutage++
		}
	}
	require.Positive(t, withOutage)
}
