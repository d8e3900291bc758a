package command

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/scenarios/aliases"
	"lightcone/experiments"
	"lightcone/internal/testkit/long"
)

// inOwnWords runs a command line, and returns its exit code and all its output with single spaces.
func inOwnWords(t *testing.T, line string) (int, string) {
	t.Helper()
	code, out, errs := lightcone(t, strings.Fields(line)...)
	return code, strings.Join(strings.Fields(out+" "+errs), " ")
}

// expandedText returns a scenario in full, as show prints it.
func expandedText(t *testing.T, args string) string {
	t.Helper()
	code, out, errs := lightcone(t, strings.Fields("show "+args+" --expand")...)
	require.Zero(t, code, errs)
	return out
}

func digestOfLine(t *testing.T, line string) string {
	t.Helper()
	_, out := inOwnWords(t, line)
	digest := regexp.MustCompile(`digest \w{16}`).FindString(out)
	require.NotEmpty(t, digest, out)
	return digest
}

func TestAliasesMeanOurNames(t *testing.T) {
	inEmptyDir(t)
	for theirs, ours := range map[string]string{
		"patroni --set ttl=20":                              "patroni --set params.timeout=20s",
		"patroni --set params.ttl=1m --set loop_wait=2.5":   "patroni --set params.timeout=1m --set params.ping=2.5s",
		"redis-sentinel --set down-after-milliseconds=5000": "redis-sentinel --set params.timeout=6s",
		"kafka --set broker.session.timeout.ms=4000":        "kafka --set params.timeout=4s",
		"kafka --set params.broker.session.timeout.ms=4s":   "kafka --set params.timeout=4s",
		"cassandra --set write_request_timeout=500":         "cassandra --set params.timeout=500ms",
		"etcd --set election-timeout=2000":                  "etcd --set params.election-timeout=2s",
		"etcd --set heartbeat-interval=250":                 "etcd --set params.heartbeat=250ms --set params.tick=250ms",
		"kafka --acks 1":                                    "kafka --set params.replication=async",
		"kafka --set min.insync.replicas=2":                 "kafka --set params.strict=true",
		"kafka --set replication.factor=5":                  "kafka --nodes 5",
		"patroni --set synchronous_mode=on":                 "patroni --set params.replication=sync",
		"etcd":                                              "etcd --set params.tick=100ms",
		"patroni --crash etcd":                              "patroni --crash 0,1,2",
		"patroni --crash witnesses,1,master":                "patroni --crash 0,2,1,primary",
		"patroni --partition etcd/replica":                  "patroni --partition 0,1,2/backup",
		"redis-sentinel --partition sentinels":              "redis-sentinel --partition 0,1,2",
		"cockroachdb --crash leaseholder":                   "cockroachdb --crash leader",
		"raft --crash all":                                  "raft --crash 0,1,2",

		"primary-backup --set params.witnesses=3 --nodes 5 --crash witnesses": "primary-backup --set params.witnesses=3 --nodes 5 --crash 0,1,2",
		"raft --sites a=2,b=witness --rtt 2ms --crash witnesses,0":            "raft --sites a=2,b=witness --rtt 2ms --crash 2,0",
	} {
		unquoted := func(args string) string { return strings.ReplaceAll(expandedText(t, args), `"`, "") }
		assert.Equal(t, unquoted(ours), unquoted(theirs), theirs)
	}
	assert.Contains(t, expandedText(t, "patroni --sites etcd=1,b=1 --rtt 2ms --crash etcd"), "zone: etcd", "a site wins")
	assert.Contains(t, expandedText(t, "patroni --set faults[0].kind=pause --set faults[0].node=etcd --set faults[0].at=5s"), "nodes: [0, 1, 2]")
	assert.NotContains(t, expandedText(t, "etcdraft --set params.heartbeat=100ms"), "tick:", "the plain protocol keeps its own tick")
}

