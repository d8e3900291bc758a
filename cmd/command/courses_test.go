package command

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/hunt/tolerance"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/internal/testkit/long"
	"lightcone/models/reliability"
)

func textOfFile(t *testing.T, path ...string) string {
	data, err := os.ReadFile(filepath.Join(path...))
	require.NoError(t, err)
	return string(data)
}

func courseInput(t *testing.T, name string) string {
	return textOfFile(t, "testdata", "courses", name+".yaml")
}

func TestASilentGeneralIsATraitor(t *testing.T) {
	long.Only(t, "writes the reports of several runs")
	source := courseInput(t, "silent-commander")
	for _, fault := range []string{
		"kind: omit-send, node: 0, p: 1",
		"kind: omit-receive, node: 1, p: 1",
		"kind: lie, node: 0, how: silent",
		"kind: stop, node: 0",
	} {
		for _, signatures := range []string{"params.signatures=false", "params.signatures=true"} {
			code, out, errs := onScenario(t, "run", source, "-v", "--set", signatures, "--set", "faults=[{at: 0s, "+fault+"}]")
			require.Equal(t, exitPass, code, out+errs)
			require.NotRegexp(t, "outside|differs", out)
		}
	}
}

func TestGeneralsFailOutsideTheirModel(t *testing.T) {
	long.Only(t, "minimizes four failures")
	source := courseInput(t, "silent-commander")
	const twoOmit = "{kind: omit-send, nodes: [2, 3], p: 1, at: 0s}"
	for faults, assumption := range map[string]string{
		twoOmit: "at most 1 faulty node",
		"{kind: omit-send, node: 2, p: 1, at: 0s}, {kind: stop, node: 3, at: 0s}": "at most 1 faulty node",
		"{kind: isolate, node: 0, at: 0s}":                                        "no message is lost",
		// The commander receives nothing, so it omits nothing and stays loyal.
		"{kind: isolate, node: 0, at: 0s}, {kind: omit-receive, node: 0, p: 1, at: 0s}": "no message is lost",
	} {
		_, out, _ := onScenario(t, "run", source, "-v", "--set", "faults=["+faults+"]")
		require.Contains(t, out, "n1 obeys retreat")
		require.Contains(t, out, "outside the assumptions of generals ("+assumption+")")
		require.NotContains(t, out+textOfFile(t, "out/s-1/report.md"), "never decided")
		if faults == twoOmit {
			require.Contains(t, out, "n2 begins to lose its messages")
			require.NotContains(t, out, "as f1")
		}
	}
}

// Diffusion tolerates benign faults (Hadzilacos and Toueg 1994), and OM(1) any fault of one node, but only with timely links.
func TestBroadcastsOfTheLabFormTheHierarchy(t *testing.T) {
	long.Only(t, "makes three tables")
	for name, failing := range map[string]kinds.List{
		"once":  {kinds.Lost, kinds.CrashStop, kinds.Omissions, kinds.CrashRecovery, kinds.Lies},
		"flood": {kinds.Lost, kinds.Lies},
		"vote":  {kinds.Lost, kinds.Late},
	} {
		t.Run(name, func(t *testing.T) {
			source := textOfFile(t, "../../notebooks/scenarios/broadcast-"+name+".yaml")
			inEmptyDir(t)
			require.NoError(t, os.WriteFile("s.yaml", []byte(source), 0o644))
			table := toleranceOf(t, "s.yaml --events 20000").Subjects[0]
			requireHierarchy(t, table)
			for _, kind := range (kinds.List{kinds.Lost, kinds.Late, kinds.CrashStop, kinds.Omissions, kinds.CrashRecovery, kinds.Lies}) {
				row := table.Rows[kind]
				fails := row.Safety.Verdict == tolerance.Fails || row.Liveness.Verdict == tolerance.Fails
				require.Equal(t, failing.Has(kind), fails, kind)
			}
			if name == "vote" {
				require.NotRegexp(t, "does not claim", table.Notes)
			}
		})
	}
}

