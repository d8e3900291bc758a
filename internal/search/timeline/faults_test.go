package timeline

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// told returns the timeline of a run of three nodes, which are pingers unless cfg says otherwise.
func told(t *testing.T, cfg sim.Config, faults sim.Schedule, messageFaults ...sim.MessageName) string {
	recorder := &trace.Recorder{Header: trace.Header{Nodes: 3}}
	cfg.Nodes = 3
	if cfg.New == nil {
		cfg.New = func(sim.NodeID) sim.Process { return &pinger{} }
	}
	cfg.Faults = []sim.Fault{faults}
	watcher := NewWatcher(0, 0)
	cfg.Observers = []sim.Observer{recorder, watcher}
	w, err := sim.New(cfg)
	require.NoError(t, err)
	r := &Run{Last: w.Run().Records, Trace: recorder.Trace(), Watcher: watcher, Faults: faults, MessageFaults: messageFaults}
	return strings.Join(r.Lines(), "\n")
}

// writer writes two keys when it starts.
type writer struct{ pinger }

func (*writer) Init(env *sim.Env) {
	env.Persist("head", 1)
	env.Persist("tail", 2)
}

func TestCrashNamesItsLostAndTornWrites(t *testing.T) {
	crashWith := func(torn float64, at sim.Time, crash sim.Action) string {
		cfg := sim.Config{
			New:   func(sim.NodeID) sim.Process { return &writer{} },
			Disk:  sim.LatentDisk{Min: 5 * time.Millisecond, Max: 5 * time.Millisecond, Torn: torn},
			Until: ms(20),
		}
		return told(t, cfg, sim.Schedule{{Time: at, Action: crash}})
	}
	require.Contains(t, crashWith(0, ms(1), sim.Crash{Node: 1}), `1ms      the crash loses n1's 2 writes of "head" and "tail"`)
	require.Contains(t, crashWith(1, ms(1), sim.Crash{Node: 1}), `1ms      the crash tears n1's 2 writes of "head" and "tail"`)
	require.NotContains(t, crashWith(1, ms(15), sim.Crash{Node: 1}), "the crash", "the writes are durable")
	require.NotContains(t, crashWith(0, ms(1), sim.LoseDisk{Node: 1}), "the crash", "the whole disk is lost")
}

func TestCanceledInterruptionDoesNotTakeALaterCrash(t *testing.T) {
	text := told(t, sim.Config{Until: ms(60)}, sim.Schedule{
		{Time: ms(1), Action: sim.CrashDuring{Node: 2}},
		{Time: ms(5), Action: sim.Recover{Node: 2}},
		{Time: ms(50), Action: sim.Crash{Node: 2}},
	})
	t.Log(text)
	require.NotContains(t, text, "restarts at")
	require.Equal(t, 1, strings.Count(text, "50ms"))
}

func TestCorruptionNamesItsKey(t *testing.T) {
	cfg := sim.Config{New: func(sim.NodeID) sim.Process { return &writer{} }, Until: ms(5)}
	require.Contains(t, told(t, cfg, sim.Schedule{{Time: ms(1), Action: sim.Rot{Node: 1, Key: "tail"}}}), `"tail" on n1's disk is corrupted`)
}

// negator lies about the second ping only.
type negator struct{}

func (negator) Tell(dst []sim.Told, p *sim.Packet, _ *sim.Rand) []sim.Told {
	if p.Message == (Ping{2}) {
		return append(dst, sim.Told{Message: Ping{-2}})
	}
	return append(dst, sim.Told{Message: p.Message})
}

func TestLieNamesTheFalseMessage(t *testing.T) {
	cfg := sim.Config{Liars: map[string]sim.Liar{"negator": negator{}}, Until: ms(35)}
	second := sim.MessageName{From: 0, To: 1, K: 2}
	text := told(t, cfg, sim.Schedule{{Action: sim.Lie{Node: 0, How: "negator"}}}, second)
	require.Contains(t, text, "20ms     n0 lies to n1: sends Ping{N:-2} instead of Ping{N:2}")
	require.Equal(t, 1, strings.Count(text, "lies to"), text)
	require.NotContains(t, text, "damaged")
}

func TestLongLieShowsWhereItDiffers(t *testing.T) {
	order := func(value string) *trace.Event {
		return &trace.Event{Value: trace.Value{Type: "bft.Order", Text: "Order{Signer:" + strings.Repeat("7", 40) + " Value:" + value + "}"}}
	}
	a := strings.Repeat("a", 45)
	b := strings.Repeat("b", 45)
	told, truth := (&Run{Watcher: NewWatcher(0, 0)}).contrast(order(a), order(b))
	require.Equal(t, "Order ... Value:"+a+"}", told)
	require.Equal(t, "Order ... Value:"+b+"}", truth)
}

func TestLateMessageToADownNodeIsNotLost(t *testing.T) {
	cfg := sim.Config{Network: sim.ConstantDelay(7 * time.Millisecond), Until: ms(19)}
	text := told(t, cfg, sim.Schedule{{Time: ms(12), Action: sim.Crash{Node: 1}}}, sim.MessageName{From: 0, To: 1, K: 1})
	require.Contains(t, text, "Ping{N:1} from n0 to n1 arrives late, at 17ms while n1 is down")
}

// broken is a network that loses every message.
type broken struct{}

func (broken) Route(dst []sim.Copy, _ *sim.Packet, _ *sim.Rand) []sim.Copy { return dst }

func TestManyLossesShareALine(t *testing.T) {
	var all []sim.MessageName
	for k := range uint64(50) {
		all = append(all, sim.MessageName{From: 0, To: 1, K: k + 1})
	}
	cfg := sim.Config{Network: broken{}, Until: ms(505)}
	require.Contains(t, told(t, cfg, nil, all...), "10ms     50 Ping messages from n0 to n1 are lost, the last at 500ms")
	require.Contains(t, told(t, cfg, nil, all[:2]...), "20ms     Ping{N:2} from n0 to n1 is lost")
}
