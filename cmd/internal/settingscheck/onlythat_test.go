package settingscheck

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
)

func readText(t *testing.T, text string, sets ...string) *scenario.Scenario {
	t.Helper()
	s, err := experiments.Catalog().Read("test.yaml", []byte(text), sets...)
	require.NoError(t, err)
	return s
}

// changedClients returns the settings of the clients that only one of two scenarios has.
func changedClients(before, after *scenario.Scenario) (removed, added []string) {
	old := leavesOf(before.Document().Get("clients"), "")
	now := leavesOf(after.Document().Get("clients"), "")
	removed = slices.DeleteFunc(slices.Clone(old), func(set string) bool { return slices.Contains(now, set) })
	added = slices.DeleteFunc(now, func(set string) bool { return slices.Contains(old, set) })
	return removed, added
}

const raftWithClients = "protocol: raft\nnodes: 3\nduration: 5s\nclients: "

func TestOneSettingOfTheClientsChangesOnlyThat(t *testing.T) {
	const inFull = "{count: 2, timeout: 1s, workload: {loop: open, rate: 5/s}}"
	for _, c := range []struct{ clients, set, removed, added string }{
		{"3", "clients={count: 3, timeout: 100ms}", "timeout=250ms", "timeout=100ms"},
		{"{count: 2}", "clients.timeout=100ms", "timeout=250ms", "timeout=100ms"},
		{"{count: 2, workload: {think: 5ms}}", "clients.timeout=100ms", "timeout=250ms", "timeout=100ms"},
		{"{count: 2, timeout: 100ms}", "clients.workload.rate=7/s", "workload.rate=10/s", "workload.rate=7/s"},
		{inFull, "clients.rate=14/s", "workload.rate=5/s", "workload.rate=7/s"},
		{inFull, "clients.reads=90%", "", "workload.mix.get=90 workload.mix.put=10"},
		{inFull, "clients.workload=null", "workload.loop=open workload.rate=5/s", ""},
	} {
		text := raftWithClients + c.clients
		rewritten, err := experiments.Catalog().Rewritten(nil, "test.yaml", text, []string{c.set}, false)
		require.NoError(t, err)
		for _, after := range []*scenario.Scenario{readText(t, text, c.set), readText(t, rewritten)} {
			removed, added := changedClients(readText(t, text), after)
			assert.ElementsMatch(t, strings.Fields(c.removed), removed, "%v", c)
			assert.ElementsMatch(t, strings.Fields(c.added), added, "%v", c)
		}
	}
}

func TestFlagForTheNumberOfClientsChangesOnlyThat(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, clients := range []string{"2", "{count: 2, timeout: 100ms, reads: 90%}", "{count: 2, timeout: 1s, workload: {think: 5ms}}"} {
		text := raftWithClients + clients
		require.NoError(t, os.WriteFile("own.yaml", []byte(text), 0o644))
		removed, added := changedClients(readText(t, text), readShown(t, "own.yaml --clients 4"))
		assert.Equal(t, []string{"count=2"}, removed, clients)
		assert.Equal(t, []string{"count=4"}, added, clients)
	}
}

func TestRewrittenClientsStillFollowTheNetwork(t *testing.T) {
	rewritten, err := experiments.Catalog().Rewritten(nil, "test.yaml", raftWithClients+"3", []string{"clients.count=5"}, false)
	require.NoError(t, err)
	removed, added := changedClients(readText(t, raftWithClients+"5", "network=wan"), readText(t, rewritten, "network=wan"))
	assert.Empty(t, removed)
	assert.Empty(t, added)
}

func TestClientsInFullGetNoReadyMadeSetting(t *testing.T) {
	own := readText(t, raftWithClients+"{count: 3, timeout: 250ms, workload: {loop: closed}}")
	assert.Equal(t, "{count: 3, timeout: 250ms, workload: {loop: closed}}", own.Document().Get("clients").Typable())

	saved := readText(t, raftWithClients+"{count: 3, timeout: 250ms}", "defaults=0.13.0", "duration=50ms")
	assert.Equal(t, "{count: 3, timeout: 250ms}", saved.Document().Get("clients").Typable())
}

func TestExpandedClientsWithATraceAreNotExpandedAgain(t *testing.T) {
	s := readText(t, raftWithClients+`{count: 1, timeout: 100ms, trace: "time,operation,key\n1,put,a\n"}`, "clients.retry=null")
	text, err := s.ResolvedText()
	require.NoError(t, err)
	again := readText(t, text)
	assert.True(t, again.Clients.Tokens)
	assert.Nil(t, again.Clients.Retry)
}

