package deployment_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/deployment"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
)

// The questions are public ones, and their answers are those of their sources. A round trip within a site takes 1 ms.

// ask runs the test of a starter with two seeds. A setting that starts with "vary " is a factor, and one with "goal " a goal.
func ask(t *testing.T, c *scenario.Catalog, protocol string, settings ...string) *deployment.Results {
	t.Helper()
	if len(settings) > 2 {
		long.Only(t, "each question takes up to a second")
	}
	var options sweep.Options
	var goals []string
	for _, setting := range settings {
		if factor, ok := strings.CutPrefix(setting, "vary "); ok {
			options.Vary = append(options.Vary, factor)
		} else if goal, ok := strings.CutPrefix(setting, "goal "); ok {
			goals = append(goals, goal)
		} else {
			options.Set = append(options.Set, setting)
		}
	}
	w, err := sweep.New(c.StartersFirst(), protocol, options)
	require.NoError(t, err)
	test, err := deployment.New(w, deployment.Options{FirstSeed: 1, Seeds: 2})
	require.NoError(t, err)
	require.NoError(t, test.SetGoals(goals))
	records, err := batch.Run(t.Context(), t.TempDir(), test.Task(), batch.Options{})
	require.NoError(t, err)
	r, err := test.Results(records, func(subcommand string) string { return "lightcone " + subcommand + " " + protocol })
	require.NoError(t, err)
	require.False(t, r.Violated(), r.Headline)
	return r
}

func caseNamed(t *testing.T, p *deployment.Point, name string) *deployment.Row {
	t.Helper()
	i := slices.IndexFunc(p.Cases, func(row *deployment.Row) bool { return row.Name == name })
	require.GreaterOrEqual(t, i, 0, "no case %q", name)
	return p.Cases[i]
}

// requireLatency checks the median get and put of a site, in ms.
func requireLatency(t *testing.T, row *deployment.Row, site string, get, put float64) {
	t.Helper()
	i := slices.IndexFunc(row.Sites, func(s deployment.SiteRow) bool { return s.Site == site })
	require.InEpsilon(t, get, row.Sites[i].Get.Median, 0.05, "get from %s with %s", site, row.Name)
	require.InEpsilon(t, put, row.Sites[i].Put.Median, 0.05, "put from %s with %s", site, row.Name)
}

// etcd, issue 11836.
func TestWriteCostsMoreWithARemoteLeader(t *testing.T) {
	r := ask(t, experiments.Catalog(), "etcdraft", "sites={dc1: 3, dc2: 2}", "rtt=20ms", "clients=[dc1]", "vary leader=dc1,dc2")
	requireLatency(t, r.Points[0].Cases[0], "dc1", 1+1, 1+1)
	requireLatency(t, r.Points[1].Cases[0], "dc1", 20+20, 20+20)
}

// The YugabyteDB manual, "Global database".
func TestPreferredSitesOfAGlobalDatabase(t *testing.T) {
	p := ask(t, experiments.Catalog(), "raft", "sites={east: 2, central: 2, west: 1}",
		"rtt={east-central: 30ms, central-west: 40ms, east-west: 60ms}", "leader=[east, central]",
		"params.reads=lease", "params.check-quorum=true").Points[0]
	require.Equal(t, "Survives the loss of any one site.", p.Headline)
	requireLatency(t, p.Cases[0], "east", 1, 1+30)
	requireLatency(t, caseNamed(t, p, "central lost"), "east", 1, 1+60)

	east := caseNamed(t, p, "east lost")
	requireLatency(t, east, "east", 30, 30+40)
	require.Equal(t, []string{"central"}, east.Leaders)
	const shortestElection, heartbeat = 0.3, 0.1 // for a one-way delay of 30 ms
	require.Greater(t, east.Outage.Mean, shortestElection-heartbeat)
	require.Zero(t, caseNamed(t, p, "west lost").Outage.Mean)
	require.Equal(t, 1.0, caseNamed(t, p, "west cut off").Sites[2].Put.Failed)
}

