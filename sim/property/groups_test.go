package property_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/consensus"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/property"
	"lightcone/sim/simtest"
)

// shardReplica is in a group of three. The group's first node counts, and sends the count to the others.
type shardReplica struct {
	id      sim.NodeID
	group   int
	count   uint64
	isIdle  bool // the second group never counts
	ignored sim.NodeID
	members []sim.NodeID // of the first group
}

const countLimit = 20

func (r *shardReplica) ReplicaGroup() int { return r.group }

func (r *shardReplica) Init(env *sim.Env) {
	if r.id%3 == 0 && !(r.isIdle && r.group == 1) {
		env.After(10*time.Millisecond, nil)
	}
}

func (r *shardReplica) Timeout(env *sim.Env, _ any) {
	r.count = min(r.count+1, countLimit)
	for _, to := range []sim.NodeID{r.id + 1, r.id + 2} {
		if to != r.ignored {
			env.Send(to, r.count)
		}
	}
	r.Init(env)
}

func (r *shardReplica) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) { r.count = m.(uint64) }

// State, Decision and Applied differ between the groups.
func (r *shardReplica) State() [2]int         { return [2]int{r.group, int(r.count)} }
func (r *shardReplica) Decision() (int, bool) { return r.group, r.count > 0 }

func (r *shardReplica) Applied() (uint64, []int) {
	if r.count == 0 {
		return 1, nil
	}
	return r.count, []int{r.group}
}

func (r *shardReplica) Membership() (uint64, []sim.NodeID) {
	if r.group == 0 {
		return 1, r.members
	}
	return 0, nil
}

func shards(model shardReplica, p sim.Property) sim.Config {
	return sim.Config{Nodes: 6, Properties: []sim.Property{p}, New: func(id sim.NodeID) sim.Process {
		r := model
		r.id = id
		r.group = int(id) / 3
		return &r
	}}
}

func runShards(t *testing.T, cfg sim.Config, faults ...sim.Fault) *sim.Result {
	cfg.Until = sim.Time(time.Second)
	cfg.Faults = faults
	w, err := sim.New(cfg)
	require.NoError(t, err)
	return w.Run()
}

func TestGroupsAreNotComparedWithEachOther(t *testing.T) {
	for _, p := range []sim.Property{
		property.LogsAgree((*shardReplica).Applied),
		property.DecisionsAgree((*shardReplica).Decision),
		property.LogGrows((*shardReplica).Applied),
		property.Converges((*shardReplica).State),
	} {
		require.Equal(t, sim.Pass, runShards(t, shards(shardReplica{}, p)).Verdict, p.Name)
	}
}

func TestSecondGroupMustAgree(t *testing.T) {
	decides := property.DecisionsAgree(func(r *shardReplica) (bool, bool) { return r.id == 5, r.count > 0 })
	require.ErrorContains(t, runShards(t, shards(shardReplica{}, decides)).Err, "n5 decided true, but n3 decided false")
	applies := property.LogsAgree(func(r *shardReplica) (uint64, []bool) { return 1, []bool{r.id == 5} })
	require.ErrorContains(t, runShards(t, shards(shardReplica{}, applies)).Err, "n5 applied true at index 1, but n3 applied false")
}

func TestLivenessMustHoldInEachGroup(t *testing.T) {
	type nodes = []sim.NodeID
	cutOff := func(to ...sim.NodeID) sim.Fault {
		return excusing{sim.Schedule{{Time: 1, Action: sim.Cut{From: nodes{0}, To: to}}}}
	}
	var crashes sim.Schedule
	for _, id := range (nodes{3, 4, 5}) {
		crashes = append(crashes, sim.At{Time: 1, Action: sim.Crash{Node: id}})
	}
	for name, c := range map[string]struct {
		replica shardReplica
		fault   sim.Fault
		want    string
	}{
		"a member is left out":           {shardReplica{ignored: 5}, sim.Schedule{}, `^in group 1, .*n5 has`},
		"all members are down":           {shardReplica{}, crashes, `^in group 1, all nodes are down`},
		"cut off from another group":     {shardReplica{ignored: 5}, cutOff(3, 4, 5), `^in group 1, .*n5 has`},
		"not in another group's members": {shardReplica{ignored: 5, members: nodes{0, 1, 2}}, sim.Schedule{}, `^in group 1, .*n5 has`},
	} {
		for _, p := range []sim.Property{property.LogGrows((*shardReplica).Applied), property.Converges((*shardReplica).State)} {
			r := runShards(t, shards(c.replica, p), c.fault)
			require.Equal(t, sim.Liveness, r.Verdict, name)
			require.Regexp(t, c.want, r.Properties[0].Detail, name)
		}
	}
}

