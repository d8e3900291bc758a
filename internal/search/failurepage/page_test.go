package failurepage

import (
	"fmt"
	"html"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/timeline"
	"lightcone/sim"
	"lightcone/sim/trace"
)

const (
	hostile = `</section><img src=x onerror="alert(1)"><!--summary-->`

	crashTime = sim.Time(1500 * time.Microsecond)
	endTime   = sim.Time(10 * time.Second)
)

// waiter is a process that gets one message from n0, and then asks n0 in vain for ever.
type waiter struct{ IsWaiting bool }

func (*waiter) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.Send(1, hostile)
	}
}

func (w *waiter) Receive(env *sim.Env, _ sim.NodeID, _ sim.Message) {
	w.IsWaiting = true
	env.After(50*time.Millisecond, "ask")
}

func (*waiter) Timeout(env *sim.Env, _ any) {
	env.Send(0, "well?")
	env.After(50*time.Millisecond, "ask")
}

// stalledPage returns the page of a run whose cause takes 1.5 ms, and whose loop takes 10 s.
func stalledPage(t *testing.T) Page {
	watcher := timeline.NewWatcher(0, 0)
	recorder := &trace.Recorder{Header: trace.Header{Nodes: 2}}
	faults := sim.Schedule{{Time: crashTime, Action: sim.Crash{Node: 0}}}
	world, err := sim.New(sim.Config{
		Nodes:      2,
		Until:      endTime,
		New:        func(sim.NodeID) sim.Process { return &waiter{} },
		Network:    sim.ConstantDelay(time.Millisecond),
		Faults:     []sim.Fault{faults},
		Observers:  []sim.Observer{watcher, recorder},
		Properties: []sim.Property{watcher.Property()},
	})
	require.NoError(t, err)
	world.Run()
	run := &timeline.Run{Trace: recorder.Trace(), Watcher: watcher, Faults: faults, Failure: "n1 waits", Stalled: true, End: endTime}
	summary := hostile + "\n  " + strings.Join(run.Lines(), "\n  ")
	return Page{Title: hostile, Summary: summary, Trace: run.Trace, Run: run}
}

var button = regexp.MustCompile(`data-event="(\d+)"><span class="number">(\d*)</span> <span class="when">(.*?)</span>`)

func TestEachFaultAndStepNamesItsEvent(t *testing.T) {
	p := stalledPage(t)
	data, err := p.HTML()
	require.NoError(t, err)

	var kinds []sim.Kind
	steps := 0
	for _, match := range button.FindAllStringSubmatch(string(data), -1) {
		var id uint64
		_, err := fmt.Sscan(match[1], &id)
		require.NoError(t, err)
		i, ok := p.Trace.Index(id)
		require.True(t, ok)
		e := p.Trace.Events[i]
		kinds = append(kinds, e.Kind)

		when, err := time.ParseDuration(match[3])
		require.NoError(t, err)
		require.InDelta(t, float64(e.Time), float64(when), float64(e.Time)/1000)
		if e.Kind != sim.Crashed {
			steps++
			require.Equal(t, fmt.Sprint(steps), match[2])
		}
	}
	require.Subset(t, kinds, []sim.Kind{sim.Crashed, sim.Deliver, sim.Timeout})
	require.NotContains(t, string(data), "<img")
}

func TestShortenedTraceKeepsTheSteps(t *testing.T) {
	p := stalledPage(t)
	const last = 10
	short, isShortened := p.Run.Shortened(last)
	require.True(t, isShortened)
	require.Less(t, len(short.Events), len(p.Trace.Events)/10)
	for _, l := range p.Run.Links() {
		_, ok := short.Index(l.Event)
		require.True(t, ok, l.Lines)
	}
	require.Equal(t, p.Trace.Events[len(p.Trace.Events)-last:], short.Events[len(short.Events)-last:])
}

func TestSummaryKeepsTablesAndJoinsWrappedLines(t *testing.T) {
	sentence := strings.Repeat("a <long> sentence ", 12) + "ends"
	step := []string{"> 1ms      n0 gets a message", "           that takes", "           three lines"}
	table := "  n0  1 1 2\n  n1  1\n      3"
	summary := timeline.Wrap(sentence) + "\nsteps:\n" + strings.Join(step, "\n") + "\nlogs:\n" + table + "\nthe end\n"

	got := string(section(summary, []timeline.Link{{Lines: step, Event: 7}}, nil))
	require.Contains(t, got, "<p>"+html.EscapeString(sentence)+"</p>")
	require.Regexp(t, `class="step marked" data-event="7">.*>1ms<.*>n0 gets a message that takes three lines<`, got)
	require.Contains(t, got, ">"+table+"</pre>\n<p>the end</p>")
}