// timersOf returns the parameters of a scenario that are durations, in milliseconds.
func timersOf(s *scenario.Scenario, names ...string) map[string]float64 {
	timers := map[string]float64{}
	for _, name := range names {
		seconds, _ := document.ParamsFormulaic(s.Params)[document.Identifier(name)].(float64)
		timers[name] = document.Rounded(1000*seconds, 9)
	}
	return timers
}

func TestDerivedTimersFollowThoseThatAreSet(t *testing.T) {
	type ms = map[string]float64
	// On the WAN, a timer that follows nothing is five times its default.
	for _, c := range []struct {
		protocol, network, set string
		want                   ms
		heading                string
	}{
		{"raft", "wan", "election-min=300ms", ms{"election-max": 600, "heartbeat": 100}, "election-max and heartbeat fitted to election-min"},
		{"raft", "lan", "election-min=900ms", ms{"election-max": 1800, "heartbeat": 300}, "election-max and heartbeat fitted to election-min"},
		{"raft", "wan", "election-max=600ms", ms{"election-min": 300, "heartbeat": 100}, "election-min and heartbeat fitted to election-max"},
		{"raft", "wan", "election-max=2s", ms{"election-min": 750, "heartbeat": 250}, "election-min and heartbeat scaled 5 times"},
		{"raft", "wan", "heartbeat=100ms", ms{"election-min": 750, "election-max": 1500}, "election-min and election-max scaled 5 times"},
		{"raft", "lan", "heartbeat=100ms", ms{"election-min": 150, "election-max": 300}, ""},
		{"raft", "lan", "heartbeat=200ms", ms{"election-min": 600, "election-max": 1200}, "election-min and election-max fitted to heartbeat"},
		{"etcdraft", "wan", "election-min=300ms", ms{"heartbeat": 100, "tick": 10}, "heartbeat and tick fitted to election-min"},
		{"etcdraft", "wan", "heartbeat=10ms", ms{"election-min": 750, "tick": 10}, "tick fitted to heartbeat"},
		{"etcdraft", "lan", "tick=100ms", ms{"election-min": 300, "heartbeat": 100}, "election-min and heartbeat fitted to tick"},
		{"primary-backup", "wan", "timeout=240ms", ms{"ping": 60}, "ping fitted to timeout"},
		{"primary-backup", "wan", "timeout=1h", ms{"ping": 250}, "ping scaled 5 times"},
		{"primary-backup", "lan", "ping=1s", ms{"timeout": 4000}, "timeout fitted to ping"},
		{"primary-backup", "wan", "lease=240ms", ms{"ping": 80, "timeout": 1000}, "ping fitted to lease"},
		{"abd", "wan", "timeout=400ms", ms{"resend": 40}, "resend fitted to timeout"},
		{"abd", "lan", "resend=2s", ms{"timeout": 20_000}, "timeout fitted to resend"},
	} {
		starter, err := experiments.Catalog().Starter(c.protocol)
		require.NoError(t, err)
		network := "network=" + c.network
		set := "params." + c.set
		inFile, err := document.Rewritten("test.yaml", starter, []string{set})
		require.NoError(t, err)
		varied := readText(t, starter, network, "vary."+strings.Replace(set, "=", "=[", 1)+"]")
		point, err := varied.At(varied.Vary.Point(0))
		require.NoError(t, err)

		for _, s := range []*scenario.Scenario{readText(t, starter, network, set), readText(t, inFile, network), point} {
			assert.Equal(t, c.want, timersOf(s, slices.Collect(maps.Keys(c.want))...), "%v", c)
			assert.NotContains(t, s.Choices(), "timers scaled 5 times")
			if c.heading != "" {
				assert.Contains(t, s.Choices(), c.heading)
			}
		}
	}
}

func TestTimersBetweenTwoThatAreSet(t *testing.T) {
	const raft = "{protocol: raft, nodes: 3, duration: 1s, network: wan, timers: auto}"
	s := readText(t, raft, "params.heartbeat=100ms", "params.election-max=160ms")
	assert.Equal(t, map[string]float64{"election-min": 130}, timersOf(s, "election-min"))

	s = readText(t, raft, "params.heartbeat=100ms", "params.election-min=150ms")
	assert.Equal(t, map[string]float64{"election-max": 300}, timersOf(s, "election-max"))

	s = readText(t, raft, "params.heartbeat=100ms", "params.election-min=150ms", "defaults=0.13.0")
	assert.Equal(t, map[string]float64{"election-max": 5 * 300}, timersOf(s, "election-max"))

	s = readText(t, "{protocol: raft, nodes: 3, duration: 1s, params: {election-timeout: 1s}}", "params.election-min=3s")
	assert.Equal(t, map[string]float64{"election-max": 6000, "heartbeat": 1000}, timersOf(s, "election-max", "heartbeat"))

	_, err := experiments.Catalog().Read("test.yaml", []byte(raft), "params.heartbeat=1s", "params.election-min=1s")
	assert.Error(t, err, "the user's own timers contradict each other")
}

