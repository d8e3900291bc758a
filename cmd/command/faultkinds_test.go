package command

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/protocols/kv/kvtest"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

const beatPeriod = 100 * time.Millisecond

// beat is the heartbeat of a trusting server.
type beat struct {
	Incarnation, Number int
	Sent                sim.Local // on the sender's wall clock
	IsForged            bool
}

func (b beat) Falsify(sim.NodeID, *sim.Rand) sim.Message {
	b.IsForged = true
	return b
}

// storedBeat is what a trusting server writes at each heartbeat.
type storedBeat struct {
	Count int
	Now   sim.Local
}

// trusting is a server of a store without data. Its bug is to rely on the absence of one kind of fault.
type trusting struct {
	relies kinds.Kind
	Broken bool

	stored   storedBeat
	sent     int
	lastNow  sim.Local
	lastWall sim.Local
	latest   map[sim.NodeID]beat
	seen     map[[3]int]bool
}

// expect breaks the server if it relies on the absence of a kind of fault, and sees what only that kind causes.
func (s *trusting) expect(absent kinds.Kind, holds bool) {
	s.Broken = s.Broken || s.relies == absent && !holds
}

func (s *trusting) Init(env *sim.Env) {
	s.latest = map[sim.NodeID]beat{}
	s.seen = map[[3]int]bool{}
	value, _ := env.Recall("beat")
	_, isDamaged := value.(sim.Torn)
	s.expect(kinds.TornWrites, !isDamaged)
	s.expect(kinds.CorruptDisks, !isDamaged)
	s.stored, _ = value.(storedBeat)
	s.expect(kinds.Reboots, env.Now() >= s.stored.Now)
	s.lastNow = env.Now()
	s.lastWall = env.Wall()
	env.After(beatPeriod, nil)
}

func (s *trusting) Timeout(env *sim.Env, _ any) {
	isOnTime := env.Now().Sub(s.lastNow) < beatPeriod*3/2
	s.expect(kinds.Pauses, isOnTime)
	s.expect(kinds.Jumps, isOnTime)
	s.expect(kinds.WallSteps, env.Wall() >= s.lastWall)
	s.lastNow = env.Now()
	s.lastWall = env.Wall()

	s.sent++
	env.BroadcastToServers(beat{Incarnation: env.Incarnation(), Number: s.sent, Sent: env.Wall()})
	s.stored = storedBeat{Count: s.stored.Count + 1, Now: env.Now()}
	env.Persist("beat", s.stored)
	env.After(beatPeriod, nil)
}

func (s *trusting) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case kv.Request:
		env.Send(from, kv.Reply{ID: m.ID, Status: kv.OK})
	case beat:
		s.expect(kinds.Lies, !m.IsForged)
		s.expect(kinds.CrashRecovery, m.Incarnation == 0)
		s.expect(kinds.Late, env.Wall().Sub(m.Sent) < beatPeriod/2)
		id := [3]int{int(from), m.Incarnation, m.Number}
		if s.seen[id] {
			s.expect(kinds.Duplicated, false)
			return
		}
		s.seen[id] = true
		before := s.latest[from]
		s.expect(kinds.Reordered, m.Incarnation != before.Incarnation || m.Number > before.Number)
		s.expect(kinds.Lost, m.Number <= before.Number+1)
		s.expect(kinds.Partitions, m.Number <= before.Number+15) // too many in a row to be lost by chance
		s.latest[from] = m
	}
}

