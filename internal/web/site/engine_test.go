package site

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/web/engine"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// answerOf returns an engine's answer to a request that must succeed.
func answerOf[T any](t *testing.T, e engine.Engine, q engine.Question) (answer T) {
	t.Helper()
	question, _ := json.Marshal(q)
	text := e.Answer(question)
	require.NotContains(t, string(text[:min(len(text), 10)]), "Error", string(text))
	require.NoError(t, json.Unmarshal(text, &answer))
	return answer
}

func sourceOf(t *testing.T, name string) string {
	study, ok := builtIn().Study(name)
	require.True(t, ok, name)
	return string(study.Scenario())
}

func TestDivergence(t *testing.T) {
	const commit = "protocol: two-phase-commit\nparams: {timeout: 50ms}\nnodes: 3\nnetwork: {latency: 10ms}\n"
	for other, c := range map[string]struct {
		source string
		at     sim.Time // 0: the runs look the same
		says   string
	}{
		"params.timeout=90ms":                      {commit, 0, "the same messages"}, // only the length of timers that never fire
		"params.against=[2]":                       {commit, 10e6, "In the first run, n2 becomes uncertain; in the second, n2 becomes aborted."},
		"network.latency=4ms":                      {commit, 4e6, "in the first, that happens 6ms later."},
		"faults[]={kind: crash, node: 1, at: 50s}": {string(welcome), 50e9, "In the second run, n1 crashes;"}, // beyond the short search
	} {
		q := engine.Question{Verb: "diverge", Source: c.source, Seed: 1, Set: []string{"duration=60s"}, Other: other}
		d := answerOf[engine.Divergence](t, engine.Engine{Catalog: builtIn()}, q)
		require.Equal(t, []any{c.at > 0, c.at}, []any{d.Found, d.At}, d.Says)
		require.Contains(t, d.Says, c.says)
	}
}

func TestOfferedBugs(t *testing.T) {
	hunt := sourceOf(t, "raft-hunt")
	offer := func(source string, sets ...string) (engine.BugOffer, map[string]declare.Bug) {
		q := engine.Question{Verb: "bugs", Source: source, Set: sets, Hunts: map[string]string{"raft-hunt": hunt}}
		o, byName := answerOf[engine.BugOffer](t, engine.Engine{Catalog: builtIn()}, q), map[string]declare.Bug{}
		for _, b := range o.Bugs {
			byName[b.Name] = b
		}
		return o, byName
	}
	o, bugs := offer(hunt)
	require.Empty(t, o.Says)
	require.Equal(t, []string{"params.max-batch=1"}, bugs["commit-not-clamped"].Set)
	require.NotContains(t, bugs, "commit-old-term", "only a scripted test triggers it")

	_, bugs = offer(hunt, "checks=[linearizable]")
	require.Contains(t, bugs, "local-reads")
	require.NotContains(t, bugs, "commit-not-clamped")

	o, bugs = offer(string(welcome))
	require.Empty(t, bugs)
	require.Contains(t, o.Says, "a client workload")
	require.Equal(t, "raft-hunt", o.Elsewhere)
}

// shrinkLog records the progress of shrinking.
type shrinkLog struct {
	runs      int
	summaries []*engine.Story
}

func (l *shrinkLog) Shrinking(runs int, best *engine.Story) {
	if l.runs = runs; best != nil {
		l.summaries = append(l.summaries, best)
	}
}

// A safety failure gives repros with edits. For a liveness failure only faults are removed.
func TestEveryReproOfAHuntOpens(t *testing.T) {
	for bug, changed := range map[string]string{"uncertain-aborts": `"edits"`, "asks-once": `"without": [` + "\n"} {
		log := &shrinkLog{}
		e := engine.Engine{Catalog: builtIn(), Shrinking: log}
		q := engine.Question{Verb: "try", Name: "hunt", Source: sourceOf(t, "two-phase-commit-hunt"), Set: []string{"params.bug=" + bug}}
		for q.Seed = 1; !answerOf[engine.Trial](t, e, q).Fails; q.Seed++ {
			require.Less(t, q.Seed, uint64(1000))
		}
		q.Verb = "shrink"
		final := answerOf[engine.Story](t, e, q)
		require.Contains(t, final.Repro, changed)
		require.Greater(t, len(log.summaries), 1)
		require.Positive(t, log.runs)
		require.Equal(t, final.Size, log.summaries[len(log.summaries)-1].Size)
		require.Equal(t, final, answerOf[engine.Story](t, engine.Engine{Catalog: builtIn()}, q), "watching changes nothing")

		for _, summary := range append(log.summaries, &final) {
			var repro scenario.Repro
			require.NoError(t, json.Unmarshal([]byte(summary.Repro), &repro))
			opened := answerOf[engine.Opened](t, e, engine.Question{Verb: "open", Chosen: []engine.File{{Name: "repro.json", Data: []byte(summary.Repro)}}})
			opened.Verb = "run"
			run := answerOf[engine.Run](t, e, opened.Question)
			require.Equal(t, repro.Digest, run.Digest)
			require.NotEqual(t, "pass", run.Verdict)
		}
	}
}

