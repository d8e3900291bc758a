package timeline

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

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
		"10ms     Ping{N:1} from n0 to n1 is lost",
		"20ms     2 Ping messages from n0 to n1 are held until 35ms",
		"36ms     n1: got ping 2",
		"36ms     n1: got ping 3",
		"41ms     n1: got ping 4",
		"51ms     n1: got ping 5",
	}, r.Lines(20))
}

func TestOnlyTheCausalPastIsTold(t *testing.T) {
	r := runOf(t, ms(31), nil)
	require.NotContains(t, strings.Join(r.Lines(20), "\n"), "is alone")
	r.Failure = "n1 and n2 disagree"
	require.Contains(t, r.Lines(20), "10ms     n2: is alone")
}

func TestLongRunKeepsItsFaultsAndDropsRoutine(t *testing.T) {
	const pings = 100
	r := runOf(t, ms(10*pings+1), sim.Schedule{{Time: ms(1), Action: sim.Crash{Node: 2}}})
	require.Equal(t, []string{
		fmt.Sprintf("(the diagram also has %d of the role changes and notes)", pings-2),
		"1ms      n2 crashes",
		"991ms    n1: got ping 99",
		"1.001s   n1: got ping 100",
	}, r.Lines(10))
}

func TestOtherFaultsAreInEnglish(t *testing.T) {
	r := runOf(t, ms(5), sim.Schedule{{Time: ms(1), Action: sim.Slow{Node: 1, Factor: 3}}, {Time: ms(2), Action: sim.Heal{}}})
	require.Equal(t, []string{"1ms      n1 begins to run 3 times slower, until 2ms"}, r.Lines(10))
}