func TestSweepOfTheHeartbeatKeepsOneElectionTimeout(t *testing.T) {
	s := readText(t, "{protocol: raft, nodes: 3, timers: auto, clients: 3, vary: {params.heartbeat: [50ms, 200ms]}}")
	for i := range s.Vary.Size() {
		at, err := s.At(s.Vary.Point(i))
		require.NoError(t, err)
		assert.Equal(t, map[string]float64{"election-min": 3 * 200}, timersOf(at, "election-min"))
	}
}

func TestAliasActsInAFileAsInAnOverride(t *testing.T) {
	for _, c := range []struct {
		system, replaced, alias string
		want                    map[string]string
	}{
		{"patroni", "params.ping", "loop_wait=2", map[string]string{"params.ping": "2s", "params.lease": "12s"}},
		{"patroni", "params.retry_timeout", "retry_timeout=3", map[string]string{"params.lease": "13s"}},
		{"patroni", "params.replication", "synchronous_mode=on", map[string]string{"params.replication": `"sync"`}},
		{"cassandra", "params.read", "read=one", map[string]string{"params.repair": "false"}},
		{"cassandra", "params.timeout", "write_request_timeout=500", map[string]string{"params.hand-off": "250ms"}},
		{"redis-sentinel", "params.timeout", "down-after-milliseconds=400", map[string]string{"params.ping": "400ms"}},
		{"etcd", "params.reads", "consistency=s", map[string]string{"params.reads": `"stale"`}},
	} {
		byFlag, _, err := experiments.Catalog().Open(c.system, "params."+c.alias)
		require.NoError(t, err)
		assertValues(t, byFlag, c.want)

		text, err := document.Rewritten("test.yaml", byFlag.Source(), []string{c.replaced + "=null", "params." + c.alias})
		require.NoError(t, err)
		assert.Equal(t, byFlag.Params, readText(t, text).Params, "%v", c)
	}
}

func TestLeaseOfPatroniIsTheSumOfItsTwoSettings(t *testing.T) {
	t.Chdir(t.TempDir())
	for flags, lease := range map[string]string{
		"":                                       "20s",
		"--retry_timeout 5 --loop_wait 2":        "7s",
		"--loop_wait 2 --retry_timeout 5":        "7s",
		"--loop_wait 2 --set params.lease=9s":    "9s",
		"--ttl 40 --set params.lease=null":       "",
		"--set params.ping=1s --retry_timeout 4": "5s",
	} {
		assertValues(t, readShown(t, "patroni "+flags), map[string]string{"params.lease": lease})
	}
	s, _, err := experiments.Catalog().Open("patroni", "retry_timeout=5", "vary.params.loop_wait=[1, 2]")
	require.NoError(t, err)
	at, err := s.At(s.Vary.Point(1))
	require.NoError(t, err)
	assertValues(t, at, map[string]string{"params.lease": "7s"})

	for _, both := range []string{"params.lease=20s", "params.synchronous_mode=on"} {
		text, err := document.Rewritten("test.yaml", s.Source(), []string{both})
		require.NoError(t, err)
		_, err = experiments.Catalog().Read("test.yaml", []byte(text))
		assert.ErrorContains(t, err, "the same setting", both)
	}
}

func TestMisleadingNetworksAreRefusedUnlessSaved(t *testing.T) {
	const raft = "protocol: raft\nduration: 1s\n"
	for keys, path := range map[string]string{
		"sites: {london: 1, tokyo: 1, sydney: 1}":                              "$.sites",
		"sites: [us-east-1, us-west-2, home]":                                  "$.sites",
		"sites: [a, b, c]\nrtt: 20ms\nnetwork: {jitter: 'normal(0ms, 10ms)'}":  "$.network.jitter",
		"sites: [a, b, c]\nrtt: 20ms\nnetwork: {jitter: 'uniform(-5ms, 5ms)'}": "$.network.jitter",
		`regions: ["east\x1b[31m", west]`:                                      "$.regions[0]",
		`regions: [east, west]` + "\n" + `clients: {regions: ["west\nnorth"]}`: "$.clients.regions[0]",
		"sites: {home: 3}":                         "",
		"sites: [us-east-1, us-west-2, eu-west-1]": "",
		"sites: [a, b, c]\nrtt: 20ms\nnetwork: {jitter: 'normal(10ms, 2ms)'}": "",
		"regions: [São Paulo, 東京]":                                            "",
	} {
		_, err := experiments.Catalog().Read("test.yaml", []byte(raft+keys))
		if path == "" {
			assert.NoError(t, err)
		} else {
			assert.ErrorContains(t, err, path+": ")
		}
		_, err = experiments.Catalog().ReadSaved("test", raft+keys, nil, nil)
		assert.NoError(t, err)
	}
}

