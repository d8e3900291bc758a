package explore_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
)

// treatment is what a search does with a field of sim.Config.
type treatment string

const (
	uses       treatment = "uses it"          // the verdict changes
	refuses    treatment = "refuses it"       // Search returns an error that names it
	fixes      treatment = "names it"         // Result.Fixed gains a line
	covers     treatment = "covers it anyway" // the search finds the failure without the field
	leavesSame treatment = "is not affected"  // the field changes no run of a process, and the states stay the same
)

// probe notes what its environment does to it. n0 sends "a" and "b" to n1.
type probe struct {
	pair
	Sees  func(*sim.Env, *probe) bool `explore:"-"`
	Got   string
	IsBad bool
}

func (p *probe) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	p.Got += fmt.Sprint(m)
	p.IsBad = p.IsBad || p.Sees != nil && p.Sees(env, p)
}

func isReordered(_ *sim.Env, p *probe) bool { return p.Got == "ba" }

// fieldCase sets one field. sees makes n1 fail.
type fieldCase struct {
	set            func(*sim.Config)
	sees           func(*sim.Env, *probe) bool
	timed, untimed treatment
}

type silence struct{}

func (silence) Tell(dst []sim.Told, _ *sim.Packet, _ *sim.Rand) []sim.Told { return dst }

var fieldCases = map[string]fieldCase{
	"Seed": {
		set:   func(c *sim.Config) { c.Seed = seedWithOtherDraw() },
		sees:  func(env *sim.Env, p *probe) bool { return len(p.Got) == 1 && env.Rand().IntN(2) != drawOfSeed(0) },
		timed: uses, untimed: covers,
	},
	"Nodes": {
		set:   func(c *sim.Config) { c.Nodes = 3 },
		sees:  func(env *sim.Env, _ *probe) bool { return env.Nodes() == 3 },
		timed: uses, untimed: uses,
	},
	"New": {
		set:   func(c *sim.Config) { c.New = func(sim.NodeID) sim.Process { return &probe{IsBad: true} } },
		timed: uses, untimed: uses,
	},
	"Servers": {
		set:   func(c *sim.Config) { c.Servers = 1 },
		sees:  func(env *sim.Env, _ *probe) bool { return env.Servers() == 1 },
		timed: uses, untimed: uses,
	},
	"Network": {
		set:   func(c *sim.Config) { c.Network = sim.ConstantDelay(time.Millisecond) },
		sees:  func(env *sim.Env, _ *probe) bool { return env.Now() > sim.Local(time.Second) },
		timed: uses, untimed: leavesSame, // there, any read of a clock is a blind spot
	},
	"Clock": {
		set:   func(c *sim.Config) { c.Clock = func(sim.NodeID, *sim.Rand) sim.Clock { return nil } },
		timed: fixes, untimed: leavesSame,
	},
	"Disk": {
		set: func(c *sim.Config) { c.Disk = sim.LatentDisk{Min: time.Millisecond} },
		sees: func(env *sim.Env, _ *probe) bool {
			env.Persist("x", 1)
			return env.Syncing()
		},
		timed: uses, untimed: uses,
	},
	"Faults": {
		set:   func(c *sim.Config) { c.Faults = []sim.Fault{sim.Schedule{{Action: sim.Crash{Node: 1}}}} },
		sees:  isReordered,
		timed: uses, untimed: refuses,
	},
	"Liars": { // only a fault activates one, and the timed search then makes its choices
		set:   func(c *sim.Config) { c.Liars = map[string]sim.Liar{"silent": silence{}} },
		timed: leavesSame, untimed: leavesSame,
	},
	"FailStop": {
		set: func(c *sim.Config) {
			c.FailStop = &sim.FailStop{}
			c.Faults = []sim.Fault{sim.Schedule{{Action: sim.Crash{Node: 0}}}}
		},
		sees:  func(env *sim.Env, _ *probe) bool { return env.Failed(0) },
		timed: uses, untimed: refuses,
	},
	"Drop": {
		set:   func(c *sim.Config) { c.Drop = []sim.MessageName{{To: 1}} },
		timed: refuses, untimed: refuses,
	},
	"Processor": {
		set:   func(c *sim.Config) { c.Processor = func(sim.NodeID) sim.Processor { return nil } },
		timed: fixes, untimed: fixes,
	},
	"ChooseSetting": {
		set:   func(c *sim.Config) { c.ChooseSetting = func(string, []string) int { return 1 } },
		sees:  func(env *sim.Env, _ *probe) bool { return sim.OneOf(env, "batch size", 64, 1) == 1 },
		timed: uses, untimed: uses,
	},
	"Until": {
		set:   func(c *sim.Config) { c.Until = sim.Time(time.Millisecond) },
		sees:  func(env *sim.Env, _ *probe) bool { return env.Now() > sim.Local(time.Second) },
		timed: uses, untimed: leavesSame,
	},
	"Limits": {
		set:   func(c *sim.Config) { c.Limits = sim.Limits{Events: 1} },
		sees:  isReordered,
		timed: covers, untimed: covers,
	},
	"Properties": {
		set:   func(c *sim.Config) { c.Properties = nil },
		sees:  isReordered,
		timed: uses, untimed: uses,
	},
	"Observers": {
		set:   func(c *sim.Config) { c.Observers = []sim.Observer{sim.ObserverFunc(func(*sim.Event) {})} },
		timed: leavesSame, untimed: leavesSame,
	},
	"Words": {
		set:   func(c *sim.Config) { c.Words = func(w sim.Words) sim.Message { return w } },
		timed: leavesSame, untimed: leavesSame,
	},
	"Meanwhile": {
		set:   func(c *sim.Config) { c.Meanwhile = func(sim.Time, uint64) error { return errors.New("stop") } },
		timed: leavesSame, untimed: leavesSame,
	},
	"Strict": { // the random runs before a pass are strict
		set: func(c *sim.Config) { c.Strict = true },
		sees: func(env *sim.Env, _ *probe) bool {
			if list := []int{1}; env.ID() == 1 {
				env.Send(0, list)
				list[0]++
			}
			return false
		},
		timed: covers, untimed: covers,
	},
	"Shuffle": {
		set:   func(c *sim.Config) { c.Shuffle = true },
		sees:  isReordered,
		timed: covers, untimed: covers,
	},
	"FIFO": {
		set:   func(c *sim.Config) { c.FIFO = true },
		sees:  isReordered,
		timed: uses, untimed: uses,
	},
	"Naming": {
		set:   func(c *sim.Config) { c.Naming = sim.PerSender },
		timed: leavesSame, untimed: leavesSame,
	},
	"Replay": {
		set:   func(c *sim.Config) { c.Replay = "go test" },
		timed: leavesSame, untimed: leavesSame,
	},
}

