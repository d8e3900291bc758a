package services_test

import (
	"os"
	"path"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/hunt/explore"
	"lightcone/internal/services"
	model "lightcone/internal/services/model"
	"lightcone/internal/studies"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

func run(t *testing.T, s *scenario.Scenario, how scenario.Execution) *scenario.Outcome {
	t.Helper()
	p, err := s.Plan(1)
	require.NoError(t, err)
	o, err := p.Execute(how)
	require.NoError(t, err)
	return o
}

const one = "services: {a: {time: 5ms}}" + asked

func TestTheRestOfTheScenarioCounts(t *testing.T) {
	const crash = "faults=[{kind: crash, service: a, at: 1s, for: 1s}]"
	const cached = "services={a: {cache: {}, calls: [b]}, b: {}}"
	for _, c := range []struct {
		measure string
		want    float64
		sets    []string
	}{
		{"operations", 3 * 4 * 20, []string{"clients.count=3"}},
		{"operations", 3 * 20, []string{"warm-up=1s"}},
		{"operations", 7, []string{"duration=null", "clients.workload={operations: 7}"}},
		{"operations", (3 + 4) * 20, []string{"clients.surges=[{at: 1s, for: 1s, factor: 4}]"}},
		{"latency, mean", 1 + 5 + 1, nil},
		{"latency, mean", 1 + 15 + 1, []string{"faults=[{kind: slow, service: a, factor: 3, at: 0s}]"}},
		{"latency, mean", 80 + 5, []string{`network.matrix="from,to,ms\nx,y,80\nx,x,1\ny,y,1\n"`, "services.a.zones=[x]", "clients.regions=[y]"}},
		{result.ByTimeName, 0.75, []string{crash, "availability={}"}},
		{"a: hit ratio", 49.0 / 50, []string{cached, "clients.workload.operations=50", "clients.workload.mix={get: 1}", "clients.workload.keys.count=1"}},
		{"a: hit ratio", 1.0 / 3, []string{cached, "clients.workload=null", `clients.trace="time,operation,key\n1s,get,x\n2s,get,y\n2.5s,put,z\n3s,get,x\n"`}},
	} {
		o := run(t, read(t, one, c.sets...), scenario.Execution{})
		i := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return m.Name == c.measure })
		require.InEpsilon(t, c.want, o.Measures[i].Value, 1e-6, "%v", c)
		require.Equal(t, sim.Pass, o.Overall())
		require.Nil(t, o.History)
	}
}

func TestVerdicts(t *testing.T) {
	o := run(t, read(t, one, "services.a.errors=1", "checks=["+model.WorkConserved+"]"), scenario.Execution{Quick: true})
	require.Equal(t, []result.Verdict{{Name: model.WorkConserved, Verdict: sim.Pass}}, o.Verdicts)
	require.Equal(t, sim.Undecided, o.Overall(), "nobody had a good answer")
	require.Equal(t, []string{scenario.NoAnswer}, o.ReservationKinds())
	_, err := explore.New(o.Plan.Scenario, explore.Settings{})
	require.ErrorContains(t, err, "use hunt or sweep for services")
}

func TestNamesStayTextAndRunsRepeat(t *testing.T) {
	o := run(t, read(t, `services: {"=cmd": {time: 1 ms, calls: ["<x>é & 数.b"]}, "<x>é & 数.b": {time: 2ms}}
faults: [{kind: crash, service: "=cmd", at: 1s, for: 1s}]`+asked), scenario.Execution{Record: true})
	require.Equal(t, []string{"=cmd", "<x>é & 数.b", "user 0"}, o.Trace.Header.Lanes)
	require.True(t, o.Has("=cmd: utilisation"))
	require.False(t, slices.ContainsFunc(o.Listed(), func(m result.Measure) bool { return m.Name == "=cmd: utilisation" }))
	files, err := o.ResultFiles()
	require.NoError(t, err)
	for _, f := range files {
		switch path.Ext(f.Name) {
		case ".svg", ".html":
			require.NotContains(t, string(f.Data), "<x>", f.Name)
		case ".csv":
			require.NotRegexp(t, `(?m)(^|,)"?=cmd`, string(f.Data), f.Name)
		}
		if f.Name == "report.html" {
			require.Contains(t, string(f.Data), "1s crash =cmd")
		}
	}
	r, err := catalog.ReadRepro("repro.json", o.Repro().JSON())
	require.NoError(t, err)
	p, err := r.Plan()
	require.NoError(t, err)
	again, err := p.Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	require.Nil(t, r.Compare(again))
}

func TestOperationsThatAreKeptKeepTheirTimes(t *testing.T) {
	s := read(t, one, "duration=null", "services.a.workers=9", "clients.workload={loop: open, rate: 5/s, operations: 9}")
	p, err := s.Edited(1, scenario.Edits{Operations: [][]uint64{{2, 8}}})
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	require.Equal(t, 2, o.Asked())
	require.Equal(t, run(t, s, scenario.Execution{}).Result.Now, o.Result.Now)
}

func TestRequestsOfASweepAllocateNothing(t *testing.T) {
	s := read(t, one, "services.a.time=10us", "clients.workload={loop: open, rate: 10000/s, keys: {law: zipf, count: 1000}}")
	require.Less(t, testing.AllocsPerRun(1, func() {
		require.NotNil(t, services.RecordOf(run(t, s, scenario.Execution{Lean: true})))
	}), 40_000.0/4)
}

func TestPlantedBugsAreFoundAndShrunk(t *testing.T) {
	long.Only(t, "hunts and shrinks every bug")
	if long.Brief() {
		t.Skip("some hundred runs")
	}
	ground, err := os.ReadFile("../../experiments/studies/hunts/services-hunt/scenario.yaml")
	require.NoError(t, err)
	c, err := scenario.NewCatalog(services.Beside(nil), []scenario.Study{studies.Declare("services-hunt", "", ground)})
	require.NoError(t, err)
	fates, err := (&hunt.BugHunt{Catalog: c, Swarm: true, Tries: 200, Runs: 20}).Run()
	require.NoError(t, err)
	require.Len(t, fates, 4+1)
	for _, f := range fates {
		require.Equal(t, f.Bug.Name != "", f.Caught, f.Bug.Name)
		if f.Caught {
			require.Equal(t, f.Bug.Property, f.Shrunk.Check)
			require.Less(t, f.Shrunk.After.Operations, f.Shrunk.Before.Operations)
			require.NotNil(t, f.Shrunk.Outcome.Account.Fell)
			require.NotRegexp(t, `\bn[0-9]`, f.Shrunk.Story(), "instances have their names")
		}
	}
}
