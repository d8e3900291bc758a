package fault_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/fault"
	"lightcone/sim"
)

// rebootedLeader has one handler with an effect, and records its clock at each restart.
type rebootedLeader struct {
	handlerAt time.Duration
	readings  *[]time.Duration
}

func (l *rebootedLeader) Init(env *sim.Env) {
	if env.Incarnation() == 0 {
		env.After(l.handlerAt, nil)
	} else {
		*l.readings = append(*l.readings, time.Duration(env.Now()))
	}
}

func (l *rebootedLeader) Timeout(env *sim.Env, _ any)               { env.Persist("key", 1) }
func (l *rebootedLeader) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (l *rebootedLeader) Badge() (role, text string)                { return "leader", "" }

func TestRebootResetsTheClockWheneverTheNodeRestarts(t *testing.T) {
	const (
		crashAt = 10 * time.Second
		outage  = 4 * time.Second
		late    = crashAt + outage - time.Millisecond
		never   = time.Hour
	)
	earlyRecover := fault.Spec{Kind: "recover", At: new(sim.Time(crashAt + time.Second)), Nodes: []sim.NodeID{0}}
	for name, c := range map[string]struct {
		byRole, recoversEarly, hasNoEnd bool
		handlerAt                       time.Duration // 0 if the crash waits for no handler
	}{
		"role, early recover":         {byRole: true, recoversEarly: true},
		"role, effect, early recover": {byRole: true, recoversEarly: true, handlerAt: crashAt + time.Millisecond},
		"role, effect, no end":        {byRole: true, recoversEarly: true, hasNoEnd: true, handlerAt: crashAt + time.Millisecond},
		"role, late handler":          {byRole: true, handlerAt: late},
		"role, no handler":            {byRole: true, handlerAt: never},
		"late handler":                {handlerAt: late},
		"no handler":                  {handlerAt: never},
	} {
		t.Run(name, func(t *testing.T) {
			crash := fault.Spec{Kind: "crash", At: new(sim.Time(crashAt)), For: new(outage), Nodes: []sim.NodeID{0}, Reboot: 1}
			if c.byRole {
				crash.Nodes = []sim.NodeID{fault.RoleNode(0)}
				crash.Roles = []string{"leader"}
			}
			if c.handlerAt > 0 {
				crash.Effect = new(0)
			}
			if c.hasNoEnd {
				crash.For = nil
			}
			agenda := fault.Agenda{Nodes: 1, Until: sim.Time(time.Minute), Faults: []fault.Spec{crash}}
			if c.recoversEarly {
				agenda.Faults = append(agenda.Faults, earlyRecover)
			}
			readings := func(plan fault.Plan, hits *fault.Hits) (all []time.Duration) {
				w, err := sim.New(sim.Config{
					Nodes: 1, Until: agenda.Until, Faults: []sim.Fault{agenda.Schedule(plan)}, Observers: []sim.Observer{hits},
					New: func(sim.NodeID) sim.Process { return &rebootedLeader{c.handlerAt, &all} },
				})
				require.NoError(t, err)
				require.NoError(t, w.Run().Err)
				return all
			}
			plan, err := agenda.Draw(1)
			require.NoError(t, err)
			hits := &fault.Hits{}
			got := readings(plan, hits)
			require.Equal(t, got, readings(hits.Plan(plan), &fault.Hits{}), "the plan as it happened")
			if c.handlerAt == never {
				require.Empty(t, got, "the node has never crashed")
				return
			}
			require.Len(t, got, 1)
			require.LessOrEqual(t, got[0], time.Second)
		})
	}
}