// trustHolds returns the invariant of trusting servers. It has the expectations that no single process can check.
func trustHolds(relies kinds.Kind, servers int) sim.Property {
	fresh := func() func(sim.View) error {
		counted := make([]int, servers)
		return func(v sim.View) error {
			for id := range sim.NodeID(v.Nodes()) {
				s, isServerUp := v.Process(id).(*trusting)
				isBroken := isServerUp && s.Broken
				switch {
				case relies == kinds.ClientCrashes:
					isBroken = int(id) >= servers && v.Incarnation(id) > 0
				case relies == kinds.CrashStop:
					isBroken = int(id) < servers && v.Now() > 0 && !v.Up(id)
				case !isServerUp:
				case relies == kinds.Drift:
					isBroken = v.Local(id).Sub(sim.Local(v.Now())).Abs() > time.Millisecond+time.Duration(v.Now())/100
				case relies == kinds.SlowWrites, relies == kinds.LostDisks:
					isBroken = s.stored.Count < counted[id]
					counted[id] = s.stored.Count
				}
				if isBroken {
					return errors.New("it does not")
				}
			}
			return nil
		}
	}
	return sim.Property{Name: "the trust holds", Fresh: fresh}
}

// faultModel is one set of assumptions, as each entry point states it.
type faultModel struct {
	assumes declare.Assumptions
	options simtest.HuntOptions
	also    string // the faults on request, for the command; options.Also has them for go test
}

func benign(o simtest.HuntOptions, excluded ...declare.Failures) faultModel {
	return faultModel{assumes: declare.Benign(excluded...), options: o}
}

// plantedKinds has, for each kind of fault, assumptions that allow it, and the same with those that rule it out. The first rule
// out the other kinds that would expose the same bug.
func plantedKinds() map[kinds.Kind][2]faultModel {
	type options = simtest.HuntOptions
	const (
		ordered = declare.Crashes | declare.Reordering
		timely  = declare.Pauses | declare.ClockFaults | declare.Drift | declare.WallSteps | declare.Loss
		bound   = 20 * time.Millisecond
	)
	usual := benign(options{})
	losses := [2]faultModel{
		benign(options{NoCrashes: true, FIFOLinks: true}, ordered),
		benign(options{NoCrashes: true, FIFOLinks: true, ReliableLinks: true}, ordered, declare.Loss),
	}
	untimed := options{NoPauses: true, BoundedClocks: true, NoWallSteps: true, ReliableLinks: true}
	timed := untimed
	timed.MaxDelay = bound
	punctual := benign(options{NoPauses: true, BoundedClocks: true}, declare.Pauses, declare.ClockFaults)
	drifting := func(ppm int) faultModel {
		return faultModel{assumes: declare.Benign(declare.Reboots).WithMaxDrift(ppm), options: options{NoReboots: true, MaxDrift: ppm}}
	}
	crashStop := faultModel{assumes: declare.Benign(declare.Restarts).WithMaxFaulty(2), options: options{NoRestarts: true, MaxDown: 2}}
	instant := benign(options{NoSlowWrites: true}, declare.SlowWrites)
	requesting := func(m faultModel, also simtest.FaultSet, name string) faultModel {
		m.options.Also = also
		m.also = name
		return m
	}
	return map[kinds.Kind][2]faultModel{
		kinds.Late:          {benign(untimed, timely), {assumes: declare.Benign(timely).WithMaxDelay(bound), options: timed}},
		kinds.Lost:          losses,
		kinds.Partitions:    losses,
		kinds.Duplicated:    {usual, benign(options{NoDuplicates: true}, declare.Duplicates)},
		kinds.Reordered:     {usual, benign(options{FIFOLinks: true}, declare.Reordering)},
		kinds.CrashStop:     {benign(options{NoRestarts: true}, declare.Restarts), benign(options{NoCrashes: true}, declare.Crashes)},
		kinds.CrashRecovery: {usual, crashStop},
		kinds.Pauses:        {benign(options{BoundedClocks: true}, declare.ClockFaults), punctual},
		kinds.Jumps:         {benign(options{NoPauses: true}, declare.Pauses), punctual},
		kinds.Drift:         {drifting(50_000), drifting(100)},
		kinds.WallSteps:     {usual, benign(options{NoWallSteps: true}, declare.WallSteps)},
		kinds.SlowWrites:    {usual, instant},
		kinds.TornWrites:    {requesting(usual, simtest.TornWrites, "torn-writes"), usual},
		kinds.LostDisks:     {requesting(instant, simtest.LostDisks, "lost-disks"), instant},
		kinds.CorruptDisks:  {requesting(usual, simtest.CorruptDisks, "corrupt-disks"), usual},
		kinds.Reboots:       {usual, benign(options{NoReboots: true}, declare.Reboots)},
		kinds.ClientCrashes: {usual, benign(options{NoClientCrashes: true}, declare.ClientCrashes)},
		kinds.Lies: {
			{assumes: declare.Assumptions{Excludes: declare.DiskDamage}.WithMaxFaulty(1), options: options{Also: simtest.Lies}},
			{assumes: declare.Benign().WithMaxFaulty(1)},
		},
	}
}

