package timeline

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

type (
	Ack  struct{}
	Beat struct{}
)

// routine is n1. It runs each function once, at its time in milliseconds, and passes its messages to itself on to n0.
type routine struct {
	at    map[int]func(*sim.Env)
	found bool // the write of "value", after a restart
}

func (r *routine) Init(env *sim.Env) {
	_, r.found = env.Recall("value")
	for at := range 10 {
		if r.at[at] != nil && env.Incarnation() == 0 {
			env.After(time.Duration(ms(at)), at)
		}
	}
}

func (r *routine) Timeout(env *sim.Env, at any)                      { r.at[at.(int)](env) }
func (r *routine) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) { env.Send(0, m) }

// listener is n0.
type listener struct{ acknowledged bool }

func (*listener) Init(*sim.Env)         {}
func (*listener) Timeout(*sim.Env, any) {}

func (l *listener) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	l.acknowledged = l.acknowledged || m == Ack{}
}

// aftermath is the state after the restart of n1.
type aftermath struct{ acknowledged, found bool }

// crashingRun returns a run in which writes take 10 ms, and n1 crashes at a time in milliseconds.
func crashingRun(t *testing.T, at map[int]func(*sim.Env), crash int, fails func(aftermath) bool, faults ...sim.At) *Run {
	faults = append(faults, sim.At{Time: ms(crash), Action: sim.Crash{Node: 1}}, sim.At{Time: ms(50), Action: sim.Recover{Node: 1}})
	cfg := sim.Config{
		Nodes: 2,
		New: func(id sim.NodeID) sim.Process {
			if id == 0 {
				return &listener{}
			}
			return &routine{at: at}
		},
		Disk:   sim.LatentDisk{Min: 10 * time.Millisecond},
		Faults: []sim.Fault{sim.Schedule(faults)},
		Properties: []sim.Property{{Name: "safe", Check: func(v sim.View) error {
			if v.Now() >= ms(50) && fails(aftermath{v.Process(0).(*listener).acknowledged, v.Process(1).(*routine).found}) {
				return errors.New("n1 is wrong")
			}
			return nil
		}}},
	}
	run := failingRun(t, cfg)
	run.Passes = func(change sim.Observer) bool {
		cfg.Observers = []sim.Observer{change}
		w, err := sim.New(cfg)
		require.NoError(t, err)
		return !w.Run().Failed()
	}
	return run
}

func writes(key string) func(*sim.Env) { return func(env *sim.Env) { env.Persist(key, true) } }

func sends(to sim.NodeID, m sim.Message) func(*sim.Env) {
	return func(env *sim.Env) { env.Send(to, m) }
}

func inOneHandler(calls ...func(*sim.Env)) func(*sim.Env) {
	return func(env *sim.Env) {
		for _, call := range calls {
			call(env)
		}
	}
}

func TestAdviceNamesTheBarrierOnlyIfItIsTheFix(t *testing.T) {
	type handlers = map[int]func(*sim.Env)
	write := writes("value")
	ack := sends(0, Ack{})
	beat := sends(0, Beat{})
	barrier := (*sim.Env).Barrier
	breaksPromise := func(a aftermath) bool { return a.acknowledged && !a.found }
	losesValue := func(a aftermath) bool { return !a.found }
	acknowledges := func(a aftermath) bool { return a.acknowledged }

	for name, tt := range map[string]struct {
		at    handlers
		crash int
		fails func(aftermath) bool
		named string // the time of the message in the advice; "" for no advice
	}{
		"a later handler acknowledges":    {handlers{1: write, 2: ack}, 9, breaksPromise, "2ms"},
		"either acknowledgment is enough": {handlers{1: write, 2: ack, 3: ack}, 9, breaksPromise, "2ms"},
		"a message to the node itself":    {handlers{1: write, 2: sends(1, Ack{})}, 9, breaksPromise, "2ms"},
		"among other writes and messages": {handlers{1: writes("a"), 2: write, 3: writes("b"), 4: beat, 5: ack, 6: beat}, 9, breaksPromise, "5ms"},
		"the barrier comes too late":      {handlers{1: write, 2: inOneHandler(ack, barrier)}, 9, breaksPromise, "2ms"},

		"no message":                        {handlers{1: write}, 9, losesValue, ""},
		"the message is irrelevant":         {handlers{1: write, 2: beat}, 9, losesValue, ""},
		"the write is irrelevant":           {handlers{1: write, 2: ack}, 9, acknowledges, ""},
		"another value was never written":   {handlers{1: writes("other"), 2: ack}, 9, breaksPromise, ""},
		"the process calls Barrier":         {handlers{1: write, 2: inOneHandler(barrier, ack)}, 9, losesValue, ""},
		"the writer sends first":            {handlers{1: inOneHandler(ack, write), 2: beat}, 9, breaksPromise, ""},
		"the write comes after the barrier": {handlers{1: writes("a"), 2: inOneHandler(barrier, ack), 5: write}, 13, breaksPromise, ""},
	} {
		t.Run(name, func(t *testing.T) {
			text := strings.Join(crashingRun(t, tt.at, tt.crash, tt.fails).Lines(), "\n")
			if tt.named == "" {
				require.NotContains(t, text, "Barrier")
				return
			}
			require.Regexp(t, `n1 sent Ack\S* at `+tt.named+` before an earlier handler's write of "value" was durable; .* env\.Barrier`, text)
		})
	}

	t.Run("the disk had acknowledged the write", func(t *testing.T) {
		lie := sim.At{Action: sim.LoseWrites{Name: "lose", Node: 1, P: 1}}
		require.Empty(t, crashingRun(t, handlers{1: write, 2: ack}, 20, breaksPromise, lie).barrierAdvice())
	})
}

func TestMessageBehindABarrierBelongsToItsSender(t *testing.T) {
	at := map[int]func(*sim.Env){
		1: writes("value"),
		2: inOneHandler((*sim.Env).Barrier, sends(0, Ack{})),
		3: func(*sim.Env) {},
	}
	all := crashingRun(t, at, 20, func(a aftermath) bool { return a.acknowledged }).handlers()
	sender := all[slices.IndexFunc(all, func(h *handler) bool { return h.sends != nil })]
	require.Equal(t, ms(2), sender.Time)
	require.Equal(t, ms(11), sender.sends[0].Time)
}
