package trace

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/svgtest"
	"lightcone/sim"
)

// beating is a process of a small cluster. Every 10 ms, n0 sends n1 a numbered heartbeat, which n1 acknowledges. The
// other nodes are clients, which send n0 one write every interval.
type beating struct {
	interval time.Duration
	n        int
}

func (b *beating) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.After(10*time.Millisecond, "beat")
	} else if env.ID() > 1 {
		env.After(b.interval, "write")
	}
}

func (b *beating) Receive(env *sim.Env, from sim.NodeID, _ sim.Message) {
	if env.ID() == 1 {
		env.Send(from, "ack")
	}
}

func (b *beating) Timeout(env *sim.Env, tag any) {
	if b.n++; env.ID() == 0 {
		env.Send(1, fmt.Sprint("beat ", b.n))
	} else {
		env.Note("writes")
		env.Send(0, fmt.Sprintf("#%d put x %d", b.n, b.n))
	}
	b.Init(env)
}

// heartbeats records 605 ms of beating, with two writes from each client. The 20 heartbeats from 210 to 400 ms are lost.
func heartbeats(t *testing.T, clients int) *Trace { return beats(t, clients, 253*time.Millisecond) }

func beats(t *testing.T, clients int, interval time.Duration) *Trace {
	c := sim.Config{Nodes: 2 + clients, New: func(sim.NodeID) sim.Process { return &beating{interval: interval} }, Until: milli(605),
		Faults: []sim.Fault{sim.Schedule{
			{Time: milli(205), Action: sim.Cut{Name: "c", From: []sim.NodeID{0}, To: []sim.NodeID{1}}},
			{Time: milli(405), Action: sim.Heal{Name: "c"}},
		}}}
	lanes := []string{"", ""}
	for range clients {
		lanes = append(lanes, "client")
	}
	return record(t, c, Keep{}, Header{Lanes: lanes})
}

// writes returns the number of arrows of clients' writes in a diagram.
func writes(svg string) int {
	return len(regexp.MustCompile(`"message"><title>[^<]*n0 receives #`).FindAllString(svg, -1))
}

func TestRoutineMessagesBecomeBands(t *testing.T) {
	run := heartbeats(t, 2)
	svg := draw(t, run, "svg", Options{NoLegend: true})
	require.NoError(t, svgtest.Calm([]byte(svg)))
	require.Equal(t, 3, strings.Count(svg, `<g class="messages">`), "before, during and after the partition")
	require.Contains(t, svg, ">20 × beat, all lost<")
	require.NotContains(t, svg, `class="cross"`)
	require.Equal(t, 4, writes(svg), "a few writes stay arrows")
	require.Contains(t, svg, ">put x<")
	require.Contains(t, svg, "n1 receives beat 1 from", "the first of a series stays an arrow")

	for _, o := range []Options{{Full: true}, {Collapse: true}} {
		o.NoLegend = true
		svg = draw(t, run, "svg", o)
		require.NotContains(t, svg, `<g class="messages">`)
		require.Equal(t, 20, strings.Count(svg, `class="lost"`))
	}
}

func TestMarkedMessagesStayArrows(t *testing.T) {
	run := heartbeats(t, 0)
	for _, e := range run.Events {
		if e.Kind == sim.Drop && e.Value.Text == "beat 30" {
			svg := draw(t, run, "svg", Options{NoLegend: true, Marks: []Mark{{Events: []uint64{e.ID}}}})
			require.Equal(t, 1, strings.Count(svg, `class="lost"`))
			require.Contains(t, svg, ">19 × beat, all lost<")
			return
		}
	}
	t.Fatal("heartbeat 30 is not lost")
}

func TestSteadyTrafficIsFoldedOnlyInABusyView(t *testing.T) {
	run := beats(t, 2, 7*time.Millisecond)
	require.Equal(t, 1, writes(draw(t, run, "svg", Options{})), "only the first write")
	require.Equal(t, 2*7, writes(draw(t, run, "svg", Options{To: milli(55)})))
}

func TestClientsShareALane(t *testing.T) {
	require.Contains(t, draw(t, heartbeats(t, 3), "svg", Options{}), ">3 clients<")
	require.Contains(t, draw(t, heartbeats(t, 3), "svg", Options{ClientLanes: true}), ">n4 client<")
	require.Contains(t, draw(t, heartbeats(t, 1), "svg", Options{}), ">n2 client<")
}

func TestShortNameTellsARefusal(t *testing.T) {
	for text, want := range map[string]string{
		"Vote{term 2, yes}":            "Vote",
		"Vote{term 2, no}":             "Vote (refused)",
		"MsgVoteResp term 2, rejected": "MsgVoteResp (refused)",
		"{Term:2 VoteGranted:true}":    "Reply",
		"{Term:2 VoteGranted:false}":   "Reply (refused)",
		"#1 put x no":                  "put x",
		"#1 ok, no":                    "ok",
		"no":                           "no",
	} {
		require.Equal(t, want, shortName(Value{Type: "mine.Reply", Text: text}))
	}
}

func TestShortName(t *testing.T) {
	for v, want := range map[Value]string{
		{Text: "AppendEntries{term 1}"}:       "AppendEntries",
		{Text: "#12 put x 5, session 1.2"}:    "put x",
		{Text: "#12 ok, 5"}:                   "ok",
		{Text: "#3r1 not leader, ask n2"}:     "not leader",
		{Type: "vector.Stamp", Text: "[1 2]"}: "Stamp",
		{Text: "decision? for T1"}:            "decision?",
		{Type: "int", Text: "7"}:              "7",
		{}:                                    "message",
	} {
		require.Equal(t, want, shortName(v))
	}
}

// TestLabelCheckFindsViolations plants each violation in a diagram that passes.
func TestLabelCheckFindsViolations(t *testing.T) {
	svg := draw(t, heartbeats(t, 2), "svg", Options{})
	many := ""
	for i := range 40 {
		many += fmt.Sprintf(`<text x="0" y="%d">x</text>`, 2000+20*i)
	}
	for planted, want := range map[string]string{
		`<text x="0" y="2000">Vote</text><text x="20" y="2008">Prepare</text>`:                               "overlaps",
		`<text x="0" y="2000">Vote</text><text transform="matrix(.6 .8 -.8 .6 0 1970)">AppendEntries</text>`: "overlaps",
		`<text class="name end" x="50" y="2000">n0 west</text><text x="30" y="2000">Vote</text>`:             "overlaps",
		`<text x="0" y="2000">Ap…</text>`:                                                                    "cut to nothing",
		many:                                                                                                 "want at most 40",
	} {
		require.ErrorContains(t, svgtest.Calm([]byte(strings.Replace(svg, "</svg>", planted+"</svg>", 1))), want)
	}
}
