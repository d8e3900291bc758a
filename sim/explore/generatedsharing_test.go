package explore_test

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
	"lightcone/sim/explore"
)

// juggler runs a random protocol for two nodes that shares, copies and overwrites slices and maps. Each incarnation has one
// timer, and a message causes only messages with more hops, so every run is finite and within the bounds of a full search.
type juggler struct {
	program     *program `explore:"-"`
	work, saved contents
}

type contents struct {
	list  []int
	table map[int]int
}

func (c contents) clone() contents { return contents{slices.Clone(c.list), maps.Clone(c.table)} }

type parcel struct {
	hops int
	contents
}

// program holds the operations of each handler, by node and then by the hops of its input. Init has 0, and the timer 1.
type program [2][maxHops + 1][]operation

const maxHops = 3

// operation is one statement of a handler. in is the message, or a stand-in for the other handlers.
type operation func(j *juggler, env *sim.Env, in parcel)

func forward(env *sim.Env, to sim.NodeID, in parcel, c contents) {
	if in.hops == 2 {
		env.Barrier()
	}
	if in.hops < maxHops {
		env.Send(to, parcel{max(in.hops+1, 2), c})
	}
}

// lawfulOperations never let a message or a stored value change, although they share memory within the process.
var lawfulOperations = []operation{
	func(j *juggler, _ *sim.Env, _ parcel) { j.saved = j.work.clone() },
	func(j *juggler, _ *sim.Env, _ parcel) { j.saved.list = j.work.list },
	func(j *juggler, _ *sim.Env, _ parcel) { j.saved.table = j.work.table },
	func(j *juggler, _ *sim.Env, in parcel) { j.work = in.clone() },
	func(j *juggler, _ *sim.Env, in parcel) { j.work.table[0] = in.hops },
	func(j *juggler, _ *sim.Env, in parcel) { j.work.list = append(j.work.list[:0], in.hops) },
	func(j *juggler, _ *sim.Env, in parcel) { j.work.list = append(j.work.list, in.hops) },
	func(j *juggler, env *sim.Env, _ parcel) { env.Persist("work", j.work.clone()) },
	func(j *juggler, env *sim.Env, in parcel) { forward(env, env.ID(), in, j.work.clone()) },
	func(j *juggler, env *sim.Env, in parcel) { forward(env, 1-env.ID(), in, j.work.clone()) },
	func(j *juggler, env *sim.Env, in parcel) { forward(env, 1-env.ID(), in, j.saved.clone()) },
}

// riskyOperations share memory with a message or a stored value.
var riskyOperations = []operation{
	func(j *juggler, env *sim.Env, in parcel) { forward(env, 1-env.ID(), in, j.work) },
	func(j *juggler, env *sim.Env, in parcel) {
		forward(env, 1-env.ID(), in, contents{j.saved.list[:1], map[int]int{}})
	},
	func(j *juggler, env *sim.Env, _ parcel) { env.Persist("work", j.work) },
	func(j *juggler, _ *sim.Env, in parcel) { j.work = in.contents },
}

func generateProgram(r *sim.Rand, operations []operation) *program {
	var p program
	for id := range p {
		for hops := range p[id] {
			for range 1 + r.IntN(3) {
				p[id][hops] = append(p[id][hops], operations[r.IntN(len(operations))])
			}
		}
	}
	return &p
}

func (j *juggler) Init(env *sim.Env) {
	j.work = contents{make([]int, 1, 2), map[int]int{0: 0}}
	j.saved = j.work.clone()
	if stored, ok := env.Recall("work"); ok {
		j.saved = stored.(contents).clone()
	}
	env.After(time.Duration(1+env.Rand().IntN(4))*time.Millisecond, nil)
	j.Receive(env, env.ID(), parcel{0, j.work})
}

func (j *juggler) Timeout(env *sim.Env, _ any) { j.Receive(env, env.ID(), parcel{1, j.work}) }

func (j *juggler) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	in := m.(parcel)
	for _, do := range j.program[env.ID()][in.hops] {
		do(j, env, in)
	}
}

func (j *juggler) Badge() (role, text string) {
	if len(j.work.list) > 1 {
		return "work", ""
	}
	return "idle", ""
}

// callView calls a method of a view, about node 0 and then node 1, and returns the results as text. It uses reflection so
// that a new method is tested too.
func callView(v sim.View, method reflect.Method) string {
	switch method.Name {
	case "Process": // observe calls it
		return ""
	case "AfterInterrupted": // only a check at a crash point may call it
		return ""
	case "AssumingLinks":
		return fmt.Sprint(v.AssumingLinks(func(from, _ sim.NodeID) bool { return from == 0 }).Delivers(1, 0))
	case "Shared":
		longest := v.Shared("longest", func() any { return new(int) }).(*int)
		if j, up := v.Process(0).(*juggler); up {
			*longest = max(*longest, len(j.work.list))
		}
		return fmt.Sprint(*longest)
	case "Seed": // a search has one seed, so the value must not matter
		v.Seed()
		return ""
	}
	args := []reflect.Value{reflect.ValueOf(v)}
	for i := 1; i < method.Type.NumIn(); i++ {
		if typ := method.Type.In(i); typ.Kind() == reflect.String {
			args = append(args, reflect.ValueOf("work"))
		} else {
			args = append(args, reflect.ValueOf(i-1).Convert(typ))
		}
	}
	return fmt.Sprint(method.Func.Call(args)[0])
}

