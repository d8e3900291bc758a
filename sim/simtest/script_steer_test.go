package simtest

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
	offer    struct{ N int }
	thanks   struct{ N int }
	reminder struct{ Of string }
	echo     struct{}
)

// bookkeeper stores each offer before it sends thanks. At its first start, n0 sends thanks and two offers to n1.
type bookkeeper struct {
	stored int      // as recalled at the start
	seen   []string // its messages and timers
}

func (b *bookkeeper) Init(env *sim.Env) {
	stored, _ := env.Recall("offer")
	b.stored, _ = stored.(int)
	if env.ID() != 0 || env.Incarnation() > 0 {
		return
	}
	env.Send(1, thanks{0})
	env.Send(1, offer{1})
	env.Send(1, &offer{2})
	env.After(20*time.Millisecond, reminder{"a b"})
	env.After(30*time.Millisecond, "echo")
	env.After(40*time.Millisecond, nil)
}

func (b *bookkeeper) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	b.seen = append(b.seen, Show(m))
	if p, ok := m.(*offer); ok {
		m = *p
	}
	if o, ok := m.(offer); ok {
		env.Persist("offer", o.N)
		env.Send(from, thanks(o))
	}
}

func (b *bookkeeper) Timeout(env *sim.Env, tag any) {
	b.seen = append(b.seen, Show(tag))
	if tag == "echo" {
		env.Send(env.ID(), echo{})
	}
}

// bookkeeperSetup parses "nodes N [disk] [keeping] [fifo] [processor] [invariant]".
func bookkeeperSetup(_ int, args []string) (sim.Config, error) {
	cfg := sim.Config{New: func(sim.NodeID) sim.Process { return &bookkeeper{} }}
	cfg.FIFO = slices.Contains(args, "fifo")
	if slices.Contains(args, "disk") {
		cfg.Disk = sim.LatentDisk{Min: 5 * time.Millisecond}
	}
	if slices.Contains(args, "keeping") {
		cfg.Disk = sim.LatentDisk{Min: 5 * time.Millisecond, Kept: 1}
	}
	if slices.Contains(args, "processor") {
		cfg.Processor = func(sim.NodeID) sim.Processor { return nil }
	}
	if slices.Contains(args, "invariant") {
		cfg.Properties = []sim.Property{{Name: "n1 stores nothing", Check: func(v sim.View) error {
			if _, ok := v.Durable(1, "offer"); ok {
				return errors.New("it has an offer")
			}
			return nil
		}}}
	}
	return cfg, nil
}

// follow runs commands that are separated by semicolons.
func follow(t *testing.T, commands string) (s *script, transcript string) {
	s = &script{setup: bookkeeperSetup, seed: 1}
	t.Cleanup(s.close)
	return s, s.run(strings.Split(commands, ";"))
}

func bookkeeperOf(s *script, id sim.NodeID) *bookkeeper {
	return s.world.View().Process(id).(*bookkeeper)
}

func TestScriptRunsOnlyTheEventsThatItNames(t *testing.T) {
	for commands, want := range map[string][2]string{ // what n0 and n1 have seen
		"nodes 2; deliver offer n0->n1":                                      {"", "offer{N:1}"},
		"nodes 2; deliver offer n0->n1 n0->n1; deliver thanks n1->n0":        {"thanks{N:1}", "offer{N:1} offer{N:2}"},
		"nodes 2; drop offer n0->n1; deliver offer n0->n1":                   {"", "offer{N:2}"},
		"nodes 2 disk; deliver offer n0->n1; deliver thanks n1->n0":          {"thanks{N:1}", "offer{N:1}"},
		"nodes 2 fifo; drop thanks n0->n1; deliver offer n0->n1":             {"", "offer{N:1}"},
		"nodes 2; run until 1ms; deliver thanks n1->n0":                      {"thanks{N:1}", "thanks{N:0} offer{N:1} offer{N:2}"},
		`nodes 2; fire n0; fire n0 reminder{Of:"a b"}`:                       {`nil reminder{Of:"a b"}`, ""},
		"nodes 2; fire n0 echo":                                              {"echo echo{}", ""},
		"nodes 2; drop offer n0->n1 n0->n1; drop thanks n0->n1; run for 9ms": {"", ""},
	} {
		s, transcript := follow(t, commands)
		require.NotContains(t, transcript, "error: ", commands)
		for id := range sim.NodeID(2) {
			require.Equal(t, want[id], strings.Join(bookkeeperOf(s, id).seen, " "), commands)
		}
	}
}

