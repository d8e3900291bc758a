package command

import (
	"encoding/csv"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/deployment"
	"lightcone/internal/testkit/long"
)

const gapReason = "The real one differs"

// writeGap writes a short scenario of Raft with one entry under not-modeled, which keys completes.
func writeGap(t *testing.T, keys string) {
	t.Helper()
	text := "protocol: raft\nnodes: 3\nnetwork: lan\nclients: 1\nduration: 4s\nnot-modeled:\n  - {why: " + gapReason + "., " + keys + "}\n"
	require.NoError(t, os.WriteFile("gap.yaml", []byte(text), 0o600))
}

// oneLine undoes the wrapping of a command's output.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func TestRunNamesAGapOnlyIfItTouchesIt(t *testing.T) {
	inEmptyDir(t)
	const sites = " --sites a=1,b=1,c=1 --rtt 2ms --leader a"
	const twoSites = " --sites a=3,b=3 --rtt 2ms"
	for _, c := range []struct{ name, entry, touches, avoids string }{
		{"kind", "faults: [crash]", "--crash 1@2s", "--partition 1@2s"},
		{"no fault", "faults: [pause]", "--set faults=[{pause:\t1,at:\t2s}]", ""},
		{"random", "faults: [crash]", "--failures server=100ms/1s", "--failures server=1h/100y"},
		{"action", "faults: [disk-full]", "--set faults=[{kind:\tdisk-full,node:\t1,at:\t2s}]", "--set faults=[{kind:\trot,node:\t1,at:\t2s}]"},
		{"one way", "faults: [deafen]", "--set faults=[{kind:\tdeafen,node:\t1,at:\t2s}]", "--set faults=[{kind:\tmute,node:\t1,at:\t2s}]"},
		{"client", "faults: [crash]", "--crash 2@2s", "--crash 3@2s"},
		{"setting", "faults: [crash], if: {settings: [reads=lease, pre-vote=true]}", "--crash 1@2s --set params.pre-vote=true", "--crash 1@2s"},
		{"sites", "faults: [crash], if: {several-sites: true}", "--crash 1@2s" + sites, "--crash 1@2s --sites a=3"},
		{"servers", "faults: [crash], if: {servers-over: 3}", "--crash 1@2s --nodes 5", "--crash 1@2s --sites a=3+learner"},
		{"leader", "faults: [crash], if: {hits: leader}", "--crash a@3s" + sites, "--crash b@3s" + sites},
		{"follower", "faults: [partition], if: {hits: follower}", "--partition follower@2s", "--partition leader@2s"},
		{"at once", "faults: [crash, partition], if: {at-once: 2}", "--partition 0@1s --crash 1@2s", "--partition 0@1s+500ms --crash 1@2s"},
		{"site", "faults: [crash, partition], if: {site-loses: majority}", "--crash 0@1s --partition 1@2s" + twoSites, "--crash 0,3@1s --partition b@2s" + twoSites},
		{"whole site", "faults: [crash], if: {site-loses: all}", "--crash a@1s" + twoSites, "--crash 0,1@1s" + twoSites},
		{"partial", "faults: [partition], if: {partial: true}", "--partition a/b@2s" + sites, "--partition a@2s" + sites},
		{"restart", "faults: [crash], if: {early-restart: true}", "--crash leader@2s+10ms", "--crash leader@2s+1s --crash follower@1s+10ms"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.name != "kind" && c.name != "restart" {
				long.Only(t, "the conditions take a second together")
			}
			writeGap(t, c.entry)
			output := func(flags string) string {
				arguments := strings.FieldsFunc("run gap.yaml --data-only "+flags, func(r rune) bool { return r == ' ' })
				code, out, errs := lightcone(t, arguments...)
				require.NotEqual(t, exitUsage, code, errs)
				return oneLine(out)
			}
			require.Contains(t, output(c.touches), "not modeled: "+gapReason)
			require.NotContains(t, output(c.avoids), gapReason)
		})
	}
}

func TestInvalidGapsAreRefused(t *testing.T) {
	inEmptyDir(t)
	for entry, want := range map[string]string{
		"faults: [disk-ful]":                              "disk-full",
		"if: {several-sites: true}":                       "either faults or cases",
		"faults: [crash], if: {settings: [prevote=true]}": "pre-vote",
		"faults: [crash], if: {settings: [reads=leese]}":  "lease",
		"faults: [crash], if: {partial: true}":            "faults: [partition]",
		"cases: [site-returns], if: {hits: leader}":       "are about a fault",
		"cases: [site-return]":                            "site-returns",
	} {
		writeGap(t, entry)
		code, _, errs := lightcone(t, "stress", "gap.yaml")
		require.Equal(t, exitUsage, code, entry)
		require.Contains(t, errs, "gap.yaml:7:", entry)
		require.Contains(t, oneLine(errs), want, entry)
	}
}

