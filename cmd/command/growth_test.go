package command

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments"
	"lightcone/protocols/pingpong"
	"lightcone/sim"
	"lightcone/sim/live"
	"lightcone/sim/simtest"
)

// repeated joins n lines that a function returns.
func repeated(n int, line func(i int) string) string {
	var text strings.Builder
	for i := range n {
		text.WriteString(line(i) + "\n")
	}
	return text.String()
}

// growingJob is a command on an input of any size.
type growingJob struct {
	name    string
	size    int                       // the large one
	command string                    // {n} stands for the size
	setup   string                    // commands that are not timed, separated by semicolons
	dir     func(b *testing.B) string // returns the directory to run in, if that must not be empty
	exit    int                       // the exit code, if the job is not meant to pass
	file    string                    // the input's name
	text    func(n int) string        // its contents

	inChildren bool // child processes do the work, so the job is measured by real time
}

var growingJobs = []growingJob{
	{name: "run/duration", size: 600, command: "run raft --crash leader --duration {n}s"},
	{name: "run/nodes", size: 20000, command: "run idle --duration 1s --nodes {n}"},
	{name: "run/clients", size: 1000, command: "run raft --duration 3s --clients {n}"},
	{name: "run/ntp", size: 50000, command: "run idle --nodes 10 --drift 50ppm --set clocks.sync=ntp --duration {n}s"},
	{name: "run/slew/ntp", size: 3000, command: slewing + "ntp"},
	{name: "run/slew/berkeley", size: 3000, command: slewing + "berkeley"},
	{name: "run/commit-wait", size: 3000, command: "run commit-wait --set params.transactions={n} --duration 1h"},
	{name: "run/faults", size: 3000, command: "run a.yaml", file: "a.yaml", text: manyFaults},
	{name: "run/unused-sessions", size: 1000, command: "run a.yaml --data-only", file: "a.yaml", text: stalledServer},
	{name: "run/in-flight", size: 300, command: "run a.yaml --data-only", file: "a.yaml", text: patientClients},
	{name: "replay", size: 600, setup: "run raft --duration {n}s -o made", command: "replay made/repro.json"},
	{name: "replay/no-repro", size: 300, setup: "run quorum --duration {n}s -o made", command: "replay made/trace.jsonl", exit: exitUsage},
	{name: "trace", size: 100, command: "trace raft --duration {n}s -o a.html"},
	{name: "compare", size: 100, command: "compare quorum raft --duration 10s --seeds {n} --workers 1"},
	{name: "sweep/seeds", size: 20000, command: "sweep pingpong --seeds {n} --workers 1"},
	{name: "sweep/values", size: 1000, command: "sweep a.yaml --workers 1", file: "a.yaml", text: manyValues},
	{name: "sweep/cases", size: 500, command: "sweep a.yaml --workers 1", file: "a.yaml", text: manyCases, exit: exitFailed},
	{name: "sweep/services", size: 500, command: "sweep a.yaml --workers 1", file: "a.yaml", text: manyServices},
	{name: "plan", size: 5000, command: "plan a.yaml -o made", file: "a.yaml", text: manyValues},
	{name: "merge", size: 20000, setup: "plan pingpong --seeds {n} -o made; run made --shard 0/1", command: "merge made"},
	{name: "plot", size: 1000, setup: "sweep pingpong --seeds {n} --vary network.loss=0,1% -o made", command: "plot made --y rounds --out a.svg"},
	{name: "show", size: 10000, command: "show a.yaml", file: "a.yaml", text: manyFaults},
	{name: "stress/runs", size: 30, command: "stress etcd --seeds {n} --workers 1"},
	{name: "stress/services", size: 30, command: "stress a.yaml --workers 1", file: "a.yaml", text: fanOfServices},
	{name: "hunt/runs", size: 500, command: "hunt raft --runs {n} --workers 1"},
	{name: "hunt/faults", size: 300, command: "hunt a.yaml --workers 1", file: "a.yaml", text: manyFaults, exit: exitFailed},
	{name: "mutate", size: 20, inChildren: true, dir: module, setup: "mutate ./lock --mutants 1", command: "mutate ./lock --mutants {n}"},
	{name: "test", size: 2000, inChildren: true, file: "a_test.go", dir: plainModule, text: sleepingTest, setup: "test . --runs 2 -o made",
		command: "test . --runs {n} -o made"},
	{name: "maelstrom", size: 200, inChildren: true, file: "echo.py", text: echoNode,
		command: "maelstrom test -w echo --bin ./echo.py --rate 50 --time-limit {n}"},
	{name: "tolerates", size: 300_000, command: "tolerates two-phase-commit --events {n}"},
	{name: "explore", size: 50_000, command: "explore paxos --crashes 1 --losses 2 --states {n}", exit: exitUndecided},
	{name: "check", size: 300_000, command: "check a.csv", file: "a.csv", text: longHistory},
	{name: "import", size: 20000, command: "import a.jsonl -o a.yaml", file: "a.jsonl", text: manyTraces},
	{name: "availability/parts", size: 10000, command: "availability majority({n}*node(mttf=1000h,mttr=1h))"},
	{name: "availability/diagram", size: 2000, command: "availability a.txt", file: "a.txt", text: longSeries},
}

