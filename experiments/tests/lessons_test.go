package tests

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/sweep"
	"lightcone/internal/testkit/long"
	"lightcone/sim/check"
)

// sweptLesson returns a finished sweep and its answer.
func sweptLesson(t *testing.T, name string, o sweep.Options) (*sweep.Swept, string) {
	t.Helper()
	s, err := sweep.New(experiments.Catalog(), name, o)
	require.NoError(t, err)
	w := swept(t, s)
	return w, w.Summary(nil).Brief.Answer
}

// firstParagraph returns the text with which a run's report opens.
func firstParagraph(o *scenario.Outcome) string { return o.Report(nil).Sections[0].Text[0] }

// figuresIn returns the numbers that the text has in the place of each # in the pattern.
func figuresIn(t *testing.T, text, pattern string) (figures []float64) {
	t.Helper()
	pattern = strings.ReplaceAll(pattern, "#", `([\d.]+)`)
	require.Regexp(t, pattern, text)
	for _, digits := range regexp.MustCompile(pattern).FindStringSubmatch(text)[1:] {
		x, err := strconv.ParseFloat(digits, 64)
		require.NoError(t, err)
		figures = append(figures, x)
	}
	return figures
}

func textsByName(files []result.File) map[string]string {
	texts := map[string]string{}
	for _, f := range files {
		texts[f.Name] = string(f.Data)
	}
	return texts
}

func TestLessonOfClockDrift(t *testing.T) {
	o := runWithStudy(t, "clock-drift", "clocks.skew-limit=3s")
	require.InDelta(t, 3/rateGap, figuresIn(t, firstParagraph(o), `are 3s apart after #s`)[0], 0.01)
	require.Contains(t, firstParagraph(runWithStudy(t, "clock-drift", "duration=1m")), "never 5s apart")
	require.Empty(t, runWithStudy(t, "clock-drift", "clocks=null", "metrics=null").Account.Findings)
}

func TestLessonOfTimingModels(t *testing.T) {
	w, answer := sweptLesson(t, "timing-models", sweep.Options{
		Seeds: "3",
		Set:   []string{"params.interval=200ms"},
		Vary:  []string{"params.timeout=600ms,250ms,300ms"},
	})
	ms := figuresIn(t, answer, `^A timeout of #ms .* every 200ms and take at most #ms.* no timeout is safe: 600ms`)
	require.Equal(t, 200+ms[1], ms[0], "the interval plus the bound")

	files, err := w.ResultFiles()
	require.NoError(t, err)
	texts := textsByName(files)
	require.Contains(t, texts["report.md"], "## Result\n\nA timeout of ")
	require.Equal(t, 2*2, strings.Count(texts["suspicions.svg"], ">0<"), "two safe timeouts in two networks with a bound")
}

func TestLessonsWithOnlyZeros(t *testing.T) {
	w, _ := sweptLesson(t, "timing-models", sweep.Options{Seeds: "1", Vary: []string{"timing=synchronous", "params.timeout=1s,2s"}})
	files, err := w.ResultFiles()
	require.NoError(t, err)
	require.Contains(t, result.Names(files), "suspicions.svg")

	_, answer := sweptLesson(t, "last-write-wins", sweep.Options{Seeds: "1", Set: []string{"params.versions=hybrid"}})
	require.Contains(t, answer, "No read is stale")
}

func TestLessonOfLastWriteWins(t *testing.T) {
	long.Only(t, "a sweep and a run of 20 minutes")
	w, answer := sweptLesson(t, "last-write-wins", sweep.Options{Set: []string{"vary={clocks.drift: [[1200ppm, 0ppm, -1200ppm]]}"}})
	got := figuresIn(t, answer, `# % of reads are stale at a mean clock skew of # ms.* 20 ppm, .* after #min`)
	const skew = 2400e-6 * 20 / 2 // seconds, halfway through a run
	require.InDelta(t, 1000*skew, got[1], 0.1)
	require.InDelta(t, skew/20e-6/60, got[2], 0.1)

	// A sixtieth of the drift, for 60 times as long, gives the same skew. Four standard errors are about 2 percentage points.
	ordinary := runWithStudy(t, "last-write-wins", "clocks.drift=[20ppm, 0ppm, -20ppm]", "duration=20m")
	require.InDelta(t, 100*metricByRef(t, ordinary, "stale_reads").Value, got[0], 2)

	files, err := w.ResultFiles()
	require.NoError(t, err)
	require.Contains(t, textsByName(files)["stale-reads.svg"], "mean clock skew (ms)")
}

func TestLessonOfFailoverTimeout(t *testing.T) {
	_, answer := sweptLesson(t, "failover-timeout", sweep.Options{Seeds: "3", Vary: []string{"params.timeout=1500ms,1200ms"}})
	got := figuresIn(t, answer, `writes stop .* for # s with a timeout of 1200ms, and for # s with 1500ms`)
	const oneRetry = 0.050 + 0.020 // the client's timeout and its longest backoff
	require.InDeltaSlice(t, []float64{1.2, 1.5}, got, oneRetry)
}

