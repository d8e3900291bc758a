package simtest

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/adversary"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/consensus"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/property"
)

// groupMember serves while it hears from enough members of its group, including itself.
type groupMember struct {
	layout  []int // the group of each node
	needs   int   // 0 means a majority
	group   int
	heard   uint64 // a bit for each member, since the last tick
	serving bool
}

func (m *groupMember) ReplicaGroup() int { return m.group }

func (m *groupMember) Init(env *sim.Env) { m.Timeout(env, nil) }

func (m *groupMember) Timeout(env *sim.Env, _ any) {
	size := 0
	heard := 1
	for id, group := range m.layout {
		if group != m.group {
			continue
		}
		size++
		heard += int(m.heard >> id & 1)
		if sim.NodeID(id) != env.ID() {
			env.Send(sim.NodeID(id), Beat{})
		}
	}
	m.serving = heard >= max(m.needs, size/2+1)
	m.heard = 0
	env.After(100*time.Millisecond, nil)
}

func (m *groupMember) Receive(_ *sim.Env, from sim.NodeID, beat sim.Message) {
	if !beat.(Beat).False {
		m.heard |= 1 << from
	}
}

// memberGroups returns a world with the given group for each node. The members of group 1 need some number of them.
func memberGroups(needs int, layout ...int) sim.Config {
	serves := sim.Property{Name: "serves", Mode: sim.Eventually, Check: func(v sim.View) error {
		for id := range sim.NodeID(v.Nodes()) {
			if m, up := v.Process(id).(*groupMember); up && !v.Excused(id) && !m.serving {
				return fmt.Errorf("group %d does not serve", m.group)
			}
		}
		return nil
	}}
	return sim.Config{Nodes: len(layout), Properties: []sim.Property{serves}, New: func(id sim.NodeID) sim.Process {
		m := &groupMember{layout: layout, group: layout[id]}
		if m.group == 1 {
			m.needs = needs
		}
		return m
	}}
}

// raftGroups returns two groups of three plain Raft servers. The second group has a bug, which may be none.
func raftGroups(bug raft.Bug) sim.Config {
	return sim.Config{Nodes: 6, New: func(id sim.NodeID) sim.Process {
		cfg := raft.Config{Servers: 6, Voters: []sim.NodeID{0, 1, 2}}
		if id >= 3 {
			cfg.Voters = []sim.NodeID{3, 4, 5}
			cfg.Bug = bug
		}
		p, err := raft.New(cfg)
		if err != nil {
			panic(err)
		}
		return p
	}}
}

func TestLastingFaultsLeaveAMajorityOfEachGroup(t *testing.T) {
	o := HuntOptions{Also: LastingFaults}
	require.False(t, someSeedFails(t, seedsToPass(), memberGroups(0, 0, 0, 0, 1, 1, 1), o))
	require.True(t, someSeedFails(t, seedsToFail, memberGroups(3, 0, 0, 0, 1, 1, 1), o), "the second group needs all its members")
}

func TestMinorityFollowsTheGroups(t *testing.T) {
	long.Only(t, "learns four profiles")
	layout := []int{0, 0, 0, 1, 1, 1, 1, 1}
	for name, c := range map[string]struct {
		options HuntOptions
		want    [][2]int // the sizes that the minority can have in the two groups
	}{
		"no limit": {HuntOptions{}, [][2]int{{1, 2}}},
		"MaxDown":  {HuntOptions{MaxDown: 1}, [][2]int{{1, 0}, {0, 1}}},
		"Lies":     {HuntOptions{Also: Lies}, [][2]int{{1, 0}, {0, 1}}},
		"Learners": {HuntOptions{Learners: 2}, [][2]int{{0, 1}}},
		"Quorum":   {HuntOptions{Quorum: 4}, [][2]int{{0, 1}}},
	} {
		c.options.Also |= LastingFaults
		h, err := newHunter(memberGroups(0, layout...), c.options)
		require.NoError(t, err)
		var got [][2]int
		for seed := range uint64(100) {
			var sizes [2]int
			for _, id := range h.styleOf(seed).Minority {
				sizes[layout[id]]++
			}
			if sizes != [2]int{} && !slices.Contains(got, sizes) {
				got = append(got, sizes)
			}
		}
		require.ElementsMatch(t, c.want, got, name)
	}
}

func TestPassNamesTheGroups(t *testing.T) {
	long.Only(t, "a whole hunt")
	o := HuntOptions{Also: LastingFaults, Learners: 2, Events: 5000}
	report, log := huntWith(memberGroups(0, 0, 0, 0, 1, 1, 1, 1, 1), o, harness.Request{})
	require.Empty(t, report)
	require.Contains(t, log, "n0, n1 and n2; n3, n4, n5, n6 and n7")
	require.Regexp(t, `no fault lasted in group 0, .* HuntOptions.Learners`, log)
}