// observe returns what the generated properties see: both processes, and one method of the view.
func observe(v sim.View, method reflect.Method) uint64 {
	seen := []any{callView(v, method)}
	for id := range sim.NodeID(2) {
		if j, up := v.Process(id).(*juggler); up {
			seen = append(seen, id, j.work, j.saved)
		}
	}
	return sim.Fingerprint(seen)
}

// coarseDelays is a network in which many messages arrive at the same instant.
type coarseDelays struct{}

func (coarseDelays) Route(dst []sim.Copy, _ *sim.Packet, r *sim.Rand) []sim.Copy {
	return append(dst, sim.Copy{Delay: time.Duration(1+r.IntN(3)) * time.Millisecond})
}

// randomFault returns a pause, a partition or a crash, with its end.
func randomFault(r *sim.Rand, mayCrash bool) sim.Schedule {
	node := sim.NodeID(r.IntN(2))
	kinds := [][2]sim.Action{
		{sim.Pause{Node: node}, sim.Resume{Node: node}},
		{sim.Cut{From: []sim.NodeID{node}, To: []sim.NodeID{1 - node}}, sim.Heal{}},
	}
	if mayCrash {
		kinds = append(kinds, [2]sim.Action{sim.Crash{Node: node}, sim.Recover{Node: node}})
	}
	kind := kinds[r.IntN(len(kinds))]
	start := sim.Time(r.Duration(time.Microsecond, 6*time.Millisecond))
	return sim.Schedule{{Time: start, Action: kind[0]}, {Time: start + sim.Time(2*time.Millisecond), Action: kind[1]}}
}

// rarestObservation runs a protocol in the strict engine. It returns the observation that the runs made least often, and
// whether one of them broke a rule.
func rarestObservation(t *testing.T, cfg sim.Config, method reflect.Method, mayCrash bool) (rarest uint64, breaksRule bool) {
	counts := map[uint64]int{}
	cfg.Strict = true
	cfg.Network = coarseDelays{}
	cfg.Properties = []sim.Property{forbid("fails", func(v sim.View) bool {
		counts[observe(v, method)]++
		return false
	})}
	for cfg.Seed = range uint64(long.Size(30, 200)) {
		r := sim.NewRand(cfg.Seed)
		cfg.Faults = []sim.Fault{randomFault(&r, mayCrash)}
		w, err := sim.New(cfg)
		require.NoError(t, err)
		w.Run()
		breaksRule = breaksRule || w.Err() != nil
	}
	observations := slices.Sorted(maps.Keys(counts))
	return slices.MinFunc(observations, func(a, b uint64) int { return counts[a] - counts[b] }), breaksRule
}

func TestGeneratedProtocolsFailWhereTheEngineDoes(t *testing.T) {
	view := reflect.TypeFor[sim.View]()
	outcomes := map[string]int{}
	for seed := range long.Size(4, 400) {
		r := sim.NewRand(uint64(seed))
		isLawful := r.Bool(0.5)
		operations := lawfulOperations
		if !isLawful {
			operations = slices.Concat(lawfulOperations, riskyOperations)
		}
		cfg := world(2, juggler{program: generateProgram(&r, operations)})
		if r.Bool(0.3) {
			cfg.Disk = sim.LatentDisk{Min: time.Millisecond}
		}
		o := withCrashes(r.IntN(3) / 2)
		o.Bounds.States = 20_000
		// Many methods are blind spots, which would leave too few protocols to test the shared memory.
		method, _ := view.MethodByName("Process")
		if seed%2 == 0 {
			method = view.Method(seed / 2 % view.NumMethod())
		}
		rarest, breaksRule := rarestObservation(t, cfg, method, o.Budget.Crashes > 0)

		if bare := search(t, cfg, o); breaksRule {
			require.Error(t, bare.Err(), "seed %d", seed)
		} else if isLawful && bare.Bound == "" {
			require.NoError(t, bare.Err(), "seed %d", seed)
			outcomes["lawful, and passes without the property"]++
		}

		cfg.Properties = []sim.Property{forbid("the rarest state", func(v sim.View) bool { return observe(v, method) == rarest })}
		result := search(t, cfg, o)
		if result.Err() == nil {
			t.Errorf("seed %d passes with View.%s, but the engine violates it", seed, method.Name)
		}
		outcomes[outcomeOf(result)]++
	}
	t.Log(outcomes)
}

// outcomeOf says what has kept a search from passing.
func outcomeOf(r *explore.Result) string {
	switch {
	case r.Bound != "":
		return "limit"
	case r.Untimed.FoundIn == inSample && len(r.Untimed.BlindSpots) == 0:
		return "only the sample"
	}
	return r.Verdict.String()
}
