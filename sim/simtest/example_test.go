package simtest_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"lightcone/sim"
	"lightcone/sim/simtest"
)

// oneTry sends a request from n0 to n1 and waits for the reply. Its bug is that it never retries.
type oneTry struct{ hasReply bool }

func (*oneTry) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.Send(1, "request")
	}
}

func (p *oneTry) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if m == "request" {
		env.Send(from, "reply")
	} else {
		p.hasReply = true
	}
}

func (*oneTry) Timeout(*sim.Env, any) {}

// Most tests of a protocol are this one call. Here the hunt finds that one fault is enough to stall the protocol.
func ExampleHunt() {
	t := &printingT{} // in a test, use its *testing.T

	simtest.Hunt(t, sim.Config{
		Nodes: 2,
		New:   func(sim.NodeID) sim.Process { return &oneTry{} },
		Properties: []sim.Property{{Name: "n0 gets a reply", Mode: sim.Eventually, Check: func(v sim.View) error {
			if p, isUp := v.Process(0).(*oneTry); !isUp || !p.hasReply {
				return errors.New("n0 is still waiting")
			}
			return nil
		}}},
	}, simtest.HuntOptions{})
	// Output:
	// seed 1 (20 of 35 seeds failed): liveness property "n0 gets a reply" violated: n0 is still waiting
	//     needs:
	//       259.1µs  reply from n1 to n0 is lost
	//       286.4µs  all faults end
	//     stuck: the last step is at 259.1µs
	//     this run passes with any of these HuntOptions (other runs may fail): ReliableLinks
}

// printingT stands in for the *testing.T of a test. It prints each message, up to the replay commands and file names.
type printingT struct {
	testing.TB
	failed bool
}

func (*printingT) Name() string   { return "ExampleHunt" }
func (*printingT) Helper()        {}
func (*printingT) Cleanup(func()) {}
func (*printingT) Skipped() bool  { return false }
func (t *printingT) Failed() bool { return t.failed }

func (t *printingT) Error(args ...any) { t.Errorf("%s", fmt.Sprint(args...)) }

func (t *printingT) Errorf(format string, args ...any) {
	t.failed = true
	t.Logf(format, args...)
}

func (*printingT) Logf(format string, args ...any) {
	summary, _, _ := strings.Cut(fmt.Sprintf(format, args...), "\n    replay:")
	fmt.Println(summary)
}