func TestSweepLeavesAGoalOnAGapUndecided(t *testing.T) {
	long.Only(t, "runs eight sweeps")
	inEmptyDir(t)
	writeGap(t, "faults: [crash]")
	verdictOf := func(arguments string) int {
		code, _, errs := lightcone(t, strings.Fields("sweep gap.yaml --fresh --seeds 3 "+arguments)...)
		require.NotEqual(t, exitUsage, code, errs)
		return code
	}
	require.Equal(t, exitUndecided, verdictOf("--crash leader@2s --goal rto<2s"))
	require.Equal(t, exitUndecided, verdictOf("--crash leader@2s --goal rto<1ms"), "runs outside the model miss no goal")
	require.Equal(t, exitPass, verdictOf("--crash leader@2s --goal rto<2s --set not-modeled=null"))

	writeGap(t, "faults: [crash], failover-adds: 5s")
	require.Equal(t, exitUndecided, verdictOf("--crash leader@2s --goal rto<2s"))
	require.Equal(t, exitUndecided, verdictOf("--crash leader@2s --goal availability>50%"))
	require.Equal(t, exitUndecided, verdictOf("--crash leader@2s --goal latency_max<4s"))
	require.Equal(t, exitPass, verdictOf("--crash leader@2s --goal rto<7s"))
	require.Equal(t, exitFailed, verdictOf("--crash leader@2s --goal rto<1ms"))
}

func TestStressWithGaps(t *testing.T) {
	long.Only(t, "runs stress nine times")
	inEmptyDir(t)
	stress := func(arguments string) (int, string) {
		code, out, errs := lightcone(t, strings.Fields("stress gap.yaml --seeds 2 "+arguments)...)
		require.NotEqual(t, exitUsage, code, errs)
		return code, oneLine(out)
	}

	t.Run("a named case", func(t *testing.T) {
		writeGap(t, "cases: [follower-disk-slow]")
		code, out := stress("--goal survives=follower-disk-slow")
		require.Equal(t, exitUndecided, code)
		require.Contains(t, out, "Not modeled: follower-disk-slow.")
		code, _ = stress("--goal survives=server")
		require.Equal(t, exitPass, code)
	})
	t.Run("rows of the main table", func(t *testing.T) {
		writeGap(t, "faults: [crash], if: {at-once: 2}")
		const fiveServers = "--sites a=2,b=2,c=1 --rtt 2ms "
		code, out := stress(fiveServers + "--goal survives=site")
		require.Equal(t, exitUndecided, code)
		require.Contains(t, out, "a lost 3 not modeled")
		require.NotContains(t, out, "not survive")
		code, _ = stress(fiveServers + "--failures server=1h/90d --goal availability>99%")
		require.Equal(t, exitUndecided, code)
		code, _ = stress(fiveServers + "--goal survives=server")
		require.Equal(t, exitPass, code)
	})
	t.Run("a longer failover", func(t *testing.T) {
		writeGap(t, "faults: [crash], if: {hits: leader}, failover-adds: 100s")
		code, out := stress("--goal survives=server --goal rto<102s")
		require.Equal(t, exitPass, code)
		require.Contains(t, out, "up to 100 s")
		code, _ = stress("--goal rto<100s")
		require.Equal(t, exitUndecided, code)

		// Each server leads for a third of the time, so the leader fails as often as one server: about 4 times a year.
		downtime := deploymentsOf(t, "gap.yaml --failures server=1h/90d")[0].Downtime
		require.InEpsilon(t, 100*365.0/90, downtime.NotModeled, 0.05)
	})
}

func TestRealSystemsSayWhatTheyDoNotModel(t *testing.T) {
	long.Only(t, "runs stress with long timers")
	inEmptyDir(t)
	const given = " --goal survives=given --seeds 2"
	for arguments, reason := range map[string]string{
		"redis-sentinel --set params.timeout=5s --crash primary@10s+2s" + given:                     "since its last snapshot",
		"redis-sentinel --set params.timeout=5s --crash primary@10s+6s" + given:                     "since its last snapshot",
		"cassandra --sites dc1=2,dc2=2 --rtt 40ms --set params.read=local-quorum --crash 0" + given: "The Java driver",
		"cockroachdb --sites a=3,b=3,c=3 --rtt 20ms --crash a --crash n5" + given:                   "three replicas by default",
		"cassandra " + siteLayouts["cassandra"] + " --crash 0,1" + given:                            "The Java driver",
		"etcd " + siteLayouts["etcd"] + " --partition a/b" + given:                                  "forwards requests",
		"redis-sentinel --set params.timeout=5s --seeds 2 --goal rto<6s":                            "need time to elect",
		"cockroachdb --seeds 2 --goal rto<4s":                                                       "2.0 to 6.7 s",
	} {
		code, out, _ := lightcone(t, strings.Fields("stress "+arguments)...)
		require.Equal(t, exitUndecided, code, arguments)
		require.Contains(t, oneLine(out), reason, arguments)
	}
	passes(t, "stress patroni --set params.replication=sync --seeds 2 --goal survives=server")
	require.NotContains(t, outputOf(t, "run redis-sentinel --partition leader@10s+100ms --duration 20s"), "real failover")
	passes(t, "run patroni --set protocol=raft --set params=null --duration 2s")
	hung := printed(t, "run", "kafka", "--set", "faults=[{kind: disk-full, node: follower, at: 20s, for: 60s}]")
	require.Contains(t, oneLine(hung), "not modeled: Kafka acknowledges a write without syncing")
	require.NotContains(t, outputOf(t, "run kafka --crash leader"), "not modeled")
}

