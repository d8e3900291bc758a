package cli

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/deployment"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/sim"
)

// pacedMonitor is a monitor whose output is a pipe, and whose clock the test moves.
type pacedMonitor struct {
	*RunMonitor
	plan *scenario.Plan
	out  bytes.Buffer
	now  time.Time
}

// paced returns the monitor of a run or, if the options have seeds, of a sweep.
func paced(t *testing.T, arg string, o sweep.Options) *pacedMonitor {
	t.Helper()
	t.Setenv("GOGC", "100")
	c := &Env{Catalog: experiments.Catalog(), Invocation: "lightcone"}
	w, err := sweep.New(c.Catalog, arg, o)
	require.NoError(t, err)
	m := &pacedMonitor{}
	m.plan, err = w.Scenario.Plan(1)
	require.NoError(t, err)
	m.RunMonitor = overseerOf(&m.out, new(uint64), new(uint64), &m.now)
	m.ShowsProgress = false
	m.Question = &Question{Env: c, Arg: arg, Options: o, Seed: 1, CanStress: deployment.Accepts}
	if o.Seeds != "" {
		m.Question.Sweep = w
		m.sweepRuns = w.Extent().Least
		m.heading = func() { m.out.WriteString("heading\n") }
	}
	return m
}

// watch shows the monitor some real seconds of a run that has 100 events in a virtual second, and returns its output.
func (m *pacedMonitor) watch(t *testing.T, seconds int, perSecond time.Duration) string {
	t.Helper()
	for i := range seconds {
		m.now = m.now.Add(time.Second)
		virtual := time.Duration(i+1) * perSecond
		require.NoError(t, m.Look(m.plan, sim.Time(virtual), uint64(100*virtual.Seconds())))
	}
	return m.out.String()
}

func TestYearThatCannotFinishSaysSo(t *testing.T) {
	text := paced(t, yearly(t, "year-idle"), sweep.Options{}).watch(t, 10, 2*time.Hour)
	require.Equal(t, 1, strings.Count(text, "cannot finish"), text)
	require.Contains(t, text, "limits.events (100.0M events) stops it after 3.2 %") // 1e6 s of a year
	require.Contains(t, text, "--set availability.window=")
}

func TestSweepShowsItsFirstRun(t *testing.T) {
	m := paced(t, yearly(t, "year-idle"), sweep.Options{Seeds: "10"})
	m.ShowsProgress = true
	text := m.watch(t, 5, 2*time.Hour)
	require.True(t, strings.HasPrefix(text, "heading\n\r\x1b[Kyear-idle  4h0m0s of 8760h0m0s"), text)
	require.Equal(t, 1, strings.Count(text, "heading"))
	require.Contains(t, text, "and 10 runs about 12 h, but it cannot finish")
	require.Contains(t, text, "lightcone sweep ")
}

func TestShortWorkIsSilent(t *testing.T) {
	file := yearly(t, "year-idle")
	require.Empty(t, paced(t, file, sweep.Options{}).watch(t, 3, 2*time.Hour), "too early to tell")
	require.Empty(t, paced(t, file, sweep.Options{Set: []string{"duration=200h"}}).watch(t, 99, 2*time.Hour))
}

func TestAdviceLeavesOutWhatWouldBeRefused(t *testing.T) {
	byRole := sweep.Options{Set: []string{"faults=[{crash: leader, at: 1h, for: 1h}]"}}
	text := paced(t, yearly(t, "year-idle"), byRole).watch(t, 5, 2*time.Hour)
	require.NotContains(t, text, "availability.window")
	require.NotContains(t, text, "stress")
	require.Contains(t, text, "--set duration=")

	ofClients := sweep.Options{Seeds: "2", Measure: []string{"latency_p99"}}
	require.NotContains(t, paced(t, yearly(t, "year-with-clients"), ofClients).watch(t, 5, time.Hour), "clients=null")
}

func TestManyShortRunsSaySo(t *testing.T) {
	m := paced(t, "raft", sweep.Options{Seeds: "6000"})
	m.beginBatch(&m.out)
	m.now = m.now.Add(5 * time.Second)
	m.WarnIfManyRuns("raft", batch.Progress{Done: 500, Known: 6000})
	require.Empty(t, m.out.String())
	m.WarnIfManyRuns("raft", batch.Progress{Done: 50, Known: 6000})
	require.Contains(t, m.out.String(), "the sweep needs about 9.9 min more")
	require.Contains(t, m.out.String(), "lightcone sweep raft --seeds 600 ")
}

// yearly returns the path of a scenario that lasts a year.
func yearly(t *testing.T, name string) string {
	t.Helper()
	path, err := filepath.Abs("../../command/testdata/yearly/" + name + ".yaml")
	require.NoError(t, err)
	return path
}

func TestLongBatchSaysSoOnce(t *testing.T) {
	var out bytes.Buffer
	w := working{BatchJob: BatchJob{Name: "quorum", Unit: "run"}, out: &out}
	w.warnIfLong(batch.Progress{Done: 1, Known: 1000}, time.Second)
	w.warnIfLong(batch.Progress{Done: 500, Known: 1000}, 10*time.Second)
	require.Empty(t, out.String())

	for range 2 { // one new run a second, and 600 to go
		w.warnIfLong(batch.Progress{Done: 400, Resumed: 390, Known: 1000}, 10*time.Second)
	}
	require.Equal(t, "quorum: at this pace the remaining runs need about "+RoughDuration(10*time.Minute)+"\n", out.String())
}

func TestShorterCommandAsksTheSameQuestion(t *testing.T) {
	wide := []string{"network=wan", "duration=10m"}
	advice := func(seeds string, share float64, sets ...string) string {
		m := paced(t, "raft", sweep.Options{Seeds: seeds, Set: append(sets, wide...)})
		return m.Question.shortened(m.plan, share)
	}
	require.Regexp(t, `duration=10m --seeds 5 `, advice("20", 0.25))
	require.Regexp(t, `duration=5m --seeds 2 `, advice("20", 0.05))
	require.Regexp(t, `duration=10m --seeds 2 `, advice("20", 0.0005), "3 s would cut the warm-up")

	require.Contains(t, advice("", 0.5), "duration=5m")
	require.Empty(t, advice("", 0.005))
	require.Empty(t, advice("", 0.5, "warm-up=4m"))
	require.Empty(t, advice("", 0.5, "faults[]={kind: crash, node: 0, at: 4m, for: 2m}"), "the node would never restart")
	require.Contains(t, advice("", 0.5, "faults[]={kind: crash, node: 0, at: 1m, for: 2m}"), "duration=5m")
}
