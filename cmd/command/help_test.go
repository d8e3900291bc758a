package command

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies/topics"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
	"lightcone/models/dist"
	"lightcone/models/fault"
)

func TestEveryCommandHasAGroupAndExamples(t *testing.T) {
	fresh := func() *command { return &command{&cli.Env{Catalog: experiments.Catalog(), Name: "lightcone"}} }
	word := regexp.MustCompile(`"[^"]*"|'[^']*'|\S+`)
	root := fresh().root()
	for _, cmd := range append(root.Commands(), root) {
		require.True(t, cmd == root || root.ContainsGroup(cmd.GroupID), cmd.Name())
		require.Contains(t, cmd.Example+cmd.Long, "  "+cmd.CommandPath(), cmd.Name())
		for line := range strings.Lines(cmd.Example) {
			line, _, _ = strings.Cut(line, " > ")
			args := word.FindAllString(line, -1)
			if len(args) == 0 || args[0] != "lightcone" {
				continue
			}
			found, rest, err := fresh().root().Find(args[1:])
			require.NoError(t, err, line)
			require.True(t, found.HasParent(), line)
			require.NoError(t, found.ParseFlags(rest), line)
			require.NoError(t, found.ValidateArgs(found.Flags().Args()), line)
		}
	}
}

func listed(t *testing.T, topic string) (items []topics.Item, names []string) {
	t.Helper()
	code, out, errs := lightcone(t, "list", topic, "--json")
	require.Equal(t, exitPass, code, errs)
	require.NoError(t, json.Unmarshal([]byte(out), &items))
	_, text, _ := lightcone(t, "list", topic)
	for _, item := range items {
		require.NotEmpty(t, item.About, item.Name)
		require.NotEmpty(t, item.Example, item.Name)
		require.Contains(t, text, item.Example)
		names = append(names, item.Name)
	}
	return items, names
}

func TestListedExamplesAreAccepted(t *testing.T) {
	accept := func(text string) {
		s, err := experiments.Catalog().Read("a.yaml", []byte("protocol: raft\nnodes: 5\nduration: 5s\ndisk: {latency: 1ms}\n"+text))
		require.NoError(t, err, text)
		_, err = s.Plan(1)
		require.NoError(t, err, text)
	}
	faults, kinds := listed(t, "faults")
	require.Len(t, kinds, len(fault.Forms()))
	for i, f := range fault.Forms() {
		require.Contains(t, faults[i].Example, "{kind: "+f.Name+",")
		require.Equal(t, f.Name, kinds[i])
		if strings.Contains(faults[i].Example, "service: api") {
			_, err := experiments.Catalog().Read("a.yaml", []byte("services: {api: {}}\nclients: {workload: {think: 1s}}\nduration: 5s\nfaults: ["+faults[i].Example+"]"))
			require.NoError(t, err)
			continue
		}
		if f.NeedsProgram() {
			const programs = "programs: {db: {package: example.org/db@v1.0.0, nodes: 3, versions: {v2: {}}}}\nduration: 10s\n"
			_, err := experiments.Catalog().Read("a.yaml", []byte(programs+"faults: ["+faults[i].Example+"]"))
			require.NoError(t, err)
			continue
		}
		accept("faults: [" + faults[i].Example + "]")
	}
	distributions, names := listed(t, "distributions")
	require.Subset(t, names, dist.Names())
	for _, d := range distributions {
		accept(`network: {latency: "` + d.Example + `"}`)
	}
	metrics, _ := listed(t, "metrics")
	ids := map[string]bool{}
	for _, m := range metrics {
		require.False(t, ids[m.ID], m.ID)
		ids[m.ID] = true
		accept(m.Example)
	}
}

func builtIn() []scenario.Study {
	return slices.Concat(experiments.Catalog().Studies(), experiments.Catalog().Unlisted())
}

// The metrics that a study computes itself are described on its page instead.
func TestEveryMetricIsListed(t *testing.T) {
	long.Only(t, "it starts every built-in scenario")
	_, names := listed(t, "metrics")
	for _, study := range builtIn() {
		s, _, err := experiments.Catalog().Open(study.Name(), "limits.events=1000")
		require.NoError(t, err)
		p, err := s.Plan(1)
		require.NoError(t, err)
		o, err := p.Execute(scenario.Execution{Lean: true})
		require.NoError(t, err)
		for _, m := range o.Measures {
			_, own, _ := strings.Cut(m.Name, ": ")
			if !slices.Contains(names, "SERVICE: "+own) && !slices.Contains(names, "NODE: "+own) && m.Name != "time until "+s.Until {
				require.Contains(t, names, m.Name, study.Name())
			}
			require.Equal(t, runs.MetricID(m.Name), result.MetricIDs(o.Measures)[m.Name], "built-in ids need no suffix")
		}
	}
}

func TestRunIsBrief(t *testing.T) {
	inEmptyDir(t)
	all := []string{"kv-hunt", "three-tier", "two-phase-commit-blocked", "lease-lock-unfenced"}
	for _, name := range long.Size([]string{"kv-hunt", "two-phase-commit-blocked"}, all) {
		_, out, errs := lightcone(t, "run", name, "--set", "trace.events=100")
		require.Empty(t, errs)
		timeline := regexp.MustCompile(`\n  needs:(\n  .*)+`).FindString(out)
		require.LessOrEqual(t, strings.Count(timeline, "\n"), screenLines, out)
		require.LessOrEqual(t, strings.Count(out, "\n")-strings.Count(timeline, "\n"), screenLines, out)
		require.Regexp(t, `(?s)^`+name+`  seed 1  .*\n  metric +value`, out)
	}
}