func TestEveryBuiltInAliasWorks(t *testing.T) {
	catalog := experiments.Catalog()
	systems := 0
	for _, study := range catalog.Unlisted() {
		if !strings.Contains(string(study.Scenario()), "\naliases:") {
			continue
		}
		systems++
		s, _, err := catalog.Open(study.Name())
		require.NoError(t, err)
		for _, a := range aliases.Of(s.Written()) {
			if a.IsRole {
				_, err := s.With("faults=[{crash: " + a.Name + "}]")
				assert.NoError(t, err, a.Name)
			} else if _, err := s.With(a.Name + "=1"); err != nil {
				assert.NotContains(t, err.Error(), "unknown key", a.Name)
			}
		}
	}
	assert.Equal(t, 6, systems)
}

func TestNamesThatNeedATranslationAreRefused(t *testing.T) {
	inEmptyDir(t)
	_, out := inOwnWords(t, "stress kafka --set params.acks=1")
	assert.Contains(t, out, "params.replication=async")

	long.Only(t, "each error searches for a command line to offer")
	for line, want := range map[string]string{
		"run kafka --acks 0 --set params.strict=true":                             "acks=0 has no equivalent",
		"run kafka --acks 1 --set params.strict=true":                             "async replication",
		"sweep kafka --vary acks=0,all":                                           "acks=0 has no equivalent",
		"run kafka --set min.insync.replicas=3":                                   "params.strict=true",
		"run redis-sentinel --set params.min-replicas-to-write=1":                 "no equivalent",
		"run patroni --set synchronous_mode=quorum":                               "params.standbys=0",
		"run patroni --ttl 99999999999":                                           "too large",
		"run cockroachdb --set COCKROACH_RAFT_ENABLE_CHECKQUORUM=false":           "params.reads=read-index",
		"run patroni --set aliases.ttl.as=$+":                                     "a formula for as",
		"run patroni --set aliases.ttl.limits.timeout=x":                          "two formulas for each limit",
		"run patroni --set ttl=20 --set params.timeout=25s":                       "both ttl and timeout",
		"sweep patroni --vary ttl=20,40 --set params.timeout=25s":                 "both timeout and ttl",
		"run raft --crash witnesses":                                              "no such servers",
		"run raft --set aliases.x.unit=1s":                                        "exactly one of param, hint and role",
		"run raft --set aliases.x.role=leader --set aliases.x.unit=1s":            "a unit without param",
		"run raft --set aliases.x.parameter=heartbeat":                            "unknown key parameter",
		"run raft --set aliases=3":                                                "a mapping from names",
		"compare etcd etcd":                                                       "got etcd twice",
		"show redis-sentinel --set params.strict=true --expand":                   "async replication",
		"show kafka --set params.strict=true --set params.acks=1 --set lease=1ms": "params.lease",
	} {
		code, out := inOwnWords(t, line)
		assert.Equal(t, 2, code, line)
		assert.Contains(t, out, want, line)
		assert.NotContains(t, out, "want at least 4 nodes", line)
	}
	assert.Contains(t, expandedText(t, "kafka --set params.strict=true --set params.acks=1"), "acks: 1")
	assert.Contains(t, expandedText(t, "kafka --set params.replication=semi-sync --set params.acks=1"), "acks: 1")
}

func TestAliasesWorkInACopy(t *testing.T) {
	inEmptyDir(t)
	_, text, _ := lightcone(t, "show", "patroni")
	require.NoError(t, os.WriteFile("mine.yaml", []byte(strings.Replace(text, "timeout: 30s", "ttl: 25", 1)), 0o644))
	require.NoError(t, os.WriteFile("both.yaml", []byte(strings.Replace(text, "params:\n", "params:\n  ttl: 25\n", 1)), 0o644))

	assert.Contains(t, expandedText(t, "mine.yaml"), "timeout: 25s")
	assert.Contains(t, expandedText(t, "mine.yaml --set ttl=40"), "timeout: 40s")
	_, out := inOwnWords(t, "show mine.yaml --set params.timeout=40s")
	assert.Contains(t, out, "timeout: 40s")
	assert.NotContains(t, out, "ttl: 25")
	_, out = inOwnWords(t, "run both.yaml")
	assert.Contains(t, out, "both ttl and timeout")
}

