package timeline

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/check/txn"
)

type (
	load  struct{ Key string }
	found struct{ Value any }
	store struct {
		Key   string
		Value int
	}
)

// careless is n0. It stores every write, whatever its transaction has read.
type careless struct{ values map[string]any }

func (c *careless) Init(*sim.Env)         { c.values = map[string]any{} }
func (c *careless) Timeout(*sim.Env, any) {}

func (c *careless) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case load:
		env.Send(from, found{c.values[m.Key]})
	case store:
		c.values[m.Key] = m.Value
		env.Send(from, check.OK)
	}
}

// updater reads and then writes its key, in one transaction at each of its times.
type updater struct {
	log     txn.Log
	key     string
	times   []int // in milliseconds
	written int
	isDeaf  bool // it never ends a transaction
	reads   int  // of other keys, after its write
	note    any  // as it ends a transaction; may be nil
}

func (u *updater) Init(env *sim.Env) {
	for _, at := range u.times {
		env.After(time.Duration(at)*time.Millisecond, nil)
	}
}

func (u *updater) Timeout(env *sim.Env, _ any) {
	u.log.Begin(env)
	env.Send(0, load{u.key})
}

func (u *updater) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	if m, isFound := m.(found); isFound {
		u.written++
		value := 100*int(env.ID()) + u.written
		u.log.Read(env, u.key, m.Value)
		u.log.Write(env, u.key, value)
		for key := range u.reads {
			u.log.Read(env, key, nil)
		}
		env.Send(0, store{u.key, value})
	} else if !u.isDeaf {
		if u.note != nil {
			env.Note(u.note)
		}
		u.log.End(env, check.OK)
	}
}

// anomalyOf returns the summary of a run of a careless server with some clients. more is appended to the violation.
func anomalyOf(t *testing.T, more string, clients ...updater) string {
	cfg := sim.Config{Nodes: 1 + len(clients), Servers: 1, New: func(id sim.NodeID) sim.Process {
		if id == 0 {
			return &careless{}
		}
		return new(clients[id-1])
	}}
	cfg.Properties = []sim.Property{txn.Isolated(txn.Options{StartsEmpty: true})}
	r, result := foldedRun(t, cfg)
	r.Failure = result.Properties[1].Detail + more
	text := strings.Join(r.Lines(), "\n")
	t.Log(r.Failure + "\n" + text)
	return text
}

// markedSteps returns the first line of each marked step, without its time.
func markedSteps(summary string) (steps []string) {
	for line := range strings.Lines(summary) {
		if strings.HasPrefix(line, ">") {
			steps = append(steps, strings.Join(strings.Fields(line)[2:], " "))
		}
	}
	return steps
}

func TestAnomalyMarksItsTransactionsAndLeavesOutOthers(t *testing.T) {
	busy := updater{key: "y", times: []int{10, 20, 30, 40, 50, 60, 70, 80, 90, 99}}
	text := anomalyOf(t, "", updater{key: "x", times: []int{100}}, updater{key: "x", times: []int{101}}, busy)
	require.Equal(t, []string{"n1 gets ok from n0: ends T1.1: ok", "n2 gets ok from n0: ends T2.1: ok"}, markedSteps(text))
	require.Contains(t, text, `T1.1 reads key "x" = null; T1.1 writes key "x" = 101`)
	require.Contains(t, text, `n0 gets load{Key:"x"} from n2`)
	require.Contains(t, text, `n0 gets store{Key:"x" Value:201} from n2: values["x"] 101→201`)
	require.NotContains(t, text, "n3")
}

func TestAnomalyMarksTheBeginningOfATransactionWithoutAnEnd(t *testing.T) {
	deaf := updater{key: "y", times: []int{10}, isDeaf: true}
	text := anomalyOf(t, "; T3.1 too", updater{key: "x", times: []int{100}}, updater{key: "x", times: []int{101}}, deaf)
	require.Equal(t, `n3's timer fires: begins T3.1; sends load{Key:"y"}`, markedSteps(text)[0])
}

func TestLongTransactionShowsTheAccessesThatTheAnomalyNames(t *testing.T) {
	text := anomalyOf(t, "", updater{key: "x", times: []int{100}, reads: 20}, updater{key: "x", times: []int{101}})
	require.Contains(t, strings.Join(strings.Fields(text), " "), `(8 other commands and notes); T1.1 reads key "x" = null; T1.1 writes`)
}

func TestLongNoteLeavesRoomForTheOtherSteps(t *testing.T) {
	log := strings.Repeat("entry ", 800)
	text := anomalyOf(t, "", updater{key: "x", times: []int{100}, note: log}, updater{key: "x", times: []int{101}})
	require.Len(t, markedSteps(text), 2)
	require.Contains(t, text, `T1.1 reads key "x"`)
}

// prepared is a user's note that happens to have a method of the notes of a txn.Log.
type prepared struct{}

func (prepared) Transaction() string { return "tx1" }

func TestOwnNoteIsNoTransaction(t *testing.T) {
	bystander := updater{key: "y", times: []int{10}, note: prepared{}}
	text := anomalyOf(t, "; tx1 too", updater{key: "x", times: []int{100}}, updater{key: "x", times: []int{101}}, bystander)
	require.Len(t, markedSteps(text), 2)
}

func TestNameIsNotMentionedByALongerOne(t *testing.T) {
	require.True(t, mentions("T1.12 and T1.1's write", "T1.1"))
	require.False(t, mentions("T1.12 read key 31", "T1.1"))
	require.False(t, mentions("T1.12 read key 31", "key 3"))
}

// quitter gives up after a while, and then sends a write.
type quitter struct {
	to      sim.NodeID
	hasQuit bool
}

func (*quitter) Init(env *sim.Env)                         { env.After(50*time.Millisecond, nil) }
func (*quitter) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func (q *quitter) Timeout(env *sim.Env, _ any) {
	q.hasQuit = true
	env.Send(q.to, store{"x", 1})
}

func TestTimeoutOfAClientIsShownIfTheFailureDependsOnIt(t *testing.T) {
	cfg := sim.Config{Nodes: 3, Servers: 1, New: func(id sim.NodeID) sim.Process {
		return []sim.Process{&careless{}, &quitter{to: 0}, &quitter{to: 1}}[id]
	}}
	cfg.Properties = []sim.Property{{Name: "no x", Check: func(v sim.View) error {
		if c, isUp := v.Process(0).(*careless); isUp && c.values["x"] != nil {
			return errors.New("written")
		}
		return nil
	}}}
	text := summary(t, cfg)
	require.Contains(t, text, "n1's timer fires: hasQuit false→true")
	require.NotContains(t, text, "n2's timer")
}
