package trace

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// lastingFaults has a fault on n1 for each kind that lasts.
var lastingFaults = []sim.Action{
	sim.Crash{Node: 1}, sim.CrashDuring{Node: 1, After: 1}, sim.Pause{Node: 1},
	sim.LoseDisk{Node: 1}, sim.OldDisk{Node: 1}, sim.Kill{Node: 1}, sim.Terminate{Node: 1},
	sim.Cut{Name: "f", From: []sim.NodeID{1}, To: []sim.NodeID{0}},
	sim.Lie{Node: 1, How: "honest", Name: "f"},
	sim.OmitSends{Node: 1, P: 0.5, Name: "f"}, sim.OmitReceives{Node: 1, P: 0.5, Name: "f"},
	sim.Slow{Node: 1, Factor: 2, Name: "f"}, sim.Drift{Node: 1, PPM: 500, Name: "f"},
	sim.SlowDisk{Node: 1, Factor: 2, Name: "f"}, sim.FullDisk{Node: 1, Name: "f"},
	sim.LoseWrites{Node: 1, P: 1, Name: "f"}, sim.TearWrites{Node: 1, P: 1, Name: "f"},
	sim.Disturb{Loss: 0.2, Name: "f"}, sim.Hold{From: []sim.NodeID{1}, Name: "f"}, sim.Block{From: []sim.NodeID{1}, Name: "f"},
	sim.FailRequests{Node: 1, P: 1, Name: "f"}, sim.Failpoints{Node: 1, How: "delay", Name: "f"},
}

type honest struct{}

func (honest) Tell(dst []sim.Told, p *sim.Packet, _ *sim.Rand) []sim.Told {
	return append(dst, sim.Told{Message: p.Message})
}

// faultsIn describes the crashes, pauses, partitions and impairments that the page's data has in force at a time.
func faultsIn(t *Trace, at sim.Time) (list []string) {
	d := newPageData(t, Options{})
	isOver := func(end int) bool { return end >= 0 && t.Events[end].Time <= at }
	for _, f := range d.Ails {
		if t.Events[f.Start].Time <= at && !isOver(f.End) {
			list = append(list, fmt.Sprint(d.Node[f.Start], d.Labels[f.Start]))
		}
	}
	if states := statesAt(t, at); strings.Contains(states, "true") || strings.Contains(states, "[f]") {
		list = append(list, states)
	}
	return list
}

func TestWindowHasTheFaultsThatBeganBeforeIt(t *testing.T) {
	for _, kind := range sim.ActionKinds() {
		isKind := func(a sim.Action) bool { return reflect.TypeOf(a) == reflect.TypeOf(kind.Zero) }
		if kind.Impairs != "" {
			require.True(t, slices.ContainsFunc(lastingFaults, isKind), "add a %T to lastingFaults", kind.Zero)
		}
	}
	for n, fault := range lastingFaults {
		t.Run(fmt.Sprintf("%T", fault), func(t *testing.T) {
			c := everything()
			c.Drop = nil
			c.Liars = map[string]sim.Liar{"honest": honest{}}
			c.Until = milli(3000)
			c.Faults = []sim.Fault{sim.Schedule{
				{Time: milli(500), Action: fault},
				{Time: milli(2000), Action: sim.Heal{Name: "f"}},
				{Time: milli(2000), Action: sim.Resume{Node: 1}},
				{Time: milli(2000), Action: sim.Recover{Node: 1}},
			}}
			whole := record(t, c, Keep{}, Header{})
			require.NotEmpty(t, faultsIn(whole, milli(1000)))
			require.Empty(t, faultsIn(whole, milli(2500)))
			r := rand.New(rand.NewPCG(uint64(n), 5))
			for range long.Size(2, 50) {
				o := Options{From: milli(200 + r.Int64N(2500))}
				o.To = o.From + milli(50+r.Int64N(200))
				recorded := record(t, c, Keep{From: o.From, Events: 800, Landmarks: 100}, Header{})
				for _, part := range []*Trace{recorded, whole.Window(o.From-1, o.To+milli(50), 0)} {
					require.NoError(t, part.Check())
					require.Equal(t, faultsIn(whole, o.From), faultsIn(part, o.From), "from %v", o.From)
				}
				require.Equal(t, spansOf(newLayout(whole, o, 2000)), spansOf(newLayout(recorded, o, 2000)), "from %v", o.From)
				opening := newLayout(recorded, o, 2000).sel.opening(nil)
				require.Equal(t, newLayout(whole, o, 2000).sel.opening(nil), opening)
				require.Contains(t, draw(t, recorded, "text", o), opening)
				isActive := milli(600) < o.From && o.From <= milli(2000)
				require.True(t, !isActive || opening != "At "+o.From.String()+": worker {n0}", opening)
			}
		})
	}
}