func TestTickFollowsTheHeartbeat(t *testing.T) {
	inEmptyDir(t)
	const run = "run etcd --duration 3s --set params.heartbeat="
	assert.NotEqual(t, digestOfLine(t, run+"200ms"), digestOfLine(t, run+"250ms"))
	_, out := inOwnWords(t, "show etcd --nodes 5")
	assert.Contains(t, out, "tick: heartbeat", "a copy follows it too")
}

func TestSetupSaysWhichHolderOfARoleIsHit(t *testing.T) {
	inEmptyDir(t)
	for line, want := range map[string]string{
		"run patroni --crash views":             `target: one of the 3 witnesses, the leading one \(n[012]\)`,
		"run kafka --partition follower":        `target: one of the backups \(n[45]\)`,
		"sweep raft --crash follower --seeds 2": `target: one of the followers [^(]`,
	} {
		_, out := inOwnWords(t, line+" --duration 6s")
		assert.Regexp(t, want, out, line)
	}
	_, out := inOwnWords(t, "run patroni --crash standby --duration 6s")
	assert.NotContains(t, out, "target:", "there is only one")

	// The node that the line names is the one that crashes in the trace.
	const run = "run raft --nodes 5 --duration 2s --crash "
	_, out = inOwnWords(t, run+"follower")
	named := regexp.MustCompile(`followers \((n\d)\)`).FindStringSubmatch(out)
	require.NotNil(t, named, out)
	_, trace := inOwnWords(t, "trace raft --nodes 5 --duration 2s --crash follower")
	assert.Regexp(t, named[1]+` crashes|crash `+named[1], trace)

	long.Only(t, "two stress tests")
	for _, more := range []string{"", " --vary ttl=25,30"} {
		_, out = inOwnWords(t, "stress patroni --crash views --seeds 2"+more)
		assert.Contains(t, out, "target: one of the 3 witnesses, the leading one")
	}
}

func TestNamingAllWitnessesGivesNoWarning(t *testing.T) {
	inEmptyDir(t)
	_, out := inOwnWords(t, "run -v --duration 4s patroni --crash 0,1,2@2s+1s")
	assert.NotContains(t, out, "no replica")

	long.Only(t, "three more runs with reports")
	for args, isWarned := range map[string]bool{
		"patroni --crash 0,1@2s+1s":        true,
		"primary-backup --crash witnesses": false,
		"primary-backup --crash 0":         true,
	} {
		_, out := inOwnWords(t, "run -v --duration 4s "+args)
		assert.Equal(t, isWarned, strings.Contains(out, "no replica"), args)
	}
}

func TestReproWithAliasesReplays(t *testing.T) {
	long.Only(t, "minimizes a failure")
	inEmptyDir(t)
	code, out := inOwnWords(t, "sweep redis-sentinel --vary down-after-milliseconds=2000,3000 --crash master --seeds 2 --duration 20s "+
		"--set params.lag=1s --set checks=[linearizable] -o swept")
	require.Equal(t, 1, code, out)
	repros, _ := filepath.Glob("swept/repro-*.json")
	require.NotEmpty(t, repros)
	_, out = inOwnWords(t, "replay "+repros[0])
	assert.Contains(t, out, "linearizable")
	assert.NotContains(t, out, "differs")
	code, out = inOwnWords(t, "replay "+repros[0]+" --set min-replicas-to-write=1")
	assert.Equal(t, 2, code)
	assert.Contains(t, out, "no equivalent")
}

