package programs_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestAPassNeedsEvidence(t *testing.T) {
	const (
		quiet    = `db: {package: ./server, args: [say, "", ""]}`
		load     = `load: {package: ./server, client: true, args: [get, "http://db/health"]}`
		late     = `db: {package: ./server, args: [say, "", "{\"lightcone\":\"ready\"}\n"], ready: {port: 80, http: /health, report: true}}`
		follower = `check: {package: ./server, args: [say, "", ""], depends-on: {load: completed}}`
	)
	programs := func(list string) string { return "programs={" + list + "}" }
	crash := func(row string) string { return `faults=[{kind: crash, trace: "node,down,up\ndb,` + row + `\n"}]` }
	for name, c := range map[string]struct {
		sets    []string
		check   string // the first that does not pass
		verdict sim.Verdict
	}{
		"a trace before the cluster is ready": {[]string{programs(late), crash("1s,2s")}, "faults", sim.Undecided},
		"a trace after the clients":           {[]string{programs(quiet + "," + load), crash("3s,4s")}, "faults", sim.Undecided},
		"a probe without the report":          {[]string{programs(late), "start.timeout=4s"}, "cluster-ready", sim.Liveness},
		"a trace in time":                     {sets: []string{programs(late), crash("6s,7s")}},
		"a row that the budget leaves out":    {sets: []string{programs(late), crash("1s,2s\\ndb,7s,8s"), "budget.from=6s"}},
		"a server that never starts": {
			[]string{programs(quiet + "," + load + "," + follower + `, other: {package: ./server, client: true, args: [nothing]}`)},
			"programs", sim.Undecided,
		},
		"a server between two clients": {
			sets: []string{programs(quiet + "," + load + "," + follower + `, other: {package: ./server, client: true, args: [nothing], ` +
				`depends-on: [check]}`)},
		},
		"a panic under HTTP/2": {
			[]string{programs(quiet + `, load: {package: ./server, client: true, args: [get, "http://db/bug"]}`)},
			"programs", sim.Violation,
		},
		"a last line without a newline": {
			[]string{programs(`db: {package: ./server, args: [say, ERROR, ""]}`), "assertions.logs=[ERROR]"}, "programs", sim.Violation,
		},
		"a line that goes on": {
			sets: []string{programs(`db: {package: ./server, args: [say, ERROR, "S: 0"]}`), "assertions.logs=[ERROR$]"},
		},
		"a remark of the system": {
			sets: []string{programs(quiet), "assertions.logs=[terminates]", "faults=[{kind: terminate, node: db, at: 1s, for: 1s}]"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := failure(runIn(t, "cluster", c.sets...))
			require.Equal(t, c.check, got.Name, got.Detail)
			require.Equal(t, c.verdict, got.Verdict)
		})
	}
}