// otherMember is a groupMember that a property for that type skips.
type otherMember struct{ *groupMember }

func TestPassNamesAGroupThatNoPropertyCompared(t *testing.T) {
	cfg := memberGroups(0, 0, 0, 1, 1)
	newMember := cfg.New
	cfg.New = func(id sim.NodeID) sim.Process {
		if id >= 2 {
			return otherMember{newMember(id).(*groupMember)}
		}
		return newMember(id)
	}
	cfg.Properties = []sim.Property{property.LogsAgree(func(m *groupMember) (uint64, []int) { return 1, []int{m.group} })}
	report, log := huntWith(cfg, HuntOptions{}, harness.Request{OneSeed: true, Seed: 1})
	require.Empty(t, report)
	require.Contains(t, log, "each checked by itself: n0 and n1\n")
	require.Contains(t, log, "no ready-made property compared: n2 and n3\n")
}

// groupless hides the group of a process.
type groupless struct{ sim.Process }

func TestServersWithoutAGroupFormOneOnlyNextToADeclaredGroup(t *testing.T) {
	withTwoOthers := func(cfg sim.Config) adversary.Groups {
		h, err := newHunter(sim.Config{Nodes: 5, New: func(id sim.NodeID) sim.Process {
			if id < 3 {
				return cfg.New(id)
			}
			return &groupless{&groupMember{}}
		}}, HuntOptions{})
		require.NoError(t, err)
		return h.profile.Groups()
	}
	require.Equal(t, adversary.Groups{7, 7, 7, -1, -1}, withTwoOthers(memberGroups(0, 7, 7, 7)))
	require.Nil(t, withTwoOthers(raftGroups("")))
}

// wanderer names another group after a restart.
type wanderer struct{ groupMember }

func (w *wanderer) Init(env *sim.Env) {
	if _, hasRun := env.Recall("has run"); hasRun {
		w.group++
	}
	env.Persist("has run", true)
	w.groupMember.Init(env)
}

func TestHuntRefusesInvalidGroups(t *testing.T) {
	require.Contains(t, quickHunt(memberGroups(0, 0, -1), HuntOptions{}), "ReplicaGroup of a *simtest.groupMember returned -1")
	cfg := sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return &wanderer{} }}
	require.Contains(t, quickHunt(cfg, HuntOptions{}), "moved from group 0 to group 1")
}

func TestPassSaysThatChangingRaftGroupsAreIgnored(t *testing.T) {
	long.Only(t, "learns a profile of Raft")
	created := 0
	h, err := newHunter(sim.Config{Nodes: 6, New: func(id sim.NodeID) sim.Process {
		created++
		if created <= 6 {
			return raftGroups("").New(id)
		}
		p, _ := raft.New(raft.Config{Servers: 6})
		return p
	}}, HuntOptions{})
	require.NoError(t, err)
	require.Contains(t, h.profile.GroupLines(nil)[0], "the faults ignored the replicated groups")
}

func TestReproKeepsTheGroups(t *testing.T) {
	long.Only(t, "minimizes a failure")
	cfg := memberGroups(0, 0, 0, 0, 1, 1, 1)
	cfg.Properties = []sim.Property{{Name: "one group is whole", Mode: sim.Eventually, Check: func(v sim.View) error {
		if v.Up(0) && v.Up(1) && v.Up(2) || v.Up(3) && v.Up(4) && v.Up(5) {
			return nil
		}
		return errors.New("each group lacks a server")
	}}}
	o := HuntOptions{Also: LastingFaults, ReliableLinks: true, Settle: time.Second, Events: smallBudget}
	report, _ := huntWith(cfg, o, harness.Request{})
	repro := reproOf(t, report)
	data, err := os.ReadFile(repro.Repro)
	require.NoError(t, err)
	once := func(groups string) string {
		edited := regexp.MustCompile(`"groups": \[[^]]*\]`).ReplaceAll(data, []byte(`"groups": `+groups))
		require.NoError(t, os.WriteFile(repro.Repro, edited, 0o644))
		repro.Once = true
		report, _ := huntWith(cfg, o, repro)
		return report
	}
	require.Regexp(t, `"groups":\s*\[\s*0,\s*0,\s*0,\s*1,\s*1,\s*1\s*\]`, string(data))
	require.Contains(t, once("[0,0,0,1,1,1]"), "each group lacks a server")
	require.Contains(t, once("[0,0,0,1,2,3]"), "no longer fails", "a group of one has no minority")
	require.Contains(t, once("null"), "each group lacks a server", "without groups, two of six are a minority")
	require.Contains(t, once("[0,0,0,1,1,1,1]"), "conditions.groups has the length 7")
	require.Contains(t, once("[0,0,0,1,1,-2]"), "conditions.groups has the group -2")
	require.Contains(t, once("[0,0,0]"), "conditions.groups lacks n")
}

