package hunttest

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

type (
	Deposit struct{ ID int }
	Ack     struct{ ID int }
)

// Node 1 makes one deposit at node 0, and retries until it is acknowledged.
type account struct {
	Balance int
	Acked   bool
}

func (n *account) Init(env *sim.Env) { n.Timeout(env, nil) }

func (n *account) Timeout(env *sim.Env, _ any) {
	if env.ID() == 1 && !n.Acked {
		env.Send(0, Deposit{1})
		env.After(50*time.Millisecond, nil)
	}
}

func (n *account) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Deposit:
		n.Balance++ // the bug: a retry is applied again
		env.Send(from, Ack(m))
	case Ack:
		n.Acked = true
	}
}

func deposits() sim.Config {
	return sim.Config{
		Nodes: 2,
		New:   func(sim.NodeID) sim.Process { return &account{} },
		Properties: []sim.Property{{Name: "applied once", Check: func(v sim.View) error {
			if n, up := v.Process(0).(*account); up && n.Balance > 1 {
				return fmt.Errorf("the balance is %d", n.Balance)
			}
			return nil
		}}},
	}
}

func depositProtocol() declare.Protocol {
	return declare.Of(struct{}{}, func(struct{}, int) (declare.Instance, error) {
		cfg := deposits()
		return declare.Instance{New: cfg.New, Properties: cfg.Properties}, nil
	}, declare.Protocol{Name: "once", About: "One deposit with retries"})
}

// errorLog keeps the errors of a test that must fail.
type errorLog struct {
	testing.TB
	text string
}

func (l *errorLog) Errorf(format string, args ...any) { l.text += fmt.Sprintf(format, args...) }

// summaryOf returns the report of Run for a protocol on a lossy network.
func summaryOf(t *testing.T, p declare.Protocol) string {
	t.Chdir(t.TempDir())
	t.Setenv("TMPDIR", t.TempDir())
	lossy := "protocol: " + p.Name + "\nnodes: 2\nduration: 1s\nnetwork: {latency: 1ms, loss: 0.3}\n"
	require.NoError(t, os.WriteFile("lossy.yaml", []byte(lossy), 0o644))
	log := &errorLog{TB: t}
	Run(log, "lossy.yaml", p)
	return log.text
}

func TestSummaryShowsTheSecondDeposit(t *testing.T) {
	const conflict = `> .*Balance 0→1.*\n(.*\n)* +> .*Balance 1→2`
	require.Regexp(t, conflict, summaryOf(t, depositProtocol()))
	log := &errorLog{TB: t}
	simtest.Hunt(log, deposits(), simtest.HuntOptions{Events: 20_000})
	require.Regexp(t, conflict, log.text)
}

// refuser panics at the first deposit.
type refuser struct{ account }

func (*refuser) Receive(*sim.Env, sim.NodeID, sim.Message) { panic("closed") }

func TestSummaryOfAPanicHasItsSourceLine(t *testing.T) {
	build := func(struct{}, int) (declare.Instance, error) {
		return declare.Instance{New: func(sim.NodeID) sim.Process { return &refuser{} }}, nil
	}
	text := summaryOf(t, declare.Of(struct{}{}, build, declare.Protocol{Name: "refuser"}))
	require.Regexp(t, `closed.*\n.*Receive at .*summary_test.go:\d+\n`, text)
	require.Regexp(t, `> .*n0 gets Deposit.*, and panics\n`, text)
}