// The MongoDB manual, "Replica Sets Distributed Across Two or More Data Centers".
func TestOnlyTheSmallerOfTwoSitesMayFail(t *testing.T) {
	p := ask(t, experiments.Catalog(), "raft", "sites={dc1: 2, dc2: 1}", "rtt=10ms").Points[0]
	require.Equal(t, "Survives the loss of any one server, and of dc2, but not of dc1.", p.Headline)
	lost := caseNamed(t, p, "dc1 lost")
	require.Equal(t, deployment.No, lost.Survives)
	require.Nil(t, lost.Outage)
	require.Contains(t, lost.Why, "no quorum")
	require.Contains(t, caseNamed(t, p, "dc1 cut off").Why, "only for the clients there")
}

// The DataStax manual, "Multiple datacenter write requests".
func TestLocalQuorumSurvivesWhatQuorumDoesNot(t *testing.T) {
	r := ask(t, experiments.Catalog(), "quorum", "sites={dc1: 3, dc2: 3}", "rtt=40ms", "params.read=local-quorum",
		"vary params.write=quorum,local-quorum")
	global, local := r.Points[0], r.Points[1]
	requireLatency(t, global.Cases[0], "dc1", 1+1, 1+40)
	require.Equal(t, deployment.ReadsOnly, caseNamed(t, global, "dc2 lost").Survives)
	require.Contains(t, caseNamed(t, global, "dc2 lost").Why, "no quorum")

	require.Equal(t, deployment.Site, local.Survives)
	requireLatency(t, local.Cases[0], "dc1", 1+1, 1+1)
	requireLatency(t, caseNamed(t, local, "dc1 lost"), "dc1", 40+1, 40+1)
	require.Positive(t, local.Cases[0].StaleReads)
}

// Patroni, issue 1915.
func TestTheOnlyCompleteCopyIsInTheLostSite(t *testing.T) {
	r := ask(t, experiments.Catalog(), "primary-backup", "sites={dc1: 2, dc2: 2, dc3: witness}", "rtt=10ms", "leader=dc1",
		"params.replication=semi-sync", "vary params.acks=1,2")
	one, two := r.Points[0], r.Points[1]
	requireLatency(t, one.Cases[0], "dc1", 1+1, 1+1)
	require.Equal(t, deployment.No, caseNamed(t, one, "dc1 lost").Survives)
	require.Contains(t, caseNamed(t, one, "dc1 lost").Why, "no complete copy")

	requireLatency(t, two.Cases[0], "dc1", 1+10, 1+10)
	require.Equal(t, deployment.Site, two.Survives)
	require.Zero(t, caseNamed(t, two, "dc1 lost").LostWrites)
}

// The CockroachDB manual, "When to Use ZONE vs. REGION Survival Goals".
func TestLearnersNeitherSlowWritesNorSaveTheHomeRegion(t *testing.T) {
	p := ask(t, experiments.Catalog(), "raft", "sites={home: {a: 1, b: 1, c: 1}, b: learner, c: learner}", "rtt=60ms", "leader=home").Points[0]
	require.Equal(t, "Survives the loss of any one zone, and of site b or site c, but not of home.", p.Headline)
	require.Equal(t, 3, p.Cases[0].Left)
	for _, name := range []string{"no fault", "home.b lost"} {
		requireLatency(t, caseNamed(t, p, name), "home", 1+1, 1+1)
		requireLatency(t, caseNamed(t, p, name), "c", 60+1, 60+1)
	}
}

// Kafka in two and a half data centers. min.insync.replicas counts the primary, and acks does not.
func TestMinimumOfReplicasInSync(t *testing.T) {
	r := ask(t, experiments.Catalog(), "primary-backup", "sites={dc1: 2, dc2: 2, dc3: witness}", "rtt=10ms", "params.strict=true",
		"vary params.acks=1,2")
	require.Equal(t, deployment.Site, r.Points[0].Survives)
	for _, name := range []string{"dc1 lost", "dc2 lost"} {
		row := caseNamed(t, r.Points[1], name)
		require.Equal(t, deployment.No, row.Survives)
		require.Zero(t, row.LostWrites)
	}
}

// The MongoDB manual, "Mitigate Performance Issues with PSA Replica Set".
func TestPrimarySecondaryAndArbiter(t *testing.T) {
	r := ask(t, experiments.Catalog(), "primary-backup", "sites={a: 1, b: 1, c: witness}", "rtt=10ms", "vary params.strict=true,false")
	require.Equal(t, deployment.No, caseNamed(t, r.Points[0], "b lost").Survives)
	require.Equal(t, deployment.Yes, caseNamed(t, r.Points[1], "b lost").Survives)
}