const slewing = "run idle --nodes {n} --duration 2m --drift -50ppm..50ppm --data-only " +
	"--set clocks.sync.every=10s --set clocks.sync.slew=500ppm --set clocks.sync.method="

// storeJobs returns long outages and stalls for every store. Their clients keep sending, so a backlog grows with the
// length of the fault, and the store must work it off afterward.
func storeJobs() (jobs []growingJob) {
	for _, p := range experiments.Catalog().Protocols() {
		if !p.Serves || p.Name == "services" { // services are no store
			continue
		}
		nodes := 3
		servers := []string{"0", "1", "2"}
		switch p.Name {
		case "kv", "overload":
			nodes = 1
			servers = servers[:1]
		case "chain-replication":
			nodes = 4 // the last one is the master
		}
		add := func(name, fault string, targets ...string) {
			text := func(n int) string {
				return fmt.Sprintf("protocol: %s\nnodes: %d\n", p.Name, nodes) + longFault(fault, targets, n)
			}
			jobs = append(jobs, growingJob{name: name + "/" + p.Name, size: 300, command: "run a.yaml --data-only", file: "a.yaml", text: text})
		}
		add("outage", "crash", servers[:len(servers)/2+1]...)
		if slices.Contains(p.Roles, "follower") { // a leader that survives may go on appending to its log
			add("lone-leader", "crash", "follower", "follower")
		}
		if p.Name != "chain-replication" { // it has no disk, and assumes that no node pauses
			add("stall", "disk-full", servers...)
		}
	}
	return jobs
}

// longFault returns the settings of a run in which each target has a fault for n seconds. The times before and after the
// fault grow in proportion. The clients keep their defaults, so they retry and open sessions.
func longFault(kind string, targets []string, n int) string {
	return fmt.Sprintf("duration: %dms\nnetwork: 1ms\ndisk: {latency: 1ms}\n", 1400*n) +
		"clients: {count: 3, workload: {rate: 20/s}}\nfaults:\n" +
		repeated(len(targets), func(i int) string {
			return fmt.Sprintf("  - {kind: %s, node: %s, at: %dms, for: %ds}", kind, targets[i], 100*n, n)
		})
}

// stalledServer leaves a session for almost every operation of the stall, and later snapshots have them all.
func stalledServer(n int) string {
	return "protocol: kv\nnodes: 1\n" + longFault("disk-full", []string{"0"}, n)
}

// patientClients never give up, so all operations of the stall are in flight at once.
func patientClients(n int) string {
	const patient = "timeout: 1h, deadline: 1h, tokens: true, workload: {loop: open, rate: 100/s}"
	return strings.Replace(stalledServer(n), "workload: {rate: 20/s}", patient, 1)
}

