package timeline

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/consensus"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// The messages of a bank. A deposit is also its command.
type (
	deposit struct{ Amount int }
	receipt struct{ Amount int }
)

// bank is one of three replicas of a balance. It sends a receipt too early, as soon as it has proposed a deposit.
type bank struct {
	*raft.Server
	balance int
	onApply func(*bank, *sim.Env) `explore:"-"` // may be nil
}

func (b *bank) Init(env *sim.Env) {
	b.Server, _ = raft.NewServer(raft.Config{Voters: []sim.NodeID{0, 1, 2}}, b)
	b.Server.Init(env)
}

func (b *bank) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	d, isDeposit := m.(deposit)
	if !isDeposit {
		b.Server.Receive(env, from, m)
	} else if b.Propose(env, d) {
		env.Send(from, receipt(d))
	}
}

func (b *bank) Apply(env *sim.Env, command any) {
	b.balance += command.(deposit).Amount
	if b.onApply != nil {
		b.onApply(b, env)
	}
}

func (b *bank) Snapshot() []byte    { return []byte(strconv.Itoa(b.balance)) }
func (b *bank) Restore(data []byte) { b.balance, _ = strconv.Atoi(string(data)) }

// customer is node 3. It sends each message to all replicas at its time, in milliseconds.
type customer struct{ messages map[int]sim.Message }

func (c *customer) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func (c *customer) Init(env *sim.Env) {
	for at := range 2000 {
		if c.messages[at] != nil {
			env.After(time.Duration(at)*time.Millisecond, at)
		}
	}
}

func (c *customer) Timeout(env *sim.Env, at any) {
	for id := range sim.NodeID(3) {
		env.Send(id, c.messages[at.(int)])
	}
}

func bankWith(messages map[int]sim.Message, onApply func(*bank, *sim.Env), properties ...sim.Property) sim.Config {
	return sim.Config{Nodes: 4, Servers: 3, Until: ms(2000), Properties: properties, New: func(id sim.NodeID) sim.Process {
		if id == 3 {
			return &customer{messages}
		}
		return &bank{onApply: onApply}
	}}
}

var twoDeposits = map[int]sim.Message{500: deposit{1}, 700: deposit{2}}

// balanceBelow is violated once the balances of all replicas have reached a limit.
func balanceBelow(limit int) sim.Property {
	return sim.Property{Name: "small", Check: func(v sim.View) error {
		for id := range sim.NodeID(3) {
			if b, isUp := v.Process(id).(*bank); !isUp || b.balance < limit {
				return nil
			}
		}
		return errors.New("too much")
	}}
}

var neverDone = sim.Property{Name: "done", Mode: sim.Eventually, Check: func(sim.View) error { return errors.New("not yet") }}

// foldedSummary returns the summary of a failing run, for which the Watcher was asked to fold the lower layers.
func foldedSummary(t *testing.T, cfg sim.Config, faults ...sim.At) string {
	t.Helper()
	r, _ := foldedRun(t, cfg, faults...)
	text := strings.Join(r.Lines(), "\n")
	t.Log(text)
	return text
}

// foldedRun returns the run of foldedSummary, and its result.
func foldedRun(t *testing.T, cfg sim.Config, faults ...sim.At) (*Run, *sim.Result) {
	t.Helper()
	cfg.Faults = []sim.Fault{sim.Schedule(faults)}
	run := func(first sim.Property, observers ...sim.Observer) *sim.Result {
		own := cfg
		own.Observers = observers
		own.Properties = append([]sim.Property{first}, cfg.Properties...)
		w, err := sim.New(own)
		require.NoError(t, err)
		return w.Run()
	}
	result := run(sim.Property{Name: "true", Check: func(sim.View) error { return nil }})
	r := &Run{Faults: faults, Panic: PanicOf(result), Stalled: result.Verdict == sim.Liveness, End: result.Now}
	if result.Verdict >= sim.Violation {
		r.Last = result.Records
	}
	recorder := &trace.Recorder{Header: trace.Header{Nodes: cfg.Nodes}}
	r.Watcher = NewWatcher(0, r.Last)
	r.Watcher.FoldLowerLayers(result, cfg.Properties)
	require.Equal(t, result.Digest, run(r.Watcher.Property(), recorder, r.Watcher).Digest)
	r.Trace = recorder.Trace()
	return r, result
}

// ofRaft matches the messages, timers, variables, notes and badges of Raft.
const ofRaft = `Append|Vote|\bwritten|heartbeat|process\.|term \d`

const saysFolded = "the steps leave out the lower layer"

// firstLeader returns the replica that leads at the first deposit.
func firstLeader(t *testing.T) sim.NodeID {
	cfg := bankWith(nil, nil)
	cfg.Until = ms(500)
	w, err := sim.New(cfg)
	require.NoError(t, err)
	w.Run()
	return w.View().Process(0).(*bank).KnownLeader()
}

