package tests

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep"
)

const (
	shortRaft  = "protocol: raft\nnodes: 3\nduration: 3s\n"
	shortKeys  = "start: 1s, timeout: 250ms, deadline: 1s, tokens: true, preregister: true, sticky: true, spread: true, retry: {policy: fixed, base: 20ms}"
	longClient = "sticky: true, spread: true, workload: {loop: open, rate: 10/s}"
)

// shortForms pairs scenarios with what the manual says that they stand for.
var shortForms = []struct{ name, short, long string }{
	{"range", shortRaft + "network: {latency: 10ms..50ms}", shortRaft + `network: {latency: "uniform(10ms, 50ms)"}`},
	{"latency", shortRaft + "network: 5ms", shortRaft + "network: {latency: 5ms}"},
	{"lan", shortRaft + "network: lan", shortRaft + `network: {latency: "uniform(0.5ms, 1.5ms)", fifo: true}`},
	{"sync", shortRaft + "network: sync(delta=30ms)", shortRaft + `network: {latency: "uniform(0s, 30ms)", timing: {model: synchronous, delta: 30ms}}`},
	{"partial", shortRaft + "network: partial(gst=1s)", shortRaft + `network: {latency: "uniform(0s, 10ms)", timing: {model: partially-synchronous, delta: 10ms, gst: 1s, starved: {share: 0.5, for: 1s}}}`},
	{"async", shortRaft + "network: async", shortRaft + `network: {latency: "uniform(0s, 10ms)", timing: {model: asynchronous, starved: {share: 0.5, for: 1s}}}`},
	{"crash", shortRaft + "faults: [{crash: leader, at: 2s}]", shortRaft + "faults: [{kind: crash, node: leader, at: 2s}]"},
	{"crash without a time", shortRaft + "faults: [{crash: [0, 1], for: 1s}]", shortRaft + "faults: [{kind: crash, nodes: [0, 1], at: 1s, for: 1s}]"},
	{"two sides", shortRaft + "faults: [{partition: [[0], [1, 2]], at: 1s}]", shortRaft + "faults: [{kind: partition, from: [0], to: [1, 2], at: 1s}]"},
	{"one node cut off", shortRaft + "faults: [{partition: leader, at: 1s}]", shortRaft + "faults: [{kind: isolate, node: leader, at: 1s}]"},
	{"mean times", shortRaft + "faults: [{kind: crash, mtbf: 1s, mttr: 100ms}]",
		shortRaft + "faults: [{kind: crash, up: exponential(mean=1s), down: exponential(mean=100ms)}]"},
	{"leader as primary", "{protocol: primary-backup, nodes: 3, duration: 3s, faults: [{crash: leader}]}",
		"{protocol: primary-backup, nodes: 3, duration: 3s, faults: [{kind: crash, node: primary, at: 1s}]}"},
	{"two leaders without a role", shortQuorum + "faults: [{crash: leader, at: 2s}, {crash: leader, at: 1s}]",
		shortQuorum + "faults: [{kind: crash, node: 1, at: 2s}, {kind: crash, node: 0, at: 1s}]"},
	{"n, r and w", shortQuorum + "params: {n: 2, r: 1, w: 1}", shortQuorum + "params: {replicas: 2, read: 1, write: 1}"},
	{"election timeout", shortRaft + "params: {election-timeout: 600ms}",
		shortRaft + "params: {election-min: 600ms, election-max: 1200ms, heartbeat: 200ms}"},
	{"election timeout with timers", shortRaft + "network: wan\ntimers: auto\nparams: {election-timeout: 600ms, heartbeat: 70ms}",
		shortRaft + "network: wan\nparams: {election-min: 600ms, election-max: 1200ms, heartbeat: 70ms}"},
	{"election timeout in ticks", "{protocol: etcdraft, nodes: 3, duration: 3s, params: {election-timeout: 900ms, heartbeat: 50ms}}",
		"{protocol: etcdraft, nodes: 3, duration: 3s, params: {election-min: 900ms, heartbeat: 50ms, tick: 25ms}}"},
	{"drift in percent", shortRaft + "clocks: {drift: -1%..1%}", shortRaft + `clocks: {drift: "uniform(-10000ppm, 10000ppm)"}`},
	{"drift in ms/s", shortRaft + "clocks: {drift: [2ms/s, -2ms/s, 0.1%]}", shortRaft + "clocks: {drift: [2000ppm, -2000ppm, 1000ppm]}"},
	{"clients", shortRaft + "clients: 2",
		shortRaft + "clients: {count: 2, start: 1s, timeout: 250ms, deadline: 1s, tokens: true, preregister: true, retry: {policy: fixed, base: 20ms}, " + longClient + "}"},
	{"rate and reads", shortRaft + "clients: {count: 2, rate: 100/s, reads: 90%}",
		shortRaft + "clients: {count: 2, " + shortKeys + ", workload: {loop: open, rate: 50/s, mix: {get: 90, put: 10}}}"},
	{"rate with a timeout", shortRaft + "clients: {rate: 30/s, timeout: 250ms}", shortRaft + "clients: 3"},
	{"mapping without a timeout", shortRaft + "clients: {count: 2, workload: {keys: {count: 1}}}",
		shortRaft + "clients: {count: 2, " + shortKeys + ", workload: {loop: open, rate: 10/s, keys: {count: 1}}}"},
	{"mapping with a closed loop", shortRaft + "clients: {workload: {think: 50ms}}",
		shortRaft + "clients: {count: 3, " + shortKeys + ", workload: {think: 50ms}}"},
	{"replicas", "{protocol: quorum, nodes: 5 replicas, duration: 3s, clients: 1, params: {read: 1}}",
		"{protocol: quorum, nodes: 5, duration: 3s, clients: 1, params: {replicas: 5, read: 1, write: 3}}"},
	{"replicas of a lone server", "{protocol: kv, nodes: 5 replicas, duration: 3s, clients: 1}", "{protocol: kv, nodes: 1, duration: 3s, clients: 1}"},
	{"long timeout", shortRaft + "network: {loss: 30%}\nclients: {rate: 30/s, timeout: 1s}", shortRaft + "network: {loss: 30%}\nclients: {rate: 30/s, timeout: 1s, deadline: 4s}"},
	{"replicas and a helper", "{protocol: primary-backup, nodes: 2 replicas, duration: 3s}", "{protocol: primary-backup, nodes: 3, duration: 3s}"},
	{"slow network", "{protocol: raft, nodes: 3, duration: 12s, network: wan, timers: auto, params: {heartbeat: 60ms}, clients: 2}",
		`{protocol: raft, nodes: 3, duration: 12s, network: {latency: "uniform(50ms, 100ms)", fifo: true}, ` +
			"params: {heartbeat: 60ms, election-min: 750ms, election-max: 1500ms}, " +
			"clients: {count: 2, start: 5s, timeout: 1250ms, deadline: 5s, tokens: true, preregister: true, retry: {policy: fixed, base: 100ms}, " + longClient + "}}"},
}