func TestListDescribesASystem(t *testing.T) {
	out := oneLine(outputOf(t, "list etcd"))
	require.Contains(t, out, "params.election-timeout 1s")
	require.Contains(t, out, "forwards requests to its leader")
}

// siteLayouts has the flags of the layout "sites" in testdata/system-rows.csv.
var siteLayouts = map[string]string{
	"etcd":           "--sites a=1,b=1,c=1 --rtt 20ms",
	"cockroachdb":    "--sites a=1,b=1,c=1 --rtt 20ms",
	"patroni":        "--sites a=1+witness,b=1+witness,c=witness --rtt 2ms",
	"redis-sentinel": "--sites a=1+witness,b=1+witness,c=witness --rtt 2ms",
	"kafka":          "--sites a=1+witness,b=1+witness,c=1+witness --rtt 2ms",
	"cassandra":      "--sites dc1=3,dc2=3 --rtt 40ms --set params.read=local-quorum --set params.write=local-quorum",
}

// The file has the verdicts of lightcone 0.10.0 that were judged against measurements and the systems' sources (model-labelled):
// the rows of the main tables that were right, and the further cases that were wrong.
func TestRightRowsOfRealSystemsStayAndWrongOnesGo(t *testing.T) {
	long.Only(t, "runs stress on twelve deployments")
	file, err := os.Open("testdata/system-rows.csv")
	require.NoError(t, err)
	defer file.Close()
	lines, err := csv.NewReader(file).ReadAll()
	require.NoError(t, err)
	inEmptyDir(t)

	points := map[string]*deployment.Point{}
	for _, system := range realSystems {
		points[system+" default"] = deploymentsOf(t, system)[0]
		points[system+" sites"] = deploymentsOf(t, system+" "+siteLayouts[system])[0]
		counts := map[deployment.Harm]int{}
		further := points[system+" default"].Further
		for _, row := range further {
			counts[row.Harm]++
		}
		applicable := len(further) - counts[deployment.Skipped]
		t.Logf("%s models %d of %d further cases", system, applicable-counts[deployment.Unmodeled], applicable)
		require.LessOrEqual(t, 2*counts[deployment.Unmodeled], applicable, system)
	}

	for _, line := range lines[1:] {
		p := points[line[0]+" "+line[1]]
		name := line[3]
		if line[2] == "main" {
			verdict, _, _ := strings.Cut(line[4], ",") // the table's "yes, elsewhere" is a yes
			for _, one := range casesOfLine(name) {
				require.Equal(t, deployment.Verdict(verdict), rowNamed(t, p, one).Survives, "%v", line)
			}
			continue
		}
		row := p.Further[slices.IndexFunc(p.Further, func(row *deployment.FurtherRow) bool { return row.Name == name })]
		if promotesStale := line[0] == "patroni" || line[0] == "redis-sentinel" && !strings.Contains(name, "disk"); promotesStale {
			require.Positive(t, row.LostWrites, "%v", line)
			require.NotEqual(t, deployment.Down, row.Harm, "%v", line)
		} else {
			require.Equal(t, deployment.Unmodeled, row.Harm, "%v", line)
		}
	}
}

var lineOfServers = regexp.MustCompile(`^(n\d(?:(?:, | or )n\d)*)(?: \(witness\)| in \w+)? (lost|cut off)$`)

// casesOfLine returns the names of the cases that a line of the table stands for, such as "n1 or n2 in b lost".
func casesOfLine(line string) (names []string) {
	match := lineOfServers.FindStringSubmatch(line)
	if match == nil {
		return []string{line}
	}
	for server := range strings.SplitSeq(strings.ReplaceAll(match[1], " or ", ", "), ", ") {
		names = append(names, server+" "+match[2])
	}
	return names
}