func TestScriptFiresNoTimerEarly(t *testing.T) {
	_, transcript := follow(t, "nodes 2; fire n0 echo; deliver offer n0->n1")
	require.Contains(t, transcript, "30ms      n0 has a timeout: echo\n")
	require.Contains(t, transcript, "30ms      n1 receives n0->n1#2")
}

func TestScriptRunsOverdueEventsWhenTheWaitEnds(t *testing.T) {
	s, transcript := follow(t, "nodes 2 disk; deliver offer n0->n1; fire n0 echo; run for 1ms")
	require.Contains(t, transcript, "30ms      n1 has offer on disk\n")
	require.Equal(t, []string{"echo", "echo{}", `reminder{Of:"a b"}`, "thanks{N:1}"}, bookkeeperOf(s, 0).seen)
}

func TestScriptRestartsWithOrWithoutUnfinishedWrites(t *testing.T) {
	for commands, want := range map[string]int{
		"nodes 2 disk; deliver offer n0->n1; restart n1 with writes":                                  1,
		"nodes 2 keeping; deliver offer n0->n1; restart n1 without writes":                            0,
		"nodes 2 disk; deliver offer n0->n1 n0->n1; deliver thanks n1->n0; restart n1 without writes": 1,
		"nodes 2 disk; deliver offer n0->n1; drop thanks n1->n0; restart n1":                          1,
		"nodes 2; deliver offer n0->n1; restart n1":                                                   1,
		"nodes 2 keeping; restart n1 without writes; deliver offer n0->n1; crash n1; recover n1":      1,
	} {
		s, transcript := follow(t, commands)
		require.NotContains(t, transcript, "error: ", commands)
		require.Equal(t, want, bookkeeperOf(s, 1).stored, commands)
		require.Empty(t, bookkeeperOf(s, 1).seen, commands)
	}
}

// promiser is a process whose timers at n0 write and send in separate handlers, without a barrier. After a restart, it sends
// itself an echo.
type promiser struct{}

func (*promiser) Init(env *sim.Env) {
	switch {
	case env.Incarnation() > 0:
		env.Send(env.ID(), echo{})
	case env.ID() == 0:
		env.After(1*time.Millisecond, "offer")
		env.After(2*time.Millisecond, "promise")
		env.After(3*time.Millisecond, "thank")
		env.After(4*time.Millisecond, "save")
	}
}

func (*promiser) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	if m == (reminder{"saved"}) {
		env.Send(1, thanks{})
	}
}

func (*promiser) Timeout(env *sim.Env, tag any) {
	switch tag {
	case "offer":
		env.Persist("offer", 1)
		env.Send(1, offer{1})
	case "promise":
		env.Persist("promise", 1)
	case "thank":
		env.Send(1, thanks{})
	case "save":
		env.Persist("saved", 1)
		env.Send(env.ID(), reminder{"saved"})
	}
}

// followPromiser is like follow, for two promisers with disks and FIFO links.
func followPromiser(t *testing.T, commands string) (s *script, transcript string) {
	s = &script{seed: 1, setup: func(int, []string) (sim.Config, error) {
		disk := sim.LatentDisk{Min: 10 * time.Millisecond}
		return sim.Config{FIFO: true, Disk: disk, New: func(sim.NodeID) sim.Process { return &promiser{} }}, nil
	}}
	t.Cleanup(s.close)
	return s, s.run(strings.Split("nodes 2; "+commands, ";"))
}