const shortQuorum = "protocol: quorum\nnodes: 3\nduration: 3s\nclients: 2\n"

func digestOfText(t *testing.T, text string, sets ...string) uint64 {
	t.Helper()
	o, err := notedPlan(t, text, sets...).Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	return o.Result.Digest
}

// publishedSchema compiles the schema for editors with an independent validator.
func publishedSchema(t *testing.T) *jsonschema.Schema {
	t.Helper()
	parsed, err := jsonschema.UnmarshalJSON(bytes.NewReader(experiments.Catalog().Schema()))
	require.NoError(t, err)
	compiler := jsonschema.NewCompiler()
	require.NoError(t, compiler.AddResource("mem:///schema.json", parsed))
	schema, err := compiler.Compile("mem:///schema.json")
	require.NoError(t, err)
	return schema
}

func TestShortFormsGiveTheRunsOfTheirLongForms(t *testing.T) {
	schema := publishedSchema(t)
	plain := digestOfText(t, shortRaft)
	for _, form := range shortForms {
		t.Run(form.name, func(t *testing.T) {
			want := digestOfText(t, form.long)
			require.NotEqual(t, plain, want, "the form changes the run")
			require.Equal(t, want, digestOfText(t, form.short))

			expanded, err := experiments.Catalog().Rewritten(nil, "s.yaml", form.short, nil, true)
			require.NoError(t, err)
			require.Equal(t, want, digestOfText(t, expanded), expanded)

			root, _ := document.Parse("s.yaml", []byte(form.short))
			require.NoError(t, schema.Validate(root.Plain()))
		})
	}
}

