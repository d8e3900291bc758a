package maelstrom_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/realcode/maelstrom"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// ofStore returns a test of testdata/store.py.
func ofStore(t *testing.T, workload, behavior string) maelstrom.Test {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip(err)
	}
	test := ofGoNode(workload, workload, behavior)
	test.Bin = "testdata/store.py"
	test.NodeCount = 1
	test.Concurrency = "1" // no other client makes up for a refused request
	test.TimeLimit = 10
	return test
}

func verdictsOf(o *scenario.Outcome) map[string]sim.Verdict {
	verdicts := map[string]sim.Verdict{}
	for _, v := range o.Verdicts {
		verdicts[v.Name] = v.Verdict
	}
	return verdicts
}

func TestWorkloadsTellForgettingFromRefusing(t *testing.T) {
	for _, workload := range maelstrom.Workloads() {
		if workload == "echo" || workload == "unique-ids" {
			continue
		}
		t.Run(workload, func(t *testing.T) {
			t.Parallel()
			forgets := outcomeOf(t, scenarioOf(t, ofStore(t, workload, "forgets")), 1)
			require.Equal(t, sim.Violation, verdictsOf(forgets)[workload])
			require.Empty(t, firstFailure(t, ofStore(t, workload, "refuses"), workloadSeeds()))
		})
	}
}

func TestAPassNeedsASuccessOfEachKind(t *testing.T) {
	verdict := func(test maelstrom.Test) sim.Verdict {
		return verdictsOf(outcomeOf(t, scenarioOf(t, test), 1))["operations-succeed"]
	}
	require.Equal(t, sim.Violation, verdict(ofStore(t, "lin-kv", "forgets")))
	test := ofStore(t, "lin-kv", "correct")
	require.Equal(t, sim.Pass, verdict(test))
	test.TimeLimit = 0.3 // so short that no cas may find its value
	seen := map[sim.Verdict]bool{}
	for seed := range uint64(4) {
		seen[verdictsOf(outcomeOf(t, scenarioOf(t, test), seed))["operations-succeed"]] = true
	}
	require.Equal(t, map[sim.Verdict]bool{sim.Pass: true, sim.Undecided: true}, seen)
	test.Rate = 0
	require.Equal(t, sim.Undecided, verdict(test))
}

func read(t *testing.T, text string) (*scenario.Scenario, error) {
	catalog, err := scenario.NewCatalog([]declare.Protocol{maelstrom.Protocol()}, nil)
	require.NoError(t, err)
	return catalog.Read("scenario.yaml", []byte(text))
}

func TestOneNodeHasNoLinkToDisturb(t *testing.T) {
	const test = "nodes: 1\nduration: 5s\nmaelstrom: {bin: testdata/node, workload: echo}\n"
	_, err := read(t, test+"faults: [{kind: disturb, loss: 1, at: 1s}]")
	require.ErrorContains(t, err, "disturb with one node")
}

func TestEvenAShortTestHasAFault(t *testing.T) {
	for _, nemesis := range []string{"crash", "pause"} {
		test := ofStore(t, "echo", "")
		test.NodeCount = 5
		test.NemesisInterval = 10
		test.Nemesis = []string{nemesis}
		s := scenarioOf(t, test)
		for seed := range uint64(100) {
			p, err := s.Plan(seed)
			require.NoError(t, err)
			require.NotEmpty(t, p.Faults, "%s, seed %d", nemesis, seed)
		}
	}
}

// runScript runs a Python node whose function handle returns the keys of its response to a client.
func runScript(t *testing.T, workload, handler, faults string) *scenario.Outcome {
	long.Only(t, "it starts an interpreter")
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip(err)
	}
	const loop = `
import json, sys
def send(dest, **body): print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)
for line in sys.stdin:
    m = json.loads(line)
    me, kind = m["dest"], m["body"]["type"]
    keys = handle(kind, m["body"])
    if m["src"][0] == "c": send(m["src"], type=kind + "_ok", in_reply_to=m["body"]["msg_id"], **keys)
`
	file := filepath.Join(t.TempDir(), "node.py")
	require.NoError(t, os.WriteFile(file, []byte(handler+loop), 0o644))
	text := "nodes: 3\nduration: 6s\nnetwork: {latency: 2ms}\nmaelstrom: {bin: " + file + ", workload: " + workload + "}\nfaults: " + faults
	s, err := read(t, text)
	require.NoError(t, err)
	return outcomeOf(t, s, 1)
}

func TestNodesThatSeedWithTheTimeDiffer(t *testing.T) {
	const handler = `import random, time
random.seed(time.time())
def handle(kind, body): return {"id": str(random.getrandbits(128))}`
	require.Equal(t, sim.Pass, runScript(t, "unique-ids", handler, "[]").Overall())
}

func TestLostMessagesAreNotInFlight(t *testing.T) {
	const handler = `def handle(kind, body):
    if kind == "token" or kind == "init" and me == "n0":
        send("n1" if me == "n0" else "n0", type="token")
        send("n2", type="heartbeat")
    return {"echo": body.get("echo")}`
	require.Equal(t, sim.Pass, runScript(t, "echo", handler, "[{kind: isolate, node: 2, at: 0.1s}]").Overall())
}

func TestADisturbanceSparesClientsAndServices(t *testing.T) {
	const handler = `def handle(kind, body):
    if kind == "echo": send("lin-tso", type="ts", msg_id=1)
    return {"echo": body.get("echo")}`
	const gossip = "\n" + `def handle(kind, body, inner=handle):
    if kind == "echo": send("n1" if me == "n0" else "n0", type="gossip")
    return inner(kind, body)`
	for _, sides := range []string{"", "from: [0], ", "to: [0], "} {
		faults := "[{kind: disturb, " + sides + "loss: 1, at: 0.1s}]"
		require.Zero(t, runScript(t, "echo", handler, faults).Result.Stats.Dropped[sim.Loss], sides)
		require.NotZero(t, runScript(t, "echo", handler+gossip, faults).Result.Stats.Dropped[sim.Loss], sides)
	}
}
