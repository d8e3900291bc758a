package findings_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/services/findings"
	services "lightcone/internal/services/model"
	"lightcone/sim"
)

func filesOf(t *testing.T, tr trial) map[string][]byte {
	r, data := tr.run(), map[string][]byte{}
	files, err := findings.Analyze(r).Files(findings.Analyze(r).Figures(""))
	require.NoError(t, err)
	for _, f := range files {
		data[f.Name] = f.Data
	}
	return data
}

// column returns the cells of a CSV file under a heading.
func column(t *testing.T, data []byte, heading string) (list []string) {
	rows := cells(t, data)
	require.Contains(t, rows[0], heading)
	for _, row := range rows[1:] {
		list = append(list, row[slices.Index(rows[0], heading)])
	}
	return list
}

func total(t *testing.T, data []byte, heading string) (sum int) {
	for _, cell := range column(t, data, heading) {
		n, err := strconv.Atoi(cell)
		require.NoError(t, err)
		sum += n
	}
	return sum
}

func findingsOf(tr trial) string { return strings.Join(findings.Analyze(tr.run()).Findings(), " ") }

// The database has a queue, but every failure is a rejection by the rate limit in front of it.
func TestARateLimitIsNamedAsTheCause(t *testing.T) {
	tr := system(exponential(5*ms), services.Service{Name: "api", Workers: 99, RateLimit: &services.RateLimit{Rate: 100, Burst: 10}, Calls: calls(to("db"))},
		services.Service{Name: "db", Time: constant(9 * ms)})
	tr.until = 2 * second
	tr.Services[0].RateLimit.Burst = 40
	require.Contains(t, findingsOf(tr), "(shed by a rate limit) originated at api")
	tr.Services[1].Time = nil
	files := filesOf(t, tr)
	require.Contains(t, described(t, files["system.svg"]), "at its rate limit")
	require.Positive(t, total(t, files["services.csv"], "rate_limited"))
	require.Equal(t, total(t, files["services.csv"], "shed"), total(t, files["services.csv"], "rate_limited"))
}

func TestFilesShowEndpointsAndCancellations(t *testing.T) {
	tr := system(constant(100*ms), services.Service{Name: "web", Endpoints: []services.Endpoint{{Name: "=page", Calls: calls(services.Call{To: "db", Endpoint: "get"})}}},
		services.Service{Name: "db", Interruptible: true, Endpoints: []services.Endpoint{{Name: "get", Time: constant(50 * ms)}}})
	tr.Users.Call, tr.until = services.Call{Endpoint: "=page", Timeout: 10 * ms, Cancel: true}, 50*second+50*ms
	files := filesOf(t, tr)
	require.Equal(t, []string{"", "'=page"}, column(t, files["calls.csv"], "caller_endpoint"))
	require.Equal(t, []string{"'=page", "get"}, column(t, files["calls.csv"], "callee_endpoint"))
	require.Equal(t, []string{"0", "500"}, column(t, files["calls.csv"], "canceled"))
	require.Equal(t, 2*500, total(t, files["services.csv"], "canceled"))
	require.Contains(t, described(t, files["system.svg"]), "100 % canceled")
}

// Each of four endpoints waits less for the database than the fifth waits for search, but together they wait more.
func TestWaitsAddUpOverEndpoints(t *testing.T) {
	tr := system(exponential(10*ms), services.Service{Name: "web", Workers: 20, Queue: services.Queue{Limit: new(0)}},
		services.Service{Name: "db", Workers: 99, Time: constant(2 * ms)}, services.Service{Name: "search", Workers: 99, Time: constant(400 * ms)})
	for i, callee := range []string{"db", "db", "db", "db", "search"} {
		name := strconv.Itoa(i)
		tr.Services[0].Endpoints = append(tr.Services[0].Endpoints, services.Endpoint{Name: name, Calls: calls(to(callee))})
		tr.Users.Entries = append(tr.Users.Entries, services.Entry{To: "web", Endpoint: name})
	}
	tr = tr.slow(1, 125)
	tr.until = 16 * second
	require.Contains(t, findingsOf(tr), "web runs out of workers (waiting for db)")
}

func TestAnEjectionThatAHealthCheckEndsIsExplained(t *testing.T) {
	tr := system(constant(50*ms), services.Service{Name: "api", Instances: 2, Health: &services.Health{}, Outliers: &services.Outliers{AlwaysOne: true}})
	require.Contains(t, findingsOf(tr.with(sim.FailRequests{Node: 0, P: 1})), "uses api/0 again because it passed a health check")
}

func TestAnEndpointThatNothingCallsIsNamed(t *testing.T) {
	tr := system(constant(second), services.Service{Name: "web", Endpoints: []services.Endpoint{{Name: "GET /cart"}, {Name: "GET /crt"}}})
	tr.Users.Call.Endpoint = "GET /cart"
	require.Contains(t, findingsOf(tr), "No entry or call leads to web GET /crt.")
}

func TestSystemPictureMarksTheCause(t *testing.T) {
	shop := func(call services.Call) trial {
		return system(exponential(10*ms), services.Service{Name: "web", Workers: 10, Queue: services.Queue{Limit: new(0)}, Calls: calls(call)},
			services.Service{Name: "db", Workers: 999, Time: constant(10 * ms)})
	}
	for name, call := range map[string]services.Call{"the caller runs out of workers": to("db"), "calls time out": {To: "db", Timeout: 30 * ms}} {
		text := described(t, filesOf(t, shop(call).slow(1, 50))["system.svg"])
		require.Regexp(t, `db: .*; is slow; the cause\.`, text, name)
		require.NotRegexp(t, `the cause\. db:`, text, name)
	}
	require.NotContains(t, described(t, filesOf(t, shop(to("db")))["system.svg"]), "the cause")
}