func TestOverridesTakeShortFormsAndReachTheirExpansions(t *testing.T) {
	for _, c := range []struct {
		text string
		sets []string
		same string
	}{
		{shortRaft, []string{"network=lan", "faults[]={crash: leader}"}, shortRaft + "network: lan\nfaults: [{crash: leader}]"},
		{shortRaft, []string{`clients="2"`}, shortRaft + "clients: 2"},
		{shortRaft + "network: lan", []string{"network.loss=5%"}, shortRaft + "network: {latency: 0.5ms..1.5ms, fifo: true, loss: 0.05}"},
		{shortRaft + "faults: [{crash: 1}]", []string{"faults[0].at=2s", "faults[0].node=2"}, shortRaft + "faults: [{crash: 2, at: 2s}]"},
		{shortRaft + "clients: 2", []string{"clients.timeout=3ms"},
			shortRaft + "clients: {count: 2, start: 1s, timeout: 3ms, deadline: 1s, tokens: true, preregister: true, retry: {policy: fixed, base: 20ms}, " + longClient + "}"},
	} {
		want := digestOfText(t, c.same)
		require.Equal(t, want, digestOfText(t, c.text, c.sets...), c.sets)
		written, err := experiments.Catalog().Rewritten(nil, "s.yaml", c.text, c.sets, false)
		require.NoError(t, err)
		require.Equal(t, want, digestOfText(t, written), written)
	}
}

// Two clocks that drift by +50 and -50 ppm are 100 µs apart after each second.
func TestDriftForEachNode(t *testing.T) {
	o := notedRun(t, "{protocol: idle, nodes: 2, duration: 1h, clocks: {drift: [50ppm, -50ppm]}}")
	require.InDelta(t, 3600*100e-6, secondsOf(metricByRef(t, o, "max clock skew")), 1e-6)
}

func TestDerivedTimeoutsAreTheSameAtAllPointsOfASweep(t *testing.T) {
	s, _, err := experiments.Catalog().Open("raft", "vary={network: [lan, wan, 200ms], clients: [1, 2]}")
	require.NoError(t, err)
	w, err := sweep.Of(s, nil)
	require.NoError(t, err)
	const factor = 200 / 20
	for i := range w.Extent().Points {
		point := w.Point(i)
		at, err := w.At(point)
		require.NoError(t, err)
		require.EqualValues(t, factor*250*time.Millisecond, at.Clients.Timeout, point.Label)

		replayed, err := s.Catalog().ReadResolved(at.Name, at.Source(), nil, at.SavedSet(), at.Resolved(at.SavedSet()))
		require.NoError(t, err)
		require.Equal(t, at.Params, replayed.Params, point.Label)
		require.Equal(t, at.Clients.Timeout, replayed.Clients.Timeout, point.Label)
	}
}

func TestErrorsInShortFormsPointToTheirLines(t *testing.T) {
	for line, want := range map[string]string{
		"network: wam":                               "nearest is wan",
		"network: sync(100ms)":                       "as in sync(delta=10ms)",
		"network: 50ms..10ms":                        "50ms",
		"clients: 0":                                 "$.clients.count",
		"faults: [{crash: 7}]":                       "got node 7",
		"faults: [{crash: 1, mtbf: many, mttr: 1s}]": "a duration of more than 0s",
		"clocks: {drift: [1ppm, 2ppm]}":              "3",
		"latency: 5ms":                               "network: {latency: 5ms}",
		"network: {model: partial}":                  "write network: partial",
	} {
		_, err := experiments.Catalog().Read("s.yaml", []byte(shortRaft+line))
		require.Error(t, err, line)
		first, _, _ := strings.Cut(err.Error(), "\n")
		require.True(t, strings.HasPrefix(first, "s.yaml:4:"), first)
		require.Contains(t, first, want)
	}
}

func TestDurationsAndPercentagesHaveOneSyntax(t *testing.T) {
	keys := map[string][]string{
		"duration=%s":                              {"1h30m", "90min", "1.5 hours", "5400s"},
		"params.election-max=%s":                   {"1h30m", "90min", "1.5 hours", "5400s"},
		"network.latency=%s":                       {"1h30m", "90min", "1.5 hours", "5400s"},
		"network.latency=exponential(mean=%s)":     {"1h30m", "90min", "1.5 hours", "5400s"},
		"network=1s..%s":                           {"1h30m", "90min", "1.5 hours", "5400s"},
		"faults=[{kind: crash, up: 1s, down: %s}]": {"1h30m", "90min", "1.5 hours", "5400s"},
		"network.loss=%s":                          {"5%", "5 %", "0.05"},
	}
	for set, spellings := range keys {
		var digests []uint64
		for _, spelling := range spellings {
			digests = append(digests, digestOfText(t, shortRaft+"until: a leader is elected", fmt.Sprintf(set, spelling)))
			require.Equal(t, digests[0], digests[len(digests)-1], set, spelling)
		}
	}
	for _, within := range []string{"5%", "5 %", "0.05"} {
		s, err := experiments.Catalog().Read("s.yaml", []byte(shortRaft+"expect: [{measure: terms, value: 1, within: "+within+"}]"))
		require.NoError(t, err)
		require.InDelta(t, 0.05, float64(*s.Expect[0].Within), 1e-12)
	}
	s, err := experiments.Catalog().Read("s.yaml", []byte(shortRaft+"faults: [{kind: crash, up: 9h, down: 1h}]\nvary: {\"faults[0].down\": {from: 1h, to: 4h, step: 1h}}"))
	require.NoError(t, err)
	w, err := sweep.Of(s, nil)
	require.NoError(t, err)
	require.EqualValues(t, 4, w.Extent().Points)
}