func TestCompareTakesSystemsAndFiles(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("slow.yaml", []byte("protocol: raft\nnodes: 5\nclients: 3\nnetwork: lan\ndisk: 2ms\nseeds: 7\n"), 0o644))
	code, out := inOwnWords(t, "compare patroni raft slow.yaml --set ttl=25 --duration 2s --seeds 2 -o mixed")
	require.Zero(t, code, out)
	assert.Contains(t, out, "nodes 2 replicas + 3 witnesses 3 servers 5 servers")
	assert.Contains(t, out, "disk - - disk latency of 2ms")
	assert.Contains(t, out, "patroni: This is a model of")
	_, saved := inOwnWords(t, "show mixed/study.yaml")
	assert.Contains(t, saved, "timeout: 25s")

	long.Only(t, "runs that outlast the failover of Patroni")
	assert.Equal(t, digestOfLine(t, "sweep mixed/study.yaml"), regexp.MustCompile(`digest \w{16}`).FindString(out))
	code, out = inOwnWords(t, "compare etcd patroni --crash leader --seeds 2")
	require.Zero(t, code, out)
	assert.Contains(t, out, "mean (95 % CI) etcd patroni")
	assert.Contains(t, out, "etcd: This is a model of")
	assert.NotContains(t, out, "can end before the failover")
	assert.Regexp(t, `longest outage [\d.]+ s \S+ [\d.]+ s`, out, "both have recovered")
}

func TestDependentValuesFollowAnAlias(t *testing.T) {
	quoted := goalInput(t, "quoted.yaml")
	inEmptyDir(t)
	for args, want := range map[string]string{
		"patroni --ttl 60 --loop_wait 20":                    "lease: 30s", // loop_wait + retry_timeout
		"patroni --set params.lease=25s --loop_wait 5":       "lease: 25s",
		"redis-sentinel --down-after-milliseconds 400":       "ping: 400ms",
		"cassandra --set write_request_timeout=1000":         "hand-off: 500ms",
		"cassandra --set params.read=ONE":                    "repair: false",
		"cassandra --set read=ONE --set params.repair=true":  "repair: true",
		"cassandra --set params.read=LOCAL_QUORUM --nodes 5": "read: 2",
		"cassandra --set params.write=LOCAL_ONE":             "write: 1",
		quoted:                                               "timeout: 25s",
	} {
		assert.Contains(t, expandedText(t, args), want, args)
	}
	assert.NotContains(t, expandedText(t, "cassandra --set params.read=ALL"), "repair: false")
}

func TestSettingsThatTheRealSystemRejectsGetAWarning(t *testing.T) {
	long.Only(t, "writes the reports of several runs")
	inEmptyDir(t)
	for args, want := range map[string]string{
		"patroni --ttl 20":              "loop_wait + 2 * retry_timeout",
		"patroni --ttl 12":              "below 20 s",
		"etcd --heartbeat-interval 500": "five heartbeats",
		"etcd --election-timeout 60000": "more than 50 s",
	} {
		_, out := inOwnWords(t, "run "+args)
		assert.Contains(t, out, want, args)
	}
	for _, args := range []string{"patroni --ttl 60 --loop_wait 20", "etcd --heartbeat-interval 200"} {
		_, out := inOwnWords(t, "run "+args)
		assert.NotContains(t, out, "warning", args)
	}
}

// Sentinel counts from the first ping that is left unanswered.
func TestSentinelOutlastsAPauseBelowItsLimit(t *testing.T) {
	long.Only(t, "sweeps twice")
	inEmptyDir(t)
	const paused = "redis-sentinel --set faults[0].kind=pause --set faults[0].node=master --set faults[0].at=20s --set faults[0].for=8.5s --duration 1m"
	assert.Equal(t, []float64{1, 0}, meansOf(t, paused+" --vary down-after-milliseconds=5000,9000 --seeds 20", "promotions"))
}