// slicesOf returns the start and the length, in µs, of each slice of a Perfetto export whose name has a prefix.
func slicesOf(t *testing.T, tr *Trace, phase, prefix string) (list [][2]float64) {
	var file struct {
		TraceEvents []struct {
			Ph, Name string
			Ts, Dur  float64
		}
	}
	require.NoError(t, json.Unmarshal([]byte(draw(t, tr, "perfetto", Options{})), &file))
	for _, e := range file.TraceEvents {
		if e.Ph == phase && strings.HasPrefix(e.Name, prefix) {
			list = append(list, [2]float64{e.Ts, e.Dur})
		}
	}
	return list
}

type idle struct{}

func (idle) Init(*sim.Env)                             {}
func (idle) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (idle) Timeout(*sim.Env, any)                     {}

func TestQuietWindowKeepsItsBounds(t *testing.T) {
	whole := record(t, sim.Config{
		Nodes: 1, New: func(sim.NodeID) sim.Process { return idle{} }, Until: milli(10_000),
		Faults: []sim.Fault{sim.Schedule{{Time: milli(1000), Action: sim.Crash{}}, {Time: milli(8000), Action: sim.Recover{}}}},
	}, Keep{}, Header{})
	for _, from := range []sim.Time{0, milli(2000)} {
		window := whole.Window(from, milli(5000), 0)
		require.Equal(t, [][2]float64{{1e6, 4e6}}, slicesOf(t, window, "X", "down"), "from %v", from)
		again, err := Read(strings.NewReader(draw(t, window, "jsonl", Options{})))
		require.NoError(t, err)
		require.Equal(t, window.Events, again.Events)
	}
}

func TestStatusTextEndsWhenItIsNoLongerRecorded(t *testing.T) {
	part := record(t, everything(), Keep{Events: 40, Landmarks: 100}, Header{})
	var texts []string
	for _, e := range part.Events[part.extent().last-40:] {
		if e.Kind == sim.BadgeSet && e.Time < milli(180) {
			texts = append(texts, e.Text)
		}
	}
	require.NotEmpty(t, texts[0])
	require.Empty(t, texts[len(texts)-1])
}

func TestErasedDiskCarriesNoInformation(t *testing.T) {
	for fault, hasPast := range map[sim.Action]bool{sim.Crash{}: true, sim.LoseDisk{}: false, sim.OldDisk{}: false} {
		c := everything()
		c.Faults = []sim.Fault{sim.Schedule{{Time: milli(100), Action: fault}, {Time: milli(150), Action: sim.Recover{}}}}
		tr := record(t, c, Keep{}, Header{})
		restart := slices.IndexFunc(tr.Events, func(e Event) bool { return e.Kind == sim.Recovered })
		require.Equal(t, hasPast, len(NewOrder(tr).Informed(restart)) > 1, "%v", fault)
		disk := newPageData(tr, Options{}).Disks[0]
		require.Equal(t, hasPast, disk.Survives)
		require.Equal(t, hasPast, disk.Write >= 0)
	}
}

// Each done waits for the write of the job that it answers, while later jobs arrive.
func TestPageNamesTheHandlerOfAMessageThatWaited(t *testing.T) {
	c := everything()
	c.Faults = nil
	c.Disk = sim.LatentDisk{Min: 30 * time.Millisecond}
	tr := record(t, c, Keep{}, Header{})
	d := newPageData(tr, Options{})
	waited := 0
	for i, e := range tr.Events {
		if e.Kind == sim.Send && e.From == 0 {
			cause := tr.Events[i-d.Trigger[i]]
			require.Equal(t, sim.Deliver, cause.Kind)
			require.Equal(t, e.To, cause.From)
			require.Equal(t, e.Time-milli(30), cause.Time)
			waited++
		}
	}
	require.Greater(t, waited, 10)
}

type slowSender struct{}

func (slowSender) Capacity() int { return 0 }

func (slowSender) Cost(job sim.Job, _ *sim.Rand) time.Duration {
	if job.Kind == sim.Send {
		return 5 * time.Millisecond
	}
	return 0
}

func TestFlowStartsWhenItsMessageIsSent(t *testing.T) {
	c := everything()
	c.Faults = nil
	c.Processor = func(sim.NodeID) sim.Processor { return slowSender{} }
	tr := record(t, c, Keep{}, Header{})
	var sent, drawn []int64 // in µs
	for i, e := range tr.Events {
		if e.Kind == sim.Deliver {
			sent = append(sent, int64(tr.Events[tr.Cause(i)].Time)/1000)
		}
	}
	for _, flow := range slicesOf(t, tr, "s", "") {
		drawn = append(drawn, int64(flow[0]))
	}
	slices.Sort(sent)
	require.InDeltaSlice(t, sent, drawn, 1)
}