func TestLessonOfLatencyThroughput(t *testing.T) {
	long.Only(t, "saturates five systems")
	w, answer := sweptLesson(t, "latency-throughput", sweep.Options{Seeds: "1", Vary: []string{"nodes=3,7", "clients.count=2,32"}})
	const cost = 300e-6 // seconds to receive one message and send one
	limits := []float64{1 / (3 * cost), 1 / (7 * cost)}
	require.InEpsilonSlice(t, limits, figuresIn(t, answer, `at #/s, for Raft without batching on 3 servers.* to #/s with 7`), 0.03)
	const think = 2 // ms; by Little's law, 32 clients each take one latency and one think time for a write
	latencies := figuresIn(t, answer, `from # ms to # ms`)
	require.InEpsilon(t, 1000*32/limits[0]-think, latencies[1], 0.05)
	require.Less(t, latencies[0], latencies[1]/10)

	// The n servers share one exchange with the client, and both ends of the exchanges with the key's other replicas.
	got := figuresIn(t, answer, `always keeps 3, goes from #/s to #/s`)
	require.InEpsilon(t, 3/(5*cost), got[0], 0.1)
	require.Greater(t, got[1], got[0])
	require.Less(t, got[1], 7/((7-6./7)*cost))

	files, err := w.ResultFiles()
	require.NoError(t, err)
	texts := textsByName(files)
	require.Less(t, strings.Index(texts["report.md"], "latency.svg"), strings.Index(texts["report.md"], "systems.svg"))
	require.NotContains(t, texts["latency.svg"], "quorum", "the first plot has one panel")
}

func TestSweptCopyOfAStudyLeadsWithItsQuestion(t *testing.T) {
	w, answer := sweptLesson(t, renamedCopy(t, "clocks-wan"), sweep.Options{Seeds: "2", Set: []string{"duration=20s"}})
	require.Regexp(t, `^Synchronized wall clocks show [\d.]+ % of messages as received before they were sent; Lamport`, answer)
	leading := w.Summary(nil).Leading
	require.Equal(t, []string{"messages that the wall clock inverts", "causal pairs that Lamport clocks invert"}, leading[:2])

	w, answer = sweptLesson(t, renamedCopy(t, "clocks-wan"), sweep.Options{Seeds: "1", Set: []string{"duration=20s"}, Measure: []string{"local_events"}})
	require.Empty(t, answer)
	require.Equal(t, []string{"local events"}, w.Summary(nil).Leading)
}

func TestLessonOfClocksWAN(t *testing.T) {
	long.Only(t, "the whole study")
	o := runWithStudy(t, "clocks-wan")
	wall := metricByRef(t, o, "messages_wall_clock_inverts")
	got := figuresIn(t, firstParagraph(o), `^Synchronized wall clocks show # % of messages`)
	require.InDelta(t, wall.Expected, got[0]/100, wall.High-wall.Value)

	// The study counts the concurrent pairs that Lamport clocks order independently of the protocol.
	shown := o.Overview().Metrics
	last := shown[len(shown)-1]
	require.Equal(t, "of concurrent pairs", last.Unit)
	ofOrdered := metricByRef(t, o, "concurrent pairs ordered by Lamport clocks")
	require.InEpsilon(t, ofOrdered.Value*float64(ofOrdered.N), last.Part, 1e-9)

	plot := textsByName(o.Files)["inverted.svg"]
	require.Contains(t, plot, "never synchronized")
	require.Contains(t, plot, "messages misordered (%)")
}

func TestLessonOfRaftWAN(t *testing.T) {
	long.Only(t, "two runs with their plots")
	o := runWithStudy(t, "raft-wan")
	succeeded := 0.
	for _, op := range o.History {
		if op.Outcome == check.OK {
			succeeded++
		}
	}
	got := figuresIn(t, firstParagraph(o), `In this run, # % of operations succeed`)
	require.InDelta(t, 100*succeeded/float64(len(o.History)), got[0], 1, "a few operations are pending at the end")
	failures := figuresIn(t, firstParagraph(o), `Of the # failures`)[0]
	require.InEpsilon(t, float64(len(o.History))*(1-got[0]/100), failures, 0.1)
	median := figuresIn(t, firstParagraph(o), `median latency is # ms`)[0]
	require.Equal(t, math.Round(metricByRef(t, o, "latency_p50").Value), median, "the table has the same figure")
	require.NotContains(t, firstParagraph(runWithStudy(t, "raft-wan", "faults=null", "duration=5s")), "partitions")
}

func TestLessonOfSeriesParallel(t *testing.T) {
	long.Only(t, "the whole study")
	o := runWithStudy(t, "series-parallel")
	got := figuresIn(t, firstParagraph(o), `4 in series are up only # % .* down # %.* 3 in parallel are up # %`)
	require.InDelta(t, 100*math.Pow(0.95, 4), got[0], 0.005)
	require.InDelta(t, 100, got[0]+got[1], 1e-9)
	require.InDelta(t, 100*(1-math.Pow(0.05, 3)), got[2], 1e-9)
	require.Contains(t, textsByName(o.Files)["diagram.svg"], "4 in series: up 81.45 %")
}

func TestLessonsAreWithheldWhenOverridesRemoveTheirGrounds(t *testing.T) {
	long.Only(t, "six sweeps")
	for _, c := range []struct{ study, set, claim string }{
		{"timing-models", "params.interval=3s", "avoids"},
		{"last-write-wins", "params.read=1", "R + W > N"},
		{"last-write-wins", "metrics=[stale_reads]", "R + W > N"},
		{"failover-timeout", "clients.timeout=900ms", "about one"},
		{"failover-timeout", "faults[0].node=backup", "primary fails"},
		{"latency-throughput", "clients.workload.think=300ms", "throughput limit"},
	} {
		t.Run(c.set, func(t *testing.T) {
			_, answer := sweptLesson(t, c.study, sweep.Options{Seeds: "1", Set: []string{c.set, "plot=null"}})
			require.NotContains(t, answer, c.claim)
		})
	}
}