func TestMessageBehindAnotherFinishesNoLaterWrite(t *testing.T) {
	s, transcript := followPromiser(t, "fire n0 offer; fire n0 promise; fire n0 thank; deliver offer n0->n1; deliver thanks n0->n1")
	require.Empty(t, s.failed, transcript)
	require.Equal(t, 1, s.world.View().Unsynced(0), transcript)
}

func TestAbsentMessageFinishesNoWrite(t *testing.T) {
	s, transcript := followPromiser(t, "fire n0 offer; deliver thanks n0->n1")
	require.Contains(t, transcript, "no thanks is waiting on n0->n1; that link has offer")
	require.Equal(t, 1, s.world.View().Unsynced(0), transcript)
}

func TestScriptFinishesTheWriteWhoseNoticeSendsAMessage(t *testing.T) {
	s, transcript := followPromiser(t, "fire n0 save; deliver thanks n0->n1")
	require.Empty(t, s.failed, transcript)
}

func TestRestartDeliversTheMessagesOfInitToItself(t *testing.T) {
	_, transcript := followPromiser(t, "restart n1")
	require.Contains(t, transcript, "n1 receives n1->n1#1")
}

func TestScheduleErrors(t *testing.T) {
	for commands, want := range map[string]string{
		"nodes 2; deliver offer":                         "deliver offer needs a link, such as n0->n1",
		"nodes 2; drop offer n0":                         `link is "n0", want a sender and a receiver`,
		"nodes 2; deliver offer n0->n7":                  "node is n7, want n0 to n1",
		"nodes 2; deliver ofer n0->n1":                   "no ofer is waiting on n0->n1; that link has thanks, offer, offer",
		"nodes 2; drop offer n1->n0":                     "the other links have thanks n0->n1, offer n0->n1, offer n0->n1",
		"nodes 2; run; deliver offer n0->n1":             "no link has a message",
		"nodes 2 fifo; deliver offer n0->n1":             "n0->n1 is a FIFO link, and an earlier thanks is waiting",
		"nodes 2; step 2; pause n0; fire n0":             "n0 is paused; resume it first",
		"nodes 2 processor; fire n0":                     "leave Config.Processor nil",
		"nodes 2 invariant; deliver offer n0->n1":        `"n1 stores nothing" violated`,
		"nodes 2; fire":                                  "fire needs a node",
		"nodes 2; fire n7":                               "node is n7",
		"nodes 2; fire n1":                               "n1 has no timers",
		"nodes 2; fire n0 ecco":                          `no timer with the tag ecco; its timers have the tags reminder{Of:"a b"}, echo, nil`,
		"nodes 2; restart n0; fire n0 echo":              "n0 has no timers",
		"nodes 2; step 2; crash n0; fire n0":             "n0 is down",
		"nodes 2; restart":                               "restart needs a node",
		"nodes 2; restart n0 gently":                     `want "with writes" or "without writes"`,
		"nodes 2; restart n0 without writes":             "set Config.Disk in Setup",
		"nodes 2; step 2; crash n0; restart n0":          "n0 is down; use recover n0",
		"nodes 2 disk; deliver offer n0->n1; restart n1": `n1 has unfinished writes; add "with writes" or "without writes"`,

		"nodes 2 disk; deliver offer n0->n1; restart n1 with writes; deliver thanks n1->n0": "no thanks is waiting",
	} {
		s, _ := follow(t, commands)
		require.Len(t, s.failed, 1, commands)
		require.ErrorContains(t, s.failed[0].err, want, commands)
	}
}

func TestScriptNamesTheLineOfAnUnexpectedError(t *testing.T) {
	file := write(t, "nodes 2\nfire n1\n\n# A comment.\ndeliver ofer n0->n1\n----\nerror: n1 has no timers; deliver a message that sets one first\n")
	got := failures("TestX", func(ft testing.TB) { runFile(ft, file, bookkeeperSetup, false) })
	require.Contains(t, got, "script.txt:5: deliver ofer n0->n1: no ofer is waiting")
	require.NotContains(t, got, "script.txt:2:")
}
