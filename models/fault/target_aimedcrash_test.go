package fault

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// windowed enters one window each second on node 0. Writes take 1 ms.
type windowed struct{ role string }

func (p *windowed) Init(env *sim.Env) {
	if p.role = "follower"; env.ID() == 0 && env.Incarnation() == 0 {
		for second := 1; second <= 7; second++ {
			env.After(time.Duration(second)*time.Second, second)
		}
	}
}

func (p *windowed) Timeout(env *sim.Env, tag any) {
	switch tag {
	case 1: // no window: the message waits for the write
		env.Persist("a", 1)
		env.Send(1, "safe")
	case 2:
		env.Send(1, "early")
		env.Persist("b", 1)
	case 3:
		env.Persist("c", 1)
		env.After(100*time.Microsecond, 8)
	case 8:
		env.Persist("d", 1)
	case 4:
		p.role = "leader"
	case 5:
		env.Persist("snapshot", struct{ Entries []int }{make([]int, 10)})
	}
}

func (p *windowed) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (p *windowed) Badge() (role, text string)                { return p.role, "" }
func (p *windowed) Clone() sim.Process                        { return new(*p) }

type millisecondDisk struct{}

func (millisecondDisk) Latency(sim.Time, sim.NodeID, string, any, *sim.Rand) time.Duration {
	return time.Millisecond
}
func (millisecondDisk) Fate(sim.NodeID, string, any, *sim.Rand) sim.WriteFate { return sim.WriteGone }

func windowedWorld(t *testing.T, plan Plan, observers ...sim.Observer) *sim.World {
	w, err := sim.New(sim.Config{
		Nodes: 2, New: func(sim.NodeID) sim.Process { return &windowed{} }, Disk: millisecondDisk{},
		Faults: []sim.Fault{plan.Schedule()}, Observers: observers, Until: 10e9,
	})
	require.NoError(t, err)
	return w
}

func TestAimedCrashHitsItsWindow(t *testing.T) {
	for text, want := range map[string]string{
		"1ms aim crash at {n0 n1} in unsynced-send for 5ms":              "2s crash n0\n2.005s recover n0\n",
		"1ms aim crash at {n0 n1} in partial-write for 5ms":              "3.001s crash n0\n3.006s recover n0\n",
		"1ms aim crash at {n0 n1} in role-change for 5ms":                "4s crash n0\n4.005s recover n0\n",
		"1ms aim crash at {n0 n1} in role-change after 2 steps for 5ms":  "5.001s crash n0\n5.006s recover n0\n",
		"1ms aim crash at {n0 n1} in state-replaced for 5ms":             "5s crash n0\n5.005s recover n0\n",
		"1ms aim crash at {n0 n1} in state-replaced for 5ms within 4s":   "",
		"1ms aim crash at {n1} in unsynced-send class 0 of 1 for 5ms":    "",
		"2.5s aim crash at {n0} in unsynced-send class 0 of 1 for 500µs": "",
	} {
		plan, err := ParsePlan(text)
		require.NoError(t, err)
		require.Equal(t, text+"\n", plan.String())
		require.NoError(t, plan.Validate(2))
		hits := &Hits{}
		observed := windowedWorld(t, plan, hits, sim.ObserverFunc(func(*sim.Event) {})).Run()
		require.NoError(t, observed.Err)
		require.Equal(t, want, hits.Plan(plan).String(), text)

		w := windowedWorld(t, plan)
		require.NoError(t, w.RunUntil(5e8))
		fork, err := w.Fork()
		require.NoError(t, err)
		require.Equal(t, observed.Digest, w.Run().Digest, "observers do not change the run")
		require.Equal(t, observed.Digest, fork.Run().Digest, "a fork has its own trigger")
	}
}

func TestEachWindowIsInOneClass(t *testing.T) {
	crashes := uint64(0)
	for class := range 8 {
		aim := AimedCrash{Nodes: []sim.NodeID{0}, Window: UnsyncedSend, Class: class, Classes: 8, For: time.Millisecond}
		crashes += windowedWorld(t, Plan{{Time: 1, Action: aim}}).Run().Stats.Crashes
	}
	require.EqualValues(t, 1, crashes)
}

func TestAimedCrashCountsAgainstTheBudget(t *testing.T) {
	plan, err := ParsePlan("1s aim crash at {n0 n1} in role-change for 1s within 1s\n2.5s crash n1\n2.6s aim crash at {n0} in role-change for 1s\n3.5s pause n0")
	require.NoError(t, err)
	require.Equal(t, Plan{plan[0], plan[3]}, plan.Within(2, Budget{F: 1}))
}

func TestAimedCrashErrors(t *testing.T) {
	for text, want := range map[string]string{
		"1s aim crash at {n0} in snapshot for 1s":                 `got "snapshot", want one of [unsynced-send `,
		"1s aim crash at {leader} in role-change for 1s":          "not roles",
		"1s aim crash at {n0} in role-change class 8 of 8 for 1s": "a class below the number of classes",
		"1s aim crash at {n0} in role-change":                     `want "for"`,
	} {
		_, err := ParsePlan(text)
		require.ErrorContains(t, err, want, text)
	}
	require.ErrorContains(t, Plan{{Action: AimedCrash{Nodes: []sim.NodeID{7}, Window: RoleChange}}}.Validate(3), "n7")
}
