package timeline

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// sender is node 0. It sends its messages to node 1 when it starts.
type sender struct{ messages []sim.Message }

func (*sender) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (*sender) Timeout(*sim.Env, any)                     {}

func (s *sender) Init(env *sim.Env) {
	for _, m := range s.messages {
		env.Send(1, m)
	}
}

// sending returns a system in which node 1 gets some messages.
func sending(receiver func() sim.Process, messages ...sim.Message) sim.Config {
	return sim.Config{Nodes: 2, New: func(id sim.NodeID) sim.Process {
		if id == 0 {
			return &sender{messages}
		}
		return receiver()
	}}
}

// unspaced removes all white space, and so the wrapping of a summary.
func unspaced(text string) string { return strings.Join(strings.Fields(text), "") }

type (
	report struct {
		Remark string
		Last   lastVote
	}
	lastVote struct {
		Value string
		Voted int
	}
	parcel struct {
		Session, Seq int
		Body         any
	}
)

func (p parcel) MessageType() string {
	return strings.TrimPrefix(fmt.Sprintf("%T", p.Body), "timeline.")
}

// tallier reads only the last vote of a report, and panics if its ballot is 7.
type tallier struct {
	sender
	value string
}

func newTallier() sim.Process { return &tallier{} }

func (p *tallier) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	if envelope, isParcel := m.(parcel); isParcel {
		m = envelope.Body
	}
	last := m.(report).Last
	p.value = last.Value
	if last.Voted == 7 {
		panic("a stale vote")
	}
}

func TestLongMessageKeepsTheFieldsThatItsHandlerReads(t *testing.T) {
	value := strings.Repeat("v", 100) // longer than the unread field, and too long for one line
	m := report{Remark: strings.Repeat("r", 20), Last: lastVote{value, 7}}
	want := unspaced(`n1 gets report{Last:{Value:"` + value + `" Voted:7} ...} from n0`)
	require.Contains(t, unspaced(summary(t, sending(newTallier, m))), want)
	require.Contains(t, unspaced(summary(t, sending(newTallier, parcel{Session: 1, Seq: 2, Body: m}))), want)
}

func TestMessageThatFitsKeepsAnUnreadField(t *testing.T) {
	remark := strings.Repeat("r", 40)
	text := summary(t, sending(newTallier, report{Remark: remark, Last: lastVote{"v", 7}}))
	require.Contains(t, text, remark)
}

func TestEnvelopeShowsItsTypeAndItsBody(t *testing.T) {
	run := failingRun(t, sending(newTallier, parcel{Session: 1, Seq: 2, Body: report{"r", lastVote{"v", 7}}}))
	require.Contains(t, strings.Join(run.Lines(), "\n"), `n1 gets report{Remark:"r" Last:{Value:"v" Voted:7}} from n0`)
	require.Contains(t, strings.Join(run.Transcript(), "\n"), "parcel{Session:1 Seq:2 Body:")
}

// voter answers each order once it has written it, and panics at the order "check" if it has voted.
type voter struct {
	sender
	vote int
}

type written struct{}

func (p *voter) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case written:
		env.Send(0, Ping{p.vote})
	case order:
		if m.Verb == "check" && p.vote > 0 {
			panic("it has voted")
		}
		p.vote = m.N
		env.Persist("vote", m.N)
		env.Send(1, written{})
	}
}

func TestStepShowsWhatItsFinishedWriteReleases(t *testing.T) {
	cfg := orderSystem(map[int]order{10: {"vote", 3}, 900: {Verb: "check"}})
	create := cfg.New
	cfg.New = func(id sim.NodeID) sim.Process {
		if id == 1 {
			return &voter{}
		}
		return create(id)
	}
	text := summary(t, cfg)
	require.Contains(t, text, "vote 0→3; once durable, sends Ping{N:3}")
	require.NotContains(t, text, "written")
}

// earlyVoter is like voter, but tells itself of its write before it writes.
type earlyVoter struct{ voter }

func (p *earlyVoter) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if o, isOrder := m.(order); isOrder && o.Verb == "vote" {
		p.vote = o.N
		env.Send(1, written{})
		env.Persist("vote", o.N)
		return
	}
	p.voter.Receive(env, from, m)
}

func TestMessageBeforeAWriteIsNoNotice(t *testing.T) {
	cfg := orderSystem(map[int]order{10: {"vote", 3}, 900: {Verb: "check"}})
	create := cfg.New
	cfg.New = func(id sim.NodeID) sim.Process {
		if id == 1 {
			return &earlyVoter{}
		}
		return create(id)
	}
	require.NotContains(t, summary(t, cfg), "once durable")
}

// refuser panics at any message.
type refuser struct{ sender }

func newRefuser() sim.Process { return &refuser{} }

func (*refuser) Receive(*sim.Env, sim.NodeID, sim.Message) { panic("refused") }

func TestHugeMessageKeepsItsCountAndItsLastFields(t *testing.T) {
	type batch struct {
		Votes  []lastVote
		Commit int
	}
	m := batch{Commit: 77}
	for i := range 1000 {
		m.Votes = append(m.Votes, lastVote{"v", i + 1})
	}
	want := `batch{Votes:[{Value:"v" Voted:1} (998 more) {Value:"v" Voted:1000}] Commit:77}`
	require.Contains(t, summary(t, sending(newRefuser, m)), want)
}

type blank struct{}

func (blank) String() string { return strings.Repeat("\x00", 80) }

func TestBlankMessageShowsItsType(t *testing.T) {
	require.Contains(t, summary(t, sending(newRefuser, blank{})), "n1 gets blank from n0")
}