// drawOfSeed returns the first random bit of n1 in an ordinary run.
func drawOfSeed(seed uint64) (bit int) {
	cfg := world(2, probe{Sees: func(env *sim.Env, p *probe) bool {
		if len(p.Got) == 1 {
			bit = env.Rand().IntN(2)
		}
		return false
	}})
	cfg.Seed = seed
	w, _ := sim.New(cfg)
	w.Run()
	return bit
}

// seedWithOtherDraw returns a seed whose first bit differs from that of seed 0.
func seedWithOtherDraw() (seed uint64) {
	for drawOfSeed(seed) == drawOfSeed(0) {
		seed++
	}
	return seed
}

func TestEachSearchAccountsForEveryFieldOfConfig(t *testing.T) {
	for field := range reflect.TypeFor[sim.Config]().Fields() {
		c, isDecided := fieldCases[field.Name]
		require.True(t, isDecided, "decide what the searches do with Config.%s, and add it to fieldCases", field.Name)
		t.Run(field.Name, func(t *testing.T) {
			inBothSearches(t, func(t *testing.T, o explore.Options) {
				plain := world(2, probe{Sees: c.sees}, never(1, func(p *probe) bool { return p.IsBad }))
				changed := plain
				c.set(&changed)
				want := c.timed
				if o.Untimed {
					want = c.untimed
				}
				if want == refuses {
					_, err := explore.Search(changed, o)
					require.ErrorContains(t, err, "Config."+field.Name)
					return
				}
				before := search(t, plain, o)
				after := search(t, changed, o)
				switch want {
				case uses:
					require.NotEqual(t, before.Verdict, after.Verdict)
					require.True(t, slices.Contains([]sim.Verdict{before.Verdict, after.Verdict}, sim.Violation))
				case fixes:
					require.Greater(t, len(after.Fixed), len(before.Fixed), strings.Join(after.Fixed, "\n"))
				case covers:
					require.NotNil(t, before.Failure)
					require.NotNil(t, after.Failure)
				case leavesSame:
					require.Equal(t, before.Verdict, after.Verdict)
					require.Equal(t, before.Counts, after.Counts)
				}
			})
		})
	}
}