func TestOpenTellsMetricsFromScenarios(t *testing.T) {
	const source = "services:\n  api:\n    time:\n      prometheus: |\n        x_seconds_bucket{le=\"1\"} 1\n"
	chosen := []engine.File{{Name: "mine.txt", Data: []byte(source)}}
	for name, text := range map[string]string{
		"plain.txt": `x_seconds_bucket{le="1"} 1`, "quoted.txt": `{"x.seconds_bucket",le="1"} 1`, "summary.txt": "# TYPE x summary\n", "a.prom": "up 1", "a.om": "# EOF",
	} {
		chosen = append(chosen, engine.File{Name: name, Data: []byte(text)})
	}
	opened := answerOf[engine.Opened](t, engine.Engine{Catalog: builtIn()}, engine.Question{Verb: "open", Chosen: chosen})
	require.Equal(t, source, opened.Source)
	require.Len(t, opened.Files, 5)
}

func TestConditionsInAnyForm(t *testing.T) {
	const source = "protocol: pingpong\nnodes: 2\nduration: 100ms\n"
	plain := ownRun(t, source, "network=5ms..30ms").Reading.Conditions
	require.Equal(t, 30*time.Millisecond, plain.Bound)
	plain.Bound = 0
	require.Zero(t, plain)
	got := ownRun(t, source, "network=partial(gst=1s)", "network.loss=5%", "clocks.drift=[100ppm, -2%]").Reading.Conditions
	require.Equal(t, "partially-synchronous", got.Model)
	require.InDelta(t, 0.05, got.Loss, 1e-9)
	require.InDelta(t, 0.02, got.Drift, 1e-9)
}

func TestHeadlineSaysThatAsynchronyHadNoEffect(t *testing.T) {
	const source = "protocol: pingpong\nnodes: 2\nduration: 100ms\n"
	require.Contains(t, ownRun(t, source, "network={latency: 5ms, timing: {model: asynchronous}}").Headline, "had no effect")
	require.NotContains(t, ownRun(t, source, "network=async").Headline, "had no effect")
}

// A primary-backup store has a view service besides its replicas.
func TestComparedProtocolKeepsTheReplicas(t *testing.T) {
	starters := map[string]starter{}
	for _, s := range startersOf(builtIn()) {
		starters[s.Name] = s
	}
	require.NotContains(t, starters, "programs")
	require.Nil(t, starters["services"].Set)
	sets := append(starters["primary-backup"].Set, "nodes=5 replicas", "duration=1s")
	got := ownRun(t, string(welcome), sets...).Reading
	require.Equal(t, []any{"primary-backup", 6, 5}, []any{got.Protocol, got.Servers, got.Replicas})
	require.Equal(t, "uniform(10ms, 30ms)", got.Values["network.latency"])
}

func TestOlderLinkKeepsItsRun(t *testing.T) {
	const source = "protocol: primary-backup\nnodes: 3\nduration: 2s\nnetwork: async\nclients: 3\n"
	const released = "eebeac27c9124f02" // of version 0.9.0
	type answer struct {
		Digest  string
		Reading struct{ Source string }
	}
	open := func(source, version string) answer {
		return answerOf[answer](t, engine.Engine{Catalog: builtIn()}, engine.Question{Verb: "run", Source: source, Seed: 2, SavedBy: version})
	}
	older := open(source, "0.9.0")
	require.Equal(t, released, older.Digest)
	require.Equal(t, released, open(older.Reading.Source, scenario.Version).Digest, "a new link to the same run")
	require.NotEqual(t, released, open(source, scenario.Version).Digest)
}