func manyValues(n int) string {
	return "protocol: idle\nnodes: 2\nduration: 20ms\nseeds: 2\nvary:\n  network.latency:\n" +
		repeated(n, func(i int) string { return fmt.Sprintf("    - %dus", i+1) })
}

func manyCases(n int) string {
	return "protocol: pingpong\nnodes: 2\nduration: 20ms\nseeds: 3\nvary:\n  c:\n    cases:\n" +
		repeated(n, func(i int) string { return fmt.Sprintf("      case%d: {network.loss: %.4f}", i, 0.0002*float64(i)) })
}

func manyFaults(n int) string {
	return "protocol: quorum\nnodes: 3\nparams: {read: 1, write: 1}\nchecks: [linearizable]\nduration: 3s\nnetwork: 1ms..20ms\n" +
		"clients: {count: 3, timeout: 200ms, workload: {think: 20ms, keys: {count: 2}}}\nfaults:\n" +
		repeated(n, func(i int) string {
			return fmt.Sprintf("  - {kind: pause, node: %d, at: %dus, for: 300us}", i%3, 10_000+i*2_900_000/n)
		})
}

func fanOfServices(n int) string {
	return "clients: {workload: {loop: open, rate: 200/s}}\nduration: 2s\n" +
		"services:\n  front:\n    workers: 100\n    time: 1ms\n    calls:\n" +
		repeated(n, func(i int) string { return fmt.Sprintf("      - {to: s%d, probability: %g}", i, 1/float64(n)) }) +
		repeated(n, func(i int) string { return fmt.Sprintf("  s%d: {time: exponential(mean=2ms)}", i) })
}

func manyServices(n int) string {
	return fanOfServices(n) + "seeds: 3\nvary: {services.front.time: [1ms, 2ms]}\n"
}

// longHistory returns a linearizable history in which each read overlaps a write.
func longHistory(n int) string {
	return "client,operation,key,value,invoke,return\n" + repeated(n/2, func(i int) string {
		return fmt.Sprintf("a,write,k%[1]d,%[2]d,%[3]d,%[4]d\nb,read,k%[1]d,%[2]d,%[3]d,%[4]d", i%5, i, 10*i, 10*i+5)
	})
}

// manyTraces returns OTLP traces of one span each.
func manyTraces(n int) string {
	const trace = `{"resourceSpans":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"web"}}]},` +
		`"scopeSpans":[{"spans":[{"traceId":"%032x","spanId":"%016x","name":"GET /","kind":2,` +
		`"startTimeUnixNano":"%d","endTimeUnixNano":"%d"}]}]}]}`
	return repeated(n, func(i int) string {
		start := 1_700_000_000_000_000_000 + int64(i)*10_000_000
		return fmt.Sprintf(trace, i+1, i+1, start, start+int64(1+i%7)*1_000_000)
	})
}

func longSeries(n int) string {
	return "series(0.9999" + repeated(n, func(i int) string { return fmt.Sprintf(", parallel(a%[1]d=0.999, b%[1]d=0.99)", i) }) + ")"
}

func module(b *testing.B) string { return newModule(b) }