func trustingStore(relies kinds.Kind, assumes declare.Assumptions) declare.Protocol {
	return declare.Store[struct{}]{
		Name:    "trusting",
		New:     func(struct{}, sim.NodeID) sim.Process { return &trusting{relies: relies} },
		Assumes: assumes,
		Offers:  []string{"tokens"}, // otherwise it would assume that no message is duplicated
		Extend: func(in *declare.Instance, _ struct{}, nodes int) error {
			in.Promises = nil
			in.Properties = []sim.Property{trustHolds(relies, nodes)}
			return nil
		},
	}.Protocol()
}

// failureRecorder is a test whose failure does not count.
type failureRecorder struct {
	*testing.T
	failure string
}

func (t *failureRecorder) Errorf(format string, args ...any) {
	t.failure += fmt.Sprintf(format, args...)
}

// huntsOf returns the result of each entry point: "" for a pass, and otherwise its report.
func huntsOf(t *testing.T, relies kinds.Kind, m faultModel) map[string]string {
	const events, runs = 400_000, 300
	store := trustingStore(relies, m.assumes)
	underGoTest := func(cfg sim.Config, o simtest.HuntOptions) string {
		recorder := &failureRecorder{T: t}
		o.Events = events
		simtest.Hunt(recorder, cfg, o)
		return recorder.failure
	}
	cfg, derived := kvtest.Setup(t, store, 3)
	if m.also != "" {
		derived.Also |= m.options.Also
	}
	reports := map[string]string{"simtest.Hunt": underGoTest(cfg, m.options), "kvtest": underGoTest(cfg, derived)}

	catalog, err := experiments.With(store)
	require.NoError(t, err)
	args := strings.Fields(fmt.Sprint("hunt trusting --shrink 0 --reruns 0 --why=false --runs ", runs))
	if m.also != "" {
		args = append(args, "--also", m.also)
	}
	var out bytes.Buffer
	if code := Run(catalog, args, &out, &out); code == exitPass {
		out.Reset()
	}
	reports["lightcone hunt"] = out.String()
	return reports
}

func TestEveryHuntInjectsEveryKindOfFault(t *testing.T) {
	planted := plantedKinds()
	for _, k := range kinds.All().Without(kinds.None) {
		models, isPlanted := planted[k]
		isRequested := isPlanted && models[0].also != ""
		if !isPlanted || isRequested {
			require.NotEmpty(t, k.Row().WhyNotByDefault, "a default hunt lacks %v, so its row needs a reason", k)
		}
	}

	long.Only(t, "makes six hunts for each kind")
	for _, k := range kinds.All().Without(kinds.None, kinds.Omissions) {
		t.Run(k.String(), func(t *testing.T) {
			inEmptyDir(t)
			t.Setenv("TMPDIR", t.TempDir())
			allowed, ruledOut := planted[k][0], planted[k][1]
			for entry, report := range huntsOf(t, k, allowed) {
				require.Regexp(t, `violation(:| of) the trust holds|"the trust holds" violated`, report, entry)
			}
			for entry, report := range huntsOf(t, k, ruledOut) {
				require.Empty(t, report, entry)
			}
		})
	}
}