func TestBroadcastsPromiseNothingToFaultyNodes(t *testing.T) {
	long.Only(t, "writes the reports of six runs")
	source := textOfFile(t, "../../notebooks/scenarios/broadcast-once.yaml")
	for fault, holds := range map[string]bool{
		"kind: omit-send, node: 0, p: 1, at: 0s":             true,
		"kind: omit-receive, node: 3, p: 1, at: 0s":          true,
		"kind: crash, node: 3, at: 12ms, for: 18ms":          true,
		"kind: crash, node: 0, at: 6ms, for: 1ms":            true,
		"kind: omit-send, node: 0, peers: [3], p: 1, at: 0s": false,
		"kind: isolate, node: 3, at: 0s":                     false,
	} {
		code, out, errs := onScenario(t, "run", source, "--set", "faults=[{"+fault+"}]")
		require.Equal(t, holds, code == exitPass, out+errs)
		require.Equal(t, !holds, strings.Contains(out, "violation: agreement"), out)
	}
}

// availabilityWithSkips solves the Markov chain of two nodes in series under a budget of one. A node whose outage is skipped
// works, and cannot fail until that outage would have ended.
func availabilityWithSkips(t *testing.T, mttf, mttr [2]float64) float64 {
	const (
		up = iota
		down
		skipping
		states
	)
	index := func(nodes [2]int) int { return nodes[0]*states + nodes[1] }
	chain := reliability.NewChain(states * states)
	for from := range states * states {
		for node := range 2 {
			to := [2]int{from / states, from % states}
			mean := mttf[node]
			switch {
			case to[node] != up:
				to[node] = up
				mean = mttr[node]
			case to[1-node] == down:
				to[node] = skipping
			default:
				to[node] = down
			}
			chain.Rate(from, index(to), 1/mean)
		}
	}
	shares, err := chain.Steady()
	require.NoError(t, err)
	available := 0.0
	for state, share := range shares {
		if state/states != down && state%states != down {
			available += share
		}
	}
	return available
}

func TestBudgetHasItsDocumentedBias(t *testing.T) {
	mttf := [2]float64{10, 20}
	biased := availabilityWithSkips(t, mttf, [2]float64{5, 4})
	require.Contains(t, textOfFile(t, "../../docs/reference/outages.md"), fmt.Sprintf("gives %.2f %%", 100*biased))
	require.InDelta(t, 1/(1+0.05/10+0.04/20), availabilityWithSkips(t, mttf, [2]float64{0.05, 0.04}), 1e-6, "short repairs")

	long.Only(t, "a sample that tells the two models apart is large")
	source := courseInput(t, "skipped-fault")
	expected := fmt.Sprintf("expect[0].value=%v", biased)
	code, out, errs := onScenario(t, "sweep", source, "--set", expected)
	require.Equal(t, exitPass, code, out+errs)
	low, err := strconv.ParseFloat(regexp.MustCompile(`% \(([\d.]+)\.\.`).FindStringSubmatch(out)[1], 64)
	require.NoError(t, err)
	require.Greater(t, low, 100/(1+5.0/10+4.0/20), "the sample tells the two models apart")
}

// A request takes two round trips of 20 ms, unless its server is cut off from a quorum.
func TestRequestsOfAnExerciseHaveResultsAndNoStatistics(t *testing.T) {
	_, out, _ := onScenario(t, "run", courseInput(t, "given-requests"))
	const done = "  succeeded after 40ms"
	requireInOrder(t, out, `put A = "100"`+done, `get A: "100"`+done, `put B = "100"`+done, "get A: ?  no response", `get B: "100"`+done)
	require.NotRegexp(t, "percentile|p99|uptime", out)
}

func TestReportOfAClassicHasOnlyTextThatApplies(t *testing.T) {
	inEmptyDir(t)
	passes(t, "run two-phase-commit --out a")
	report := textOfFile(t, "a/report.md")
	require.NotContains(t, report, "confidence")
	require.NotContains(t, report, "| events |", "verdicts number the events of the trace, which has more")
}