func plainModule(b *testing.B) string {
	dir := b.TempDir()
	require.NoError(b, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module a\n\ngo 1.26\n"), 0o644))
	return dir
}

func sleepingTest(int) string {
	return `package a

import (
	"testing"
	"time"
)

func TestSleep(*testing.T) { time.Sleep(time.Second) }
`
}

func echoNode(int) string {
	return `import json, sys
for line in sys.stdin:
    m = json.loads(line)
    body = {**m["body"], "type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"]}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
`
}

// elapsed runs the job at one size in a new directory.
func (j growingJob) elapsed(b *testing.B, n int) time.Duration {
	source, err := os.Getwd()
	require.NoError(b, err)
	defer b.Chdir(source) // newModule starts from there
	dir := b.TempDir()
	if j.dir != nil {
		dir = j.dir(b)
	}
	b.Chdir(dir)
	run := func(line string) {
		code, out, errs := lightcone(b, strings.Fields(strings.ReplaceAll(line, "{n}", strconv.Itoa(n)))...)
		require.Contains(b, []int{exitPass, j.exit}, code, out+errs)
	}
	if j.text != nil {
		require.NoError(b, os.WriteFile(j.file, []byte(j.text(n)), 0o644))
	}
	for line := range strings.FieldsFuncSeq(j.setup, func(r rune) bool { return r == ';' }) {
		run(line)
	}
	if j.inChildren {
		start := time.Now()
		run(j.command)
		return time.Since(start)
	}
	return cpuTimeOf(func() { run(j.command) })
}

// cpuTimeOf measures f by CPU time, which depends less than real time on what else the machine does.
func cpuTimeOf(f func()) time.Duration {
	runtime.GC() // earlier jobs must pay for their own garbage
	start := cli.CPUTime()
	f()
	return cli.CPUTime() - start
}

// elapsedInSimtest runs a test of a protocol that has n rounds.
func elapsedInSimtest(b *testing.B, n int) time.Duration {
	cfg := sim.Config{
		Nodes:      2,
		New:        func(sim.NodeID) sim.Process { return &pingpong.Process{Rounds: n, Retry: 50 * time.Millisecond} },
		Properties: pingpong.Properties(),
	}
	return cpuTimeOf(func() { simtest.Run(b, cfg, simtest.Options{Runs: 20}) })
}

// scribe stores each message under many keys, so that the disk's syncs do not hide the other work. It then sends the
// message back.
type scribe struct {
	addsKeys bool // each message has its own keys, so the state grows too
}

func (scribe) Init(*sim.Env)         {}
func (scribe) Timeout(*sim.Env, any) {}

func (s scribe) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	var prefix any = 0
	if s.addsKeys {
		prefix = m
	}
	for i := range 1000 {
		env.Persist(fmt.Sprint(prefix, i), m)
	}
	env.Send(from, m)
}

// elapsed makes n calls of the scribe, which runs for real.
func (s scribe) elapsed(b *testing.B, n int) time.Duration {
	cfg := live.Config{Cluster: "growth", Servers: 1, Dir: b.TempDir(), FirstStart: true, Log: slog.New(slog.DiscardHandler)}
	for range 2 {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(b, err)
		cfg.Addrs = append(cfg.Addrs, l.Addr().String())
		require.NoError(b, l.Close())
	}
	ctx, stop := context.WithCancel(b.Context())
	ended := make(chan error)
	go func(cfg live.Config) { ended <- live.Run(ctx, cfg, s) }(cfg)
	defer func() {
		stop()
		require.NoError(b, <-ended)
	}()
	cfg.ID = 1
	client, err := live.Dial(cfg)
	require.NoError(b, err)
	defer client.Close()
	call := func(i int, timeout time.Duration) error {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		_, err := client.Call(ctx, 0, i, func(m sim.Message) bool { return m == i })
		return err
	}
	if call(-1, time.Second) != nil { // the node may not be listening yet
		require.NoError(b, call(-1, time.Minute))
	}
	start := time.Now()
	for i := range n {
		require.NoError(b, call(i, time.Minute))
	}
	return time.Since(start)
}

// BenchmarkGrowth reports how many times longer each job takes for a large input than for a tenth of it. That is
// CPU time, except for live nodes and for jobs in child processes. The ratio should be at most 12.
func BenchmarkGrowth(b *testing.B) {
	compare := func(name string, size int, elapsed func(*testing.B, int) time.Duration) {
		b.Run(name, func(b *testing.B) {
			var small, large time.Duration
			for b.Loop() {
				small += elapsed(b, size/10)
				large += elapsed(b, size)
			}
			b.ReportMetric(large.Seconds()/float64(b.N), "s/large")
			b.ReportMetric(float64(large)/float64(small), "large/tenth")
		})
	}
	for _, j := range slices.Concat(growingJobs, storeJobs()) {
		compare(j.name, j.size, j.elapsed)
	}
	compare("simtest", 20000, elapsedInSimtest)
	compare("live/writes", 200, scribe{}.elapsed)
	compare("live/keys", 200, scribe{addsKeys: true}.elapsed)
}