func TestReproIsNotAScenario(t *testing.T) {
	inEmptyDir(t)
	code, _, errs := lightcone(t, "run", "paxos", "--out", "r")
	require.Equal(t, exitPass, code, errs)
	code, _, errs = lightcone(t, "run", "r/repro.json")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "r/repro.json is a repro, want a scenario; use the replay command")
}

func TestChecksAreShownByLabelAndSavedByName(t *testing.T) {
	inEmptyDir(t)
	const name, label = "all learn the value", "all nodes learn the value"
	for _, ref := range []string{name, label} {
		args := []string{"run", "paxos", "--set", "checks=[" + ref + "]", "--set", "until=" + ref}
		code, out, errs := lightcone(t, args...)
		require.Equal(t, exitPass, code, errs)
		require.Contains(t, out, "1 check passed: "+label)
		require.NotContains(t, out, name)
		_, out, _ = lightcone(t, append(args, "--json")...)
		require.Contains(t, out, `"name": "`+name+`"`)
		require.Contains(t, out, `"name": "time until `+name+`"`)
	}
}

func TestFailureReadsTopDown(t *testing.T) {
	inEmptyDir(t)
	for _, command := range []string{"run", "hunt"} {
		code, out, errs := lightcone(t, command, "lease-lock-unfenced", "--out", command)
		require.Equal(t, exitFailed, code, errs)
		require.Regexp(t, `(?s)violation: .*\n  needs:\n[^\n]*\n  state at the failure:\n.*\n  steps:\n.*\n  > .*\nreplay: .*\nopen: `, out)
		require.NotRegexp(t, "undecided:|Minimized:|No critical event", out)
		_, verbose, _ := lightcone(t, command, "lease-lock-unfenced", "--out", command, "-v")
		require.Regexp(t, `(?s)\nMinimized: 1 fault \(none removed\), .*ritical event`, verbose)
		require.FileExists(t, regexp.MustCompile(`\nopen: (\S+)`).FindStringSubmatch(out)[1])
		for _, replay := range regexp.MustCompile(`lightcone replay (\S+)`).FindAllStringSubmatch(out, -1) {
			code, again, _ := lightcone(t, "replay", replay[1])
			require.Equal(t, exitFailed, code, again)
			require.Contains(t, again, "\n  > ")
		}
	}
	_, out, _ := lightcone(t, "run", "lease-lock-unfenced", "--shrink", "0")
	require.Contains(t, out, "\nminimize: lightcone hunt lease-lock-unfenced --seed 1\n")
}

func TestMetricIDsAndRenamedKeys(t *testing.T) {
	inEmptyDir(t)
	const base = "protocol: overload\nnodes: 1\nduration: 5s\nseeds: 3\nvary: {params.law: [constant, exponential]}\n" +
		"clients: {count: 2, timeout: 1s, workload: {keys: {%s: zipf}}}\n"
	write := func(name, text string) { require.NoError(t, os.WriteFile(name, []byte(text), 0o644)) }
	write("old.yaml", strings.Replace(base, "%s", "law", 1)+`measure: [error rate]
params: {law: constant}
expect: [{measure: "latency, 99th percentile", at-least: "params.law == 'constant' && clients.workload.keys.law == 'zipf' ? 10 : 1"}]
plot: [{name: p, y: utilisation}]`)
	write("new.yaml", strings.Replace(base, "%s", "distribution", 1)+`metrics: [error_rate]
params: {distribution: constant}
expect: [{metric: latency_p99, at-least: "params.distribution == 'constant' ? 10 : 1"}]
plot: [{name: p, y: utilization}]`)
	succeed := func(args ...string) string {
		code, out, errs := lightcone(t, args...)
		require.Equal(t, exitPass, code, out+errs)
		return out
	}
	succeed("sweep", "old.yaml", "-o", "old")
	require.Contains(t, succeed("sweep", "new.yaml", "-o", "new", "--json"), `"id": "latency_p99"`)
	for _, file := range []string{"runs.csv", "summary.csv"} {
		old, err := os.ReadFile("old/" + file)
		require.NoError(t, err)
		current, err := os.ReadFile("new/" + file)
		require.NoError(t, err)
		require.Equal(t, string(old), string(current), file)
	}
	require.FileExists(t, "new/p.svg")
	require.Equal(t, succeed("compare", "old", "new", "--metric", "error rate"), succeed("compare", "old", "new", "--metric", "error_rate"))
	succeed("plot", "old", "--y", "latency_p99")
	require.Regexp(t, `\n  operations pending at the end .* operations_pending\n`, succeed("run", "new.yaml", "--verbose"))
	require.Contains(t, succeed("run", "new.yaml", "--json"), `"id": "error_rate"`)

	// An override reaches a key by either name.
	s, _, err := experiments.Catalog().Open("old.yaml", "metrics+=[operations]", "expect[0].metric=availability", "clients.workload.keys.distribution=null")
	require.NoError(t, err)
	require.Equal(t, []string{"error rate", "operations", "availability", ""}, append(s.Measure, s.Expect[0].Measure, s.Clients.Workload.Keys.Law))

	write("both.yaml", small+"metrics: [rounds]\nmeasure: [rounds]\n")
	for want, args := range map[string][]string{
		"both metrics and its former name measure": {"run", "both.yaml"},
		"nearest is latency_p99":                   {"sweep", "new.yaml", "--metric", "latncy_p99"},
	} {
		code, _, errs := lightcone(t, args...)
		require.Equal(t, exitUsage, code)
		require.Contains(t, errs, want)
	}
}