func TestChaseCrashesOnlyAMinorityOfEachGroup(t *testing.T) {
	long.Only(t, "many runs")
	h, err := newHunter(raftGroups(""), HuntOptions{})
	require.NoError(t, err)
	var maxDown [2]int
	for seed := range uint64(1000) {
		if h.styleOf(seed).Chased == "" { // a chase is always polite
			continue
		}
		var down [2]int
		watcher := sim.ObserverFunc(func(e *sim.Event) {
			switch {
			case e.Kind == sim.Crashed:
				down[e.Node/3]++
				maxDown[e.Node/3] = max(maxDown[e.Node/3], down[e.Node/3])
			case e.Kind == sim.Init && e.Time > 0:
				down[e.Node/3]--
			}
		})
		_, err := h.execute(h.trialOf(seed), watch{observers: []sim.Observer{watcher}})
		require.NoError(t, err)
	}
	require.Equal(t, [2]int{1, 1}, maxDown)
}

func TestLeaderOfEachGroupIsChased(t *testing.T) {
	cfg := raftGroups("")
	var deposed [2]int // the leaders of each group that were cut off within ten latencies
	var latency time.Duration
	elected := map[sim.NodeID]sim.Time{}
	watcher := sim.ObserverFunc(func(e *sim.Event) {
		switch {
		case e.Kind == sim.BadgeSet && e.Role == "leader":
			elected[e.Node] = e.Time
		case e.Kind == sim.CutMade && len(e.Cut.From) == 1:
			if at, ok := elected[e.Cut.From[0]]; ok && e.Time < at.Add(10*latency) {
				deposed[e.Cut.From[0]/3]++
			}
		}
	})
	h, err := newHunter(cfg, HuntOptions{})
	require.NoError(t, err)
	for seed := range uint64(200) {
		style := h.styleOf(seed)
		if style.Chased == "leader" {
			latency = style.Noise.Latency
			clear(elected)
			_, err := h.execute(h.trialOf(seed), watch{observers: []sim.Observer{watcher}})
			require.NoError(t, err)
		}
	}
	require.Greater(t, min(deposed[0], deposed[1]), 10, "%v", deposed)
}

func TestHuntChecksEachGroupOfRaft(t *testing.T) {
	long.Only(t, "two hunts of Raft")
	correct := raftGroups("")
	correct.Properties = consensus.Properties(6)
	require.False(t, someSeedFails(t, 300, correct, HuntOptions{}))

	buggy := raftGroups(raft.VoteNotPersisted)
	buggy.Properties = consensus.Properties(6)
	require.True(t, someSeedFails(t, seedsToFail, buggy, HuntOptions{}))
}

func TestToleratesTakesAMinorityOfEachGroup(t *testing.T) {
	layout := []int{0, 0, 0, 1, 1, 1, 1, 1}
	crashStopFails := func(needs int, seeds uint64) bool {
		cfg := memberGroups(needs, layout...)
		s, err := newSurvey(cfg, HuntOptions{})
		require.NoError(t, err)
		require.Contains(t, s.table.Bounds, "Of 8 nodes in 2 groups, a minority of each group may crash for good")
		require.Equal(t, 1, s.optionsOf(kinds.List{kinds.CrashStop}).MaxDown)
		return someSeedFails(t, seeds, cfg, HuntOptions{assumed: s.modelOf(kinds.List{kinds.CrashStop})})
	}
	require.False(t, crashStopFails(0, seedsToPass()))

	long.Only(t, "whole tables")
	require.True(t, crashStopFails(4, seedsToFail), "two of five may crash, although the other group can spare only one")
	lasting := func(needs int) (verdicts []string) {
		table, err := Tolerates(memberGroups(needs, layout...), HuntOptions{Also: LastingFaults, Events: 10_000}, nil)
		require.NoError(t, err)
		for _, kind := range []kinds.Kind{kinds.CrashStop, kinds.Partitions, kinds.Omissions, kinds.Lies} {
			verdicts = append(verdicts, table.Rows[kind].Lasting.Verdict)
		}
		return verdicts
	}
	require.Equal(t, []string{cellOK, cellOK, cellOK, cellOK}, lasting(0))
	require.Equal(t, []string{cellFails, cellFails, cellOK, cellOK}, lasting(4), "only one node omits messages or lies")
	require.Equal(t, []string{cellFails, cellFails, cellFails, cellFails}, lasting(5))
}
