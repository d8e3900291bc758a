package maelstrom_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
)

func TestScriptNodes(t *testing.T) {
	for _, c := range []struct {
		file, interpreter, workload, reason string
		bugs                                []string
	}{
		{"broadcast.py", "python3", "broadcast", "lost", []string{"no-retry", "one-hop"}},
		{"counter.py", "python3", "g-counter", "wrong total", []string{"overwrite", "alone"}},
		{"set.mjs", "node", "g-set", "lost", []string{"replace", "once"}},
	} {
		t.Run(c.file, func(t *testing.T) {
			t.Parallel()
			if _, err := exec.LookPath(c.interpreter); err != nil {
				t.Skip(err)
			}
			test := ofGoNode(c.workload)
			test.Bin, test.Nemesis = "testdata/"+c.file, []string{"partition", "pause", "clock-skew"}
			if tier.IsFull() { // by default, the one seed below must do, since interpreters start slowly
				require.Empty(t, firstFailure(t, test, workloadSeeds()))
			}
			s := scenarioOf(t, test)
			first := outcomeOf(t, s, 7)
			require.Empty(t, scenario.FirstFailed(first.Verdicts, sim.Undecided).Name)
			for range tier.Size(2, 2, 100) - 1 {
				require.Equal(t, first.Result.Digest, outcomeOf(t, s, 7).Result.Digest)
			}
			for _, bug := range c.bugs {
				test.Args = []string{bug}
				require.Regexp(t, "^"+c.workload+": .*"+c.reason, firstFailure(t, test, 10), bug)
			}
		})
	}
}

// Each node behaves in lockstep as it does on a real pipe and a real clock.
func TestScriptsMeetWhatMaelstromDoes(t *testing.T) {
	const python = `import json, sys, threading, time
def reply(m, **body):
    body.update(type=m["body"]["type"] + "_ok", in_reply_to=m["body"]["msg_id"])
    if body["type"] == "init_ok": body = {"type": "init_ok", "in_reply_to": body["in_reply_to"]}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
def unique(m): return [m["src"], m["body"]["msg_id"]]
lock = threading.Lock()
def locked(m):
    with lock: reply(m, id=unique(m))
for m in map(json.loads, sys.stdin):
`
	const javascript = `const handle = (line) => {
  const m = JSON.parse(line), body = {type: m.body.type + '_ok', in_reply_to: m.body.msg_id};
  if (m.body.type !== 'init') body.id = m.dest + process.hrtime.bigint();
  console.log(JSON.stringify({src: m.dest, dest: m.src, body}));
};
`
	for _, c := range []struct{ name, file, source, failure string }{
		{"chunk as a line", "n.js", javascript + "process.stdin.on('data', handle);", "exited"},
		{"lines", "n.js", javascript + "require('readline').createInterface(process.stdin).on('line', handle);", ""},
		{"threads", "n.py", python + " threading.Thread(target=reply, args=(m,), kwargs={'id': unique(m)}).start()", "is not JSON"},
		{"threads with a lock", "n.py", python + " threading.Thread(target=locked, args=(m,)).start()", ""},
		{"extra key", "n.py", python + " reply(m, id=unique(m), debug=1)", "extra key"},
		{"time as an id", "n.py", python + " reply(m, id=[m['dest'], time.time()])", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			long.Only(t, "it starts interpreters")
			if _, err := exec.LookPath(map[string]string{"n.js": "node", "n.py": "python3"}[c.file]); err != nil {
				t.Skip(err)
			}
			test := ofGoNode("unique-ids")
			test.Bin = filepath.Join(t.TempDir(), c.file)
			require.NoError(t, os.WriteFile(test.Bin, []byte(c.source), 0o644))
			test.NodeCount, test.TimeLimit, test.Rate, test.Concurrency = 3, 3, 300, "9"
			test.Nemesis, test.NemesisInterval = []string{"pause"}, 1
			failure := firstFailure(t, test, 2)
			require.Equal(t, c.failure == "", failure == "", failure)
			require.Contains(t, failure, c.failure)
		})
	}
}

func TestNodeGetsSeveralLinesWithoutAPause(t *testing.T) {
	const handle = `import json, os, select
def handle(line):
    m = json.loads(line)
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"]}
    if body["type"] != "init_ok": body["id"] = [m["src"], m["body"]["msg_id"]]
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
`
	const chunks = "while chunk := os.read(0, 65536): "
	for _, c := range []struct {
		name, loop string
		nodes      int
		failure    string
		sets       []string
	}{
		{"chunk as a line", chunks + "handle(chunk)", 3, "further lines", nil},
		{"one node", chunks + "handle(chunk)", 1, "further lines", nil},
		{"after select", "while select.select([0], [], []): handle(os.read(0, 65536))", 3, "further lines", nil},
		{"only the first line", chunks + "handle(chunk.splitlines()[0])", 3, "succeeded", nil},
		{"split chunks", chunks + "list(map(handle, chunk.splitlines()))", 3, "", nil},
		{"as 0.13 has saved it", chunks + "handle(chunk)", 3, "", []string{"defaults=0.13.0"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			long.Only(t, "it starts an interpreter")
			if _, err := exec.LookPath("python3"); err != nil {
				t.Skip(err)
			}
			test := ofGoNode("unique-ids")
			test.Bin = filepath.Join(t.TempDir(), "n.py")
			require.NoError(t, os.WriteFile(test.Bin, []byte(handle+c.loop), 0o644))
			test.NodeCount = c.nodes
			test.TimeLimit = 3
			test.Rate = 1000
			test.Concurrency = "9"
			test.Availability = "total"
			failure := firstFailure(t, test, 1, c.sets...)
			require.Equal(t, c.failure == "", failure == "", failure)
			require.Contains(t, failure, c.failure)
		})
	}
}
