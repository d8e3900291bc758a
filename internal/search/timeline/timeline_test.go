package timeline

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/sim"
	"lightcone/sim/trace"
)

type Ping struct{ N int }

// pinger is a protocol in which n0 pings n1 every 10 ms. n1 notes each ping, and n2 keeps to itself.
type pinger struct{ sent int }

func (p *pinger) Init(env *sim.Env) {
	if env.ID() != 1 {
		env.After(10*time.Millisecond, nil)
	}
}

func (p *pinger) Timeout(env *sim.Env, _ any) {
	if env.ID() == 2 {
		env.Note("is alone")
		return
	}
	p.sent++
	env.Send(1, Ping{p.sent})
	env.After(10*time.Millisecond, nil)
}

func (p *pinger) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	env.Notef("got ping %d", m.(Ping).N)
}

func ms(n int) sim.Time { return sim.Time(time.Duration(n) * time.Millisecond) }

// runOf records the protocol up to a time at which n1 has just got a ping.
func runOf(t *testing.T, until sim.Time, faults sim.Schedule) *Run {
	recorder := &trace.Recorder{Header: trace.Header{Nodes: 3}}
	w, err := sim.New(sim.Config{
		Nodes:     3,
		New:       func(sim.NodeID) sim.Process { return &pinger{} },
		Until:     until,
		Faults:    []sim.Fault{faults},
		Observers: []sim.Observer{recorder},
	})
	require.NoError(t, err)
	return &Run{Last: w.Run().Records, Trace: recorder.Trace(), Faults: faults}
}

func TestFaultsNameTheMessagesThatTheyCatch(t *testing.T) {
	r := runOf(t, ms(51), sim.Schedule{
		{Time: ms(5), Action: sim.Block{Name: "b", Type: "Ping"}},
		{Time: ms(15), Action: sim.Heal{Name: "b"}},
		{Time: ms(16), Action: sim.Hold{Name: "h"}},
		{Time: ms(35), Action: sim.Heal{Name: "h"}},
	})
	require.Equal(t, []string{
		"faults:",
		"  10ms     Ping{N:1} from n0 to n1 is lost",
		"  20ms     2 Ping messages from n0 to n1 are held until 35ms",
		"steps:",
	}, r.Lines()[:4])
	require.Contains(t, r.Lines(), "  36ms     n1 gets Ping{N:3} from n0, sent at 30ms: got ping 3")
}

func TestOnlyTheCausalPastIsTold(t *testing.T) {
	r := runOf(t, ms(31), nil)
	require.NotContains(t, strings.Join(r.Lines(), "\n"), "is alone")
	r.Failure = "n1 and n2 disagree"
	require.Contains(t, strings.Join(r.Lines(), "\n"), "10ms     n2's timer fires: is alone")
}

func TestLongRunKeepsItsFaultsAndDropsRoutine(t *testing.T) {
	const pings = 100
	r := runOf(t, ms(10*pings+1), sim.Schedule{{Time: ms(1), Action: sim.Crash{Node: 2}}})
	require.Equal(t, []string{
		"faults:",
		"  1ms      n2 crashes",
		"steps:",
		"  990ms    n0's timer fires: sends Ping{N:99}",
		"> 991ms    n1 gets Ping{N:99} from n0: got ping 99",
		"  1s       n0's timer fires: sends Ping{N:100}",
		"> 1.001s   n1 gets Ping{N:100} from n0: got ping 100",
	}, r.Lines())
}

func TestOtherFaultsAreInEnglish(t *testing.T) {
	r := runOf(t, ms(5), sim.Schedule{{Time: ms(1), Action: sim.Slow{Node: 1, Factor: 3}}, {Time: ms(2), Action: sim.Heal{}}})
	require.Contains(t, r.Lines(), "  1ms      n1 begins to run 3 times slower, until 2ms")
}

func TestLongTextKeepsToTheWidth(t *testing.T) {
	for _, text := range []string{strings.Repeat("é→ ", 500), strings.Repeat("x", 500), strings.Repeat("a b; ", 30)} {
		lines := format(search.Line{At: ms(1), Text: text}, true)
		require.LessOrEqual(t, len(lines), 2)
		for _, line := range lines {
			require.LessOrEqual(t, len([]rune(line)), Width)
		}
	}
}
