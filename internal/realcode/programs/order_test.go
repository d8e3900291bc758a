package programs

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/models/fault"
	"lightcone/sim"
)

func TestMistakesInStartOrderAndWorkloadAreNamed(t *testing.T) {
	const workload = "programs.load={workload: {redis: 6379}}"
	for want, sets := range map[string][]string{
		"a cycle, in which n1 waits for itself": {"programs.db.depends-on=[db]"},
		`"dv", which is no program or node`:     {"programs.load.depends-on=[dv]"},
		"started, ready or completed":           {"programs.load.depends-on={db: service_healthy}"},
		"a wait until the server b completes":   {"programs.load.depends-on={b: completed}"},
		"once: true for check":                  {"programs.check={package: ., depends-on: {load: completed}}"},
		"a path and a port":                     {"programs.db.ready={http: /health}"},
		"port, http, log, role or report":       {"programs.db.ready={}"},
		"a role that is listed under":           {"programs.db.ready={role: primary}"},
		"missing closing )":                     {`programs.db.ready={log: "("}`},
		"per-node.z":                            {"programs.db.per-node={z: {args: []}}"},
		"a timeout that has no effect":          {"start.timeout=1s"},
		"package together with workload":        {"programs.load.workload={redis: 6379}"},
		"not exactly one of http, https, r":     {workload, "programs.load.workload.http=80"},
		"a request with {value} or {value64}":   {workload, "programs.load.workload.put=SET {key} {val}"},
		"a quote is not closed":                 {workload, `programs.load.workload.setup=['AUTH "my pass']`},
		"(it is empty)":                         {workload, `programs.load.workload.setup=[" "]`},
		`the invalid header "Host:"`:            {`programs.load={workload: {http: 80, headers: {"Host:": x}}}`},
		"convergence without a workload":        {"checks=[convergence]"},
		"https together with http":              {"programs.db.ready={port: 80, http: /, https: /}"},
		"a method, a path and any body":         {"programs.load={workload: {http: 80}}"},
		"kill of the built-in client":           {workload, "faults=[{kind: kill, node: load-0, at: 1s}]"},
		"a group around the value":              {workload, "programs.load.workload.value.pattern=x"},
		"when the workload's final reads begin": {workload, "faults=[{kind: crash, node: b, at: 45s}]"},
	} {
		_, err := catalog(t).Read("test.yaml", []byte(cluster), sets...)
		require.ErrorContains(t, err, want)
	}
	_, err := catalog(t).Read("test.yaml", []byte("protocol: pingpong\nnodes: 2\nscheduler: varied\n"))
	require.ErrorContains(t, err, "scheduler without programs")
}

// Each search of the dependencies allocates, so allocations show whether there is one for every server and every client.
func TestLargeCycleIsRefusedWithFewSearches(t *testing.T) {
	const servers, clients = 150, 100
	c := catalog(t)
	var err error
	allocations := func(dependsOn string) float64 {
		set := fmt.Sprintf("programs={db: {package: ., nodes: %d, depends-on: %s}, load: {nodes: %d, workload: {redis: 1}}}", servers, dependsOn, clients)
		return testing.AllocsPerRun(1, func() { _, err = c.Read("test.yaml", []byte(cluster), "faults=[]", set) })
	}
	usual := allocations("[]")
	require.Less(t, allocations("[db]"), usual+servers*clients)
	require.ErrorContains(t, err, "a cycle, in which db-0 waits for itself")
}

func TestCrashLoopIsToldFromOtherRestarts(t *testing.T) {
	const end = 100
	for name, c := range map[string]struct {
		exits   []sim.Time
		excused []fault.Span
		want    bool
	}{
		"a single restart":             {exits: []sim.Time{99}},
		"a slow loop":                  {exits: []sim.Time{30, 60, 90}, want: true},
		"only at the start":            {exits: []sim.Time{1, 2, 3, 4, 5}},
		"only during a fault":          {exits: []sim.Time{96, 97, 98, 99}, excused: []fault.Span{{From: 90, To: end}}},
		"at the start, and in a fault": {exits: []sim.Time{1, 2, 3, 4, 98, 99}, excused: []fault.Span{{From: 90, To: end}}},
		"on after a fault":             {exits: []sim.Time{95, 96, 97, 98, 99}, excused: []fault.Span{{From: 90, To: 96}}, want: true},
	} {
		require.Equal(t, c.want, isLooping(c.exits, end, c.excused), name)
	}
}