func TestLanesAndCutAreInEveryFormat(t *testing.T) {
	source := courseInput(t, "given-diagram") + "    lanes: [Ada, client, user]\n    cut: [Q2, P2]\n"
	for _, format := range []string{"svg", "svg --all", "svg --no-stamps", "html", "text", "transcript", "jsonl", "shiviz", "perfetto"} {
		code, out, errs := onScenario(t, "trace", source, strings.Fields("--format "+format)...)
		require.Equal(t, exitPass, code, errs)
		for _, want := range []string{"Ada", "client", "user", "cut"} {
			require.True(t, strings.Contains(out, want), "%s lacks %s", format, want)
		}
		require.False(t, strings.Contains(out, "inconsistent"), format)
	}
	_, out, _ := onScenario(t, "run", source)
	require.Regexp(t, `P1 +Ada +send to Q1`, out)
	require.Contains(t, unwrapped(out), "The cut after P2 and Q2 is inconsistent: the messages Q3 -> P2 and R1 -> Q2 are")
	requireInOrder(t, textOfFile(t, "out/s-1/report.html"),
		"A cut crosses Ada after P2, client after Q2 and user at its start.", `stroke-dasharray="7 5"`, "is inconsistent", ">Ada<")
}

func TestCutUnderFaults(t *testing.T) {
	const lost = `network: {drop: ["n0->n1#1"]}`
	for _, c := range []struct{ network, cut, want string }{
		{lost, "[a, b]", "is not checked, since b did not happen."},
		{lost, "[a, d]", "is consistent, with a -> b (never received) in flight."},
		{"", "[a, b, d]", "is consistent, with no message in flight."},
	} {
		_, _, out := answerOf(t, relay+c.network, "--set", "params.execution.cut="+c.cut)
		require.Contains(t, out, c.want)
	}
}

// randomExecution returns the events of three nodes, each with at least one, and messages that form no cycle.
func randomExecution(r *rand.Rand) (lanes [3][]string, messages []string) {
	var nodeOf []int
	for i := range 12 {
		node := i
		if i >= len(lanes) {
			node = r.IntN(len(lanes))
		}
		nodeOf = append(nodeOf, node)
		lanes[node] = append(lanes[node], fmt.Sprint("e", i))
		if send := r.IntN(i + 1); nodeOf[send] != node {
			messages = append(messages, fmt.Sprintf("e%d -> e%d", send, i))
		}
	}
	return lanes, messages
}

// The answer goes by messages. By vector clocks, a cut is consistent if none of its last events knows of more events than it has.
func TestCutsAgreeWithVectorClocks(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	verdicts := map[bool]int{}
	for range long.Size(8, 300) {
		lanes, messages := randomExecution(r)
		var events, frontier []string
		var sizes [3]int
		for node, lane := range lanes {
			events = append(events, strings.Join(lane, " "))
			sizes[node] = r.IntN(len(lane) + 1)
			if sizes[node] > 0 {
				frontier = append(frontier, lane[sizes[node]-1])
			}
		}
		if frontier == nil {
			continue
		}
		source := fmt.Sprintf("{protocol: vector, nodes: 3, params: {execution: {events: [%s], messages: [%s], cut: [%s]}}}",
			strings.Join(events, ", "), strings.Join(messages, ", "), strings.Join(frontier, ", "))
		_, _, out := answerOf(t, source)
		isConsistent := true
		for _, last := range frontier {
			stamp := regexp.MustCompile(`\n  ` + last + ` .*\[(.*)\]`).FindStringSubmatch(out)[1]
			for node, text := range strings.Fields(stamp) {
				known, err := strconv.Atoi(text)
				require.NoError(t, err)
				isConsistent = isConsistent && known <= sizes[node]
			}
		}
		require.Equal(t, isConsistent, strings.Contains(out, "is consistent"), source)
		require.Equal(t, !isConsistent, strings.Contains(out, "is inconsistent"), source)
		verdicts[isConsistent]++
	}
	require.Len(t, verdicts, 2)
	t.Log(verdicts)
}