func TestAsynchronousReplicationLosesWrites(t *testing.T) {
	p := ask(t, experiments.Catalog(), "primary-backup", "sites={a: 1, b: 1, c: witness}", "rtt=10ms", "params.replication=async").Points[0]
	require.Contains(t, p.Headline, "Acknowledged writes are lost")
	require.Positive(t, caseNamed(t, p, "a lost").LostWrites)
	require.Zero(t, caseNamed(t, p, "b lost").LostWrites)
	require.Equal(t, "writes lost per run", p.Table().Columns[6].Name)
}

// A failover that takes longer than the usual run is no lasting outage. The store also declares nothing that the test could
// take the length of a run from.
func TestOwnStoreWithASlowFailover(t *testing.T) {
	long.Only(t, "slow elections need long runs")
	own := raft.Protocol()
	own.Name = "mine"
	own.Operations = nil
	build := own.Build
	own.Build = func(params any, nodes int) (declare.Instance, error) {
		in, err := build(params, nodes)
		return declare.Instance{New: in.New, Promises: in.Promises}, err
	}
	c, err := experiments.With(own)
	require.NoError(t, err)

	const shortestElection, heartbeat = 4.0, 0.5
	p := ask(t, c, "mine", "params={election-min: 4s, election-max: 6s, heartbeat: 500ms}").Points[0]
	require.Equal(t, deployment.Server, p.Survives, p.Headline)
	require.Greater(t, caseNamed(t, p, "leader lost").Outage.Mean, shortestElection-heartbeat-0.5)
}

// ZooKeeper's manual, "Observers".
func TestRemoteLearnerServesStaleReads(t *testing.T) {
	for _, protocol := range []string{"raft", "etcdraft"} {
		p := ask(t, experiments.Catalog(), protocol, "sites={home: 3, far: learner}", "rtt=100ms", "params.reads=stale").Points[0]
		requireLatency(t, p.Cases[0], "far", 1, 100+1)
		require.Equal(t, deployment.ReadsOnly, caseNamed(t, p, "home lost").Survives)
		cut := caseNamed(t, p, "far cut off")
		require.Zero(t, cut.Sites[1].Get.Failed)
		require.Positive(t, cut.StaleReads)
	}
}

func TestServersThatMayBeLostAtOnce(t *testing.T) {
	r := ask(t, experiments.Catalog(), "quorum", "sites={dc: 5}", "params.write=one", "vary params.read=one,quorum")
	require.Equal(t, 5-1, r.Points[0].AtOnce)
	require.Equal(t, 5-3, r.Points[1].AtOnce)
}

func TestOrderOfTheSitesDoesNotDecideWhatSurvives(t *testing.T) {
	for _, sites := range []string{"{a: 1, b: 2, c: witness}", "{b: 2, a: 1, c: witness}"} {
		p := ask(t, experiments.Catalog(), "primary-backup", "sites="+sites, "rtt=20ms", "params.replication=semi-sync").Points[0]
		require.Equal(t, "Survives the loss of any one server, and of site a or site c, but not of site b.", p.Headline)
	}
}

func TestVotersAreCountedOnTheSideOfTheClients(t *testing.T) {
	p := ask(t, experiments.Catalog(), "raft", "sites={dc1: 3, dc2: 2}", "rtt=20ms", "clients=[dc1]", "leader=dc2").Points[0]
	for name, left := range map[string]int{"dc1 cut off": 3, "dc2 cut off": 3, "dc1 lost": 2} {
		require.Equal(t, left, caseNamed(t, p, name).Left, name)
	}
}

// The heartbeat is much slower than the writes, so the time since the last write decides when the followers time out.
func TestOutageIsThatOfTheUsualLoad(t *testing.T) {
	long.Only(t, "it runs two tests with long timers")
	outage := func(sets ...string) float64 {
		p := ask(t, experiments.Catalog(), "cockroachdb", sets...).Points[0]
		return caseNamed(t, p, "leader lost").Outage.Mean
	}
	// A rate of the user's own is never lowered. This one is the default, for the three clients together.
	require.Equal(t, outage("clients.rate=30/s"), outage())
}