func TestFoldedStepsNameTheCommands(t *testing.T) {
	for name, property := range map[string]sim.Property{"invariant": balanceBelow(3), "liveness": neverDone} {
		t.Run(name, func(t *testing.T) {
			text := foldedSummary(t, bankWith(twoDeposits, nil, property))
			require.Contains(t, text, fmt.Sprint(firstLeader(t), " applies deposit{Amount:1}; balance 0→1"))
			require.Equal(t, 1, strings.Count(text, "applies deposit{Amount:1}"), "the other replicas only repeat it")
			require.Contains(t, text, "applies deposit{Amount:2}; balance 1→3")
			require.Contains(t, text, "gets deposit{Amount:2} from n3: proposes deposit{Amount:2}")
			require.NotRegexp(t, ofRaft, text)
		})
	}
}

func TestReplicaThatDivergesHasItsOwnStep(t *testing.T) {
	follower := (firstLeader(t) + 1) % 3
	diverge := func(b *bank, env *sim.Env) {
		if env.ID() == follower && b.balance == 1 {
			b.balance = 10
		}
	}
	text := foldedSummary(t, bankWith(twoDeposits, diverge, balanceBelow(3)))
	require.Contains(t, text, fmt.Sprint(follower, " applies deposit{Amount:1}; balance 0→10"))
}

func TestOverwrittenProposalGetsALineUnlessItIsRetried(t *testing.T) {
	leader := firstLeader(t)
	isolation := sim.Block{From: []sim.NodeID{leader}, To: []sim.NodeID{(leader + 1) % 3, (leader + 2) % 3}}
	faults := []sim.At{{Time: ms(499), Action: isolation}, {Time: ms(1200), Action: sim.Heal{}}}
	const loss = "loses the proposal deposit{Amount:1}"

	lost := foldedSummary(t, bankWith(map[int]sim.Message{500: deposit{1}, 1500: deposit{2}}, nil, balanceBelow(2)), faults...)
	require.Contains(t, lost, fmt.Sprint(leader, " ", loss))
	needs, steps, _ := strings.Cut(lost, "steps:")
	require.Contains(t, needs, "AppendEntries", "the faults of the lower layer stay")
	require.NotRegexp(t, ofRaft, steps)

	retried := foldedSummary(t, bankWith(map[int]sim.Message{500: deposit{1}, 1500: deposit{1}}, nil, balanceBelow(1)), faults...)
	require.NotContains(t, retried, loss)
}

func TestProposalThatTwoReplicasLoseGetsOneLine(t *testing.T) {
	loss := step{entry: &entry{index: 2, command: "x"}, isOverwritten: true}
	first := &handler{Event: &trace.Event{Node: 1}, effects: []step{loss}}
	second := &handler{Event: &trace.Event{Node: 2}, effects: []step{loss}}
	var losers []sim.NodeID
	for _, h := range separateOverwritten([]*handler{first, second}) {
		if h.effects != nil {
			losers = append(losers, h.Node)
		}
	}
	require.Equal(t, []sim.NodeID{1}, losers)
}

func TestCommandThatTakesEffectTwiceIsShownTwice(t *testing.T) {
	deposits := map[int]sim.Message{}
	for i := range 20 {
		deposits[500+10*i] = deposit{i + 1}
	}
	deposits[800] = deposit{5}
	text := foldedSummary(t, bankWith(deposits, nil, balanceBelow(20*21/2+1)))
	require.Contains(t, text, "applies deposit{Amount:20}", "it is routine, but has set the balance last")
	require.Contains(t, text, fmt.Sprintf("applies deposit{Amount:5}; balance %d→%d", 4*5/2, 5*6/2))
}

func TestPanicInApplyIsFolded(t *testing.T) {
	text := foldedSummary(t, bankWith(twoDeposits, func(b *bank, _ *sim.Env) {
		if b.balance == 3 {
			panic("overflow")
		}
	}))
	require.Contains(t, text, "applies deposit{Amount:2}, and panics")
	require.Contains(t, text, saysFolded)
	require.NotRegexp(t, ofRaft, text)
}

func TestPanicInRaftIsNotFolded(t *testing.T) {
	text := foldedSummary(t, bankWith(map[int]sim.Message{500: "unknown"}, nil))
	require.Contains(t, text, "gets unknown from n3, and panics")
	require.NotContains(t, text, saysFolded)
}

func TestFailureOfTheLowerLayerIsNotFolded(t *testing.T) {
	storm := bankWith(twoDeposits, nil)
	storm.Limits.Events = 200
	var amnesia []sim.At // the replicas forget a committed deposit
	for id := range sim.NodeID(3) {
		for _, a := range []sim.Action{sim.Crash{Node: id}, sim.LoseDisk{Node: id}, sim.Recover{Node: id}} {
			amnesia = append(amnesia, sim.At{Time: ms(600), Action: a})
		}
	}
	for name, failing := range map[string]struct {
		cfg    sim.Config
		faults []sim.At
	}{
		"consensus invariant": {cfg: bankWith(twoDeposits, nil, consensus.Properties(3)...), faults: amnesia},
		"consensus liveness":  {cfg: bankWith(twoDeposits, nil, consensus.Recovers(3, ms(1500), time.Millisecond))},
		"storm":               {cfg: storm},
	} {
		t.Run(name, func(t *testing.T) {
			text := foldedSummary(t, failing.cfg, failing.faults...)
			require.Regexp(t, ofRaft, text)
			require.NotContains(t, text, saysFolded)
		})
	}
}