func TestARunWithoutADurationSaysSo(t *testing.T) {
	p := notedPlan(t, "{protocol: raft, nodes: 3}")
	p.Config.Limits.Events = 1000
	o, err := p.Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	require.Contains(t, fmt.Sprint(o.Verdicts), "the scenario has no duration")

	s, err := experiments.Catalog().Read("s.yaml", []byte("{protocol: raft, nodes: 3, clients: 3}"))
	require.NoError(t, err)
	require.EqualValues(t, time.Minute, s.Duration)
	require.Contains(t, s.Derived()[0], "duration is 1m")
}

func TestAFaultWithoutATimeDoesNotMoveInASweep(t *testing.T) {
	s, err := experiments.Catalog().Read("s.yaml", []byte(shortRaft+"faults: [{crash: 1}]\nvary: {duration: [30s, 6s]}"))
	require.NoError(t, err)
	w, err := sweep.Of(s, nil)
	require.NoError(t, err)
	for i := range w.Extent().Points {
		at, err := w.At(w.Point(i))
		require.NoError(t, err)
		require.EqualValues(t, 2*time.Second, *at.Faults[0].At)
	}
}

func TestOverridesChangeAMappingOfShortClients(t *testing.T) {
	const closed = "clients: {count: 2, timeout: 1s, workload: {think: 5ms}}"
	for _, c := range []struct {
		clients string
		sets    []string
		want    string // the workload, or a part of the error
	}{
		{"clients: 2", []string{"clients.rate=100/s"}, "{loop: open, rate: 50/s}"},
		{"clients: {rate: 100/s}", []string{"clients.count=4"}, "{loop: open, rate: 25/s}"},
		{"clients: {rate: 100/s}", []string{"clients.workload.rate=7/s"}, "{loop: open, rate: 7/s}"},
		{"clients: {rate: 100/s}", []string{"clients.rate=null"}, "{loop: open, rate: 10/s}"},
		{"clients: {reads: 90%}", []string{"clients.workload.mix.put=30"}, "{loop: open, rate: 10/s, mix: {get: 90, put: 30}}"},
		{"clients: {rate: 90/s, reads: 90%}", []string{"clients.workload={keys: {count: 5}}"}, "{keys: {count: 5}, loop: open, rate: 30/s, mix: {get: 90, put: 10}}"},
		{"clients: {rate: 90/s}", []string{"clients.workload={think: 5ms}"}, "{think: 5ms}"},
		{closed, []string{"clients.rate=100/s"}, "{loop: open, rate: 50/s}"},
		{closed, []string{"clients.reads=25%"}, "{think: 5ms, mix: {get: 25, put: 75}}"},
		{"clients: {rate: 9/s, workload: {rate: 3/s}}", nil, "both clients.rate and clients.workload.rate"},
		{"clients: 2", []string{"clients.reads=1%", "clients.workload.mix.get=1"}, "both clients.reads and clients.workload.mix"},
		{"clients: {rate: 100}", nil, "such as 100/s"},
		{"clients: {reads: 90}", nil, "from 0% to 100%"},
		{"clients: {count: 2, timeot: 1s}", nil, "timeout"},
	} {
		s, err := experiments.Catalog().Read("load.yaml", []byte(shortRaft+c.clients), c.sets...)
		if !strings.HasPrefix(c.want, "{") {
			require.ErrorContains(t, err, c.want)
			continue
		}
		require.NoError(t, err)
		require.Equal(t, c.want, s.Document().Follow("$.clients.workload").Typable(), c)
	}
}

func TestRemovedDefaultOfShortClientsStaysRemoved(t *testing.T) {
	s, err := experiments.Catalog().Read("load.yaml", []byte(shortRaft+"clients: {rate: 9/s}"), "clients.retry=null", "clients.deadline=null")
	require.NoError(t, err)
	require.Nil(t, s.Clients.Retry)
	require.Zero(t, s.Clients.Deadline)
	require.True(t, s.Clients.Tokens)
}
