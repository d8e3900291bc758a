package services_test

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
)

func source(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/findings/" + name + ".yaml")
	require.NoError(t, err)
	return string(text)
}

func runFile(t *testing.T, name string, sets ...string) *scenario.Outcome {
	t.Helper()
	return run(t, read(t, source(t, name), sets...), scenario.Execution{})
}

func findingsOf(o *scenario.Outcome) string { return strings.Join(o.Account.Findings, " ") }

// numberIn returns the number that the pattern's group matches.
func numberIn(t *testing.T, text, pattern string) float64 {
	t.Helper()
	require.Regexp(t, pattern, text)
	x, err := strconv.ParseFloat(regexp.MustCompile(pattern).FindStringSubmatch(text)[1], 64)
	require.NoError(t, err)
	return x
}

func TestAnOverrideCannotAddAnIdleService(t *testing.T) {
	shop := source(t, "shop")
	for _, set := range []string{"services.chekout.workers=8", "services.chekout={workers: 8}", "services.Checkout.time=1ms"} {
		_, err := catalog.Read("shop.yaml", []byte(shop), set)
		require.ErrorContains(t, err, "a new service that nothing calls", set)
		require.ErrorContains(t, err, "nearest is checkout", set)

		_, err = catalog.ReadSaved("shop", shop, nil, []string{set})
		require.NoError(t, err, "a run that an earlier version saved")
	}

	const routes = "services: {web: {endpoints: {cart: {}}}}\nclients: {endpoint: cart}\nduration: 1s"
	_, err := catalog.Read("routes.yaml", []byte(routes), "services.web.endpoints.crat.time=1ms")
	require.ErrorContains(t, err, "a new endpoint that nothing calls, want cart")

	sweep, err := catalog.Read("shop.yaml", []byte(shop+"vary: {services.chekout.workers: [4, 8]}"))
	if err == nil {
		_, err = sweep.At(sweep.Vary.Point(0))
	}
	require.ErrorContains(t, err, "nearest is checkout")
}

func TestAnOverrideCanAddAServiceThatIsUsed(t *testing.T) {
	for _, use := range []string{
		"services.checkout.calls=[db]",
		"services.checkout.calls=[{at-once: [db, db]}]",
		"services.web={calls: [checkout], job: {steps: 2, every: 1, checkpoint: db}}",
		"services.db.own=1s",
		"clients.to=db",
	} {
		read(t, source(t, "shop"), "services.db.workers=8", use)
	}
}

func TestTheSequenceCountsLaterEjections(t *testing.T) {
	o := runFile(t, "ejections", "duration=2m")
	ejections := valueOf(o, "api: outlier ejections")
	require.Greater(t, ejections, 2.0)
	require.Equal(t, ejections-1, numberIn(t, findingsOf(o), `ejects api/\d \((\d+) more ejections later\)`))
}

func TestAttemptsPerCallStayWithinTheLimit(t *testing.T) {
	const limit = 4.0
	o := run(t, read(t, source(t, "tries")), scenario.Execution{Record: true})
	require.Equal(t, limit, numberIn(t, fileOf(t, o, "system.svg"), `([\d.]+) tries`))
	require.LessOrEqual(t, valueOf(o, "load amplification"), limit)
	require.LessOrEqual(t, valueOf(o, "api: final load amplification"), limit)
}

// The server stalls at 3 s, and requests time out after 500 ms.
func TestErrorsDoNotHideThatUsersWait(t *testing.T) {
	text := findingsOf(runFile(t, "wait-longer"))
	require.InDelta(t, 3.25, numberIn(t, text, `by ([\d.]+) s [^;]*users wait longer`), 0.25)
	require.Contains(t, text, "users see errors")
}

// The surge from 60 s to 360 s needs 16 workers, and the group has only 8 until new instances have warmed up at 105 s.
func TestFindingsSayWhenScalingOutRelievedTheUsers(t *testing.T) {
	text := findingsOf(runFile(t, "recovered-before-fault-ends", "services.api.time=exponential(mean=400ms)", "clients.workload.rate=8/s"))
	relief := numberIn(t, text, `Users are served normally again by ([\d.]+) s, [\d.]+ s before the surge ends`)
	require.Greater(t, relief, 105.0)
	require.Less(t, relief, 360.0)

	harmless := findingsOf(runFile(t, "recovered-before-fault-ends", "clients.workload.rate=4/s"))
	require.NotContains(t, harmless, "normally again")
}

// Each entry makes two attempts at one point of its own chain, so no request is sent four times.
func TestAmplificationFollowsEndpoints(t *testing.T) {
	const twice = "retry: {policy: fixed, base: 1ms, attempts: 2}"
	text := `services:
  web: {workers: 99, endpoints: {a: {calls: [{to: api, endpoint: a, ` + twice + `}]}, b: {calls: [{to: api, endpoint: b}]}}}
  api: {workers: 99, endpoints: {a: {errors: 100%}, b: {calls: [{to: db, ` + twice + `}]}}}
  db: {}
clients: {workload: {loop: open, rate: 100/s}, entries: [{to: web, endpoint: a}, {to: web, endpoint: b}]}
faults: [{kind: crash, service: db, at: 1s}]
duration: 5s`
	amplification := func(sets ...string) float64 {
		return valueOf(run(t, read(t, text, sets...), scenario.Execution{Lean: true}), "load amplification")
	}
	require.InDelta(t, 2, amplification(), 0.05)
	require.InDelta(t, 2*2, amplification("services.web.endpoints.b.calls=[{to: api, endpoint: b, "+twice+"}]"), 0.1)
}

// One of four instances is ejected after five failures. 75% times 1.4 is above 100%, so there is no panic.
func TestOverprovisioningPreventsAPanic(t *testing.T) {
	o := runFile(t, "panic", "duration=20s")
	require.Greater(t, valueOf(o, "availability"), 0.99)

	o = runFile(t, "panic", "duration=20s", "services.api.instances=3") // 67% times 1.4 is 93%
	require.InDelta(t, 2.0/3, valueOf(o, "availability"), 0.01)
}

func fileOf(t *testing.T, o *scenario.Outcome, name string) string {
	t.Helper()
	files, err := o.ResultFiles()
	require.NoError(t, err)
	for _, f := range files {
		if f.Name == name {
			return string(f.Data)
		}
	}
	require.Fail(t, "no such file", name)
	return ""
}