func TestHuntIsUndecidedIfOneGroupComparedNothing(t *testing.T) {
	for _, p := range []sim.Property{
		property.LogsAgree((*shardReplica).Applied),
		property.PromisesKept(func(r *shardReplica) (uint64, int) { return min(r.count, 1), 0 }),
		property.Converges((*shardReplica).State),
	} {
		failure := huntedWithoutCrashes(t, shards(shardReplica{isIdle: true}, p))
		require.Regexp(t, `undecided: in group 1, "`+p.Name+`" checked nothing`, failure)
		require.NotContains(t, failure, "group 0")
		long.Only(t, "a hunt for each further property")
	}
}

func huntedWithoutCrashes(t *testing.T, cfg sim.Config) (failure string) {
	t.Setenv("TMPDIR", t.TempDir())
	recorder := &recordingT{T: t}
	simtest.Hunt(recorder, cfg, simtest.HuntOptions{Events: 2000, NoCrashes: true})
	return recorder.failure
}

func TestHuntRemembersAGroupThatStaysDown(t *testing.T) {
	long.Only(t, "minimizes a failure")
	t.Setenv("TMPDIR", t.TempDir())
	recorder := &recordingT{T: t}
	cfg := shards(shardReplica{}, property.Converges(func(r *shardReplica) int { return r.group }))
	simtest.Hunt(recorder, cfg, simtest.HuntOptions{Events: 50_000, NoRestarts: true, NeverCrash: []sim.NodeID{0, 1, 2}})
	require.Contains(t, recorder.failure, "in group 1, all nodes are down")
}

// wanderingReplica changes its group with its count.
type wanderingReplica struct{ shardReplica }

func (r *wanderingReplica) ReplicaGroup() int { return r.group + int(r.count) }

func TestInvalidGroupFailsTheRun(t *testing.T) {
	agree := property.LogsAgree((*wanderingReplica).Applied)
	for group, want := range map[int]string{0: "n0 moved from group 0 to group 1", -1: "returned -1, want at least 0"} {
		cfg := sim.Config{Nodes: 3, Properties: []sim.Property{agree}, New: func(id sim.NodeID) sim.Process {
			return &wanderingReplica{shardReplica{id: id, group: group}}
		}}
		require.ErrorContains(t, runShards(t, cfg).Err, want)
	}
}

// wrappedRaft hides the group of a Raft server.
type wrappedRaft struct{ sim.Process }

func TestWrappedServerIsComparedWithItsCluster(t *testing.T) {
	agree := property.LogsAgree(func(p sim.Process) (uint64, []bool) {
		_, isWrapped := p.(*wrappedRaft)
		return 1, []bool{isWrapped}
	})
	for wrapped := range sim.NodeID(4) {
		cfg := sim.Config{Nodes: 4, Properties: []sim.Property{agree}, New: func(id sim.NodeID) sim.Process {
			p, err := raft.New(raft.Config{Servers: 4, Voters: []sim.NodeID{1, 2, 3}})
			require.NoError(t, err)
			if id == wrapped {
				return &wrappedRaft{p}
			}
			return p
		}}
		require.ErrorContains(t, runShards(t, cfg).Err, "at index 1")
	}
}

// raftCounter is a number on a raft.Server, whose leader keeps adding to it.
type raftCounter struct {
	*raft.Server
	count     int
	isStopped bool
}

type counterTick struct{}

func newRaftCounter(id sim.NodeID) sim.Process {
	first := id / 3 * 3
	c := &raftCounter{}
	var err error
	c.Server, err = raft.NewServer(raft.Config{Voters: []sim.NodeID{first, first + 1, first + 2}, PreVote: true, CheckQuorum: true}, c)
	if err != nil {
		panic(err)
	}
	return c
}

func (c *raftCounter) Init(env *sim.Env) {
	c.Server.Init(env)
	c.Timeout(env, counterTick{})
}

func (c *raftCounter) Timeout(env *sim.Env, tag any) {
	if tag != (counterTick{}) {
		c.Server.Timeout(env, tag)
		return
	}
	env.After(40*time.Millisecond, counterTick{})
	if !c.isStopped {
		c.Propose(env, 1+int(env.ID()))
	}
}

func (c *raftCounter) Apply(_ *sim.Env, command any) { c.count += command.(int) }
func (c *raftCounter) Snapshot() []byte              { return []byte(strconv.Itoa(c.count)) }
func (c *raftCounter) Restore(data []byte)           { c.count, _ = strconv.Atoi(string(data)) }

func TestCorrectGroupsOfRaftPassUnderLastingFaults(t *testing.T) {
	long.Only(t, "a whole hunt of Raft")
	applied := func(c *raftCounter) (uint64, []int) { return uint64(c.Applied()), []int{c.count} }
	properties := append(consensus.Properties(6),
		property.LogsAgree(applied),
		property.LogGrows(applied),
		property.ConvergesAfter(func(c *raftCounter) { c.isStopped = true }, func(c *raftCounter) int { return c.count }))
	cfg := sim.Config{Nodes: 6, New: newRaftCounter, Properties: properties}
	simtest.Hunt(t, cfg, simtest.HuntOptions{Also: simtest.Everyday | simtest.LastingFaults, Events: 2_000_000})
}