func TestFaultFlagsHitWhatTheyName(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("cities.yaml", []byte("{protocol: raft, regions: [São Paulo, Zürich, Oslo], duration: 3s}"), 0o644))
	const sites = "raft --sites a=2,b=1,c=1 --rtt 5ms --clients a " // the client is node 4
	for args, want := range map[string]string{
		"raft --pause leader@2s+1s":          "kind=pause at=2s for=1s node=leader",
		"raft --isolate 0,1@2s":              "kind=isolate at=2s nodes=[0,1]",
		"kv --clients 1 --isolate 0@2s":      "kind=partition at=2s from=[0] to=[1]",
		"kv --isolate 1@2s":                  "kind=isolate at=2s node=1",
		"kv --partition n2@2s":               "kind=isolate at=2s node=2",
		sites + "--isolate a@2s":             "kind=partition at=2s from=[0,1,4] to=[2,3]",
		sites + "--isolate a,b@2s":           "kind=partition at=2s from=[0,1,4] to=[2,3] kind=partition at=2s from=[2] to=[0,1,3,4]",
		"cities.yaml --crash Zürich@1s":      "kind=crash at=1s zone=Zürich",
		"cities.yaml --pause 'São Paulo@1s'": "kind=pause at=1s zone=SãoPaulo",
	} {
		var got []string
		for _, fault := range readShown(t, args).Document().Get("faults").Items {
			for _, set := range leavesOf(fault, "") {
				got = append(got, strings.NewReplacer(" ", "", `"`, "").Replace(set))
			}
		}
		assert.ElementsMatch(t, strings.Fields(want), got, args)
	}
}

func TestFailuresThatAreTooRareAreRefusedAsSuch(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, rates := range []string{"server=1h/400y", "server.mttr=1h,server.mtbf=400y", "server=400y/1h"} {
		assert.Contains(t, invoke("show", "raft", "--failures", rates).stderr, "less than 292 years")
	}
	assert.False(t, invoke("show", "raft", "--failures", "server=1h/290y").refused())
}

func TestErrorAboutAFlagSpeaksOfThatFlag(t *testing.T) {
	t.Chdir(t.TempDir())
	long := "--sites " + strings.Repeat("a", 40) + "=1," + strings.Repeat("b", 40) + "=x"
	for _, command := range []string{"run", "sweep", "hunt", "trace", "show", "stress", "compare abd"} {
		for _, flag := range []string{"--crash 7", "--pause 0@5", "--isolate leadr", "--loss 200%", "--failures server=1h/0s", long} {
			o := invoke(argsOf(command + " raft " + flag)...)
			require.True(t, o.refused())
			assert.True(t, strings.HasPrefix(o.stderr, flag+": got "), o.stderr)
			assert.NotRegexp(t, `\$\.|faults\[|\^`, o.stderr)
		}
	}
	assert.Regexp(t, `^--fanout -1: got -1, [^$]*$`, invoke("run", "gossip", "--fanout", "-1").stderr)
	assert.Regexp(t, `^--nodes 3,0: got 0, [^$]*$`, invoke("sweep", "raft", "--nodes", "3,0").stderr)
	assert.Contains(t, invoke("run", "raft", "--set", "faults[]={crash: 7}").stderr, "$.faults[0].node", "the user has typed keys")
}

func TestDiagramLabelsAPartitionWithTheUsersWords(t *testing.T) {
	t.Chdir(t.TempDir())
	o := invoke(argsOf("trace raft --duration 3s --format svg --partition 0/1@2s+300ms --isolate 2@2500ms+300ms " +
		"--set 'faults[]={partition: [[0], [2]], name: cut-cable, at: 1s, for: 300ms}' --from 0s --to 3s")...)
	require.Zero(t, o.code, o.stderr)
	assert.Contains(t, o.stdout, "partition {n0} | {n1}")
	assert.Contains(t, o.stdout, "partition cut-cable")
	assert.NotRegexp(t, `(cut|isolate)-\d+\b[^:;)]`, strings.ReplaceAll(o.stdout, "var(--cut", ""))
}