// holder passes every call to a bank, but is no sim.Layered.
type holder struct{ sim.Process }

func TestProcessThatIsNotLayeredIsNotFolded(t *testing.T) {
	cfg := sim.Config{Nodes: 3, Until: ms(1000), Properties: []sim.Property{neverDone}, New: func(sim.NodeID) sim.Process {
		return &holder{&bank{}}
	}}
	require.Regexp(t, ofRaft, foldedSummary(t, cfg))
}

// upperLayer has no ReplicaGroup of its own.
type upperLayer struct{ sim.Process }

func (u upperLayer) LowerLayer() sim.Process { return u.Process }

func TestGroupComesFromTheLowerLayer(t *testing.T) {
	cfg := sim.Config{Nodes: 2, Until: ms(100), Properties: []sim.Property{neverDone}, New: func(id sim.NodeID) sim.Process {
		p, _ := raft.New(raft.Config{Servers: 2, Voters: []sim.NodeID{id}})
		return upperLayer{p}
	}}
	require.Contains(t, foldedSummary(t, cfg), "replicated groups: n0; n1")
}

func TestDeletionOfTheUpperLayerIsShown(t *testing.T) {
	cfg := bankWith(twoDeposits, func(b *bank, env *sim.Env) {
		if b.balance == 1 {
			env.Persist("first", true)
		} else {
			b.balance = 1 // a step shows its writes only if it changes no variable
			env.Persist("first", nil)
		}
	}, neverDone)
	require.Contains(t, foldedSummary(t, cfg), "deletes first")
}

func TestCommandsOfAStepAreNotCutSilently(t *testing.T) {
	// The first deposit makes the leader propose many more, which it then applies in one step.
	batch := func(size int) string {
		proposeMore := func(b *bank, env *sim.Env) {
			for amount := 2; b.balance == 1 && amount < 2+size; amount++ {
				b.Propose(env, deposit{amount})
			}
		}
		text := foldedSummary(t, bankWith(map[int]sim.Message{500: deposit{1}}, proposeMore, balanceBelow(2)))
		return strings.Join(strings.Fields(text), " ")
	}
	require.Regexp(t, `applies deposit{Amount:2};.* applies deposit{Amount:9}; balance 1→45`, batch(8))
	require.Regexp(t, `\(8 other commands and notes\); applies deposit{Amount:10};.* balance 1→231`, batch(20))
}

func TestNodeThatTheInvariantDoesNotReadHasNoMark(t *testing.T) {
	for id := range sim.NodeID(3) { // two of them apply the deposits after the leader
		reads := sim.Property{Name: "small", Check: func(v sim.View) error {
			if b, isUp := v.Process(id).(*bank); isUp && b.balance >= 3 {
				return errors.New("too much")
			}
			return nil
		}}
		steps := markedSteps(foldedSummary(t, bankWith(twoDeposits, nil, reads)))
		require.NotEmpty(t, steps)
		for _, step := range steps {
			require.Equal(t, id.String(), strings.Fields(step)[0])
		}
	}
}

// batcher is a bank whose leader sends one request at a time, so the commands that arrive meanwhile form a batch.
type batcher struct{ bank }

func (b *batcher) Init(env *sim.Env) {
	b.Server, _ = raft.NewServer(raft.Config{Voters: []sim.NodeID{0, 1, 2}, Window: 1}, b)
	b.Server.Init(env)
}

// depositor sends one deposit.
type depositor struct{ amount int }

func (*depositor) Init(env *sim.Env)                         { env.After(time.Second, nil) }
func (d *depositor) Timeout(env *sim.Env, _ any)             { env.BroadcastToServers(deposit{d.amount}) }
func (*depositor) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func TestBatchIsFollowedToTheCommandThatMattered(t *testing.T) {
	for _, guilty := range []sim.NodeID{4, 5} { // the first and the last of the batch
		cfg := sim.Config{Nodes: 6, Servers: 3, Until: ms(2000), New: func(id sim.NodeID) sim.Process {
			switch {
			case id < 3:
				return &batcher{}
			case id == guilty:
				return &depositor{7}
			}
			return &depositor{}
		}}
		cfg.Properties = []sim.Property{{Name: "empty", Check: func(v sim.View) error {
			for id := range sim.NodeID(3) {
				if b, isUp := v.Process(id).(*batcher); isUp && b.balance > 0 {
					return errors.New("not empty")
				}
			}
			return nil
		}}}
		text := foldedSummary(t, cfg)
		require.Regexp(t, `applies deposit\S+; applies deposit`, text)
		require.Contains(t, text, fmt.Sprintf("from %v: proposes deposit{Amount:7}", guilty))
		require.Equal(t, 1, strings.Count(text, "proposes"))
	}
}
